using System.Collections.Concurrent;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Protocols.Login;

namespace Hhs.Hosting;

/// <summary>Tells a device that has lost all access to a collection which of its writes are saved, and fetches the files of those writes.</summary>
/// <remarks>
/// Such a device no longer syncs the collection, so it gets no confirmation there, and the node's downloader does not ask it for files.
/// Nothing is stored: each connection gets a new report. Any thread may call this class. Source: docs/protocol/login.md#when-a-right-ends.
/// </remarks>
internal sealed class LostAccessReporter(LoginSocket socket, ILoginHost host, LoginServer server)
{
    private readonly ConcurrentDictionary<string, Report> _reports = new(StringComparer.Ordinal);
    private readonly SerialQueue _transfers = new(host);
    private volatile SavedWrites.FileReference? _fetching;
    private volatile bool _isStopped;

    /// <summary>Returns true while the server fetches a file from the device. No other file of the collection may be synced with it.</summary>
    public bool IsFetching(ContentHash file) => _fetching?.Id == file;

    /// <summary>Returns true if files are still missing after all attempts. The next <see cref="ReportAsync"/> tries again.</summary>
    public bool IsStalled(string name) => _reports.TryGetValue(name, out var report) && report.IsStalled;

    /// <summary>Sends the report, unless the device has it already. Call it after the device's keys were revoked, so that the report is final.</summary>
    public async Task ReportAsync(LoginMessage.Open request)
    {
        string name = request.Name;
        if (host.RegistrationOf(name) is null) return;
        var collection = await host.FindAsync(name).ConfigureAwait(false);
        var earlier = _reports.GetValueOrDefault(name);
        if (earlier is not null && earlier.Collection.Id == collection.Id)
        {
            if (earlier.IsStalled) await SendAndFetchAsync(earlier).ConfigureAwait(false);
            return;
        }

        var saved = await new SavedWritesFinder(host, socket.Session.Device, SpendScanBudgetAsync).FindAsync(request, collection).ConfigureAwait(false);
        // An empty report lets the device free the files that an earlier one has listed. A revoked login gets no other answer that does so.
        if (earlier is not null || (socket.IsClosed && collection.Generation.IsDeleted)) saved ??= SavedWrites.None;
        if (saved is null) return;
        await CancelAsync(name).ConfigureAwait(false);
        await SendAndFetchAsync(_reports[name] = new(name, collection, saved)).ConfigureAwait(false);
    }

    /// <summary>Forgets a collection's report, because the device has access again or has closed the collection.</summary>
    public async Task CancelAsync(string name)
    {
        if (!_reports.TryRemove(name, out var report)) return;
        await EndTransfersAsync(report).ConfigureAwait(false);
        await report.Fetch.ConfigureAwait(false);
    }

    /// <summary>Waits until all files have arrived, or all attempts have failed.</summary>
    public Task WhenFetchedAsync() => Task.WhenAll(_reports.Values.Select(report => report.Fetch));

    /// <summary>Ends all transfers. Otherwise they would continue on the device's next socket.</summary>
    public void Stop()
    {
        _isStopped = true;
        foreach (var report in _reports.Values.OrderBy(report => report.Name, StringComparer.Ordinal)) _ = EndTransfersAsync(report);
    }

    // A device repeats a refused request. Waiting instead would also delay the changes of its user's other rights, which use the same queue.
    // A revoked login has no other rights, and gets only one report, so that report waits.
    private async Task SpendScanBudgetAsync(ContentHash id)
    {
        long entries = host.Journal.TryGetSummary(id, out var summary) ? summary.EntryCount : 0;
        while (!server.LogScans.TrySpend(socket.User, entries, host.Elapsed))
        {
            if (!socket.IsClosed || _isStopped) throw HhsException.Invalid("you have asked too often which of your writes are saved: try again later");
            await host.DelayAsync(UpdateInterval).ConfigureAwait(false);
        }
    }

    private async Task SendAndFetchAsync(Report report)
    {
        await socket.SendAsync(report.ToMessage()).ConfigureAwait(false);
        report.Fetch = FetchAsync(report);
    }

    // Cancelling resumes the waiting transfers, which must not run on the caller's thread.
    private Task EndTransfersAsync(Report report) => host.RunAsync(() =>
    {
        report.Cancellation.Cancel();
        return Task.CompletedTask;
    });

    private async Task FetchAsync(Report report)
    {
        try
        {
            foreach (var delay in AttemptDelays)
            {
                if (report.Missing.Count == 0 || _isStopped) return;
                await host.DelayAsync(delay, report.Cancellation.Token).ConfigureAwait(false);
                await FetchEachAsync(report).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or ObjectDisposedException or HhsException or JournalException)
        {
            // The files stay unsaved on the device, and the next report tries again.
        }
    }

    private async Task FetchEachAsync(Report report)
    {
        var (sentCount, sentAt) = (report.Missing.Count, host.Elapsed);
        foreach (var file in report.Missing.ToList())
        {
            if (await TryFetchAsync(file, report).ConfigureAwait(false)) report.Missing.Remove(file);
            if (host.Elapsed - sentAt >= UpdateInterval) await SendIfChangedAsync().ConfigureAwait(false);
        }
        await SendIfChangedAsync().ConfigureAwait(false);

        Task SendIfChangedAsync()
        {
            if (report.Missing.Count == sentCount) return Task.CompletedTask;
            (sentCount, sentAt) = (report.Missing.Count, host.Elapsed);
            return socket.SendAsync(report.ToMessage());
        }
    }

    private async Task<bool> TryFetchAsync(SavedWrites.FileReference file, Report report)
    {
        var cancel = report.Cancellation.Token;
        bool isComplete = false;
        await _transfers.RunAsync(async () =>
        {
            try
            {
                _fetching = file;
                isComplete = await host.FetchFileAsync(socket.Session.Device.Key, report.Collection.Id!.Value, file, cancel).ConfigureAwait(false);
            }
            finally
            {
                _fetching = null;
            }
        }, cancel).ConfigureAwait(false);
        return isComplete;
    }

    private sealed class Report(string name, ServedCollection collection, SavedWrites saved)
    {
        public string Name => name;

        public ServedCollection Collection => collection;

        public List<SavedWrites.FileReference> Missing { get; } = [.. saved.Files];

        public CancellationTokenSource Cancellation { get; } = new();

        public Task Fetch { get; set; } = Task.CompletedTask;

        public bool IsStalled => Fetch.IsCompleted && Missing.Count > 0;

        public LoginMessage.Saved ToMessage() => new(name, saved.Heads, Missing.ConvertAll(file => file.Id));
    }

    // The first attempt can fail because the sync session is not open yet, or because an earlier transfer of the file is just ending.
    private static readonly TimeSpan[] AttemptDelays = [TimeSpan.Zero, TimeSpan.FromSeconds(0.2), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(4)];
    private static readonly TimeSpan UpdateInterval = TimeSpan.FromSeconds(1);
}
