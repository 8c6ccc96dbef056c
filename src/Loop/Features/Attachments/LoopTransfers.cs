using Hhs.Actors.Objects;
using Hhs.Peer.Sessions;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Transfers attachments over the sessions of an event loop.</summary>
internal sealed class LoopTransfers(IObjectHost objects, Connections connections, TimeProvider time) : AttachmentTransfers(objects, time)
{
    public override event Action<KeyId>? PeerJoined
    {
        add => connections.PeerJoined += value;
        remove => connections.PeerJoined -= value;
    }

    public override Task<IReadOnlyList<NearPeer>> PeersAsync(ContentHash? takingPartIn, CancellationToken cancel) =>
        connections.Loop.GetAsync<IReadOnlyList<NearPeer>>(() =>
            [.. connections.Sessions.Select(session => session.AsSource(takingPartIn?.ToString())).OfType<NearPeer>()]);

    protected override Task<Visit?> VisitAsync(ContentHash id, KeyId peer, VisitKind kind, CancellationToken cancel) =>
        connections.Loop.GetAsync(() => SessionsWith(peer).FirstOrDefault()?.Visit(id.ToString(), kind));

    protected override void EndVisit(ContentHash id, KeyId peer, VisitKind kind) => connections.Loop.Post(() =>
    {
        foreach (var session in SessionsWith(peer)) session.EndVisit(id.ToString(), kind);
        if (kind == VisitKind.Transfer) connections.Objects.EndExpecting(id);
    });

    protected override async Task<object> OpenQuietlyAsync(ContentHash id, int piecesMax, CancellationToken cancel)
    {
        var response = new TaskCompletionSource<object>();
        using var registration = cancel.Register(() => response.TrySetCanceled(cancel));
        await connections.Loop.InvokeAsync(() =>
            connections.Objects.Expect(id, piecesMax).Handle(ObjectProtocol.Open.Instance, response)).ConfigureAwait(false);
        return await response.Task.ConfigureAwait(false);
    }

    private SessionDriver[] SessionsWith(KeyId peer) => [.. connections.Sessions.Where(session => session.TakesVisits && session.Remote!.KeyId == peer)];
}
