using Hhs.Model.Types.Sealed;

namespace Hhs.Groups;

/// <summary>Writes an owner's takeovers: a repair by itself after a fork, and one by phrase on her call.</summary>
/// <remarks>Each names the newest seals up to which this device has read everything, so the group can go on from what it has.</remarks>
internal sealed class TakeoverWriter(GroupLogs logs, OwnKeys own, GroupReader reader, LineChooser lines, GroupEnvironment environment)
{
    private (int Forks, ChapterPlace? Place, ContentHash At) _triedAt;

    /// <summary>Repairs an open fork, if this device is an owner's.</summary>
    public void Repair()
    {
        if (logs.Forks.Open.Count == 0 || own.Right < Right.Own || !(reader.Chapter?.Start >= logs.Roster.Reigns[^1].Number)) return;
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
    public Reject? TakeOver(SecretKey phrase, KeyId sealer, long highestTerm) =>
        Write(phrase, sealer, Math.Max(highestTerm, logs.Roster.Term.Number) + 1, null);

    private Reject? Write(SecretKey author, KeyId sealer, long term, Fork? proof)
    {
        if (reader.Final is null || logs.RosterLog.LineTo(reader.At) is not { } line) return Ruling.No("this device has not read the group yet");
        long allowed = Math.Min(term, line.Term.Number + GroupLimits.TermStepMax);
        var takeover = new Takeover(line.Head.Number + 1, line.Head.Id, environment.Seconds(), reader.Final!.Place, sealer, allowed, proof);
        var block = Block.Of(GroupEntry.Sign(logs.Group, takeover, author), []);
        var side = new SideLine(line.UpTo(line.Line.Last(seal => logs.Roster.Has(seal.Id)).Number));
        foreach (var step in logs.RosterLog.BlocksOf(line.Line.Skip(side.Roster.Line.Count)).Append(block))
        {
            if (side.TryAdd(step) is { } why) return why;
        }
        lines.Consider(side, null);
        return logs.Roster.Has(block.Id) ? null : Ruling.No("the phrase is not that of an owner whom this device trusts");
    }
}
