using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Implements the operator's calls after a restore: <see cref="RowSync.RestoreReportAsync"/> and <see cref="RowSync.ResumeAsync"/>.</summary>
internal sealed class RestoreControl(RowFamily family, FeedFollower follower)
{
    public async Task<RestoreReport> ReportAsync(CancellationToken cancel)
    {
        bool isComplete = await follower.CatchUpAsync(cancel).ConfigureAwait(false);
        using var session = family.OpenDb();
        var state = await family.Scopes.Query(session.Db, ScopeStore.FamilyRow).FirstOrDefaultAsync(cancel).ConfigureAwait(false);
        var stored = session.Db.Set<HhsWrite>().AsNoTracking()
            .Where(write => write.FamilyId == family.Id && (write.Outcome == WriteOutcome.Lost || write.Outcome == WriteOutcome.Unknown));
        var forgotten = await stored.Where(write => write.Values == null).OrderBy(write => write.Time).Select(write => write.Scope)
            .ToListAsync(cancel).ConfigureAwait(false);
        var findings = stored.Where(write => write.Values != null);
        int count = await findings.CountAsync(cancel).ConfigureAwait(false);
        var newest = await ReadNewestAsync(findings, cancel).ConfigureAwait(false);
        var byOutcome = newest.ToLookup(write => write.Outcome);
        return new()
        {
            PausedAt = state?.PausedAt,
            Cause = state?.PausedAt is null ? null : state.PauseReason,
            IsComplete = isComplete,
            LostWrites = byOutcome[WriteOutcome.Lost].Select(Findings.ToLostWrite).ToArray(),
            ForgottenScopes = forgotten.Distinct().ToArray(),
            DifferingRows = byOutcome[WriteOutcome.Unknown].Select(Findings.ToDifferingRow).ToArray(),
            OmittedCount = Math.Max(count - newest.Count, 0),
        };
    }

    public async Task ResumeAsync(CancellationToken cancel)
    {
        // An unchecked map would pause the family again at once.
        if (!await follower.CatchUpAsync(cancel).ConfigureAwait(false))
        {
            throw new InvalidOperationException(await follower.IsStoreRecoveringAsync(cancel).ConfigureAwait(false)
                ? $"'{family.Name}' cannot resume while the Hhs store recovers from a restore. Wait for its devices, or call HhsStorage.EndRecoveryAsync."
                : $"'{family.Name}' cannot resume yet, because some maps are not checked for lost writes. Look for errors in the log, and call again.");
        }
        using var session = family.OpenDb();
        int resumed = await family.Scopes.Query(session.Db, ScopeStore.FamilyRow).Where(row => row.PausedAt != null)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.PausedAt, (DateTime?)null), cancel).ConfigureAwait(false);
        if (resumed == 0) return;
        RestoreLog.Resumed(family.Log, family.Name);
        await family.Comparer.CompareOpenAsync(cancel).ConfigureAwait(false);
    }

    // Returns them oldest first. The findings of an earlier restore must not crowd out those of the last one.
    private static async Task<List<HhsWrite>> ReadNewestAsync(IQueryable<HhsWrite> findings, CancellationToken cancel)
    {
        List<HhsWrite> newest = [];
        long length = 0;
        var rows = findings.OrderByDescending(write => write.Time).Take(FindingsMax + 1).AsAsyncEnumerable();
        await foreach (var row in rows.WithCancellation(cancel).ConfigureAwait(false))
        {
            length += row.Values!.Length;
            if (length <= ValuesLengthMax && newest.Count < FindingsMax)
            {
                newest.Add(row);
                continue;
            }
            // An operator must not enter a part of a transaction again.
            if (Findings.TransactionOf(row) is { } cut) newest.RemoveAll(other => Findings.TransactionOf(other) == cut);
            break;
        }
        newest.Reverse();
        return newest;
    }

    private const int FindingsMax = 10_000;
    private const int ValuesLengthMax = 16_000_000;
}
