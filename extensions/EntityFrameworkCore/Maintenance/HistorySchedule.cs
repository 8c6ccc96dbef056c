using System.Buffers.Binary;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>Forgets the history of each changed scope once in <c>ForgetHistoryEvery</c>, which erases former rows and values from devices.</summary>
/// <remarks>Devices then download the scope again. So each scope has its own time within the period, and an unchanged scope is left alone.</remarks>
internal sealed partial class HistorySchedule(RowFamily family, FeedFollower follower)
{
    /// <summary>Returns a scope's next time after now. The scope's id gives its place within the period.</summary>
    public static DateTime NextTime(RowFamily family, Guid scopeId)
    {
        long period = PeriodOf(family).Ticks, now = family.UtcNow.Ticks;
        long offset = (BinaryPrimitives.ReadInt64LittleEndian(scopeId.ToByteArray()) & long.MaxValue) % period;
        return new(now + period - ((now + offset) % period), DateTimeKind.Utc);
    }

    public async Task ForgetDueAsync(DbContext db, CancellationToken cancel)
    {
        var scopes = await Due(db.Set<HhsScope>().Where(row => row.FamilyId == family.Id))
            .OrderBy(row => row.ForgetAt).Select(row => row.Scope).ToListAsync(cancel).ConfigureAwait(false);
        // Forgetting frees a map's unused files at once, also those that a row outside the map refers to.
        if (scopes.Count > 0) await family.Files.KeepAsync(cancel).ConfigureAwait(false);
        foreach (string scope in scopes)
        {
            if (await follower.IsStoreRecoveringAsync(cancel).ConfigureAwait(false)) return;
            // The short postponement keeps other instances away, and repeats the work after a failure or a crash.
            var retryAt = family.UtcNow + TimeSpan.FromTicks(Math.Min(RetryDelay.Ticks, PeriodOf(family).Ticks));
            if (!await TrySetTimeAsync(Due(family.Scopes.Query(db, scope)), retryAt, cancel).ConfigureAwait(false)) continue;
            try
            {
                if (!await TryForgetAsync(db, scope, cancel).ConfigureAwait(false)) continue;
                await TrySetTimeAsync(family.Scopes.Query(db, scope), NextTime(family, family.Scopes.IdOf(scope)), cancel).ConfigureAwait(false);
            }
            catch (Exception error) when (!cancel.IsCancellationRequested)
            {
                LogFailed(family.Log, family.Name, scope, error);
            }
        }
    }

    private async Task<bool> TryForgetAsync(DbContext db, string scope, CancellationToken cancel)
    {
        // A comparison would create a deleted map again.
        if (await family.Maps.CursorAsync(scope, cancel).ConfigureAwait(false) == "") return true;
        // A scope without a connected device can still have rows that have left it.
        if (!await family.Comparer.CompareAsync(scope, cancel).ConfigureAwait(false)) return false;
        var row = await family.Scopes.Query(db, scope).SingleAsync(cancel).ConfigureAwait(false);
        if (row.Version == row.ForgottenVersion) return true;
        // A running publication has raised the version already, but could remove its rows after the forgetting.
        if (ComparisonRules.IsLeased(row, DateTime.UtcNow)) return false;

        // Forgetting also erases the writes that the follower has not checked, and those that a pause must report.
        if (!await follower.WaitForEndAsync(scope, FollowerTimeout, cancel).ConfigureAwait(false)) return false;
        if (await family.Scopes.StatusAsync(db, scope, row.Version, cancel).ConfigureAwait(false) != ScopeStatus.Running) return false;
        await family.Maps.ForgetHistoryAsync(scope, cancel).ConfigureAwait(false);
        LogForgotten(family.Log, family.Name, scope);
        await family.Scopes.Query(db, scope)
            .ExecuteUpdateAsync(set => set.SetProperty(stored => stored.ForgottenVersion, row.Version), cancel).ConfigureAwait(false);

        // If a write has slipped in before the forgetting, only the map's version can reveal its loss.
        await family.Comparer.CompareAsync(scope, cancel).ConfigureAwait(false);
        return true;
    }

    // A time beyond the period is from before the app shortened the period.
    private IQueryable<HhsScope> Due(IQueryable<HhsScope> rows)
    {
        DateTime now = family.UtcNow, latest = now + PeriodOf(family) + RetryDelay;
        return rows.Where(row => row.ForgetAt <= now || row.ForgetAt > latest);
    }

    private static async Task<bool> TrySetTimeAsync(IQueryable<HhsScope> row, DateTime? time, CancellationToken cancel) =>
        await row.ExecuteUpdateAsync(set => set.SetProperty(stored => stored.ForgetAt, time), cancel).ConfigureAwait(false) > 0;

    private static TimeSpan PeriodOf(RowFamily family) => TimeSpan.FromTicks(Math.Min(family.Definition.ForgetHistoryEvery.Ticks, PeriodMax.Ticks));

    [LoggerMessage(151, LogLevel.Warning, "The history of '{Family}/{Scope}' could not be forgotten now, so devices still keep its former rows.")]
    private static partial void LogFailed(ILogger log, string family, string scope, Exception error);

    [LoggerMessage(153, LogLevel.Information, "The history of '{Family}/{Scope}' is forgotten, with the files that no row has (ForgetHistoryEvery).")]
    private static partial void LogForgotten(ILogger log, string family, string scope);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan FollowerTimeout = TimeSpan.FromSeconds(20);
    // TimeSpan.MaxValue stands for "never", and must not overflow a date.
    private static readonly TimeSpan PeriodMax = TimeSpan.FromDays(5000 * 365);
}
