using Hhs.Protocols;

namespace Hhs.Cluster;

/// <summary>Recognizes a logged-in device's confirmation of a recent push, which is an announcement of the pushed heads.</summary>
/// <remarks>That message asks for nothing and names no new entry, so it can wait for those of the other devices.</remarks>
internal sealed class PushConfirmations
{
    private readonly Queue<byte[]> _expected = [];

    /// <summary>Returns the bytes that confirm an object's message, or null if the message pushes no entries.</summary>
    public static byte[]? Of(ReadOnlyMemory<byte> message)
    {
        if (!EntriesMessage.IsAnnouncement(message.Span) || !EntriesMessage.HasEntries(message)) return null;
        if (!EntriesMessage.TryOpen(message, out var push, out _) || push.ReadOwnFrontier() is not { } heads) return null;
        return EntriesWriter.EncodeAnnouncement(heads, []);
    }

    public void Expect(byte[] confirmation)
    {
        if (_expected.Count == ExpectedMax) _expected.Dequeue();
        _expected.Enqueue(confirmation);
    }

    public bool Contains(ReadOnlyMemory<byte> message) => _expected.Any(expected => message.Span.SequenceEqual(expected));

    private const int ExpectedMax = 4;   // A slow device confirms one push while the next ones are on their way.
}
