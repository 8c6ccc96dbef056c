using Hhs.Actors.Journal;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Actors.Node;

/// <summary>Change of the recovery phrase that this device has begun: kept in its store until it is done, so that it goes on after a crash.</summary>
/// <param name="Person">The new person.</param>
/// <param name="From">The old person.</param>
/// <param name="FromHome">The old home; null if there was none.</param>
/// <param name="Moves">Whether objects are copied.</param>
internal sealed record PendingPhrase(KeyId Person, KeyId From, ContentHash? FromHome, bool Moves)
{
    /// <summary>A copy that is being written, and so may be incomplete.</summary>
    public ContentHash? Copying { get; init; }

    /// <summary>The one that a store keeps; null if there is none.</summary>
    public static PendingPhrase? In(IJournal journal)
    {
        if (!journal.TryGetSetting(StoreKeys.NewPhrase, out var text) || !LiteralReader.TryRead(text.Span, out var literal, out _)) return null;
        if (literal is not Literal.Map kept || Hash("person") is not { } person || Hash("from") is not { } from) return null;
        return new(new(person), new(from), Hash("home"), kept.Has("move")) { Copying = Hash("copying") };

        ContentHash? Hash(string field) => ContentHash.TryParse(((Literal.Map)literal).Text(field), out var hash) ? hash : null;
    }

    /// <summary>Keeps it, durably.</summary>
    public void Keep(IJournal journal)
    {
        var kept = Literal.Map.Of(("person", Person.ToString()), ("from", From.ToString()));
        if (FromHome is { } home) kept = kept.With("home", home.ToString());
        if (Moves) kept = kept.With("move", true);
        if (Copying is { } copy) kept = kept.With("copying", copy.ToString());
        journal.PutSetting(StoreKeys.NewPhrase, JsonText.Write(kept));
    }

    /// <summary>Forgets it: all is done.</summary>
    public static void End(IJournal journal) => journal.PutSetting(StoreKeys.NewPhrase, null);
}
