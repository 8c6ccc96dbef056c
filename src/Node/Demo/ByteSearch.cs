using System.Runtime.InteropServices;

namespace Hhs.Node.Demo;

/// <summary>
/// Detects whether some data contains a fragment of one of the given files, at least 16 bytes long.
/// The files must consist of random bytes, so that nothing matches by chance.
/// </summary>
/// <remarks>
/// Every 16-byte fragment of a file includes an 8-byte block at an offset that is a multiple of 8. So only those blocks are indexed.
/// When a block matches, the bytes around it are compared.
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
