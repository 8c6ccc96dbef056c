using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Translates the keys that a device writes into foreign keys, and checks that its user may refer to those rows.</summary>
internal sealed class References(DeviceWrite write, DbContext db)
{
    private readonly KeyStore _keys = write.Family.Keys;
    private readonly CancellationToken _cancel = write.Cancel;

    /// <summary>Returns true if a reference accepts the keys of a table: those of its target, and of the target's derived types.</summary>
    public static bool Accepts(RowColumn column, RowTable table)
    {
        if (column.Target is not { } target || !target.EntityType.IsAssignableFrom(table.EntityType)) return false;
        return table == target || column.Property.GetContainingForeignKeys().Any(key => key.PrincipalEntityType.IsAssignableFrom(table.EntityType));
    }

    /// <summary>Returns the id that a hostile key stands for, or throws <see cref="WriteRefusedException"/>.</summary>
    public async Task<object?> ReadAsync(RowColumn column, JsonElement json)
    {
        if (KeyIn(json) is not { } key || TableOf(column, key) is not { } table) throw Refuse.NoKey(column);
        if (write.Lookahead?.ReferableIdOf(key) is { } known) return table.Ids.Parse(known);
        string? id = await _keys.IdOfAsync(db, table, write.Scope, key, _cancel).ConfigureAwait(false);
        if (id is null && ItemKeys.IsDeviceKey(table, key)) throw Refuse.ReferenceNotSaved(column, table);
        if (id is null || write.Lookahead is not null || !await MayReferToAsync(table, id).ConfigureAwait(false)) throw Refuse.ReferenceGone(column, table);
        return table.Ids.Parse(id);
    }

    /// <summary>Refuses a reference that a write has changed through a shared part, if its user may not refer to the new parent.</summary>
    public async Task RequireAsync(RowColumn cause, RowTable table, string id)
    {
        bool mayRefer = write.Lookahead?.IsReferable(table, id) ?? await MayReferToAsync(table, id).ConfigureAwait(false);
        if (!mayRefer) throw Refuse.ReferenceGone(cause, table);
    }

    /// <summary>Returns the id of a row that the user may refer to now, or null.</summary>
    public async Task<string?> FindReferableAsync(RowTable table, string key)
    {
        string? id = await _keys.IdOfAsync(db, table, write.Scope, key, _cancel).ConfigureAwait(false);
        return id is not null && await MayReferToAsync(table, id).ConfigureAwait(false) ? id : null;
    }

    /// <summary>Returns true if hostile JSON stands for a column's value. For a reference, it must be a key of the row with that id.</summary>
    public async Task<bool> MatchesAsync(RowColumn column, object? value, JsonElement json)
    {
        if (column.Target is null) return column.Format.Matches(value, json);
        if (value is null) return json.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined;
        if (KeyIn(json) is not { } key || TableOf(column, key) is not { } table) return false;
        return key == await _keys.KeyOfAsync(db, table, table.Ids.ToText(value), _cancel).ConfigureAwait(false);
    }

    /// <summary>Returns a column's value as devices get it.</summary>
    public async Task<JsonNode?> ToJsonAsync(RowColumn column, object? value) => column.Target is { } target && value is not null
        ? await _keys.KeyOfAsync(db, target, target.Ids.ToText(value), _cancel).ConfigureAwait(false)
        : column.Format.ToJson(value);

    // This runs before the write, because the reference itself could bring another user's row into the scope.
    private async Task<bool> MayReferToAsync(RowTable table, string id)
    {
        if ((await table.Queries.IdsInScopeAsync(db, write.Scope, [id], _cancel).ConfigureAwait(false)).Count > 0) return true;
        return await new Receipts(write).HasDepartureAsync(db, table, id).ConfigureAwait(false)
            && (await table.Queries.ExistingAsync(db, [id], _cancel).ConfigureAwait(false)).Contains(id);
    }

    private RowTable? TableOf(RowColumn column, string key) => write.Family.TableOf(key) is { } table && Accepts(column, table) ? table : null;

    /// <summary>Returns the text of a hostile reference, or null. An item's key has no half surrogate pair, on which GetString throws.</summary>
    public static string? KeyIn(JsonElement json)
    {
        try
        {
            return json.ValueKind == JsonValueKind.String ? json.GetString() : null;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }
}
