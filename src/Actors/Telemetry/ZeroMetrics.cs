using System.Diagnostics.Metrics;
using Hhs.Sqlite;

namespace Hhs.Actors;

/// <summary>
/// Records an initial 0 for the metrics. Otherwise a counter would first appear with the value 1, and Prometheus would not see its first
/// event as an increase.
/// </summary>
internal static class ZeroMetrics
{
    /// <summary>Initializes a node's metrics. Call it before the store is opened. Only listeners that are already attached get the values.</summary>
    public static void OfCore()
    {
        ActorMetrics.Zero();
        JournalMetrics.Zero();
        SyncMetrics.Zero();
        TransportMetrics.Zero();
    }

    /// <summary>Records 0 for each of the given values of a counter's attribute.</summary>
    public static void Zero(this Counter<long> counter, string attribute, params IEnumerable<string> values)
    {
        foreach (string value in values) counter.Add(0, new KeyValuePair<string, object?>(attribute, value));
    }
}
