namespace Hhs.Actors.Collections;

internal sealed partial class ReplicatedMap<T>
{
    /// <summary>Begins a query that the map's object answers.</summary>
    internal QueryRun<T> Start(QueryTerms<T> terms) => new QueryRun<T>.Indexed(record, format, terms);
}
