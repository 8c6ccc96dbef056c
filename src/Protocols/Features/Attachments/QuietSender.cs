using Hhs.Model;
using Hhs.Protocols.Channel;
using Hhs.Protocols.Mux;

namespace Hhs.Protocols.Session;

/// <summary>Send window of the quiet topics of one session: keeps their messages back, so that all others find a short queue.</summary>
/// <remarks>
/// A ping follows each message, and its pong says that the message has arrived. So the window also covers what kernels, browsers, proxies and relays
/// hoard, which no socket option does. It is 64 KiB more than has arrived in one and a half of the shortest round trips: enough to fill a long, fast line.
/// Topics take turns, so that a preview does not wait for a film. Source: docs/protocol/quiet-topics.md#small-changes-first.
/// </remarks>
internal sealed class QuietSender(PeerSession session)
{
    private readonly OrderedDictionary<string, Queue<Unsealed>> _waiting = new(StringComparer.Ordinal);   // in the order of their turns
    private readonly Queue<(ulong Ping, int Bytes, TimeSpan At)> _underWay = new();
    private readonly Queue<(int Bytes, TimeSpan At)> _arrived = new();
    private long _waitingBytes, _underWayBytes, _arrivedBytes;
    private ulong _ping = PingsFrom;

    /// <summary>The shortest round trip so far; null before the first.</summary>
    public TimeSpan? RoundTrip { get; private set; }

    public void Measured(TimeSpan roundTrip)
    {
        if (RoundTrip is null || roundTrip < RoundTrip) RoundTrip = roundTrip;
    }

    /// <summary>Sends a frame in its turn; see <see cref="SecureLink.SendInPlace"/>.</summary>
    public void Send(string topic, byte[] frame, int messageBytes, object? from, TimeSpan now)
    {
        if (!_waiting.TryGetValue(topic, out var frames)) _waiting.Add(topic, frames = new());
        frames.Enqueue(new(frame, messageBytes, from));
        _waitingBytes += CostOf(frame.Length);
        if (_waitingBytes > WaitingBytesMax) session.Close(new(RejectCode.OverLimit, "the peer does not read what it asks for"), isFault: true);
        else SendNext(now);
    }

    /// <summary>A pong has come; false if it answers the keep-alive.</summary>
    public bool TryAnswered(ulong ping, TimeSpan now)
    {
        if (ping < PingsFrom) return false;
        while (_underWay.TryPeek(out var sent) && sent.Ping <= ping)
        {
            _underWay.Dequeue();
            _arrived.Enqueue((sent.Bytes, now));
            (_underWayBytes, _arrivedBytes) = (_underWayBytes - sent.Bytes, _arrivedBytes + sent.Bytes);
            Measured(now - sent.At);
        }
        while (_arrived.TryPeek(out var old) && (now - old.At > RoundTrip * 1.5 || _arrivedBytes > ArrivedBytesMax))
            _arrivedBytes -= _arrived.Dequeue().Bytes;
        SendNext(now);
        return true;
    }

    /// <summary>The peer takes part in the topic no more.</summary>
    public void Drop(string topic)
    {
        if (!_waiting.Remove(topic, out var frames)) return;
        foreach (var (frame, messageBytes, from) in frames)
        {
            _waitingBytes -= CostOf(frame.Length);
            // The sender counts a message until it has left, also when the peer comes back, and would send no more. So the last ping leaves in its place.
            byte[] ping = MuxCodec.Write(new MuxFrame.Ping(_ping));
            Array.Resize(ref ping, ping.Length + SecureChannel.Overhead);
            session.SendInPlace(ping, messageBytes, from);
        }
    }

    private void SendNext(TimeSpan now)
    {
        while (_waiting.Count > 0 && _underWayBytes <= WindowBytesMin + _arrivedBytes)
        {
            var (topic, frames) = _waiting.GetAt(0);
            var (frame, messageBytes, from) = frames.Dequeue();
            _waiting.RemoveAt(0);
            if (frames.Count > 0) _waiting.Add(topic, frames);
            int cost = CostOf(frame.Length);
            (_waitingBytes, _underWayBytes) = (_waitingBytes - cost, _underWayBytes + cost);
            _underWay.Enqueue((++_ping, cost, now));
            session.SendInPlace(frame, messageBytes, from);
            session.Send(new MuxFrame.Ping(_ping));
        }
    }

    private readonly record struct Unsealed(byte[] Frame, int MessageBytes, object? From);

    // Else empty frames would be free, and without limit.
    private static int CostOf(int frameBytes) => frameBytes + 256;

    private const int WindowBytesMin = 64 << 10;
    private const int ArrivedBytesMax = 4 << 20;
    private const int WaitingBytesMax = 64 << 20;
    private const ulong PingsFrom = 1UL << 63;
}
