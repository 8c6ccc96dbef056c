using System.Text;
using Hhs.Hosting;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Checks when recoveries start and end, how long verdicts wait, and that the report names the writes checked against old data.</summary>
internal sealed class RecoveryCheck(ServerWorld world)
{
    private readonly HashSet<RecoveryFinding> _findings = [];   // A second restore takes the report away, but the operator has seen it.
    private readonly List<Approval> _approvals = [];            // Since the last restore.
    private readonly List<Action> _postponed = [];
    private readonly HashSet<DateTimeOffset> _heldTimes = [];   // By the server's clock. A backup can bring an earlier one back.
    private TimeSpan? _holdingSince;                            // The first held write since the server or the recovery has started.
    private TimeSpan _lastUnrest;
    private bool _mayStart, _mustStart;

    public bool IsRunning => Recovery.Current.IsRunning;

    /// <summary>True if the server has had the time to end the rights that a recovery has left in place.</summary>
    public bool IsOver => !Recovery.Policy.MayHaveRecords || (world.Server.IsServing && !IsRunning && world.Clock.Now - _lastUnrest > FinishingTime);

    private ServerRecovery Recovery => world.Server.Host.Recovery;

    /// <summary>Returns true if a finding for review has had the write's value.</summary>
    public bool Names(TrackedWrite write, RecoveryFindingKind? kind = null) => _findings.Any(finding =>
        finding.NeedsReview && (kind ?? finding.Kind) == finding.Kind && Mentions(finding, write));

    /// <summary>Returns true if the report has the write's value in an item of a lost generation.</summary>
    public bool ListsInLostItem(TrackedWrite write) =>
        !write.IsRemoval && _findings.Any(finding => CopiedItemsIn(finding, write.Key).Any(item => write.CountIn(item) > 0));

    public bool Lists(string value) => _findings.Any(finding => finding.Contents?.Contains(value, StringComparison.Ordinal) == true);

    /// <summary>Runs a check now, or when <see cref="IsOver"/> is true. A restore cancels it.</summary>
    public void Afterwards(Action check)
    {
        if (IsOver) check();
        else _postponed.Add(check);
    }

    public void OnRestored(RestoreSign sign)
    {
        (_mayStart, _mustStart) = (true, sign != RestoreSign.None);
        _approvals.Clear();
        _postponed.Clear();
    }

    /// <summary>Call it at each start of the server, when it has loaded its state.</summary>
    public void OnServerStarted()
    {
        if (_mustStart && !IsRunning) world.Fail("recovery", "the server was told of the restore, but does not recover");
        if (IsRunning && world.Backups.RestoreCount == 0) world.Fail("recovery", "the server recovers, though it was never restored");
        (_mustStart, _lastUnrest, _holdingSince) = (false, world.Clock.Now, null);
        Recovery.Started += OnStarted;
        Recovery.Ended += OnEnded;
    }

    public void OnServerStep()
    {
        if (IsRunning || !world.Server.IsServing) _lastUnrest = world.Clock.Now;
        bool isOverdue = world.Clock.Now - _holdingSince > world.Options.RecoveryWriteTimeout + FinishingTime;
        if (isOverdue && Recovery.Policy.HoldsCheckedWrites) world.Fail("hold", "checked writes wait beyond their time limit");
        if (_postponed.Count == 0 || !IsOver) return;
        Action[] checks = [.. _postponed];
        _postponed.Clear();
        foreach (var check in checks) check();
    }

    /// <summary>Reads the report. The server logs each new finding for review.</summary>
    public void OnLogged()
    {
        if (world.Backups.RestoreCount == 0) return;
        foreach (var finding in Recovery.Findings.ReadAll().Where(_findings.Add)) world.Server.Trace($"reports {finding.Kind}: {finding.Contents}");
    }

    public void OnApproved(string key)
    {
        var generation = world.Server.Generation;
        if (world.Backups.RestoreCount > 0) _approvals.Add(new(key, world.Server.Host, generation.Number, generation.Origin, Recovery.Current.ChecksResumed));
    }

    public void OnWriteHeld()
    {
        _heldTimes.Add(world.Server.Host.Time.GetUtcNow());
        if (Recovery.Policy.HoldsCheckedWrites) _holdingSince ??= world.Clock.Now;
    }

    /// <summary>Requires the report to name the writes that were approved since the checks have resumed.</summary>
    public void OnHistoryStored()
    {
        if (Recovery.Current.ChecksResumed is { } resumed) RequireReportedSoon(_approvals.FindAll(approval => approval.ChecksResumed == resumed));
    }

    /// <summary>Fails the run if a verdict comes during a recovery, before a held write has waited for the whole time limit.</summary>
    public void RequireNoHold(string action)
    {
        var state = Recovery.Current;
        bool hasWaited = state.FirstWait is { } first && _heldTimes.Contains(first) && state.ChecksResumed - first >= world.Options.RecoveryWriteTimeout;
        if (!hasWaited) RequireNone(action);
    }

