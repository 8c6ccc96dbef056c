using System.Diagnostics;

namespace Hhs.Actors.Telemetry;

/// <summary>The activity source of this library's tracing spans.</summary>
public static class HhsActivitySource
{
    /// <summary>The name that a trace listener subscribes to.</summary>
    public const string Name = "Hhs.Actors";

    internal static readonly ActivitySource Instance = new(Name, HhsMeter.Version);

    /// <summary>Returns the id of the trace in which all nodes record an entry's spans: the first 16 bytes of the entry's hash.</summary>
    /// <remarks>Every node derives the same id, so no trace context has to be sent to peers.</remarks>
    public static ActivityTraceId TraceOf(ContentHash entry)
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        entry.CopyTo(digest);
        return ActivityTraceId.CreateFromBytes(digest[..TraceBytes]);
    }

    private const int TraceBytes = 16;
}
