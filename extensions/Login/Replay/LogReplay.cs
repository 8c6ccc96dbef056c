using System.Diagnostics;
using Hhs.Model.Types.Authority;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Carries out a <see cref="ReplayPlan"/>: it writes a device's good writes again, without the refused ones.</summary>
/// <remarks>
/// <para>
/// The input is the old object. Each original entry is read there as <see cref="WriteIntent"/>s, and its refused intents are rejected.
/// The others are written to a copy in memory that lacks the removed entries. The output is in the <see cref="ReplayWriter"/>.
/// Nothing is stored, and the old object does not change, so the caller can discard the result.
/// </para>
/// <para>
/// A new entry keeps the original's time, author name and predecessors, so it conflicts with the same writes of other users.
/// A refused entry always loses its steps or a part of an intent, or gives way to its saved replay. So the rounds of refusal and replay end.
/// </para>
/// <para>The class is not thread-safe, and each instance runs once.</para>
/// </remarks>
/// <param name="plan">The entries to replay.</param>
/// <param name="rules">The rules for the kind of collection.</param>
/// <param name="undos">The records of the undos in the old object.</param>
/// <param name="writer">The writer for the copy.</param>
internal sealed class LogReplay(ReplayPlan plan, IReplayRules rules, UndoRecords undos, ReplayWriter writer)
{
    private readonly UndoFilter _undoFilter = new(undos);
    private readonly UnseenValues _unseen = new(plan.Source, writer);
    private readonly RejectedAdditions _rejectedAdditions = new(plan.Source, writer);
    private readonly WithdrawalWriter _withdrawals = new(plan, undos, writer);
    // For each original so far, the version of the copy that takes its place as a predecessor.
    private readonly Dictionary<int, DagVersion> _successors = [];
    // The entries of the copy that may be replays, by the id of their write. A copy of this store, or a restored server, may have written them.
    private readonly Dictionary<string, List<ContentHash>> _replays = new(StringComparer.Ordinal);

    /// <summary>The entry that lets the current key write; null if the originals already follow it.</summary>
    public int? Grant { get; init; }

    /// <summary>Returns whether the write of a former key needs no report, because it was replayed or dismissed earlier.</summary>
    public required Func<int, bool> IsSettled { get; init; }

    public void Run()
    {
        if (_successors.Count > 0) throw new UnreachableException("a second run would repeat the writes");
        FindEarlierReplays();
        foreach (int entry in plan.Originals) Write(entry);
    }

    /// <summary>The first step of <see cref="Run"/>.</summary>
    public void FindEarlierReplays()
    {
        // A replay is never an ancestor of its original, so the history that all originals share needs no search.
        var shared = OldLog.Meet([.. plan.Originals.Where(IsFirstOfBranch).Select(entry => OldLog.VersionOf(entry))]);
        foreach (int entry in OldLog.EntriesBetween(shared, OldLog.FrontierVersion).Where(entry => !plan.Originals.Contains(entry)).Order())
        {
            if (IsOwnAndCounts(entry) || WriteIds.IsServerReplay(plan.Source, entry)) ReplaysOf(entry).Add(OldLog.HashOf(entry));
        }
    }

    /// <summary>Replays the next original.</summary>
    public void Write(int entry)
    {
        // The first part of a transaction is replayed with all later ones.
        if (OriginalWrite.PartBefore(plan.Source, entry) is { } previous && plan.Originals.Contains(previous))
        {
            writer.Continue(OldLog.HashOf(entry), OldLog.HashOf(previous));
            _successors[entry] = _successors[previous];
            return;
        }
        writer.Begin(OldLog.HashOf(entry), WriteIds.NonceFor(plan.Source, entry), BaseOf(entry), undos.IsUndo(entry));
        Replay(entry);
        _successors[entry] = writer.At;
    }

    /// <summary>Takes back the last <see cref="Write"/>, so that the original can be replayed again. No undo may be replayed afterwards.</summary>
    /// <remarks>The written entry stays in the copy, but no later entry follows it.</remarks>
    public void Forget(int entry)
    {
        _successors.Remove(entry);
        ReplaysOf(entry).RemoveAll(writer.Replayed[OldLog.HashOf(entry)].Contains);
        rules.Forget(plan.Source, entry, writer);
    }

    private DagLog OldLog => plan.Source.Scope.Log;

    private DagLog NewLog => writer.Target.Scope.Log;

    // An original that was signed with a retired key can stay in the log. Its replay must follow the revocation that voids it, or both would count.
    // After a restore, that can take several changes of permissions.
    private int[] VoidingEntries => field ??= plan.Originals.Count > plan.Removed.Count && writer.Target is GuardedObject { Authority: { } authority }
        ? [.. authority.Advances(NewLog.FrontierVersion)]
        : [];

    private Func<int, bool> IsIgnored => field ??= rules.FindIgnored(plan.Source);

    // A write that was saved before its user lost the right still counts, so a restored device must not report it as rejected.
    private bool IsOwnAndCounts(int entry) => plan.RoleOf(entry) switch
    {
        KeyRole.Foreign => false,
        KeyRole.Former => plan.IsAccepted(entry) && !IsIgnored(entry),
        _ => true,
    };

