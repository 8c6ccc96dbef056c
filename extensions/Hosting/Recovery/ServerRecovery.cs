using System.Text;
using Hhs.Replicas;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Runs the <see cref="RecoveryMachine"/>: it stores each new state, logs it, and tells this instance. It also takes the report's findings.</summary>
/// <remarks>
/// The stored state survives a restart, and holds for all instances of a cluster. Other classes ask <see cref="Policy"/> what they may do.
/// Any thread may read the properties and wait. The other methods use the store. Source: docs/protocol/recovery.md.
/// </remarks>
internal sealed partial class ServerRecovery(ILoginHost host)
{
    private readonly Lock _lock = new();
    private readonly SettingsBuffer _settings = new(host.Journal);
    private readonly DateTimeOffset _instanceStarted = host.Time.GetUtcNow();
    private volatile RecoveryState _state = RecoveryState.None;
    private volatile TaskCompletionSource? _end;   // It is null unless a recovery is running.
    private TimeSpan _nextWarning = TimeSpan.MinValue;

    /// <summary>Raised on each instance when a recovery starts, or starts over after a second restore. Handlers must not block.</summary>
    public event Action? Started;

    /// <summary>Raised on the instance that has started a recovery by a dated proof, with the proof's time. Handlers may use the store.</summary>
    public event Action<DateTimeOffset>? Proved;

    /// <summary>Raised on each instance when the checks resume before the recovery's end. Handlers must not block.</summary>
    public event Action? ChecksResumed;

    /// <summary>Raised on each instance when the recovery has ended. Handlers must not block.</summary>
    public event Action? Ended;

    /// <summary>The state as this instance has last read it, for reports and metrics.</summary>
    public RecoveryState Current => _state;

    public RecoveryPolicy Policy => field ??= new(this);

    /// <summary>True while this instance is so new that its devices may not have reconnected, unless it has seen a recovery.</summary>
    public bool MayGetProofSoon => !_state.IsRunning && !(_state.Ended >= _instanceStarted) && host.Time.GetUtcNow() - _instanceStarted < ReconnectTime;

    public AwaitedDevices Devices { get; } = new(host.Journal);

    public FindingStore Findings { get; } = new(host.Journal);

    public WaitingErasures Erasures { get; } = new(host);

    /// <summary>The work that must finish before any device of this instance counts as synced.</summary>
    public PendingWork Work { get; } = new();

    /// <summary>Reads the stored state, and starts a recovery if the store or the operator says that it was restored. Call it once, first.</summary>
    /// <param name="label">The value of the setting <c>hhs.restored</c>. Each value starts one recovery.</param>
    /// <param name="hasEndpoint">Whether the app has called <c>MapHhs</c>. A backup of an app that never had devices needs no recovery.</param>
    /// <param name="hasNewKey">Whether this start has made the server's key. No device can have data of such a server.</param>
    public void Load(string? label, bool hasEndpoint, bool hasNewKey = false)
    {
        Apply(null);
        bool isBackup = _settings.Get(StoreKeys.Backup) is not null;
        bool isNewLabel = label is not null && _settings.Get(KeyOf(label)) is null;
        bool isServersBackup = isBackup && (hasEndpoint || new LoginRecords(host.Journal).AllDevices().Any());
        byte[]? staging = host.Staging is null ? null : Encoding.UTF8.GetBytes(host.Staging);
        bool isNewStaging = staging is not null && !_settings.Holds(ServerKeys.Staging, staging);
        if (isNewStaging) Apply(new RecoveryInput.EndCalled());   // A staging server is a copy, to which the original's devices never come.
        else if (isNewLabel && !hasNewKey) Apply(new RecoveryInput.Declared($"{RecoveryState.SettingCause} '{label}'"));
        else if (isServersBackup && !hasNewKey) Apply(new RecoveryInput.Declared(RecoveryState.BackupCause));
        else if (_state.IsRunning) LogContinued(host.Log, _state.Started);

        if (isNewLabel) _settings.Put(KeyOf(label!), "1"u8.ToArray());
        if (isBackup) _settings.Put(StoreKeys.Backup, null);
        if (isNewStaging) _settings.Put(ServerKeys.Staging, staging);
        Erasures.WarnIfAny();
    }

    /// <summary>Returns the state, which it first reads from the store if other instances share that.</summary>
    public RecoveryState Read() => host.IsShared ? Apply(null) : _state;

