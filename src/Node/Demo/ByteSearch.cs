using System.Runtime.InteropServices;

namespace Hhs.Node.Demo;

/// <summary>Searches data for any 16 consecutive bytes of the given files, which must contain random bytes.</summary>
/// <remarks>
/// Any 16 consecutive bytes contain an aligned 8-byte block. The search looks up these blocks in an index, and then compares the surrounding bytes.
/// </remarks>
internal sealed class ByteSearch
{
    private readonly Dictionary<ulong, (byte[] File, int At)> _blocks = [];
    private readonly HashSet<byte[]> _found = [];

    public ByteSearch(IReadOnlyList<byte[]> files)
    {
        _blocks.EnsureCapacity(files.Sum(file => file.Length / Block));
        foreach (byte[] file in files)
        {
            for (int at = 0; at + Block <= file.Length; at += Block) _blocks[MemoryMarshal.Read<ulong>(file.AsSpan(at))] = (file, at);
        }
    }

    public bool HasFound(byte[] file) => _found.Contains(file);

    public void Scan(ReadOnlySpan<byte> bytes)
    {
        for (int at = 0; at + Block <= bytes.Length; at++)
        {
            if (!_blocks.TryGetValue(MemoryMarshal.Read<ulong>(bytes[at..]), out var block) || HasFound(block.File)) continue;
            int before = 0;
            while (before < Math.Min(at, block.At) && bytes[at - before - 1] == block.File[block.At - before - 1]) before++;
            if (before + bytes[at..].CommonPrefixLength(block.File.AsSpan(block.At)) >= 2 * Block) _found.Add(block.File);
        }
    }

    private const int Block = sizeof(ulong);
}
