namespace Hhs.Model;

/// <summary>The indexes that queries have built on the maps of a group. A snapshot saves their orders.</summary>
internal interface IMapIndexSource
{
    /// <summary>Returns the indexes of a map, the most recently used first. The source forgets them, because the saved form needs less memory.</summary>
    IEnumerable<SortedItems> Take(string map);
}

/// <summary>Items in the order of an index.</summary>
/// <param name="Id">Names all that the order depends on, apart from the items' keys and texts.</param>
/// <param name="Items">The items, as they were when they were sorted.</param>
internal sealed record SortedItems(string Id, IEnumerable<GroupItem> Items);
