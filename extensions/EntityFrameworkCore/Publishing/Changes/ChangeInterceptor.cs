using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>Notes the rows that each <c>SaveChanges</c> writes, and passes them to <see cref="ChangeRouter"/> after their transaction has committed.</summary>
/// <remarks>
/// It never fails a save, and runs no query on the app's connection. One instance serves all contexts, on any thread.
/// Uncommitted rows belong to their transaction, because contexts can share one, and a pool can reuse a context.
/// </remarks>
internal sealed partial class ChangeInterceptor(RowFamily family, ChangeRouter router) : DbTransactionInterceptor, ISaveChangesInterceptor
{
    private readonly ConditionalWeakTable<DbContext, RunningSave> _saves = [];
    private readonly ConditionalWeakTable<DbTransaction, SavedRows> _uncommitted = [];

    /// <summary>The entities that the tables' queries depend on. They are set when the host starts, and the interceptor is idle before.</summary>
    public QueryDependencies? Dependencies { get; set; }

    public InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        if (Begin(eventData.Context) is { Former.IsEmpty: false } save) save.FormerScopes = router.FindFormerScopes(save.Former);
        return result;
    }

    public async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        if (Begin(eventData.Context) is { Former.IsEmpty: false } save)
            save.FormerScopes = await router.FindFormerScopesAsync(save.Former).ConfigureAwait(false);
        return result;
    }

    public int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        if (eventData.Context is { } db && End(db) is { } save) Guard(() => Hold(db, save.Finish()));
        return result;
    }

    public ValueTask<int> SavedChangesAsync(SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));

    public override void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData) => Release(transaction);

    public override Task TransactionCommittedAsync(DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        Release(transaction);
        return Task.CompletedTask;
    }

    // A commit that reports an error may have succeeded.
    public override void TransactionFailed(DbTransaction transaction, TransactionErrorEventData eventData)
    {
        if (eventData.Action == "Commit") Release(transaction);
    }

    public override Task TransactionFailedAsync(DbTransaction transaction, TransactionErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionFailed(transaction, eventData);
        return Task.CompletedTask;
    }

    // Npgsql reuses the object of an ended transaction, which can still have the rows of a rollback.
    public override DbTransaction TransactionStarted(DbConnection connection, TransactionEndEventData eventData, DbTransaction result)
    {
        _uncommitted.Remove(result);
        return result;
    }

    public override ValueTask<DbTransaction> TransactionStartedAsync(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result, CancellationToken cancellationToken = default) =>
        new(TransactionStarted(connection, eventData, result));

    /// <summary>Notes a command that has changed unknown rows, such as a rule's <c>ExecuteUpdate</c>.</summary>
    public void NoteRawSql(DbTransaction transaction, string sql)
    {
        if (Dependencies?.MayChangeUsedTable(sql) == true) _uncommitted.GetOrCreateValue(transaction).HasUnknownRows = true;
    }

    private RunningSave? Begin(DbContext? db)
    {
        if (db is null || Dependencies is not { } dependencies) return null;
        End(db);   // The last save may have failed.
        var save = new RunningSave(dependencies);
        try
        {
            save.Collect(db.ChangeTracker);
        }
        // EF Core meets the same error next, for example a changed key, and reports it to the app.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            save.GiveUp();
        }
        if (save.IsEmpty) return null;
        save.Watch(db.ChangeTracker);
        _saves.AddOrUpdate(db, save);
        return save;
    }

    private RunningSave? End(DbContext db)
    {
        if (_saves.Remove(db, out var save)) save.StopWatching(db.ChangeTracker);
        return save;
    }

    private void Hold(DbContext db, SavedRows rows)
    {
        if (db.Database.CurrentTransaction is { } explicitOne) _uncommitted.GetOrCreateValue(explicitOne.GetDbTransaction()).Add(rows);
        else if ((db.Database.GetEnlistedTransaction() ?? Transaction.Current) is { } ambient) ambient.TransactionCompleted += OnCompleted;
        else router.Post(rows);

        void OnCompleted(object? sender, System.Transactions.TransactionEventArgs completed) => Guard(() =>
        {
            if (completed.Transaction?.TransactionInformation.Status != TransactionStatus.Aborted) router.Post(rows);
        });
    }

    private void Release(DbTransaction transaction)
    {
        if (_uncommitted.Remove(transaction, out var rows)) router.Post(rows);
    }

    private void Guard(Action work)
    {
        try
        {
            work();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogMissed(family.Log, error, family.Name);
            router.Post(new() { NeedsPass = true });
        }
    }

    [LoggerMessage(103, LogLevel.Debug, "The rows that a SaveChanges has written are unknown, so all open scopes of '{Family}' are compared")]
    private static partial void LogMissed(ILogger log, Exception error, string family);
}
