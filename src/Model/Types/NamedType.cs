namespace Hhs.Model;

/// <summary>Stands in for an app's own data type in a message from another node. Only the node that runs the object has the implementation.</summary>
internal sealed class NamedType(string typeId) : IReplicatedType
{
    public string TypeId => typeId;

    public Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent) =>
        new(RejectCode.Unsupported, $"this node knows the type '{TypeId}' only by name");

    public ReplicatedObject Open(ObjectScope scope, Literal.Map create) =>
        throw new NotSupportedException($"this node knows the type '{TypeId}' only by name");
}
