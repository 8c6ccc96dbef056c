using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Peer.App;

namespace Hhs.Peer;

// Syncing on demand, and the login at an app's server.
public sealed partial class HhsPeer
{
    /// <summary>Connects anew, and waits until all changes have come and gone. Call it when the app wakes, or in a background job.</summary>
    /// <returns>False at the disposal, or on a timeout. After a timeout the sync goes on, and <see cref="Connections"/> has the reason.</returns>
    /// <remarks>It also waits until your attachments have left. It does not wait for those of others.</remarks>
    public async Task<bool> SyncAsync(TimeSpan within, CancellationToken cancel = default)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        patience.CancelAfter(within);
        var peer = await OpenedAsync(cancel).ConfigureAwait(false);
        using var closing = peer.Closing.Register(() => _ = patience.CancelAsync());
        _guard?.ExemptCurrentTask();
        try
        {
            return await SyncAllAsync(peer, patience.Token).WaitAsync(patience.Token).ConfigureAwait(false);
        }
        catch (Exception ended) when (ended is OperationCanceledException or ObjectDisposedException && !cancel.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>The state of a collection's sync with the <see cref="Server"/>, now and after each change.</summary>
    /// <exception cref="HhsException">The collection is not the server's, or cannot be opened.</exception>
    public async IAsyncEnumerable<SyncState> SyncStatesAsync(string name, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var peer = await OpenedAsync(cancel).ConfigureAwait(false);
        var id = await FetchAsync(peer, name, cancel).ConfigureAwait(false);
        await foreach (var state in peer.Login.StatesAsync(id, cancel).ConfigureAwait(false)) yield return state;
    }

    /// <summary>Empties <see cref="SyncState.Rejected"/> of a collection.</summary>
    public async Task DismissRejectedAsync(string name, CancellationToken cancel = default)
    {
        var peer = await OpenedForUserAsync(cancel).ConfigureAwait(false);
        var id = await FetchAsync(peer, name, cancel).ConfigureAwait(false);
        await peer.Loop.DoAsync(() => peer.Login.Dismiss(id)).ConfigureAwait(false);
    }

    /// <summary>Deletes the store with its key, also offline, and disposes of this peer. Make a new one for the next user.</summary>
    /// <param name="lose">Whether data that may exist only on this device is discarded.</param>
    /// <exception cref="HhsException">
    /// Unless <paramref name="lose"/> is true: writes or files are unsaved, rejected writes are not dismissed, or an object is on this device only.
    /// </exception>
    public async Task SignOutAsync(bool lose = false)
    {
        if (Server is null) throw new InvalidOperationException("only a peer with a Server has a user who can sign out");
        var peer = await OpenedAsync(default).ConfigureAwait(false);
        _guard!.ExemptCurrentTask();
        await peer.Login.SignOutAsync(lose).ConfigureAwait(false);
        await DisposeAsync().ConfigureAwait(false);
        await _erasing.ConfigureAwait(false);
    }

    // A collection that is here opens without the network.
    private async Task<ContentHash> FetchAsync(LoopPeer peer, string name, CancellationToken cancel)
    {
        if (_server is null) throw new HhsException(new(RejectCode.InvalidOperation, "this peer has no Server"));
        if (!new LocalNames(peer.Journal).TryFind(name, out _)) await _server.GreetAsync(peer, cancel).ConfigureAwait(false);
        var (id, kind) = await peer.Login.OpenAsync(Accents.Composed(name), cancel).ConfigureAwait(false);
        return _ofServer.GetValueOrDefault(name, kind) == kind ? id
            : throw new HhsException(new(RejectCode.InvalidOperation, $"'{name}' is a {kind} at the server, and not a {_ofServer[name]}"));
    }

    // After a sleep, a dead connection looks alive, and its last word is that all is synced. Only a new one proves it.
    private async Task<bool> SyncAllAsync(LoopPeer peer, CancellationToken cancel)
    {
        (IReadOnlyList<string> served, bool hasOtherPeers) = ([], false);
        await peer.Loop.DoAsync(() =>
        {
            peer.SetOnline(false);
            peer.SetOnline(true);
            hasOtherPeers = Via.Count > 0 || peer.Peers.Count > (_server is not null && peer.Login.IsDialling ? 1 : 0);
            if (_server is not null) served = [.. peer.Login.Opened.Union(_ofServer.Keys.Select(Accents.Composed))];
        }).ConfigureAwait(false);
        if (!hasOtherPeers && _server is null) return false;
        // The server is dialled only once its key is known, and an earlier request for it may have failed.
        if (_server is not null && !peer.Login.IsDialling) _ = _server.GreetAsync(peer, CancellationToken.None);
        await peer.Keeper.CompleteAsync().ConfigureAwait(false);
        var others = new LocalNames(peer.Journal).All.Where(named => !served.Contains(named.Name)).Select(named => named.Id);
        if (peer.Keeper.Home.Id is { } home) others = others.Append(home);
        if (!hasOtherPeers) others = [];
        await Task.WhenAll([.. served.Select(name => SyncWithServerAsync(peer, name, cancel)), .. others.Select(id => SyncWithPeersAsync(peer, id, cancel))])
            .ConfigureAwait(false);
        // Without any object, nothing above has needed a peer.
        while (Via.Count == 0 && !peer.Peers.Any(one => one.IsConnected)) await Task.Delay(AskAgainAfter / 10, cancel).ConfigureAwait(false);
        return true;
    }

    private async Task SyncWithServerAsync(LoopPeer peer, string name, CancellationToken cancel)
    {
        for (; ; await Task.Delay(AskAgainAfter, cancel).ConfigureAwait(false))
        {
            try
            {
                var saved = SyncStatesAsync(name, cancel).Where(now => now is { Status: SyncStatus.Online, Unsaved: 0 });
                var state = await saved.FirstAsync(cancel).ConfigureAwait(false);
                var handle = await peer.FollowAsync(await FetchAsync(peer, name, cancel).ConfigureAwait(false)).ConfigureAwait(false);
                if (state.Access != Access.None) await new SyncWait(SyncGoal.WeHaveTheirs).ForAsync(handle, cancel).ConfigureAwait(false);
                return;
            }
            catch (HhsException refused) when (refused.Why.Code == RejectCode.Declined)
            {
                if (refused.Message.EndsWith(Login.LoginClient.NoAccess, StringComparison.Ordinal)) return;   // else the network may come yet
            }
        }
    }

    private static async Task SyncWithPeersAsync(LoopPeer peer, ContentHash id, CancellationToken cancel)
    {
        try
        {
            // The check and the request are one step of the loop, or the request could fetch an object again that another thread has just dropped.
            if (!await peer.InOneGoAsync(FollowIfKeptAsync).ConfigureAwait(false)) return;
            await new SyncWait(SyncGoal.Both).ForAsync(new(peer, id), cancel).ConfigureAwait(false);
            while ((await peer.Kept.OnlyHereAsync(id, cancel).ConfigureAwait(false)).Count > 0) await Task.Delay(AskAgainAfter, cancel).ConfigureAwait(false);
        }
        catch (HhsException) when (!IsKept())
        {
            // It was dropped during the sync.
        }

        bool IsKept() => new LocalNames(peer.Journal).All.Any(named => named.Id == id) || id == peer.Keeper.Home.Id;

        async Task<bool> FollowIfKeptAsync()
        {
            if (!peer.Replicas.Has(id) && !IsKept()) return false;
            await peer.WhenHereAsync(id, cancel).ConfigureAwait(false);
            return true;
        }
    }

    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(1);
}
