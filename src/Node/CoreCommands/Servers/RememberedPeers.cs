using Akka.Actor;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Protocols.Swarm;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>A discovery source for <c>hhs serve</c>: the peers that each private object was joined through or synced with, before the node's start.</summary>
/// <remarks>They are not added as ordinary peers, because those are offered all objects, and one group's relay would store the others too.</remarks>
internal static class RememberedPeers
{
    public static void Start(HhsNode node)
    {
        var peers = Read(node.Journal);
        if (peers.Count > 0) node.Peers.AddDiscovery(node.System.ActorOf(Props.Create(() => new Source(peers))), Priority);
    }

    /// <summary>Returns the remembered peers by the id of their object.</summary>
    public static ILookup<ContentHash, SwarmCandidate> Read(IJournal journal)
    {
        var all = from id in journal.SettingsById(StoreKeys.Invited).Select(setting => setting.Id)
                  where IsPrivate(journal, id)
                  let invitation = new StoredInviters(journal).Of(id)
                  where invitation is not null
                  from peer in ObjectInvitations.PeersOf(invitation)
                  select (Id: id, Candidate: new SwarmCandidate(new(peer.KeyId), peer.Endpoint.OriginalString));
        return all.ToLookup(one => one.Id, one => one.Candidate);
    }

    private static bool IsPrivate(IJournal journal, ContentHash id)
    {
        try
        {
            return PrivateObjects.HasMembers(journal, id);
        }
        catch (JournalException error) when (error.Fault == JournalFault.DamagedRecord)
        {
            return false;   // The node logs the damage, and must still serve its other objects.
        }
    }

    private sealed class Source : ReceiveActor
    {
        public Source(ILookup<ContentHash, SwarmCandidate> peers)
        {
            Receive<DiscoveryProtocol.Carried>(_ => { });
            Receive<DiscoveryProtocol.Find>(find =>
            {
                if (peers.Contains(find.Topic)) Sender.Tell(new DiscoveryProtocol.Found(find.Topic, [.. peers[find.Topic]]));
            });
        }
    }

    private const int Priority = 10;   // The same as local discovery, so that neither delays the other.
}
