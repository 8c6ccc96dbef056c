using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Names the type of an object for a message, with its article. Only an app's own type is named by its id.</summary>
internal static class TypeTitles
{
    /// <summary>Names a type.</summary>
    /// <remarks>A group that has its items gives <see cref="GroupSpace.Id"/>, as a retired space does. So pass <see cref="GroupType.Id"/> for it.</remarks>
    public static string Of(string typeId) => typeId switch
    {
        GroupType.Id => "a group",
        PrivateType.Id => "a private object",
        RecordType.Id => "a map or record",
        GroupSpace.Id => "a space with rules",
        _ => TypeRegistry.BuiltIn.Describe(typeId)?.Title ?? $"a {Reject.Excerpt(typeId)}",
    };

    public static string Of(ReplicatedObject target) => Of(GroupSpace.Of(target) is null ? target.TypeId : GroupType.Id);
}
