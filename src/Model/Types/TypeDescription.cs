using Hhs.Model.Identity;
using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types;

/// <summary>Description of a type: its names, how objects are made, what they show, and its operations and conditions in words.</summary>
/// <remarks>Commands, pages, spaces, parts and files go by it, so none of them has a list of types. Source: docs/custom-type.md.</remarks>
/// <param name="name">The name in commands and pages, such as <c>counter</c>.</param>
/// <param name="title">The name with its article, for messages: <c>a counter</c>.</param>
public sealed class TypeDescription(string name, string title)
{
    /// <summary>The name in commands and pages.</summary>
    public string Name { get; } = name;

    /// <summary>The name that commands show, where that is shorter. Both are understood everywhere.</summary>
    public string ShortName { get; init; } = name;

    /// <summary>The name with its article.</summary>
    public string Title { get; } = title;

    /// <summary>Makes the create payload of an object.</summary>
    public required Func<NewObject, Literal.Map> Create { get; init; }

    /// <summary>Initial value of a new object: <c>N</c>, <c>VALUE</c>, <c>VALUE...</c>, <c>TEXT...</c> or <c>FIELD=VALUE...</c>; empty for nothing.</summary>
    public string Begins { get; init; } = "";

    /// <summary>The value that an object shows at a version; null for nothing.</summary>
    public Func<ReplicatedObject, DagVersion, Literal?>? Value { get; init; }

    /// <summary>What each item of the value is called, in tables and exports; null where it is no array of rows.</summary>
    public string? Row { get; init; }

    /// <summary>The operations in words.</summary>
    public IReadOnlyList<TypeOperation> Operations { get; init; } = [];

    /// <summary>The conditions in words, with what they take: <c>atLeast N</c>.</summary>
    public IReadOnlyList<string> Conditions { get; init; } = [];

    /// <summary>The collection of the state that comes to what an object shows; null where no part can be taken.</summary>
    /// <remarks>Source: docs/protocol/states.md.</remarks>
    internal string? Collection { get; init; }

    /// <summary>The operations of a patch for an object; null for a type that has no undo.</summary>
    internal Func<ReplicatedObject, Patch, IEnumerable<Literal.Map>>? Patch { get; init; }

    /// <summary>Whether a name is the type's.</summary>
    public bool IsCalled(string text) => text == Name || text == ShortName;

    /// <summary>The operation of a word; null if there is none.</summary>
    public TypeOperation? Operation(string word) => Operations.FirstOrDefault(operation => operation.Word == word);
}

/// <summary>Request for a new object, as commands and pages state it.</summary>
/// <param name="Seed">Equal requests with equal seeds make the same object.</param>
/// <param name="Initial">What it begins with, as <see cref="TypeDescription.Begins"/> says: a literal, an array, or a map of fields; null for nothing.</param>
/// <param name="Creator">Who makes it; needed by types with capabilities of their own.</param>
/// <param name="Authority">Who may do what in it; null for anybody, anything.</param>
/// <param name="ForOriginals">Whether the TypeScript original shall be able to read it.</param>
/// <param name="IsMember">Whether it becomes a member of a space.</param>
public sealed record NewObject(
    string Seed, Literal? Initial = null, PublicKey? Creator = null, AuthorityRules? Authority = null, bool ForOriginals = false, bool IsMember = false)
{
    /// <summary><see cref="Initial"/>, where it can be several.</summary>
    public Literal[] Items => Initial is Literal.Array { Items: var items } ? items.ToArray() : [];

    /// <summary>A create payload with the authority, if one is wanted.</summary>
    public Literal.Map Governed(Literal.Map create) => Authority is null ? create : Authority.WriteTo(create);
}
