using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.EntityFrameworkCore;

/// <summary>Keeps the open maps of one family equal to the tables, on one instance of the app.</summary>
/// <remarks>
/// <para>
/// Only <see cref="ScopeComparison"/> writes to maps, and it needs no knowledge of earlier changes. So a crash loses nothing.
/// The other classes decide when it runs: a device opens a scope, <see cref="ChangeInterceptor"/> sees a commit, or <see cref="ScopePass"/> finds a change.
/// All their requests meet in <see cref="ComparisonQueue"/>.
/// </para>
/// <para>Any thread may call this class. Its constructor resolves no context, because the contexts' options need the interceptor.</para>
/// </remarks>
internal sealed class Publisher : BackgroundService, IScopeComparer
{
    private readonly RowFamily _family;
    private readonly OpenScopes _open;
    private readonly ComparisonQueue _queue;
    private readonly ScopePass _pass;

    public Publisher(RowFamily family)
    {
        var gate = family.Services.GetRequiredService<DbWriteGate>();
        var (failures, results) = (new FailureLog(family), new ComparisonResults());
        _family = family;
        _open = new(family, gate, failures);
        _queue = new(new ScopeComparison(family, _open, results, new(family, gate)).RunAsync, failures);
        _pass = new(family, _open, results, _queue, failures);
        Router = new(family, _open, _queue, _pass);
        Interceptor = new(family, Router);
    }

    public ChangeInterceptor Interceptor { get; }

    public ChangeRouter Router { get; }

    public void Request(string scope) => _queue.Request(scope, Lane.Change);

    public Task<bool> CompareAsync(string scope, CancellationToken cancel) =>
        ExecuteTask is null ? Task.FromResult(false) : _queue.CompareAsync(scope, Lane.Change, evenIfClosed: true).WaitAsync(cancel);

    // An app may call this while it seeds its tables before the start, when no loop would answer.
    public Task CompareOpenAsync(CancellationToken cancel) => ExecuteTask is null ? Task.CompletedTask : _pass.RunSoonAsync().WaitAsync(cancel);

    /// <summary>Counts a scope as open until the token is cancelled. The task completes after the first comparison.</summary>
    /// <exception cref="InvalidOperationException">The comparison has failed, and the scope was never published.</exception>
    public async Task OpenAsync(string key, CancellationToken closed)
    {
        if (!_family.IsScope(key)) return;
        _open.Add(key, closed);
        // The queue logs a failure, and tries again.
        Task comparison = _queue.CompareAsync(key, Lane.Opening, evenIfClosed: false);
        await comparison.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (comparison.Exception?.InnerException is not { } error) return;
        // A device would take the empty map for a scope without rows.
        if (await _family.Maps[key].GetAsync(VersionMarker.Key, closed).ConfigureAwait(false) is null)
            throw new InvalidOperationException($"This scope was never published, and cannot be now: {error.Message} {FailureLog.Advice}");
    }

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        using var session = _family.OpenDb();
        Interceptor.Dependencies = new(_family, session.Db);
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
}
