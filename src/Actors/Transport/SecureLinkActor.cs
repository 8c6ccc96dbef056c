using System.Diagnostics;
using Akka.Actor;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Protocols.Handshake;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Transport;

/// <summary>One connection to a tracker or to a relay's doors, either end: whole messages over a <see cref="SecureLink"/>, without any mux.</summary>
/// <remarks>Phases: Handshaking, Secured, Closing. Source: docs/protocol/trackers.md, docs/protocol/relayed-connections.md.</remarks>
internal abstract class SecureLinkActor : HandlerActor, IWithTimers
{
    private readonly ActorNote _note;
    private IFrameConnection? _connection;
    private SecureLink? _link;

    /// <param name="purpose">What it is for, in a line.</param>
    protected SecureLinkActor(string purpose) => _note = ActorNote.Begin(Context, purpose);

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Why the link ends, once that is known; null if the remote closed it without a fault.</summary>
    protected Reject? Ending { get; private set; }

    /// <summary>What the transport said when the remote closed the connection.</summary>
    protected string ClosedBecause { get; private set; } = "closed by the remote";

    /// <summary>Whether the remote has sent anything.</summary>
    protected bool HasHeard { get; private set; }

    /// <summary>Whether nothing can come from the remote any more: see <see cref="IFrameConnection.IsStranded"/>.</summary>
    protected bool IsStranded => _connection?.IsStranded == true;

    /// <summary>The remote is known, and may be spoken to.</summary>
    protected abstract void OnSecured(VerifiedPeer remote);

    /// <summary>The remote said something. Its bytes are not kept after the call.</summary>
    protected abstract void OnMessage(ReadOnlySpan<byte> message);

    /// <summary>What else the link takes while it is open.</summary>
    protected virtual void ReceiveMore() { }

    protected override void PostStop()
    {
        _connection?.Close(Ending?.ToString() ?? "done");
        _link?.Dispose();
    }

    protected void Begin(IFrameConnection connection, IHandshake handshake, TimeSpan timeout)
    {
        (_connection, _link) = (connection, new(handshake, timeout));
        Become(_note.Enter(Open, "Handshaking"));
        connection.Start(Self);
        _link.Start();
        CarryOut();
    }

    protected void Say(ReadOnlySpan<byte> message)
    {
        _link!.Send(message);
        CarryOut();
    }

    /// <summary>The remote may be silent from now on.</summary>
    protected void Stay() => Timers.Cancel(SessionTimer.Deadline);

    /// <summary>Closes after what was said has been sent.</summary>
    protected void End(Reject why)
    {
        if (Ending is not null) return;
        Ending = why;
        Close();
    }

    protected void Close()
    {
        Timers.CancelAll();
        Become(_note.Enter(Closing));
        if (_connection is null) Context.Stop(Self);
        else _connection.Close(Ending?.ToString() ?? "done");
    }

    private void Open()
    {
        Receive<FrameReceived>(frame =>
        {
            HasHeard = true;
            _connection!.Consumed(frame.Bytes.Length);
            bool isKnown = _link!.Remote is not null;
            if (_link.TryOpen(frame.Bytes, out var message)) OnMessage(message.Span);
            else if (!isKnown && _link.Remote is { } remote)
            {
                _note.Phase = "Secured";
                _link.ArmDeadline(TimeSpan.MaxValue);   // for the first message, as long as for all of the handshake
                OnSecured(remote);
            }
            CarryOut();
        });
        Receive<SessionTimer>(timer =>
        {
            if (_link!.TimerFired(timer)) End(new(RejectCode.TimedOut, "no message after the handshake"));
            CarryOut();
        });
        Receive<ConnectionClosed>(closed =>
        {
            ClosedBecause = closed.Reason;
            if (closed.Fault is { } fault) Ending ??= new(fault, closed.Reason);
            Context.Stop(Self);
        });
        Receive<FramesSent>(_ => { });
        ReceiveMore();
    }

    private void Closing()
    {
        Receive<ConnectionClosed>(_ => Context.Stop(Self));
        ReceiveAny(_ => { });   // whatever is still under way comes too late
    }

    private void CarryOut()
    {
        while (_link!.TryTake(out var effect))
        {
            switch (effect)
            {
                case SessionEffect.ArmTimer(var timer, var after): Timers.StartSingleTimer(timer, timer, after); break;
                case SessionEffect.Close(var why, _): End(why); break;
                case SessionEffect.Send(var frame, _, _): _connection!.Send(frame); break;
                default: throw new UnreachableException(effect.GetType().Name);   // a new effect must be carried out here
            }
        }
    }
}
