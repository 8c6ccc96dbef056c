using System.Globalization;
using System.Text;
using Hhs.Actors.Node;

namespace Hhs.Files.Writing;

/// <summary>Property names for the columns of a file.</summary>
/// <remarks>
/// A column finds the property of its exact name, or else one that differs in case, blanks and punctuation. Signs and accents can mean
/// something else: Tax % is only similar to Tax. Vowel signs, as Hindi and Thai have them, are letters like any other.
/// </remarks>
internal sealed class PropertyNames
{
    private readonly HashSet<string> _exact = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _plain = new(StringComparer.Ordinal), _similar = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _ofColumns = new(StringComparer.Ordinal);

    /// <param name="names">Names that there are.</param>
    public PropertyNames(params IEnumerable<string> names)
    {
        foreach (string name in names) Add(name);
    }

    /// <summary>Adds a name that there is.</summary>
    public void Add(string name)
    {
        if (!_exact.Add(name)) return;
        if (Plain(name) is { Length: > 0 } plain) _plain.TryAdd(plain, name);
        if (Letters(name) is { Length: > 0 } letters) _similar.TryAdd(letters, name);
    }

    /// <summary>Whether there is such a name, however it is spelled.</summary>
    public bool Has(string name) => Nearest(name) is not null;

    /// <summary>The property that is called like a column, or has a similar name; null for none.</summary>
    public string? Nearest(string column) => Same(column) ?? _similar.GetValueOrDefault(Letters(column));

    /// <summary>Gives each column of a file a property of its own.</summary>
    /// <param name="columns">The columns' names.</param>
    /// <param name="isMeant">Whether a column is meant for a property whose name is only similar.</param>
    /// <returns>A note for each column that has such a property.</returns>
    public List<string> Assign(IReadOnlyList<string> columns, Func<string, string, bool> isMeant)
    {
        var taken = new HashSet<string>(StringComparer.Ordinal);
        var notes = new List<string>();
        var open = new List<string>();
        foreach (string column in columns.Distinct().OrderBy(column => _exact.Contains(column) ? 0 : 1))
        {
            if (Same(column) is { } same && taken.Add(same)) _ofColumns[column] = same;
            else open.Add(column);
        }
        foreach (var rivals in open.GroupBy(Letters))
        {
            string? similar = _similar.TryGetValue(rivals.Key, out string? found) && !taken.Contains(found) ? found : null;
            foreach (string column in rivals)
            {
                bool isThat = similar is not null && rivals.Count() == 1 && isMeant(column, similar);
                _ofColumns[column] = isThat ? similar! : column;
                if (isThat) notes.Add($"'{column}' is taken for '{similar}'");
                else if (similar is not null) notes.Add($"'{column}' is a new column beside '{similar}': to write into that one, give it that name");
            }
        }
        return notes;
    }

    /// <summary>The property that a column is: one that there is, or else a new one.</summary>
    public string Of(string column) => _ofColumns.TryGetValue(column, out string? name) ? name : _ofColumns[column] = Same(column) ?? column;

    /// <summary>The column with a name, however it is spelled.</summary>
    public static string? Find(IEnumerable<string> columns, string name) => new PropertyNames(columns).Nearest(name);

    /// <summary>Whether two names are one, however they are spelled.</summary>
    public static bool AreSame(string one, string other) => Letters(one) == Letters(other);

    /// <summary>A name without case, blanks and punctuation.</summary>
    public static string Plain(string name)
    {
        var plain = new StringBuilder();
        bool isApart = false;
        // A Mac has letters with accents as two characters.
        foreach (var rune in Accents.Spellings(name)[^1].EnumerateRunes())
        {
            bool counts = IsLetter(rune) || IsAccent(rune) || Rune.IsSymbol(rune) || rune.Value is '%' or '‰' or '٪' or '％' or '#';
            if (isApart && Rune.IsDigit(rune) && plain.Length > 0 && char.IsDigit(plain[^1])) plain.Append('.');   // Q1.1 is not Q11
            if (counts) plain.Append(Rune.ToUpperInvariant(rune).ToString());
            isApart = !counts;
        }
        return name.EndsWith('-') ? $"{plain}-" : plain.ToString();   // the blood group A-
    }

    private string? Same(string column) => _exact.Contains(column) ? column : _plain.GetValueOrDefault(Plain(column));

    private static string Letters(string name) => string.Concat(Plain(name).EnumerateRunes().Where(IsLetter));

    private static bool IsLetter(Rune rune) => Rune.IsLetter(rune) || Rune.IsNumber(rune)
        || (Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark && !IsAccent(rune));

    private static bool IsAccent(Rune rune) => rune.Value is >= 0x300 and <= 0x36f;
}
