namespace Hhs.Files;

/// <summary>Text reader that converts MySQL-style CSV, which escapes quotes with a backslash, to standard CSV with doubled quotes.</summary>
/// <param name="text">The source, which is disposed with this reader.</param>
internal sealed class BackslashQuotes(TextReader text) : TextReader
{
    private bool _isQuoted, _hasPendingQuote;

    /// <summary>Returns true if the file has a backslash before a quote anywhere.</summary>
    public static bool OccurIn(TextFile file)
    {
        using var all = file.Open();
        char[] block = new char[BlockUnits];
        char last = '\0';
        for (int length; (length = all.Read(block, 0, block.Length)) > 0; last = block[length - 1])
        {
            if ((last == '\\' && block[0] == '"') || block.AsSpan(0, length).IndexOf("\\\"") >= 0) return true;
        }
        return false;
    }

    public override int Read()
    {
        if (_hasPendingQuote)
        {
            _hasPendingQuote = false;
            return '"';
        }
        int next = text.Read();
        if (next == '"') _isQuoted = !_isQuoted;
        if (next != '\\' || text.Peek() is not ('"' or '\\')) return next;
        next = text.Read();
        _hasPendingQuote = next == '"' && _isQuoted;
        return next;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) text.Dispose();
        base.Dispose(disposing);
    }

    private const int BlockUnits = 8 * 1024;
}
