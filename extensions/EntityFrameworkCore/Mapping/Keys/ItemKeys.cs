using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Hhs.EntityFrameworkCore;

/// <summary>The spelling of items' keys. <see cref="KeyStore"/> decides which key a row has.</summary>
/// <remarks>
/// After the table's prefix, such as <c>Visit:</c>, a key has one of three forms, which never overlap:
/// the escaped id; <c>#</c> and a hash, if the escaped id is too long; or <c>n</c> and 32 hex digits, if a device has chosen the key.
/// </remarks>
internal static partial class ItemKeys
{
    /// <summary>Returns the key of a row that has no key in <see cref="HhsKey"/>.</summary>
    public static string Of(RowTable table, string id)
    {
        string escaped = table.Ids.IsText ? Escape(id, table.Ids.IsComposite) : id;
        return table.KeyPrefix + (escaped.Length <= IdLengthMax ? escaped : $"#{Hashes.Of(id):N}");
    }

    /// <summary>Returns a random key in the form that devices use.</summary>
    public static string New(RowTable table) => $"{table.KeyPrefix}n{Guid.NewGuid():N}";

    public static bool IsDeviceKey(RowTable table, string key) => SuffixOf(table, key) is { } suffix && DeviceSuffix().IsMatch(suffix);

    public static bool IsHashed(RowTable table, string key) => table.Ids.IsText && SuffixOf(table, key) is ['#', ..] and { Length: 33 };

    /// <summary>Returns the id that a hostile key spells out, or null if it spells none in the one valid way.</summary>
    public static string? IdIn(RowTable table, string key)
    {
        if (SuffixOf(table, key) is not { Length: <= IdLengthMax } suffix) return null;
        string id = EscapedUnit().Replace(suffix, unit => $"{(char)Convert.ToUInt16(unit.Value[1..], 16)}");
        return table.Ids.Parse(id) is not null && Of(table, id) == key ? id : null;
    }

    private static string? SuffixOf(RowTable table, string key) =>
        key.StartsWith(table.KeyPrefix, StringComparison.Ordinal) ? key[table.KeyPrefix.Length..] : null;

    private static string Escape(string id, bool keepsCommas)
    {
        var escaped = new StringBuilder(id.Length);
        bool looksLikeDeviceKey = DeviceSuffix().IsMatch(id);
        foreach (char unit in id)
        {
            bool isPlain = char.IsAsciiLetterOrDigit(unit) || unit is '-' or '_' or '.' or '@' || (keepsCommas && unit == ',');
            if (isPlain && !(looksLikeDeviceKey && unit == 'n')) escaped.Append(unit);
            else escaped.Append(CultureInfo.InvariantCulture, $"~{(int)unit:x4}");
        }
        return escaped.ToString();
    }

    /// <summary>The most characters after the table's prefix. Changing it would change stored keys.</summary>
    public const int IdLengthMax = 48;

    [GeneratedRegex(@"\An[0-9a-f]{32}\z")]
    private static partial Regex DeviceSuffix();

    [GeneratedRegex("~[0-9a-f]{4}")]
    private static partial Regex EscapedUnit();
}
