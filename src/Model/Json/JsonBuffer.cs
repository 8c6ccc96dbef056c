using System.Buffers.Text;
using System.Text;

namespace Hhs.Model.Json;

/// <summary>A growable byte buffer for writing JSON. Frequent writers can clear and reuse one instance.</summary>
public sealed class JsonBuffer
{
    private byte[] _bytes = new byte[512];

    /// <summary>Number of bytes written.</summary>
    public int Length { get; private set; }

    /// <summary>The bytes written so far. The span is valid until the next write.</summary>
    public ReadOnlySpan<byte> Written => _bytes.AsSpan(0, Length);

    /// <summary>The bytes written so far. The memory is valid until the next write.</summary>
    public ReadOnlyMemory<byte> WrittenMemory => _bytes.AsMemory(0, Length);

    /// <summary>Empties the buffer. If the buffer has grown beyond 1 MiB, its memory is released too.</summary>
    public void Clear()
    {
        Length = 0;
        if (_bytes.Length > RetainedBytesMax) _bytes = new byte[512];
    }

    /// <summary>Returns a span with space for at least <paramref name="bytes"/> more bytes. Call <see cref="Advance"/> after writing to it.</summary>
    public Span<byte> Room(int bytes)
    {
        if (_bytes.Length - Length < bytes) Array.Resize(ref _bytes, Math.Max(_bytes.Length * 2, Length + bytes));
        return _bytes.AsSpan(Length);
    }

    /// <summary>Marks bytes that were written to the span from <see cref="Room"/> as part of the content.</summary>
    public void Advance(int bytes) => Length += bytes;

    /// <summary>Writes one byte.</summary>
    public void Add(byte value)
    {
        Room(1)[0] = value;
        Length++;
    }

    /// <summary>Writes the bytes unchanged.</summary>
    public void Add(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Room(bytes.Length));
        Length += bytes.Length;
    }

    /// <summary>Writes the text as UTF-8. A lone surrogate becomes U+FFFD (EF BF BD).</summary>
    public void AddUtf8(ReadOnlySpan<char> text)
    {
        // For a long text, count the exact UTF-8 bytes. Reserving the worst case of three bytes per character would waste much memory.
        int bytes = text.Length < JsonText.LongString ? Encoding.UTF8.GetMaxByteCount(text.Length) : Encoding.UTF8.GetByteCount(text) + SpareBytes;
        Length += Encoding.UTF8.GetBytes(text, Room(bytes));
    }

    /// <summary>Writes bytes as Base64.</summary>
    internal void AddBase64(ReadOnlySpan<byte> bytes)
    {
        Base64.EncodeToUtf8(bytes, Room(Base64.GetMaxEncodedToUtf8Length(bytes.Length) + SpareAfterBase64), out _, out int written);
        Length += written;
    }

    private const int SpareAfterBase64 = 64;   // Extra capacity, so that a few bytes after long Base64 data do not double the buffer.
    private const int SpareBytes = 1_024;   // Extra capacity, so that a few bytes after a long text do not double the buffer.
    private const int RetainedBytesMax = 1 << 20;
}
