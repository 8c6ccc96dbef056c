namespace Hhs.Files;

/// <summary>Scan results for a column's date cells: the order of day and month, and whether the cells could be something other than dates.</summary>
internal sealed class DateCells
{
    private (int Line, string Text)? _version, _otherCalendar;
    private bool _hasNoVersion, _hasGregorianYear;

    /// <summary>Evidence for whether the column's dates begin with the day (the first alternative) or with the month (the second).</summary>
    public AmbiguousCells Orders { get; } = new();

    /// <summary>If every date in the column could also be a version number, as 1.2.10 could, this is the column's first such cell. Otherwise null.</summary>
    public (int Line, string Text)? Version => _hasNoVersion ? null : _version;

    /// <summary>
    /// If every year in the column suggests a Buddhist or Hijri calendar, as in 31/12/2567 or 1403/10/11, this is the column's first date
    /// cell. Otherwise null.
    /// </summary>
    public (int Line, string Text)? OtherCalendar => _hasGregorianYear ? null : _otherCalendar;

    /// <summary>
    /// The first cell whose time is ambiguous, or null. For example, 10:00-11:00 can be a time range, or 10:00 with a UTC offset of -11:00.
    /// </summary>
    public (int Line, string Text)? Period { get; private set; }

    /// <summary>The first cell whose two-digit year could be at either end, or null. For example, 24/12/25 means 25 December 2024 in East Asia.</summary>
    public (int Line, string Text)? YearAtEitherEnd { get; private set; }

    /// <summary>The first cell with a two-digit year that is interpreted as a year before 2000.</summary>
    public (int Line, string Text)? LastCentury { get; private set; }

    /// <summary>Scans a cell that is a valid date in at least one order of day and month.</summary>
    public void Scan(string text, (int, string) at)
    {
        text = Digits.ToAscii(text);
        string? dayFirst = DateSpelling.Read(text, dayFirst: true), monthFirst = DateSpelling.Read(text, dayFirst: false);
        Orders.Add(dayFirst, monthFirst, at);
        string date = (dayFirst ?? monthFirst)!;
        if (DateSpelling.CanBeVersion(text)) _version ??= at;
        else _hasNoVersion = true;
        // The years 1300 to 1499 suggest a Hijri calendar, and 2400 to 2699 suggest the Buddhist calendar.
        if (date is ['1', '3' or '4', ..] or ['2', '4' or '5' or '6', ..]) _otherCalendar ??= at;
        else _hasGregorianYear = true;
        if (DateSpelling.CanBePeriod(text)) Period ??= at;
        if (text.AsSpan().Contains(date.AsSpan(0, 4), StringComparison.Ordinal)) return;
        if (date[0] == '1') LastCentury ??= at;
        if (DateSpelling.CanBeginWithYear(text)) YearAtEitherEnd ??= at;
    }
}
