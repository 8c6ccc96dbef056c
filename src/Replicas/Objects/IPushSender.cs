namespace Hhs.Replicas;

/// <summary>A browser's subscription to Web Push. Its holder can notify that browser, so it belongs in no log.</summary>
/// <param name="Endpoint">The address at the browser's push service.</param>
/// <param name="BrowserKey">The browser's P-256 key, uncompressed.</param>
/// <param name="Secret">The browser's authentication secret.</param>
/// <param name="RelayKey">The VAPID key for which the browser has subscribed, uncompressed.</param>
internal sealed record PushSubscription(string Endpoint, byte[] BrowserKey, byte[] Secret, byte[] RelayKey)
{
    public bool IsWellFormed =>
        Endpoint.Length is > 0 and <= EndpointLengthMax && !Endpoint.AsSpan().ContainsAnyExceptInRange('!', '~')
        && (BrowserKey.Length, Secret.Length, RelayKey.Length) == (KeyBytes, SecretBytes, KeyBytes);

    public bool Equals(PushSubscription? other) =>
        Endpoint == other?.Endpoint && BrowserKey.SequenceEqual(other.BrowserKey)
        && Secret.SequenceEqual(other.Secret) && RelayKey.SequenceEqual(other.RelayKey);

    public override int GetHashCode() => Endpoint.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => nameof(PushSubscription);

    public const int EndpointLengthMax = 2_048, KeyBytes = 65, SecretBytes = 16;
}

internal enum PushResult
{
    /// <summary>The push service has taken the message.</summary>
    Sent,

    /// <summary>A later attempt may succeed.</summary>
    Failed,

    /// <summary>The subscription has ended for good.</summary>
    Expired,
}

/// <summary>A relay's way to the push services. All its groups share it, so it is thread-safe.</summary>
internal interface IPushSender
{
    /// <summary>The relay's public VAPID key, uncompressed.</summary>
    byte[] Key { get; }

    /// <summary>The time in which an open page can report that it shows a write.</summary>
    TimeSpan Delay { get; }

    /// <summary>The shortest time between two messages to one device.</summary>
    TimeSpan QuietTime { get; }

    /// <summary>Returns true if an endpoint belongs to a listed push service.</summary>
    bool IsListed(string endpoint);

    /// <summary>Posts a message without content. The call returns at once, and its task ends within a bounded time and never fails.</summary>
    Task<PushResult> SendAsync(PushSubscription subscription, CancellationToken cancel);

    /// <summary>The name of an empty log that marks a group which has had subscriptions. A relay loads those groups at its start.</summary>
    const string MarkLog = "push";
}
