using System.Buffers;
using System.Runtime.InteropServices;

namespace Hhs.Model;

/// <summary>Writes the plaintext of a private object's local snapshot, for <see cref="SnapshotReader"/>.</summary>
/// <remarks>Only the same build on the same device reads a snapshot. So values keep their layout in memory, and an array is read in one step.</remarks>
internal sealed class SnapshotWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public void WriteInt(int value) => _bytes.Write(MemoryMarshal.AsBytes(new ReadOnlySpan<int>(in value)));

    public void WriteInts(ReadOnlySpan<int> values) => WriteBytes(MemoryMarshal.AsBytes(values));

    public void WriteHash(ContentHash hash) => _bytes.Write(hash.ToBytes());

    /// <summary>Writes UTF-16, which also keeps an unpaired surrogate.</summary>
    public void WriteString(string text) => WriteBytes(MemoryMarshal.AsBytes(text.AsSpan()));

    public void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        WriteInt(bytes.Length);
        _bytes.Write(bytes);
    }

    public byte[] ToArray() => _bytes.WrittenSpan.ToArray();
}
