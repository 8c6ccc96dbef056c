using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Decides whether somebody else has changed a value of one row since its user saw it.</summary>
internal sealed class SeenValues(DeviceWrite write, RowTable table, string id, DbContext db, SideEffects effects)
{
    private readonly References _references = new(write, db);
    private readonly Receipts _receipts = new(write);

    /// <summary>Returns true if nobody else has changed a column, which has the given value in the entity.</summary>
    public async Task<bool> IsUnchangedAsync(RowColumn column, object? loaded, WrittenProperty written)
    {
        if (write.OwnProperties.Contains(written.Name)) return true;
        if (written.IsSeenErased) return false;
        if (await WasSeenAsync(column, loaded, written.Seen).ConfigureAwait(false)) return true;
        // The edit of any member can make EF Core store the whole document.
        if (OlderDocuments.WasMissing(column, written) && column.Format.AreEqual(loaded, OlderDocuments.EmptyValueOf(column.Property))) return true;

        // Devices get the column's own value, which a constructor, a getter or an interceptor can change in the entity.
        object? stored = await ReadPublishedAsync(column, loaded).ConfigureAwait(false);
        if (await WasSeenAsync(column, stored, written.Seen).ConfigureAwait(false)) return true;
        if (column.Merge is not null) return false;

        // The row is locked, so only this batch can have changed it since it began.
        if (effects.TryGetFormer(table, id, column, out object? former) && !column.Format.AreEqual(former, loaded)) stored = former;
        if (await WasSeenAsync(column, stored, written.Seen).ConfigureAwait(false)) return true;
        var storedJson = await _references.ToJsonAsync(column, stored).ConfigureAwait(false);
        return await OwnChanges.ExplainAsync(write, db, column, Normalized(column, written.Seen), storedJson).ConfigureAwait(false);
    }

    /// <summary>Returns a column's value as devices get it, or the entity's value if the row has left the scope.</summary>
    public async Task<object?> ReadPublishedAsync(RowColumn column, object? loaded)
    {
        var published = await table.Queries.ReadOneAsync(db, write.Scope, id, write.Cancel).ConfigureAwait(false);
        return published is null ? loaded : table.Columns.Zip(published.Values).First(pair => pair.First == column).Second;
    }

    /// <summary>Returns hostile JSON in the server's spelling. A value that does not fit the column gives a text that equals none of its values.</summary>
    public static JsonNode? Normalized(RowColumn column, JsonElement json)
    {
        if (column.Target is not null) return References.KeyIn(json);
        return column.Format.TryConvert(json, out object? value) ? column.Format.ToJson(value) : $"\0{json.GetRawText()}";
    }

    private async Task<bool> WasSeenAsync(RowColumn column, object? value, JsonElement seen) =>
        await _references.MatchesAsync(column, value, seen).ConfigureAwait(false)
        || (column.Target is null && column.Format.IsPublishedAs(value, seen))
        || await _receipts.HasAdjustmentAsync(db, Receipts.AdjustmentOf(column, seen, value)).ConfigureAwait(false);
}
