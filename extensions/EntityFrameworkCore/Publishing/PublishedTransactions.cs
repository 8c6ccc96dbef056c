using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Replicas;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>The result of writing several items as one transaction.</summary>
internal enum EntryOutcome { Written, ChangedMeanwhile, TooLarge }

/// <summary>Finds the items that devices have written in transactions, and publishes such items in one transaction.</summary>
/// <remarks>The tables have a transaction before the map has it, for a moment or after a crash. A comparison must not show a part of it then.</remarks>
internal sealed class PublishedTransactions(RowFamily family, string scope)
{
    private readonly ReplicatedMap<JsonObject> _map = (ReplicatedMap<JsonObject>)family.Maps[scope];

    /// <summary>Returns the latest transaction of each item that has had one.</summary>
    public async Task<Dictionary<string, string>> FindAsync(DbContext db, IEnumerable<string> keys, CancellationToken cancel)
    {
        Dictionary<string, string> latest = [];
        foreach (string[] batch in keys.Chunk(TableQueries.BatchSize))
        {
            List<Guid?> items = [.. batch.Select(key => (Guid?)Receipts.ItemHashOf($"{family.Name}/{scope}", key))];
            var receipts = await db.Set<HhsWrite>()
                .Where(receipt => items.Contains(receipt.AdjustedItem) && receipt.Hashes!.Contains(BatchReceipts.TransactionPrefix))
                .OrderBy(receipt => receipt.Time).Select(receipt => new { receipt.ItemKey, receipt.Hashes }).ToListAsync(cancel).ConfigureAwait(false);
            foreach (var receipt in receipts) latest[receipt.ItemKey] = BatchReceipts.TransactionIn(receipt.Hashes)!;
        }
        return latest;
    }

    /// <summary>Writes all items or none. An item without a value is missing, or is to be removed.</summary>
    public async Task<EntryOutcome> WriteAsync(IReadOnlyList<(string Key, JsonObject? Shown, JsonObject? Wanted)> items, CancellationToken cancel)
    {
        if (items.Count > TransactionMessages.ItemsMax) return EntryOutcome.TooLarge;
        var query = new MapMessages.Get([.. items.Select(item => item.Key)]);
        var seen = await _map.Stored.AskAsync<IReadOnlyList<StoredItem>>(query, cancel).ConfigureAwait(false);
        var present = seen.ToDictionary(item => item.Key, _map.Format.Read);
        if (items.Any(item => !JsonNode.DeepEquals(item.Shown, present.GetValueOrDefault(item.Key)))) return EntryOutcome.ChangedMeanwhile;
        try
        {
            List<StoredItem> wanted = [.. items.Where(item => item.Wanted is not null).Select(item => _map.Format.Write(item.Key, item.Wanted!))];
            var replace = new TransactionMessages.Replace(seen, wanted);
            bool isWritten = await _map.Stored.TryApplyAsync(replace, MapMessages.ChangedMeanwhile, cancel).ConfigureAwait(false);
            return isWritten ? EntryOutcome.Written : EntryOutcome.ChangedMeanwhile;
        }
        catch (HhsException error) when (error.Why.Code is RejectCode.OverLimit or RejectCode.InvalidOperation)
        {
            return EntryOutcome.TooLarge;
        }
    }
}
