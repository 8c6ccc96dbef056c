using Hhs.Hosting;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.EntityFrameworkCore;

/// <summary>Keeps the open maps of one family equal to the tables, on one instance of the app.</summary>
/// <remarks>
/// <para>
/// Only <see cref="ScopeComparison"/> writes to maps, and for a whole scope it needs no knowledge of earlier changes. So a crash loses nothing.
/// The other classes decide when it runs: a device opens a scope, <see cref="ChangeInterceptor"/> sees a commit, or <see cref="ScopePass"/> finds a change.
/// All their requests meet in <see cref="ComparisonQueue"/>. A request after a commit or a device's write names its rows, if they are known.
/// </para>
/// <para>Any thread may call this class. Its constructor resolves no context, because the contexts' options need the interceptor.</para>
/// </remarks>
internal sealed class Publisher : BackgroundService, IScopeComparer
{
    private readonly RowFamily _family;
    private readonly OpenScopes _open;
    private readonly ComparisonQueue _queue;
    private readonly ScopePass _pass;
    private readonly ChangeInterceptor _interceptor;
    private readonly ComparisonResults _results = new();

    public Publisher(RowFamily family)
    {
        var gate = family.Services.GetRequiredService<DbWriteGate>();
        var failures = new FailureLog(family);
        _family = family;
        _open = new(family, gate, failures);
        Comparison = new(family, _open, _results, new(family, gate));
        _queue = new(Comparison.RunAsync, failures);
        _pass = new(family, _open, _results, _queue, failures);
        Router = new(family, _open, _queue, _pass);
        _interceptor = new(family, Router);
        Interceptors = [_interceptor, new RawSqlInterceptor(_interceptor)];
    }

    public IReadOnlyList<IInterceptor> Interceptors { get; }

    public ChangeRouter Router { get; }

    public ScopeComparison Comparison { get; }

    /// <summary>The longest time that the opening of a published scope waits for its comparison.</summary>
    public TimeSpan OpeningWaitMax { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a large scope stays open after its last device has gone.</summary>
    public TimeSpan ReconnectWait { get; set; } = TimeSpan.FromSeconds(10);

    public void Request(string scope, ChangedRows rows) => _queue.Request(scope, Lane.Change, rows);

    public Task<bool> CompareAsync(string scope, CancellationToken cancel) =>
        ExecuteTask is null ? Task.FromResult(false) : _queue.CompareAsync(scope, Lane.Change, ChangedRows.Whole(), evenIfClosed: true).WaitAsync(cancel);

    // An app may call this while it seeds its tables before the start, when no loop would answer.
    public Task CompareOpenAsync(CancellationToken cancel) => ExecuteTask is null ? Task.CompletedTask : _pass.RunSoonAsync().WaitAsync(cancel);

    /// <summary>Counts a scope as open until the token is cancelled. The task completes when a device may get the map.</summary>
    /// <exception cref="InvalidOperationException">The scope was never published, and its comparison has failed or is halted.</exception>
    public async Task OpenAsync(string key, CancellationToken closed)
    {
        if (!_family.IsScope(key)) return;
        // No save has gone unnoticed while the scope was open, so the device only waits for the pending rows.
        var rows = _open.Add(key) && _results.IsLarge(key) ? new() : ChangedRows.Whole();
        closed.Register(() => _ = CloseAsync(key));
        // The queue logs a failure, and tries again.
        var comparison = _queue.CompareAsync(key, Lane.Opening, rows, evenIfClosed: false);
        await ((Task)comparison).WaitAsync(OpeningWaitMax, closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (comparison is { IsCompletedSuccessfully: true, Result: true } || await CanOpenUncomparedAsync(key, closed).ConfigureAwait(false)) return;

        // A device would take the empty map for a scope without rows.
        await ((Task)comparison).WaitAsync(closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (comparison.Exception?.InnerException is { } error)
            throw new InvalidOperationException($"This scope was never published, and cannot be now: {error.Message} {FailureLog.Advice}");
        if (!await comparison.WaitAsync(closed).ConfigureAwait(false))
            throw new InvalidOperationException("This scope was never published, and cannot be until the sync resumes after a restore.");
    }

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        using var session = _family.OpenDb();
        _interceptor.Dependencies = new(_family, session.Db);
        return base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await Task.WhenAll(_queue.RunAsync(stoppingToken), _pass.RunAsync(stoppingToken), Router.RunAsync(stoppingToken), _open.RenewAsync(stoppingToken))
                .ConfigureAwait(false);
        }
        // A database's driver can report the cancellation with an exception of its own.
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
        }
    }

    // A device reconnects at each SyncAsync, and at each change of its network. That must not cost a comparison of a large scope each time.
    private async Task CloseAsync(string scope)
    {
        if (_results.IsLarge(scope)) await Task.Delay(ReconnectWait).ConfigureAwait(false);
        _open.Remove(scope);
    }

    private async Task<bool> CanOpenUncomparedAsync(string scope, CancellationToken cancel)
    {
        // During a recovery, the devices must get in to bring the map back.
        var recovery = await _family.Services.GetRequiredService<HhsStorage>().RecoveryStatusAsync(cancel).ConfigureAwait(false);
        if (recovery.Status == RecoveryStatus.Running) return true;
        bool isPublished = _results.Contains(scope) || await _family.Maps[scope].GetAsync(VersionMarker.Key, cancel).ConfigureAwait(false) is not null;
        return isPublished && !_results.IsFilling(scope);
    }
}
