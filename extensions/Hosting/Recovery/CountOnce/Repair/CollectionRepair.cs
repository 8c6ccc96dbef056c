using Hhs.Login;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>The <see cref="HistoryRepair"/> of a map, list or log.</summary>
internal sealed class CollectionRepair(GuardedObject target, MergedEntries merged, RepairWriter writer)
{
    private readonly DagLog _log = target.Scope.Log;
    private readonly Func<int, bool> _counts = target.Counts(target.Scope.Log.FrontierVersion) ?? (_ => true);

    public void Run()
    {
        var ignored = FindIgnored();
        var voided = FindVoided(ignored);
        if (target is ReplicatedRecord record) RepairItems(record, ignored, voided);
        else RepairLog(ignored);
        foreach (int entry in voided) writer.Report(RepairOutcome.Voided, entry);
    }

    /// <summary>Corrects only the <see cref="MergedEntries.Counters"/>.</summary>
    public void CorrectCounters()
    {
        if (!RepairOf((ReplicatedRecord)target, ignored: []).TryCorrect(merged.Counters)) writer.Report(RepairOutcome.NotCorrected, merged.Entries[^1]);
    }

    private ItemRepair RepairOf(ReplicatedRecord record, SortedSet<int> ignored)
    {
        var refused = new RefusedItems(record, merged.Verdicts, IsSaved);
        return new(record, new(record, merged.Replays, IsSaved, refused), refused, writer);

        bool IsSaved(int entry) => _counts(entry) || ignored.Contains(entry) || IsAppliedAgain(entry) || FindInlinedFields(record, entry).Any();
    }

    private void RepairLog(SortedSet<int> ignored)
    {
        foreach (int entry in ignored)
        {
            if (!writer.TryRepeat(entry)) writer.Report(RepairOutcome.NotApplied, entry);
        }
        // A log has no operation that removes a record.
        foreach (int entry in merged.Entries.Where(_counts))
        {
            if (CountingCopiesOf(entry) is { Length: > 1 } copies) writer.Report(RepairOutcome.CountsTwice, copies);
        }
    }

    private void RepairItems(ReplicatedRecord record, SortedSet<int> ignored, List<int> voided)
    {
        var items = RepairOf(record, ignored);
        foreach (int entry in ignored.DistinctBy(entry => WriteIds.Of(target, entry)))
        {
            bool isApplied = target.Scope.PayloadOf(entry).Text("action") is "set" or "remove" ? items.TryApply(entry) : TryApplyToOrder(entry);
            if (!isApplied) writer.Report(RepairOutcome.NotApplied, entry);
        }
        foreach (int entry in merged.Entries)
        {
            bool isCorrected = items.TryCorrect(entry) && items.TrySeparate([.. FindInlinedFields(record, entry)]);
            if (!isCorrected) writer.Report(RepairOutcome.NotCorrected, entry);
        }
        // A teammate's total can include the amount of a voided addition.
        foreach (int entry in voided)
        {
            var counters = record.FieldsOf([entry]).Where(field => record.HasAmounts(field) && HasLaterWrite(record, field, entry));
            if (!items.TryCorrect(counters)) writer.Report(RepairOutcome.NotCorrected, entry);
        }
        RemoveRepeatedKeys(record);
    }

    // The device has replayed an ignored edit as a new item, whose main field has the edit's values. Returns the fields that the edit has written
    // separately. If the restore brings the original item back, it would hide the replay's values of those fields.
    private IEnumerable<string> FindInlinedFields(ReplicatedRecord record, int entry) =>
        from replay in _counts(entry) ? [] : CountingCopiesOf(entry)
        where !_log.Precedes(entry, replay)
        let replayed = record.FieldsOf([replay]).ToHashSet()
        from field in record.FieldsOf([entry]).Except(replayed)
        let main = ItemLayout.Field(ItemLayout.ParseField(field).Key ?? "", "")
        where replayed.Contains(main) && !record.IsAmountField(field)
        where !Equals(record.CandidateOf(entry, main).Value, record.CandidateOf(replay, main).Value)
        select field;

    private bool HasLaterWrite(ReplicatedRecord record, string field, int entry) =>
        _log.Cover(_log.FrontierVersion, TagFilter.Of(record.FieldTag(field)), _counts).Any(write => _log.Precedes(entry, write));

