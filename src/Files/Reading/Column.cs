using System.Globalization;
using System.Text.RegularExpressions;
using Hhs.Files.Spelling;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Files.Reading;

/// <summary>A column of a table. It is looked at from its first to its last cell before the first is read, so that one file always gives the same.</summary>
/// <remarks>
/// A column is of numbers, truths or dates if all its cells are. One word in it makes all of them texts, since 12 and A12 are of one kind.
/// A cell that can be a code as well as a number or a date stays a code, until another cell shows otherwise.
/// A number cannot be made a code again.
/// </remarks>
/// <param name="name">What it is called.</param>
/// <param name="known">
/// The kind of its cells, as somebody has said or an app takes them: a <see cref="CellText.Kind.Word"/> for texts.
/// A cell of another kind then says nothing of the others. Null to find out.
/// </param>
/// <param name="hasDates">Whether somebody has said how dates are written.</param>
internal sealed partial class Column(string name, CellText.Kind? known, bool hasDates)
{
    private enum Mode { Text, Values, Dates }

    private readonly bool _isText = known == CellText.Kind.Word;
    private readonly Dictionary<CellText.Kind, int> _kinds = [];
    private readonly NumberCells _numbers = new();
    private readonly DateCells _dates = new();
    private (int Line, string Text)? _odd, _noNumber, _rounded, _firstDate, _otherUnit;
    private bool _hasPlainWords;
    private string? _unit;
    private bool _dayFirst;
    private char _mark = '.';
    private Mode _mode;

    /// <summary>What it is called.</summary>
    public string Name => name;

    /// <summary>Whether the cells are numbers with a unit that is left out.</summary>
    public bool HasUnits { get; init; }

    /// <summary>Whether a person has typed the cells, and no spreadsheet has rounded them.</summary>
    public bool IsTyped { get; init; }

    /// <summary>Whether any cell has something in it.</summary>
    public bool IsUsed { get; private set; }

    /// <summary>The only decimal mark that its numbers can have; null where both can be, or it has none.</summary>
    public char? OwnMark => IsNumeric ? _numbers.Marks.IsFirst switch { true => '.', false => ',', _ => null } : null;

    /// <summary>The only order that its dates can have; null where both can be, or it has none.</summary>
    public bool? OwnDayFirst => IsDated ? _dates.Orders.IsFirst : null;

    /// <summary>A number that is another one with the other decimal mark, where nothing in the column says which.</summary>
    public (int Line, string Text)? AmbiguousNumber => IsNumeric ? _numbers.Marks.Ambiguous : null;

    /// <summary>A date that is another one with month and day exchanged, where nothing in the column says which.</summary>
    public (int Line, string Text)? AmbiguousDate => IsDated ? _dates.Orders.Ambiguous : null;

    /// <summary>What its cells are taken for.</summary>
    public string Kind => !IsUsed ? "nothing" : _mode switch
    {
        Mode.Dates => "date",
        Mode.Values when Has(CellText.Kind.Number) && !HasOther(CellText.Kind.Number) => "number",
        Mode.Values when Has(CellText.Kind.Boolean) && !HasOther(CellText.Kind.Boolean) => "true or false",
        Mode.Values => "mixed",
        _ => "text",
    };

    /// <summary>The reason why its cells may not come in as a person reads them; null if there is none.</summary>
    public string? Surprise { get; private set; }

    private bool HasValues => Has(CellText.Kind.Number) || Has(CellText.Kind.Boolean) || Has(CellText.Kind.Json);

    private bool IsNumeric => !_isText && HasValues && !Has(CellText.Kind.Date) && _odd is null && Code is null && Version is null;

    private bool IsDated => !_isText && Has(CellText.Kind.Date) && !HasOther(CellText.Kind.Date, CellText.Kind.Marked) && (Code ?? OtherDate) is null;

    private (int Line, string Text)? Code
    {
        get
        {
            if (known is not null) return null;
            if ((Rounded ?? _numbers.Code) is { } code) return code;
            return hasDates ? null : _dates.Version;
        }
    }

    private (int Line, string Text)? Version => known is null && _numbers.AreVersions ? _numbers.LostZero : null;

    private (int Line, string Text)? Rounded => HasUnits || IsTyped || _numbers.AreMeasured ? null : _rounded;

    private (int Line, string Text)? OtherDate => _dates.OtherCalendar ?? _dates.Period;

