using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds the open scopes that committed rows affect, and requests the comparison of those rows. If it cannot tell, it requests a pass.</summary>
/// <remarks>Its queries use contexts of their own, so they see committed data, and cannot harm the app's transaction. Any thread may call it.</remarks>
internal sealed partial class ChangeRouter(RowFamily family, OpenScopes open, ComparisonQueue queue, ScopePass pass)
{
    private readonly Lock _lock = new();
    private readonly Signal _hasRows = new();
    private SavedRows _pending = new();
    private volatile Task _overdue = Task.CompletedTask;

    /// <summary>The longest time that a save waits for the former scopes of its rows.</summary>
    public TimeSpan FormerWaitMax { get; set; } = TimeSpan.FromMilliseconds(250);

    public void Post(SavedRows committed)
    {
        if (committed.IsEmpty) return;
        lock (_lock) _pending.Add(committed);
        _hasRows.Set();
    }

    /// <summary>Returns the scopes that rows are in before their save, or null if that is not known in time. It never throws.</summary>
    public ChangedScopes? FindFormerScopes(SavedRows rows)
    {
        if (StartFormerQuery(rows) is not { } query) return null;
        query.Wait(FormerWaitMax);
        return ResultOf(query);
    }

    /// <inheritdoc cref="FindFormerScopes"/>
    public async Task<ChangedScopes?> FindFormerScopesAsync(SavedRows rows)
    {
        if (StartFormerQuery(rows) is not { } query) return null;
        await ((Task)query).WaitAsync(FormerWaitMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ResultOf(query);
    }

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await _hasRows.WaitAsync(stop).ConfigureAwait(false);
            SavedRows rows;
            lock (_lock) (rows, _pending) = (_pending, new());
            try
            {
                await RouteAsync(rows, stop).ConfigureAwait(false);
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                // The pass is repeated until it succeeds, and reports an outage.
                LogFailed(family.Log, error, family.Name);
                pass.Request();
            }
            await Task.Delay(MergeDelay, stop).ConfigureAwait(false);
        }
    }

    private async Task RouteAsync(SavedRows rows, CancellationToken cancel)
    {
        await using var session = family.OpenDb();
        if (rows.IsEmpty || !await open.AnyAsync(session.Db, cancel).ConfigureAwait(false)) return;
        if (rows.NeedsPass) pass.Request();
        var affected = await rows.FindScopesAsync(session.Db, cancel).ConfigureAwait(false);
        var scopes = await open.FilterAsync(session.Db, affected.Scopes, cancel).ConfigureAwait(false);
        foreach (string scope in scopes) queue.Request(scope, scopes.Count > BulkScopesMin ? Lane.Bulk : Lane.Change, affected[scope]);
    }

    // The query can wait for a lock or a connection that the saving transaction holds. While one is overdue, no other save waits.
    private Task<ChangedScopes?>? StartFormerQuery(SavedRows rows)
    {
        if (!open.IsAnyKnown || !_overdue.IsCompleted) return null;
        // The query must not join the caller's ambient transaction, or see its HTTP request.
        using (ExecutionContext.SuppressFlow()) return Task.Run(() => QueryFormerAsync(rows));
    }

    private async Task<ChangedScopes?> QueryFormerAsync(SavedRows rows)
    {
        try
        {
            await using var session = family.OpenDb();
            var former = await rows.FindScopesAsync(session.Db, CancellationToken.None).ConfigureAwait(false);
            await former.AddKeysAsync(family.Keys, session.Db, CancellationToken.None).ConfigureAwait(false);
            return former;
        }
        catch (Exception error)
        {
            LogFailed(family.Log, error, family.Name);
            return null;
        }
    }

    // A later result is useless, because the query may have seen the save.
    private ChangedScopes? ResultOf(Task<ChangedScopes?> query)
    {
        if (query.IsCompleted) return query.Result;
        _overdue = query;
        return null;
    }

    [LoggerMessage(104, LogLevel.Debug, "The query for the scopes of saved rows has failed, so all open scopes of '{Family}' are compared")]
    private static partial void LogFailed(ILogger log, Exception error, string family);

    private const int BulkScopesMin = 50;
    private static readonly TimeSpan MergeDelay = TimeSpan.FromMilliseconds(20);
}
