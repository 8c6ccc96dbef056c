using Hhs.Actors.Transport;

namespace Hhs.Actors.Mesh;

/// <summary>Back-pressure credit of one topic: the bytes that its channel has received and not yet processed.</summary>
/// <remarks>
/// <para>A channel that stops never processes its remaining messages. This class returns their bytes to the connection.
/// Otherwise the receive window would shrink each time, until the connection stopped reading.
/// The session and the channel use this class concurrently.</para>
/// <para>An entry from a peer passes the following limits in order. A full stage slows the sender down, or drops data that can be requested again.</para>
/// <list type="number">
/// <item>The receive window (transport.receive-window-bytes), until the channel has processed the entry. If full, the socket is not read.</item>
/// <item>The messages held while a passivated object is reactivated (objects.sleeping-bytes-max).
/// If full, messages are dropped, and the peer's next frontier announces the entries again.</item>
/// <item><c>PendingEntries</c>, until the entry is validated (sync.pending-entries-max and sync.pending-payload-bytes-max, with a share for
/// each peer). If full, no more entries are requested.
/// This also limits <c>EntryIntake</c> and the entries that <c>LocalObject</c> has admitted.</item>
/// <item><c>DeferredEntries</c> (sync.waiting-bytes-max and sync.waiting-bytes-of-all-max). If full, only the hashes are retained.</item>
/// <item><c>JournalActor</c> (journal.pending-bytes-max). If full, the object retries after a short delay.</item>
/// </list>
/// <para>In the other direction, a response pauses at sync.in-flight-bytes-per-peer-max.
/// A peer is disconnected if its send queue exceeds transport.send-queue-bytes-max.</para>
/// </remarks>
internal sealed class TopicCredit(IFrameConnection connection)
{
    private readonly Lock _lock = new();
    private int _bytes, _frames;
    private bool _isAbandoned;

    public void Add(int bytes)
    {
        lock (_lock)
        {
            _bytes += bytes;
            _frames++;
        }
    }

    public void Release(int bytes)
    {
        lock (_lock)
        {
            if (_isAbandoned) return;
            _bytes -= bytes;
            _frames--;
        }
        connection.Consumed(bytes);
    }

    /// <summary>Stops waiting for the channel, and returns all unprocessed bytes to the connection's receive window.</summary>
    public void Abandon()
    {
        lock (_lock)
        {
            if (_isAbandoned) return;
            _isAbandoned = true;
        }
        connection.Consumed(_bytes, _frames);
    }
}
