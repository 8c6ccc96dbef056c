using System.Diagnostics.Metrics;
using System.Threading.Channels;
using Hhs.Actors.Telemetry;

namespace Hhs.Node;

/// <summary>
/// Signals that a node in this process has done something, which it detects from the node's metrics.
/// The status line waits for this signal instead of polling an idle node.
/// </summary>
internal sealed class ChangeSignal : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly Channel<bool> _changed = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    public ChangeSignal()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            // Transport metrics are ignored, because pings transfer bytes even when nothing changes.
            if (instrument.Meter.Name == HhsMeter.Name && !instrument.Name.StartsWith("hhs.transport.", StringComparison.Ordinal))
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((_, _, _, _) => _changed.Writer.TryWrite(true));
        _listener.Start();
    }

    /// <summary>Waits until there has been activity since the previous wait ended.</summary>
    public async Task WaitAsync(CancellationToken cancel) => await _changed.Reader.ReadAsync(cancel);

    public void Dispose() => _listener.Dispose();
}
