namespace Hhs.Model;

/// <summary>Builds the collections of items that a nested object contributes to its container's snapshot.</summary>
internal static class NestedCollections
{
    /// <summary>Returns the nested object's snapshot collections at a version. Each collection's name is prefixed with the nested object's id.</summary>
    public static IEnumerable<StateCollection> Of(ReplicatedObject nested, DagVersion at) =>
        nested.StateAt(at).Select(each => each.NestedIn(nested.Id.ToString()));

    /// <summary>Returns the nested object's collections that may differ from those of an earlier version.</summary>
    /// <param name="nested">The nested object.</param>
    /// <param name="existed">True if the object existed at the earlier version.</param>
    /// <param name="exists">True if the object exists at the current version.</param>
    /// <param name="before">The earlier version.</param>
    /// <param name="at">The current version.</param>
    public static IEnumerable<StateCollection> Since(ReplicatedObject nested, bool existed, bool exists, DagVersion before, DagVersion at)
    {
        if (!existed) return exists ? Of(nested, at).Select(each => each.ForRebuild) : [];
        if (!exists) return Of(nested, before).Select(each => each.Emptied);
        // `StateSince` returns null if the type does not track changes. In that case, treat all current collections as changed.
        // Such a type has the same collections at every version, so there are no deleted collections to report.
        return (nested.StateSince(before, at) ?? nested.StateAt(at)).Select(each => each.NestedIn(nested.Id.ToString()));
    }
}
