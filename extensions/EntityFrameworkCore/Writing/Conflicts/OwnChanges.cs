using System.Text.Json.Nodes;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Stores the <see cref="SideEffects"/> of a user's writes in their receipts, and finds them again when her next edit meets another value.</summary>
/// <remarks>An entry has three hashes, with colons between them: of the user and the column, of the former value, and of the new one.</remarks>
internal static class OwnChanges
{
    public static string WordOf(DeviceWrite write, string key, RowColumn column, JsonNode? from, JsonNode? to)
    {
        string prefix = PrefixOf(write, key, column);
        return $"{prefix}{HashOf(prefix, from)}:{HashOf(prefix, to)}";
    }

    /// <summary>Returns true if the user's own writes have turned the value that she saw into the stored one, in one step or in several.</summary>
    public static async Task<bool> ExplainAsync(DeviceWrite write, DbContext db, RowColumn column, JsonNode? seen, JsonNode? stored)
    {
        string prefix = PrefixOf(write, write.Change.Key, column);
        var words = (await ReadAsync(write, db, prefix).ConfigureAwait(false)).SelectMany(hashes => hashes!.Split(' '));
        var steps = words.Where(word => word.StartsWith(prefix, StringComparison.Ordinal)).Select(word => word.Split(':'));
        var next = steps.ToLookup(parts => parts[1], parts => parts[2]);

        HashSet<string> reached = [];
        for (Queue<string> pending = new([HashOf(prefix, seen)]); pending.TryDequeue(out string? value);)
        {
            foreach (string later in next[value].Where(reached.Add)) pending.Enqueue(later);
        }
        return reached.Contains(HashOf(prefix, stored));
    }

    // A receipt is indexed only by its own item, so the effects on other rows are searched among the recent ones.
    private static async Task<List<string?>> ReadAsync(DeviceWrite write, DbContext db, string prefix)
    {
        Guid? item = new Receipts(write).ItemHash;
        var (family, scope, since) = (write.Family.Id, write.Scope, write.Family.UtcNow - Receipts.BacklogAgeMax);
        var matching = db.Set<HhsWrite>().Where(receipt => receipt.Hashes!.Contains(prefix));
        var ofItem = matching.Where(receipt => receipt.AdjustedItem == item);
        var recent = matching.Where(receipt => receipt.FamilyId == family && receipt.Outcome == WriteOutcome.Applied && receipt.Time >= since)
            .Where(receipt => receipt.Scope == scope);
        return await ofItem.Select(receipt => receipt.Hashes).Concat(recent.Select(receipt => receipt.Hashes)).ToListAsync(write.Cancel).ConfigureAwait(false);
    }

    private static string PrefixOf(DeviceWrite write, string key, RowColumn column) =>
        $"{Receipts.Hash("effect", write.Change.Name, write.Change.UserId, key, column.JsonName)}:";

    private static string HashOf(string prefix, JsonNode? value) => Receipts.Hash(prefix, value?.ToJsonString());
}