    /// <summary>Looks at a cell.</summary>
    public void Look(Cell cell, int line)
    {
        if (HasUnits && cell.Value is null) LookAtUnit(CellText.Read(cell.Text), line);
        cell = WithoutUnit(cell);
        if (cell.IsEmpty) return;
        IsUsed = true;
        string text = cell.Text.Trim(CellText.Blanks);
        if (cell.Value is null && RoundedCode.Is(text)) _rounded ??= (line, text);
        if (_isText) return;
        var kind = cell.Value switch
        {
            null => CellText.Of(text),
            Literal.Number => CellText.Kind.Number,
            Literal.Boolean => CellText.Kind.Boolean,
            _ => CellText.Kind.Date,
        };
        if (IsBit(cell)) kind = CellText.Kind.Boolean;
        var at = (line, Reject.Excerpt(text));
        if (HasUnits && kind is not (CellText.Kind.Number or CellText.Kind.Nothing)) _noNumber ??= at;
        if (known is not null && kind != known) return;
        _kinds[kind] = _kinds.GetValueOrDefault(kind) + 1;
        // A mark that is not needed says that the cells beside it are no texts.
        if (kind == CellText.Kind.Word && text[0] != CellText.Mark)
        {
            _odd ??= at;
            _hasPlainWords = _hasPlainWords || !NearValue.Is(text);
        }
        if (kind == CellText.Kind.Date) _firstDate ??= at;
        if (cell.Value is Literal.Number number) _numbers.Look(number.Value, at);
        if (cell.Value is not null) return;
        if (kind == CellText.Kind.Number) _numbers.Look(text, at);
        if (kind == CellText.Kind.Date) _dates.Look(text, at);
    }

    private void LookAtUnit(string text, int line)
    {
        if (Amount.In(text)?.Unit is not { Length: > 0 } unit) return;
        if (!unit.Equals(_unit ??= unit, StringComparison.OrdinalIgnoreCase)) _otherUnit ??= (line, Reject.Excerpt(text));
    }

    /// <summary>Whether all other cells are numbers, so that a word on top of them is their unit.</summary>
    public bool HasUnit(Cell first)
    {
        bool isShortWord = CellText.Of(first.Text.Trim(CellText.Blanks)) == CellText.Kind.Word && first.Text.Length <= UnitLengthMax;
        return isShortWord && IsNumeric && Has(CellText.Kind.Number);
    }

    /// <summary>Decides, once all cells have been looked at.</summary>
    /// <param name="mark">The decimal mark.</param>
    /// <param name="dayFirst">Whether dates begin with the day.</param>
    /// <param name="isMarkGuessed">Whether the file says too little of its decimal mark to be sure.</param>
    public void Settle(char mark, bool dayFirst, bool isMarkGuessed = false)
    {
        (_mark, _dayFirst) = (mark, dayFirst);
        if (IsDated && _dates.Orders.Against(dayFirst) is null) _mode = Mode.Dates;
        else if (IsNumeric && _numbers.Marks.Against(mark == '.') is null) _mode = Mode.Values;
        Surprise = DoubtOfCells() ?? _mode switch
        {
            Mode.Dates => DoubtOfDates(),
            Mode.Values => DoubtOfNumbers(isMarkGuessed),
            _ => !_isText && WhyText() is { } why ? $"'{name}' is taken as text: {why}" : null,
        };
    }

    private string? DoubtOfCells()
    {
        if (Rounded is var (roundedLine, rounded))
            return $"'{name}' has {rounded} in line {roundedLine}, which is taken as text: a spreadsheet may have cut digits off";
        if (_noNumber is var (wordLine, word)) return $"'{name}' has '{word}' in line {wordLine}, which is no number";
        return _otherUnit is var (line, text)
            ? $"'{name}' has more than one unit: line {line} has '{text}', and lines before it have {Reject.Excerpt(_unit!)}" : null;
    }

    private string? DoubtOfDates()
    {
        var doubted = _dates.LastCentury;
        if (!hasDates && _dayFirst) doubted ??= _dates.YearAtEitherEnd;
        if (doubted is not var (line, text)) return null;
        return $"'{name}' has years of two digits: {text} in line {line} is taken for {DateSpelling.Read(text, _dayFirst)}";
    }

