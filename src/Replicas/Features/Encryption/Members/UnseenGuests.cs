using Hhs.Actors.Objects;

namespace Hhs.Actors.Node;

/// <summary>Protects the guests whose joins have not reached this device, when a removal is about to close their invitation.</summary>
/// <remarks>A closing voids each join that its author has not received, and with it that guest's items.</remarks>
internal static class UnseenGuests
{
    /// <summary>Waits for the entries of the peers. Returns false if no peer has delivered all of them in time.</summary>
    public static async Task<bool> TrySyncAsync(ObjectHandle handle, CancellationToken cancel)
    {
        if ((await handle.ProgressAsync(cancel).ConfigureAwait(false)).IsSynced) return true;
        bool hasPeers = await handle.WithNotesAsync(notes => notes.Host.HasPeersAsync()).ConfigureAwait(false);
        var wait = new SyncWait(SyncGoal.WeHaveTheirs) { Timeout = Timeout, TimeoutWithoutPeers = hasPeers ? ConnectTimeout : TimeSpan.Zero };
        var syncing = wait.WaitAsync(handle, cancel);
        await WaitNotice.AwaitAsync(syncing, handle.Host, () => $"the sync of object {handle.Root}, before a member is removed", cancel).ConfigureAwait(false);
        return await syncing.ConfigureAwait(false);
    }

    /// <summary>Returns true if a peer is connected, and the object has all entries that the peers have announced.</summary>
    public static async Task<bool> IsSyncedAsync(ObjectHandle handle) =>
        await handle.ProgressAsync().ConfigureAwait(false) is { Peers: > 0, Behind: 0, Waiting: 0 };

    /// <summary>The warning after a removal without a sync. It follows the name of the object.</summary>
    public const string Warning = "could not sync before the removal, which has revoked an invitation. "
        + "Guests who joined by it unknown to this device lose their access and their changes. Add them again, and let an owner restore those changes";

    // The member reads new changes until the removal, so she must not be able to delay it for long.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    // It is short, because the device may be offline.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);
}
