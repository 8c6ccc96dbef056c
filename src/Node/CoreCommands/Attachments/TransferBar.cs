namespace Hhs.Node;

/// <summary>A progress bar for file transfers. It overwrites one line of standard error, and only if the caller has a terminal.</summary>
internal sealed class TransferBar(ParseResult parsed) : IDisposable
{
    private readonly TextWriter? _to = CallerContext.HasTerminal(parsed) && !parsed.GetValue(GlobalOptions.Json) ? Console.Error : null;
    private long _drawnAt = Environment.TickCount64;
    private int _length;

    /// <summary>Redraws the bar, at most every 200 milliseconds.</summary>
    public void Show(string fileName, long done, long total)
    {
        if (_to is null || Environment.TickCount64 - _drawnAt < EveryMilliseconds) return;
        _drawnAt = Environment.TickCount64;
        string line = Line(fileName, done, total);
        _to.Write($"\r{line.PadRight(_length)}");
        _length = line.Length;
    }

    /// <summary>Returns a progress callback that draws the transferred bytes of one file.</summary>
    public IProgress<long> Of(string fileName, long total) => new InlineProgress(done => Show(fileName, done, total));

    /// <summary>Erases the bar, so that other output can use the line.</summary>
    public void Clear()
    {
        if (_length > 0) Report.IgnoreIoErrors(() => _to!.Write($"\r{new string(' ', _length)}\r"));
        _length = 0;
    }

    public void Dispose() => Clear();

    // Long names are truncated, because a line that wraps cannot be overwritten.
    private static string Line(string fileName, long done, long total)
    {
        int filled = total > 0 ? (int)(Cells * Math.Min(done, total) / total) : 0;
        string name = Report.Visible(fileName);
        if (name.Length > NameColumnsMax) name = $"{name[..NameColumnsMax]}...";
        return $"[{new string('#', filled).PadRight(Cells)}] {Sizes.Text(done)} of {Sizes.Text(total)}  {name}";
    }

    private const int Cells = 20;
    private const int NameColumnsMax = 28;
    private const int EveryMilliseconds = 200;
}
