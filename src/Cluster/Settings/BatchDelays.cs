namespace Hhs.Cluster;

/// <summary>How long a report to another node may wait for a batch. It goes earlier if a batch leaves for another reason.</summary>
/// <param name="FlowControl">For reports of sent and of processed bytes. It is short, because a sender at its limit waits for them.</param>
/// <param name="Confirmation">
/// For the reports about a small push, for which nobody waits. It is longer than a device takes to confirm, so one batch has those of all devices.
/// </param>
internal sealed record BatchDelays(TimeSpan FlowControl, TimeSpan Confirmation)
{
    public static readonly BatchDelays Default = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(500));

    /// <summary>The time after which a missing report or answer may be lost, and is asked for again.</summary>
    public TimeSpan Overdue => 4 * Confirmation;
}
