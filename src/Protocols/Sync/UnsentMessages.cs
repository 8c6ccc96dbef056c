namespace Hhs.Protocols.Sync;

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
    public UnsentMessages Without(int bytes) => bytes >= Bytes ? default : new(Bytes - bytes, (int)Math.Ceiling((double)Count * (Bytes - bytes) / Bytes));

    // The estimated memory that a queued message uses beyond its content: its routing id, authentication tag and queue slots.
    // Without this overhead, a peer that never reads could pile up huge numbers of 5-byte responses within the byte limit.
    private const int MessageOverhead = 256;
}
