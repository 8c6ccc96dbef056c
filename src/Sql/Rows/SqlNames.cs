using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;

namespace Hhs.Sql;

/// <summary>Names by which SQL finds objects: those that they were given, and the seeds of the spaces that this node has created.</summary>
internal static class SqlNames
{
    /// <summary>All of them, the given ones first. A seed gives way to a name that SQL spells alike.</summary>
    public static IReadOnlyList<(string Name, ContentHash Id)> In(IJournal journal) => [.. new LocalNames(journal).All.Concat(SeedsIn(journal))];

    /// <summary>The object that a text is the name of; null for none.</summary>
    public static ContentHash? Find(IJournal journal, string name) => new LocalNames(journal).TryFind(name, out var id) ? id
        : SeedsIn(journal).Where(seed => Accents.AreSame(seed.Name, name)).Select(seed => (ContentHash?)seed.Id).FirstOrDefault();

    /// <summary>The advice for an object that has none.</summary>
    public const string Advice = "In C#, node.NameAsync(id, name) gives an object a name";

    // An earlier release deletes a space, and leaves its seed.
    private static IEnumerable<(string Name, ContentHash Id)> SeedsIn(IJournal journal) => LocalNames.OfSeeds(journal).All
        .ExceptBy(new LocalNames(journal).All.Select(given => SqlText.NameOf(given.Name)), seed => SqlText.NameOf(seed.Name), StringComparer.OrdinalIgnoreCase)
        .Where(seed => journal.Contains(seed.Id, seed.Id));
}
