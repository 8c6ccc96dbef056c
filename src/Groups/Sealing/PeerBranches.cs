namespace Hhs.Groups;

/// <summary>Finds the peer's branch from which an owner's device repairs a fork, if its own branch will not do.</summary>
/// <remarks>Source: docs/protocol/groups.md#takeovers.</remarks>
internal sealed class PeerBranches(GroupLogs logs, GroupReader reader, GroupEnvironment environment)
{
    /// <summary>True if this device has blocks of the newest base's chapter, but not the one with that base's key.</summary>
    /// <remarks>It can then load the base only after a repair, because it downloads another branch only for an ended chapter.</remarks>
    public bool IsKeyOfBaseElsewhere
    {
        get
        {
            if (Roster.Bases is not [.., var newest]) return false;
            var chapter = Roster.ChapterAt(newest.Number);
            bool hasBlocks = logs.Chapters.CountOf(chapter) > 0 || logs.Chapters.FindComplete(chapter) is not null;
            return hasBlocks && !logs.Chapters.Reaches(chapter, KeyPlaceOf(newest));
        }
    }

    /// <summary>Returns the longest branch that has the newest base, and may have its key, or null.</summary>
    public Branch? FindWithKeyOfBase(IEnumerable<Branch> branches) =>
        Longest(branches.Where(MayHaveKeyOfBase)) ?? Longest(CutOffBranches().Where(MayHaveKeyOfBase));

    /// <summary>Returns the longest branch that this sealing device has lost by a restore, or null.</summary>
    /// <remarks>The device cannot repeat its writes on that branch. So it goes on from there, and repeats the newer ones.</remarks>
    public Branch? FindLost(IEnumerable<Branch> branches) => Longest(branches.Where(IsLost));

    private Roster Roster => logs.Roster;

    private static ChapterPlace KeyPlaceOf(JudgedSeal sealedBase) => ((SealDetail.Based)sealedBase.Detail!).KeyPlace;

    // A peer that has followed the chapter's end no longer shows the blocks that this end has cut off. The fork's proof still names them.
    private IEnumerable<Branch> CutOffBranches()
    {
        if (Roster.ChapterAt(Roster.Bases[^1].Number) is not { End: { } end } chapter) yield break;
        foreach (var entry in logs.Forks.Open.SelectMany(fork => (GroupEntry[])[fork.One, fork.Other]))
        {
            if (entry.Body is not ChapterSeal seal || seal.After.ChapterId != chapter.Id || Roster.Find(seal.At) is not { } at) continue;
            if (at.Number < end.Number) yield return new(new(Roster.UpTo(end.Number - 1)), new(chapter.Id, seal.Number, entry.Id));
        }
    }

    private Branch? Longest(IEnumerable<Branch> branches) =>
        branches.Where(KeepsDroppedWrites).MaxBy(branch => (branch.Line.Roster.Head.Number, branch.Last.Count));

    // The own branch stays if only it has writes that their authors may have dropped.
    private bool KeepsDroppedWrites(Branch branch) =>
        branch.Line.Roster.Reigns[^1].Id == Roster.Reigns[^1].Id && branch.Line.Roster.Has(Retention.FirstKeptIn(Roster, environment.Seconds()).Id);

    private bool MayHaveKeyOfBase(Branch branch)
    {
        var (line, newest) = (branch.Line.Roster, Roster.Bases[^1]);
        if (!line.Has(newest.Id)) return false;
        var end = line.ChapterAt(newest.Number).Last ?? branch.Last;
        return end.Count >= KeyPlaceOf(newest).Count && !HasBlocksUpTo(end);
    }

    private bool IsLost(Branch branch) =>
        branch.Line.Path.Count > 0 || branch.Line.Roster.Present.Index > reader.Chapter!.Index || !HasBlocksUpTo(branch.Last);

    private bool HasBlocksUpTo(ChapterPlace place) => logs.Chapters.CopiesOf(place.ChapterId).Any(copy => copy.Reaches(place));
}
