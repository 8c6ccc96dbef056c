using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Hhs.Groups;

/// <summary>Writes the binary fields of entries, messages and stored records. Numbers are big-endian. <see cref="FieldReader"/> reads them.</summary>
internal sealed class FieldWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public int Length => _bytes.WrittenCount;

    public ReadOnlySpan<byte> Written => _bytes.WrittenSpan;

    public FieldWriter Byte(int value) => Fixed([(byte)value]);

    public FieldWriter Flag(bool value) => Byte(value ? 1 : 0);

    public FieldWriter Int(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(_bytes.GetSpan(sizeof(int)), value);
        _bytes.Advance(sizeof(int));
        return this;
    }

    public FieldWriter Long(long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(_bytes.GetSpan(sizeof(long)), value);
        _bytes.Advance(sizeof(long));
        return this;
    }

    public FieldWriter Hash(ContentHash hash)
    {
        hash.CopyTo(_bytes.GetSpan(ContentHash.SizeBytes));
        _bytes.Advance(ContentHash.SizeBytes);
        return this;
    }

    public FieldWriter KeyId(KeyId id) => Hash(id.Hash);

    public FieldWriter Key(PublicKey key) => Fixed(key.Key.Span);

    /// <summary>Writes bytes whose length the reader knows.</summary>
    public FieldWriter Fixed(ReadOnlySpan<byte> bytes)
    {
        // Without room for a signature after it, a large field would be copied again into a buffer of twice its size.
        bytes.CopyTo(_bytes.GetSpan(bytes.Length + SignatureCheck.Bytes));
        _bytes.Advance(bytes.Length);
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

    public byte[] ToArray() => _bytes.WrittenSpan.ToArray();
}
