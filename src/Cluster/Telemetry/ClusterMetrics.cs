using System.Diagnostics;
using System.Diagnostics.Metrics;
using Hhs.Actors.Telemetry;

namespace Hhs.Cluster;

/// <summary>Metrics of a node in a cluster. docs/operations/metrics.md lists the instruments.</summary>
internal static class ClusterMetrics
{
    private static readonly UpDownCounter<long> Members = HhsMeter.Instance.CreateUpDownCounter<long>(
        "hhs.cluster.members", "{node}", "Nodes of the cluster that are up, as this one sees it.");
    private static readonly UpDownCounter<long> Unreachable = HhsMeter.Instance.CreateUpDownCounter<long>(
        "hhs.cluster.unreachable", "{node}", "Nodes of the cluster that are not heard.");
    private static readonly UpDownCounter<long> Objects = HhsMeter.Instance.CreateUpDownCounter<long>(
        "hhs.cluster.objects", "{object}", "Objects of the cluster that are at this node.");
    private static readonly Histogram<double> Release = HhsMeter.Instance.CreateHistogram<double>(
        "hhs.cluster.release.duration", "s", "Time until an object that is to be elsewhere was given up, all of it stored.", tags: null, HhsMeter.Seconds);
    private static readonly Counter<long> Messages = HhsMeter.Instance.CreateCounter<long>(
        "hhs.cluster.messages", "{message}", "Messages about objects and sessions that were written for other nodes, by kind.");
    private static readonly Counter<long> Bytes = HhsMeter.Instance.CreateCounter<long>(
        "hhs.cluster.bytes", "By", "Their bytes, without what Akka adds, by kind.");

    public static void AddNodes(int up, int unreachable)
    {
        Members.Add(up);
        Unreachable.Add(unreachable);
        Objects.Add(0);   // Adding zero makes the metric of the object count appear even on a node that has no objects.
    }

    public static void ObjectAcquired() => Objects.Add(1);

    public static void ObjectStopped() => Objects.Add(-1);

    public static void Released(long since) => Release.Record(Stopwatch.GetElapsedTime(since).TotalSeconds);

    public static void MessageWritten(string kind, int bytes)
    {
        var tag = new KeyValuePair<string, object?>("kind", kind);
        Messages.Add(1, tag);
        Bytes.Add(bytes, tag);
    }
}
