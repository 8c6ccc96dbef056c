using System.Text.Json;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Sets the written values on one entity, or throws <see cref="WriteRefusedException"/>. Nothing is saved yet, so queries see the old rows.</summary>
internal sealed class ColumnWriter(DeviceWrite write, RowTable table, DbContext db)
{
    private readonly KeyStore _keys = write.Family.Keys;
    private readonly CancellationToken _cancel = write.Cancel;
    // The columns that the device expects to have its own value, which is undefined if a new row has left the column out.
    private readonly Dictionary<RowColumn, JsonElement> _expected = [];

    /// <summary>The files that the write has attached.</summary>
    public List<Attachment> Files { get; } = [];

    /// <summary>Sets the columns of an entity that comes from the app's factory.</summary>
    public async Task SetOnNewRowAsync(EntityEntry row)
    {
        foreach (var column in table.Columns) _expected[column] = default;
        foreach (var written in write.Change.Written)
        {
            var column = written.Name == RowTable.IdName ? table.SettableId : table.FindColumn(written.Name);
            if (column is not { CanSetOnAdd: true })
            {
                // A device's class sends all its properties, including those that only the server fills.
                if (await IsUnsetAsync(row, column, written.Value).ConfigureAwait(false)) continue;
                throw new WriteRefusedException($"You cannot set {column?.Name ?? written.Name}.");
            }
            _expected[column] = written.Value;
            if (written.Value.ValueKind == JsonValueKind.Null && !column.Property.IsNullable) continue;
            await SetAsync(row, column, await ReadAsync(column, written.Value).ConfigureAwait(false)).ConfigureAwait(false);
        }
        if (table.SettableColumns.FirstOrDefault(column => IsMissing(row, column)) is { } missing)
            throw new WriteRefusedException($"{missing.Name} is required.");
    }

    /// <summary>Merges each written property with the stored one. Returns false if the row stays as it is.</summary>
    public async Task<bool> MergeIntoAsync(EntityEntry row)
    {
        bool isChanged = false;
        foreach (var written in write.Change.Written)
        {
            // Resolving a conflict in the map writes the value that the user saw.
            if (!written.IsSeenErased && written.Value.GetRawText() == written.Seen.GetRawText()) continue;
            if (table.FindColumn(written.Name) is { } column) isChanged |= await MergeAsync(row, column, written).ConfigureAwait(false);
            else if (!KeepsId(row, written)) throw new WriteRefusedException($"You cannot change {written.Name}.");
        }
        return isChanged;
    }

    /// <summary>Returns a hash for each editable column whose value was rounded, trimmed or filled in by the database or the app.</summary>
    /// <remarks>The device's next offline edit has seen its own value there, which must not count as a conflict.</remarks>
    public async Task<List<string>> AdjustmentsInAsync(RowData saved)
    {
        List<string> adjustments = [];
        foreach (var (column, stored) in table.Columns.Zip(saved.Values))
        {
            if (column.CanEdit && _expected.TryGetValue(column, out var written) && !await MatchesAsync(column, stored, written).ConfigureAwait(false))
                adjustments.Add(Receipts.AdjustmentOf(column, written, stored));
        }
        return adjustments;
    }

    private async Task<bool> MergeAsync(EntityEntry row, RowColumn column, WrittenProperty written)
    {
        object? stored = row.Property(column.Property).CurrentValue;
        bool isStored = await MatchesAsync(column, stored, written.Value).ConfigureAwait(false);
        // Two equal edits count as one. But two users who each add 1 to a number have made two changes, which its merge function must see.
        if (isStored && (column.Merge is null || !column.Format.IsNumber || written.IsSeenErased)) return false;
        if (!column.CanEdit) throw new WriteRefusedException($"You cannot change {column.Name}.");
        object? value = await ReadAsync(column, written.Value).ConfigureAwait(false);
        if (await HasSeenAsync(column, stored, written).ConfigureAwait(false)) _expected[column] = written.Value;
        else value = MergeConflict(column, stored, value, written);
        await SetAsync(row, column, value).ConfigureAwait(false);
        return !column.Format.AreEqual(stored, value);
    }

    private async Task<bool> HasSeenAsync(RowColumn column, object? stored, WrittenProperty written)
    {
        if (written.IsSeenErased) return false;
        return await MatchesAsync(column, stored, written.Seen).ConfigureAwait(false)
            || await new Receipts(write).HasAdjustmentAsync(db, Receipts.AdjustmentOf(column, written.Seen, stored)).ConfigureAwait(false);
    }

