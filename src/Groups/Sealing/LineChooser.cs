namespace Hhs.Groups;

/// <summary>Valid seals that leave the node's line. They are held in memory until the node has decided whether to follow them.</summary>
/// <param name="start">The common part of both lines. It becomes the other line.</param>
internal sealed class SideLine(Roster start)
{
    public Roster Roster => start;

    public List<(Block Block, JudgedSeal JudgedSeal)> Path { get; } = [];

    public long Bytes { get; private set; }

    /// <summary>True once the node has decided against the line, and keeps it only to download no seal twice.</summary>
    public bool IsKept { get; set; }

    /// <summary>Returns true if this line reaches a seal, and still branches off the given one.</summary>
    public bool Connects(Roster own, ContentHash seal) => start.Has(seal) && own.Has(start.Line[^(Path.Count + 1)].Id);

    /// <summary>Returns the reason if the block is not this line's next.</summary>
    public Reject? TryAdd(Block block)
    {
        var ruling = RosterJudge.JudgeBlock(start, block);
        if (ruling.JudgedSeal is not { } decision) return ruling.Why;
        if (!block.IsSigned) return GroupLogs.BadSignature;
        start.Apply(decision);
        Path.Add((block, decision));
        Bytes += block.Bytes.Length;
        return null;
    }
}

/// <summary>The end of a branch: its line, and the last seal of that line's present chapter.</summary>
internal sealed record Branch(SideLine Line, ChapterPlace Last);

/// <summary>Decides which line of the roster this node follows. It goes back only for an owner's takeover. Source: docs/protocol/groups.md#takeovers.</summary>
internal sealed class LineChooser(GroupLogs logs, OwnKeys own, Doubts doubts, Joining joining, DroppedWrites dropped, Absence absence)
{
    /// <summary>Adds the line's next block. Returns the reason if it is invalid, or is a takeover that this node does not follow.</summary>
    public Reject? TryExtend(Block block)
    {
        var ruling = RosterJudge.JudgeBlock(Roster, block);
        if (ruling.JudgedSeal is not { } decision) return ruling.Why;
        if (block.Seal.Body is Takeover && !Trusts(block.Seal)) return Ruling.No("this device doubts the owner of the takeover");
        if (!block.IsSigned) return GroupLogs.BadSignature;
        logs.Extend(block, decision);
        return null;
    }

    /// <summary>Returns true if a line with this takeover is worth downloading from a stranger.</summary>
    public bool MayFollow(GroupEntry? takeover) => !joining.Accepts(Roster)
        || (takeover is { Body: Takeover } && !Roster.Has(takeover.Id) && !HasLost(takeover) && Trusts(takeover) && takeover.IsSigned);

    /// <summary>Follows another line if one of its takeovers wins. Otherwise it keeps the proof of a fork, and asks for the line's removals.</summary>
    /// <param name="side">The other line.</param>
    /// <param name="chapterSeal">A seal of that line's present chapter, or null.</param>
    public void Consider(SideLine side, GroupEntry? chapterSeal)
    {
        // The node may have changed to that line during its download.
        foreach (var (block, _) in side.Path.Where(step => step.Block.Seal.Body is RosterSeal seal && seal.After == Roster.Head.Id)) TryExtend(block);
        var path = side.Path.SkipWhile(step => Roster.Has(step.Block.Id)).ToList();
        if (path.Count == 0 || !Roster.Has(((LineSeal)path[0].Block.Seal.Body).After)) return;
        int common = path[0].JudgedSeal.Number - 1;
        bool isPinned = !joining.Accepts(Roster) && joining.Accepts(side.Roster);
        int winner = isPinned ? path.Count - 1 : path.FindLastIndex(step => Wins(step.Block, side.Roster, chapterSeal));
        if (winner >= 0 && !dropped.Declines(side.Roster))
        {
            var (hasReadNothing, left, own) = (joining.AwaitsPin, Roster, Roster.Line.Skip(common + 1).ToArray());
            Follow(path, winner, isExtension: common == Roster.Head.Number);
            if (isPinned && hasReadNothing) doubts.OnPinReached(left, own);
            return;
        }
        if (common < Roster.Head.Number) logs.Forks.Compare(path[0].Block.Seal, logs.RosterLog.BlockAt(common + 1).Seal);
        if (common < Roster.Head.Number && IsBetterBranch(side.Roster)) logs.Switch(path);
        else Decline(side.Roster, path);
    }

