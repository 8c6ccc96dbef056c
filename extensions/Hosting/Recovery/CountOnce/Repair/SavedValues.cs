using Hhs.Login;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Computes the values that the fields of a map or list would have if each saved write had exactly one entry, and no correction existed.</summary>
/// <param name="record">The map or list.</param>
/// <param name="replays">The index of the log by write id.</param>
/// <param name="isSaved">Returns true for an entry that counts, or that is ignored although it was saved.</param>
/// <param name="refused">The refused writes that have come back. The withdrawn ones are left out.</param>
internal sealed class SavedValues(ReplicatedRecord record, AcceptedReplays replays, Func<int, bool> isSaved, RefusedItems refused)
{
    private readonly DagLog _log = record.Scope.Log;

    /// <summary>Returns the concurrent writes of a field, with the winner last. It does not sum a counter.</summary>
    public ConflictCandidate[] CandidatesOf(string field) => [.. LatestOf(field).Select(entry => record.CandidateOf(entry, field))];

    /// <summary>Returns true if an entry removes an item that its predecessors lack, as an echo does. The check may not have seen that removal.</summary>
    public bool RemovesMissingItem(int entry, string field) =>
        ItemLayout.ParseField(field).Property == "" && record.CandidateOf(entry, field).Value is null && IsMissingBefore(entry, field);

    /// <summary>Returns the values of a property, with the winner last. The list is empty if the property's field needs no correction.</summary>
    public Literal[] ValuesOf(string field)
    {
        if (!record.HasAmounts(field)) return PlainValuesOf(field);
        // The totals that additions have stored are useless here, because they can include an amount twice.
        int[] all = [.. _log.EntriesWith(record.FieldTag(field)).Order().Where(entry => !Corrections.IsCorrection(record, entry))];
        int[] additions = [.. all.Where(entry => record.AdditionIn(entry, field) is not null)];
        var writes = GroupByWrite(additions).Where(copies => copies.Any(copy => Counts(copy, field))).ToList();
        if (LatestOf(field) is [_, ..] counts)
            return [.. counts.Select(count => SumAfter(count, record.CandidateOf(count, field).Value ?? ItemLayout.Absent))];
        if (FindReplayedTotal(field) is var (replay, replayedTotal)) return [SumAfter(replay, replayedTotal)];
        if (additions is not [var first, ..] || !ItemNumber.TryRead(record.CandidateOf(first, field).Value, out decimal total)) return [];
        // An ignored addition can have started from a value that is ignored too.
        bool isStartUnknown = !isSaved(first) || refused.HasWithdrawn(field);
        decimal initial = isStartUnknown && ItemNumber.TryRead(InitialValueOf(field), out decimal added) ? added : total - AmountOf(first);
        return [ItemNumber.ToLiteral(initial + writes.Sum(copies => AmountOf(copies.First())))];

        Literal SumAfter(int count, Literal value)
        {
            var counted = _log.VersionOf([.. CopiesOf(count)]);
            int[] later = [.. writes.Where(copies => !copies.Any(copy => _log.Includes(counted, copy))).Select(copies => copies.First())];
            if (later.Length == 0) return value;
            if (ItemNumber.TryRead(value, out decimal start)) return ItemNumber.ToLiteral(start + later.Sum(AmountOf));
            // An addition to a missing property starts from the default of the writer's class.
            if (!_log.Precedes(count, later[0]) || !ItemNumber.TryRead(record.CandidateOf(later[0], field).Value, out start)) return value;
            return ItemNumber.ToLiteral(start + later.Skip(1).Sum(AmountOf));
        }

        decimal AmountOf(int entry) => record.AdditionIn(entry, field)!.Value.Amount;
    }

    private Literal[] PlainValuesOf(string field)
    {
        Literal[] values = [.. CandidatesOf(field).Select(candidate => candidate.Value ?? ItemLayout.Absent)];
        return values.Length == 0 && refused.HasWithdrawn(field) && InitialValueOf(field) is { } initial ? [initial] : values;
    }

