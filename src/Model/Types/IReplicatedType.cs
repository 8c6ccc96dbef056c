namespace Hhs.Model.Types;

/// <summary>A replicated data type. It validates create payloads, and creates the objects that interpret logs of this type.</summary>
public interface IReplicatedType
{
    /// <summary>The id in the <c>type</c> field of create payloads, such as <c>hhs/set_v1</c>.</summary>
    string TypeId { get; }

    /// <summary>True if objects of this type can be nested in another object. Permissions objects, for example, cannot.</summary>
    bool CanBeNested => true;

    /// <summary>
    /// Describes the type to generic code, such as the command line, the browser client and export formats.
    /// Null if only the app that defines the type uses it.
    /// </summary>
    TypeDescription? Description => null;

    /// <summary>Validates a create payload. Returns the reason if it is invalid, and null if it is valid.</summary>
    /// <param name="create">The create payload.</param>
    /// <param name="types">The registered types, for payloads that refer to another type.</param>
    /// <param name="parent">The scope of the containing object, or null for a root object.</param>
    Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent);

    /// <summary>Opens an object whose create payload has passed <see cref="CheckCreate"/>.</summary>
    ReplicatedObject Open(ObjectScope scope, Literal.Map create);
}
