using Hhs.Model.States;

namespace Hhs.Model.Types.Members;

/// <summary>State of a nested object, as a part of its container's.</summary>
internal static class NestedCollections
{
    /// <summary>Its collections.</summary>
    public static IEnumerable<StateCollection> Of(ReplicatedObject nested, DagVersion at) =>
        nested.StateAt(at).Select(each => each.Under(nested.Id.ToString()));

    /// <summary>Those that may differ from an earlier version's.</summary>
    /// <param name="nested">The object.</param>
    /// <param name="wasThere">Whether it was there at the earlier version.</param>
    /// <param name="isThere">Whether it is there now.</param>
    /// <param name="before">The earlier version.</param>
    /// <param name="at">The version.</param>
    public static IEnumerable<StateCollection> Since(ReplicatedObject nested, bool wasThere, bool isThere, DagVersion before, DagVersion at)
    {
        if (!wasThere) return isThere ? Of(nested, at).Select(each => each.Anew) : [];
        if (!isThere) return Of(nested, before).Select(each => each.Emptied);
        // A type that does not say has the same collections at every version.
        return (nested.StateSince(before, at) ?? nested.StateAt(at)).Select(each => each.Under(nested.Id.ToString()));
    }
}
