using System.Globalization;
using System.Text.RegularExpressions;
using Hhs.Files.Spelling;

namespace Hhs.Files.Reading;

/// <summary>Scan results for a column's numeric cells: the decimal mark, and whether the cells could be codes or version numbers.</summary>
internal sealed partial class NumberCells
{
    private readonly HashSet<int> _beforeOneDigit = [], _beforeZero = [];
    private (int Line, string Text)? _exponent, _signed, _plus, _endsInZero;
    private bool _hasDecimals, _hasUnsigned, _hasNegative, _hasNoVersion, _hasNonDate;

    /// <summary>The evidence for a decimal point (the first reading) and for a decimal comma (the second reading).</summary>
    public AmbiguousCells Marks { get; } = new();

    /// <summary>True if a cell has decimals or an exponent that a rounded long code cannot have.</summary>
    public bool HasRealDecimals { get; private set; }

    /// <summary>
    /// A cell that could be a code, unless another cell rules that out.
    /// 12E1 can be a room number, (2) and 2- list positions, and +4930123 a telephone number.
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

    /// <summary>A cell that would lose its trailing zero, such as 1.10 next to 2.5, if all cells could be version numbers. Otherwise null.</summary>
    public (int Line, string Text)? LostZero => _hasNoVersion || _beforeOneDigit.Count == 0 ? null : _endsInZero;

    /// <summary>True if the cells are treated as version numbers, because values such as 1.10 and 1.9 share a major version.</summary>
    public bool AreVersions => LostZero is not null && _beforeZero.Overlaps(_beforeOneDigit);

    /// <summary>The first cell, if all cells could be a spreadsheet's serial numbers of dates from 1950 to 2100. Otherwise null.</summary>
    public (int Line, string Text)? SerialDate { get => _hasNonDate ? null : field; private set; }

    /// <summary>Scans a cell's numeric value.</summary>
    public void Scan(double value, (int, string) at)
    {
        _hasNonDate |= value is < FirstDay or > LastDay;
        SerialDate ??= at;
    }

    /// <summary>Scans a cell whose text is a number with at least one of the decimal marks.</summary>
    public void Scan(string text, (int, string) at)
    {
        text = Digits.ToAscii(text);
        bool byPoint = NumberSpelling.TryRead(text, '.', out double withPoint), byComma = NumberSpelling.TryRead(text, ',', out double withComma);
        Marks.Add(byPoint ? withPoint : null, byComma ? withComma : null, at);
        Scan(byPoint ? withPoint : withComma, at);
        bool hasDecimals = text.Contains(byPoint ? '.' : ','), hasExponent = text.AsSpan().ContainsAny('e', 'E');
        _hasDecimals |= hasDecimals;
        HasRealDecimals |= (hasDecimals || hasExponent) && !RoundedCode.Is(text);
        // An exponent with a plus sign does not suggest a code, because the R language writes 100000 as 1e+05.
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

    // 1.05 and 12.50 are prices, because a minor version has no leading zero and rarely reaches 50.
    [GeneratedRegex(@"^[0-9]{1,4}(?:\.[1-4]?[0-9])?\z")]
    private static partial Regex Version();
}
