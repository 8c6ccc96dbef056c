using System.Globalization;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;
using Hhs.Model.Types.Members;

namespace Hhs.Model.Types.Space;

/// <summary>A parsed entry of a space. It is well-formed, and every object that it refers to was added to the space in the entry's history.</summary>
/// <param name="Author">The key id of the author. Empty for the create entry.</param>
internal abstract record SpaceEntry(string Author)
{
    public sealed record Create() : SpaceEntry("");

    /// <summary>An entry that adds an object (a member) to the space.</summary>
    public sealed record Member(string Author, MemberDefinition Definition) : SpaceEntry(Author);

    /// <summary>An entry with one operation on an object in the space, outside any transaction.</summary>
    public sealed record Operation(string Author, MemberDefinition Target, Literal.Map Payload) : SpaceEntry(Author);

    /// <summary>An operation on the capability object.</summary>
    /// <param name="Author">The key id of the author.</param>
    /// <param name="Payload">The operation with its author and signature, as the capability object expects it.</param>
    public sealed record Capability(string Author, Literal.Map Payload) : SpaceEntry(Author);

    public sealed record Transact(string Author, SpaceCondition[] Require, (MemberDefinition Target, Literal.Map Payload)[] Ops, bool IsReviewed)
        : SpaceEntry(Author)
    {
        /// <summary>The objects that the transaction refers to: first those in its conditions, then those in its operations.</summary>
        public IEnumerable<MemberDefinition> Members => Require.SelectMany(condition => condition.Members).Concat(Ops.Select(op => op.Target)).Distinct();
    }

    /// <summary>Retries or dismisses a transaction that was rolled back.</summary>
    public sealed record Resolve(string Author, int Transaction, bool IsRetried) : SpaceEntry(Author);

    public sealed record Seal(string Author) : SpaceEntry(Author);
}

/// <summary>The definition of a member, which is an object inside a space.</summary>
/// <param name="Entry">
/// The number of the <c>member</c> entry that added it. While that entry is only being validated, this is the next free entry number.
/// </param>
/// <param name="Id">The member's id, which is the hash of that entry.</param>
/// <param name="Name">The member's display name.</param>
/// <param name="Type">The member's data type.</param>
/// <param name="Create">The member's create payload.</param>
/// <param name="Requires">Maps each action on the member to the capability that it requires.</param>
[JsonConverter(typeof(MemberDefinitionConverter)), Serializable]
public sealed record MemberDefinition(
    int Entry,
    ContentHash Id,
    string Name,
    IReplicatedType Type,
    Literal.Map Create,
    IReadOnlyDictionary<string, string> Requires) : ISerializable
{
    private MemberDefinition(SerializationInfo info, StreamingContext context) : this(0, default, "", null!, null!, null!)
    {
        string[] texts = TextTuple.Read(info)!;
        (Entry, Id, Name) = (int.Parse(texts[0], CultureInfo.InvariantCulture), ContentHash.Parse(texts[1]), texts[2]);
        Type = TypeRegistry.BuiltIn.TryGet(texts[3], out var known) ? known : new NamedType(texts[3]);
        Create = TextTuple.Parse<Literal.Map>(texts[4]);
        Requires = texts[5..].Chunk(2).ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
    }

    internal MemberState Start(TypeRegistry types, string author) =>
        (Type as IFoldedType)?.Start(Create, Id, Entry)?.WithAuthor(author) ?? ReplayedState.Initial(Type, Create, Id, types, author);

    /// <inheritdoc/>
    public bool Equals(MemberDefinition? other) => other is not null && other.Entry == Entry;

    /// <inheritdoc/>
    public override int GetHashCode() => Entry;

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => TextTuple.Write(info,
    [
        Entry.ToString(CultureInfo.InvariantCulture), Id.ToString(), Name, Type.TypeId, Create.ToString(),
        .. Requires.SelectMany(pair => new[] { pair.Key, pair.Value }),
    ]);
}
