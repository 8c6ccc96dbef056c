using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Actors.Telemetry;
using Hhs.Protocols.Sync;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Progress of an object that is waited for: a line that is written over, in a terminal alone.</summary>
internal sealed class ArrivalLine : IDisposable
{
    private readonly Report _report;
    private readonly MeterListener _listener = new();
    private readonly Stopwatch _sinceTold = Stopwatch.StartNew();
    private long _received, _sent;
    private bool _isOpen;

    public ArrivalLine(Report report)
    {
        _report = report;
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == HhsMeter.Name && instrument.Name is BytesReceived or BytesSent) listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((of, bytes, _, _) => Interlocked.Add(ref of.Name == BytesSent ? ref _sent : ref _received, bytes));
        _listener.Start();
    }

    /// <summary>Bytes that this process has sent and received since.</summary>
    public long Moved => Interlocked.Read(ref _received) + Interlocked.Read(ref _sent);

    /// <summary>Writes the line anew, if it is time for that.</summary>
    public async Task TellAsync(ObjectHandle handle, SyncProgress progress)
    {
        if (!_report.Terminal || _sinceTold.Elapsed < Often) return;
        _sinceTold.Restart();
        string waiting = progress.Waiting > 0 ? string.Create(CultureInfo.InvariantCulture, $", {progress.Waiting} more on their way") : "";
        int entries = (await handle.StatusAsync()).Entries;
        Write(string.Create(CultureInfo.InvariantCulture, $"{entries} entries are here{waiting}; {Received} received"));
    }

    /// <summary>The same while attachments are waited for.</summary>
    public void Tell(AttachmentsOwed owed)
    {
        if (!_report.Terminal || _sinceTold.Elapsed < Often || owed.IsDone) return;
        _sinceTold.Restart();
        string sent = Sizes.Text(Interlocked.Read(ref _sent));
        Write($"attachments: {owed.ToFetch} to download ({Sizes.Text(owed.BytesToFetch)}), {owed.ToOffer} to send; {sent} sent");
    }

    private void Write(string text)
    {
        Console.Out.Write($"\r{text.PadRight(70)}");
        _isOpen = true;
    }

    /// <summary>What follows starts on a line of its own.</summary>
    public void End()
    {
        if (_isOpen) Console.Out.WriteLine();
        _isOpen = false;
    }

    /// <summary>What an object that is not in sync waits for.</summary>
    public string Doing(SyncProgress progress) => progress switch
    {
        { Peers: 0, Unheard: 0 } => "no peer that has it is connected any more",
        { Waiting: > 0 } => $"{progress.Waiting} more are on their way or wait for something that is not here",
        { IsUnderWay: true } => $"a peer is still sending, {Received} so far",
        { Behind: > 0 } => "a peer does not send what it announces",
        _ => "a peer has not said yet what it has",
    };

    private string Received => string.Create(CultureInfo.InvariantCulture, $"{Interlocked.Read(ref _received) / 1000:N0} kB");

    public void Dispose() => _listener.Dispose();

    private const string BytesReceived = "hhs.transport.bytes_received", BytesSent = "hhs.transport.bytes_sent";
    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(500);
}
