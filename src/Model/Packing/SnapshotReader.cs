using System.Runtime.InteropServices;

namespace Hhs.Model;

/// <summary>Reads the values that a <see cref="SnapshotWriter"/> wrote, in the same order.</summary>
/// <remarks>Arrays are returned as slices of the input. Each method throws <see cref="InvalidDataException"/> if the input is too short.</remarks>
internal sealed class SnapshotReader(ReadOnlyMemory<byte> bytes)
{
    private int _offset;

    public bool IsAtEnd => _offset == bytes.Length;

    public int ReadInt() => MemoryMarshal.Read<int>(Take(sizeof(int)).Span);

    public ReadOnlySpan<int> ReadInts() => MemoryMarshal.Cast<byte, int>(ReadBytes().Span);

    public ContentHash ReadHash() => ContentHash.FromDigest(Take(ContentHash.SizeBytes).Span);

    public string ReadString() => new(MemoryMarshal.Cast<byte, char>(ReadBytes().Span));

    public ReadOnlyMemory<byte> ReadBytes() => Take(ReadInt());

    private ReadOnlyMemory<byte> Take(int length)
    {
        if (length < 0 || length > bytes.Length - _offset) throw new InvalidDataException("the snapshot is incomplete");
        _offset += length;
        return bytes.Slice(_offset - length, length);
    }
}
