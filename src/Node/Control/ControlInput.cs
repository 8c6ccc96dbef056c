using System.Collections.Concurrent;

namespace Hhs.Node.Control;

/// <summary>The standard input of a caller in another process, line by line.</summary>
/// <param name="caller">Told when a line is waited for.</param>
internal sealed class ControlInput(ControlOutput caller) : TextReader
{
    private readonly BlockingCollection<string> _lines = new(LinesMax);
    private volatile string? _unreadable;

    /// <summary>Adds a line; waits while the command is behind.</summary>
    public void Supply(string line, CancellationToken cancel) => _lines.Add(line, cancel);

    /// <summary>Nothing more comes.</summary>
    public void End() => _lines.CompleteAdding();

    /// <summary>The rest cannot be read, as the caller has found.</summary>
    public void End(string unreadable)
    {
        _unreadable = unreadable;
        End();
    }

    public override string? ReadLine() => Next(isSecret: false);

    /// <summary>Reads a line that the caller's terminal does not show.</summary>
    public string? ReadSecret() => Next(isSecret: true);

    private string? Next(bool isSecret)
    {
        if (_lines.Count == 0 && !_lines.IsAddingCompleted) caller.Say(new ControlMessage.Wanted(isSecret));
        if (_lines.TryTake(out string? line, Timeout.Infinite)) return line;
        return _unreadable is { } why ? throw CommandException.BadInput(why) : null;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) _lines.Dispose();
        base.Dispose(disposing);
    }

    private const int LinesMax = 1024;
}
