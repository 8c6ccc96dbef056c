using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// Records that an object was replaced by a copy after a change of the recovery phrase.
/// It is stored as a field of the home object.
/// </summary>
/// <param name="To">The copy.</param>
/// <param name="At">The version of the old object that was copied.</param>
internal sealed record HomeMove(ContentHash To, Position At)
{
    /// <summary>Returns the field that records this move for the given old object.</summary>
    public (string Field, Literal.Map? Value) FieldFor(ContentHash old) =>
        ($"{Kind} {old}", Literal.Map.Of(("to", To.ToString()), ("at", Position.Of([.. At.Take(Limits.PrevEntryHashesMax)]).ToLiteral())));

    /// <summary>Parses a field's value. Returns null if the value is not a valid move.</summary>
    public static HomeMove? Read(Literal.Map value) =>
        ContentHash.TryParse(value.Text("to"), out var to) && value["at"] is { } named && Position.TryRead(named, Limits.PrevEntryHashesMax, out var at, out _)
            ? new(to, at) : null;

    /// <summary>Counts the changes in the old object that the copy lacks.</summary>
    public async Task<int> CountLateChangesAsync(ObjectHandle old)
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
        // Count only entries that decrypt to an edit. The notice that the object was replaced is also an encrypted entry, but it must not count as a change.
        var operations = await old.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations(late)).ConfigureAwait(false);
        return operations.Count(operation => operation is not null);
    }

    /// <summary>The prefix of the field names under which replacements of objects are stored, as in <c>moved OBJECTID</c>.</summary>
    public const string Kind = "moved";
}
