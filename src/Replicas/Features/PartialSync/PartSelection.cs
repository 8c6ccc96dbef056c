using System.Globalization;
using System.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Parts;

/// <summary>Selects the data of a partial copy by a text such as <c>last 100</c> or <c>fields a..f</c>.</summary>
/// <remarks>The meaning depends on the object's type, which is known only after the object has been found. Source: docs/peer-to-peer/partial-sync.md.</remarks>
public sealed record PartSelection
{
    private PartSelection(string text, Kind kind, string from, string upTo, int count) =>
        (Text, SelectionKind, From, UpTo, Count) = (text, kind, from, upTo, count);

    private enum Kind { All, First, Last, Names, Element, Hashes }

    /// <summary>The text of the selection, such as <c>last 100</c>.</summary>
    public string Text { get; }

    private Kind SelectionKind { get; }

    private string From { get; }

    private string UpTo { get; }

    private int Count { get; }

    /// <summary>Selects all current contents of the object, without its history.</summary>
    public static readonly PartSelection All = new("all", Kind.All, "", "", 0);

    /// <summary>Parses a selection. If the text is invalid, it returns false and an error message for the user.</summary>
    public static bool TryParse(string text, out PartSelection selection, out string why)
    {
        string input = text.Trim();
        string[] words = input.Split(' ', 2, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        string rest = words.Length == 2 ? words[1] : "";
        var read = Read(input, words.Length == 0 ? "" : words[0].ToLowerInvariant(), rest);
        selection = read ?? All;
        why = read is null ? $"'{Reject.Excerpt(input)}' is not a valid selection: expected {Examples}" : "";
        return read is not null;
    }

    /// <summary>Computes the range to request for an object type. Returns false and the reason if the type does not support this selection.</summary>
    internal bool TryGetRange(string typeId, out StateRange range, out string why)
    {
        range = StateRange.All;
        why = "";
        string? collection = CollectionOf(typeId)?.Name;
        switch (SelectionKind)
        {
            case Kind.All: return true;
            case Kind.Last when collection is StateNames.Fields or StateNames.Records: range = new StateRange.Last(Count); return true;
            case Kind.First when collection is StateNames.Fields: range = new StateRange.Places(0, Count); return true;
            case Kind.Names when collection is StateNames.Fields:
                byte[] from = Encoding.UTF8.GetBytes(Count < 0 ? UpTo : From), upTo = Encoding.UTF8.GetBytes(UpTo);
                // The upper bound is normally a prefix. For example, 'fields a..f' includes 'fox', and 'item KEY' includes all fields of
                // that item. Only 'field NAME' needs an exact match.
                bool isExactName = Count < 0 && UpTo == From;
                range = new StateRange.Keys(from, isExactName ? upTo : [.. upTo, 0xff]);
                return true;
            case Kind.Element when collection is StateNames.Elements:
                byte[] key = CanonicalJson.Hash(From).ToBytes();
                range = new StateRange.Keys(key, key);
                return true;
            // Elements are ordered by hash, so several devices can divide a large set by hash ranges.
            case Kind.Hashes when collection is StateNames.Elements:
                range = new StateRange.Keys(Convert.FromHexString(From), Convert.FromHexString(UpTo.PadRight(2 * ContentHash.SizeBytes, 'f')));
                return true;
            default:
                why = collection switch
                {
                    StateNames.Records => "for a log, select 'last 100' or 'all'",
                    StateNames.Fields =>
                        "for a record or map, select 'fields a..f', 'field NAME', 'items a..f', 'item KEY', 'first 100', 'last 100' or 'all'",
                    StateNames.Elements => "for a set, select 'element VALUE', 'hashes 00..7f' or 'all'",
                    _ => $"for {TypeTitles.Of(typeId)}, you can only select 'all'",
                };
                return false;
        }
    }

    /// <summary>
    /// Returns the name of the snapshot section that holds the contents of an object type, and whether the items in that section have keys.
    /// Returns null if the type does not support partial copies.
    /// </summary>
    internal static (string Name, bool IsKeyed)? CollectionOf(string typeId) =>
        TypeRegistry.BuiltIn.Describe(typeId)?.Collection is { } name ? (name, name is not (StateNames.Items or StateNames.Runs)) : null;

    /// <inheritdoc/>
    public override string ToString() => Text;

    private static PartSelection? Read(string input, string word, string rest) => word switch
    {
        "all" when rest.Length == 0 => All,
        "first" when TryCount(rest, out int count) => new(input, Kind.First, "", "", count),
        "last" when TryCount(rest, out int count) => new(input, Kind.Last, "", "", count),
        "field" when rest.Length > 0 => new(input, Kind.Names, rest, rest, -1),
        "item" when rest.Length > 0 => new(input, Kind.Names, rest, rest + "/", -1),
        "fields" or "items" when rest != ".." && rest.Split("..") is [var from, var upTo] => new(input, Kind.Names, from, upTo, 0),
        "element" when rest.Length > 0 => new(input, Kind.Element, rest, "", 0),
        "hashes" when rest.Split("..") is [var from, var upTo] && IsHex(from) && IsHex(upTo) => new(input, Kind.Hashes, from, upTo, 0),
        _ => null,
    };

    private static bool IsHex(string text) => text.Length % 2 == 0 && text.Length <= 2 * ContentHash.SizeBytes && text.All(char.IsAsciiHexDigit);

    private static bool TryCount(string text, out int count) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out count) && count > 0;

    private const string Examples =
        "'all', 'last 100', 'first 100', 'fields a..f', 'field NAME', 'items a..f', 'item KEY', 'element VALUE' or 'hashes 00..7f'";
}
