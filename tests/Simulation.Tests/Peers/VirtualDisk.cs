using Hhs.Loop;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>The file of one peer, which stays when the peer dies. A crash in the middle of a write leaves any of its sectors written.</summary>
internal sealed class VirtualDisk(Random random)
{
    private byte[] _bytes = [];   // with room for more, all of it zero
    private int _length;
    private (byte[] Stored, byte[] Unpacked) _searched = ([], []);

    private Random Random => random;

    /// <summary>Makes a simulation reach many checkpoints. Blocks are not compressed, so that <see cref="Contains"/> finds any remains of them.</summary>
    public static PackingOptions SmallBlocks { get; } = new() { LogBytes = 8 << 10, BlockBytes = 4 << 10, CompressionLevel = 0 };

    /// <summary>Most bytes that there is room for.</summary>
    public long Room { get; set; } = long.MaxValue;

    /// <summary>The peer dies in the middle of a write, after so many whole ones; null for never.</summary>
    public int? WritesBeforeCrash { get; set; }

    /// <summary>Told of that, whoever catches the exception.</summary>
    public Action? Crashed { get; set; }

    public long Length => _length;

    /// <summary>How often it was written or cut.</summary>
    public long Changes { get; private set; }

    /// <summary>Bytes that this file has allocated, which no real one would.</summary>
    public long Allocated { get; private set; }

    /// <summary>True from <see cref="PutBack"/> until the next start. The dead peer's journal then describes another file, and must not be read.</summary>
    public bool IsReplaced { get; private set; }

    /// <summary>A copy of all that is there.</summary>
    public byte[] Copy() => _bytes[.._length];

    /// <summary>Searches the file, including deleted data and blocks that are split over several ranges.</summary>
    public bool Contains(ReadOnlySpan<byte> bytes)
    {
        if (!_bytes.AsSpan(0, _length).SequenceEqual(_searched.Stored)) _searched = (Copy(), PageStoreFile.Unpack(Copy()));
        return _searched.Unpacked.AsSpan().IndexOf(bytes) >= 0;
    }

    /// <summary>Puts a copy back, which may be older than what was there.</summary>
    public void PutBack(byte[] copy) => (_bytes, _length, IsReplaced) = ([.. copy], copy.Length, true);

    /// <summary>One bit is another one.</summary>
    /// <param name="from">Where what may be damaged begins.</param>
    public void Flip(long from)
    {
        if (_length > from) _bytes[random.Next((int)from, _length)] ^= (byte)(1 << random.Next(8));
    }

    private void Resize(long length)
    {
        if (length > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max((int)length, 2 * _bytes.Length));
            Allocated += _bytes.Length;
        }
        if (length < _length) Array.Clear(_bytes, (int)length, _length - (int)length);
        _length = (int)length;
    }

    public IStoreFile Open()
    {
        IsReplaced = false;
        return new File(this);
    }

    private sealed class File(VirtualDisk disk) : IStoreFile
    {
        private bool _isGone;

        public long Length => disk._length;

        public void Read(long at, Span<byte> to) => disk._bytes.AsSpan(0, disk._length).Slice((int)at, to.Length).CopyTo(to);

        public void Write(long at, ReadOnlySpan<byte> bytes)
        {
            if (_isGone) throw new IOException("the process is dead");
            if (at + bytes.Length > disk.Room) throw new IOException("the disk is full");
            disk.Changes++;
            if (at + bytes.Length > disk._length) disk.Resize(at + bytes.Length);
            if (disk.WritesBeforeCrash-- != 0)
            {
                bytes.CopyTo(disk._bytes.AsSpan((int)at));
                return;
            }
            for (int from = 0; from < bytes.Length;)
            {
                int end = Math.Min(bytes.Length, (int)(((at + from) / SectorBytes + 1) * SectorBytes - at));
                if (disk.Random.Next(2) == 0) bytes[from..end].CopyTo(disk._bytes.AsSpan((int)at + from));
                from = end;
            }
            (disk.WritesBeforeCrash, _isGone) = (null, true);
            disk.Crashed?.Invoke();
            throw new CrashException();
        }

        public void Truncate(long length)
        {
            if (_isGone) return;
            disk.Changes++;
            disk.Resize(length);
        }

        public void Dispose() => _isGone = true;
    }

    private const int SectorBytes = 512;
}

/// <summary>The peer has died in the middle of a write. Nothing may catch it and go on.</summary>
internal sealed class CrashException : Exception;
