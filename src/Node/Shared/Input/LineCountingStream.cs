using Hhs.Files.Reading;

namespace Hhs.Node.Commands;

/// <summary>A stream that counts the lines passing through it, so that an encoding error can name the line that the user has to fix.</summary>
internal sealed class LineCountingStream(Stream bytes) : InspectingStream(bytes)
{
    private byte[] _lastBuffer = [];
    private int _linesBefore;

    /// <summary>Returns the line number, starting at 1, of the byte at an index in the most recently read buffer.</summary>
    public int LineAt(int index) => _linesBefore + 1 + _lastBuffer.AsSpan(0, Math.Clamp(index, 0, _lastBuffer.Length)).Count((byte)'\n');

    protected override void Inspect(ReadOnlySpan<byte> read)
    {
        _linesBefore += _lastBuffer.AsSpan().Count((byte)'\n');
        _lastBuffer = read.ToArray();
    }
}