    private string? DoubtOfNumbers(bool isMarkGuessed)
    {
        if (isMarkGuessed && AmbiguousNumber is var (markLine, marked) && NumberSpelling.TryRead(marked, _mark, out double value))
            return string.Create(CultureInfo.InvariantCulture, $"'{name}' is read with a decimal point: {marked} in line {markLine} is taken for {value}");
        if (known is not null) return null;
        if (_numbers.LostZero is var (zeroLine, zero)) return $"'{name}' is taken as numbers, not versions: {zero} in line {zeroLine} loses its last zero";
        return _numbers.Day is var (line, day) && OfDates().IsMatch(name)
            ? $"'{name}' is taken as numbers: {day} in line {line} can be a spreadsheet's date" : null;
    }

    private string? WhyText()
    {
        if (IsNumeric && _numbers.Marks.Against(_mark == '.') is var (markLine, marked)) return $"line {markLine} has {marked}, with another decimal mark";
        if (IsDated && _dates.Orders.Against(_dayFirst) is var (dateLine, date)) return $"line {dateLine} has {date}, with day and month in another order";
        int words = _kinds.GetValueOrDefault(CellText.Kind.Word), all = _kinds.Values.Sum() - _kinds.GetValueOrDefault(CellText.Kind.Nothing);
        if (_odd is var (line, text)) return words * 2 <= all || !_hasPlainWords ? $"line {line} has '{text}'" : null;
        if (Version is var (zeroLine, zero)) return $"a number would lose the last zero of {zero} in line {zeroLine}";
        if (_dates.OtherCalendar is var (yearLine, year)) return $"{year} in line {yearLine} can be a date of the Buddhist or a Hijri calendar";
        if (_dates.Period is var (periodLine, period)) return $"{period} in line {periodLine} can have two times, or a time zone";
        string dates = Has(CellText.Kind.Date) ? ", as long as nobody says how dates are written" : "";
        if (Code is var (codeLine, code)) return $"{code} in line {codeLine} can be a code{dates}";
        return HasValues && _firstDate is var (firstLine, first) ? $"line {firstLine} has the date {first}, and other lines have none" : null;
    }

    /// <summary>The value of a cell; null for an empty one.</summary>
    public Literal? Read(Cell cell)
    {
        cell = WithoutUnit(cell);
        if (cell.IsEmpty) return null;
        if (IsBit(cell)) return cell.Text.Trim(CellText.Blanks) == "1";
        if (_mode == Mode.Text) return CellText.Read(cell.Text);
        if (cell.Value is not null) return cell.Value;
        if (cell.Text[0] == CellText.Mark) return _mode == Mode.Values ? cell.Text[1..] : CellText.Read(cell.Text);
        string text = cell.Text.Trim(CellText.Blanks);
        if (Rounded is not null && RoundedCode.Is(text)) return text;
        if (_mode == Mode.Dates && DateSpelling.Read(text, _dayFirst) is { } date) return date;
        if (_mode == Mode.Values && NumberSpelling.TryRead(text, _mark, out double number)) return number;
        if (_mode == Mode.Values && (CellText.Truth(text) is { } truth ? truth : CellText.Json(text)) is { } other) return other;
        // A file that is written meanwhile can have what was not there when it was looked at.
        return CellText.Of(text) == CellText.Kind.Nothing ? null : (Literal)text;
    }

    private Cell WithoutUnit(Cell cell) => HasUnits && cell.Value is null ? new(NumberSpelling.WithoutUnit(CellText.Read(cell.Text))) : cell;

    // Databases export true and false so.
    private bool IsBit(Cell cell) => known == CellText.Kind.Boolean && cell.Text.Trim(CellText.Blanks) is "0" or "1";

    private bool Has(CellText.Kind kind) => _kinds.ContainsKey(kind);

    private bool HasOther(params ReadOnlySpan<CellText.Kind> than)
    {
        foreach (var kind in _kinds.Keys) if (kind != CellText.Kind.Nothing && !than.Contains(kind)) return true;
        return false;
    }

    private const int UnitLengthMax = 12;

    // Names of columns that have dates.
    [GeneratedRegex(@"(?i:(?<!\p{L})(?:date|due|born|birthday|since|fecha|data|tarih|дата)(?!\p{L})|datum)|Date(?!\p{Ll})|日付|日期",
        RegexOptions.CultureInvariant)]
    private static partial Regex OfDates();
}
