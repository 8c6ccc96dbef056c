using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Turns off the savepoint that EF Core sets before each save, because a write's transaction is rolled back whole anyway.</summary>
/// <remarks>
/// A savepoint costs two statements, and SQL Server logs a warning instead if the app uses <c>MultipleActiveResultSets</c>.
/// But the app's code can catch the error of a save, and go on. It then relies on the savepoint, so the attempt is repeated with savepoints.
/// </remarks>
internal sealed class Savepoints
{
    private bool _areNeeded;

    /// <summary>Runs the saves of one attempt, or throws <see cref="CaughtSaveException"/>. The caller must then roll back.</summary>
    public async Task<T> AvoidAsync<T>(DbContext db, Func<Task<T>> saves)
    {
        if (_areNeeded || !db.Database.AutoSavepointsEnabled) return await saves().ConfigureAwait(false);
        Exception? firstFailure = null;
        db.SaveChangesFailed += OnFailed;
        db.Database.AutoSavepointsEnabled = false;
        try
        {
            var result = await saves().ConfigureAwait(false);
            if (firstFailure is null) return result;
        }
        catch (Exception error) when (firstFailure is not null && !IsCausedBy(error, firstFailure))
        {
            // The missing savepoint may have caused this error. For example, PostgreSQL fails each statement after a failed one.
        }
        finally
        {
            // The context can belong to a pool.
            db.SaveChangesFailed -= OnFailed;
            db.Database.AutoSavepointsEnabled = true;
        }
        _areNeeded = true;
        throw new CaughtSaveException();

        void OnFailed(object? sender, SaveChangesFailedEventArgs failed) => firstFailure ??= failed.Exception;
    }

    private static bool IsCausedBy(Exception? error, Exception cause) => error is not null && (error == cause || IsCausedBy(error.InnerException, cause));
}

/// <summary>The app's code has gone on after a failed save, of which the transaction may still have a part.</summary>
internal sealed class CaughtSaveException : Exception;
