using System.Diagnostics;
using Akka.Actor;
using Hhs.Actors.Transport;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Base actor for either end of a connection to a tracker (a server for finding peers) or a blind relay (a server that forwards
/// connections). It exchanges whole messages over an encrypted <see cref="SecureLink"/>, without multiplexing.
/// </summary>
/// <remarks>The phases are Handshaking, Secured and Closing. Source: docs/protocol/trackers.md, docs/protocol/relayed-connections.md.</remarks>
internal abstract class SecureLinkActor : HandlerActor, IWithTimers
{
    private readonly ActorNote _note;
    private IFrameConnection? _connection;
    private SecureLink? _link;

    /// <param name="purpose">A one-line description of the actor's job, for diagnostics.</param>
    protected SecureLinkActor(string purpose) => _note = ActorNote.Begin(Context, purpose);

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The error that ends the connection. Null while the connection is open, and also after a normal close.</summary>
    protected Reject? CloseReason { get; private set; }

    /// <summary>The reason that the transport reported when the remote closed the connection.</summary>
    protected string RemoteCloseMessage { get; private set; } = "closed by the remote";

    /// <summary>True once a frame has been received from the remote.</summary>
    protected bool HasReceived { get; private set; }

    /// <summary>True if this machine has lost the connection's local address: see <see cref="IFrameConnection.IsStranded"/>.</summary>
    protected bool IsStranded => _connection?.IsStranded == true;

    /// <summary>Called when the handshake has authenticated the remote. Messages can be sent from now on.</summary>
    protected abstract void OnSecured(VerifiedPeer remote);

    /// <summary>Called for each message from the remote. The bytes are valid only during the call.</summary>
    protected abstract void OnMessage(ReadOnlySpan<byte> message);

    /// <summary>Registers additional message handlers for the time while the connection is open.</summary>
    protected virtual void RegisterOpenHandlers() { }

    protected override void PostStop()
    {
        _connection?.Close(CloseReason?.ToString() ?? "done");
        _link?.Dispose();
    }

    protected void Begin(IFrameConnection connection, IHandshake handshake, TimeSpan timeout)
    {
        (_connection, _link) = (connection, new(handshake, timeout));
        Become(_note.Enter(Open, "Handshaking"));
        connection.Start(Self);
        _link.Start();
        ExecuteEffects();
    }

    protected void Send(ReadOnlySpan<byte> message)
    {
        _link!.Send(message);
        ExecuteEffects();
    }

    /// <summary>Cancels the deadline, so that the remote may stay idle without being disconnected.</summary>
    protected void CancelDeadline() => Timers.Cancel(SessionTimer.Deadline);

    /// <summary>Records the reason, and closes the connection after the queued messages have been sent.</summary>
    protected void End(Reject reason)
    {
        if (CloseReason is not null) return;
        CloseReason = reason;
        Close();
    }

    protected void Close()
    {
        Timers.CancelAll();
        Become(_note.Enter(Closing));
        if (_connection is null) Context.Stop(Self);
        else _connection.Close(CloseReason?.ToString() ?? "done");
    }

    private void Open()
    {
        Receive<FrameReceived>(frame =>
        {
            HasReceived = true;
            _connection!.Consumed(frame.Bytes.Length);
            bool wasSecured = _link!.Remote is not null;
            if (_link.TryDecrypt(frame.Bytes, out var message)) OnMessage(message.Span);
            else if (!wasSecured && _link.Remote is { } remote)
            {
                _note.Phase = "Secured";
                // Give the remote as much time for its first message as it had for the handshake. ArmDeadline lowers MaxValue to the handshake timeout.
                _link.ArmDeadline(TimeSpan.MaxValue);
                OnSecured(remote);
            }
            ExecuteEffects();
        });
        Receive<SessionTimer>(timer =>
        {
            if (_link!.TimerFired(timer)) End(new(RejectCode.TimedOut, "no message after the handshake"));
            ExecuteEffects();
        });
        Receive<ConnectionClosed>(closed =>
        {
            RemoteCloseMessage = closed.Reason;
            if (closed.Fault is { } fault) CloseReason ??= new(fault, closed.Reason);
            Context.Stop(Self);
        });
        Receive<FramesSent>(_ => { });
        RegisterOpenHandlers();
    }

    private void Closing()
    {
        Receive<ConnectionClosed>(_ => Context.Stop(Self));
        ReceiveAny(_ => { });   // All other messages arrive too late, and are ignored.
    }

    private void ExecuteEffects()
    {
        while (_link!.TryTakeEffect(out var effect))
        {
            switch (effect)
            {
                case SessionEffect.ArmTimer(var timer, var after): Timers.StartSingleTimer(timer, timer, after); break;
                case SessionEffect.Close(var reason, _): End(reason); break;
                case SessionEffect.Send(var frame, _, _): _connection!.Send(frame); break;
                // Reached only if the link returns a new kind of SessionEffect that has no case in this switch.
                default: throw new UnreachableException(effect.GetType().Name);
            }
        }
    }
}
