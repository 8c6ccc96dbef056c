using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Hhs.EntityFrameworkCore;

/// <summary>Begins the transaction of a device's write, in which it raises the scope's version.</summary>
/// <remarks>That locks the scope's row, and tells the comparison that the map is about to change.</remarks>
internal sealed class ScopeLock
{
    private readonly RowFamily _family;
    private readonly string _scope;
    private readonly long _mapVersion;
    private readonly CancellationToken _cancel;

    private ScopeLock(DeviceWrite write, long mapVersion) => (_family, _scope, _mapVersion, _cancel) = (write.Family, write.Scope, mapVersion, write.Cancel);

    /// <summary>Reads the map's version, which must be known before that of the tables.</summary>
    public static async Task<ScopeLock> PrepareAsync(DeviceWrite write) =>
        new(write, VersionMarker.VersionOf(await write.Family.Maps[write.Scope].GetAsync(VersionMarker.Key, write.Cancel).ConfigureAwait(false)));

    /// <summary>Returns a transaction that has the lock. It throws if the write must wait, because the tables were restored.</summary>
    public async Task<IDbContextTransaction> BeginAsync(DbContext db, bool isDeletion)
    {
        if (await TryBeginAsync(db, isDeletion).ConfigureAwait(false) is { } transaction) return transaction;
        // The scope's row is rarely missing, because a comparison usually comes first.
        await _family.Scopes.EnsureAsync(db, _scope, _cancel).ConfigureAwait(false);
        if (await TryBeginAsync(db, isDeletion).ConfigureAwait(false) is { } second) return second;
        await _family.Scopes.IsRunningAsync(db, _scope, _mapVersion, _cancel).ConfigureAwait(false);
        throw new InvalidOperationException($"the sync of '{_family.Name}' is paused, so the write waits: see RowSync.RestoreReportAsync");
    }

    /// <summary>Raises the version by a number of writes. Returns false if the scope has no row.</summary>
    public async Task<bool> TryRaiseAsync(DbContext db, long writes)
    {
        int raised = await _family.Scopes.Query(db, _scope)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.Version, row => row.Version + writes), _cancel).ConfigureAwait(false);
        if (raised < 0) throw new InvalidOperationException("the database does not count changed rows: turn NOCOUNT off in SQL Server's 'user options'");
        return raised > 0;
    }

    private async Task<IDbContextTransaction?> TryBeginAsync(DbContext db, bool isDeletion)
    {
        var transaction = await db.Database.BeginTransactionAsync(WriteIsolation.LevelOf(db.Database.ProviderName, isDeletion), _cancel).ConfigureAwait(false);
        bool isLocked = false;
        try
        {
            isLocked = await TryRaiseAsync(db, writes: 1).ConfigureAwait(false)
                && await _family.Scopes.StatusAsync(db, _scope, _mapVersion + 1, _cancel).ConfigureAwait(false) == ScopeStatus.Running;
            return isLocked ? transaction : null;
        }
        finally
        {
            if (!isLocked) await transaction.DisposeAsync().ConfigureAwait(false);
        }
    }
}