    /// <summary>Completes when no recovery is running. The caller continues on the thread that ends it.</summary>
    public Task WaitForEndAsync(CancellationToken cancel = default) => _end?.Task.WaitAsync(cancel) ?? Task.CompletedTask;

    /// <inheritdoc cref="RecoveryInput.DatedProof"/>
    public void Start(string cause, DateTimeOffset issued)
    {
        var before = _state;
        if (issued <= before.CoveredUntil) return;
        if (Apply(new RecoveryInput.DatedProof(cause, issued)).HasStartedSince(before)) Proved?.Invoke(issued);
    }

    /// <summary>Applies a <see cref="RecoveryInput.UndatedProof"/>, and warns if no recovery runs then.</summary>
    public void Start(string cause, string? userId = null)
    {
        if (!_state.IsRunning) Apply(new RecoveryInput.UndatedProof(cause));
        Warn(cause, userId);
    }

    /// <summary>Logs a sign of a restore that proves nothing, at most once in ten minutes. It does not use the store.</summary>
    public void Warn(string sign, string? userId = null)
    {
        lock (_lock)
        {
            if (_state.IsRunning || host.Elapsed < _nextWarning) return;
            _nextWarning = host.Elapsed + WarningInterval;
        }
        LogSign(host.Log, WithUser(sign, userId));
    }

    /// <summary>Keeps synced devices from ending the recovery, until the result is disposed of. The time limit and the operator still end it.</summary>
    public IDisposable DelayEnd() => Work.Begin();

    /// <summary>Adds a finding to the report, even if no recovery is running. Returns false if it is too long, or if the report is full.</summary>
    /// <param name="kind">The kind of finding.</param>
    /// <param name="collection">The whole name of the collection, or an empty string.</param>
    /// <param name="description">A sentence for the operator. It is logged, so it may name a user, but not her data.</param>
    /// <param name="contents">The affected data, which is only stored.</param>
    /// <param name="listedBy">The id of the user whose device has supplied the finding. Each user has a limited share of the report.</param>
    public bool Report(RecoveryFindingKind kind, string collection, string description, string? contents = null, string? listedBy = null)
    {
        var finding = new RecoveryFinding(kind, collection, description, host.Time.GetUtcNow()) { Contents = contents, ListedBy = listedBy };
        var outcome = Findings.Add(finding);
        if (outcome == FindingOutcome.Added && finding.NeedsReview) LogFinding(host.Log, collection, WithUser(description, listedBy));
        if (outcome == FindingOutcome.NoRoom && finding.NeedsReview) LogUnstoredFinding(host.Log, collection, WithUser(description, listedBy));
        return outcome != FindingOutcome.NoRoom;
    }

    public RecoveryReport BuildReport(RecoveryState state)
    {
        var (devices, findings) = (Devices.ReadAll(), Findings.ReadAll().ToLookup(new ReturnedFiles(host).HaveArrived));
        Findings.Delete(findings[true]);
        var missing = devices.Where(Devices.IsMissing).Select(device => Devices.Describe(device, host.Options.UserId));
        var shown = findings[false].Concat(Erasures.Describe(state.Started)).OrderBy(finding => finding.Time);
        var report = new RecoveryReport(state.Status, devices.Count(device => device.HasSynced), missing.ToArray(), shown.ToArray());
        return state.Phase == RecoveryPhase.None ? report : report with { Cause = state.Cause, Started = state.Started, Ended = state.Ended };
    }

    /// <summary>Reads the stored state, advances it by the input if there is one, and returns the result.</summary>
    public RecoveryState Apply(RecoveryInput? input)
    {
        RecoveryState before, next;
        TaskCompletionSource? ended = null;
        lock (_lock)
        {
            var stored = ReadStored();
            next = input is null ? stored : RecoveryMachine.Advance(stored, input, host.Time.GetUtcNow());
            if (next.HasStartedSince(stored)) StoreStart(next);
            else if (next.Status != stored.Status) StoreEnd(next);
            else if (next != stored) StoreWriteWait(next);
            if (next.IsRunning) _end ??= new();
            else (ended, _end) = (_end, null);
            (before, _state) = (_state, next);
        }
        // The handlers and the waiting callers run outside the lock.
        if (next.IsRunning && next.HasStartedSince(before)) Started?.Invoke();
        if (next.Phase == RecoveryPhase.CheckingWrites && next.ChecksResumed != before.ChecksResumed) ChecksResumed?.Invoke();
        if (ended is not null) Ended?.Invoke();
        ended?.SetResult();
        return next;
    }

