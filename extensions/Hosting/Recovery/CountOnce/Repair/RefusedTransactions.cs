using Hhs.Model.Types.Space;

namespace Hhs.Hosting;

/// <summary>Finds the fields in which a refused transaction has overwritten a later one of its author, when it came back to a restored server.</summary>
internal sealed class RefusedTransactions(ReplicatedSpace space, RefusalIndex refusals)
{
    private readonly AuthorOrder _order = new(space);
    private readonly Dictionary<(string Member, string Field), Dictionary<string, int>> _lastWrites = [];   // For each field, by author.

    /// <summary>The entries of the log whose transactions the server has refused.</summary>
    public int[] Entries => field ??= [.. refusals.Ids.SelectMany(id => EntriesOf(ContentHash.Parse(id)))];

    private DagLog Log => space.Scope.Log;

    /// <summary>Returns the refused entries, and all that can be newer than one of them.</summary>
    public IEnumerable<int> WithNewerEntries()
    {
        if (Entries.Length == 0) return [];
        var shared = Log.Meet([.. Entries.Select(entry => Log.VersionOf(entry))]);
        return Log.EntriesBetween(shared, Log.FrontierVersion).Concat(Entries);
    }

    /// <summary>Notes the next write in the space's order. Returns false if it must give way to a write that was noted before.</summary>
    public bool TryAdd(int entry, string member, string field)
    {
        _lastWrites.TryAdd((member, field), []);
        var writes = _lastWrites[(member, field)];
        if (writes.Values.Any(other => IsLater(other, entry)) && MayBeRejected(entry)) return false;
        writes[_order.AuthorOf(entry)] = entry;
        return true;
    }

    // After a refusal, the device itself rejects the transactions whose preconditions needed the refused one.
    private bool MayBeRejected(int entry) =>
        Entries.Any(refused => refused == entry || (Log.Precedes(refused, entry) && _order.AuthorOf(refused) == _order.AuthorOf(entry)));

    private bool IsLater(int other, int entry)
    {
        if (other == entry || Log.Precedes(other, entry) || !_order.MayFollow(other, entry)) return false;
        // Two transactions can share a millisecond. The original of the earlier one is then an ancestor of the other.
        return SpacePayloads.OriginalOf(space.Scope.PayloadOf(other)) is not { } original || !EntriesOf(original).Any(copy => Log.Precedes(copy, entry));
    }

    private IEnumerable<int> EntriesOf(ContentHash transaction)
    {
        IEnumerable<int> replays = Log.EntriesWith(new Tag(ReplicatedSpace.ReplacesKey, transaction));
        return Log.TryIndex(transaction, out int original) ? replays.Prepend(original) : replays;
    }
}
