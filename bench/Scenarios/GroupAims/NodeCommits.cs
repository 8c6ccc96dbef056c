using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Hhs.Bench.GroupAims;

/// <summary>Tells when a node in this process has stored entries. The stores of apps do not report their entries to the meter.</summary>
internal sealed class NodeCommits : IDisposable
{
    private readonly MeterListener _listener = new();
    private volatile TaskCompletionSource<long>? _next;

    public NodeCommits()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name == "hhs.journal.entries") listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((_, entries, _, _) =>
        {
            if (entries > 0) _next?.TrySetResult(Stopwatch.GetTimestamp());
        });
        _listener.Start();
    }

    /// <summary>Returns the timestamp of the next commit.</summary>
    public Task<long> NextAsync() => (_next = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public void Dispose() => _listener.Dispose();
}
