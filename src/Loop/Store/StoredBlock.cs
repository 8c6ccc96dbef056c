using System.Numerics;
using System.Runtime.InteropServices;

namespace Hhs.Loop;

/// <summary>A block of consecutive entries of one object: its place in the file, and the parts of it that are unpacked in memory.</summary>
/// <param name="first">The number of the first entry in the object's log.</param>
/// <param name="count">The number of entries.</param>
/// <param name="entryBytes">The sum of <see cref="LogEntry.Bytes"/>.</param>
/// <param name="checksum">The checksum of the encoded block.</param>
internal sealed class StoredBlock(int first, int count, long entryBytes, ulong checksum)
{
    public int First => first;

    public int Count => count;

    /// <summary>The number of the entry after the block.</summary>
    public int End => first + count;

    public long EntryBytes => entryBytes;

    public ulong Checksum => checksum;

    /// <summary>The ranges of the file that hold the encoded block, in ascending order. Empty until it is written.</summary>
    public Extent[] Extents { get; set; } = [];

    /// <summary>The encoded block, until a checkpoint has written it.</summary>
    public byte[]? Unwritten { get; set; }

    /// <summary>The length of the encoded block.</summary>
    public long Length => Unwritten?.Length ?? Extents.Sum(extent => extent.Length);

    /// <summary>Whether the block is damaged, and is being removed from its log.</summary>
    public bool IsLost { get; set; }

    /// <summary>Whether the block holds a snapshot instead of entries. See <see cref="SnapshotBlocks"/>.</summary>
    public bool IsSnapshot { get; init; }

    public BlockIndex? Index { get; set; }

    public ReadOnlyMemory<byte>[]? Payloads { get; set; }

    /// <summary>Computes a checksum. Each step can be inverted, so a change within one 64-bit word always changes the result.</summary>
    /// <remarks>WebAssembly has no instruction for a CRC or SHA-256, and the interpreter takes many times as long for them.</remarks>
    public static ulong ChecksumOf(ReadOnlySpan<byte> bytes)
    {
        const ulong oddFactor = 0x9E3779B97F4A7C15;
        ulong sum = (ulong)bytes.Length;
        foreach (ulong word in MemoryMarshal.Cast<byte, ulong>(bytes)) sum = BitOperations.RotateLeft((sum ^ word) * oddFactor, 29);
        foreach (byte last in bytes[^(bytes.Length % sizeof(ulong))..]) sum = (sum ^ last) * oddFactor;
        return sum;
    }
}
