using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model;

namespace Hhs.Actors.Node;

/// <summary>The names that objects have at this node, kept in its store as settings <c>name/NAME</c>.</summary>
internal sealed class LocalNames(IJournal journal, string prefix = StoreKeys.Name)
{
    /// <summary>The seeds of the spaces that this node has created. SQL takes them for names, but they keep no other object from having that name.</summary>
    public static LocalNames OfSeeds(IJournal journal) => new(journal, StoreKeys.Seed);

    /// <summary>All of them, in ordinal order.</summary>
    public IReadOnlyList<(string Name, ContentHash Id)> All =>
    [
        .. journal.Settings(prefix)
            .Where(s => ContentHash.TryParse(s.Value.Span, out _))
            .Select(s => (s.Key[prefix.Length..], ContentHash.Parse(Encoding.ASCII.GetString(s.Value.Span)))),
    ];

    public bool TryFind(string name, out ContentHash id)
    {
        foreach (string spelling in Accents.Spellings(name))
        {
            if (journal.TryGetSetting(prefix + spelling, out var value) && ContentHash.TryParse(value.Span, out id)) return true;
        }
        id = default;
        return false;
    }

    /// <summary>Gives an object a name, durably, whatever had it before.</summary>
    public void Give(string name, ContentHash id) => journal.PutSetting(prefix + Accents.Seen(name), Encoding.ASCII.GetBytes(id.ToString()));

    /// <summary>Takes a name away, durably.</summary>
    public void Take(string name) => journal.PutSetting(prefix + name, null);

    /// <summary>Why something cannot be a name; null if it can.</summary>
    public static string? WhyNot(string name)
    {
        string seen = Accents.Seen(name);
        bool isName = seen.Length is > 0 and <= LengthMax
            && !name.Any(char.IsControl)
            && seen[0] != '-'
            && !ContentHash.TryParse(seen, out _);
        if (isName) return null;
        return $"'{Reject.Excerpt(name)}' cannot be a name: 1 to {LengthMax} characters, no control characters, no '-' in front, and not an id";
    }

    private const int LengthMax = 128;
}
