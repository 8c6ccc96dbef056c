namespace Hhs.Model.Types.Sealed;

/// <summary>Private objects, <c>hhs-actors/sealed_v1</c>: everybody can store and pass them on, and only members read them.</summary>
/// <remarks>Source: docs/protocol/private.md.</remarks>
internal sealed class SealedType : IReplicatedType
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/sealed_v1";

    /// <inheritdoc/>
    public string TypeId => Id;

    /// <summary>False: who reads is said in a log of its own.</summary>
    public bool CanBeNested => false;

    /// <inheritdoc/>
    public Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent) => SealedObject.CheckCreate(create);

    /// <inheritdoc/>
    public ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new SealedObject(scope, create);
}
