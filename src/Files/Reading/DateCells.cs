using Hhs.Files.Spelling;

namespace Hhs.Files.Reading;

/// <summary>The cells of a column that are written like dates: their order of day and month, and whether they can be something else.</summary>
internal sealed class DateCells
{
    private (int Line, string Text)? _version, _otherCalendar;
    private bool _hasNoVersion, _hasOurCalendar;

    /// <summary>The cells that need the day first, and those that need the month first.</summary>
    public TwoWays Orders { get; } = new();

    /// <summary>A cell such as 1.2.10, if all can be versions.</summary>
    public (int Line, string Text)? Version => _hasNoVersion ? null : _version;

    /// <summary>A cell such as 31/12/2567 or 1403/10/11, if all years are such.</summary>
    public (int Line, string Text)? OtherCalendar => _hasOurCalendar ? null : _otherCalendar;

    /// <summary>A cell that ends with 10:00-11:00, which can be two times or an offset.</summary>
    public (int Line, string Text)? Period { get; private set; }

    /// <summary>A cell such as 24/12/25, which begins with the year in East Asia.</summary>
    public (int Line, string Text)? YearAtEitherEnd { get; private set; }

    /// <summary>A cell whose year has two digits, and is taken for one before 2000.</summary>
    public (int Line, string Text)? LastCentury { get; private set; }

    /// <summary>Looks at a cell that is a date in one of the orders.</summary>
    public void Look(string text, (int, string) at)
    {
        text = Digits.Plain(text);
        string? dayFirst = DateSpelling.Read(text, dayFirst: true), monthFirst = DateSpelling.Read(text, dayFirst: false);
        Orders.Look(dayFirst, monthFirst, at);
        string date = (dayFirst ?? monthFirst)!;
        if (DateSpelling.CanBeVersion(text)) _version ??= at;
        else _hasNoVersion = true;
        // Years of the Hijri calendars, and Buddhist ones.
        if (date is ['1', '3' or '4', ..] or ['2', '4' or '5' or '6', ..]) _otherCalendar ??= at;
        else _hasOurCalendar = true;
        if (DateSpelling.CanBePeriod(text)) Period ??= at;
        if (text.AsSpan().Contains(date.AsSpan(0, 4), StringComparison.Ordinal)) return;
        if (date[0] == '1') LastCentury ??= at;
        if (DateSpelling.CanBeginWithYear(text)) YearAtEitherEnd ??= at;
    }
}
