namespace Hhs.Groups;

/// <summary>Writes an owner's takeovers: a repair by itself after a fork, and one by phrase on her call.</summary>
/// <remarks>
/// Each names the newest seals up to which this device has read everything, so the group can go on from what it has.
/// <see cref="PeerBranches"/> has the cases in which a repair goes on from a peer's branch instead.
/// </remarks>
internal sealed class TakeoverWriter(
    GroupLogs logs, OwnKeys own, GroupReader reader, LineChooser lines, DroppedWrites dropped, Absence absence, GroupEnvironment environment)
{
    private readonly PeerBranches _peerBranches = new(logs, reader, environment);
    private (int Forks, ChapterPlace? Place, ContentHash At) _triedAt;
    private (int Forks, TimeSpan Until) _wait = (-1, default);

    /// <summary>True if this owner's device leaves an open fork to another owner, or to its user, because it was away for too long.</summary>
    public bool WithholdsRepair => logs.Forks.Open.Count > 0 && own.Right == Right.Own && absence.MayLackWrites;

    /// <summary>True if this owner's device must load the newest base before it repairs, because its own branch lacks dropped writes.</summary>
    public bool NeedsBase => logs.Forks.Open.Count > 0 && own.Right == Right.Own && dropped.AreMissing;

    /// <summary>Repairs an open fork, if this device is an owner's.</summary>
    /// <param name="awaitsRoster">Returns true while a trusted peer has a line that this device has not seen.</param>
    /// <param name="branches">The ends of the trusted peers' branches.</param>
    public void Repair(Func<bool> awaitsRoster, IEnumerable<Branch> branches)
    {
        if (logs.Forks.Open.Count == 0 || own.Right < Right.Own || WithholdsRepair || dropped.DeclinedTerm is not null) return;
        bool hasState = !NeedsBase && reader.Chapter?.Start >= logs.Roster.Reigns[^1].Number;
        bool lacksBase = NeedsBase || reader.AwaitsBase;
        if (!hasState && !(lacksBase && _peerBranches.IsKeyOfBaseElsewhere)) return;

        // The peer's line may have a base with "now". The wait ends, so that a silent peer cannot stop the repair.
        if (_wait.Forks != logs.Forks.Version) _wait = (logs.Forks.Version, environment.Elapsed() + RosterTimeout);
        if (awaitsRoster() && !environment.HasCome(_wait.Until)) return;

        // The other branch would not follow a device that has become an owner's only on this one.
        if (logs.Forks.Open.Any(fork => !fork.IsInChapter && logs.Roster.PowerAt(own.Reader!.Key, fork.Agreed) < Right.Own)) return;
        if (hasState) RepairWithState(branches);
        else TryRepairAfter(_peerBranches.FindWithKeyOfBase(branches));
    }

    /// <summary>Makes a node the sealer, with an owner's phrase. Returns the reason for a refusal, or null.</summary>
    /// <param name="phrase">The owner's own key.</param>
    /// <param name="sealer">The new sealer, which may be the present one.</param>
    /// <param name="highestTerm">The highest term that a peer's line has, so that those peers follow too.</param>
    public Reject? TakeOver(SecretKey phrase, KeyId sealer, long highestTerm)
    {
        if (FindRisk() is { } risk && !HasWarned()) return Ruling.No($"{risk}. {Advice}");
        logs.Diary.Remove(Note.TakeoverRefused);

        // A peer can claim any term, so its word counts only for one step.
        long term = logs.Roster.Term.Number;
        long claimed = Math.Clamp(highestTerm + 1, term + 1, term + GroupLimits.TermStepMax);
        return Write(phrase, sealer, Math.Max(claimed, dropped.DeclinedTerm + 1 ?? 0), null);
    }

    private void RepairWithState(IEnumerable<Branch> branches)
    {
        if (_triedAt == (logs.Forks.Version, reader.Final!.Place, reader.At)) return;
        _triedAt = (logs.Forks.Version, reader.Final.Place, reader.At);
        if (own.IsSealer && TryRepairAfter(_peerBranches.FindLost(branches))) return;
        foreach (var fork in logs.Forks.Open.ToList())
        {
            if (Write(own.Device!.Signing, logs.Roster.Sealer, logs.Roster.Term.Number, fork) is null) return;
        }
    }

    private bool TryRepairAfter(Branch? branch) => branch is not null
        && logs.Forks.Open.ToList().Exists(fork => WriteAfter(branch, own.Device!.Signing, logs.Roster.Sealer, logs.Roster.Term.Number, fork) is null);

    private string? FindRisk()
    {
        if (dropped.AreMissing) return "this device lacks final writes, which a takeover would lose for good";
        return absence.IsAway ? "this device has not reached the sealer for thirty days, so a takeover could lose others' writes for good" : null;
    }

    // No peer may be able to deliver, so the owner has the last word. The delay keeps a double click from counting as that.
    private bool HasWarned()
    {
        long? age = logs.Diary.Find(Note.TakeoverRefused) is { } note ? environment.Seconds() - new FieldReader(note).Long() : null;
        if (age is >= 0 and < WarningSecondsMax) return age >= WarningSecondsMin;
        logs.Diary.Put(Note.TakeoverRefused, default, new FieldWriter().Long(environment.Seconds()).ToArray());
        return false;
    }

    private Reject? Write(SecretKey author, KeyId sealer, long term, Fork? proof)
    {
        if (reader.Final is null || logs.RosterLog.LineTo(reader.At) is not { } line) return Ruling.No("this device has not read the group yet");
        var side = new SideLine(line.UpTo(line.Line.Last(seal => logs.Roster.Has(seal.Id)).Number));
        foreach (var step in logs.RosterLog.BlocksOf(line.Line.Skip(side.Roster.Line.Count)))
        {
            if (side.TryAdd(step) is { } why) return why;
        }
        return WriteAfter(new(side, reader.Final.Place), author, sealer, term, proof);
    }

    private Reject? WriteAfter(Branch branch, SecretKey author, KeyId sealer, long term, Fork? proof)
    {
        // The takeovers that this one undoes may have raised the term by more than one step. It then takes several.
        var (side, last) = branch;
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

    private const string Advice = "Use a device that is up to date, or first let a member connect to the new sealer. "
        + "To go on from this device, try again in a minute";

    private const long WarningSecondsMin = 60, WarningSecondsMax = 24 * 60 * 60;
    private static readonly TimeSpan RosterTimeout = TimeSpan.FromSeconds(30);
}
