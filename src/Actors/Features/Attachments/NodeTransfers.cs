using Akka.Actor;
using Hhs.Actors.Attachments;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Singletons;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Node;

/// <summary>Transfers attachments over the sessions of this node, and of the other nodes in its cluster.</summary>
internal sealed class NodeTransfers(NodeLink link, PeerJoins joins, ISingletonHost cluster) : AttachmentTransfers(link, TimeProvider.System)
{
    public override event Action<KeyId>? PeerJoined
    {
        add => joins.Joined += value;
        remove => joins.Joined -= value;
    }

    private IEnumerable<ActorSelection> Others =>
        cluster.Others(link.System).Select(other => link.System.ActorSelection(link.Node.Path.ToStringWithAddress(other)));

    public override async Task<IReadOnlyList<NearPeer>> PeersAsync(ContentHash? takingPartIn, CancellationToken cancel)
    {
        var get = new VisitProtocol.GetSources(takingPartIn);
        var here = await link.AskAsync<VisitProtocol.Sources>(get, NodeLink.AnswerWithin, cancel).ConfigureAwait(false);
        var elsewhere = await Task.WhenAll(Others.Select(other => AskAsync<VisitProtocol.Sources>(other, get, cancel))).ConfigureAwait(false);
        return [.. here.Peers, .. elsewhere.SelectMany(sources => sources?.Peers ?? [])];
    }

    protected override async Task<Visit?> VisitAsync(ContentHash id, KeyId peer, VisitKind kind, CancellationToken cancel)
    {
        var look = new VisitProtocol.Look(id, peer, kind);
        if ((await link.AskAsync<VisitProtocol.Seen>(look, NodeLink.AnswerWithin, cancel).ConfigureAwait(false)).Visit is { } here) return here;
        foreach (var other in Others)
        {
            if (await AskAsync<VisitProtocol.Seen>(other, look, cancel).ConfigureAwait(false) is { Visit: { } there }) return there;
        }
        return null;
    }

    protected override void EndVisit(ContentHash id, KeyId peer, VisitKind kind)
    {
        if (link.WhenStopped.IsCancellationRequested) return;
        var end = new VisitProtocol.EndVisit(id, peer, kind);
        link.Node.Tell(end, ActorRefs.NoSender);
        foreach (var other in Others) other.Tell(end, ActorRefs.NoSender);
    }

    protected override async Task<object> SeekAsync(ContentHash id, int piecesMax, CancellationToken cancel)
    {
        try
        {
            var open = new ObjectsProtocol.Open(id) { PiecesMax = piecesMax };
            return await link.AskAsync<object>(open, link.FetchTimeout + NodeLink.AnswerWithin, cancel).ConfigureAwait(false);
        }
        catch (HhsException unanswered)
        {
            return new ObjectProtocol.Refused(unanswered.Why);
        }
        // Do not throw, because nothing may await this task. The next poll reports that the node has stopped.
        catch (ObjectDisposedException stopped)
        {
            return new ObjectProtocol.Refused(new(RejectCode.Declined, stopped.Message));
        }
    }

    // Returns null if the other node does not reply. A node that has crashed has no peers.
    private static async Task<T?> AskAsync<T>(ActorSelection other, object question, CancellationToken cancel) where T : class
    {
        try
        {
            return await other.Ask<object>(question, OthersAnswerWithin, cancel).ConfigureAwait(false) as T;
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    private static readonly TimeSpan OthersAnswerWithin = TimeSpan.FromSeconds(10);
}
