using System.Diagnostics.Metrics;

namespace Hhs.Actors.Telemetry;

/// <summary>Initializes metrics with 0. Otherwise a series would start at 1 with its first event, and Prometheus would see no increase.</summary>
internal static class ZeroMetrics
{
    /// <summary>Initializes a node's metrics. Call it before the store is opened. Only listeners that are already attached get the values.</summary>
    public static void OfNode()
    {
        JournalMetrics.Zero();
        PartMetrics.Zero();
        RelayMetrics.Zero();
        SpaceMetrics.Zero();
        SyncMetrics.Zero();
        TrackerMetrics.ZeroOfClient();
        TransportMetrics.Zero();
    }

    /// <summary>Records 0 for each of the given values of a counter's attribute.</summary>
    public static void Zero(this Counter<long> counter, string attribute, params IEnumerable<string> values)
    {
        foreach (string value in values) counter.Add(0, new KeyValuePair<string, object?>(attribute, value));
    }
}
