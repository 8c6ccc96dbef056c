using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>A value in the JSON of an item, together with the value that the app's class has made of it.</summary>
/// <param name="Stored">The JSON, which pages read.</param>
/// <param name="Value">The deserialized value, as the getter of its property returns it.</param>
/// <param name="Type">The declared type of the value.</param>
internal sealed record ReadValue(Literal Stored, object? Value, Type Type)
{
    /// <summary>The object, dictionary or array that contains the value. Null for the item itself.</summary>
    public ReadValue? Parent { get; private init; }

    /// <summary>The property that has the value, or that has the collection with the value.</summary>
    public PropertyShape? Property { get; private init; }

    /// <summary>True if the value is written by a converter that its property names.</summary>
    public bool HasOwnConverter { get; private init; }

    public bool AllowsNonFinite => Property?.AllowsNonFinite == true;

    public bool IsNull => Stored.Equals(ItemJson.Null);

    private string? Name { get; init; }

    private int Index { get; init; }

    public ReadValue Child(PropertyShape property, Literal stored) => new(stored, null, property.Json.PropertyType)
    {
        Parent = this, Name = property.Json.Name, Property = property, HasOwnConverter = property.Json.CustomConverter is not null,
    };

    public ReadValue Child(string key, Literal stored, object? value, Type type) => new(stored, value, type) { Parent = this, Name = key, Property = Property };

    public ReadValue Child(int i, Literal stored, object? value, Type type) => new(stored, value, type) { Parent = this, Index = i, Property = Property };

    /// <summary>Returns the value's place in the item, such as <c>lines[0].price</c>. Without indices, it stays the same when an element moves.</summary>
    public string PathOf(bool withIndices)
    {
        if (Parent is null) return "";
        string parent = Parent.PathOf(withIndices);
        if (Name is null) return withIndices ? $"{parent}[{Index}]" : $"{parent}[]";
        return parent.Length == 0 ? Reject.Excerpt(Name) : $"{parent}.{Reject.Excerpt(Name)}";
    }

    /// <summary>Names the value in an error message.</summary>
    public override string ToString() => Parent is null ? "it" : $"'{Surrogates.Replace(PathOf(withIndices: true))}'";
}

/// <summary>A value that pages and the app's class do not read alike, or that the class rules out.</summary>
/// <param name="Node">The value.</param>
/// <param name="Problem">The end of a sentence about the value.</param>
/// <param name="Written">The JSON that the class writes for the value, if it is known.</param>
internal sealed record ValueDifference(ReadValue Node, string Problem = "is read as another value by the server's class", Literal? Written = null)
{
    /// <summary>Equal for one difference in two versions of an item.</summary>
    public (string Path, Literal Stored, Literal? Written) Identity => (Node.PathOf(withIndices: false), Node.Stored, Written);

    public override string ToString() => $"{Node} {Problem}";
}
