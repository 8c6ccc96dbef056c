using Hhs.Login;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>Handles an attempt that has neither saved nor refused a write. It logs the write once, and refuses it if it fails while others are saved.</summary>
/// <remarks>
/// The evidence must be from the table of the failing row. It comes from the receipts, so that the writes on all instances count,
/// or from a <see cref="DryRun"/> of the device's later writes. Those cannot be saved first, because they may depend on the failing one.
/// </remarks>
internal sealed partial class FailedWrite(WriteBatch batch, WriteTransaction attempt, Exception error)
{
    private readonly DeviceWrite _write = attempt.Current;
    private readonly RowFamily _family = batch.First.Family;
    private readonly RowTable? _table = batch.First.Family.TableOf(attempt.Current.Change.Key);

    // A timeout or a network error is likely to pass, even if it hits only some rows.
    private bool IsUnknownError => !attempt.IsOutage && DatabaseErrors.Classify(error, WriteStage.Writing).Kind == FailureKind.Unknown;

    // A dry run does not commit, so it says nothing about a failing commit.
    private bool CanDryRunTell => IsUnknownError && !attempt.HasReachedCommit;

    /// <summary>Returns the table of the failing row if the write keeps failing, and a similar later write to another row would work.</summary>
    public async Task<RowTable?> FindWorkingTableAsync()
    {
        bool isOverdue = _family.UtcNow - _family.Waiting.UnknownErrorSince(batch.Id) >= WaitingWrites.RefuseUrgentAfter;
        if (!isOverdue || !CanDryRunTell) return null;
        // Further writes to a row can depend on its first one. The newest rows are taken, so that a new write gets its chance.
        var similar = batch.Later.Where(later => later.Rows.Any(IsSimilar)).DistinctBy(later => later.Rows.First(IsSimilar).Change.Key);
        foreach (var later in similar.TakeLast(DryRunsMax))
        {
            var changed = await DryRun.FindChangedAsync(later, () => batch.BeginRow(_write.Change.Key)).ConfigureAwait(false);
            if (changed.Exists(IsSimilar)) return _table;
        }
        return null;
    }

    /// <summary>Returns the refusal if the batch is refused now, or null if it goes on waiting.</summary>
    /// <param name="workingTable">The result of <see cref="FindWorkingTableAsync"/> from just before this attempt, or null.</param>
    public async Task<ItemRefusal?> TryRefuseAsync(RowTable? workingTable)
    {
        var change = _write.Change;
        var waiting = new WaitingWrite(batch.Id, change.Name, _table?.Name ?? "unknown", Reject.Excerpt(change.Key), change.UserId)
        {
            UnknownErrorSince = IsUnknownError ? _family.Waiting.UnknownErrorSince(batch.Id) ?? _family.UtcNow : null,
        };
        var (isFirst, evidence) = _family.Waiting.OnFailure(waiting, attempt.IsOutage, _family.UtcNow, WaitingWrites.Uptime);
        if (isFirst) LogWaiting(_family.Log, error, waiting.User, waiting.Key, waiting.Table, waiting.Map);
        if (_table is null) return null;

        // The attempt may have failed by running out of time. The next one then finds the refusal's receipt.
        using var limit = new CancellationTokenSource(RefusalTimeout);
        bool isProven = CanDryRunTell && workingTable == _table;
        if (!isProven && !await HasSavedOthersAsync(_table.KeyPrefix, evidence, limit.Token).ConfigureAwait(false)) return null;
        var limited = new WriteBatch([.. batch.Rows.Select(row => row with { Cancel = limit.Token })]);
        var refusal = await new WriteTransaction(limited).RefuseAsync(new WriteRefusedException(Reason, RefusalCodes.Failed).For(_write)).ConfigureAwait(false);
        if (refusal is not null) LogRefused(_family.Log, error, waiting.User, waiting.Key, waiting.Table, waiting.Map);
        return refusal;
    }

    // Only a write that runs the same code of the app proves anything. A faulty deployment can break all additions, or one column.
    private bool IsSimilar(DeviceWrite row)
    {
        var (failing, other) = (_write.Change, row.Change);
        if (other.Key == failing.Key || _family.TableOf(other.Key) != _table) return false;
        if (failing.IsRemoved) return other.IsRemoved;
        if (_write.IsAddition) return row.IsAddition;
        return other.IsEdit && failing.Written.All(property => other.Written.Any(same => same.Name == property.Name));
    }

    private async Task<bool> HasSavedOthersAsync(string keyPrefix, EvidencePeriod? evidence, CancellationToken cancel)
    {
        if (evidence is not { } period) return false;
        var (familyId, after, until) = (_family.Id, period.After, period.Until);
        var session = _family.OpenDb();
        await using (session.ConfigureAwait(false))
        {
            return await session.Db.Set<HhsWrite>()
                .Where(receipt => receipt.FamilyId == familyId && receipt.Outcome == WriteOutcome.Applied && receipt.Time > after && receipt.Time <= until)
                .AnyAsync(receipt => receipt.ItemKey.StartsWith(keyPrefix) && !receipt.Hashes!.Contains(UnchangedMark), cancel).ConfigureAwait(false);
        }
    }

    [LoggerMessage(130, LogLevel.Warning, "The write of user '{User}' to '{Key}' of the table {Table} in '{Name}' waits, and so do the device's later writes")]
    private static partial void LogWaiting(ILogger log, Exception error, string? user, string key, string table, string name);

    [LoggerMessage(131, LogLevel.Error, "The write of user '{User}' to '{Key}' of the table {Table} in '{Name}' is refused, "
        + "because it kept failing while other writes worked. HhsWrite has its values")]
    private static partial void LogRefused(ILogger log, Exception error, string? user, string key, string table, string name);

    /// <summary>A word in <see cref="HhsWrite.Hashes"/> for a write that left its row as it was. No rule has run for it, so it is no evidence.</summary>
    public const string UnchangedMark = "unchanged";

    public const string Reason = "The server could not save this change.";

    // Each attempt repeats the dry runs while a rule throws for everybody.
    private const int DryRunsMax = 8;

    private static readonly TimeSpan RefusalTimeout = TimeSpan.FromSeconds(30);
}
