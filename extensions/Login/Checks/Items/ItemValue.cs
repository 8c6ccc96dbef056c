using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>A node in the JSON of a changed item: the item itself, or a value inside it.</summary>
/// <param name="Path">The value's place in the item, such as <c>lines[0].price</c>. It is empty for the item itself.</param>
/// <param name="Value">The value after the change.</param>
/// <param name="Old">The value at the same place before the change, or null if there was none.</param>
internal sealed record ItemValue(string Path, Literal Value, Literal? Old)
{
    /// <summary>The deserialized item, or null for a value inside an item.</summary>
    public object? Instance { get; init; }

    /// <summary>True for an item that is stored property by property, as in a map.</summary>
    public bool IsSplit { get; init; }

    public bool IsItem => Instance is not null;

    public bool IsUnchanged => Value.Equals(Old);

    public bool IsNull => Value.Equals(ItemJson.Null);

    public Literal.Map Properties => Value as Literal.Map ?? Literal.Map.Empty;

    public Literal.Map OldProperties => Old as Literal.Map ?? Literal.Map.Empty;

    /// <summary>Returns the value of an existing property.</summary>
    public ItemValue Child(string name) => new(PathOf(name), Properties[name]!, OldProperties[name]);

    public string PathOf(string name) => Path.Length == 0 ? Reject.Excerpt(name) : $"{Path}.{Reject.Excerpt(name)}";

    /// <summary>Returns the changed values of a dictionary or array. An element that has only moved is unchanged.</summary>
    public IEnumerable<ItemValue> ChangedChildren()
    {
        if (Value is not Literal.Array array) return Properties.Entries.ToArray().Select(entry => Child(entry.Key)).Where(child => !child.IsUnchanged);
        Literal[] oldElements = Old is Literal.Array old ? old.Items.ToArray() : [];
        var unchanged = oldElements.ToHashSet();
        return array.Items.ToArray()
            .Select((element, i) => new ItemValue($"{Path}[{i}]", element, oldElements.ElementAtOrDefault(i)))
            .Where(child => !unchanged.Contains(child.Value));
    }

    /// <summary>Names the value in an error message.</summary>
    public override string ToString() => Path.Length == 0 ? "it" : $"'{Surrogates.Replace(Path)}'";
}
