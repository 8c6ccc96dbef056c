using Hhs.Model;
using Hhs.Protocols.Channel;
using Hhs.Protocols.Mux;

namespace Hhs.Protocols.Session;

/// <summary>Send window for the attachments of one session. It throttles them, so that messages of other objects do not wait in a long queue.</summary>
/// <remarks>
/// Each message is followed by a ping, whose pong acknowledges the message. The window therefore also covers the buffers of kernels, browsers, proxies
/// and relays, which no socket option can limit. Its size is 64 KiB plus the bytes acknowledged within 1.5 times the shortest round trip,
/// which is enough to fill a fast connection with high latency. Topics are served round-robin, so that a preview does not wait for a video.
/// Source: docs/protocol/quiet-topics.md#small-changes-first.
/// </remarks>
internal sealed class AttachmentSender(PeerSession session)
{
    private readonly OrderedDictionary<string, Queue<QueuedFrame>> _waiting = new(StringComparer.Ordinal);   // The topics are in round-robin order.
    private readonly Queue<(ulong Ping, int Bytes, TimeSpan At)> _inFlight = new();
    private readonly Queue<(int Bytes, TimeSpan At)> _acknowledged = new();
    private long _waitingBytes, _inFlightBytes, _acknowledgedBytes;
    private ulong _ping = FirstPingNumber;

    /// <summary>The shortest round trip so far, or null before the first measurement.</summary>
    public TimeSpan? RoundTrip { get; private set; }

    public void OnRoundTrip(TimeSpan roundTrip)
    {
        if (RoundTrip is null || roundTrip < RoundTrip) RoundTrip = roundTrip;
    }

    /// <summary>
    /// Queues a frame, and sends it with <see cref="SecureLink.SendInPlace"/> when the window allows. Closes the session if the queue overflows.
    /// </summary>
    public void Send(string topic, byte[] frame, int messageBytes, object? from, TimeSpan now)
    {
        if (!_waiting.TryGetValue(topic, out var frames)) _waiting.Add(topic, frames = new());
        frames.Enqueue(new(frame, messageBytes, from));
        _waitingBytes += CostOf(frame.Length);
        if (_waitingBytes > WaitingBytesMax) session.Close(new(RejectCode.OverLimit, "the peer does not read the data it requested"), isFault: true);
        else SendNext(now);
    }

    /// <summary>Handles a pong as an acknowledgement, and sends more frames. Returns false if the pong answers a keep-alive ping instead.</summary>
    public bool TryAcknowledge(ulong ping, TimeSpan now)
    {
        if (ping < FirstPingNumber) return false;
        while (_inFlight.TryPeek(out var sent) && sent.Ping <= ping)
        {
            _inFlight.Dequeue();
            _acknowledged.Enqueue((sent.Bytes, now));
            (_inFlightBytes, _acknowledgedBytes) = (_inFlightBytes - sent.Bytes, _acknowledgedBytes + sent.Bytes);
            OnRoundTrip(now - sent.At);
        }
        while (_acknowledged.TryPeek(out var old) && (now - old.At > RoundTrip * 1.5 || _acknowledgedBytes > AcknowledgedBytesMax))
            _acknowledgedBytes -= _acknowledged.Dequeue().Bytes;
        SendNext(now);
        return true;
    }

    /// <summary>Discards the queued frames of a topic that the peer has left.</summary>
    public void Drop(string topic)
    {
        if (!_waiting.Remove(topic, out var frames)) return;
        foreach (var (frame, messageBytes, from) in frames)
        {
            _waitingBytes -= CostOf(frame.Length);
            // The sync machine counts a message as in flight until it is written, even if the peer rejoins, and would stop sending.
            // So a repeated ping is sent in place of the message, and reports the message's bytes as written.
            byte[] ping = MuxCodec.Write(new MuxFrame.Ping(_ping));
            Array.Resize(ref ping, ping.Length + SecureChannel.Overhead);
            session.SendInPlace(ping, messageBytes, from);
        }
    }

    private void SendNext(TimeSpan now)
    {
        while (_waiting.Count > 0 && _inFlightBytes <= WindowBytesMin + _acknowledgedBytes)
        {
            var (topic, frames) = _waiting.GetAt(0);
            var (frame, messageBytes, from) = frames.Dequeue();
            _waiting.RemoveAt(0);
            if (frames.Count > 0) _waiting.Add(topic, frames);
            int cost = CostOf(frame.Length);
            (_waitingBytes, _inFlightBytes) = (_waitingBytes - cost, _inFlightBytes + cost);
            _inFlight.Enqueue((++_ping, cost, now));
            session.SendInPlace(frame, messageBytes, from);
            session.Send(new MuxFrame.Ping(_ping));
        }
    }

    private readonly record struct QueuedFrame(byte[] Frame, int MessageBytes, object? From);

    // Adds a fixed overhead, because otherwise an unlimited number of empty frames could be queued.
    private static int CostOf(int frameBytes) => frameBytes + 256;

    private const int WindowBytesMin = 64 << 10;
    private const int AcknowledgedBytesMax = 4 << 20;
    private const int WaitingBytesMax = 64 << 20;
    private const ulong FirstPingNumber = 1UL << 63;
}
