using Hhs.Loop;

namespace Hhs.Peer.Tests.Store;

/// <summary>A file in memory that can be full, and can crash before a write or in its middle.</summary>
internal sealed class MemoryFile : IStoreFile
{
    private long _triedBytes = -1;

    /// <summary>All that is in it. Each write makes a new array, so one that was taken stays as it is.</summary>
    public byte[] Bytes { get; set; } = [];

    public long Room { get; set; } = long.MaxValue;

    /// <summary>Asked before each half of a write, and before a truncation.</summary>
    public Func<bool>? Crashes { get; set; }

    /// <summary>Whether optional writes have room.</summary>
    public bool HasSpareRoom { get; set; } = true;

    /// <summary>Whether room for an optional write is known only after an earlier question has begun a trial, as in IndexedDB.</summary>
    public bool NeedsTrial { get; init; }

    public long Length => Bytes.Length;

    /// <summary>The number of bytes that were read so far.</summary>
    public long BytesRead { get; private set; }

    public void Read(long at, Span<byte> to)
    {
        Bytes.AsSpan((int)at, to.Length).CopyTo(to);
        BytesRead += to.Length;
    }

    public void Write(long at, ReadOnlySpan<byte> bytes)
    {
        if (at + bytes.Length > Room) throw new IOException("the browser gives no more room");
        Truncate(Math.Max(Length, at + bytes.Length));
        bytes[(bytes.Length / 2)..].CopyTo(Bytes.AsSpan((int)at + (bytes.Length / 2)));
        CrashIfDue();
        bytes.CopyTo(Bytes.AsSpan((int)at));
    }

    public void Truncate(long length)
    {
        CrashIfDue();
        byte[] next = new byte[length];
        Bytes.AsSpan(0, (int)Math.Min(length, Length)).CopyTo(next);
        Bytes = next;
    }

    public bool CanGrowBy(long bytes)
    {
        if (!NeedsTrial || bytes <= _triedBytes) return HasSpareRoom;
        _triedBytes = bytes + (1 << 20);
        return false;
    }

    public void Dispose()
    {
    }

    private void CrashIfDue()
    {
        if (Crashes?.Invoke() == true) throw new OperationCanceledException("the browser has crashed");
    }
}
