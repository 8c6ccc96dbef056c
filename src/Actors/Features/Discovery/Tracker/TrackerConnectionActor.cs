using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Transport;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Serves one client of a tracker: performs the handshake, answers one request, and closes. A protocol violation closes only this connection.
/// </summary>
internal sealed class TrackerConnectionActor : SecureLinkActor
{
    private readonly TrackerSetup _setup;
    private readonly IFrameConnection _connection;
    private readonly IActorRef _tracker;
    private KeyId _remote;
    private bool _hasRequest;

    public static Props Props(TrackerSetup setup, IFrameConnection connection, IActorRef tracker) =>
        Akka.Actor.Props.Create(() => new TrackerConnectionActor(setup, connection, tracker));

    public TrackerConnectionActor(TrackerSetup setup, IFrameConnection connection, IActorRef tracker) : base("answers one client of the tracker") =>
        (_setup, _connection, _tracker) = (setup, connection, tracker);

    protected override void PreStart() => Begin(_connection, new ResponderHandshake(_setup.Handshake, _setup.Random), _setup.Settings.HandshakeTimeout);

    protected override void PostStop()
    {
        // A connection that ends before its request is logged as a fault.
        // The exception is a client that disconnects without sending anything.
        // That is how the TypeScript implementation tests whether a tracker is reachable.
        if (!_hasRequest && (HasReceived || CloseReason is not null))
        {
            TrackerMetrics.Fault(CloseReason?.Code.ToString() ?? "Remote");
            Context.GetLogger()
                .Info("The connection from {0} ended before its request: {1}", _connection.Remote, CloseReason?.ToString() ?? RemoteCloseMessage);
        }
        base.PostStop();
    }

    protected override void OnSecured(VerifiedPeer remote) => _remote = remote.KeyId;

    protected override void OnMessage(ReadOnlySpan<byte> message)
    {
        if (_hasRequest) return;   // Each connection may send only one request.
        _hasRequest = true;
        if (TrackerRequest.TryDecode(message, out var request, out var why))
        {
            _tracker.Tell(new TrackerActor.ClientRequest(_remote, SourceAddress.Of(_connection.Remote).Network, request));
            return;
        }
        Context.GetLogger().Info("A request from {0} ({1}) cannot be read: {2}", _connection.Remote, _remote.Short, why);
        TrackerMetrics.Fault(why.Code.ToString());
        TrackerMetrics.Requested("error");
        Respond(TrackerResponse.ForInvalidRequest(why));
    }

    /// <summary>Evicts this connection to free its slot for a new connection, unless its request has already arrived.</summary>
    internal sealed record Evict
    {
        public static readonly Evict Instance = new();
    }

    protected override void RegisterOpenHandlers()
    {
        Receive<TrackerResponse>(Respond);
        Receive<Evict>(_ => { if (!_hasRequest) End(new(RejectCode.OverLimit, "all places are taken, and others wait for this one")); });
    }

    private void Respond(TrackerResponse response)
    {
        var text = new JsonBuffer();
        response.Write(text);
        Send(text.Written);
        Close();
    }
}
