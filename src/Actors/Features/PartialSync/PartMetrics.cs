using System.Diagnostics.Metrics;
using Hhs.Actors.Telemetry;

namespace Hhs.Actors;

/// <summary>Metrics of partial copies.</summary>
internal static class PartMetrics
{
    private static readonly UpDownCounter<long> Parts = HhsMeter.Instance.CreateUpDownCounter<long>(
        "hhs.parts.held", "{object}", "Objects of which only a part is here, or is being looked for.");
    private static readonly UpDownCounter<long> Followers = HhsMeter.Instance.CreateUpDownCounter<long>(
        "hhs.parts.followers", "{peer}", "Peers that hold a part of an object that is here whole, once for each object.");
    private static readonly Counter<long> Snapshots = HhsMeter.Instance.CreateCounter<long>(
        "hhs.parts.taken", "{state}", "States that parts were taken from, the first one of each part and later ones.");

    internal static void Zero()
    {
        Parts.Add(0);
        Followers.Add(0);
        Snapshots.Add(0);
    }

    internal static void Held(int change) => Parts.Add(change);

    internal static void Followed(int change) => Followers.Add(change);

    internal static void Taken() => Snapshots.Add(1);
}
