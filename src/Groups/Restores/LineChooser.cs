namespace Hhs.Groups;

/// <summary>The peer that has sent a seal of the roster.</summary>
internal enum SealSource
{
    /// <summary>The sealer, or the relay that stands in for it.</summary>
    Sealer,

    /// <summary>A trusted peer that has this node's present chapter up to its end.</summary>
    Holder,

    Other,
}

/// <summary>Decides which line of the roster this node follows. By itself, it goes back only for an owner's takeover by phrase.</summary>
/// <remarks><see cref="Apartness"/> goes back on the user's word. Source: docs/protocol/groups.md#takeovers.</remarks>
internal sealed class LineChooser(GroupLogs logs, OwnKeys own, Doubts doubts, CountedOwners owners, Joining joining, GroupSealer sealer)
{
    private (ChapterPlace Tip, ChapterPlace Last)? _confirmed;   // An end of the present chapter that is known to follow this node's blocks.

    /// <summary>Adds the line's next block. Returns the reason if it is invalid, or if this node does not follow it.</summary>
    /// <param name="block">The block.</param>
    /// <param name="source">Its sender.</param>
    public Reject? TryExtend(Block block, SealSource source)
    {
        var ruling = RosterJudge.JudgeBlock(Roster, block);
        if (ruling.JudgedSeal is not { } decision) return ruling.Why;
        if (block.Seal.Body is Takeover && owners.IsBarred(block.Seal.Author, Roster)) return Ruling.No("this device doubts the owner of the takeover");
        if (source != SealSource.Sealer && NeedsSealer(block)) return Ruling.No("only the sealer's line decides about this seal");
        if (!block.IsSigned) return GroupLogs.BadSignature;
        if ((own.IsSealer || source != SealSource.Sealer) && WhyNotEnd((LineSeal)block.Seal.Body, source) is { } why) return why;
        logs.Extend(block, decision);
        return null;
    }

    /// <summary>Takes a peer's <see cref="DroppedSeals"/> in place of the erased blocks that an end of the present chapter needs.</summary>
    public void OnDroppedSeals(ChapterPlace last, ReadOnlySpan<byte> list)
    {
        var tip = logs.Chapters.Of(Roster.Present).Tip;
        if (DroppedSeals.Contains(list, last, tip) == true) _confirmed = (tip, last);
    }

    /// <summary>Returns true if a stranger's line is worth downloading.</summary>
    /// <param name="first">Its first block that this node has not taken.</param>
    /// <param name="takeover">Its latest takeover, or null.</param>
    public bool MayFollow(Block first, GroupEntry? takeover)
    {
        if (!joining.Accepts(Roster) || IsNextRepair(first)) return true;
        if (takeover is null || !Outbids(takeover) || !takeover.IsSigned) return false;

        // This line may lack an heir. Her line then parts from it by a seal of the present sealer, and a former owner is no heir.
        bool mayBeHeir = first.Seal.Author == Roster.Sealer && first.Seal.IsSigned && Roster.FindMember(takeover.Author)?.TakenAt is null or < 0;
        return mayBeHeir || owners.Counts(takeover.Author, Roster);
    }

    /// <summary>Follows another line as far as it extends this one, or if one of its takeovers wins. Otherwise it heeds the line's removals.</summary>
    /// <param name="side">The other line.</param>
    /// <param name="source">Its sender.</param>
    public void Consider(SideLine side, SealSource source)
    {
        ExtendAlong(side, source);
        var path = PathTo(side);
        if (path.Count == 0) return;
        bool isPinned = !joining.Accepts(Roster) && joining.Accepts(side.Roster);
        int winner = isPinned ? path.Count - 1 : path.FindLastIndex(step => Outbids(step.Block.Seal) && owners.Counts(step.Block.Seal.Author, side.Roster));
        if (winner < 0)
        {
            Decline(side.Roster, path);
            return;
        }
        var (hasReadNothing, left, leftSeals) = (joining.AwaitsPin, Roster, Roster.Line.Skip(path[0].JudgedSeal.Number).ToArray());
        Follow(path[..(winner + 1)]);
        ExtendAlong(side, source);
        if (isPinned && hasReadNothing) doubts.OnPinReached(left, leftSeals);
    }

    /// <summary>Returns the reason why this node must not change to the sealer's line, or null.</summary>
    public Reject? WhyNotChoose(Roster other)
    {
        if (!joining.Accepts(other)) return Ruling.No("the sealer's history lacks this device's invitation: ask for a new one");
        return owners.AllCountOn(other) ? null : UncountedOwner;
    }

