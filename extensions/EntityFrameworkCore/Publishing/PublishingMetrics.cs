using System.Diagnostics.Metrics;
using Hhs.Actors.Telemetry;

namespace Hhs.EntityFrameworkCore;

/// <summary>The instruments of publishing. Each measurement has the attribute <c>family</c>. Source: docs/operations/metrics.md.</summary>
internal static class PublishingMetrics
{
    private static readonly Meter Meter = new(HhsMeter.Name, typeof(PublishingMetrics).Assembly.GetName().Version!.ToString(3));

    // A collector's default buckets assume milliseconds.
    private static readonly InstrumentAdvice<double> Seconds = new() { HistogramBucketBoundaries = [0.005, 0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60] };

    public static readonly Histogram<double> PassDuration = Meter.CreateHistogram<double>(
        "hhs.rows.pass.duration", "s", "The time of a pass over all open scopes.", tags: null, Seconds);

    public static readonly Histogram<double> ComparisonDuration = Meter.CreateHistogram<double>(
        "hhs.rows.comparison.duration", "s", "The time to compare one scope with its map, and to publish the differences.", tags: null, Seconds);

    public static readonly Counter<long> Published = Meter.CreateCounter<long>(
        "hhs.rows.published", "{item}", "Items that comparisons have added, changed or removed.");

    public static readonly Counter<long> Failures = Meter.CreateCounter<long>("hhs.rows.failures", "{failure}", "Failed comparisons and passes.");

    public static readonly UpDownCounter<long> OpenScopes = Meter.CreateUpDownCounter<long>(
        "hhs.rows.open_scopes", "{scope}", "Scopes with a device that is connected to this instance.");

    public static KeyValuePair<string, object?> TagOf(RowFamily family) => new("family", family.Name);
}
