using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using Hhs.Actors.Node;
using Hhs.Actors.Telemetry;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Counts the transferred bytes and shows the progress of a sync, on one line that is overwritten. The line is only shown in a terminal.</summary>
internal sealed class SyncProgressLine : IDisposable
{
    private readonly Report _report;
    private readonly MeterListener _listener = new();
    private readonly Stopwatch _sinceUpdate = Stopwatch.StartNew();
    private long _received, _sent;
    private bool _isOpen;

    public SyncProgressLine(Report report)
    {
        _report = report;
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == HhsMeter.Name && instrument.Name is BytesReceived or BytesSent) listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((counter, bytes, _, _) =>
            Interlocked.Add(ref counter.Name == BytesSent ? ref _sent : ref _received, bytes));
        _listener.Start();
    }

    /// <summary>Gets the number of bytes that this process has sent and received since this instance was created.</summary>
    public long BytesTransferred => Interlocked.Read(ref _received) + Interlocked.Read(ref _sent);

    /// <summary>Shows the progress of an object's entries, at most twice a second.</summary>
    public async Task UpdateAsync(ObjectHandle handle, SyncProgress progress)
    {
        if (!_report.Terminal || _sinceUpdate.Elapsed < UpdateInterval) return;
        _sinceUpdate.Restart();
        string waiting = progress.Waiting > 0 ? string.Create(CultureInfo.InvariantCulture, $", {progress.Waiting} more on their way") : "";
        int entries = (await handle.StatusAsync()).Entries;
        Write(string.Create(CultureInfo.InvariantCulture, $"{entries} entries are here{waiting}; {ReceivedText} received"));
    }

    /// <summary>Shows the progress of attachment transfers, at most twice a second.</summary>
    public void Update(PendingAttachments pending)
    {
        if (!_report.Terminal || _sinceUpdate.Elapsed < UpdateInterval || pending.IsDone) return;
        _sinceUpdate.Restart();
        string sent = Sizes.Text(Interlocked.Read(ref _sent));
        Write($"attachments: {pending.ToFetch} to download ({Sizes.Text(pending.BytesToFetch)}), {pending.ToOffer} to send; {sent} sent");
    }

    private void Write(string text)
    {
        Console.Out.Write($"\r{text.PadRight(70)}");
        _isOpen = true;
    }

    /// <summary>Ends the progress line, so that later output starts on a new line.</summary>
    public void End()
    {
        if (_isOpen) Console.Out.WriteLine();
        _isOpen = false;
    }

    /// <summary>Returns a phrase that explains why an object is not in sync yet.</summary>
    public string DescribeWait(SyncProgress progress) => progress switch
    {
        { Peers: 0, Unheard: 0 } => "no peer that has it is connected any more",
        { Waiting: > 0 } => $"{progress.Waiting} more are on their way or wait for something that is not here",
        { IsUnderWay: true } => $"a peer is still sending, {ReceivedText} so far",
        { Behind: > 0 } => "a peer does not send what it announces",
        _ => "a peer has not said yet what it has",
    };

    private string ReceivedText => string.Create(CultureInfo.InvariantCulture, $"{Interlocked.Read(ref _received) / 1000:N0} kB");

    public void Dispose()
    {
        End();
        _listener.Dispose();
    }

    private const string BytesReceived = "hhs.transport.bytes_received", BytesSent = "hhs.transport.bytes_sent";
    private static readonly TimeSpan UpdateInterval = TimeSpan.FromMilliseconds(500);
}
