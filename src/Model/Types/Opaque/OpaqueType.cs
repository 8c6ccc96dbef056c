namespace Hhs.Model;

/// <summary>The placeholder for an unknown type, whose objects are stored and relayed without being interpreted.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
internal sealed class OpaqueType(string typeId) : IReplicatedType
{
    /// <inheritdoc/>
    public string TypeId => typeId;

    /// <inheritdoc/>
    public bool CanBeNested => false;

    /// <inheritdoc/>
    public Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent) => null;

    /// <inheritdoc/>
    public ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new OpaqueObject(scope, typeId);
}