    /// <summary>Fails the run if a recovery is running, because the server does something that it cannot take back.</summary>
    public void RequireNone(string action)
    {
        if (IsRunning && world.Server.IsUp) world.Fail("hold", $"during a recovery, the server {action}");
    }

    private bool Mentions(RecoveryFinding finding, TrackedWrite write) =>
        finding.Contents?.Contains(write.Token, StringComparison.Ordinal) == true
        || EntriesOf(write).Any(entry => $"{finding.Description} {finding.Contents}".Contains(entry, StringComparison.Ordinal))
        || (write.IsAddition && CopiedItemsIn(finding, write.Key).Any(item => write.CountIn(item) > 0))
        || (write.IsRemoval && ListsAsAbsent(finding, write.Key));

    private static bool ListsAsAbsent(RecoveryFinding finding, string key) =>
        finding.Description.StartsWith("Removed items may be back", StringComparison.Ordinal) && finding.Contents!.Split('\n').Contains(key);

    // A lost generation is reported by its copied items. Their counters include the earlier additions, whose tokens are overwritten.
    private static IEnumerable<Literal> CopiedItemsIn(RecoveryFinding finding, string key) =>
        from line in finding.Contents?.Split('\n') ?? []
        where finding.Description.Contains("the history was forgotten", StringComparison.Ordinal) && line.StartsWith($"{key}: {{", StringComparison.Ordinal)
        select LiteralReader.ReadTrusted(Encoding.UTF8.GetBytes(line[(key.Length + 2)..]));

    // A rolled-back transaction is reported by its entry on the server, which is another one than the first after a replay.
    private IEnumerable<string> EntriesOf(TrackedWrite write)
    {
        if (write.Entry is { } first) yield return $"{first}";
        if (world.Workload is not SpaceWorkload || world.Server.Copy?.Replica.Object?.Scope is not { } scope) yield break;
        for (int entry = 0; entry < scope.Log.Count; entry++)
        {
            if ($"{scope.PayloadOf(entry)}".Contains(write.Token, StringComparison.Ordinal)) yield return $"{scope.Log.HashOf(entry)}";
        }
    }

    private void OnStarted()
    {
        if (!_mayStart) world.Fail("recovery", $"a recovery starts without a new restore: {Recovery.Current.Cause}");
        (_mayStart, _holdingSince) = (false, null);
        RequireReportedSoon([.. _approvals]);
    }

    private void RequireReportedSoon(List<Approval> approvals)
    {
        var host = world.Server.Host;
        world.Clock.After(FinishingTime, () =>
        {
            if (host.IsAlive) approvals.ForEach(RequireReported);
        });
    }

    // After a restart or a forgetting, the server no longer knows the keys.
    private void RequireReported(Approval approval)
    {
        var present = world.Server.Generation;
        if (approval.Origin != present.Origin || !world.Server.IsServing) return;
        bool knowsKey = approval.Host.IsAlive && approval.Generation == present.Number;
        var findings = Recovery.Findings.ReadAll().Where(finding => finding.Kind == RecoveryFindingKind.CheckedAgainstOldData);
        if (!findings.Any(finding => !knowsKey || finding.Contents?.Contains($"'{approval.Key}'", StringComparison.Ordinal) == true))
            world.Fail("old-data", $"the report lacks a write to '{approval.Key}' that was checked against old data");
    }

    // Only a device that stays away may make the users wait for the time limit.
    private void OnEnded()
    {
        _lastUnrest = world.Clock.Now;
        if (!world.Server.IsUp || Recovery.Current.Status != RecoveryStatus.TimedOut || world.Options.RecoveryTimeout < LongTimeout) return;

        // A store that knows no device waits for the first one that has a copy. Source: docs/protocol/recovery.md#the-end.
        if (Recovery.Devices.ReadAll().Count == 0 && !world.ReturningDevices.Any(device => device.IsUp && device.IsOpen)) return;
        var missing = Recovery.BuildReport(Recovery.Current).MissingDevices;
        var present = world.ReturningDevices.FirstOrDefault(device => missing.Any(one => $"{device.Key}".StartsWith(one.Id, StringComparison.Ordinal)));
        if (missing.Count == 0 || present is not null) world.Fail("recovery", $"the recovery has timed out, waiting for {present?.Name ?? "no device"}");
    }

    private sealed record Approval(string Key, SimulatedHost Host, long Generation, long Origin, DateTimeOffset? ChecksResumed);

    /// <summary>The time limit of most plans, within which every device that returns has synced.</summary>
    public static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The time limit of the plans with a late device.</summary>
    public static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(1.5);

    /// <summary>The time limit for checked writes in the plans with an absent device. The other plans hold them until the end.</summary>
    public static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(0.5);

    private static readonly TimeSpan FinishingTime = TimeSpan.FromMilliseconds(500);
}
