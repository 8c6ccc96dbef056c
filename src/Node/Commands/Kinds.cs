using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Node.Commands;

/// <summary>Types of objects by their names on the command line.</summary>
internal static class Kinds
{
    public const string Caps = "caps";

    /// <summary>The types that the commands know.</summary>
    public static TypeRegistry Types { get; set; } = TypeRegistry.BuiltIn;

    /// <summary>The name of a type; its id if it has none.</summary>
    public static string Of(string typeId) => Types.Describe(typeId)?.ShortName ?? typeId;

    /// <summary>The type with a name whose objects can be in others; null if there is none.</summary>
    public static TypeDescription? Nested(string kind) => Types.Nestable.FirstOrDefault(type => type.IsCalled(kind));

    /// <summary>The create payload of an object in a field; null if there is no such kind, or none that can be nested.</summary>
    /// <remarks>A nested set is the original's: the operation around it has the nonce, and earlier versions know it.</remarks>
    public static Literal.Map? Nested(string kind, string seed) => Nested(kind)?.Create(new(seed) { ForOriginals = true });

    /// <summary>The kinds that can be nested, for a message.</summary>
    public static string Nestable => string.Join(", ", Types.Nestable.Select(type => type.ShortName));

    /// <summary>The refusal of a command that does not fit an object.</summary>
    public static CommandException Wrong(ObjectHandle handle, string command, string fits) =>
        CommandException.BadInput($"object {handle.Id} is a {Of(handle.TypeId)}: 'hhs {command}' is for a {fits}");
}
