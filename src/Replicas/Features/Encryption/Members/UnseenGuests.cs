using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Protects the guests whose joins have not reached this device, when a removal revokes their invitation.</summary>
/// <remarks>
/// A closing voids each join that its author has not received, and with it that guest's items. So a removal syncs first.
/// Without a sync it only ends the invitation, which then gets no keys. The upkeep closes it later. Source: docs/protocol/private.md#ending-a-link.
/// </remarks>
internal static class UnseenGuests
{
    /// <summary>Waits for the entries of the peers. Returns false if no peer has delivered all of them in time.</summary>
    public static async Task<bool> TrySyncAsync(ObjectHandle handle, CancellationToken cancel)
    {
        if ((await handle.ProgressAsync(cancel).ConfigureAwait(false)).IsSynced) return true;
        bool hasPeers = await handle.WithNotesAsync(notes => notes.Host.HasPeersAsync()).ConfigureAwait(false);
        var wait = new SyncWait(SyncGoal.WeHaveTheirs) { Timeout = Timeout, TimeoutWithoutPeers = hasPeers ? ConnectTimeout : TimeSpan.Zero };
        var syncing = wait.WaitAsync(handle, cancel);
        await WaitNotice.AwaitAsync(syncing, handle.Host, () => $"the sync of object {handle.Root}, before access is revoked", cancel).ConfigureAwait(false);
        return await syncing.ConfigureAwait(false);
    }

    /// <summary>Returns true if a peer is connected, and the object has all entries that the peers have announced.</summary>
    public static async Task<bool> IsSyncedAsync(ObjectHandle handle) =>
        await handle.ProgressAsync().ConfigureAwait(false) is { Peers: > 0, Behind: 0, Waiting: 0 };

    /// <summary>Returns true if a guest may have joined by an invitation, unknown to this device.</summary>
    public static bool MayHaveUsed(MemberRoster.Link link) => link.Used < link.Terms.Uses;

    /// <summary>Returns the change that revokes an invitation without voiding the join of such a guest.</summary>
    public static AccessChange Revocation(MemberRoster.Link link, bool isUnsynced) =>
        isUnsynced && MayHaveUsed(link) ? new AccessChange.Takes(link.Id, Right.Read) : new AccessChange.Closes(link.Id);

    // The member reads new changes until the removal, so she must not be able to delay it for long.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    // It is short, because the device may be offline.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);
}
