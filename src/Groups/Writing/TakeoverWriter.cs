using Hhs.Model.Types.Sealed;

namespace Hhs.Groups;

/// <summary>Writes an owner's takeovers: a repair by itself after a fork, and one by phrase on her call.</summary>
/// <remarks>Each names the newest seals up to which this device has read everything, so the group can go on from what it has.</remarks>
internal sealed class TakeoverWriter(GroupLogs logs, OwnKeys own, GroupReader reader, LineChooser lines, Absence absence, GroupEnvironment environment)
{
    private (int Forks, ChapterPlace? Place, ContentHash At) _triedAt;

    /// <summary>True if this owner's device leaves an open fork to another owner, or to its user, because it was away for too long.</summary>
    public bool WithholdsRepair => logs.Forks.Open.Count > 0 && own.Right == Right.Own && absence.MayLackWrites;

    /// <summary>Repairs an open fork, if this device is an owner's.</summary>
    public void Repair()
    {
        if (logs.Forks.Open.Count == 0 || own.Right < Right.Own || !(reader.Chapter?.Start >= logs.Roster.Reigns[^1].Number)) return;
        if (WithholdsRepair) return;

        // The other branch would not follow a device that has become an owner's only on this one.
        if (logs.Forks.Open.Any(fork => !fork.IsInChapter && logs.Roster.PowerAt(own.Reader!.Key, fork.Agreed) < Right.Own)) return;
        if (_triedAt == (logs.Forks.Version, reader.Final!.Place, reader.At)) return;
        _triedAt = (logs.Forks.Version, reader.Final.Place, reader.At);
        foreach (var fork in logs.Forks.Open.ToList())
        {
            if (Write(own.Device!.Signing, logs.Roster.Sealer, logs.Roster.Term.Number, fork) is null) return;
        }
    }

    /// <summary>Makes a node the sealer, with an owner's phrase. Returns the reason for a refusal, or null.</summary>
    /// <param name="phrase">The owner's own key.</param>
    /// <param name="sealer">The new sealer, which may be the present one.</param>
    /// <param name="highestTerm">The highest term that a peer's line has, so that those peers follow too.</param>
    public Reject? TakeOver(SecretKey phrase, KeyId sealer, long highestTerm)
    {
        // A peer can claim any term, so its word counts only for one step.
        long term = logs.Roster.Term.Number;
        return Write(phrase, sealer, Math.Clamp(highestTerm + 1, term + 1, term + GroupLimits.TermStepMax), null);
    }

    private Reject? Write(SecretKey author, KeyId sealer, long term, Fork? proof)
    {
        if (reader.Final is null || logs.RosterLog.LineTo(reader.At) is not { } line) return Ruling.No("this device has not read the group yet");
        var side = new SideLine(line.UpTo(line.Line.Last(seal => logs.Roster.Has(seal.Id)).Number));
        foreach (var step in logs.RosterLog.BlocksOf(line.Line.Skip(side.Roster.Line.Count)))
        {
            if (side.TryAdd(step) is { } why) return why;
        }

        // The takeovers that this one undoes may have raised the term by more than one step. It then takes several.
        var last = reader.Final.Place;
        do
        {
            var (head, allowed) = (side.Roster.Head, Math.Min(term, side.Roster.Term.Number + GroupLimits.TermStepMax));
            var takeover = new Takeover(head.Number + 1, head.Id, environment.Seconds(), last, sealer, allowed, proof);
            if (side.TryAdd(Block.Of(GroupEntry.Sign(logs.Group, takeover, author), [])) is { } why) return why;
            last = ChapterPlace.StartOf(side.Roster.Head.Id);
        }
        while (side.Roster.Term.Number < term);

        lines.Consider(side, null);
        return logs.Roster.Has(last.ChapterId) ? null : Ruling.No("the phrase is not that of an owner whom this device trusts");
    }
}
