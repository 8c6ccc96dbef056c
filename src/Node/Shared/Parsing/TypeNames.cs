using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Maps between the ids of object types and their short names on the command line.</summary>
internal static class TypeNames
{
    public const string Caps = "caps";

    /// <summary>Gets or sets the types that the commands know.</summary>
    public static TypeRegistry Types { get; set; } = TypeRegistry.BuiltIn;

    /// <summary>Returns the short name of a type, or its id if it has no short name.</summary>
    public static string Of(string typeId) => typeId == GroupSpace.Id ? "space with rules" : Types.Describe(typeId)?.ShortName ?? typeId;

    /// <summary>Returns the short name of an object's type. A group has the type id of a space with rules, so only the store tells them apart.</summary>
    public static string Of(ObjectHandle handle) =>
        handle.TypeId == GroupSpace.Id && StoredGroups.IsGroup(handle.Host.Notes.Host.Journal, handle.Root) ? "group" : Of(handle.TypeId);

    /// <summary>Returns true for a space, with or without rules.</summary>
    public static bool IsSpace(string typeId) => typeId is SpaceType.Id or GroupSpace.Id;

    /// <summary>Returns the type with this name if its objects can be nested in other objects, or else null.</summary>
    public static TypeDescription? Nested(string kind) => Types.Nestable.FirstOrDefault(type => type.IsCalled(kind));

    /// <summary>Returns the create payload for an object nested in a field, or null if the type is unknown or cannot be nested.</summary>
    /// <remarks>
    /// A nested set gets the older type <c>hhs/set_v1</c>, so that earlier releases can read it.
    /// Its operations have no nonce, so two equal operations would normally merge into one entry.
    /// Here they do not, because the parent wraps each in an operation with a nonce.
    /// </remarks>
    public static Literal.Map? Nested(string kind, string seed) => Nested(kind)?.Create(new(seed) { ForOriginals = true });

    /// <summary>Gets the names of the types that can be nested, as a list for error messages.</summary>
    public static string NestableNames => string.Join(", ", Types.Nestable.Select(type => type.ShortName));

    /// <summary>Returns the error for a command that does not apply to the type of an object.</summary>
    public static CommandException WrongTypeError(ObjectHandle handle, string command, string supportedTypes) =>
        UnreadableError(handle) ?? CommandException.BadInput($"object {handle.Id} is a {Of(handle)}: 'hhs {command}' is for a {supportedTypes}"
            + (handle.TypeId == GroupSpace.Id ? ". Use 'hhs tx' for its items, and 'hhs members' for its members" : ""));

    /// <summary>Returns the error for a private object whose type is unknown because this device cannot decrypt it, or null for other objects.</summary>
    public static CommandException? UnreadableError(ObjectHandle handle) => handle.TypeId == PrivateType.Id
        ? CommandException.BadInput($"object {handle.Id} is end-to-end encrypted, and this device has no access, or no key yet")
        : null;
}
