using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Reports the sync with relays and other peers in the same form as the sync with a server. An instance serves one stream.</summary>
internal sealed class RelaySyncStates(LoopPeer peer)
{
    private readonly HashSet<ContentHash> _delivered = [];   // These objects need not be loaded again to count their writes.

    /// <summary>Returns the state of one object, and then each new state. The stream ends when the object is deleted.</summary>
    public IAsyncEnumerable<SyncState> OfObjectAsync(ContentHash id, CancellationToken cancel) =>
        WatchAsync(() => peer.Loop.GetAsync(() => StateOf(id)), id.Equals, cancel);

    /// <summary>Returns the state of all of the app's objects together, and then each new state.</summary>
    public IAsyncEnumerable<StoreSyncState> OfStoreAsync(CancellationToken cancel) => WatchAsync(ReadStoreAsync, id => !peer.Replicas.IsQuiet(id), cancel);

    private async IAsyncEnumerable<T> WatchAsync<T>(
        Func<Task<T?>> read, Predicate<ContentHash> dependsOn, [EnumeratorCancellation] CancellationToken cancel)
        where T : class
    {
        var changes = Channel.CreateBounded<bool>(1);
        using var ending = peer.Closing.Register(Signal);
        peer.PeersChanged += Signal;
        peer.Replicas.SyncChanged += OnSyncChanged;
        try
        {
            T? shown = null;
            while (await read().ConfigureAwait(false) is { } state)
            {
                if (!state.Equals(shown)) yield return shown = state;
                await Task.Delay(Pause, peer.Time, cancel).ConfigureAwait(false);
                await changes.Reader.ReadAsync(cancel).ConfigureAwait(false);
                ObjectDisposedException.ThrowIf(peer.Closing.IsCancellationRequested, typeof(HhsPeer));
            }
        }
        finally
        {
            peer.PeersChanged -= Signal;
            peer.Replicas.SyncChanged -= OnSyncChanged;
        }

        void Signal() => changes.Writer.TryWrite(true);

        void OnSyncChanged(ContentHash id)
        {
            if (dependsOn(id)) Signal();
        }
    }

    private SyncState? StateOf(ContentHash id)
    {
        if (peer.Replicas.FindAndPin(id) is not { } driver) return null;
        var status = driver.HasPeers ? SyncStatus.Online : SyncStatus.Offline;
        int unsaved = driver.CountUndelivered();
        return new(AccessOf(driver), status, TroubleOf(status, unsaved), unsaved, []);
    }

    // Each object gets a work item of its own, because it may have to be loaded.
    private async Task<StoreSyncState?> ReadStoreAsync()
    {
        int unsaved = 0;
        foreach (var id in await peer.Loop.GetAsync(ObjectsToCount).ConfigureAwait(false))
            unsaved += await peer.Loop.GetAsync(() => CountUndelivered(id)).ConfigureAwait(false);
        return await peer.Loop.GetAsync(() => StateOfStore(unsaved)).ConfigureAwait(false);
    }

    private ContentHash[] ObjectsToCount()
    {
        var listed = peer.Objects.Select(stored => stored.ObjectId).Except(UnlistedObjects.In(peer.Journal));
        return [.. listed.Where(id => peer.Replicas.FindOpen(id) is not null || !_delivered.Contains(id))];
    }

    private StoreSyncState StateOfStore(int unsaved)
    {
        var status = peer.Sessions.Any(session => session.IsOpen) ? SyncStatus.Online : SyncStatus.Offline;
        return new(status, TroubleOf(status, unsaved), unsaved, Loading: 0, NoRejections);
    }

    private int CountUndelivered(ContentHash id)
    {
        int count = (peer.Replicas.FindOpen(id) ?? peer.Replicas.Find(id))?.CountUndelivered() ?? 0;
        if (count == 0) _delivered.Add(id);
        else _delivered.Remove(id);
        return count;
    }

    private string? TroubleOf(SyncStatus status, int unsaved)
    {
        if (status == SyncStatus.Online && unsaved == 0) return null;
        var candidates = peer.Peers.Where(other => other.IsConnected || status == SyncStatus.Offline);
        return candidates.Select(other => other.Trouble).FirstOrDefault(trouble => trouble is not null);
    }

    // The object's status would finish a stepped decryption at once.
    private static Access AccessOf(ObjectDriver driver)
    {
        if (driver.Object is null) return Access.None;
        var ofGroup = (driver as FullCopyDriver)?.Machine.Group?.Machine.Status.Access;
        return (ofGroup ?? driver.Local!.Members?.AccessAt(driver.Local.Replica.Log.FrontierVersion).Access) switch
        {
            null => Access.Write,
            >= MemberAccess.Write => Access.Write,
            MemberAccess.Read => Access.Read,
            _ => Access.None,
        };
    }

    private static readonly Dictionary<string, IReadOnlyList<RejectedWrite>> NoRejections = [];
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
}
