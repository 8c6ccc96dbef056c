using Hhs.Actors;
using Hhs.Hosting;
using Hhs.Login;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>The app's check callback. It records its verdicts across restarts of the server, as the oracle for the invariants.</summary>
internal sealed class AppRules(ServerWorld world) : IObjectCheck
{
    public IWritePreview Preview => world.Workload.Preview;

    public bool MayReadOtherCollections => true;

    public bool IsPaused => world.Server.Host.Recovery.Policy.HoldsCheckedWrites;

    public TimeProvider Time => world.Server.Host.Time;

    public HashSet<StoredItemChange> Approved { get; } = [];

    public List<(StoredItemChange Change, string Reason)> Refused { get; } = [];

    /// <summary>The probability that a good change is refused. It stands for rules that read the app's own database.</summary>
    public double RefusalRate { get; set; }

    /// <summary>The probability that a call throws, or hangs until its timeout.</summary>
    public double FailureRate { get; set; }

    /// <summary>The longest duration of a call. At zero, calls complete synchronously.</summary>
    public double DelayMsMax { get; set; }

    /// <summary>Called when a repair has written corrections, before they are reported or stored.</summary>
    public Action? Corrected { get; set; }

    public static bool IsForbidden(string text) => text.Contains(ForbiddenMark, StringComparison.Ordinal);

    public Task<IReadOnlyList<ItemRefusal>> CheckAsync(KeyId author, IReadOnlyList<IProposedChange> changes) =>
        world.Recovery.IsRunning ? CheckDuringRecoveryAsync(author, changes) : AskApp(changes);

    public void OnHeld(KeyId device, ContentHash entry) =>
        world.Server.Logins.Report(new(device, ServerWorld.CollectionName, CheckOutcome.Held, entry.ToBytes()));

    public void OnPaused(KeyId device)
    {
        world.Recovery.OnWriteHeld();
        world.Server.Logins.Report(new(device, ServerWorld.CollectionName, CheckOutcome.Paused, []));
    }

    public void OnLacking(KeyId device, Position lacked) =>
        world.Server.Logins.Report(new(device, ServerWorld.CollectionName, CheckOutcome.Lacking, [.. lacked.SelectMany(head => head.ToBytes())]));

    public void OnHistoryStored()
    {
        if (world.Server.CollectionId is not { } id) return;
        world.Server.Logins.OldData.OnHistoryStored(ServerWorld.CollectionName, id);
        world.Recovery.OnHistoryStored();
    }

    public void OnRefused(KeyId device, RefusalRound round)
    {
        world.Recovery.RequireNoHold("refuses a write");
        world.Server.Logins.Report(new(device, ServerWorld.CollectionName, CheckOutcome.Refused, round.ToBytes()));
    }

    public void Repair(MergedEntries merged)
    {
        var findings = HistoryRepair.Run(merged);
        if (findings.Exists(finding => finding.Outcome == RepairOutcome.Corrected)) Corrected?.Invoke();
        RepairReporter.Report(world.Server.Host.Recovery, ServerWorld.CollectionName, findings);
    }

    // The server looks the author up first, as for a real check. That holds the write of a key whose right is ending.
    private async Task<IReadOnlyList<ItemRefusal>> CheckDuringRecoveryAsync(KeyId author, IReadOnlyList<IProposedChange> changes)
    {
        var id = world.Server.CollectionId ?? throw new WritePausedException("the collection is being replaced");
        await world.Server.Logins.PendingRights.FindWriterAsync(ServerWorld.CollectionName, id, author).ConfigureAwait(false);
        return await AskApp(changes).ConfigureAwait(false);
    }

    private Task<IReadOnlyList<ItemRefusal>> AskApp(IReadOnlyList<IProposedChange> changes)
    {
        var result = new TaskCompletionSource<IReadOnlyList<ItemRefusal>>();
        if (world.Random.NextDouble() < FailureRate)
        {
            world.Server.Trace("has a failing callback");
            world.Clock.After(TimeSpan.FromSeconds(world.Random.Next(4) == 0 ? 10 : 0), () => result.SetException(new TimeoutException()));
            return result.Task;
        }
        ItemRefusal[] refusals = [.. changes.Select(world.Workload.ToItemChange).Select(Judge).OfType<ItemRefusal>()];
        if (refusals.Length == 0) OnApproved(changes);
        if (DelayMsMax == 0) result.SetResult(refusals);
        else world.Clock.After(world.Clock.Between(0, DelayMsMax), () => result.SetResult(refusals));
        return result.Task;
    }

    private void OnApproved(IReadOnlyList<IProposedChange> changes)
    {
        if (IsPaused) return;
        world.Server.Logins.OldData.OnApproved(ServerWorld.CollectionName, "a user", changes);
        foreach (var change in changes) world.Recovery.OnApproved(change.Key);
    }

    private ItemRefusal? Judge(StoredItemChange change)
    {
        string? reason = FindReason(change);
        world.Server.Trace($"{(reason is null ? "approves" : $"refuses ({reason})")} '{change.Key}': {change.After}");
        if (reason is null) Approved.Add(change);
        else Refused.Add((change, reason));
        if (reason is not null) world.Limits.OnRefused(change);
        return reason is null ? null : new(change.Key, reason);
    }

    private string? FindReason(StoredItemChange change)
    {
        if (IsForbidden($"{change.After}")) return Forbidden;
        if ((change.Before as Literal.Map)?[Closed] is Literal.Boolean { Value: true }) return Closed;
        return world.Random.NextDouble() < RefusalRate ? "not now" : null;
    }

    /// <summary>The reason for refusing a value that contains <see cref="ForbiddenMark"/>.</summary>
    public const string Forbidden = "forbidden";

    public const string ForbiddenMark = "-bad";

    /// <summary>The property with which the server freezes an item.</summary>
    public const string Closed = "closed";
}
