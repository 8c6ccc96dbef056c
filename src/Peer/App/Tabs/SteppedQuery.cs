using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Wraps a query that needs all items of a map. While many are unread, each request reads only some, so that the UI thread stays free.</summary>
/// <param name="query">The query.</param>
/// <param name="table">The table that it reads, or null for the whole map.</param>
/// <param name="indexed">The terms for which it needs an index, if any.</param>
internal sealed class SteppedQuery(IObjectQuery query, MapTable? table, ItemQuery? indexed = null) : IObjectQuery
{
    /// <summary>Returns null for a query that reads only a few items.</summary>
    public static SteppedQuery? For(IObjectQuery query) => (query is FormMessages.WithVersions(var inner) ? inner : query) switch
    {
        MapMessages.Count count => new(query, count.Table),
        MapMessages.Find find => new(query, find.Table),
        MapMessages.Get { Keys: null } all => new(query, all.Table),
        QueryMessages.Find find => new(query, find.Table, find.Query),
        _ => null,
    };

    public async Task<T> RunAsync<T>(ObjectHandle map, CancellationToken cancel, int stepsMax = StepsMax)
    {
        for (int step = 0; step < stepsMax; step++)
        {
            object answer = await map.AskAsync<object>(this, null, cancel).ConfigureAwait(false);
            if (answer != this) return (T)answer;
        }
        return await map.AskAsync<T>(query, null, cancel).ConfigureAwait(false);
    }

    /// <summary>Returns this instance after a step, and otherwise the result.</summary>
    public object Answer(ReplicatedObject target, DagVersion at) => target is ReplicatedRecord record && TryStep(record, at) ? this : query.Answer(target, at);

    private bool TryStep(ReplicatedRecord record, DagVersion at) =>
        MapItems.ReadStep(record, at, table) || (indexed is not null && MapItems.At(record, at, table).Indexes.BuildStep(indexed, StepRows));

    private const int StepRows = 3000;

    // Enough for about 150,000 items. A query must end even if changes arrive faster than its steps read them.
    private const int StepsMax = 256;
}
