namespace Hhs.Actors;

/// <summary>Event: the app's check has a result that a device must hear. In a cluster, the device's socket can be on any node.</summary>
/// <param name="Device">The key of the device.</param>
/// <param name="Name">The collection. It is empty for <see cref="CheckOutcome.OverQuota"/> and <see cref="CheckOutcome.OverMergeLimit"/>.</param>
/// <param name="Outcome">The result.</param>
/// <param name="Round">
/// The encoded round of refusals, the held entry's hash, the id of the object over quota, the hashes that a device lacks,
/// or the key of the item whose check has failed, in UTF-8.
/// </param>
internal sealed record CheckReported(KeyId Device, string Name, CheckOutcome Outcome, byte[] Round) : ISingletonMessage;

internal enum CheckOutcome
{
    /// <summary>Writes were refused.</summary>
    Refused,

    /// <summary>The app's callback has thrown an exception or timed out, so a write stays unsaved.</summary>
    Failed,

    /// <summary>The callback has returned again after a failure.</summary>
    Recovered,

    /// <summary>The callback would refuse a write, which now waits for the device's earlier writes.</summary>
    Held,

    /// <summary>Writes were refused, and another part of the same round follows.</summary>
    RefusedWithMore,

    /// <summary>The user has reached the daily limit for written bytes, so an object's entries stay unsaved.</summary>
    OverQuota,

    /// <summary>The server recovers from a restore, so a write waits without a verdict.</summary>
    Paused,

    /// <summary>The user's merges have reached their limit of memory, so an object's entries stay unsaved.</summary>
    OverMergeLimit,

    /// <summary>The device lacks lost entries that its receipts may name, so the recovery must not wait for them.</summary>
    Lacking,
}
