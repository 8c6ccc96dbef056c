using System.Diagnostics;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

// Objects that others share, and links into private ones. Source: docs/protocol/private.md.
public sealed partial class HhsNode
{
    /// <summary>Takes part in an object that somebody has shared, by his invitation: the link or the words. Answers once it is here.</summary>
    /// <remarks>
    /// By an invitation that lets into a private object this device is a member then, and reads or writes: all that it takes is a connected peer with the log.
    /// Its id then opens a handle of its type, as with <see cref="FollowAsync{THandle}"/>.
    /// </remarks>
    /// <param name="invitation">
    /// What <see cref="ObjectHandle.InviteAsync(MemberRight, int, TimeSpan?, CancellationToken)"/> answers, or <c>hhs share</c> shows.
    /// </param>
    /// <param name="cancel">Ends the wait. The object stays followed.</param>
    /// <exception cref="HhsException">It is no invitation, or it lets nobody in any more.</exception>
    public Task<ObjectHandle> JoinAsync(string invitation, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(invitation);
        ThrowIfStopped();
        return JoinedAsync();

        async Task<ObjectHandle> JoinedAsync() => await Device.JoinAndEnterAsync(ObjectInvitations.Read(invitation), cancel).ConfigureAwait(false);
    }

    /// <summary>The peers that invitations name in the place of this node.</summary>
    internal HoldingPeers Holders => new(_link, _settings.Peers);

    /// <summary>Upkeep of private objects that sleep, and the ends of links. All who share the node have the same.</summary>
    internal KeyMaintenance Owed => Device.Owed;

    /// <summary>Keeps the list of your private objects complete.</summary>
    internal PrivateIndexSync Keeper => Device.Keeper;

    /// <summary>Waits a moment until connected peers that take part in home have what was written there: for a command that ends then.</summary>
    /// <param name="ids">Other objects for which it does the same.</param>
    internal async Task HandOverAsync(IReadOnlyList<ContentHash> ids)
    {
        await Keeper.CompleteAsync().ConfigureAwait(false);
        var waited = Stopwatch.StartNew();
        foreach (var id in Keeper.Home.Id is { } home && Journal.Contains(home, home) ? ids.Append(home) : ids)
        {
            var wait = new SyncWait(SyncGoal.PeerHasOurs) { Patience = HandOverWithin - waited.Elapsed, PatienceAlone = PeersJoinWithin - waited.Elapsed };
            await wait.ForAsync(await FollowAsync(id).ConfigureAwait(false)).ConfigureAwait(false);
        }
    }

    /// <summary>Does at once what a node that runs on would do a little later for home and for links: for a command that is about to end.</summary>
    internal async Task SeeToOwnAsync()
    {
        if (Keeper.Home.Id is { } id && Journal.Contains(id, id))
        {
            var home = new ObjectHandle(_link, id);
            await new SyncWait(SyncGoal.WeHaveTheirs) { Patience = HandOverWithin, PatienceAlone = TimeSpan.Zero }.ForAsync(home).ConfigureAwait(false);
            await home.ApplyAsync(new LinkMessages.Tend()).ConfigureAwait(false);
        }
        await Owed.CloseLinksAsync(PeersJoinWithin).ConfigureAwait(false);
    }

    private static readonly TimeSpan HandOverWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PeersJoinWithin = TimeSpan.FromMilliseconds(500);
}
