using Hhs.Actors.Telemetry;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Hhs.Node;

/// <summary>The OpenTelemetry exporter. It sends spans and metrics to the collector that the OTEL_EXPORTER_OTLP environment variables name.</summary>
internal sealed class TelemetryExporter : IDisposable
{
    private readonly IDisposable[] _providers;

    private TelemetryExporter(params IDisposable[] providers) => _providers = providers;

    /// <summary>
    /// Starts exporting. Returns null if no collector address is configured: nothing is sent to OpenTelemetry's default address unless the user asks for it.
    /// </summary>
    public static TelemetryExporter? Start()
    {
        bool all = IsSet("OTEL_EXPORTER_OTLP_ENDPOINT");
        bool traces = all || IsSet("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT");
        bool metrics = all || IsSet("OTEL_EXPORTER_OTLP_METRICS_ENDPOINT");
        if (!traces && !metrics) return null;
        var providers = new List<IDisposable>();
        if (traces) providers.Add(Sdk.CreateTracerProviderBuilder().ConfigureResource(Describe).AddSource(HhsActivitySource.Name).AddOtlpExporter().Build());
        if (metrics) providers.Add(Sdk.CreateMeterProviderBuilder().ConfigureResource(Describe).AddMeter(HhsMeter.Name).AddOtlpExporter().Build());
        return new([.. providers]);
    }

    // The environment detector is added last, so that environment variables override the other attributes.
    private static void Describe(ResourceBuilder resource) => resource.Clear()
        .AddService("hhs", serviceVersion: BuildVersion.Number)
        .AddAttributes([new("host.name", Environment.MachineName)])
        .AddTelemetrySdk().AddEnvironmentVariableDetector();

    // Returns whether an environment variable holds a collector's address.
    // Throws if the address is invalid, because OpenTelemetry would silently send to its default address instead.
    private static bool IsSet(string variable)
    {
        if (Environment.GetEnvironmentVariable(variable) is not { Length: > 0 } text) return false;
        if (Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is "http" or "https") return true;
        throw CommandException.BadInput($"{variable} must be the address of a collector, such as http://127.0.0.1:4317: '{text}' is not");
    }

    public void Dispose()
    {
        foreach (var provider in _providers) provider.Dispose();
    }
}
