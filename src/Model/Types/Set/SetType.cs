using Hhs.Model.Types.Members;

namespace Hhs.Model.Types.Set;

/// <summary>
/// The set data type that the TypeScript implementation uses, <c>hhs/set_v1</c>. This library's own set type is <see cref="NativeSetType"/>.
/// </summary>
/// <remarks>Source: docs/protocol/sets.md.</remarks>
public sealed class SetType : IFoldedType
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs/set_v1";

    /// <inheritdoc/>
    public string TypeId => Id;

    /// <inheritdoc/>
    public TypeDescription Description => NativeSetType.SharedDescription;

    /// <inheritdoc/>
    public Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent) =>
        SetCreate.TryRead(create, parent, out var why) is null ? why : null;

    /// <inheritdoc/>
    public ReplicatedObject Open(ObjectScope scope, Literal.Map create) =>
        new ReplicatedSet(scope, SetCreate.TryRead(create, scope.Parent, out var why)
            ?? throw new ArgumentException(why.ToString(), nameof(create)));

    /// <inheritdoc/>
    public MemberState? Start(Literal.Map create, ContentHash id, int entry) =>
        SetCreate.TryRead(create, null, out _) is { ContentType: null } read ? SetState.Initial(read, id, entry) : null;
}
