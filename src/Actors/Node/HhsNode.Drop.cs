using Akka.Actor;
using Hhs.Actors.Attachments;
using Hhs.Actors.Audiences;
using Hhs.Actors.LocalDiscovery;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.PeerExchange;
using Hhs.Actors.Private;
using Hhs.Actors.Relay;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

// Deleting objects. Source: docs/deleting.md.
public sealed partial class HhsNode
{
    /// <summary>Deletes an object from this node: its entries, its names, and to whom it is offered. Peers keep theirs.</summary>
    /// <remarks>
    /// An object that is not here is no error. Changes and attachments that no peer has are lost: see <see cref="DropIfSyncedAsync"/>.
    /// Peers that share the object do not bring it back. Opening, following or joining it does, and so does opening a collection by its former name.
    /// Readers of its changes get an exception.
    /// </remarks>
    /// <param name="id">The object.</param>
    /// <param name="cancel">Ends the wait before something is deleted.</param>
    /// <exception cref="HhsException">Another object here is judged by it, or the store cannot be written.</exception>
    public async Task DropAsync(ContentHash id, CancellationToken cancel = default)
    {
        ThrowIfStopped();
        bool isPrivate = PrivateObjects.Is(Journal, id);
        if (await Task.Run(() => NeededBy(id, cancel), cancel).ConfigureAwait(false) is { } other)
        {
            string why = $"object {id} holds the permissions of object {other}, which is here: delete that one first";
            throw new HhsException(new(RejectCode.InvalidOperation, why));
        }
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
            var seeds = LocalNames.OfSeeds(Journal);
            foreach (var (seed, _) in seeds.All.Where(seed => seed.Id == id)) seeds.Take(seed);
            new Inviters(Journal).Forget(id);
            new MetPeers(Journal).Forget(id);
            _link.Node.Tell(new PeerExchangeActor.Forget(id));
            new StoredAcquaintances(Journal).Forget(id);
            new PendingAccessInvitations(Journal, Identity).Forget(id);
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

    /// <summary>Deletes an object as <see cref="DropAsync"/> does, if connected peers show all its changes and attachments now.</summary>
    /// <param name="id">The object.</param>
    /// <param name="cancel">Ends the wait before something is deleted. A relay first gets the attachments that it lacks.</param>
    /// <exception cref="HhsException">This may be the last copy of something. The message names such attachments.</exception>
    public async Task DropIfSyncedAsync(ContentHash id, CancellationToken cancel = default)
    {
        if (await LossByDropAsync(id, cancel).ConfigureAwait(false) is { } loss) throw new HhsException(new(RejectCode.InvalidOperation, loss));
        await DropAsync(id, cancel).ConfigureAwait(false);
    }

    /// <summary>See <see cref="LastCopy.LossAsync"/>.</summary>
    internal async Task<string?> LossByDropAsync(ContentHash id, CancellationToken cancel)
    {
        if (!Journal.Contains(id, id) && new StoredPart(Journal, id).Head is null) return null;
        bool isConnected = (await PeersAsync(cancel).ConfigureAwait(false)).Count > 0;
        var handle = await OpenAsync(id, cancel).ConfigureAwait(false);
        return await LastCopy.LossAsync(handle, Kept, isConnected, cancel).ConfigureAwait(false);
    }

    // It would be fetched again for that one.
    private ContentHash? NeededBy(ContentHash id, CancellationToken cancel) => Dependents.FirstOf(id, Journal, cancel) ?? FirstOfferedToHoldersOf(id);

    private ContentHash? FirstOfferedToHoldersOf(ContentHash id)
    {
        foreach (var other in Journal.Objects.Select(o => o.ObjectId))
        {
            if (other == id) continue;
            if (AudiencesActor.Of(Journal, other) is Audience.Holders(var caps, _) && caps == id) return other;
        }
        return null;
    }
}
