using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Hhs.Model;
using Hhs.Protocols.Channel;
using Hhs.Protocols.Handshake;

namespace Hhs.Protocols.Session;

/// <summary>Encrypted link to a peer that has proved its key: the handshake, then whole messages in both directions.</summary>
/// <remarks>
/// No clock, socket or thread in here: effects come out of <see cref="TryTake"/>, in order.
/// Source: docs/protocol/handshake.md, docs/protocol/secure-channel.md.
/// </remarks>
/// <param name="handshake">Our side of the handshake.</param>
/// <param name="timeout">Longest that anything here is waited for.</param>
internal class SecureLink(IHandshake handshake, TimeSpan timeout) : IDisposable
{
    private readonly Queue<SessionEffect> _effects = new(), _held = new();
    private HandshakeState _state = new HandshakeState.Closed();
    private SecureChannel? _channel;
    private bool _isHolding;

    /// <summary>Who is there, once that is proved.</summary>
    public VerifiedPeer? Remote { get; private set; }

    public bool IsClosed { get; private set; }

    public void Start() => Carry(handshake.Start());

    /// <summary>The next thing to do; false when there is none.</summary>
    public bool TryTake([MaybeNullWhen(false)] out SessionEffect effect) => _effects.TryDequeue(out effect);

    /// <summary>Has something done, unless the link is closed.</summary>
    public void Add(SessionEffect effect)
    {
        if (!IsClosed) _effects.Enqueue(effect);
    }

    /// <summary>A frame has come, whose memory is used. False when it was one of the handshake, or does not open, which closes the link.</summary>
    public bool TryOpen(Memory<byte> frame, out ReadOnlyMemory<byte> message)
    {
        message = default;
        if (IsClosed) return false;
        if (_channel is null) Carry(handshake.Advance(_state, new HandshakeInput.FrameArrived(frame)));
        else if (_channel.TryOpenInPlace(frame, out message, out var why)) return true;
        else Close(why, isFault: true);
        return false;
    }

    /// <summary>Sends a message.</summary>
    public void Send(ReadOnlySpan<byte> message)
    {
        byte[] frame = new byte[message.Length + SecureChannel.Overhead];
        message.CopyTo(frame);
        SendInPlace(frame);
    }

    /// <summary>Sends a message that has <see cref="SecureChannel.Overhead"/> bytes of room behind it; see <see cref="SessionEffect.Send"/>.</summary>
    public void SendInPlace(byte[] frame, int messageBytes = 0, object? from = null)
    {
        if (IsClosed) return;
        _channel!.Seal(frame.AsSpan(0, frame.Length - SecureChannel.Overhead), frame);
        (_isHolding ? _held : _effects).Enqueue(new SessionEffect.Send(frame, messageBytes, from));
    }

    /// <summary>Keeps back what is sent: an original loses what it reads in one go with something else.</summary>
    public void Hold(TimeSpan hold)
    {
        _isHolding = true;
        Add(new SessionEffect.ArmTimer(SessionTimer.Hold, hold));
    }

    /// <summary>Has <see cref="SessionTimer.Deadline"/> fire after that time, or sooner.</summary>
    public void ArmDeadline(TimeSpan after) => Add(new SessionEffect.ArmTimer(SessionTimer.Deadline, after < timeout ? after : timeout));

    /// <summary>A timer has fired. True when it is for whoever uses the link to act.</summary>
    public bool TimerFired(SessionTimer timer)
    {
        if (IsClosed) return false;
        if (timer == SessionTimer.Hold)
        {
            _isHolding = false;
            while (_held.TryDequeue(out var held)) Add(held);
            return false;
        }
        if (Remote is not null) return true;
        Carry(handshake.Advance(_state, new HandshakeInput.DeadlinePassed()));
        return false;
    }

    /// <summary>Closes the link: nothing more comes of it.</summary>
    public void Close(Reject why, bool isFault = false)
    {
        Add(new SessionEffect.Close(why, isFault));
        IsClosed = true;
    }

    /// <summary>Forgets the keys.</summary>
    public void Dispose() => _channel?.Dispose();

    private void Carry(HandshakeStep step)
    {
        _state = step.Next;
        foreach (var effect in step.Effects)
        {
            switch (effect)
            {
                case HandshakeEffect.ArmDeadline(var after): ArmDeadline(after); break;
                case HandshakeEffect.CloseTransport(var why): Close(why, isFault: true); break;
                case HandshakeEffect.Establish(var remote, var keys, var hold):
                    (Remote, _channel) = (remote, new(keys));
                    if (hold > TimeSpan.Zero) Hold(hold);
                    break;
                case HandshakeEffect.SendFrame(var bytes): Add(new SessionEffect.Send(bytes)); break;
                default: throw new UnreachableException(effect.GetType().Name);
            }
        }
    }
}
