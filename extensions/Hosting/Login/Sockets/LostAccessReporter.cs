using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Tells a device that has lost all access to a collection which of its writes are saved, and fetches the files of those writes.</summary>
/// <remarks>
/// Such a device no longer syncs the collection, so it gets no confirmation there, and the node's downloader does not ask it for files.
/// Nothing is stored: each connection gets a new report. Source: docs/protocol/login.md#when-a-right-ends.
/// </remarks>
internal sealed class LostAccessReporter(DeviceLink link, LoginServer server)
{
    private readonly SortedDictionary<string, Report> _reports = new(StringComparer.Ordinal);
    private readonly HashSet<string> _withRetiredKey = new(StringComparer.Ordinal);
    private readonly LoginWorkQueue _transfers = new(link.Host);
    private SavedWrites.FileReference? _fetching;

    /// <summary>Returns true while the server fetches a file from the device. No other file of the collection may be synced with it.</summary>
    /// <remarks>The sync session calls it outside the loop.</remarks>
    public bool IsFetching(ContentHash file) => _fetching?.Id == file;

    /// <summary>Returns true if files are still missing after all attempts. The next <see cref="ReportAsync"/> tries again.</summary>
    public bool IsStalled(string name) => _reports.TryGetValue(name, out var report) && report.IsStalled;

    /// <summary>Notes that the device has proved a key that could write to a collection. Its next request has a new key, which shows nothing.</summary>
    public void OnKeyRetired(string name) => _withRetiredKey.Add(name);

    /// <summary>Sends the report, unless the device has it already. Call it after the device's keys were revoked, so that the report is final.</summary>
    public async Task ReportAsync(LoginMessage.Open request)
    {
        string name = request.Name;
        if (link.Host.RegistrationOf(name) is null) return;
        var collection = await link.Host.FindAsync(name).On(link.Loop);
        var earlier = _reports.GetValueOrDefault(name);
        if (earlier is not null && earlier.Collection.Id == collection.Id)
        {
            if (earlier.IsStalled) await SendAndFetchAsync(earlier).On(link.Loop);
            return;
        }

        var finder = new SavedWritesFinder(link.Host, link.Device, id => link.Loop.EnterAsync(() => SpendScanBudgetAsync(id)))
        {
            MayLackKeys = link.Host.Recovery.Policy.MayHaveRecords,
            HasProvedRetiredKey = _withRetiredKey.Contains(name) || await IsFirstKeyRetiredAsync(request, collection).On(link.Loop),
        };
        var saved = await finder.FindAsync(request, collection).On(link.Loop);
        // An empty report lets the device free the files that an earlier one has listed. A revoked login gets no other answer that does so.
        if (earlier is not null || (link.IsClosed && collection.Generation.IsDeleted)) saved ??= SavedWrites.None;
        if (saved is null) return;
        await CancelAsync(name).On(link.Loop);
        await SendAndFetchAsync(_reports[name] = new(name, collection, saved)).On(link.Loop);
    }

    /// <summary>Forgets a collection's report, because the device has access again or has closed the collection.</summary>
    public async Task CancelAsync(string name)
    {
        if (!_reports.Remove(name, out var report)) return;
        await EndTransfersAsync(report).On(link.Loop);
        await report.Fetch.On(link.Loop);
    }

    /// <summary>Waits until all files have arrived, or all attempts have failed.</summary>
    public Task WhenFetchedAsync() => Task.WhenAll(_reports.Values.Select(report => report.Fetch));

    /// <summary>Ends all transfers. Otherwise they would continue on the device's next socket.</summary>
    public void Stop()
    {
        foreach (var report in _reports.Values) _ = EndTransfersAsync(report);
    }

    // Returns true if the device must move to a new generation, and its first key is retired. It may have heard of that on an earlier connection.
    // The permissions are asked, because a forgetting keeps them, while it erases the authors of entries.
    private async Task<bool> IsFirstKeyRetiredAsync(LoginMessage.Open request, ServedCollection collection)
    {
        if (request.Copy is not { FormerWriters.Count: > 0 } copy || collection.Generation.FateOf(copy.Generation) != CopyFate.Moved) return false;
        return WritePermissions.Find(link.Host, request.Name, collection) is { } permissions && await permissions.IsRetiredAsync(link.Device.Key).On(link.Loop);
    }

    // A device repeats a refused request. Waiting instead would also delay the changes of its user's other rights, which use the same queue.
    // A revoked login has no other rights, and gets only one report, so that report waits.
    private async Task SpendScanBudgetAsync(ContentHash id)
    {
        long entries = link.Host.Journal.TryGetSummary(id, out var summary) ? summary.EntryCount : 0;
        while (!server.LogScans.TrySpend(link.User, entries, link.Host.Elapsed))
        {
            if (!link.IsClosed || link.HasEnded) throw HhsException.Invalid("you have asked too often which of your writes are saved: try again later");
            await link.Host.DelayAsync(UpdateInterval).On(link.Loop);
        }
    }

    private async Task SendAndFetchAsync(Report report)
    {
        await link.SendAsync(report.ToMessage()).On(link.Loop);
        report.Fetch = FetchAsync(report);
    }

    // Cancelling resumes the waiting transfers, which must not run on the caller's thread.
    private Task EndTransfersAsync(Report report) => link.Host.RunAsync(() =>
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
                if (report.Missing.Count == 0 || link.HasEnded) return;
                await link.Host.DelayAsync(delay, report.Cancellation.Token).On(link.Loop);
                await FetchEachAsync(report).On(link.Loop);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or ObjectDisposedException or HhsException or JournalException)
        {
            // The files stay unsaved on the device, and the next report tries again.
        }
    }

    private async Task FetchEachAsync(Report report)
    {
        var (sentCount, sentAt) = (report.Missing.Count, link.Host.Elapsed);
        foreach (var file in report.Missing.ToList())
        {
            await _transfers.RunAsync(() => link.Loop.EnterAsync(() => FetchOneAsync(file, report)), report.Cancellation.Token).On(link.Loop);
            if (link.Host.Elapsed - sentAt >= UpdateInterval) await SendIfChangedAsync().On(link.Loop);
        }
        await SendIfChangedAsync().On(link.Loop);

        Task SendIfChangedAsync()
        {
            if (report.Missing.Count == sentCount) return Task.CompletedTask;
            (sentCount, sentAt) = (report.Missing.Count, link.Host.Elapsed);
            return link.SendAsync(report.ToMessage());
        }
    }

    private async Task FetchOneAsync(SavedWrites.FileReference file, Report report)
    {
        try
        {
            _fetching = file;
            var transfer = link.Host.FetchFileAsync(link.Device.Key, report.Collection.Id!.Value, file, report.Cancellation.Token);
            if (await transfer.On(link.Loop)) report.Missing.Remove(file);
        }
        finally
        {
            _fetching = null;
        }
    }

    private sealed class Report(string name, ServedCollection collection, SavedWrites saved)
    {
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
