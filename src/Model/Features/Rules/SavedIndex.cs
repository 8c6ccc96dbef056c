namespace Hhs.Model;

/// <summary>The items of one version of a map, split by whether a snapshot has their place in an index.</summary>
/// <param name="Table">The saved items.</param>
/// <param name="Sorted">Rows of the table, in the order of the index.</param>
/// <param name="Unsorted">All other items of the version.</param>
internal sealed record SavedIndex(ItemTable Table, ReadOnlyMemory<int> Sorted, List<GroupItem> Unsorted);
