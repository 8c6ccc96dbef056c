using System.Globalization;
using System.Text;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>Matches the columns of a file to property names.</summary>
/// <remarks>
/// A column matches the property with its exact name, or else a property that differs only in case, spaces and punctuation.
/// Names that also differ in symbols or accents, such as "Tax %" and "Tax", may mean different things.
/// They count as similar instead of matching, and the caller decides about them.
/// Vowel signs, as in Hindi and Thai, count as letters and not as accents.
/// </remarks>
internal sealed class PropertyNames
{
    private readonly HashSet<string> _exact = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _byNormalized = new(StringComparer.Ordinal), _byLetters = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _byColumn = new(StringComparer.Ordinal);

    /// <summary>Creates a matcher from column names to the given properties.</summary>
    /// <param name="names">The existing property names.</param>
    public PropertyNames(params IEnumerable<string> names)
    {
        foreach (string name in names) Add(name);
    }

    /// <summary>Adds an existing property name.</summary>
    public void Add(string name)
    {
        if (!_exact.Add(name)) return;
        if (Normalize(name) is { Length: > 0 } plain) _byNormalized.TryAdd(plain, name);
        if (Letters(name) is { Length: > 0 } letters) _byLetters.TryAdd(letters, name);
    }

    /// <summary>Returns true if a property has the same or a similar name.</summary>
    public bool Has(string name) => Nearest(name) is not null;

    /// <summary>Returns the property with the same name as a column, or else with a similar name. Returns null if there is neither.</summary>
    public string? Nearest(string column) => FindSame(column) ?? _byLetters.GetValueOrDefault(Letters(column));

    /// <summary>Assigns a distinct property to each column of a file.</summary>
    /// <param name="columns">The column names.</param>
    /// <param name="shouldUseSimilar">Decides whether a column should use a property with a similar name, such as "Tax" for the column "Tax %".</param>
    /// <returns>Messages for the user. Each names a column and a similar, otherwise unused property, and says whether the column uses it.</returns>
    public List<string> Assign(IReadOnlyList<string> columns, Func<string, string, bool> shouldUseSimilar)
    {
        var taken = new HashSet<string>(StringComparer.Ordinal);
        var notes = new List<string>();
        var unmatched = new List<string>();
        foreach (string column in columns.Distinct().OrderBy(column => _exact.Contains(column) ? 0 : 1))
        {
            if (FindSame(column) is { } same && taken.Add(same)) _byColumn[column] = same;
            else unmatched.Add(column);
        }
        foreach (var sameLetters in unmatched.GroupBy(Letters))
        {
            string? similar = _byLetters.TryGetValue(sameLetters.Key, out string? found) && !taken.Contains(found) ? found : null;
            foreach (string column in sameLetters)
            {
                bool usesSimilar = similar is not null && sameLetters.Count() == 1 && shouldUseSimilar(column, similar);
                _byColumn[column] = usesSimilar ? similar! : column;
                if (usesSimilar) notes.Add($"'{column}' is taken for '{similar}'");
                else if (similar is not null) notes.Add($"'{column}' is a new column beside '{similar}': to write into that one, give it that name");
            }
        }
        return notes;
    }

    /// <summary>Returns the existing or new property for a column.</summary>
    public string Of(string column) => _byColumn.TryGetValue(column, out string? name) ? name : _byColumn[column] = FindSame(column) ?? column;

    /// <summary>Returns the column with the same or a similar name, or null.</summary>
    public static string? Find(IEnumerable<string> columns, string name) => new PropertyNames(columns).Nearest(name);

    /// <summary>Returns true if two names have the same letters and digits, ignoring case, accents and symbols.</summary>
    public static bool AreSame(string one, string other) => Letters(one) == Letters(other);

    /// <summary>Normalizes a name: converts it to upper case, and removes spaces and punctuation.</summary>
    public static string Normalize(string name)
    {
        var plain = new StringBuilder();
        bool followsSeparator = false;
        // Normalize the name's Unicode form first, because macOS writes an accented letter as two code points.
        foreach (var rune in NameNormalizer.Spellings(name)[^1].EnumerateRunes())
        {
            bool counts = IsLetter(rune) || IsAccent(rune) || Rune.IsSymbol(rune) || rune.Value is '%' or '‰' or '٪' or '％' or '#';
            // Keep a separator between two digits, so that the names Q1.1 and Q11 stay different.
            if (followsSeparator && Rune.IsDigit(rune) && plain.Length > 0 && char.IsDigit(plain[^1])) plain.Append('.');
            if (counts) plain.Append(Rune.ToUpperInvariant(rune).ToString());
            followsSeparator = !counts;
        }
        return name.EndsWith('-') ? $"{plain}-" : plain.ToString();   // Keep a trailing minus, as in the blood group A-.
    }

    private string? FindSame(string column) => _exact.Contains(column) ? column : _byNormalized.GetValueOrDefault(Normalize(column));

    private static string Letters(string name) => string.Concat(Normalize(name).EnumerateRunes().Where(IsLetter));

    private static bool IsLetter(Rune rune) => Rune.IsLetter(rune) || Rune.IsNumber(rune)
        || (Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark && !IsAccent(rune));

    private static bool IsAccent(Rune rune) => rune.Value is >= 0x300 and <= 0x36f;
}
