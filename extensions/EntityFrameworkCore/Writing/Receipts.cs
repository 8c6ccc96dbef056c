using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds and creates the <see cref="HhsWrite"/> of one change. An applied change leaves only hashes, because values can be personal data.</summary>
internal sealed class Receipts(DeviceWrite write)
{
    private readonly Change<JsonObject> _change = write.Change;

    /// <summary>The value for <see cref="HhsWrite.AdjustedItem"/>.</summary>
    public Guid ItemHash => ItemHashOf(_change.Name, _change.Key);

    public static Guid ItemHashOf(string map, string key) => Hashes.Of(map, key);

    /// <summary>Returns the hash which says that a device wrote one value to a column, and that the table then had another, such as a rounded one.</summary>
    public static string AdjustmentOf(RowColumn column, JsonElement written, object? stored) =>
        Hash("adjusted", column.JsonName, TextOf(written), column.Format.ToJson(stored)?.ToJsonString());

    /// <summary>Returns true if an earlier write of this item has left a hash from <see cref="AdjustmentOf"/>.</summary>
    public Task<bool> HasAdjustmentAsync(DbContext db, string adjustment)
    {
        Guid? item = ItemHash;
        return db.Set<HhsWrite>().AnyAsync(receipt => receipt.AdjustedItem == item && receipt.Hashes!.Contains(adjustment), write.Cancel);
    }

    /// <summary>Returns the hash which says that this user's own write has taken a row out of the scope.</summary>
    public string DepartureOf(RowTable table, string id) => Hash("departed", _change.Name, _change.UserId, table.Name, id);

    /// <summary>Returns true if a recent write has left a hash from <see cref="DepartureOf"/>.</summary>
    public Task<bool> HasDepartureAsync(DbContext db, RowTable table, string id)
    {
        var (family, since, departure) = (write.Family.Id, write.Family.UtcNow - BacklogAgeMax, DepartureOf(table, id));
        return db.Set<HhsWrite>().Where(receipt => receipt.FamilyId == family && receipt.Outcome == WriteOutcome.Applied && receipt.Time >= since)
            .AnyAsync(receipt => receipt.Hashes!.Contains(departure), write.Cancel);
    }

    /// <summary>Removes the entry of a <see cref="MergeBase"/> from this item's receipts, so that a column never has two. Returns it, or null.</summary>
    public async Task<string?> TakeMergeBaseAsync(DbContext db, RowColumn column)
    {
        Guid? item = ItemHash;
        string prefix = MergeBase.PrefixOf(column);
        var earlier = await db.Set<HhsWrite>().Where(receipt => receipt.AdjustedItem == item && receipt.Hashes!.Contains(prefix))
            .OrderByDescending(receipt => receipt.Time).Select(receipt => new { receipt.Id, receipt.Hashes })
            .FirstOrDefaultAsync(write.Cancel).ConfigureAwait(false);
        if (earlier is null) return null;
        var entries = earlier.Hashes!.Split(' ').ToLookup(entry => entry.StartsWith(prefix, StringComparison.Ordinal));
        string others = string.Join(' ', entries[false]);
        await db.Set<HhsWrite>().Where(receipt => receipt.Id == earlier.Id)
            .ExecuteUpdateAsync(set => set.SetProperty(receipt => receipt.Hashes, others), write.Cancel).ConfigureAwait(false);
        return entries[true].FirstOrDefault();
    }

    public HhsWrite Applied(IReadOnlyCollection<string> adjustments)
    {
        var receipt = Create(WriteOutcome.Applied);
        var values = _change.Written.SelectMany(property => ValueHashesOf(property).Prepend(NameHashOf(property)));
        receipt.Hashes = string.Join(' ', [AuthorHash, .. values, .. adjustments]);
        receipt.AdjustedItem = adjustments.Count > 0 ? ItemHash : null;
        if (UnwrittenValues.DroppedIn(write) is [_, ..] dropped) receipt.Values = AsJson(dropped);
        return receipt;
    }

    /// <summary>Returns the receipt of a refusal, with the written values.</summary>
    public HhsWrite Refused(string reason)
    {
        var receipt = Create(WriteOutcome.Refused);
        receipt.Reason = StorageModel.Fit(string.IsNullOrWhiteSpace(reason) ? "The server has refused this change." : reason, StorageModel.ReasonLengthMax);
        receipt.Values = _change.IsRemoved ? null : AsJson(_change.Written);
        return receipt;
    }

    /// <summary>Returns true if this change has left the hashes of an applied receipt.</summary>
    /// <remarks>A replay can have fewer properties than its original, or more if it writes the whole item. So each property is compared by itself.</remarks>
    public bool IsRepetition(string stored)
    {
        HashSet<string> hashes = [.. stored.Split(' ')];
        return hashes.Contains(AuthorHash)
            && _change.Written.All(property => hashes.Contains(NameHashOf(property)) ? hashes.Overlaps(ValueHashesOf(property)) : IsCarriedAlong(property));
    }

    private string AuthorHash => Hash("author", _change.UserId, _change.IsRemoved ? "removal" : "values");

    private HhsWrite Create(WriteOutcome outcome) => new()
    {
        Id = ReceiptId.Of(_change),
        FamilyId = write.Family.Id,
        Family = write.Family.Name,
        Scope = write.Scope,
        ItemKey = StorageModel.Fit(_change.Key, StorageModel.NameLengthMax),
        UserId = _change.UserId is { } user ? StorageModel.Fit(user, StorageModel.UserIdLengthMax) : null,
        Time = write.Family.UtcNow,
        Outcome = outcome,
    };

    private bool IsCarriedAlong(WrittenProperty property)
    {
        if (property.Value.ValueKind == JsonValueKind.Null) return true;
        if (_change.Before is { } shown) return JsonNode.DeepEquals(shown[property.Name], JsonNode.Parse(TextOf(property.Value)));
        return property.Name == RowTable.IdName || write.Family.TableOf(_change.Key)?.FindColumn(property.Name) is not null;
    }

    // The raw texts are copied, because a hostile string cannot always be decoded.
    private static string AsJson(IEnumerable<WrittenProperty> written)
    {
        var properties = written.Select(property => $"{JsonSerializer.Serialize(property.Name)}:{TextOf(property.Value)}");
        return StorageModel.Fit($"{{{string.Join(',', properties)}}}".Replace("\0", @"\u0000", StringComparison.Ordinal), int.MaxValue);
    }

    private static string NameHashOf(WrittenProperty property) => Hash("name", property.Name);

    // The replay of an addition to a counter has the same amount, but can have another sum.
    private static IEnumerable<string> ValueHashesOf(WrittenProperty property)
    {
        yield return Hash("value", property.Name, TextOf(property.Value));
        if (NumberIn(property.Value) - NumberIn(property.Seen) is { } amount)
            yield return Hash("amount", property.Name, amount.ToString("G10", CultureInfo.InvariantCulture));
    }

    private static double? NumberIn(JsonElement json) =>
        double.TryParse(TextOf(json).Trim('"'), CultureInfo.InvariantCulture, out double number) ? number : null;

    private static string TextOf(JsonElement json) => json.ValueKind == JsonValueKind.Undefined ? "null" : json.GetRawText();

    public static string Hash(params ReadOnlySpan<string?> parts) => Hashes.Of(parts).ToString("N")[..16];

    /// <summary>The time for the rest of a backlog. Without a limit, a modified client could take a row back months later.</summary>
    public static readonly TimeSpan BacklogAgeMax = TimeSpan.FromHours(1);
}
