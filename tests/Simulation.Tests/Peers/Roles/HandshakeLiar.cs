using System.Text;
using Hhs.Actors.Mesh;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Protocols;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Breaks off handshakes and first messages, or has one thing wrong in them. It dials, and was recommended to honest peers, who dial it.</summary>
internal sealed class HandshakeLiar(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team), IListener
{
    private readonly SeededRandom _secrets = new(seed);
    private readonly Queue<IFrameTransport> _open = [];

    public bool IsUp { get; private set; }

    private PeerAddress Address => new(Key.KeyId.Hash, new($"ws://{Name}"));

    public override void Enter()
    {
        IsUp = true;
        World.Listen(Name, this);
        Turn();
    }

    public override void Leave()
    {
        base.Leave();
        IsUp = false;
        foreach (var frames in _open) frames.Close("gone");
        foreach (var victim in World.All) if (victim.IsUp) victim.Tab.RemovePeer(Address);
    }

    protected override void Act()
    {
        var victim = World.All[Random.Next(World.All.Count)];
        if (!victim.IsUp) return;
        if (Random.Next(2) == 0)
        {
            victim.Tab.RemovePeer(Address);
            victim.Tab.AddPeer(Address);
        }
        else if (World.Connect(Name, victim.Address.Endpoint) is { } connected) _ = TalkAsync(connected, CallAsync);
    }

    public void Take(IFrameTransport frames) => _ = TalkAsync(frames, AnswerAsync);

    private async Task TalkAsync(IFrameTransport frames, Func<IFrameTransport, KeyAgreement, Task<SecureChannel?>> shakeHands)
    {
        _open.Enqueue(frames);
        if (_open.Count > 50) _open.Dequeue().Close("enough");
        try
        {
            var agreement = Random.Next(3) == 0 ? KeyAgreement.Original : KeyAgreement.Native;
            if (await shakeHands(frames, agreement).ConfigureAwait(false) is not { } channel) return;
            if (agreement == KeyAgreement.Native && Random.Next(3) > 0) await frames.SendAsync(channel.Seal(MuxCodec.Write(new MuxFrame.Hello(NodeInstance.Make(_secrets))))).ConfigureAwait(false);
            for (int i = Random.Next(6); i > 0; i--) await frames.SendAsync(channel.Seal(Spoilt(MuxCodec.Write(Anything()), 3))).ConfigureAwait(false);
        }
        catch (IOException)
        {
            // It was cut off.
        }
    }

    private async Task<SecureChannel?> CallAsync(IFrameTransport frames, KeyAgreement agreement)
    {
        if (Random.Next(12) == 0) return null;
        byte[] msg1 = Spoilt(Fields(new byte[HandshakeLimits.NonceBytes], Random.Next(3) == 0 ? Names() : JsonText.Write(new Literal.Array([agreement.Name]))));
        await frames.SendAsync(msg1).ConfigureAwait(false);
        if (await frames.ReceiveAsync().ConfigureAwait(false) is not { } msg2 || !FieldArray.TryRead(msg2, 4, out var theirs, out _, out _)) return null;
        byte[] t2 = Transcript.Extend(Transcript.Open(msg1), FieldArray.Write(theirs.AsSpan(0, 3)));
        if (Random.Next(8) == 0 || !agreement.Kem.TryEncapsulate(_secrets, theirs[2].Span, out byte[]? ciphertext, out byte[]? secret)) return null;
        if (Random.Next(12) == 0) ciphertext = new byte[ciphertext.Length];
        byte[] t3 = Transcript.Extend(t2, ciphertext);
        var keys = agreement.Derive(secret, t3);
        byte[] identity = Spoilt(Fields(AnyKey().Serialized, Random.Next(8) == 0 ? FitsAll : Key.Sign(Random.Next(8) == 0 ? t2 : t3))), box = new byte[identity.Length + CipherBox.Overhead];
        using (var cipher = CipherBox.Create(keys.Identity)) cipher.Seal(new byte[12], identity, box);
        await frames.SendAsync(Spoilt(Fields(ciphertext, box))).ConfigureAwait(false);
        return new(keys.ForInitiator);
    }

    private async Task<SecureChannel?> AnswerAsync(IFrameTransport frames, KeyAgreement agreement)
    {
        if (await frames.ReceiveAsync().ConfigureAwait(false) is not { } msg1 || Random.Next(8) == 0) return null;
        var own = agreement.Kem.Generate(_secrets);
        // It signs what is wrong, too.
        ReadOnlyMemory<byte>[] fields = [Key.PublicKey.Serialized, Random.Next(8) == 0 ? "x25519"u8.ToArray() : Encoding.UTF8.GetBytes(agreement.Name), Random.Next(8) == 0 ? new byte[own.PublicKey.Length] : own.PublicKey];
        byte[] t2 = Transcript.Extend(Transcript.Open(msg1), FieldArray.Write(fields));
        await frames.SendAsync(Spoilt(FieldArray.Write([.. fields, Key.Sign(t2)]))).ConfigureAwait(false);
        if (await frames.ReceiveAsync().ConfigureAwait(false) is not { } msg3 || !FieldArray.TryRead(msg3, 2, out var theirs, out _, out _)) return null;
        return agreement.Kem.TryDecapsulate(own, theirs[0].Span, out byte[]? secret) ? new(agreement.Derive(secret, Transcript.Extend(t2, theirs[0].Span)).ForResponder) : null;
    }

    // Mostly its own; else one that nobody knows how to use, that is too long, or under which one signature fits all.
    private PublicKey AnyKey() => Random.Next(12) switch
    {
        0 => new("none", Key.PublicKey.Key.Span),
        1 => new(Key.PublicKey.Suite, new byte[Limits.PublicKeyBytesMax]),
        2 => new(Key.PublicKey.Suite, FitsAll.AsSpan(0, 32)),
        _ => Key.PublicKey,
    };

    private static readonly byte[] FitsAll = [1, .. new byte[63]];

    private static byte[] Fields(params ReadOnlySpan<ReadOnlyMemory<byte>> fields) => FieldArray.Write(fields);

    private byte[] Names() => Random.Next(4) switch
    {
        0 => "[\"none\"]"u8.ToArray(),
        1 => "{}"u8.ToArray(),
        2 => JsonText.Write(new Literal.Array([.. Enumerable.Repeat((Literal)KeyAgreement.Native.Name, HandshakeLimits.KemNamesMax + 1)])),
        _ => "[1,"u8.ToArray(),
    };

    private MuxFrame Anything() => Random.Next(6) switch
    {
        0 => new MuxFrame.Accept(Team.Open.ToString()),
        1 => new MuxFrame.Interest(Team.Open.ToString()),
        2 => new MuxFrame.Interest("no object"),
        3 => new MuxFrame.Reject(Team.Open.ToString()),
        4 => new MuxFrame.Pong(1),
        _ => new MuxFrame.TopicData(Team.Open.ToString(), "{"u8.ToArray()),
    };

    // Mostly as it was; else with one thing wrong.
    private byte[] Spoilt(byte[] message, int outOf = 12)
    {
        switch (Random.Next(outOf * 2))
        {
            case 0: return message[..Random.Next(message.Length)];
            case 1: return [.. message, 0];
            case 2: return new byte[HandshakeLimits.MessageBytesMax + 1];
            case 3:
                byte[] changed = [.. message];
                changed[Random.Next(changed.Length)] ^= (byte)(1 << Random.Next(8));
                return changed;
            case 4: return Fields([.. Enumerable.Repeat<ReadOnlyMemory<byte>>(message, HandshakeLimits.FieldsMax + 1)]);
            default: return message;
        }
    }
}
