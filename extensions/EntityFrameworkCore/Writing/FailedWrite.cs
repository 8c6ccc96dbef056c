using Hhs.Actors.Objects;
using Hhs.Model;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>Handles an attempt that has neither saved nor refused a write. It logs the write once, and refuses it if it fails while others are saved.</summary>
/// <remarks>The evidence comes from the receipts, so that the writes on all instances count. It must be from the table of the failing row.</remarks>
internal sealed partial class FailedWrite(WriteBatch batch, DeviceWrite write, Exception error, bool isOutage)
{
    private readonly RowFamily _family = write.Family;
    private readonly RowTable? _table = write.Family.TableOf(write.Change.Key);

    /// <summary>Returns the refusal if the batch is refused now, or null if it goes on waiting.</summary>
    public async Task<ItemRefusal?> TryRefuseAsync()
    {
        var change = write.Change;
        var waiting = new WaitingWrite(batch.Id, change.Name, _table?.Name ?? "unknown", Reject.Excerpt(change.Key), change.UserId);
        var (isFirst, evidence) = _family.Waiting.OnFailure(waiting, isOutage, _family.UtcNow, WaitingWrites.Uptime);
        if (isFirst) LogWaiting(_family.Log, error, waiting.User, waiting.Key, waiting.Table, waiting.Map);
        if (evidence is not { } period || _table is null) return null;

        // The attempt may have failed by running out of time. The next one then finds the refusal's receipt.
        using var limit = new CancellationTokenSource(RefusalTimeout);
        if (!await HasSavedOthersAsync(_table.KeyPrefix, period, limit.Token).ConfigureAwait(false)) return null;
        var limited = new WriteBatch([.. batch.Rows.Select(row => row with { Cancel = limit.Token })]);
        var refusal = await new WriteTransaction(limited).RefuseAsync(new WriteRefusedException(Reason, RefusalCodes.Failed).For(write)).ConfigureAwait(false);
        if (refusal is not null) LogRefused(_family.Log, error, waiting.User, waiting.Key, waiting.Table, waiting.Map);
        return refusal;
    }

    private async Task<bool> HasSavedOthersAsync(string keyPrefix, EvidencePeriod period, CancellationToken cancel)
    {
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
        + "because it kept failing while other writes were saved. HhsWrite has its values")]
    private static partial void LogRefused(ILogger log, Exception error, string? user, string key, string table, string name);

    /// <summary>A word in <see cref="HhsWrite.Hashes"/> for a write that left its row as it was. No rule has run for it, so it is no evidence.</summary>
    public const string UnchangedMark = "unchanged";

    public const string Reason = "The server could not save this change.";

    private static readonly TimeSpan RefusalTimeout = TimeSpan.FromSeconds(30);
}