    // The edit of a refused item is replayed as a new item. Its counter then includes all additions up to the original edit.
    private (int Replay, Literal Total)? FindReplayedTotal(string field)
    {
        var (key, property) = ItemLayout.ParseField(field);
        string main = ItemLayout.Field(key!, "");
        foreach (int entry in _log.EntriesWith(record.FieldTag(main)).Where(IsReplayedAsNew).OrderBy(_log.HashOf))
        {
            var total = ItemLayout.ValueOf(record.CandidateOf(entry, main).Value, property, []);
            if (ItemNumber.TryRead(total, out decimal _)) return (entry, total);
        }
        return null;

        bool IsReplayedAsNew(int entry) => WriteIds.InReplay(record.Scope.PayloadOf(entry)) is not null
            && !Corrections.IsCorrection(record, entry)
            && Counts(entry, main)
            && IsMissingBefore(entry, main)
            && CopiesOf(entry).Any(copy => !IsMissingBefore(copy, main));
    }

    private bool IsMissingBefore(int entry, string mainField) =>
        ItemLayout.AddedValueOf(record.View(_log.VersionOf(_log.PrevOf(entry))).Candidates(mainField)) is null;

    private bool Counts(int entry, string field) => isSaved(entry) && !refused.IsWithdrawn(entry, field) && !RemovesMissingItem(entry, field);

    // Returns the value that a property had when its item was added.
    private Literal? InitialValueOf(string field)
    {
        var (key, property) = ItemLayout.ParseField(field);
        var item = CandidatesOf(ItemLayout.Field(key!, "")).LastOrDefault(candidate => candidate.Value is not null)?.Value;
        return item is null ? null : ItemLayout.ValueOf(item, property, []);
    }

    // A modified client can reuse an id for its next additions. The check has approved each of those, so they are separate writes.
    private IEnumerable<IEnumerable<int>> GroupByWrite(int[] additions) => additions
        .GroupBy(entry => WriteIds.Of(record, entry))
        .SelectMany(sameId => sameId.GroupBy(entry => sameId.Count(other => other != entry && _log.Precedes(other, entry) && isSaved(other))));

    // Returns the writes that have set a field and that no later write has replaced, sorted by hash.
    private int[] LatestOf(string field)
    {
        bool isCounter = record.HasAmounts(field);
        var latest = _log.Cover(_log.FrontierVersion, TagFilter.Of(record.FieldTag(field)), IsSavedValue);
        int[] current = [.. latest.Where(entry => !latest.Any(other => other != entry && Replaces(other, entry, field)))];
        return current.Length > 0 ? current : [.. latest];

        bool IsSavedValue(int entry) =>
            !Corrections.IsCorrection(record, entry) && Counts(entry, field) && (!isCounter || record.AdditionIn(entry, field) is null);
    }

    private bool Replaces(int later, int earlier, string field)
    {
        // Of a write and its replay, the replay wins. They differ if it was written without a refused write, and its device has gone on from the replay.
        if (WriteIds.Of(record, later) == WriteIds.Of(record, earlier)) return WriteIds.InReplay(record.Scope.PayloadOf(earlier)) is null;
        if (CopiesOf(earlier).Any(copy => _log.Precedes(copy, later))) return true;
        if (refused.Replaces(later, earlier, field)) return true;
        // A rejected write has no replay. But the next write of the same key was made after it, although it does not follow it in the log.
        var (laterStamp, earlierStamp) = (record.Scope.StampOf(later), record.Scope.StampOf(earlier));
        return record.AuthorOf(later) == record.AuthorOf(earlier) && laterStamp?.Time > earlierStamp?.Time;
    }

    // An entry that follows a saved one with its id is no copy. It is a further part of the write, or a modified client has reused the id.
    private IEnumerable<int> CopiesOf(int entry)
    {
        int[] sameId = [.. replays.EntriesOfWrite(entry).Where(copy => !Corrections.IsCorrection(record, copy))];
        return sameId.Where(copy => !sameId.Any(other => other != copy && _log.Precedes(other, copy) && isSaved(other)));
    }
}
