using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;

namespace Hhs.Sql;

/// <summary>Object names that SQL can use: the local names, and the seeds of the spaces that this node has created.</summary>
internal static class SqlNames
{
    /// <summary>Returns all names, with the local names first. A seed is omitted if a local name has the same spelling in SQL.</summary>
    public static IReadOnlyList<(string Name, ContentHash Id)> All(IJournal journal) => [.. new LocalNames(journal).All.Concat(SeedsIn(journal))];

    /// <summary>Returns the object with this name or seed; null if there is none.</summary>
    public static ContentHash? Find(IJournal journal, string name) => new LocalNames(journal).TryFind(name, out var id) ? id
        : SeedsIn(journal).Where(seed => NameNormalizer.AreSame(seed.Name, name)).Select(seed => (ContentHash?)seed.Id).FirstOrDefault();

    /// <summary>The advice in error messages about an object without a name.</summary>
    public const string NamingAdvice = "In C#, node.NameAsync(id, name) gives an object a name";

    // Check that each space still exists, because an earlier release deletes a space without deleting its seed.
    private static IEnumerable<(string Name, ContentHash Id)> SeedsIn(IJournal journal) => LocalNames.OfSeeds(journal).All
        .ExceptBy(new LocalNames(journal).All.Select(given => SqlText.NameOf(given.Name)), seed => SqlText.NameOf(seed.Name), StringComparer.OrdinalIgnoreCase)
        .Where(seed => journal.Contains(seed.Id, seed.Id));
}
