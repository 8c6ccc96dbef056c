using System.Diagnostics.Metrics;
using Hhs.Actors.Telemetry;
using Hhs.Protocols.Relay;

namespace Hhs.Actors;

/// <summary>Metrics of a relay.</summary>
internal static class RelayMetrics
{
    private static readonly UpDownCounter<long> Objects = HhsMeter.Instance.CreateUpDownCounter<long>(
        "hhs.relay.objects", "{object}", "Objects that a relay hosts or is fetching.");
    private static readonly UpDownCounter<long> Bytes = HhsMeter.Instance.CreateUpDownCounter<long>(
        "hhs.relay.bytes", "By", "What those take in the store, about.");
    private static readonly Counter<long> Requests = HhsMeter.Instance.CreateCounter<long>(
        "hhs.relay.requests",
        "{request}",
        "Requests for objects that were not here, by outcome: accepted, refused, missing (nobody who was connected had it).");
    private static readonly Counter<long> Drops = HhsMeter.Instance.CreateCounter<long>(
        "hhs.relay.dropped", "{object}", "Hosted objects that were dropped because nobody used them.");
    private static readonly Counter<long> Stops = HhsMeter.Instance.CreateCounter<long>(
        "hhs.relay.stopped", "{object}", "Hosted objects that are carried no more because they grew, by the bound.");

    internal static void Zero()
    {
        AddHosted(0, 0);
        Drops.Add(0);
        Requests.Zero("outcome", "accepted", "refused", "missing");
        Stops.Zero("bound", Enum.GetNames<RelayStop>());
    }

    internal static void AddHosted(long objects, long bytes)
    {
        Objects.Add(objects);
        Bytes.Add(bytes);
    }

    internal static void Requested(string outcome) => Requests.Add(1, new KeyValuePair<string, object?>("outcome", outcome));

    internal static void Dropped() => Drops.Add(1);

    internal static void Stopped(string bound) => Stops.Add(1, new KeyValuePair<string, object?>("bound", bound));
}
