using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

// Objects that others share, and links into private ones. Source: docs/protocol/private.md.
public sealed partial class HhsNode
{
    private KeyMaintenance? _owed;

    /// <summary>Takes part in an object that somebody has shared, by his invitation: the link or the words. Answers once it is here.</summary>
    /// <remarks>
    /// By an invitation that lets into a private object this device is a member then, and reads or writes: all that it takes is a connected peer with the log.
    /// Its id then opens a handle of its type, as with <see cref="FollowTextAsync(ContentHash, CancellationToken)"/>.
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
        return NamedObjects.JoinAsync(this, invitation, cancel);
    }

    /// <summary>The peers that invitations name in the place of this node.</summary>
    internal HoldingPeers Holders => new(_link, _settings.Peers);

    /// <summary>Upkeep of private objects that sleep, and the ends of links. All who share the node have the same.</summary>
    internal KeyMaintenance Owed => LazyInitializer.EnsureInitialized(ref _link.Facade!._owed, _link.Facade.NewOwed);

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

    private KeyMaintenance NewOwed() => new(this, _link, new(this, Keeper.Home, _settings.Clock), _settings.Clock);

    private void BeginOwedWork() => Owed.Begin(failure =>
    {
        if (failure is HhsException or JournalException or ObjectDisposedException) System.Log.Info("Maintenance is postponed: {0}", failure.Message);
        else System.Log.Error(failure, "Upkeep has failed");
    }, _link.WhenStopped);
}
