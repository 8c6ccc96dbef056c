using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>State machine for an encrypted, authenticated connection. It runs the handshake, and then encrypts and decrypts whole messages.</summary>
/// <remarks>
/// The class has no clock, socket or thread. The caller takes the effects from <see cref="TryTakeEffect"/>, and carries them out in order.
/// Source: docs/protocol/handshake.md, docs/protocol/secure-channel.md.
/// </remarks>
/// <param name="handshake">This node's side of the handshake.</param>
/// <param name="timeout">The upper limit for every deadline.</param>
internal class SecureLink(IHandshake handshake, TimeSpan timeout) : IDisposable
{
    private readonly Queue<SessionEffect> _effects = new(), _held = new();
    private HandshakeState _state = new HandshakeState.Closed();
    private SecureChannel? _channel;
    private bool _isHolding;

    /// <summary>The authenticated peer, or null until the handshake is complete.</summary>
    public VerifiedPeer? Remote { get; private set; }

    public bool IsClosed { get; private set; }

    public void Start() => ApplyStep(handshake.Start());

    /// <summary>Dequeues the next effect. Returns false if there is none.</summary>
    public bool TryTakeEffect([MaybeNullWhen(false)] out SessionEffect effect) => _effects.TryDequeue(out effect);

    /// <summary>Queues an effect for the caller. Does nothing if the connection is closed.</summary>
    public void Emit(SessionEffect effect)
    {
        if (!IsClosed) _effects.Enqueue(effect);
    }

    /// <summary>Decrypts a received frame in place. Returns false for a handshake frame, and for an invalid frame, which closes the connection.</summary>
    public bool TryDecrypt(Memory<byte> frame, out ReadOnlyMemory<byte> message)
    {
        message = default;
        if (IsClosed) return false;
        if (_channel is null) ApplyStep(handshake.Advance(_state, new HandshakeInput.FrameArrived(frame)));
        else if (_channel.TryOpenInPlace(frame, out message, out var why)) return true;
        else Close(why, isFault: true);
        return false;
    }

    /// <summary>Encrypts and sends a copy of the message.</summary>
    public void Send(ReadOnlySpan<byte> message)
    {
        byte[] frame = new byte[message.Length + SecureChannel.Overhead];
        message.CopyTo(frame);
        SendInPlace(frame);
    }

    /// <summary>
    /// Encrypts a message in place and sends it as <see cref="SessionEffect.Send"/>.
    /// The array must end with <see cref="SecureChannel.Overhead"/> spare bytes.
    /// </summary>
    public virtual void SendInPlace(byte[] frame, int messageBytes = 0, object? from = null) => Encrypt(frame, new(frame, messageBytes, from));

    /// <summary>
    /// Delays outgoing messages for the given time, because a TypeScript peer can lose a frame that arrives in the same socket read as the previous frame.
    /// </summary>
    public void Hold(TimeSpan hold)
    {
        _isHolding = true;
        Emit(new SessionEffect.ArmTimer(SessionTimer.Hold, hold));
    }

    /// <summary>Sets <see cref="SessionTimer.Deadline"/> to the given time, but at most to the connection's timeout.</summary>
    public void ArmDeadline(TimeSpan after) => Emit(new SessionEffect.ArmTimer(SessionTimer.Deadline, after < timeout ? after : timeout));

    /// <summary>Processes a timer that has fired. Returns true if the timer is not for this class, so that the caller must handle it.</summary>
    public bool TimerFired(SessionTimer timer)
    {
        if (IsClosed) return false;
        if (timer == SessionTimer.Hold)
        {
            _isHolding = false;
            while (_held.TryDequeue(out var held)) Emit(held);
            return false;
        }
        if (Remote is not null) return true;
        ApplyStep(handshake.Advance(_state, new HandshakeInput.DeadlinePassed()));
        return false;
    }

    /// <summary>Queues the effect that closes the connection. No further effects are added.</summary>
    public virtual void Close(Reject why, bool isFault = false)
    {
        Emit(new SessionEffect.Close(why, isFault));
        IsClosed = true;
    }

    /// <summary>Discards the encryption keys.</summary>
    public void Dispose() => _channel?.Dispose();

    /// <summary>Encrypts a frame in place, and queues the effect that sends it.</summary>
    protected void Encrypt(byte[] frame, SessionEffect.Send send)
    {
        if (IsClosed) return;
        _channel!.Seal(frame.AsSpan(0, frame.Length - SecureChannel.Overhead), frame);
        (_isHolding ? _held : _effects).Enqueue(send);
    }

    private void ApplyStep(HandshakeStep step)
    {
        _state = step.Next;
        foreach (var effect in step.Effects)
        {
            switch (effect)
            {
                case HandshakeEffect.ArmDeadline(var after): ArmDeadline(after); break;
                case HandshakeEffect.CloseTransport(var why): Close(why, isFault: true); break;
                case HandshakeEffect.Establish(var remote, var keys): (Remote, _channel) = (remote, new(keys)); break;
                case HandshakeEffect.SendFrame(var bytes): Emit(new SessionEffect.Send(bytes)); break;
                default: throw new UnreachableException(effect.GetType().Name);
            }
        }
    }
}
