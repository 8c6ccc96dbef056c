using System.Text;
using System.Text.Json;
using System.Threading.Channels;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Originals;

/// <summary>A connection to an original that has one set: it answers with the frames of a session that was recorded with a real one.</summary>
/// <param name="own">Who it is.</param>
/// <param name="taken">Told of each entry that it is sent.</param>
/// <remarks>Only the ids of our requests are put in. Source: tests/Vectors/README.md, captured_ours_pulls.json.</remarks>
internal sealed class RecordedOriginal(SecretKey own, ChannelWriter<ContentHash> taken) : IFrameTransport
{
    private static readonly (bool IsOurs, byte[] Bytes)[] Recorded = Read();
    private readonly Channel<byte[]> _sent = Channel.CreateUnbounded<byte[]>();
    private readonly ResponderHandshake _handshake = new(new(own, [KeyAgreement.Original]), SystemRandom.Instance);
    private HandshakeState _state = new HandshakeState.AwaitingMsg1();
    private SecureChannel? _channel;
    private bool _isOpen, _hasAsked;

    /// <summary>The set that it has; whoever asks for another one first is hung up on.</summary>
    public static string Topic { get; } = ((MuxFrame.Interest)MuxCodec.Read(Recorded[0].Bytes)).Topic;

    /// <summary>What our side wrote then: whoever writes the same on the same version makes the same entries.</summary>
    public static IReadOnlyList<ContentHash> Written { get; } = [.. Recorded.Where(f => f.IsOurs).Select(f => Message(MuxCodec.Read(f.Bytes))).OfType<SyncMessage.PayloadMsg>().Select(m => m.Hash)];

    public Task SendAsync(ReadOnlyMemory<byte> frame)
    {
        if (_channel is null) Carry(_handshake.Advance(_state, new HandshakeInput.FrameArrived(frame.ToArray())));
        else if (_channel.TryOpenInPlace(frame.ToArray(), out var message, out _)) Answer(MuxCodec.Read(message));
        return Task.CompletedTask;
    }

    public async Task<byte[]?> ReceiveAsync() => await _sent.Reader.WaitToReadAsync() ? await _sent.Reader.ReadAsync() : null;

    public void Close(string why) => _sent.Writer.TryComplete();

    private void Carry(HandshakeStep step)
    {
        _state = step.Next;
        foreach (var effect in step.Effects)
        {
            if (effect is HandshakeEffect.SendFrame(var bytes)) _sent.Writer.TryWrite(bytes.ToArray());
            else if (effect is HandshakeEffect.Establish(_, var keys)) _channel = new(keys);
        }
    }

    private void Answer(MuxFrame frame)
    {
        switch (frame)
        {
            case MuxFrame.Interest(var topic) when topic == Topic:
                _isOpen = true;
                Replay(0);
                break;
            case MuxFrame.Interest(var topic):
                Send(MuxCodec.Write(new MuxFrame.Reject(topic)));
                if (!_isOpen) Close("the topic was rejected");
                return;
        }
        switch (Message(frame))
        {
            case SyncMessage.InitRequest: Replay(IndexOf<SyncMessage.InitRequest>()); break;
            case SyncMessage.HeaderRequest request:
                int asked = IndexOf<SyncMessage.HeaderRequest>();
                Replay(asked, ((SyncMessage.HeaderRequest)Message(MuxCodec.Read(Recorded[asked].Bytes))!).RequestId, request.RequestId);
                break;
            case SyncMessage.NewFrontier told when told.Frontier.Contains(Written[^1]) && !_hasAsked:
                _hasAsked = true;
                Replay(Array.FindLastIndex(Recorded, f => f.IsOurs && Message(MuxCodec.Read(f.Bytes)) is SyncMessage.NewFrontier));
                break;
            case SyncMessage.PayloadMsg payload: taken.TryWrite(payload.Hash); break;
        }
    }

    /// <summary>Sends what the original sent after one of our frames.</summary>
    private void Replay(int after, string id = "", string now = "")
    {
        foreach (var (_, bytes) in Recorded.Skip(after + 1).TakeWhile(f => !f.IsOurs))
            Send(id.Length == 0 ? bytes : Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(bytes).Replace(id, now, StringComparison.Ordinal)));
    }

    private void Send(byte[] message) => _sent.Writer.TryWrite(_channel!.Seal(message));

    private static int IndexOf<T>() => Array.FindIndex(Recorded, f => f.IsOurs && Message(MuxCodec.Read(f.Bytes)) is T);

    private static SyncMessage? Message(MuxFrame frame) => frame is MuxFrame.TopicData(_, var payload) && SyncMessage.TryDecode(payload.Span, out var message, out _) ? message : null;

    private static (bool, byte[])[] Read()
    {
        using var json = JsonDocument.Parse(File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Vectors", "captured_ours_pulls.json")));
        return [.. json.RootElement.GetProperty("frames").EnumerateArray().Select(f => (f.GetProperty("from").GetString() == "ours", Convert.FromHexString(f.GetProperty("hex").GetString()!)))];
    }
}
