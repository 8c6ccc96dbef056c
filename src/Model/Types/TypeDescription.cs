using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types;

/// <summary>Describes a data type to generic tools: its names, how to create and show an object, and the syntax of its operations and conditions.</summary>
/// <remarks>
/// The command line, the browser client, export formats and other generic code read the description, so they need no hard-coded list of
/// types. Source: docs/types/custom-type.md.
/// </remarks>
/// <param name="name">The name in commands and in the browser client, such as <c>counter</c>.</param>
/// <param name="title">The name with its article, for messages, such as <c>a counter</c>.</param>
public sealed class TypeDescription(string name, string title)
{
    /// <summary>The name by which the command line and the browser client refer to the type, such as <c>counter</c>.</summary>
    public string Name { get; } = name;

    /// <summary>A shorter name for command output, which defaults to <see cref="Name"/>. Both names are accepted as input.</summary>
    public string ShortName { get; init; } = name;

    /// <summary>The name with its article, for messages, such as <c>a counter</c>.</summary>
    public string Title { get; } = title;

    /// <summary>Builds the create payload for a new object.</summary>
    public required Func<NewObject, Literal.Map> Create { get; init; }

    /// <summary>
    /// The syntax of a new object's initial value: <c>N</c>, <c>VALUE</c>, <c>VALUE...</c>, <c>TEXT...</c> or <c>FIELD=VALUE...</c>.
    /// Empty if there is no initial value.
    /// </summary>
    public string Begins { get; init; } = "";

    /// <summary>Returns an object's value at a version, or null if the object has no value.</summary>
    public Func<ReplicatedObject, DagVersion, Literal?>? Value { get; init; }

    /// <summary>
    /// What one row is called when the object is shown as a table or exported, such as <c>element</c> for a set.
    /// Null if the object's value is not an array of rows.
    /// </summary>
    public string? Row { get; init; }

    /// <summary>The operations that the command line and the browser client can invoke by name.</summary>
    public IReadOnlyList<TypeOperation> Operations { get; init; } = [];

    /// <summary>The syntax of each precondition that a transaction can place on such an object, for example <c>atLeast N</c>.</summary>
    public IReadOnlyList<string> Conditions { get; init; } = [];

    /// <summary>
    /// A snapshot of an object consists of named collections. This is the name of the collection that holds the object's value.
    /// Null if the type does not support partial copies, which are built from snapshots.
    /// </summary>
    /// <remarks>Source: docs/protocol/states.md.</remarks>
    internal string? Collection { get; init; }

    /// <summary>Returns the operations that apply an undo, revert or restore to an object. Null if the type does not support undo.</summary>
    internal Func<ReplicatedObject, Patch, IEnumerable<Literal.Map>>? Patch { get; init; }

    /// <summary>Returns true if the text is the type's name or short name.</summary>
    internal bool IsCalled(string text) => text == Name || text == ShortName;

    /// <summary>Returns the operation with the given name, or null if there is none.</summary>
    public TypeOperation? Operation(string word) => Operations.FirstOrDefault(operation => operation.Word == word);
}

/// <summary>The options for creating an object from the command line or the browser client.</summary>
/// <param name="Seed">A text that goes into the object's id. Equal options with the same seed create the same object.</param>
/// <param name="Initial">
/// The initial value as <see cref="TypeDescription.Begins"/> describes it: a literal, an array or a map of fields. Null for none.
/// </param>
/// <param name="Creator">The creator's key. Types that have their own permissions require it.</param>
/// <param name="Authority">The permissions that the object's operations require. Null allows everyone to do everything.</param>
/// <param name="ForOriginals">True if the TypeScript implementation must be able to read the object.</param>
/// <param name="IsMember">True if the object is created inside a space.</param>
public sealed record NewObject(
    string Seed, Literal? Initial = null, PublicKey? Creator = null, AuthorityRules? Authority = null, bool ForOriginals = false, bool IsMember = false)
{
    /// <summary>The items of <see cref="Initial"/> if it is an array, and otherwise an empty array.</summary>
    public Literal[] Items => Initial is Literal.Array { Items: var items } ? items.ToArray() : [];

    /// <summary>Returns the create payload with <see cref="Authority"/> added, or unchanged if <see cref="Authority"/> is null.</summary>
    public Literal.Map Governed(Literal.Map create) => Authority is null ? create : Authority.WriteTo(create);
}
