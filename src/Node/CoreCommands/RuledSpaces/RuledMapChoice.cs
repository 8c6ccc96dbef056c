using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Ruled;

namespace Hhs.Node.Commands.Spaces;

/// <summary>Applies the option <c>--map</c>, which selects one map of a space with rules.</summary>
internal static class RuledMapChoice
{
    /// <summary>Returns a handle that reads the chosen map like an ordinary one. The handle of another type of object is returned unchanged.</summary>
    public static async Task<ObjectHandle> SelectAsync(ObjectHandle handle, string? name)
    {
        if (handle.TypeId != RuledSpaceType.Id) return name is null ? handle : throw TypeNames.WrongTypeError(handle, "export --map", "space with rules");

        string[] names = [.. (await (await SpaceCommand.OpenAsync(handle)).MembersAsync()).Select(map => map.Name)];
        if (name is null) throw CommandException.BadInput($"choose a map of the space with --map: it has {string.Join(", ", names)}");
        if (!names.Contains(name)) throw CommandException.NotFound($"the space has no map '{name}': it has {string.Join(", ", names)}");
        var map = handle.Through(new RuledMapMessages.View(name));
        map.TypeId = RecordType.Id;
        return map;
    }
}
