using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;

namespace Hhs.Sql;

/// <summary>
/// The names by which SQL can refer to objects. These are the names given on this node, and the seed strings from which this node has
/// created spaces (groups of objects).
/// </summary>
internal static class SqlNames
{
    /// <summary>
    /// Returns the names given to objects on this node, followed by the seed strings from which this node has created spaces (groups of
    /// objects). A seed is omitted if a given name maps to the same SQL identifier.
    /// </summary>
    public static IReadOnlyList<(string Name, ContentHash Id)> All(IJournal journal) => [.. new LocalNames(journal).All.Concat(SeedsIn(journal))];

    /// <summary>
    /// Returns the id of the object with this name. Otherwise returns the id of the space (a group of objects) that this node created from
    /// this seed string, or null if there is none.
    /// </summary>
    public static ContentHash? Find(IJournal journal, string name) => new LocalNames(journal).TryFind(name, out var id) ? id
        : SeedsIn(journal).Where(seed => NameNormalizer.AreSame(seed.Name, name)).Select(seed => (ContentHash?)seed.Id).FirstOrDefault();

    /// <summary>The advice in error messages about an object without a name.</summary>
    public const string NamingAdvice = "In C#, node.NameAsync(id, name) gives an object a name";

    // Returns the seed strings from which this node has created spaces (groups of objects), for use as names.
    // Skips spaces that are no longer stored, because earlier releases deleted a space without deleting its seed.
    private static IEnumerable<(string Name, ContentHash Id)> SeedsIn(IJournal journal) => LocalNames.OfSeeds(journal).All
        .ExceptBy(new LocalNames(journal).All.Select(given => SqlText.NameOf(given.Name)), seed => SqlText.NameOf(seed.Name), StringComparer.OrdinalIgnoreCase)
        .Where(seed => journal.Contains(seed.Id, seed.Id));
}