    // Returns the writes that counted in the lost history, and that count neither now nor in another entry.
    private SortedSet<int> FindIgnored()
    {
        var ignored = new SortedSet<int>();
        if (!merged.IsHistory || target.Authority is not { } authority) return ignored;
        foreach (int head in _log.MinimalVersionOf(merged.Entries).Tips.ToArray())
        {
            var lost = _log.VersionOf(head);
            var advances = _log.EntriesBetween(lost, _log.FrontierVersion, authority.AdvanceFilter);
            if (advances.Count == 0) continue;
            // A change of the permissions that comes back can also affect the writes that came back before it.
            bool hasChangedPermissions = authority.Advances(lost).Any(advance => advance >= merged.Entries[0]);
            var affected = hasChangedPermissions ? _log.EntriesBetween(_log.VersionOf(advances.Min()), lost) : merged.Entries;
            var counted = authority.Counts(lost);
            ignored.UnionWith(affected.Where(entry => _log.Includes(lost, entry) && !_counts(entry) && counted(entry)));
        }
        ignored.RemoveWhere(entry => CountingCopiesOf(entry).Length > 0);
        return new(ignored.DistinctBy(entry => WriteIds.Of(target, entry)).SelectMany(entry => TransactionPart.From(target.Scope, entry)));
    }

    // Returns the writes that the restored server has saved for a key whose revocation has now come back. Their author may have had no right.
    private List<int> FindVoided(SortedSet<int> ignored)
    {
        if (target.Authority is not { } authority) return [];
        var lost = _log.MinimalVersionOf(merged.Entries);
        if (!authority.Advances(lost).Any(advance => advance >= merged.Entries[0])) return [];
        var before = _log.MinimalVersionOf(Enumerable.Range(0, merged.Entries[0]));
        var counted = authority.Counts(before);
        var preceding = ConcurrentRevokes.FindAffected(authority, before).Where(entry => _log.Includes(lost, entry) && IsVoided(entry)).ToList();
        // The repair applies the ignored writes again, so they are not lost.
        preceding.RemoveAll(entry => merged.Replays.EntriesOfWrite(entry).Append(entry).Any(ignored.Contains));
        if (preceding.Count > 0 && merged.IsReturnedGeneration()) preceding.Clear();
        return [.. _log.EntriesBetween(lost, before).Where(IsVoided).Concat(preceding).Order()];

        bool IsVoided(int entry) => !_counts(entry) && counted(entry) && CountingCopiesOf(entry).Length == 0;
    }

    private bool IsAppliedAgain(int entry) => merged.Replays.EntriesOfWrite(entry).Any(other => Corrections.IsCorrection(target, other));

    private int[] CountingCopiesOf(int entry) =>
        [.. merged.Replays.EntriesOfWrite(entry).Where(other => Corrections.IsCorrection(target, other) || _counts(other))];

    private bool TryApplyToOrder(int entry)
    {
        var (rules, replay) = (new CollectionReplayRules(), new ReplayWriter(merged.Local, merged.Server));
        replay.Begin(_log.HashOf(entry), Corrections.NonceFor(target, entry), _log.FrontierVersion, isUndo: false);
        if (rules.Read(target, entry) is [_, ..] intents) rules.Write(intents, replay);
        return replay.Rejected.Count == 0;
    }

    // A list shows an item at the first place of its key. The key of the device's replay stays, because later moves have moved that one.
    private void RemoveRepeatedKeys(ReplicatedRecord record)
    {
        if (record.View(_log.FrontierVersion).Child(ItemLayout.Order) is not ReplicatedSequence order) return;
        var originals = merged.Entries
            .Where(entry => target.Scope.PayloadOf(entry).Text("action") == "update")
            .SelectMany(entry => CountingCopiesOf(entry) is { Length: > 1 } copies ? copies : [])
            .Where(copy => WriteIds.InReplay(target.Scope.PayloadOf(copy)) is null || WriteIds.IsServerReplay(target, copy))
            .Select(_log.HashOf)
            .ToHashSet();
        if (originals.Count == 0) return;
        var view = order.View(_log.FrontierVersion);
        ElementId[] repeated = [.. view.Items().Index()
            .GroupBy(place => place.Item, place => view.ElementAt(place.Index))
            .SelectMany(elements => elements.Where(element => originals.Contains(element.Entry)).Take(elements.Count() - 1))];
        if (SequencePayloads.Delete(repeated).All(delete => writer.TryWrite(RecordPayloads.Update(order.Id, delete), Corrections.Nonce))) return;
        foreach (var original in repeated.Select(element => element.Entry).Distinct())
        {
            if (_log.TryIndex(original, out int entry)) writer.Report(RepairOutcome.NotCorrected, entry);
        }
    }
}
