namespace Hhs.Model;

/// <summary>One named collection in an object's snapshot, such as a record's fields. The object's data type supplies it.</summary>
/// <param name="Name">The collection's name. For a nested object, the name starts with that object's id.</param>
/// <param name="IsKeyed">True if items have keys, and false if they only have positions.</param>
/// <param name="Items">Returns all items. Keyed items can be in any order, with each key once. Other items must be in list order.</param>
internal sealed record StateCollection(string Name, bool IsKeyed, Func<IEnumerable<StateItem>> Items)
{
    /// <summary>For a keyed collection, returns the keys of all items that may have changed since an earlier version. Keys may repeat.</summary>
    /// <remarks>Null if the changes are unknown. The collection's tree is then rebuilt.</remarks>
    public Func<DagVersion, IEnumerable<ReadOnlyMemory<byte>>>? ChangedKeysSince { get; init; }

    /// <summary>
    /// The immutable .NET object from which the items are read, or null if there is none.
    /// If two snapshots have the same instance here, the collection is unchanged and its tree is reused.
    /// </summary>
    public object? Source { get; init; }

    /// <summary>
    /// For a keyed collection of an object in a space, returns the keys of the items that an operation affects. Null if any item may be affected.
    /// </summary>
    public Func<Literal.Map, IEnumerable<ReadOnlyMemory<byte>>>? KeysChangedBy { get; init; }

    /// <summary>For a keyed collection, returns the item with the given key, or null if there is none.</summary>
    public Func<ReadOnlyMemory<byte>, StateItem?>? Find { get; init; }

    /// <summary>
    /// Set only for the collection of a record's fields. The function returns true if the named field was written, but all its latest writes remove it.
    /// </summary>
    public Func<string, bool>? IsRemoved { get; init; }

    /// <summary>The placeholder collection of a data type that does not describe its contents. It is empty, so it appears in no tree.</summary>
    public static readonly StateCollection Undescribed = new("untold", IsKeyed: false, () => []);

    /// <summary>A copy of this collection without items, for a collection that no longer exists.</summary>
    public StateCollection Emptied => this with { Items = () => [], ChangedKeysSince = null, Find = static _ => null };

    /// <summary>
    /// A copy of this collection without change tracking, so that its tree is built from scratch.
    /// Use it for a collection that the previous snapshot did not have.
    /// </summary>
    public StateCollection ForRebuild => this with { ChangedKeysSince = null };

    /// <summary>Returns this collection as the containing object lists it, with the nested object's id before its name.</summary>
    public StateCollection NestedIn(string id) => this with { Name = $"{id}/{Name}" };
}
