using System.Diagnostics;
using Hhs.Model;
using Hhs.Protocols.Doors;
using Hhs.Protocols.Handshake;
using Hhs.Protocols.Pool;
using Hhs.Protocols.Session;

namespace Hhs.Peer.Sessions;

/// <summary>The waiting connection to a blind relay, on which the relay announces callers. It executes the effects of a <see cref="SecureLink"/>.</summary>
/// <param name="loop">The event loop.</param>
/// <param name="frames">The connection.</param>
/// <param name="handshake">The local side of the handshake.</param>
/// <param name="secret">The secret that identifies this peer's address at the relay.</param>
/// <param name="standing">Called when the relay first confirms the registration.</param>
/// <param name="called">Called with the ticket of each caller.</param>
/// <param name="ended">Called when the connection has closed.</param>
internal sealed class Standby(
    EventLoop loop, IFrames frames, IHandshake handshake, ReadOnlyMemory<byte> secret, Action standing, Action<string> called, Action<SessionEnd> ended)
    : ILink
{
    private readonly SecureLink _link = new(handshake, Patience);
    private readonly Dictionary<SessionTimer, IDisposable> _timers = [];
    private TimeSpan? _standingSince;
    private bool _isAsking;

    /// <summary>Whether the relay has confirmed the registration, so that callers can reach this peer.</summary>
    public bool IsStanding { get; private set; }

    public void Start()
    {
        _link.Start();
        CarryOut();
        _ = frames.ReceiveAllAsync(loop, OnFrame, Close);
    }

    /// <summary>Checks that the relay still answers, and closes the connection on a timeout. Call it after a network change or a sleep.</summary>
    public void Probe()
    {
        if (IsStanding && !_isAsking) Ask();
    }

    public void Close(Reject why)
    {
        _link.Close(why);
        CarryOut();
    }

    private void Ask()
    {
        _isAsking = true;
        _link.ArmDeadline(Patience);
        _link.Send(new BlindRelayMessage.Stand(secret).Write());
        CarryOut();
    }

    private void OnFrame(byte[] frame)
    {
        bool isKnown = _link.Remote is not null;
        if (_link.TryOpen(frame, out var message)) OnMessage(message.Span);
        else if (!isKnown && _link.Remote is not null) Ask();
        CarryOut();
    }

    private void OnMessage(ReadOnlySpan<byte> bytes)
    {
        if (!BlindRelayMessage.TryRead(bytes, out var message, out var why))
        {
            _link.Close(why);
            return;
        }
        switch (message)
        {
            case BlindRelayMessage.Standing:
                _isAsking = false;
                Arm(SessionTimer.Deadline, AskEvery);
                if (IsStanding) break;
                (IsStanding, _standingSince) = (true, loop.Now);
                standing();
                break;
            case BlindRelayMessage.Refused(var reason): _link.Close(new(RejectCode.Declined, reason)); break;
            case BlindRelayMessage.Call(var ticket) when IsStanding: called(ticket); break;
        }
    }

    private void OnTimer(SessionTimer timer)
    {
        if (_link.TimerFired(timer))
        {
            if (!_isAsking) Ask();
            else _link.Close(new(RejectCode.TimedOut, "the relay does not answer"));
        }
        CarryOut();
    }

    private void Arm(SessionTimer timer, TimeSpan after)
    {
        if (_timers.TryGetValue(timer, out var before)) before.Dispose();
        _timers[timer] = loop.After(after, () => OnTimer(timer));
    }

    private void CarryOut()
    {
        while (_link.TryTake(out var effect))
        {
            switch (effect)
            {
                case SessionEffect.ArmTimer(var timer, var after): Arm(timer, after); break;
                case SessionEffect.Close(var why, _): OnClose(why); break;
                case SessionEffect.Send(var frame, _, _): _ = frames.SendAsync(loop, frame, null, Close); break;
                default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
            }
        }
    }

    private void OnClose(Reject why)
    {
        IsStanding = false;
        foreach (var timer in _timers.Values) timer.Dispose();
        frames.Close(why.ToString());
        _link.Dispose();
        ended(new(why, loop.Now - _standingSince));
    }

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AskEvery = TimeSpan.FromMinutes(1);
}
