using System.Diagnostics;
using System.Diagnostics.Metrics;
using Hhs.Actors.Telemetry;

namespace Hhs.Node;

/// <summary>Sums this process's Hhs metrics from its creation until its disposal. It listens only during that time, so it costs nothing otherwise.</summary>
internal sealed class NodeRates : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly Dictionary<string, double> _sums = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private readonly long _started = Stopwatch.GetTimestamp();

    public NodeRates()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == HhsMeter.Name) listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => Add(instrument, value));
        _listener.SetMeasurementEventCallback<double>((instrument, value, _, _) => Add(instrument, value));
        _listener.Start();
    }

    /// <summary>Returns the sum of an instrument's measurements since this instance was created.</summary>
    public double this[string instrument]
    {
        get { lock (_lock) return _sums.GetValueOrDefault(instrument); }
    }

    /// <summary>Converts a sum to a rate per second, over the time since this instance was created.</summary>
    public double PerSecond(double sum) => Math.Round(sum / Stopwatch.GetElapsedTime(_started).TotalSeconds, 1);

    private void Add(Instrument instrument, double value)
    {
        lock (_lock) _sums[instrument.Name] = _sums.GetValueOrDefault(instrument.Name) + value;
    }

    public void Dispose() => _listener.Dispose();
}
