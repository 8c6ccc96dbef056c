using System.Text;

namespace Hhs.Node;

/// <summary>
/// Buffers standard output into large blocks. This matters when a running node executes the command for another process, because each write
/// then becomes one socket message.
/// </summary>
internal sealed class BufferedOutput : TextWriter
{
    private readonly StringBuilder _text = new();

    public override Encoding Encoding => Console.Out.Encoding;

    public override void Write(char value) => _text.Append(value);

    public override void Write(string? value) => Add(value);

    public override void Write(char[] buffer, int index, int count) => Add(buffer.AsSpan(index, count));

    public override Task WriteAsync(char[] buffer, int index, int count)
    {
        Add(buffer.AsSpan(index, count));
        return Task.CompletedTask;
    }

    public override Task WriteAsync(string? value)
    {
        Add(value);
        return Task.CompletedTask;
    }

    public override void Flush()
    {
        CommandIo.Output.Write(_text.ToString());
        _text.Clear();
    }

    public override Task FlushAsync() => Task.CompletedTask;

    protected override void Dispose(bool disposing)
    {
        if (disposing) Flush();
        base.Dispose(disposing);
    }

    private void Add(ReadOnlySpan<char> text)
    {
        _text.Append(text);
        if (_text.Length >= BufferChars) Flush();
    }

    private const int BufferChars = 16 * 1024;
}
