namespace Hhs.Protocols;

/// <summary>Throttles the attachment data that one session sends, so that messages of other objects do not wait behind it in a long queue.</summary>
/// <remarks>
/// <para>A ping follows each message, and the pong acknowledges the message.
/// Only a limited number of bytes (the window) may be unacknowledged.
/// Unlike a socket option, this also limits the data in the buffers of kernels, browsers, proxies and relays.</para>
/// <para>The window grows with the throughput, so that it can fill a fast connection with high latency.
/// It is 64 KiB plus the recently acknowledged bytes. "Recently" means within 1.5 times the shortest round trip.</para>
/// <para>Attachments take turns, so that a preview does not wait for a video. Source: docs/protocol/quiet-topics.md#small-changes-first.</para>
/// </remarks>
internal sealed class AttachmentSender(PeerSession session)
{
    // The queued frames of each attachment. The attachments take turns: the first one sends a frame, and then moves to the end.
    private readonly OrderedDictionary<string, Queue<QueuedFrame>> _waiting = new(StringComparer.Ordinal);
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
    /// Queues a frame of an attachment. The frame is sent with <see cref="SecureLink.SendInPlace"/> once few enough bytes are
    /// unacknowledged. Closes the session if the queue overflows.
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

    /// <summary>Discards the queued frames of an attachment that the peer or this node has stopped syncing.</summary>
    public void Drop(string topic)
    {
        if (!_waiting.Remove(topic, out var frames)) return;
        foreach (var (frame, messageBytes, from) in frames)
        {
            _waitingBytes -= CostOf(frame.Length);
            // The sync state machine counts each message as in flight until it is reported as sent, even after the peer rejoins.
            // Discarded messages would stay in flight forever, and the machine would stop sending.
            // So send a small ping in place of each one, and report the ping with the size of the discarded message.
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

    // Returns the bytes that a frame counts for against the limits.
    // A fixed overhead is added, because otherwise an unlimited number of empty frames could be queued.
    private static int CostOf(int frameBytes) => frameBytes + 256;

    private const int WindowBytesMin = 64 << 10;
    private const int AcknowledgedBytesMax = 4 << 20;
    private const int WaitingBytesMax = 64 << 20;
    private const ulong FirstPingNumber = 1UL << 63;
}
