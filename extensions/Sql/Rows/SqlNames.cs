using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// The names by which SQL can refer to objects. An object can have a local name on this node.
/// Stores of earlier releases also have the seeds of the spaces that their node created. Such a seed works as a name too.
/// </summary>
internal static class SqlNames
{
    /// <summary>
    /// Returns the local names of objects, followed by the seeds of this node's spaces. A local name hides a seed with the same SQL identifier.
    /// </summary>
    public static IReadOnlyList<(string Name, ContentHash Id)> All(IJournal journal) => [.. new LocalNames(journal).All.Concat(SeedsIn(journal))];

    /// <summary>Returns the id of the object with this local name, or else with this seed. Null if there is none.</summary>
    public static ContentHash? Find(IJournal journal, string name) => new LocalNames(journal).TryFind(name, out var id) ? id
        : SeedsIn(journal).Where(seed => NameNormalizer.AreSame(seed.Name, name)).Select(seed => (ContentHash?)seed.Id).FirstOrDefault();

    /// <summary>The advice in error messages about an object without a name.</summary>
    public const string NamingAdvice = "In C#, node.Objects.NameAsync(id, name) gives an object a name";

    // Skips spaces that are no longer stored, because earlier releases deleted a space without deleting its seed.
    private static IEnumerable<(string Name, ContentHash Id)> SeedsIn(IJournal journal) => LocalNames.OfSeeds(journal).All
        .ExceptBy(new LocalNames(journal).All.Select(given => SqlText.NameOf(given.Name)), seed => SqlText.NameOf(seed.Name), StringComparer.OrdinalIgnoreCase)
        .Where(seed => journal.Contains(seed.Id, seed.Id));
}
