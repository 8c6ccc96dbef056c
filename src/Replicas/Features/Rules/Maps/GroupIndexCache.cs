using System.Text;

namespace Hhs.Replicas;

/// <summary>The indexes of one map of a group.</summary>
/// <remarks>
/// Only indexed queries use it. It moves between versions by the keys that differ, so a rollback costs as much as a write.
/// It lives until the next snapshot, and only the code that owns the space uses it.
/// </remarks>
internal sealed class GroupIndexCache : IItemTexts
{
    private ItemMap _items = ItemMap.Empty;
    private Settlement? _at;   // It holds its state, which the space may have dropped by the next query.

    public GroupIndexCache() => Indexes = new(this);

    public MapIndexes Indexes { get; }

    public int KeyCount => _items.Count;

    /// <summary>The orders of the indexes, for a snapshot.</summary>
    public IEnumerable<SortedItems> Orders =>
        Indexes.Built.Where(index => !index.HasZoneChanged).Select(index => new SortedItems(IdOf(index.Columns), index.Rows.ToItems()));

    /// <summary>Returns true if a snapshot would hold nearly all items of an index, and lose no other index for it.</summary>
    public bool IsWorthSaving(ItemIndex index) => index.Undecided.Count <= KeyCount / 8 && _items.Saved.HasRoomFor(IdOf(index.Columns));

    SavedIndex? IItemTexts.FindSaved(ItemOrder[] columns) => _items.FindIndex(IdOf(columns));

    Queue<(string Key, byte[] Text)> IItemTexts.AllTexts()
    {
        Queue<(string, byte[])> texts = new(_items.Count);
        foreach (var item in _items.ToSorted()) texts.Enqueue((item.Key, item.TextToArray()));
        return texts;
    }

    public byte[] TextOf(string key) => _items.Find(key)?.TextToArray() ?? [];

    public void MoveTo(GroupSpace space, string map, DagVersion at)
    {
        bool isSameLog = _at?.Space == space.Space;
        if (isSameLog && at.Tips.SequenceEqual(_at!.Version.Tips)) return;
        var (settled, items) = (space.Space.Settle(at), space.MapAt(map, at) ?? ItemMap.Empty);
        if (_at is not null)
        {
            Indexes.BeginMove(isSameLog ? _at.Version : DagVersion.Empty);
            foreach (string key in isSameLog ? space.ChangedKeys(map, _at, settled) : items.KeysDifferingFrom(_items)) Indexes.Outdate(key, TextOf(key));
        }
        (_at, _items) = (settled, items);
    }

    // A saved order holds only for the code that has sorted it. These libraries can change while the model stays the same.
    private static string IdOf(ItemOrder[] columns)
    {
        string zone = ItemIndex.ZoneOf(columns) is { } local ? HashOf(local).ToString() : "";
        var fields = columns.Select(column => $"{column.Field.GetType().Module.ModuleVersionId} {(column.IsDescending ? '-' : '+')}{column.Field.Id}");
        return $"{typeof(ItemIndex).Module.ModuleVersionId} {Environment.Version.Major} {zone} {string.Join('\n', fields)}";
    }

    private static ContentHash HashOf(TimeZoneInfo zone) => ContentHash.Of(Encoding.UTF8.GetBytes(zone.ToSerializedString()));
}
