using Akka.Actor;
using Hhs.Actors.Audiences;
using Hhs.Actors.Introductions;
using Hhs.Actors.Neighbours;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Private;
using Hhs.Actors.Relay;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

// Deleting objects. Source: docs/deleting.md.
public sealed partial class HhsNode
{
    /// <summary>Deletes an object from this node: its entries, its names, and to whom it is offered. Peers keep theirs; one that is not here is left at that.</summary>
    /// <remarks>
    /// What no peer has taken is lost: <see cref="Hhs.Protocols.Sync.SyncProgress.Untaken"/> tells. Peers that share the object do not bring it back; opening, following
    /// or joining it does, and so does opening a collection by the name that it had. Whoever reads its changes is told by an exception.
    /// </remarks>
    /// <param name="id">The object.</param>
    /// <param name="cancel">Ends the wait before something is deleted.</param>
    /// <exception cref="HhsException">Another object here is judged by it, or the store cannot be written.</exception>
    public async Task DropAsync(ContentHash id, CancellationToken cancel = default)
    {
        ThrowIfStopped();
        bool isPrivate = PrivateObjects.Is(Journal, id);
        if (await Task.Run(() => NeededBy(id, cancel), cancel).ConfigureAwait(false) is { } other)
            throw new HhsException(new(RejectCode.InvalidOperation, $"object {id} says who may do what with object {other}, which is here: delete that one first"));
        await Naming.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            // A name without its object would fetch it again.
            var names = new LocalNames(Journal);
            string[] given = [.. names.All.Where(name => name.Id == id).Select(name => name.Name)];
            foreach (string name in given) names.Take(name);
            Unfollow(id);
            _link.Node.Tell(new RelayProtocol.Drop(id));
            try
            {
                await _link.AskAsync<ObjectsProtocol.Dropped>(new ObjectsProtocol.Drop(id), cancel: CancellationToken.None).ConfigureAwait(false);
            }
            catch (HhsException)
            {
                foreach (string name in given) names.Give(name, id);
                throw;
            }
            new Inviters(Journal).Forget(id);
            new MetPeers(Journal).Forget(id);
            _link.Node.Tell(new IntroductionsActor.Forget(id));
            new StoredAcquaintances(Journal).Forget(id);
            new PendingLinks(Journal, Identity).Forget(id);
            StoredReplica.ForgetOriginal(Journal, id);
            // Last: until it has gone it is offered to nobody else.
            await OfferToAsync(id, new Audience.Everyone(), CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            Naming.Release();
        }
        if (isPrivate) await Keeper.LeaveAsync(id).ConfigureAwait(false);
    }

    // It would be fetched again for that one.
    private ContentHash? NeededBy(ContentHash id, CancellationToken cancel) =>
        Dependents.FirstOf(id, Journal, cancel)
            ?? Journal.Objects.Select(o => (ContentHash?)o.ObjectId).FirstOrDefault(other => other != id && AudiencesActor.Of(Journal, other!.Value) is Audience.Holders(var caps, _) && caps == id);
}