    private static object? MergeConflict(RowColumn column, object? stored, object? value, WrittenProperty written)
    {
        bool knowsSeen = column.Format.TryConvert(written.Seen, out object? seen) && !written.IsSeenErased && (seen is not null || column.Property.IsNullable);
        if (column.Merge is not { } merge || !knowsSeen) throw new WriteRefusedException($"{column.Name} was changed meanwhile.");
        object? merged = merge(seen, stored, value);
        return column.Format.WhyInvalid(merged) is { } reason ? throw new WriteRefusedException(reason) : merged;
    }

    private async Task<object?> ReadAsync(RowColumn column, JsonElement json)
    {
        if (column.Target is not { } target || json.ValueKind == JsonValueKind.Null)
            return column.Format.TryRead(json, out object? value, out string? reason) ? value : throw new WriteRefusedException(reason);
        if (KeyIn(json) is not { } key || !key.StartsWith(target.KeyPrefix, StringComparison.Ordinal))
            throw new WriteRefusedException($"{column.Name} must be the key of a {target.Name}.");
        string? id = await _keys.IdOfAsync(db, target, write.Scope, key, _cancel).ConfigureAwait(false);
        if (id is null && ItemKeys.IsDeviceKey(target, key)) throw new WriteRefusedException($"Its {target.Name} was not saved.");
        // This runs before the write, because the reference itself could bring another user's row into the scope.
        if (id is null || await target.Queries.ReadOneAsync(db, write.Scope, id, _cancel).ConfigureAwait(false) is null)
            throw new WriteRefusedException($"Its {target.Name} was deleted, or is no longer yours.");
        return target.Ids.Parse(id);
    }

    private async Task SetAsync(EntityEntry row, RowColumn column, object? value)
    {
        var property = row.Property(column.Property);
        var files = FileKeeper.FilesIn(value).Except(FileKeeper.FilesIn(property.CurrentValue)).ToList();
        if (!await write.Family.Files.TryClaimAsync(write, db, files).ConfigureAwait(false))
            throw new WriteRefusedException($"{column.Name} refers to a file that was attached elsewhere. Attach the file again.");
        Files.AddRange(files);
        try
        {
            property.CurrentValue = value;
        }
        // The entity's setter can validate its value with any exception.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            throw new WriteRefusedException($"{column.Name} has an invalid value.");
        }
    }

    private async Task<bool> MatchesAsync(RowColumn column, object? value, JsonElement json)
    {
        if (column.Target is not { } target) return column.Format.Matches(value, json);
        if (value is null) return json.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined;
        return KeyIn(json) == await _keys.KeyOfAsync(db, target, target.Ids.ToText(value), _cancel).ConfigureAwait(false);
    }

    private async Task<bool> IsUnsetAsync(EntityEntry row, RowColumn? column, JsonElement json)
    {
        if (EmptyValues.Contains(json.GetRawText())) return true;
        if (column is null) return false;
        return column.Format.Matches(DefaultOf(column), json)
            || await MatchesAsync(column, row.Property(column.Property).CurrentValue, json).ConfigureAwait(false);
    }

    // An app can save a copy of a new row that it made before the row got its id.
    private bool KeepsId(EntityEntry row, WrittenProperty written) =>
        written.Name == RowTable.IdName && written.Value.GetRawText() is var id && (EmptyValues.Contains(id) || id.Trim('"') == table.IdOf(row));

    // A required reference that nobody has set would refer to the row with the id 0.
    private static bool IsMissing(EntityEntry row, RowColumn column)
    {
        if (column.Property.IsNullable || column.Property.ValueGenerated != ValueGenerated.Never) return false;
        object? value = row.Property(column.Property).CurrentValue;
        return value is null || (column.Target is not null && value.Equals(DefaultOf(column)) && !HasParentObject(row, column));
    }

    private static bool HasParentObject(EntityEntry row, RowColumn column) => column.Property.GetContainingForeignKeys()
        .Any(foreignKey => foreignKey.DependentToPrincipal is { } parent && row.Reference(parent).CurrentValue is not null);

    private static object? DefaultOf(RowColumn column) => column.Property.ClrType.IsValueType ? Activator.CreateInstance(column.Property.ClrType) : null;

    // An item's key has no half surrogate pair, on which GetString throws.
    private static string? KeyIn(JsonElement json)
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

    private static readonly HashSet<string> EmptyValues = ["null", "0", "false", "\"\"", "[]", $"\"{Guid.Empty}\""];
}