    private Roster Roster => logs.Roster;

    private void Decline(Roster other, List<(Block Block, JudgedSeal JudgedSeal)> path)
    {
        path.ForEach(step => logs.Requests.AddDeclined(step.Block.Request));
        if (path[0].Block.Seal.Body is RosterSeal first && first.Number > Roster.Reigns[^1].Number && first.Number <= Roster.Head.Number)
            doubts.OnOtherBranch(other, first.Number);
    }

    private void Follow(List<(Block Block, JudgedSeal JudgedSeal)> path, int winner, bool isExtension)
    {
        if (isExtension) path[..(winner + 1)].ForEach(step => logs.Extend(step.Block, step.JudgedSeal));
        else logs.Switch(path[..(winner + 1)]);
        foreach (var (block, _) in path.Skip(winner + 1))
        {
            if (TryExtend(block) is not null) return;
        }
    }

    private bool Wins(Block block, Roster other, GroupEntry? chapterSeal)
    {
        if (block.Seal.Body is not Takeover takeover || !Trusts(block.Seal)) return false;
        var (term, termId) = Roster.Term;
        if (!takeover.IsRepair) return takeover.Term > term || (takeover.Term == term && block.Id < termId);

        var (own, before) = (Roster.Reigns[^1], other.Reigns.Last(reign => reign.Number < takeover.Number));
        if (before.Id == own.Id) return true;

        // Of two repairs of one reign, the sealer chooses one by sealing after it.
        bool isRival = own.Detail is SealDetail.Reign { IsRepair: true } && Roster.Reigns[^2].Id == before.Id;
        bool isOwnSealed = own != Roster.Head || logs.Chapters.Of(Roster.Present).Count > 0;
        return isRival && !isOwnSealed && IsSealed(other, takeover.Number, chapterSeal);
    }

    // Terms only rise along a line, so no earlier takeover of that line can win either.
    private bool HasLost(GroupEntry entry) => entry.Body is Takeover shown
        && (shown.Term < Roster.Term.Number || (shown.Term == Roster.Term.Number && !shown.IsRepair && Roster.Term.Id < entry.Id));

    // An owner's device may repair from either branch. The sealer's clock alone must not make it leave a state that is up to date.
    private bool IsBetterBranch(Roster other)
    {
        bool hasForgotten = other.ForgottenAt is { } now && !Roster.Has(now.Id) && Roster.PowerOf(now.Author) == Right.Own && !doubts.Suspects(now.Author);
        return (hasForgotten || absence.MayLackWrites) && dropped.AreOnlyIn(other);
    }

    private static bool IsSealed(Roster line, int takeover, GroupEntry? chapterSeal)
    {
        // A further repair counts, because its fork consists of seals that the sealer has made after this takeover.
        if (line.Line.ElementAtOrDefault(takeover + 1) is { } next) return next.Detail is not SealDetail.Reign { IsRepair: false };
        return chapterSeal is { Body: ChapterSeal seal } && seal.After.ChapterId == line.Head.Id && chapterSeal.Author == line.Sealer && chapterSeal.IsSigned;
    }

    // The author must still be an owner in this node's newest roster. Otherwise a former owner could go back to a seal before her removal.
    private bool Trusts(GroupEntry takeover) =>
        TakeoverRules.MayWrite(Roster, takeover.Author, (Takeover)takeover.Body) && !doubts.Suspects(takeover.Author) && !SealsRemovalOf(takeover.Author);

    private bool SealsRemovalOf(KeyId author) =>
        own.IsSealer && logs.Forks.Open.Count == 0 && logs.Requests.Removals.Any(removal => RemovalRules.SubjectsOf(Roster, removal).Contains(author));
}
