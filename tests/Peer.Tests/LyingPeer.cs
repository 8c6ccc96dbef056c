using System.Threading.Channels;
using Hhs.Actors.Mesh;
using Hhs.Loop;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer.Tests;

/// <summary>A peer that a tab dials, in memory: keeps to the protocol, and shows entries that it has made up.</summary>
/// <param name="object">What it has: the create entry first.</param>
/// <param name="lie">Makes the next entry up, and the name that it goes by.</param>
internal sealed class LyingPeer(Entry @object, Func<int, (ContentHash Name, Header Header, Literal Payload)> lie)
{
    private int _lies;

    public SecretKey Identity { get; init; } = SecretKey.Generate(SystemRandom.Instance);

    /// <summary>The role that the tab's connection gives this peer.</summary>
    public PeerRole Role { get; init; }

    /// <summary>The version in its hello.</summary>
    public byte Version { get; init; } = MuxFrame.Hello.CurrentVersion;

    public PeerAddress Address => new(Identity.KeyId.Hash, new("ws://127.0.0.1:1"));

    /// <summary>Lies told.</summary>
    public int Lies => Volatile.Read(ref _lies);

    /// <summary>For a tab to connect by, wherever it wants to.</summary>
    public Task<IFrameTransport> ConnectAsync(Uri address)
    {
        var (theirs, ours) = MemoryFrames.Pair();
        theirs.RemoteRole = Role;
        _ = TalkAsync(ours);
        return Task.FromResult<IFrameTransport>(theirs);
    }

    private async Task TalkAsync(MemoryFrames frames)
    {
        var machine = new ResponderHandshake(new(Identity, [KeyAgreement.Native]), SystemRandom.Instance);
        var step = machine.Start();
        HandshakeEffect.Establish? established;
        while ((established = step.Effects.OfType<HandshakeEffect.Establish>().SingleOrDefault()) is null)
        {
            foreach (var send in step.Effects.OfType<HandshakeEffect.SendFrame>()) await frames.SendAsync(send.Bytes);
            if (await frames.ReceiveAsync() is not { } frame) return;
            step = machine.Advance(step.Next, new HandshakeInput.FrameArrived(frame));
        }
        var channel = new SecureChannel(established.Keys);
        Task Say(MuxFrame frame) => frames.SendAsync(channel.Seal(MuxCodec.Write(frame)));
        Task Tell(SyncMessage message)
        {
            var buffer = new JsonBuffer();
            message.Write(buffer);
            return Say(new MuxFrame.TopicData(@object.Hash.ToString(), buffer.Written.ToArray()));
        }

        await Say(new MuxFrame.Hello(NodeInstance.Make(SystemRandom.Instance)) { Version = Version });
        var (name, header, payload) = lie(0);
        while (await frames.ReceiveAsync() is { } frame)
        {
            Assert.True(channel.TryOpenInPlace(frame, out var text, out _));
            switch (MuxCodec.Read(text))
            {
                case MuxFrame.Interest(var topic): await Say(new MuxFrame.Accept(topic)); break;
                case MuxFrame.Ping(var number): await Say(new MuxFrame.Pong(number)); break;
                case MuxFrame.TopicData(_, var data) when SyncMessage.TryDecode(data.Span, out var message, out _):
                    switch (message)
                    {
                        case SyncMessage.InitRequest:
                            await Tell(new SyncMessage.InitResponse(@object.Hash, @object.Payload));
                            await Tell(new SyncMessage.NewFrontier(@object.Hash, Position.Of([name])));
                            break;
                        case SyncMessage.HeaderRequest ask:
                            await Tell(new SyncMessage.HeaderResponseMeta(ask.RequestId, 1, Complete: true, PayloadCount: 1));
                            await Tell(new SyncMessage.HeaderBatch(ask.RequestId, 0, [new(name, header)]));
                            await Tell(new SyncMessage.PayloadResponseMeta(ask.RequestId, 1));
                            await Tell(new SyncMessage.PayloadMsg(ask.RequestId, 0, name, payload));
                            (name, header, payload) = lie(Interlocked.Increment(ref _lies));
                            await Tell(new SyncMessage.NewFrontier(@object.Hash, Position.Of([name])));
                            break;
                    }
                    break;
            }
        }
    }
}

/// <summary>One end of a connection in memory.</summary>
internal sealed class MemoryFrames(ChannelReader<byte[]> incoming, ChannelWriter<byte[]> outgoing) : IFrameTransport
{
    public PeerRole RemoteRole { get; set; }

    public static (MemoryFrames One, MemoryFrames Other) Pair()
    {
        Channel<byte[]> there = Channel.CreateUnbounded<byte[]>(), back = Channel.CreateUnbounded<byte[]>();
        return (new(back.Reader, there.Writer), new(there.Reader, back.Writer));
    }

    public Task SendAsync(ReadOnlyMemory<byte> frame)
    {
        outgoing.TryWrite(frame.ToArray());
        return Task.CompletedTask;
    }

    public async Task<byte[]?> ReceiveAsync() => await incoming.WaitToReadAsync() && incoming.TryRead(out byte[]? frame) ? frame : null;

    public void Close(string why) => outgoing.TryComplete();
}
