using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Chooses the isolation of a write's transaction, and keeps it from affecting the app's own use of the connection.</summary>
internal static class WriteIsolation
{
    // Nobody may change the row between its loading and its saving. On the first two databases, Serializable would also abort the writes of unrelated scopes.
    public static IsolationLevel LevelOf(string? provider, bool isDeletion) => provider switch
    {
        Postgres => IsolationLevel.RepeatableRead,
        // There, RepeatableRead lets others add a child between the check of a cascade and the deletion.
        SqlServer when !isDeletion => IsolationLevel.RepeatableRead,
        _ => IsolationLevel.Serializable,
    };

    /// <summary>Runs a transaction. SQL Server keeps an isolation level when the connection returns to the app's pool, so it is reset there.</summary>
    public static async Task<T> RunAsync<T>(DbContext db, Func<Task<T>> transaction, CancellationToken cancel)
    {
        if (db.Database.ProviderName != SqlServer) return await transaction().ConfigureAwait(false);
        await db.Database.OpenConnectionAsync(cancel).ConfigureAwait(false);
        try
        {
            // A device's write is repeated after a deadlock, while the app's own statement would fail.
            await db.Database.ExecuteSqlRawAsync("SET DEADLOCK_PRIORITY LOW", cancel).ConfigureAwait(false);
            return await transaction().ConfigureAwait(false);
        }
        finally
        {
            await ResetAsync(db).ConfigureAwait(false);
            await db.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Lets PostgreSQL check each deferrable constraint at the commit of the running transaction.</summary>
    public static Task DeferConstraintsAsync(DbContext db, CancellationToken cancel) =>
        db.Database.ProviderName == Postgres ? db.Database.ExecuteSqlRawAsync("SET CONSTRAINTS ALL DEFERRED", cancel) : Task.CompletedTask;

    private static async Task ResetAsync(DbContext db)
    {
        try
        {
            await db.Database.ExecuteSqlRawAsync("SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET DEADLOCK_PRIORITY NORMAL").ConfigureAwait(false);
        }
        catch (Exception error) when (error is DbException or InvalidOperationException)
        {
            // The connection is broken, so the pool discards it. The transaction's own result must not be replaced.
        }
    }

    public const string Postgres = "Npgsql.EntityFrameworkCore.PostgreSQL";
    public const string SqlServer = "Microsoft.EntityFrameworkCore.SqlServer";
}
