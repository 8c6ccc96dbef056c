using Hhs.Actors.Transport;

namespace Hhs.Actors.Mesh;

/// <summary>Back-pressure credit of one topic: bytes that its channel was given and has not processed.</summary>
/// <remarks>
/// A channel that ends takes unprocessed messages with it. They are given back to the connection here, or its receive
/// window would shrink with each such end until nothing is read any more. Used by session and channel at once.
/// <para>A peer's entry passes these bounds in turn; a full one slows the sender down, or drops what can be asked for again.
/// The receive window (transport.receive-window-bytes), until the channel has dealt with it: the socket is not read.
/// HeldMessages, while an object wakes (objects.sleeping-bytes-max): messages are dropped, and the next frontier says them again.
/// PendingEntries, until the verdict (sync.pending-entries-max, sync.pending-payload-bytes-max, a share for each peer): no more is asked for. That also
/// bounds EntryIntake and what LocalObject has admitted.
/// DeferredEntries (sync.waiting-bytes-max, sync.waiting-bytes-of-all-max): only names are kept.
/// JournalActor (journal.pending-bytes-max): the object tries again a little later.
/// Outward, an answer pauses at sync.in-flight-bytes-per-peer-max, and a peer that lets transport.send-queue-bytes-max pile up is disconnected.</para>
/// </remarks>
internal sealed class TopicCredit(IFrameConnection connection)
{
    private readonly Lock _lock = new();
    private int _bytes, _frames;
    private bool _over;

    public void Passed(int bytes)
    {
        lock (_lock)
        {
            _bytes += bytes;
            _frames++;
        }
    }

    public void Processed(int bytes)
    {
        lock (_lock)
        {
            if (_over) return;
            _bytes -= bytes;
            _frames--;
        }
        connection.Consumed(bytes);
    }

    /// <summary>The channel is not waited for any more.</summary>
    public void Abandon()
    {
        lock (_lock)
        {
            if (_over) return;
            _over = true;
        }
        connection.Consumed(_bytes, _frames);
    }
}
