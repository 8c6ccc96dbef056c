using Hhs.Actors.Transport;

namespace Hhs.Actors;

/// <summary>Counts the received bytes of one synced object that the object's actor has not processed yet. The count is used for back-pressure.</summary>
/// <remarks>
/// <para>A connection stops reading while too many received bytes are unprocessed. That limit is its receive window.
/// An actor that stops never processes its remaining messages, so this class reports their bytes as processed.
/// Otherwise each stopped actor would use up part of the window forever. The session and the object's actor use this class concurrently.</para>
/// <para>An entry from a peer passes the following buffers in order. A full buffer slows the sender down, or drops data that can be requested again.</para>
/// <list type="number">
/// <item>The receive window (transport.receive-window-bytes), until the object's actor has processed the entry. If full, the socket is not read.</item>
/// <item>The messages held while a passivated object is reactivated (objects.sleeping-bytes-max).
/// If full, messages are dropped, and the peer's next frontier announces the entries again.</item>
/// <item><c>PendingEntries</c>, until the entry is validated (sync.pending-entries-max and sync.pending-payload-bytes-max, with a quota for each peer).
/// If full, no more entries are requested. This also limits <c>EntryIntake</c> and the validated entries in <c>LocalObject</c>.</item>
/// <item><c>DeferredEntries</c> (sync.waiting-bytes-max and sync.waiting-bytes-of-all-max). If full, only the hashes are retained.</item>
/// <item><c>JournalActor</c> (journal.pending-bytes-max). If full, the object retries after a short delay.</item>
/// </list>
/// <para>When this node sends, a response pauses at sync.in-flight-bytes-per-peer-max.
/// A peer is disconnected if its send queue exceeds transport.send-queue-bytes-max.</para>
/// </remarks>
internal sealed class TopicCredit(IFrameConnection connection)
{
    private readonly Lock _lock = new();
    private int _bytes, _frames;
    private bool _isAbandoned;

    public void Add(int bytes, int frames = 1)
    {
        lock (_lock)
        {
            _bytes += bytes;
            _frames += frames;
        }
    }

    public void Release(int bytes, int frames = 1)
    {
        lock (_lock)
        {
            if (_isAbandoned) return;
            _bytes -= bytes;
            _frames -= frames;
        }
        connection.Consumed(bytes, frames);
    }

    /// <summary>
    /// Reports all unprocessed bytes to the connection as consumed, so that they no longer keep it from reading.
    /// Call it when the actor that received the bytes may never process them.
    /// </summary>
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
