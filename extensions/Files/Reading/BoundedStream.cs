namespace Hhs.Files;

/// <summary>Stream that checks size limits before a parser sees the bytes, because the parser would buffer an oversized value completely.</summary>
/// <param name="bytes">The source stream.</param>
/// <param name="check">Inspects each block that is read, and throws if a limit is exceeded.</param>
internal sealed class BoundedStream(Stream bytes, Action<ReadOnlySpan<byte>> check) : Stream
{
    /// <summary>Wraps an XML stream, and throws if a text or tag is too long for a cell.</summary>
    public static BoundedStream Xml(Stream xml)
    {
        long sinceTag = 0;
        return new(xml, read =>
        {
            int tag = read.LastIndexOf((byte)'<');
            sinceTag = tag < 0 ? sinceTag + read.Length : read.Length - tag;
            // The limit counts characters, and XML can need several bytes for one, as in &#128512;. Hence the factor 8.
            if (sinceTag > 8 * Cell.UnitsMax) throw Cell.TooLong();
        });
    }

    /// <summary>Wraps a JSON stream, and throws if a value is too long for a row. For a top-level array, the limit applies to each item.</summary>
    public static BoundedStream Json(Stream json, bool isArray)
    {
        long length = 0;
        int depth = isArray ? -1 : 0;
        bool isText = false, isEscaped = false;
        return new(json, read =>
        {
            foreach (byte unit in read)
            {
                if (length++ == SheetRow.BytesMax)
                    throw new ImportException($"a value in it has more than {SheetRow.BytesMax >> 20} MiB: save its rows as JSON Lines or .csv");
                if (isEscaped) isEscaped = false;
                else if (unit == '"') isText = !isText;
                else if (isText) isEscaped = unit == '\\';
                else if (unit is (byte)'[' or (byte)'{') depth++;
                else if (unit is (byte)']' or (byte)'}') depth--;
                if (!isText && depth <= 0) length = 0;
            }
        });
    }

    public override int Read(Span<byte> buffer)
    {
        int count = bytes.Read(buffer);
        check(buffer[..count]);
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    protected override void Dispose(bool disposing)
    {
        if (disposing) bytes.Dispose();
        base.Dispose(disposing);
    }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
