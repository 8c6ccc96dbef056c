using System.Globalization;
using System.Text.RegularExpressions;
using Hhs.Files.Spelling;

namespace Hhs.Files.Reading;

/// <summary>The cells of a column that are written like numbers: their decimal mark, and whether they can be codes or versions.</summary>
internal sealed partial class NumberCells
{
    private readonly HashSet<int> _beforeOneDigit = [], _beforeZero = [];
    private (int Line, string Text)? _exponent, _signed, _plus, _endsInZero;
    private bool _hasDecimals, _hasUnsigned, _hasNegative, _hasNoVersion, _hasNoDay;

    /// <summary>The cells that need a decimal point, and those that need a comma.</summary>
    public TwoWays Marks { get; } = new();

    /// <summary>Whether a cell has decimals or an exponent that no long code has.</summary>
    public bool AreMeasured { get; private set; }

    /// <summary>A cell that can be a code, if no other shows that it is none: 12E1 can be a room, (2) and 2- a place in a list, +4930123 a telephone.</summary>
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

    /// <summary>A cell such as 1.10 beside 2.5, if all can be versions.</summary>
    public (int Line, string Text)? LostZero => _hasNoVersion || _beforeOneDigit.Count == 0 ? null : _endsInZero;

    /// <summary>Whether they are taken for versions: 1.10 stands beside 1.9.</summary>
    public bool AreVersions => LostZero is not null && _beforeZero.Overlaps(_beforeOneDigit);

    /// <summary>The first cell, if all can be days from 1950 to 2100 as a spreadsheet counts them.</summary>
    public (int Line, string Text)? Day { get => _hasNoDay ? null : field; private set; }

    /// <summary>Looks at a number that a workbook has as one.</summary>
    public void Look(double value, (int, string) at)
    {
        _hasNoDay |= value is < FirstDay or > LastDay;
        Day ??= at;
    }

    /// <summary>Looks at a cell that is a number by one of the marks.</summary>
    public void Look(string text, (int, string) at)
    {
        text = Digits.Plain(text);
        bool byPoint = NumberSpelling.TryRead(text, '.', out double withPoint), byComma = NumberSpelling.TryRead(text, ',', out double withComma);
        Marks.Look(byPoint ? withPoint : null, byComma ? withComma : null, at);
        Look(byPoint ? withPoint : withComma, at);
        bool hasDecimals = text.Contains(byPoint ? '.' : ','), hasExponent = text.AsSpan().ContainsAny('e', 'E');
        _hasDecimals |= hasDecimals;
        AreMeasured |= (hasDecimals || hasExponent) && !RoundedCode.Is(text);
        if (hasExponent && !text.Contains('+')) _exponent ??= at;   // R writes 1e+05 for 100000
        if (text is ['(', ..] or [.., '-']) _signed ??= at;
        else _hasUnsigned = true;
        if (text[0] == '+') _plus ??= at;
        _hasNegative |= text[0] == '-';
        if (!_hasNoVersion) LookAtVersion(text, at);
    }

    private void LookAtVersion(string text, (int, string) at)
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

    // 1.05 and 12.50 are prices: no version has a zero in front, and few count to fifty.
    [GeneratedRegex(@"^[0-9]{1,4}(?:\.[1-4]?[0-9])?\z")]
    private static partial Regex Version();
}
