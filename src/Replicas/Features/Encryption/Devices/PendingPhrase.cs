using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>An unfinished change of the recovery phrase. It is stored on this device until it is done, so that the change can resume after a crash.</summary>
/// <param name="Person">The user key id of the new phrase.</param>
/// <param name="From">The user key id of the old phrase.</param>
/// <param name="FromHome">The id of the old phrase's home object, or null if there was none.</param>
/// <param name="Moves">Whether objects are replaced by copies that the old phrase cannot decrypt.</param>
internal sealed record PendingPhrase(KeyId Person, KeyId From, ContentHash? FromHome, bool Moves)
{
    /// <summary>The id of the most recently started copy of an old object. After a crash, that copy may be incomplete.</summary>
    public ContentHash? Copying { get; init; }

    /// <summary>Reads the unfinished change from a store. Returns null if there is none.</summary>
    public static PendingPhrase? Load(IJournal journal)
    {
        if (!journal.TryGetSetting(StoreKeys.NewPhrase, out var text) || !LiteralReader.TryRead(text.Span, out var literal, out _)) return null;
        if (literal is not Literal.Map map || Hash("person") is not { } person || Hash("from") is not { } from) return null;
        return new(new(person), new(from), Hash("home"), map.Has("move")) { Copying = Hash("copying") };

        ContentHash? Hash(string field) => ContentHash.TryParse(((Literal.Map)literal).Text(field), out var hash) ? hash : null;
    }

    /// <summary>Saves this change durably.</summary>
    public void Save(IJournal journal)
    {
        var map = Literal.Map.Of(("person", Person.ToString()), ("from", From.ToString()));
        if (FromHome is { } home) map = map.With("home", home.ToString());
        if (Moves) map = map.With("move", true);
        if (Copying is { } copy) map = map.With("copying", copy.ToString());
        journal.PutSetting(StoreKeys.NewPhrase, JsonText.Write(map));
    }

    /// <summary>Deletes the stored change once it is finished.</summary>
    public static void Delete(IJournal journal) => journal.PutSetting(StoreKeys.NewPhrase, null);
}
