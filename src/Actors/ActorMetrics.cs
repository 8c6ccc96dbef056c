using System.Diagnostics.Metrics;
using Hhs.Actors.Telemetry;

namespace Hhs.Actors;

/// <summary>Metrics of the node's actors.</summary>
internal static class ActorMetrics
{
    private static readonly Counter<long> Messages = HhsMeter.Instance.CreateCounter<long>(
        "hhs.actors.messages", "{message}", "Messages that the node's actors have handled.");

    internal static void Zero() => Messages.Add(0);

    internal static void Handled() => Messages.Add(1);
}
