using System.Collections.Concurrent;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Space;
using Hhs.Replicas;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Names the writes in a recovery's report that the server has checked against old data.</summary>
/// <remarks>
/// That happens before the server notices a restore, and when the checks resume while a device is missing.
/// A restore needs a restart, so these are the writes that this instance has approved since its start. They are kept in memory only,
/// which costs a healthy server no commit. Any thread may call this class.
/// </remarks>
internal sealed partial class OldDataReporter(ILoginHost host)
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<ContentHash, bool> _dueSpaces = [];   // The values are unused.
    private readonly DateTimeOffset _instanceStarted = host.Time.GetUtcNow();
    private Queue<Approval> _approved = new();
    private long _droppedCount;

    private readonly record struct Approval(string Name, string UserId, string Key, DateTimeOffset Time);

    /// <summary>Raised before each approved write is stored. Handlers may use the store.</summary>
    public event Action? Approving;

    public void OnApproved(string name, string userId, IReadOnlyList<IProposedChange> changes)
    {
        Approving?.Invoke();
        var now = host.Time.GetUtcNow();
        lock (_lock)
        {
            foreach (var change in changes) _approved.Enqueue(new(name, userId, change.Key, now));
            for (; _approved.Count > ApprovalsMax; Interlocked.Increment(ref _droppedCount)) _approved.Dequeue();
        }
    }

    /// <summary>Keeps only the number of an erased collection's writes, so that their keys cannot return to the store.</summary>
    public void OnErased(string name) => Interlocked.Add(ref _droppedCount, Take(approval => approval.Name == name).Count);

    /// <summary>Reports the approved writes. It does not block.</summary>
    public void OnRecoveryStarted() => Run(() =>
    {
        var byName = Take(_ => true).GroupBy(approval => approval.Name).ToList();
        foreach (var writes in byName.Take(CollectionsMax)) Report(writes.Key, $"Writes {Checked}", ContentsOf(writes));
        long otherCount = Interlocked.Exchange(ref _droppedCount, 0) + byName.Skip(CollectionsMax).Sum(writes => writes.Count());
        if (otherCount > 0) Report("", $"About {otherCount} more writes {Checked}. {SeeHistories}");
        return Task.CompletedTask;
    });

    /// <summary>Reports that the restored store was in use before this instance started, so that some of its approvals are unknown here.</summary>
    public void OnEarlierRun(DateTimeOffset lastKnown) =>
        Report("", $"The restored server has run before, so more writes since {lastKnown:u} may have been checked against the backup's data. {SeeHistories}");

    /// <summary>Reports the approvals and final transactions that returning writes may contradict, also after the recovery. It does not block.</summary>
    public void OnHistoryStored(string name, ContentHash id)
    {
        if (host.Recovery.Current.ChecksResumed is { } resumed) ReportApprovedWithout(name, resumed);
        if (host.RegistrationOf(name)?.Kind != ServedSpace.Kind || !_dueSpaces.TryAdd(id, true)) return;
        Run(async () =>
        {
            _dueSpaces.TryRemove(id, out _);
            var space = await host.OpenAsync(id).ConfigureAwait(false);
            var lost = await space.AskAsync<IReadOnlyList<Explanation>>(new SpaceMessages.Review(0, TransactionsMax)).ConfigureAwait(false);
            foreach (var transaction in lost)
                Report(name, $"The final transaction {transaction.Entry} was rolled back after a restore. The space's ReviewAsync returns it");
        });
    }

    private void ReportApprovedWithout(string name, DateTimeOffset resumed) => Run(() =>
    {
        var approved = Take(approval => approval.Name == name);
        if (approved.Count > 0) Report(name, $"Writes were {CheckedEarly}", ContentsOf(approved));
        bool mayLackApprovals = host.IsShared || _instanceStarted > resumed || Interlocked.Read(ref _droppedCount) > 0;
        if (mayLackApprovals) Report(name, $"Unlisted writes since {resumed:u} may have been {CheckedEarly}. The collection's history lists them");
        return Task.CompletedTask;
    });

    private static string ContentsOf(IEnumerable<Approval> writes)
    {
        var lines = writes.DistinctBy(write => (write.UserId, write.Key)).Select(write => $"{write.Time:u} user '{write.UserId}', item '{write.Key}'");
        string contents = string.Join('\n', lines);
        return contents.Length > ContentsLengthMax ? $"{contents[..ContentsLengthMax]}..." : contents;
    }

    private List<Approval> Take(Func<Approval, bool> isWanted)
    {
        lock (_lock)
        {
            var parts = _approved.ToLookup(isWanted);
            _approved = new(parts[false]);
            return [.. parts[true]];
        }
    }

    private void Report(string name, string description, string? contents = null) =>
        host.Recovery.Report(RecoveryFindingKind.CheckedAgainstOldData, name, description, contents);

    private void Run(Func<Task> work) => _ = host.RunAsync(() => host.TryAsync(LogFailure, work));

    [LoggerMessage(32, LogLevel.Warning, "The recovery's report may lack writes that were checked against the backup's data")]
    private static partial void LogFailure(ILogger log, Exception failure);

    private const string Checked = "were checked against the backup's data before the server noticed the restore";
    private const string CheckedEarly = "approved without older saved writes, which came back after the checks had resumed";
    private const string SeeHistories = "The collections' histories list them";
    private const int ApprovalsMax = 10_000, CollectionsMax = 100, TransactionsMax = 100, ContentsLengthMax = 16_000;
}
