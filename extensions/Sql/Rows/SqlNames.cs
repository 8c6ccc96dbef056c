using Hhs.Actors.Journal;
using Hhs.Actors.Node;

namespace Hhs.Sql;

/// <summary>
/// The names by which SQL can refer to objects. An object can have a local name on this node.
/// A space (a group of objects) is created from a string called its seed. If this node created the space, the seed works as a name too.
/// </summary>
internal static class SqlNames
{
    /// <summary>
    /// Returns the local names of objects, followed by the seeds of this node's spaces. A seed is the string that a space was created from.
    /// A seed is omitted if a local name maps to the same SQL identifier.
    /// </summary>
    public static IReadOnlyList<(string Name, ContentHash Id)> All(IJournal journal) => [.. new LocalNames(journal).All.Concat(SeedsIn(journal))];

    /// <summary>
    /// Returns the id of the object with this name, or null if there is none. Local names are tried first.
    /// A space (a group of objects) also matches if this node created it with the name as its seed string.
    /// </summary>
    public static ContentHash? Find(IJournal journal, string name) => new LocalNames(journal).TryFind(name, out var id) ? id
        : SeedsIn(journal).Where(seed => NameNormalizer.AreSame(seed.Name, name)).Select(seed => (ContentHash?)seed.Id).FirstOrDefault();

    /// <summary>The advice in error messages about an object without a name.</summary>
    public const string NamingAdvice = "In C#, node.Objects.NameAsync(id, name) gives an object a name";

    // Returns the seeds of this node's spaces. A seed is the string that a space was created from, and serves as its name.
    // Skips spaces that are no longer stored, because earlier releases deleted a space without deleting its seed.
    private static IEnumerable<(string Name, ContentHash Id)> SeedsIn(IJournal journal) => LocalNames.OfSeeds(journal).All
        .ExceptBy(new LocalNames(journal).All.Select(given => SqlText.NameOf(given.Name)), seed => SqlText.NameOf(seed.Name), StringComparer.OrdinalIgnoreCase)
        .Where(seed => journal.Contains(seed.Id, seed.Id));
}
