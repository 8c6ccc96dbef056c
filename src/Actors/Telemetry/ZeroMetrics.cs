using System.Diagnostics.Metrics;

namespace Hhs.Actors.Telemetry;

/// <summary>First measurements of 0. A series that appears with its first event begins at 1, and Prometheus sees no increase in that.</summary>
internal static class ZeroMetrics
{
    /// <summary>For a node that starts, before it opens its store. Listeners that are there by then get them.</summary>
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

    /// <summary>Begins the series of a counter for each value of its attribute.</summary>
    public static void Zero(this Counter<long> counter, string attribute, params IEnumerable<string> values)
    {
        foreach (string value in values) counter.Add(0, new KeyValuePair<string, object?>(attribute, value));
    }
}
