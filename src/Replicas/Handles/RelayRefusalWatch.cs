using Hhs.Actors.Node;
using Hhs.Protocols.Relay;
using Hhs.Protocols.Sync;

namespace Hhs.Replicas;

/// <summary>Ends a wait for an object's sync if a relay refuses the object, and no other peer syncs it.</summary>
internal sealed class RelayRefusalWatch(IObjectHost host, ContentHash id)
{
    private long? _aloneSince;

    /// <summary>Throws if a connected relay refuses the object.</summary>
    /// <exception cref="HhsException">The message names the relay's limit.</exception>
    public async Task ThrowIfRefusedAsync(CancellationToken cancel)
    {
        if (await host.FindRelayRefusalAsync(id, cancel).ConfigureAwait(false) is { } limit)
            throw new HhsException(new(RejectCode.OverLimit, $"the relay does not store object {id}: {limit.Reason()}"));
    }

    /// <summary>Takes the progress of a <see cref="SyncWait"/>. Returns false, or throws like <see cref="ThrowIfRefusedAsync"/>.</summary>
    public async Task<bool> OnProgressAsync(SyncProgress progress, CancellationToken cancel)
    {
        _aloneSince = progress.Peers + progress.Unheard > 0 ? null : _aloneSince ?? host.Time.GetTimestamp();
        if (_aloneSince is { } since && host.Time.GetElapsedTime(since) >= GracePeriod) await ThrowIfRefusedAsync(cancel).ConfigureAwait(false);
        return false;
    }

    // Another peer may still be connecting, and a members-only relay refuses a guest until her join has arrived.
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(5);
}
