namespace Hhs.Peer;

/// <summary>Parses the ISO 8601 dates and times that System.Text.Json reads. The parsers of .NET would add to each page's download.</summary>
/// <remarks>Format: <c>yyyy-MM-dd</c>, optionally followed by <c>THH:mm</c>, seconds, a fraction, and <c>Z</c> or an offset.</remarks>
internal ref struct IsoDateTime
{
    private ReadOnlySpan<byte> _rest;
    private bool _hasFailed;

    /// <summary>Returns the time in ticks, or null if the text has another format. A time without an offset counts as UTC.</summary>
    public static long? UtcTicksOf(ReadOnlySpan<byte> text)
    {
        var parser = new IsoDateTime { _rest = text };
        long ticks = parser.ReadDate();
        if (parser.TrySkip('T')) ticks += parser.ReadTime() - parser.ReadOffset();
        return parser._hasFailed || !parser._rest.IsEmpty ? null : ticks;
    }

    private long ReadDate()
    {
        int year = ReadNumber(digits: 4, max: 9999);
        int month = TrySkip('-') ? ReadNumber(digits: 2, max: 12) : 0;
        int day = TrySkip('-') ? ReadNumber(digits: 2, max: 31) : 0;
        _hasFailed |= year == 0 || month == 0 || day == 0 || day > DateTime.DaysInMonth(year, month);
        return _hasFailed ? 0 : new DateTime(year, month, day).Ticks;
    }

    private long ReadTime()
    {
        long ticks = ReadNumber(digits: 2, max: 23) * TimeSpan.TicksPerHour;
        _hasFailed |= !TrySkip(':');
        ticks += ReadNumber(digits: 2, max: 59) * TimeSpan.TicksPerMinute;
        if (!TrySkip(':')) return ticks;
        ticks += ReadNumber(digits: 2, max: 59) * TimeSpan.TicksPerSecond;
        if (!TrySkip('.')) return ticks;
        // Digits beyond the seventh are dropped, as in System.Text.Json.
        for (long unit = TimeSpan.TicksPerSecond / 10; IsAtDigit; unit /= 10) ticks += ReadNumber(digits: 1, max: 9) * unit;
        return ticks;
    }

    private long ReadOffset()
    {
        if (_rest.IsEmpty || TrySkip('Z')) return 0;
        bool isNegative = TrySkip('-');
        _hasFailed |= !isNegative && !TrySkip('+');
        long ticks = ReadNumber(digits: 2, max: 14) * TimeSpan.TicksPerHour;
        if (TrySkip(':')) ticks += ReadNumber(digits: 2, max: 59) * TimeSpan.TicksPerMinute;
        return isNegative ? -ticks : ticks;
    }

    // Returns 0 after a failure.
    private int ReadNumber(int digits, int max)
    {
        int number = 0;
        for (; digits > 0 && IsAtDigit; digits--)
        {
            number = (number * 10) + (_rest[0] - '0');
            _rest = _rest[1..];
        }
        if (digits == 0 && number <= max) return number;
        _hasFailed = true;
        return 0;
    }

    private bool TrySkip(char separator)
    {
        if (_rest.IsEmpty || _rest[0] != separator) return false;
        _rest = _rest[1..];
        return true;
    }

    private readonly bool IsAtDigit => _rest is [>= (byte)'0' and <= (byte)'9', ..];
}