    /// <summary>Changes to the sealer's line, which may be a beginning of this one.</summary>
    public void Choose(SideLine side)
    {
        var path = PathTo(side);
        int parted = path is [var first, ..] ? first.JudgedSeal.Number : side.Roster.Line.Count;
        if (Roster.Line.ElementAtOrDefault(parted) is { } left) logs.Diary.Put(Note.LeftSeal, default, left.Id.ToBytes());
        if (path.Count > 0) Follow(path);

        // A stored record replaces those with higher numbers, so the last common seal cuts the others off.
        else if (parted <= Roster.Head.Number) logs.Switch([(logs.RosterLog.BlockAt(parted - 1), side.Roster.Head)]);
    }

    private Roster Roster => logs.Roster;

    // The steps that only the other line has. There are none if this node has changed its line since their download.
    private List<(Block Block, JudgedSeal JudgedSeal)> PathTo(SideLine side)
    {
        var path = side.Path.SkipWhile(step => Roster.Has(step.Block.Id)).ToList();
        return path is [var first, ..] && Roster.Has(((LineSeal)first.Block.Seal.Body).After) ? path : [];
    }

    private void ExtendAlong(SideLine side, SealSource source)
    {
        foreach (var (block, seal) in side.Path.Where(step => ((LineSeal)step.Block.Seal.Body).After == Roster.Head.Id))
        {
            bool isSealedRepair = block.Seal.Body is Takeover { IsRepair: true } && side.Roster.Line.Skip(seal.Number).Any(later => !IsRepair(later));
            TryExtend(block, isSealedRepair ? SealSource.Sealer : source);
        }
    }

    private void Follow(List<(Block Block, JudgedSeal JudgedSeal)> path)
    {
        if (path[0].JudgedSeal.Number > Roster.Head.Number) path.ForEach(step => logs.Extend(step.Block, step.JudgedSeal));
        else logs.Switch(path);
    }

    private void Decline(Roster other, List<(Block Block, JudgedSeal JudgedSeal)> path)
    {
        path.ForEach(step => logs.Requests.AddDeclined(step.Block.Request));
        if (path[0].Block.Seal.Body is RosterSeal first && first.Number > Roster.Reigns[^1].Number) doubts.OnOtherBranch(other, first.Number);
    }

    // Terms only rise along a line, so if its latest takeover loses, all earlier ones do.
    private bool Outbids(GroupEntry seal) => seal.Body is Takeover { IsRepair: false, Term: var term }
        && (term > Roster.Term.Number || (term == Roster.Term.Number && seal.Id < Roster.Term.Id));

    // A stolen device could write a repair at any time after a fork. And a peer that is still apart must not draw this node back.
    private bool NeedsSealer(Block block) =>
        block.Seal.Body is Takeover { IsRepair: true } || (logs.Diary.Find(Note.LeftSeal) is { } left && ContentHash.FromDigest(left.Span) == block.Id);

    // A longer branch can look like the rest of this one. The sealer knows when its own blocks were sealed, and any other node compares the blocks.
    private Reject? WhyNotEnd(LineSeal seal, SealSource source)
    {
        var tip = logs.Chapters.Of(Roster.Present).Tip;
        if (seal.Ending is not { } last || last == tip || seal is Takeover { IsRepair: false }) return null;
        if (last.Count <= tip.Count) return Ruling.No("the seal cuts off blocks that this node has");
        if (_confirmed == (tip, last)) return null;
        bool mayBeOtherBranch = own.IsSealer ? sealer.HasSealedAfter(seal.Time) : source == SealSource.Holder && tip.Count > 0;
        return mayBeOtherBranch ? NeedsBlocks : null;
    }

    private bool IsNextRepair(Block block) => RosterJudge.JudgeBlock(Roster, block).JudgedSeal is { } seal && IsRepair(seal) && block.IsSigned;

    private static bool IsRepair(JudgedSeal seal) => seal.Detail is SealDetail.Reign { IsRepair: true };

    public static readonly Reject UncountedOwner = Ruling.No("the sealer's history has an owner whom this device has seen removed, or does not know");

    public static readonly Reject NeedsBlocks = Ruling.No("the seal may end another branch of its chapter, so it needs the blocks up to its last");
}
