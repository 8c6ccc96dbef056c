using Hhs.Model.Settling;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Finds the <see cref="Leftover"/>s of one device in a space with rules.</summary>
/// <remarks>
/// The group begins with the items at the cut. So an entry within the cut has its verdict from there, even if a later entry has changed that in the space.
/// </remarks>
/// <param name="ruled">The space.</param>
/// <param name="contents">Its decrypted log.</param>
/// <param name="devices">The member keys of the device.</param>
internal sealed class LeftoverSearch(RetiredSpace ruled, DecryptedContents contents, string[] devices)
{
    private readonly Settlement _now = ruled.Space.Settle(contents.Log.FrontierVersion);

    /// <param name="cut">The notice, as a version of the encrypted log. Null if no peer could deliver it any more.</param>
    public Leftover[] Run(DagVersion? cut)
    {
        var start = cut is { } known ? ruled.Space.Settle(contents.At(known)) : ruled.Space.Settle(_now.FinalVersion);
        int[] later = [.. contents.Log.EntriesBetween(start.Version, _now.Version).Where(ruled.IsWrite).Where(IsOwn).Order()];
        var review = OpenIn(start, start.State.Open.Keys).Concat(OpenIn(_now, later));
        var live = later.Where(entry => _now.Find(entry)!.Verdict.IsLive).Select(entry => Repeat(entry, start)).OfType<Leftover.Unsent>();
        if (cut is { } notice) return [.. review, .. live, .. RemovalsAfter(notice), .. Outsiders()];

        // Each of these may be in the group already, so only the user can tell whether to repeat it.
        return [.. review, .. live.Select(write => new Leftover.RolledBack(write.Entry, write.Transaction, Outbox.OutcomeUnknown)), .. Outsiders()];
    }

    private bool IsOwn(int entry) => devices.Contains(contents.Outer.AuthorOf(contents.OuterNumberOf(entry)));

    private IEnumerable<Leftover> OpenIn(Settlement settled, IEnumerable<int> entries) =>
        from entry in entries.Order()
        where settled.State.Open.ContainsKey(entry) && !_now.State.Closed.Contains(entry) && IsOwn(entry)
        let verdict = settled.Find(entry)!.Verdict
        where verdict.Fate == Fate.Pending
        select new Leftover.RolledBack(contents.Log.HashOf(entry), ruled.PayloadOf(entry), ReasonFor(verdict.Reason));

    private Leftover.Unsent? Repeat(int entry, Settlement start) => ruled.EntryAt(entry) switch
    {
        SpaceEntry.Resolve { IsRetried: false } => null,
        SpaceEntry.Resolve retry when HasCounted(retry.Transaction, start) => null,
        SpaceEntry.Resolve retry => new(contents.Log.HashOf(entry), ruled.PayloadOf(retry.Transaction)),
        _ => new(contents.Log.HashOf(entry), ruled.PayloadOf(entry)),
    };

    // Another device of the person may have retried the transaction, or dismissed it, within the cut.
    private static bool HasCounted(int transaction, Settlement start) =>
        start.Find(transaction) is { Verdict.IsLive: true } || start.State.Closed.Contains(transaction);

    private IEnumerable<Leftover> RemovalsAfter(DagVersion cut)
    {
        var (outer, log) = (contents.Outer, contents.Outer.Scope.Log);
        var judge = outer.JudgeFrom(log.FrontierVersion);
        return from entry in log.EntriesBetween(cut, log.FrontierVersion).Order()
               where devices.Contains(outer.AuthorOf(entry))
               let takes = outer.EntryAt(entry).Changes.OfType<AccessChange.Takes>().ToArray()
               where takes.Length > 0 && judge.Counts(entry)
               select new Leftover.Removals(log.HashOf(entry), takes);
    }

    private IEnumerable<Leftover> Outsiders()
    {
        var people = MemberList.Of(contents.Outer, contents.Outer.Scope.Log.FrontierVersion);
        MemberList.Listed[] outside = [.. people.Former, .. people.Late, .. people.Persons.Where(member => member.IsShutOut)];
        return outside.Select(each => new Leftover.Outsider(KeyId.Parse(each.Person)));
    }

    // A group's review stores only these kinds.
    private static SettledReason ReasonFor(SettledReason? reason) =>
        reason is SettledReason.ConditionFails or SettledReason.Inapplicable or SettledReason.RuleFails
            ? reason
            : EntryJudge.Refusal("The write was rolled back before the upgrade.");
}
