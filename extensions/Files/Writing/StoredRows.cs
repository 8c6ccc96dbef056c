using System.Globalization;

namespace Hhs.Files;

/// <summary>
/// Index of the rows that a log or set already stores. It recognizes a row of a file even if an earlier import gave the row's cells other types.
/// </summary>
/// <remarks>
/// For example, the cell 4712 is imported as a number from one file. In the next file it is text, because its column also contains F-19.
/// A later release may also parse more formats than the release that stored a row.
/// So a cell matches a stored value if the cell's text can be parsed as that value.
/// </remarks>
/// <param name="options">The import options.</param>
internal sealed class StoredRows(ImportOptions options)
{
    private readonly Dictionary<int, List<(Literal Value, int Count)>> _byHash = [];
    private readonly Dictionary<string, string> _plainNames = new(StringComparer.Ordinal);
    private readonly HashSet<string> _withUnits = [.. options.Number.Select(PropertyNames.Normalize)];

    /// <summary>Adds a stored row.</summary>
    public void Add(Literal value)
    {
        int hash = HashOf(value);
        if (!_byHash.TryGetValue(hash, out var rows)) _byHash.Add(hash, rows = new(1));
        int at = rows.FindIndex(row => row.Value.Equals(value));
        if (at < 0) rows.Add((value, 1));
        else rows[at] = (value, rows[at].Count + 1);
    }

    /// <summary>Returns true if a stored row matches a row of the file. Each stored row matches only once, because a file can have equal rows.</summary>
    /// <param name="row">The file's row.</param>
    /// <param name="value">The value that would be stored for that row.</param>
    public bool TryMatch(ImportRow row, Literal value)
    {
        if (_byHash.Count == 0) return false;
        foreach (var rows in HashesOf(row, value).Select(hash => _byHash.GetValueOrDefault(hash) ?? []))
        {
            int at = rows.FindIndex(stored => stored.Count > 0 && (stored.Value.Equals(value) || IsSame(stored.Value, row)));
            if (at < 0) continue;
            rows[at] = (rows[at].Value, rows[at].Count - 1);
            return true;
        }
        return false;
    }

    /// <summary>Returns true if an earlier release has stored the row without the minus of an amount. Each stored row matches only once.</summary>
    public bool TryMatchUnsigned(ImportRow row)
    {
        if (_withUnits.Count == 0 || _byHash.Count == 0) return false;
        return UnsignedRows.AsImportedEarlier(row) is { } earlier && TryMatch(earlier, earlier.AsValue!);
    }

    /// <summary>Returns the hashes that a stored row can have if it matches the given row of the file.</summary>
    public IEnumerable<int> HashesOf(ImportRow row, Literal value)
    {
        yield return HashOf(value);
        if (row is not { Fields: { } fields, Texts: { } texts }) yield break;
        yield return fields.Count == 1 ? HashOf(texts[0]) : fields.Select((field, i) => HashOf(field.Key, texts[i])).Aggregate((sum, hash) => sum ^ hash);
    }

    /// <summary>
    /// Returns a hash of a row that does not depend on how its cells were parsed. For example, the string "12" and the number 12 have the same hash.
    /// </summary>
    public int HashOf(Literal row)
    {
        if (row is not Literal.Map map) return HashOf(row, _withUnits.Count > 0);
        int hash = 0;
        foreach (var (name, value) in map.Entries) hash ^= HashOf(name, value);
        return hash;
    }

    private int HashOf(string name, Literal value) => HashOf(value, HasUnits(name)) is not 0 and var hash ? HashCode.Combine(PlainOf(name), hash) : 0;

