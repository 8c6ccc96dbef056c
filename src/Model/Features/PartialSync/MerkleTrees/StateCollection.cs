namespace Hhs.Model.States;

/// <summary>One collection of an object's state at a version, as the object's type tells it.</summary>
/// <param name="Name">Its name; those of a nested object begin with its id.</param>
/// <param name="IsKeyed">Whether its items have keys, or a place only.</param>
/// <param name="Items">All items: with keys in any order, each key once; else in their order.</param>
internal sealed record StateCollection(string Name, bool IsKeyed, Func<IEnumerable<StateItem>> Items)
{
    /// <summary>With keys: the keys of all items that may differ from those of an earlier version, repeated or not.</summary>
    /// <remarks>Null where nobody knows: then it is made anew.</remarks>
    public Func<DagVersion, IEnumerable<ReadOnlyMemory<byte>>>? TouchedSince { get; init; }

    /// <summary>What it is read from, where that never changes: read from the same one, the collection is as it was. Null for none.</summary>
    public object? Source { get; init; }

    /// <summary>With keys, of a member of a space: the keys of the items that an operation on it bears on. Null where any may differ.</summary>
    public Func<Literal.Map, IEnumerable<ReadOnlyMemory<byte>>>? TouchedBy { get; init; }

    /// <summary>With keys: the item under a key; null if there is none.</summary>
    public Func<ReadOnlyMemory<byte>, StateItem?>? Find { get; init; }

    /// <summary>Of a record's fields: whether one was written, and removed by all that came last.</summary>
    public Func<string, bool>? IsRemoved { get; init; }

    /// <summary>The only collection of a type that does not say what it has. It is empty, and so in no tree.</summary>
    public static readonly StateCollection Untold = new("untold", IsKeyed: false, () => []);

    /// <summary>The same, where it holds nothing any more.</summary>
    public StateCollection Emptied => this with { Items = () => [], TouchedSince = null, Find = static _ => null };

    /// <summary>The same, where no earlier version had it.</summary>
    public StateCollection Anew => this with { TouchedSince = null };

    /// <summary>The same for the object that the collection's object is nested in.</summary>
    public StateCollection Under(string id) => this with { Name = $"{id}/{Name}" };
}
