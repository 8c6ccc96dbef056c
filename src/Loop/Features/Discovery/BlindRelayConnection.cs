using System.Diagnostics;
using Hhs.Protocols;

namespace Hhs.Loop;

/// <summary>
/// A standing connection to a blind relay, which is a server that forwards encrypted connections.
/// The relay uses this connection to report that another peer wants to connect. The class executes the effects of a <see cref="SecureLink"/>.
/// </summary>
/// <param name="loop">The event loop.</param>
/// <param name="frames">The connection.</param>
/// <param name="handshake">The local side of the handshake.</param>
/// <param name="secret">The secret that identifies this peer's address at the relay.</param>
/// <param name="onRegistered">Called when the relay first confirms the registration.</param>
/// <param name="onCall">Called with the ticket of each caller.</param>
/// <param name="onClosed">Called when the connection has closed.</param>
internal sealed class BlindRelayConnection(
    EventLoop loop, IFrameTransport frames, IHandshake handshake, ReadOnlyMemory<byte> secret, Action onRegistered,
    Action<string> onCall, Action<SessionEnd> onClosed)
    : IDialledConnection
{
    private readonly SecureLink _link = new(handshake, ResponseTimeout);
    private readonly Dictionary<SessionTimer, IDisposable> _timers = [];
    private TimeSpan? _registeredAt;
    private bool _isAwaitingResponse;

    /// <summary>Whether the relay has confirmed the registration, so that callers can reach this peer.</summary>
    public bool IsRegistered { get; private set; }

    public void Start()
    {
        _link.Start();
        ExecuteEffects();
        _ = frames.ReceiveAllAsync(loop, OnFrame, Close);
    }

    /// <summary>Checks that the relay still answers, and closes the connection on a timeout. Call it after a network change or a sleep.</summary>
    public void Probe()
    {
        if (IsRegistered && !_isAwaitingResponse) SendRegistration();
    }

    public void Close(Reject why)
    {
        _link.Close(why);
        ExecuteEffects();
    }

    private void SendRegistration()
    {
        _isAwaitingResponse = true;
        _link.ArmDeadline(ResponseTimeout);
        _link.Send(new BlindRelayMessage.Stand(secret).Write());
        ExecuteEffects();
    }

    private void OnFrame(byte[] frame)
    {
        bool wasAuthenticated = _link.Remote is not null;
        if (_link.TryDecrypt(frame, out var message)) OnMessage(message.Span);
        else if (!wasAuthenticated && _link.Remote is not null) SendRegistration();
        ExecuteEffects();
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
                _isAwaitingResponse = false;
                Arm(SessionTimer.Deadline, RenewInterval);
                if (IsRegistered) break;
                (IsRegistered, _registeredAt) = (true, loop.Now);
                onRegistered();
                break;
            case BlindRelayMessage.Refused(var reason): _link.Close(new(RejectCode.Declined, reason)); break;
            case BlindRelayMessage.Call(var ticket) when IsRegistered: onCall(ticket); break;
        }
    }

    private void OnTimer(SessionTimer timer)
    {
        if (_link.TimerFired(timer))
        {
            if (!_isAwaitingResponse) SendRegistration();
            else _link.Close(new(RejectCode.TimedOut, "the relay does not answer"));
        }
        ExecuteEffects();
    }

    private void Arm(SessionTimer timer, TimeSpan after)
    {
        if (_timers.TryGetValue(timer, out var previous)) previous.Dispose();
        _timers[timer] = loop.Schedule(after, () => OnTimer(timer));
    }

    private void ExecuteEffects()
    {
        while (_link.TryTakeEffect(out var effect))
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
        IsRegistered = false;
        foreach (var timer in _timers.Values) timer.Dispose();
        frames.Close(why.ToString());
        _link.Dispose();
        onClosed(new(why, loop.Now - _registeredAt));
    }

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RenewInterval = TimeSpan.FromMinutes(1);
}
