namespace Hhs.Actors.Collections;

/// <summary>Lists for views, of each kind of collection. Items that cannot be read are left out.</summary>
public static class LiveLists
{
    /// <summary>A list that follows a map, in the order of its keys.</summary>
    public static LiveList<T> Live<T>(this IReplicatedMap<T> map) where T : notnull => map.Live(_ => 0);

    /// <summary>A list that follows a map, sorted by a value of the items, and then by their keys.</summary>
    public static LiveList<T> Live<T, TValue>(this IReplicatedMap<T> map, Func<T, TValue> orderBy, IComparer<TValue>? comparer = null) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(map);
        ArgumentNullException.ThrowIfNull(orderBy);
        return new(() => new LiveMapSource<T, TValue>(map, orderBy, comparer ?? Comparer<TValue>.Default));
    }

    /// <summary>A list that follows a list, in its order.</summary>
    public static LiveList<T> Live<T>(this IReplicatedList<T> list) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(list);
        return new(() => new LiveListSource<T>(list));
    }

    /// <summary>A list that follows a log, in its order.</summary>
    public static LiveList<T> Live<T>(this IReplicatedLog<T> log) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(log);
        return new(() => new LiveLogSource<T>(log));
    }

    /// <summary>A list that follows a query. The query is run again after each change that may concern it, so give a large one a <c>Take</c>.</summary>
    public static LiveList<T> Live<T>(this MapQuery<T> query) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(query);
        return new(() => new LiveQuerySource<T>(query));
    }
}
