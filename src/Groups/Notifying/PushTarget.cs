using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>All that a relay knows about notifying one device. It outlives the subscription, so that subscribing again does not end the quiet time.</summary>
internal sealed class PushTarget(KeyId device, KeyId person)
{
    public KeyId Device => device;

    public KeyId Person => person;

    /// <summary>The subscription, or null if the device has turned notifications off.</summary>
    public PushSubscription? Subscription { get; set; }

    /// <summary>True if the push service has ended the subscription. The relay keeps it, to tell the device when it comes with the same one.</summary>
    public bool IsExpired { get; set; }

    public bool IsActive => Subscription is not null && !IsExpired;

    /// <summary>The time at which to announce the writes that the device has not seen, or null if there are none.</summary>
    public TimeSpan? DueAt { get; set; }

    /// <summary>The place after the newest of those writes.</summary>
    public (int Chapter, int Count) Unseen { get; set; }

    public TimeSpan QuietUntil { get; set; }

    /// <summary>The number of failed attempts since the newest write.</summary>
    public int Failures { get; set; }

    /// <summary>The message that is on its way to the push service, or null.</summary>
    public (Task<PushResult> Result, CancellationTokenSource Cancel)? Post { get; set; }
}
