using System.Globalization;
using System.Text.RegularExpressions;

namespace Hhs.Files;

/// <summary>
/// Scan results for a column's numeric cells: the decimal mark, and whether the cells could be identifiers or version numbers instead of quantities.
/// </summary>
internal sealed partial class NumberCells
{
    private readonly HashSet<int> _beforeOneDigit = [], _beforeZero = [];
    private (int Line, string Text)? _exponent, _signed, _plus, _endsInZero;
    private bool _hasDecimals, _hasUnsigned, _hasNegative, _hasNoVersion, _hasNonDate;

    /// <summary>Evidence for whether the column's numbers have a decimal point (the first alternative) or a decimal comma (the second).</summary>
    public AmbiguousCells Marks { get; } = new();

    /// <summary>
    /// True if some cell has decimals or an exponent, and does not look like a rounded barcode such as 4.00638E+12.
    /// The column then holds real numbers instead of identifiers.
    /// </summary>
    public bool HasRealDecimals { get; private set; }

    /// <summary>
    /// A cell that parses as a number but could be an identifier.
    /// Null if there is none, or if other cells show that the column holds numbers.
    /// For example, 12E1 can be a room number, (2) and 2- can be positions in a list, and +4930123 can be a telephone number.
    /// </summary>
    public (int Line, string Text)? Code
    {
        get
        {
            if (_hasDecimals) return null;
            var signed = _hasUnsigned ? null : _signed;
            var plus = _hasNegative ? null : _plus;
            return _exponent ?? signed ?? plus;
        }
    }

    /// <summary>
    /// A cell such as 1.10, which may be a version number. Importing it as a number would turn it into 1.1.
    /// It is reported only if all cells look like version numbers, and one of them has a single decimal, such as 2.5. Otherwise null.
    /// </summary>
    public (int Line, string Text)? LostZero => _hasNoVersion || _beforeOneDigit.Count == 0 ? null : _endsInZero;

    /// <summary>
    /// True if the cells are treated as version numbers instead of decimals.
    /// This requires two cells such as 1.9 and 1.10, which have the same number before the point.
    /// </summary>
    public bool AreVersions => LostZero is not null && _beforeZero.Overlaps(_beforeOneDigit);

    /// <summary>
    /// Spreadsheets store a date as a count of days, so a column of numbers may really hold dates.
    /// This is the column's first cell if every number would be a date between 1950 and 2100. Otherwise null.
    /// </summary>
    public (int Line, string Text)? SerialDate { get => _hasNonDate ? null : field; private set; }

    /// <summary>Scans a cell's numeric value.</summary>
    public void Scan(double value, (int, string) at)
    {
        _hasNonDate |= value is < FirstDay or > LastDay;
        SerialDate ??= at;
    }

    /// <summary>Scans a cell whose text can be parsed as a number, with either a point or a comma as the decimal mark.</summary>
    public void Scan(string text, (int, string) at)
    {
        text = Digits.ToAscii(text);
        bool byPoint = NumberSpelling.TryRead(text, '.', out double withPoint), byComma = NumberSpelling.TryRead(text, ',', out double withComma);
        Marks.Add(byPoint ? withPoint : null, byComma ? withComma : null, at);
        Scan(byPoint ? withPoint : withComma, at);
        bool hasDecimals = text.Contains(byPoint ? '.' : ','), hasExponent = text.AsSpan().ContainsAny('e', 'E');
        _hasDecimals |= hasDecimals;
        HasRealDecimals |= (hasDecimals || hasExponent) && !RoundedCode.Is(text);
        // A cell such as 12E1 could be an identifier, such as a room number.
        // With a plus sign it is taken as a real number, because the R language writes 100000 as 1e+05.
        if (hasExponent && !text.Contains('+')) _exponent ??= at;
        if (text is ['(', ..] or [.., '-']) _signed ??= at;
        else _hasUnsigned = true;
        if (text[0] == '+') _plus ??= at;
        _hasNegative |= text[0] == '-';
        if (!_hasNoVersion) ScanVersion(text, at);
    }

    private void ScanVersion(string text, (int, string) at)
    {
        _hasNoVersion = !Version().IsMatch(text);
        if (_hasNoVersion || text.IndexOf('.', StringComparison.Ordinal) is not (> 0 and var point)) return;
        int major = int.Parse(text.AsSpan(0, point), CultureInfo.InvariantCulture);
        if (text.Length == point + 2) _beforeOneDigit.Add(major);
        else if (text[^1] == '0')
        {
            _beforeZero.Add(major);
            _endsInZero ??= at;
        }
    }

    private const int FirstDay = 18_264, LastDay = 73_051;

    // Matches text that could be a version number, such as 1.10.
    // Texts such as 1.05 and 12.50 do not match and are more likely prices, because a minor version has no leading zero and rarely reaches 50.
    [GeneratedRegex(@"^[0-9]{1,4}(?:\.[1-4]?[0-9])?\z")]
    private static partial Regex Version();
}
