using Akka.Actor;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Transfers attachments over the sessions of this node, and of the other nodes in its cluster.</summary>
internal sealed class NodeTransfers(NodeClient client, AttachmentPeerEvents joins, ISingletonHost cluster) : AttachmentTransfers(client, TimeProvider.System)
{
    public override event Action<KeyId>? PeerJoined
    {
        add => joins.Joined += value;
        remove => joins.Joined -= value;
    }

    private IEnumerable<ActorSelection> OtherNodes => cluster.OtherNodes(client.System);

    public override async Task<IReadOnlyList<NearPeer>> PeersAsync(ContentHash? takingPartIn, CancellationToken cancel)
    {
        var get = new VisitProtocol.GetSources(takingPartIn);
        var local = await client.AskAsync<VisitProtocol.Sources>(get, NodeClient.ReplyTimeout, cancel).ConfigureAwait(false);
        var onOtherNodes = await Task.WhenAll(OtherNodes.Select(other => AskAsync<VisitProtocol.Sources>(other, get, cancel))).ConfigureAwait(false);
        return [.. local.Peers, .. onOtherNodes.SelectMany(sources => sources?.Peers ?? [])];
    }

    protected override async Task<Visit?> VisitAsync(ContentHash id, KeyId peer, VisitKind kind, CancellationToken cancel)
    {
        var request = new VisitProtocol.Look(id, peer, kind);
        if ((await client.AskAsync<VisitProtocol.Seen>(request, NodeClient.ReplyTimeout, cancel).ConfigureAwait(false)).Visit is { } local) return local;
        foreach (var other in OtherNodes)
        {
            if (await AskAsync<VisitProtocol.Seen>(other, request, cancel).ConfigureAwait(false) is { Visit: { } remote }) return remote;
        }
        return null;
    }

    protected override void EndVisit(ContentHash id, KeyId peer, VisitKind kind)
    {
        if (client.WhenStopped.IsCancellationRequested) return;
        var end = new VisitProtocol.EndVisit(id, peer, kind);
        client.Node.Tell(end, ActorRefs.NoSender);
        foreach (var other in OtherNodes) other.Tell(end, ActorRefs.NoSender);
    }

    protected override async Task<object> OpenQuietlyAsync(ContentHash id, int piecesMax, CancellationToken cancel)
    {
        try
        {
            var open = new ObjectsProtocol.Open(id) { PiecesMax = piecesMax };
            return await client.AskAsync<object>(open, client.FetchTimeout + NodeClient.ReplyTimeout, cancel).ConfigureAwait(false);
        }
        catch (HhsException unanswered)
        {
            return new ObjectProtocol.Refused(unanswered.Why);
        }
        // The node has stopped. Return a refusal instead of throwing, because the caller might never await this task and see the exception.
        // The caller learns of the stop when it next polls the transfer.
        catch (ObjectDisposedException stopped)
        {
            return new ObjectProtocol.Refused(new(RejectCode.Declined, stopped.Message));
        }
    }

    // Asks another cluster node, and returns null on a timeout. Callers then treat that node as crashed, and so as having no connected peers.
    private static async Task<T?> AskAsync<T>(ActorSelection other, object question, CancellationToken cancel) where T : class
    {
        try
        {
            return await other.Ask<object>(question, OtherNodeTimeout, cancel).ConfigureAwait(false) as T;
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    private static readonly TimeSpan OtherNodeTimeout = TimeSpan.FromSeconds(10);
}
