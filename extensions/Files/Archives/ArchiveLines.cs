namespace Hhs.Files;

/// <summary>Reads an archive line by line. Each line is a JSON value of limited length.</summary>
internal sealed class ArchiveLines(Stream stream)
{
    private byte[] _buffer = new byte[64 * 1024];
    private int _start, _end;

    /// <summary>The number of the line that was read last, from 1.</summary>
    public int Number { get; private set; }

    /// <summary>Reads the next line. Returns null at the end of the file.</summary>
    /// <exception cref="InvalidDataException">The line is damaged or truncated.</exception>
    public async ValueTask<Literal?> NextAsync(CancellationToken cancel)
    {
        Number++;
        int scanned = 0;
        while (true)
        {
            int length = _buffer.AsSpan(_start + scanned, _end - _start - scanned).IndexOf((byte)'\n');
            if (length >= 0) return Read(scanned + length);
            scanned = _end - _start;
            if (scanned > BytesMax) throw Damaged("it is longer than a valid line can be");
            EnsureCapacity();
            int count = await FillAsync(cancel).ConfigureAwait(false);
            if (count == 0) return scanned == 0 ? null : throw Damaged("the file ends in the middle of it");
            _end += count;
        }
    }

    /// <summary>Creates the exception that reports the current line as damaged.</summary>
    public InvalidDataException Damaged(string why) => new($"line {Number} of the archive is damaged: {why}");

    private Literal Read(int length)
    {
        var line = _buffer.AsSpan(_start, length);
        _start += length + 1;
        return LiteralReader.TryRead(line, BytesMax, out var literal, out var why) ? literal : throw Damaged(why.Detail);
    }

    private void EnsureCapacity()
    {
        if (_start > 0) _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        (_start, _end) = (0, _end - _start);
        if (_end == _buffer.Length) Array.Resize(ref _buffer, 2 * _buffer.Length);
    }

    private async ValueTask<int> FillAsync(CancellationToken cancel)
    {
        try
        {
            return await stream.ReadAsync(_buffer.AsMemory(_end), cancel).ConfigureAwait(false);
        }
        catch (InvalidDataException failure)
        {
            throw Damaged($"it cannot be unpacked ({failure.Message.TrimEnd('.')})");
        }
    }

    private const int BytesMax = 4 * Limits.PayloadBytesMax;   // The maximum length of a line. Even the longest possible entry header fits.
}
