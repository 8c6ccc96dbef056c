using System.Diagnostics.Metrics;
using Hhs.Actors.Telemetry;

namespace Hhs.Actors;

/// <summary>Metrics of the connections of all transports.</summary>
internal static class TransportMetrics
{
    private static readonly Counter<long> BytesReceived = HhsMeter.Instance.CreateCounter<long>(
        "hhs.transport.bytes_received", "By", "Bytes of frames received, also of those that are still coming.");
    private static readonly Counter<long> BytesSent = HhsMeter.Instance.CreateCounter<long>(
        "hhs.transport.bytes_sent", "By", "Bytes of the frames sent.");

    internal static void Zero()
    {
        Received(0);
        Sent(0);
    }

    internal static void Received(int bytes) => BytesReceived.Add(bytes);

    internal static void Sent(int bytes) => BytesSent.Add(bytes);
}
