using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;

namespace Hhs.Actors.Node;

/// <summary>Field of home that says as which copy an object goes on.</summary>
/// <param name="To">The copy.</param>
/// <param name="At">The version that was copied.</param>
internal sealed record HomeMove(ContentHash To, Position At)
{
    /// <summary>The field that says so of an object.</summary>
    public (string Field, Literal.Map? Value) FieldFor(ContentHash old) =>
        ($"{Kind} {old}", Literal.Map.Of(("to", To.ToString()), ("at", Position.Of([.. At.Take(Limits.PrevEntryHashesMax)]).ToLiteral())));

    /// <summary>Reads a field's value; null if it is none.</summary>
    public static HomeMove? Read(Literal.Map value) =>
        ContentHash.TryParse(value.Text("to"), out var to) && value["at"] is { } named && Position.TryRead(named, Limits.PrevEntryHashesMax, out var at, out _)
            ? new(to, at) : null;

    /// <summary>Number of changes in the old object that the copy lacks.</summary>
    public async Task<int> LateChangesAsync(ObjectHandle old)
    {
        var entries = new List<(ContentHash Hash, Position Before, bool IsContent)>();
        await foreach (var entry in old.LogAsync().ConfigureAwait(false))
            entries.Add((entry.Hash, entry.Header.PrevEntryHashes, ((Literal.Map)entry.Payload).Has("content")));
        var copied = At.ToHashSet();
        foreach (var (hash, before, _) in Enumerable.Reverse(entries))
        {
            if (copied.Contains(hash)) copied.UnionWith(before);
        }
        ContentHash[] late = [.. entries.Where(one => one.IsContent && !copied.Contains(one.Hash)).Select(one => one.Hash)];
        if (late.Length == 0) return 0;
        // The note is a content, too, and no operation.
        var operations = await old.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations(late)).ConfigureAwait(false);
        return operations.Count(said => said is not null);
    }

    /// <summary>Kind of these fields.</summary>
    public const string Kind = "moved";
}
