using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;

namespace Hhs.Actors.Replay;

/// <summary>Carries out a <see cref="ReplayPlan"/>: it writes a device's good writes again, without the refused ones.</summary>
/// <remarks>
/// <para>
/// The input is the old object. Each original entry is read there as <see cref="WriteIntent"/>s, and its refused intents are rejected.
/// The others are written to a copy in memory that lacks the removed entries. The output is in the <see cref="ReplayWriter"/>.
/// Nothing is stored, and the old object does not change, so the caller can discard the result.
/// </para>
/// <para>
/// A new entry keeps the original's time, author name and predecessors, so it conflicts with the same writes of other users.
/// A refused entry always loses at least one intent, so the rounds of refusal and replay come to an end.
/// </para>
/// <para>The class is not thread-safe, and each instance runs once.</para>
/// </remarks>
/// <param name="plan">The entries to replay.</param>
/// <param name="rules">The rules for the kind of collection.</param>
/// <param name="writer">The writer for the copy.</param>
internal sealed class LogReplay(ReplayPlan plan, IReplayRules rules, ReplayWriter writer)
{
    // For each original so far, the version of the copy that takes its place as a predecessor.
    private readonly Dictionary<int, DagVersion> _successors = [];
    private readonly HashSet<string> _refusedNonces = new(StringComparer.Ordinal);

    /// <summary>The entry that lets the current key write; null if the originals already follow it.</summary>
    public int? Grant { get; init; }

    /// <summary>Returns whether the write of a former key needs no report, because it was replayed or dismissed earlier.</summary>
    public required Func<int, bool> IsSettled { get; init; }

    public void Run()
    {
        foreach (int entry in plan.Originals)
        {
            writer.Begin(OldLog.HashOf(entry), NewNonceOf(entry), BaseOf(entry));
            if (TakeEarlierReplay(entry) is { } copy) writer.Adopt(copy);
            else Replay(entry);
            _successors[entry] = writer.At;
        }
    }

    /// <summary>The reason for a write whose user had lost the right to write.</summary>
    public const string RightLost = "the author had lost the right to write";

    private DagLog OldLog => plan.Source.Scope.Log;

    private DagLog NewLog => writer.Target.Scope.Log;

    // The entries by the device's own keys that count, by nonce. A copy or backup of this store may have replayed the same writes already.
    private Dictionary<string, Queue<int>> EarlierReplays => field ??= FindEarlierReplays();

    private void Replay(int entry)
    {
        bool isOfFormerKey = plan.RoleOf(entry) == KeyRole.Former;
        if (isOfFormerKey && IsSettled(entry)) return;
        var intents = rules.Read(plan.Source, entry);
        var refusals = plan.Refusals[OldLog.HashOf(entry)].Where(refusal => refusal.Reason != RefusalRound.RetiredKeyReason).ToList();
        if (refusals.Count > 0 && NonceOf(entry) is { } nonce) _refusedNonces.Add(nonce);

        // A refusal that names none of the entry's items applies to all of them.
        string? reasonForAll = refusals.Find(refusal => intents.All(intent => intent.Key != refusal.Key)).Reason;
        if (isOfFormerKey) reasonForAll ??= RightLost;
        var remaining = new List<WriteIntent>();
        foreach (var intent in intents)
        {
            string? reason = refusals.Find(refusal => refusal.Key == intent.Key).Reason ?? reasonForAll;
            if (reason is null) remaining.Add(intent);
            else writer.Reject(intent, reason);
        }
        if (remaining.Count > 0) rules.Write(remaining, writer);
    }

    private DagVersion BaseOf(int entry)
    {
        if (rules.WritesAtHeads) return NewLog.FrontierVersion;
        var tips = new List<int>();
        foreach (int previous in OldLog.PrevOf(entry))
        {
            if (_successors.TryGetValue(previous, out var successor)) tips.AddRange(successor.Tips);
            else tips.Add(NewIndexOf(previous));
        }
        if (Grant is { } grant) tips.Add(NewIndexOf(grant));
        return NewLog.MinimalVersionOf(tips);
    }

    private int NewIndexOf(int kept)
    {
        NewLog.TryIndex(OldLog.HashOf(kept), out int index);
        return index;
    }

    // Two equal writes within one millisecond differ only in their predecessors. If the first is refused, the second would take its place and
    // its hash, and the server would refuse it unseen. So the second moves to the next millisecond.
    private string? NewNonceOf(int entry)
    {
        string? nonce = NonceOf(entry);
        while (nonce is not null && _refusedNonces.Contains(nonce) && Stamp.Read(nonce) is { Time: > 0 } stamp)
            nonce = (stamp with { Time = stamp.Time + 1 }).ToNonce();
        return nonce;
    }

    private ContentHash? TakeEarlierReplay(int entry)
    {
        if (plan.RoleOf(entry) != KeyRole.Replaced || NonceOf(entry) is not { } nonce) return null;
        if (!EarlierReplays.TryGetValue(nonce, out var copies)) return null;
        // Entries by the original's own key are its neighbours from the same millisecond, and not its replays.
        while (copies.TryDequeue(out int copy))
        {
            bool isByOtherKey = rules.AuthorOf(plan.Source, copy) != rules.AuthorOf(plan.Source, entry);
            if (isByOtherKey && !OldLog.Precedes(copy, entry)) return OldLog.HashOf(copy);
        }
        return null;
    }

    private Dictionary<string, Queue<int>> FindEarlierReplays() =>
        OldLog.EntriesBetween(OldLog.VersionOf(plan.Originals.Min), OldLog.FrontierVersion)
            .Where(entry => plan.RoleOf(entry) is KeyRole.Replaced or KeyRole.Current && !plan.Originals.Contains(entry))
            .Order()
            .GroupBy(entry => NonceOf(entry) ?? "")
            .Where(group => Stamp.Read(group.Key) is { } stamp && stamp != Stamp.Shared)   // A fixed nonce identifies no write.
            .ToDictionary(group => group.Key, group => new Queue<int>(group));

    private string? NonceOf(int entry) => plan.Source.Scope.PayloadOf(entry).Text(GuardedObject.Nonce);
}
