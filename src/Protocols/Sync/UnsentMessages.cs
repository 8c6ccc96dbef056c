namespace Hhs.Protocols;

/// <summary>Counts the messages to a peer that have not been written to its socket yet.</summary>
/// <param name="Bytes">The total length of the messages.</param>
/// <param name="Count">The number of messages. It is estimated from their average length, because the session reports only bytes.</param>
internal readonly record struct UnsentMessages(int Bytes, int Count)
{
    /// <summary>The estimated memory use in bytes, including an overhead for each message.</summary>
    public int Size => Bytes + (Count * MessageOverhead);

    public UnsentMessages With(int bytes) => new(Bytes + bytes, Count + 1);

    /// <summary>
    /// Returns the counts after <paramref name="bytes"/> were written to the socket.
    /// The result stops at zero, because the written bytes may include older messages that this counter does not track.
    /// </summary>
    public UnsentMessages Without(int bytes)
    {
        if (bytes >= Bytes) return default;
        if (bytes == 0) return this;
        int estimate = (int)Math.Ceiling((double)Count * (Bytes - bytes) / Bytes);
        // A report covers at least one message. Rounding up alone would keep the overhead of each message that is smaller than the average.
        int count = Math.Min(estimate, Count - 1);
        return new(Bytes - bytes, Math.Max(1, count));
    }

    // The estimated memory that a queued message uses beyond its content: its routing id, authentication tag and queue slots.
    // Without this overhead, a peer that never reads could pile up huge numbers of 5-byte responses within the byte limit.
    private const int MessageOverhead = 256;
}
