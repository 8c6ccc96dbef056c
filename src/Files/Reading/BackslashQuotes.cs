namespace Hhs.Files.Reading;

/// <summary>CSV with a backslash before each quote in a value, as MySQL writes it, turned into CSV with doubled quotes.</summary>
/// <param name="text">The text, which is closed with this reader.</param>
internal sealed class BackslashQuotes(TextReader text) : TextReader
{
    private bool _isQuoted, _owesQuote;

    /// <summary>Whether a backslash stands before a quote anywhere in a file.</summary>
    public static bool AreIn(TextFile file)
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
        if (_owesQuote)
        {
            _owesQuote = false;
            return '"';
        }
        int next = text.Read();
        if (next == '"') _isQuoted = !_isQuoted;
        if (next != '\\' || text.Peek() is not ('"' or '\\')) return next;
        next = text.Read();
        _owesQuote = next == '"' && _isQuoted;
        return next;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) text.Dispose();
        base.Dispose(disposing);
    }

    private const int BlockUnits = 8 * 1024;
}
