namespace Hhs.Model;

/// <summary>The group type, <c>hhs-actors/group_v1</c>. Its log has only the create entry, and the project <c>Hhs.Groups</c> holds all other data.</summary>
internal sealed class GroupType : IReplicatedType
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/group_v1";

    /// <summary>The maximum size of a group's first entry, before it is encoded as Base64.</summary>
    public const int EntryBytesMax = 96 << 10;

    /// <inheritdoc/>
    public string TypeId => Id;

    /// <inheritdoc/>
    public bool CanBeNested => false;

    /// <summary>Returns the create payload that carries a group's first entry.</summary>
    public static Literal.Map Create(ReadOnlySpan<byte> entry) => Literal.Map.Of(("action", "create"), ("entry", Convert.ToBase64String(entry)), ("type", Id));

    /// <summary>Returns the group's first entry from a valid create payload.</summary>
    public static byte[] EntryOf(Literal create) => Convert.FromBase64String(((Literal.Map)create).Text("entry")!);

    /// <summary>Returns true if a payload is the valid create payload of a group.</summary>
    public static bool IsCreate(Literal payload)
    {
        if (payload is not Literal.Map { Count: 3 } map || map.Text("type") != Id) return false;
        return map.Text("action") == "create" && AttachmentPayloads.DecodedLength(map.Text("entry")) <= EntryBytesMax;
    }

    /// <inheritdoc/>
    public Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent) => IsCreate(create)
        ? null
        : new(RejectCode.InvalidOperation, $"a group is created with at most {EntryBytesMax:N0} bytes as Base64 in 'entry', and nothing else");

    /// <inheritdoc/>
    public ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new GroupObject(scope);
}