    // Hashes a cell's value so that all ways to parse the cell give the same hash.
    // The hash therefore ignores the position of the decimal mark, the sign, and the order of day and month. It is 0 for a missing value.
    private static int HashOf(Literal value, bool hasUnits)
    {
        if (value is Literal.String text)
        {
            string cell = CellText.Read(text.Value);
            if (CellText.IsMissingValue(cell)) return 0;
            if ((DateSpelling.Read(cell, dayFirst: true) ?? DateSpelling.Read(cell, dayFirst: false)) is { } date)
                return HashCode.Combine(date[..4], HashCode.Combine(date[5], date[6]) + HashCode.Combine(date[8], date[9]), date[10..]);
            string bare = hasUnits ? Amount.Parse(cell)?.Number ?? cell : cell;
            value = ValuesOf(bare).FirstOrDefault() ?? Unquoted(cell);
        }
        if (value is not Literal.Number number) return value.GetHashCode();
        return HashCode.Combine(Math.Abs(number.Value).ToString("E14", CultureInfo.InvariantCulture)[..16]);
    }

    private bool IsSame(Literal stored, ImportRow row)
    {
        // A row from a JSON file has explicit types, so it cannot match a stored row with other types.
        if (row is not { Fields: { } fields, Texts: { } texts }) return false;
        if (fields.Count == 1) return IsSame(stored, fields[0].Value, texts[0], HasUnits(fields[0].Key));
        if (stored is not Literal.Map map) return false;
        var unmatched = map.Entries.ToArray().ToDictionary(StringComparer.Ordinal);
        foreach (var (i, (column, value)) in fields.Index().OrderBy(field => map.Has(field.Item.Key) ? 0 : 1))
        {
            string name = map.Has(column) ? column : unmatched.Keys.FirstOrDefault(other => PlainOf(other) == PlainOf(column)) ?? column;
            unmatched.Remove(name, out var old);
            if (!IsSame(old, value, texts[i], HasUnits(column))) return false;
        }
        return unmatched.Count == 0;
    }

    private static bool IsSame(Literal? stored, Literal? value, string cell, bool hasUnits)
    {
        if (stored is null) return value is null || CellText.IsMissingValue(cell);
        if (stored.Equals(value) || stored.Equals((Literal)cell)) return true;
        // A number can match a stored string. A C# decimal such as 800.50 is stored as a string to keep its zero, but an export writes it as a number.
        if (value is Literal.Number number)
            return stored is Literal.String written && cell.EndsWith('0') && NumberSpelling.ParseStoredDecimal(written.Value) == number.Value;
        if (value is not Literal.String text) return false;
        if (stored is Literal.String old) return IsSame(old.Value, text.Value, cell);
        if (ValuesOf(cell).Contains(stored)) return true;
        // Also match a stored number that is the cell's amount without the surrounding text.
        // For example, earlier releases imported the debit "12.50 DR" as 12.5.
        return hasUnits && stored is Literal.Number storedNumber && Amount.Parse(cell) is { } amount
            && ValuesOf(amount.Number).Contains((Literal)Math.Abs(storedNumber.Value));
    }

    private static bool IsSame(string stored, string value, string cell)
    {
        // Compare without quotes and backslashes. Earlier releases did not understand \" as an escaped quote, so they stored such cells
        // with different quotes and backslashes.
        if (stored.Contains('\\') && value.Contains('"') && Unquoted(stored) == Unquoted(value)) return true;
        return value == cell && (stored == DateSpelling.Read(cell, dayFirst: true) || stored == DateSpelling.Read(cell, dayFirst: false));
    }

    private static IEnumerable<Literal> ValuesOf(string cell)
    {
        if (NumberSpelling.TryRead(cell, '.', out double withPoint)) yield return withPoint;
        if (NumberSpelling.TryRead(cell, ',', out double withComma)) yield return withComma;
        if (CellText.ParseBoolean(cell) is { } boolean) yield return boolean;
        if (CellText.ParseJson(cell) is { } json) yield return json;
    }

    private static string Unquoted(string text) => text.Replace("\\", "", StringComparison.Ordinal).Replace("\"", "", StringComparison.Ordinal);

    private bool HasUnits(string name) => _withUnits.Contains(PlainOf(name));

    private string PlainOf(string name) => _plainNames.TryGetValue(name, out string? plain) ? plain : _plainNames[name] = PropertyNames.Normalize(name);
}
