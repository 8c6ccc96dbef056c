using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Peer;

/// <summary>The way of a tab into private objects by the links of invitations, and the reason where it has failed.</summary>
internal sealed class LoopEntrance(LoopPeer peer)
{
    private readonly ConcurrentDictionary<ContentHash, Task> _coming = [];   // the latest attempt for each object

    /// <summary>Keeps a link until it is used.</summary>
    public void Keep(ContentHash id, SecretKey link) => Links.Keep(id, link);

    /// <summary>Begins to come in by the link that is kept. The log may come much later.</summary>
    public void ComeIn(ObjectHandle handle) => _coming[handle.Id] = Task.Run(() => Links.ComeInAsync(handle));

    /// <summary>Goes on coming into all objects whose links are kept.</summary>
    public void ComeInKept()
    {
        foreach (var id in Links.Objects) ComeIn(new(peer, id) { Followed = "" });
    }

    /// <summary>Waits until something of an object is here. Of a private one also until it can be read, or nothing lets this device in.</summary>
    /// <exception cref="HhsException">The link of its invitation does not let this device in.</exception>
    public async Task WhenHereAsync(ObjectHandle handle, CancellationToken cancel = default)
    {
        await handle.WhenHereAsync(cancel).ConfigureAwait(false);
        // The entry that lets this device in may be among those that a peer has yet to announce, so it takes two looks.
        for (int idle = 0; handle.TypeId == SealedType.Id && idle < 2;)
        {
            await Task.Delay(BetweenLooks, cancel).ConfigureAwait(false);
            idle = await IsUnderWayAsync(handle, cancel).ConfigureAwait(false) ? 0 : idle + 1;
            handle.TypeId = (await handle.StatusAsync(cancel).ConfigureAwait(false)).TypeId;
        }
        if (handle.TypeId == SealedType.Id && Links.RefusalFor(handle.Root) is { } refusal) throw refusal;
    }

    /// <summary>The refusal of a device that is no member, with the reason why its link has failed; null for all other refusals.</summary>
    public HhsException? Explain(HhsException refused, ContentHash id) =>
        refused.Why == LocalObject.NotForUs ? Links.RefusalFor(id) : null;

    private async Task<bool> IsUnderWayAsync(ObjectHandle handle, CancellationToken cancel)
    {
        if (_coming.TryGetValue(handle.Root, out var coming))
        {
            if (!coming.IsCompleted) return true;
            if (Links.Objects.Contains(handle.Root)) await coming.ConfigureAwait(false);   // it has failed, as on a store that is full
        }
        var progress = await handle.ProgressAsync(cancel).ConfigureAwait(false);
        return progress.Peers + progress.Unheard > 0 && !progress.IsSynced;
    }

    private PendingAccessInvitations Links => new(peer.Journal, peer.Identity);

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);
}
