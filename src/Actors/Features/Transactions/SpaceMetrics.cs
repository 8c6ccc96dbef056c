using System.Diagnostics.Metrics;
using Hhs.Actors.Telemetry;

namespace Hhs.Actors;

/// <summary>Metrics of spaces, which are sets of objects that can be changed together in transactions.</summary>
internal static class SpaceMetrics
{
    private static readonly Counter<long> Contradictions = HhsMeter.Instance.CreateCounter<long>(
        "hhs.spaces.contradicted", "{space}", "Spaces whose seal authority contradicts itself.");

    internal static void Zero() => Contradictions.Add(0);

    internal static void Contradicted() => Contradictions.Add(1);
}
