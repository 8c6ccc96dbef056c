namespace Hhs.Replicas;

/// <summary>Decides how many unsaved entries are worth a new snapshot. The number grows with the log, so saving costs a constant for each entry.</summary>
/// <param name="IdleEntriesMin">The fewest unsaved entries while the object is open. A shorter log gets no snapshot.</param>
/// <param name="ClosingEntriesMin">The fewest unsaved entries when the object closes.</param>
internal sealed record SnapshotPolicy(int IdleEntriesMin, int ClosingEntriesMin)
{
    public static SnapshotPolicy Default { get; } = new(IdleEntriesMin: 200, ClosingEntriesMin: 16);

    public bool IsDueWhenIdle(int entries, int unsaved) => unsaved >= Math.Max(IdleEntriesMin, entries / IdleDivisor);

    public bool IsDueWhenClosing(int entries, int unsaved) =>
        entries >= IdleEntriesMin && unsaved >= Math.Max(ClosingEntriesMin, entries / ClosingDivisor);

    private const int IdleDivisor = 64, ClosingDivisor = 256;
}
