using System.Buffers.Binary;
using System.Text;

namespace Hhs.Groups;

/// <summary>Writes the binary fields of entries, messages and stored records. Numbers are big-endian. <see cref="FieldReader"/> reads them.</summary>
internal sealed class FieldWriter
{
    private byte[] _bytes = new byte[256];

    public int Length { get; private set; }

    public ReadOnlySpan<byte> Written => new(_bytes, 0, Length);

    public FieldWriter Byte(int value)
    {
        Take(1)[0] = (byte)value;
        return this;
    }

    public FieldWriter Flag(bool value) => Byte(value ? 1 : 0);

    public FieldWriter Int(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(Take(sizeof(int)), value);
        return this;
    }

    public FieldWriter Long(long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(Take(sizeof(long)), value);
        return this;
    }

    public FieldWriter Hash(ContentHash hash)
    {
        hash.CopyTo(Take(ContentHash.SizeBytes));
        return this;
    }

    public FieldWriter KeyId(KeyId id) => Hash(id.Hash);

    public FieldWriter Key(PublicKey key) => Fixed(key.Key.Span);

    /// <summary>Writes bytes whose length the reader knows.</summary>
    public FieldWriter Fixed(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Take(bytes.Length));
        return this;
    }

    /// <summary>Writes a short ASCII text without its length.</summary>
    public FieldWriter Ascii(string text)
    {
        var to = Take(text.Length);
        for (int at = 0; at < text.Length; at++) to[at] = (byte)text[at];
        return this;
    }

    /// <summary>Writes a length, and then the bytes.</summary>
    public FieldWriter Bytes(ReadOnlySpan<byte> bytes) => Int(bytes.Length).Fixed(bytes);

    public FieldWriter Text(string text) => Bytes(Encoding.UTF8.GetBytes(text));

    /// <summary>Writes a count, and then each item.</summary>
    public FieldWriter List<T>(IReadOnlyCollection<T> items, Action<T> write)
    {
        Int(items.Count);
        foreach (var item in items) write(item);
        return this;
    }

    public byte[] ToArray() => Written.ToArray();

    private Span<byte> Take(int count)
    {
        // Without room for a signature after it, a large field would be copied again into a buffer of twice its size.
        if (count > _bytes.Length - Length) Array.Resize(ref _bytes, Math.Max(2 * _bytes.Length, Length + count + SignatureCheck.Bytes));
        Length += count;
        return new(_bytes, Length - count, count);
    }
}
