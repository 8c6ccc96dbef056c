using System.Collections.Concurrent;

namespace Hhs.Node;

/// <summary>Reads, inside the running node, the standard input that a caller in another process sends line by line.</summary>
/// <param name="caller">The connection on which a line is requested when the buffer is empty.</param>
internal sealed class ControlInput(ControlOutput caller) : TextReader
{
    private readonly BlockingCollection<string> _lines = new(LinesMax);
    private volatile string? _readError;

    /// <summary>Adds a line to the buffer. Blocks while the buffer is full.</summary>
    public void Supply(string line, CancellationToken cancel) => _lines.Add(line, cancel);

    /// <summary>Marks the end of the input.</summary>
    public void End() => _lines.CompleteAdding();

    /// <summary>Ends the input with the caller's read error. The command gets that error after the buffered lines.</summary>
    public void End(string readError)
    {
        _readError = readError;
        End();
    }

    public override string? ReadLine() => TakeLine(isSecret: false);

    /// <summary>Reads a line that the caller's terminal does not echo.</summary>
    public string? ReadSecret() => TakeLine(isSecret: true);

    private string? TakeLine(bool isSecret)
    {
        if (_lines.Count == 0 && !_lines.IsAddingCompleted) caller.Send(new ControlMessage.Wanted(isSecret));
        if (_lines.TryTake(out string? line, Timeout.Infinite)) return line;
        return _readError is { } why ? throw CommandException.BadInput(why) : null;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) _lines.Dispose();
        base.Dispose(disposing);
    }

    private const int LinesMax = 1024;
}
