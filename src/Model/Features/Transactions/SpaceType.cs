using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>
/// The type of spaces, <c>hhs-actors/space_v1</c>. A space holds several objects in one log, so that transactions can change them together.
/// </summary>
/// <remarks>Source: docs/protocol/spaces.md.</remarks>
internal sealed class SpaceType : IReplicatedType
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/space_v1";

    /// <inheritdoc/>
    public string TypeId => Id;

    /// <summary>
    /// Always false. A space cannot be nested in another object, because its transactions are ordered over a whole log, which a nested
    /// object does not have to itself.
    /// </summary>
    public bool CanBeNested => false;

    /// <inheritdoc/>
    public TypeDescription Description { get; } = new("space", "a space")
    {
        Create = made => made.Authority is null
            ? SpacePayloads.Create(new SpaceOptions { Seed = made.Seed, Creators = [made.Creator!] })
            : throw new ArgumentException("a space takes no authority, because it holds its own permissions: set them in its SpaceOptions"),
    };

    /// <inheritdoc/>
    public Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent) => SpaceCreate.TryRead(create, out var why) is null ? why : null;

    /// <inheritdoc/>
    public ReplicatedObject Open(ObjectScope scope, Literal.Map create) =>
        SpaceCreate.TryRead(create, out var why) is { } read
            ? new ReplicatedSpace(scope, new SignedSpace(scope, read))
            : throw new ArgumentException(why.ToString(), nameof(create));
}
