using Microsoft.Win32.SafeHandles;

namespace Hhs.Node.Tests.Groups;

/// <summary>Reads the memory of a child process on Linux.</summary>
internal static class ProcessMemory
{
    /// <summary>Returns all writable memory in chunks that overlap. A chunk is valid until the next one. It skips the test if access is refused.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Read(int process, int overlap)
    {
        using var memory = Open(process);
        byte[] buffer = new byte[ChunkBytes + overlap];
        foreach (string[] fields in File.ReadAllLines($"/proc/{process}/maps").Select(line => line.Split(' ', '-')))
        {
            if (!fields[2].StartsWith("rw", StringComparison.Ordinal)) continue;
            for (long at = Convert.ToInt64(fields[0], 16), end = Convert.ToInt64(fields[1], 16); at < end; at += ChunkBytes)
                yield return buffer.AsMemory(0, TryRead(memory, buffer.AsSpan(0, (int)Math.Min(buffer.Length, end - at)), at));
        }
    }

    private static SafeFileHandle Open(int process)
    {
        try
        {
            return File.OpenHandle($"/proc/{process}/mem");
        }
        catch (UnauthorizedAccessException refusal)
        {
            Assert.Skip($"no right to read a child's memory: {refusal.Message}");
            throw;
        }
    }

    private static int TryRead(SafeFileHandle memory, Span<byte> buffer, long address)
    {
        try
        {
            return RandomAccess.Read(memory, buffer, address);
        }
        catch (IOException)
        {
            return 0;   // The running process has freed the region.
        }
    }

    private const int ChunkBytes = 1 << 18;
}
