using System.Text;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>The local names of objects, stored as settings <c>name/NAME</c>.</summary>
internal sealed class LocalNames(IJournal journal, string prefix = StoreKeys.Name)
{
    /// <summary>
    /// Returns a second table of names, for spaces.
    /// A node creates a space from a string called its seed, and SQL queries can use the seed as the space's name.
    /// The table is separate, because a seed can equal the ordinary name of another object.
    /// </summary>
    public static LocalNames OfSeeds(IJournal journal) => new(journal, StoreKeys.Seed);

    /// <summary>All names with their object ids, in ordinal order of the names.</summary>
    public IReadOnlyList<(string Name, ContentHash Id)> All =>
    [
        .. journal.Settings(prefix)
            .Where(s => ContentHash.TryParse(s.Value.Span, out _))
            .Select(s => (s.Key[prefix.Length..], ContentHash.Parse(Encoding.ASCII.GetString(s.Value.Span)))),
    ];

    public bool TryFind(string name, out ContentHash id)
    {
        foreach (string spelling in NameNormalizer.Spellings(name))
        {
            if (journal.TryGetSetting(prefix + spelling, out var value) && ContentHash.TryParse(value.Span, out id)) return true;
        }
        id = default;
        return false;
    }

    /// <summary>Finds many names in one call of the store. Unlike <see cref="TryFind"/>, it tries only the first spelling of each.</summary>
    public Dictionary<string, ContentHash> FindAll(IEnumerable<string> names)
    {
        var keys = names.Distinct().ToDictionary(name => name, name => prefix + NameNormalizer.Spellings(name)[0]);
        var stored = journal.GetSettings(keys.Values);
        var found = new Dictionary<string, ContentHash>(StringComparer.Ordinal);
        foreach (var (name, key) in keys)
        {
            if (stored.TryGetValue(key, out var value) && ContentHash.TryParse(value.Span, out var id)) found[name] = id;
        }
        return found;
    }

    /// <summary>Assigns a name to an object durably, even if another object had that name.</summary>
    public void Assign(string name, ContentHash id) => journal.PutSetting(prefix + NameNormalizer.Clean(name), Encoding.ASCII.GetBytes(id.ToString()));

    /// <summary>Returns the setting that <see cref="Assign"/> writes.</summary>
    public (string Name, byte[]? Value) SettingFor(string name, ContentHash id) => (prefix + NameNormalizer.Clean(name), Encoding.ASCII.GetBytes($"{id}"));

    /// <summary>Removes a name durably.</summary>
    public void Remove(string name) => journal.PutSetting(prefix + name, null);

    /// <summary>Returns the reason why a text is not a valid name, or null if it is valid.</summary>
    public static string? WhyInvalid(string name)
    {
        string cleaned = NameNormalizer.Clean(name);
        bool isName = cleaned.Length is > 0 and <= LengthMax
            && !name.Any(char.IsControl)
            && cleaned[0] != '-'
            && !ContentHash.TryParse(cleaned, out _);
        if (isName) return null;
        return $"'{Reject.Excerpt(name)}' cannot be a name: 1 to {LengthMax} characters, no control characters, no '-' in front, and not an id";
    }

    private const int LengthMax = 128;
}