    private static string WithUser(string text, string? userId) => userId is null ? text : $"{text} (from the user '{userId}')";

    // Each value has its own setting, because a rollback of the app's configuration brings an earlier one back.
    private static string KeyOf(string label) => $"{ServerKeys.RestoreLabel}{ContentHash.Of(Encoding.UTF8.GetBytes(label))}";

    private RecoveryState ReadStored()
    {
        if (_settings.Get(ServerKeys.RecoveryState) is not { } bytes) return _state;
        var state = RecoveryState.Parse(bytes.Span);
        return _settings.Get(ServerKeys.WriteWait) is { } wait ? state.WithWriteWait(wait.Span) : state;
    }

    // The state is stored last, so a crash in between leaves a store that the same proof starts again.
    private void StoreStart(RecoveryState state)
    {
        int count = Devices.Reset(_instanceStarted);
        _settings.Write((ServerKeys.WriteWait, state.WriteWaitToBytes()), (ServerKeys.RecoveryState, state.ToBytes()));
        var (timeout, writeTimeout) = (host.Options.RecoveryTimeout, host.Options.EffectiveWriteTimeout);
        LogStarted(host.Log, state.Cause, count, timeout, writeTimeout == Timeout.InfiniteTimeSpan ? timeout : writeTimeout);
    }

    private void StoreWriteWait(RecoveryState state)
    {
        _settings.Write((ServerKeys.WriteWait, state.WriteWaitToBytes()));
        if (state.ChecksResumed is not null) LogChecksResumed(host.Log, host.Options.EffectiveWriteTimeout);
    }

    private void StoreEnd(RecoveryState state)
    {
        _settings.Write((ServerKeys.RecoveryState, state.ToBytes()));
        var report = BuildReport(state);
        int toReview = report.Findings.Count(finding => finding.NeedsReview);
        var level = toReview + report.MissingDevices.Count > 0 ? LogLevel.Warning : LogLevel.Information;
        LogEnded(host.Log, level, state.Status, report.SyncedDeviceCount, report.MissingDevices.Count, report.Findings.Count - toReview, toReview);
    }

    [LoggerMessage(40, LogLevel.Warning, "The store was restored from a backup: {Cause}. The server now recovers the newer data from its devices. "
        + "Erasing and the feed wait until the recently active devices have synced ({DeviceCount} known), or for {RecoveryTimeout}. "
        + "Checked writes wait for at most {WriteTimeout}")]
    private static partial void LogStarted(ILogger log, string cause, int deviceCount, TimeSpan recoveryTimeout, TimeSpan writeTimeout);

    [LoggerMessage(41, LogLevel.Warning, "The recovery from a restore, which began at {Started}, goes on")]
    private static partial void LogContinued(ILogger log, DateTimeOffset started);

    [LoggerMessage(EventId = 42, Message = "The recovery from a restore has ended ({Status}). Devices: {SyncedCount} synced, {MissingCount} missing. "
        + "Collections and decisions that came back: {ReturnedCount}. Findings to review: {ReviewCount}. HhsStorage.RecoveryReportAsync has the details")]
    private static partial void LogEnded(
        ILogger log, LogLevel level, RecoveryStatus status, int syncedCount, int missingCount, int returnedCount, int reviewCount);

    [LoggerMessage(43, LogLevel.Warning, "The store may have been restored from a backup: {Sign}. "
        + "If so, and no recovery has followed that restore, set hhs.restored to today's date, and restart")]
    private static partial void LogSign(ILogger log, string sign);

    [LoggerMessage(44, LogLevel.Warning, "After a restore, '{Name}' needs a review: {Description}")]
    private static partial void LogFinding(ILogger log, string name, string description);

    [LoggerMessage(45, LogLevel.Warning, "After a restore, '{Name}' needs a review, but the report has no room for it: {Description}")]
    private static partial void LogUnstoredFinding(ILogger log, string name, string description);

    [LoggerMessage(47, LogLevel.Warning, "Checked writes have waited for {WriteTimeout}, and are now checked without the data of the missing devices. "
        + "The recovery from a restore goes on")]
    private static partial void LogChecksResumed(ILogger log, TimeSpan writeTimeout);

    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10), ReconnectTime = TimeSpan.FromMinutes(1);
}
