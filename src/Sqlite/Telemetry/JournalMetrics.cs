using System.Diagnostics.Metrics;
using Hhs.Actors.Telemetry;

namespace Hhs.Sqlite;

/// <summary>Metrics of the journal.</summary>
internal static class JournalMetrics
{
    private static readonly Counter<long> Commits = HhsMeter.Instance.CreateCounter<long>(
        "hhs.journal.commits", "{commit}", "Durable commits.");
    private static readonly Counter<long> Entries = HhsMeter.Instance.CreateCounter<long>(
        "hhs.journal.entries", "{entry}", "Entries in those commits.");
    private static readonly Counter<long> Bytes = HhsMeter.Instance.CreateCounter<long>(
        "hhs.journal.bytes", "By", "Bytes of those entries, about.");
    private static readonly Counter<long> Failures = HhsMeter.Instance.CreateCounter<long>(
        "hhs.journal.failures", "{failure}", "Failures after which writes were refused.");
    private static readonly UpDownCounter<long> UnavailableStores = HhsMeter.Instance.CreateUpDownCounter<long>(
        "hhs.journal.unavailable", "{store}", "Stores that take no writes for the moment.");
    private static readonly Counter<long> QuarantinedRecords = HhsMeter.Instance.CreateCounter<long>(
        "hhs.journal.quarantined", "{record}", "Damaged records, and those that depend on them, that were put aside.");
    private static readonly Counter<long> FencedBatches = HhsMeter.Instance.CreateCounter<long>(
        "hhs.journal.fenced", "{batch}", "Batches refused because another node has taken over their object.");
    private static readonly Histogram<double> Duration = HhsMeter.Instance.CreateHistogram<double>(
        "hhs.journal.commit.duration", "s", "Time a commit took, flush included.", tags: null, HhsMeter.Seconds);

    internal static void Zero()
    {
        foreach (var counter in (Counter<long>[])[Commits, Entries, Bytes, Failures, QuarantinedRecords, FencedBatches]) counter.Add(0);
        UnavailableStores.Add(0);
    }

    internal static void Committed(long entries, long bytes, TimeSpan duration)
    {
        Commits.Add(1);
        Entries.Add(entries);
        Bytes.Add(bytes);
        Duration.Record(duration.TotalSeconds);
    }

    internal static void Failed() => Failures.Add(1);

    internal static void Unavailable(int change) => UnavailableStores.Add(change);

    internal static void Fenced() => FencedBatches.Add(1);

    internal static void Quarantined(int records) => QuarantinedRecords.Add(records);
}