    private void Replay(int entry)
    {
        bool isOfFormerKey = plan.RoleOf(entry) == KeyRole.Former;
        if (isOfFormerKey && IsSettled(entry)) return;
        var original = new OriginalWrite(plan.Source, rules, entry);
        var intents = original.Intents;
        var refusals = plan.RefusalsOf(entry).Where(refusal => refusal.Reason != RefusalRound.RetiredKeyReason).ToList();
        if (original.ReadSteps() is [_, ..] steps) writer.Steps = steps;
        var replays = ReplaysOf(entry);
        var doneKeys = replays.SelectMany(replay => rules.Read(writer.Target, NewIndexOf(replay))).Select(intent => intent.Key).ToHashSet();
        replays.ForEach(writer.Adopt);
        if (replays.Count > 0) rules.OnAdopted(intents, writer);
        // The saved entry may have only some of the write's items. The others are not refused, and are written after it.
        refusals.RemoveAll(refusal => AlreadySaved.EntryIn(refusal.Reason) is { } saved && replays.Contains(saved));

        // A refusal that names none of the entry's items applies to all of them.
        string? reasonForAll = refusals.Find(refusal => intents.All(intent => intent.Key != refusal.Key)).Reason;
        if (isOfFormerKey) reasonForAll ??= DeviceRejections.RightLost;
        string writeId = rules.WriteIdOf(plan.Source, entry);
        var filtered = _undoFilter.Filter(entry, writeId, original.MarkedBy(_unseen));
        // A transaction is never saved in parts, so its replay leaves nothing to write.
        var open = filtered.Where(intent => !doneKeys.Contains(intent.Key) && !(intent.IsInTransaction && replays.Count > 0));
        var withdrawals = _withdrawals.Prepare(entry, intents, refusals.ConvertAll(refusal => refusal.Key));
        withdrawals.RemoveAll(each => doneKeys.Contains(each.Item) || doneKeys.Contains(each.Key));
        WriteOrReject(entry, open, refusals, reasonForAll);
        if (reasonForAll is null) _withdrawals.Write(withdrawals);
        _undoFilter.Record(writeId, filtered, writer.HasRejected);
        replays.AddRange(writer.Replayed[OldLog.HashOf(entry)].Skip(replays.Count));
    }

    private void WriteOrReject(int entry, IEnumerable<WriteIntent> intents, List<EntryRefusal> refusals, string? reasonForAll)
    {
        var remaining = new List<WriteIntent>();
        foreach (var intent in intents)
        {
            string? reason = refusals.Find(refusal => refusal.Key == intent.Key).Reason;
            // The server has refused the whole undo, but the parts that take back rejected writes are left out now. The rest is a new write, with a new id.
            if (reason is not null && intent is ItemPut { IsReduced: true })
            {
                writer.ReviseWriteId();
                reason = null;
            }
            reason ??= reasonForAll;
            if (reason is null && _rejectedAdditions.AreNeededBy(intent, entry)) reason = DeviceRejections.AdditionRejected;
            if (reason is null) remaining.Add(intent);
            else writer.Reject(intent, reason, DetailOf(intent, reason, refusals));
        }
        if (remaining.Count > 0) rules.Write(remaining, writer);
    }

    // A refusal can reject several items. Only the item that it names gets the database column at fault.
    private static RefusalDetail? DetailOf(WriteIntent intent, string reason, List<EntryRefusal> refusals) =>
        refusals.Find(refusal => refusal.Key == intent.Key && refusal.Reason == reason).Detail
        ?? refusals.Find(refusal => refusal.Reason == reason).Detail?.WithoutColumn();

    private bool IsFirstOfBranch(int original) => !OldLog.PrevOf(original).ToArray().Any(plan.Originals.Contains);

    private List<ContentHash> ReplaysOf(int entry)
    {
        string id = rules.WriteIdOf(plan.Source, entry);
        return _replays.TryGetValue(id, out var replays) ? replays : _replays[id] = [];
    }

    private DagVersion BaseOf(int entry)
    {
        if (rules.WritesAtHeads) return writer.Heads;
        var tips = new List<int>();
        foreach (int previous in OldLog.PrevOf(entry))
        {
            if (_successors.TryGetValue(previous, out var successor)) tips.AddRange(successor.Tips);
            else tips.AddRange(ReplaysBelow(previous).Append(NewIndexOf(OldLog.HashOf(previous))));
        }
        if (Grant is { } grant) tips.Add(NewIndexOf(OldLog.HashOf(grant)));
        tips.AddRange(VoidingEntries);
        return NewLog.MinimalVersionOf(tips);
    }

    // An ignored original stays in the log, so a teammate's entry can follow it. A write that follows that entry must follow the replay too.
    private IEnumerable<int> ReplaysBelow(int kept) =>
        _successors.Where(original => OldLog.Precedes(original.Key, kept)).SelectMany(original => original.Value.Tips.ToArray());

    // The copy lacks only originals, and each of those has its successor before a later entry needs it.
    private int NewIndexOf(ContentHash entry) =>
        NewLog.TryIndex(entry, out int index) ? index : throw new UnreachableException($"entry {entry.Short} is not in the copy of the log");
}
