using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>The reason why a device must erase its copy.</summary>
internal enum EraseReason
{
    None,
    AccessLost,
    Deleted,
}

/// <summary>The pure rules that <see cref="CollectionOpener"/> and <see cref="OpenResponder"/> carry out. Source: docs/protocol/login.md#opening.</summary>
internal static class OpeningRules
{
    /// <remarks>A deletion is also reported without access, because an app usually deletes the rights together with the collection.</remarks>
    public static EraseReason FindEraseReason(Access allowed, bool wipesOnLostAccess, long? copyGeneration, NameGeneration current)
    {
        if (copyGeneration is null) return EraseReason.None;
        if (allowed == Access.None && wipesOnLostAccess) return EraseReason.AccessLost;
        return IsCopyDeleted(copyGeneration, current) ? EraseReason.Deleted : EraseReason.None;
    }

    /// <summary>Returns true if the collection was deleted or replaced since the last response, and the device must hear of it.</summary>
    public static bool IsOutdated(Access allowed, long? copyGeneration, NameGeneration answered, NameGeneration current)
    {
        // A user without access hears only that her copy is deleted. A new response after a forgetting would show her that the collection exists.
        if (allowed == Access.None) return IsCopyDeleted(copyGeneration, current);
        return current.Pending is not null || (current.Number, current.IsDeleted) != (answered.Number, answered.IsDeleted);
    }

    public static bool IsCopyDeleted(long? copyGeneration, NameGeneration current) =>
        copyGeneration is not null && current.FateOf(copyGeneration) == CopyFate.Gone;
}
