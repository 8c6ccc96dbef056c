namespace Hhs.Model;

/// <summary>The type of private objects, <c>hhs-actors/sealed_v1</c>. Any peer can store and forward them, but only members can decrypt them.</summary>
/// <remarks>Source: docs/protocol/private.md.</remarks>
internal sealed class PrivateType : IReplicatedType
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/sealed_v1";

    /// <inheritdoc/>
    public string TypeId => Id;

    /// <summary>Always false. A private object cannot be nested in another object, because it needs its own log to record its members.</summary>
    public bool CanBeNested => false;

    /// <inheritdoc/>
    public Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent) => PrivateObject.CheckCreate(create);

    /// <inheritdoc/>
    public ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new PrivateObject(scope, create);
}
