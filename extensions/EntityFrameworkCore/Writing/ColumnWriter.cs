using System.Text.Json;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Sets the written values on one entity, or throws <see cref="WriteRefusedException"/>. Nothing is saved yet, so queries see the old rows.</summary>
internal sealed class ColumnWriter(DeviceWrite write, RowTable table, BatchContext context)
{
    private readonly DbContext _db = context.Db;
    private readonly References _references = new(write, context.Db);
    private readonly Receipts _receipts = new(write);
    // The columns that the device expects to have its own value, which is undefined if a new row has left the column out.
    private readonly Dictionary<RowColumn, JsonElement> _expected = [];
    // All values are chosen before the first is set, because a setter can change other columns.
    private readonly Dictionary<RowColumn, object?> _values = [];
    private readonly Dictionary<RowColumn, object?> _former = [];
    private readonly Dictionary<RowColumn, (MergeBase Base, JsonElement Written)> _merges = [];
    // A device may send the other parts of a composite reference too. They must be those that the reference sets.
    private readonly Dictionary<RowColumn, JsonElement> _otherParts = [];
    // The entity has 0 for a number that its JSON document lacks. If a written 0 were not saved, devices would get null again.
    private readonly List<ColumnPath> _addedMembers = [];

    /// <summary>The files that the write has attached.</summary>
    public List<Attachment> Files { get; } = [];

    /// <summary>The entries for the receipt that the device's next writes need. See <see cref="Receipts.AdjustmentOf"/> and <see cref="MergeBase"/>.</summary>
    public List<string> Adjustments { get; } = [];

    /// <summary>Returns the values of a new row by their paths, for the app's factory. Null values and read-only columns are left out.</summary>
    public async Task<Dictionary<string, object?>> ReadNewValuesAsync()
    {
        foreach (var written in write.Change.Written.Where(written => written.Value.ValueKind != JsonValueKind.Null))
        {
            var column = written.Name == RowTable.IdName ? table.SettableId : table.FindColumn(written.Name);
            if (column is { CanSetOnAdd: true }) _values[column] = await ReadAsync(column, written.Value).ConfigureAwait(false);
        }
        return _values.SelectMany(pair => pair.Key.Split(pair.Value)).DistinctBy(part => part.Path).ToDictionary();
    }

    /// <summary>Sets the columns of an entity that comes from the app's factory.</summary>
    public async Task SetOnNewRowAsync(EntityEntry row)
    {
        foreach (var column in table.Columns) _expected[column] = default;
        new NestedObjects(table, row).CreateRequired();
        foreach (var written in write.Change.Written)
        {
            var column = written.Name == RowTable.IdName ? table.SettableId : table.FindColumn(written.Name);
            if (column is not { CanSetOnAdd: true })
            {
                // A device's class sends all its properties, including those that only the server fills.
                if (column is null && UnwrittenValues.CanSkip(table, written)) continue;
                if (column is not null && await IsUnsetAsync(row, column, written.Value).ConfigureAwait(false)) continue;
                if (column is not { FollowsReference: true }) throw Refuse.Setting(column, written.Name);
                _otherParts[column] = written.Value;
                continue;
            }
            _expected[column] = written.Value;
            bool isNull = written.Value.ValueKind == JsonValueKind.Null;
            if (isNull && (!column.Property.IsNullable || column.Path.ValueIn(row) is null)) continue;
            if (!_values.ContainsKey(column)) _values[column] = await ReadAsync(column, written.Value).ConfigureAwait(false);
        }
        await SetAsync(row, isNew: true).ConfigureAwait(false);
    }

    /// <summary>Merges each written property with the stored one. Returns false if the row stays as it is.</summary>
    public async Task<bool> MergeIntoAsync(EntityEntry row)
    {
        var seen = new SeenValues(write, table, table.IdOf(row), _db, context.Effects);
        foreach (var written in write.Change.Written.Where(written => !IsUntouched(written)))
        {
            if (table.FindColumn(written.Name) is { } column) await MergeAsync(row, column, written, seen).ConfigureAwait(false);
            else if (!KeepsId(row, written) && !UnwrittenValues.CanSkip(table, written)) throw Refuse.Changing(null, written.Name);
        }
        new NestedObjects(table, row).ReplaceUntracked([.. _addedMembers, .. _values.Keys.Select(column => column.Path)]);
        await SetAsync(row, isNew: false).ConfigureAwait(false);
        row.DetectChanges();
        foreach (var member in _addedMembers) OlderDocuments.MarkModified(row, member);
        return _values.Count > 0 || _addedMembers.Count > 0;
    }

    /// <summary>Returns true if another row has the values that were set on the new one.</summary>
    public bool AreStoredIn(EntityEntry row) => _values.All(pair => pair.Key.Target is not null || pair.Key.Format.AreEqual(pair.Key.ValueIn(row), pair.Value));

    /// <summary>Refuses an edit that the table has dropped, and notes each editable column whose value was rounded, trimmed, filled in or merged.</summary>
    /// <remarks>The device's next offline edit has seen its own value there, which must not count as a new conflict.</remarks>
    public async Task CompareWithAsync(RowData saved)
    {
        foreach (var (column, stored) in table.Columns.Zip(saved.Values).Where(pair => pair.First.CanEdit))
        {
            if (IsDropped(column, stored)) throw Refuse.KeptValue(column);
            KeepMergeBase(column, stored);
            if (_expected.TryGetValue(column, out var written) && !await _references.MatchesAsync(column, stored, written).ConfigureAwait(false))
                Adjustments.Add(Receipts.AdjustmentOf(column, written, stored));
        }
        context.Effects.NoteShown(table, saved.Id, _expected.Select(pair => KeyValuePair.Create(pair.Key, SeenValues.Normalized(pair.Key, pair.Value))));
    }

    // Resolving a conflict in the map writes the value that the user saw. So does a put of a whole item, but perhaps in another spelling.
    private bool IsUntouched(WrittenProperty written)
    {
        if (written.IsSeenErased) return false;
        if (written.Value.GetRawText() == written.Seen.GetRawText()) return true;
        return table.FindColumn(written.Name) is { Target: null, Format: var format }
            && format.TryConvert(written.Seen, out object? seen) && format.Matches(seen, written.Value);
    }

    // A trigger or a setter can keep the former value without an error.
    private bool IsDropped(RowColumn column, object? stored) =>
        _former.TryGetValue(column, out object? former) && column.Format.AreEqual(stored, former)
        && (column.Reference is { IsComposite: true } || !column.Format.IsRounded(_values[column], stored));

    private void KeepMergeBase(RowColumn column, object? merged)
    {
        if (_merges.Remove(column, out var merge)) Adjustments.Add(merge.Base.Encrypt(column, MergeBase.KeyOf(write, column, merge.Written, merged)));
    }

    private async Task MergeAsync(EntityEntry row, RowColumn column, WrittenProperty written, SeenValues seen)
    {
        object? stored = column.ValueIn(row);
        // Devices get a text reference in the spelling of its parent's key, which the entity may lack.
        if (stored is not null && ParentKeys.CanDiffer(column)) stored = await seen.ReadPublishedAsync(column, stored).ConfigureAwait(false);
        bool isStored = await _references.MatchesAsync(column, stored, written.Value).ConfigureAwait(false);
        bool mayBeMissing = isStored && column.CanEdit && OlderDocuments.WasMissing(column, written);
        if (mayBeMissing && await seen.ReadPublishedAsync(column, stored).ConfigureAwait(false) is null) _addedMembers.Add(column.Path);
        if (isStored && !CanEqualEditsConflict(column)) return;
        if (column.FollowsReference)
        {
            _otherParts[column] = written.Value;
            return;
        }
        bool hasSeen = column.CanEdit && await seen.IsUnchangedAsync(column, stored, written).ConfigureAwait(false);
        if (hasSeen && isStored) return;
        if (!hasSeen && UnwrittenValues.FillsInDefault(column, written)) return;
        if (!column.CanEdit) throw Refuse.Changing(column, written.Name);
        object? value = await ReadAsync(column, written.Value).ConfigureAwait(false);
        if (hasSeen) _expected[column] = written.Value;
        else value = await MergeConflictAsync(column, stored, value, written).ConfigureAwait(false);
        if (column.Format.AreEqual(stored, value)) KeepMergeBase(column, stored);
        else (_former[column], _values[column]) = (stored, value);
    }

    // Two users who take one job, or who each add 1 to a number, have made two changes. A merge function would only repeat an equal text.
    private static bool CanEqualEditsConflict(RowColumn column) =>
        column is { CanEdit: true, FollowsReference: false } && (column.Merge is null || column.Format.IsNumber);

    private async Task<object?> MergeConflictAsync(RowColumn column, object? stored, object? value, WrittenProperty written)
    {
        bool knowsSeen = column.Format.TryConvert(written.Seen, out object? seen) && !written.IsSeenErased;
        if (OlderDocuments.WasMissing(column, written)) seen = OlderDocuments.SeenValueOf(column.Property);
        // The function does not expect null for a required property, which is null while its optional object is missing.
        bool fitsType = column.Property.IsNullable || (seen, stored, value) is (not null, not null, not null);
        if (column.Merge is null || !knowsSeen || !fitsType) throw Refuse.Conflict(column);
        string? entry = await _receipts.TakeMergeBaseAsync(_db, column).ConfigureAwait(false);
        var earlier = entry is null ? null : MergeBase.Decrypt(column, entry, MergeBase.KeyOf(write, column, written.Seen, stored));
        var start = earlier ?? new(seen, stored);
        _merges[column] = (start, written.Value);
        object? merged = start.Merge(column, value);
        return column.Format.WhyInvalid(merged) is { } reason ? throw Refuse.Value(column, merged, reason) : merged;
    }

    private async Task<object?> ReadAsync(RowColumn column, JsonElement json)
    {
        if (column.Target is not null && json.ValueKind != JsonValueKind.Null) return await _references.ReadAsync(column, json).ConfigureAwait(false);
        if (!column.Format.TryConvert(json, out object? value)) throw Refuse.Invalid(column);
        return column.Format.WhyInvalid(value) is { } reason ? throw Refuse.Value(column, value, reason) : value;
    }

    private async Task SetAsync(EntityEntry row, bool isNew)
    {
        foreach (var (column, value) in _values)
        {
            var files = FileKeeper.FilesIn(value).Except(FileKeeper.FilesIn(column.Path.ValueIn(row))).ToList();
            if (!await write.Family.Files.TryClaimAsync(write, _db, files).ConfigureAwait(false)) throw Refuse.ForeignFile(column);
            Files.AddRange(files);
        }
        var assignments = new Assignments(table, row, isNew);
        var made = assignments.Of(_values);
        Setters.Run(table, row, made);
        if (isNew && table.SettableColumns.FirstOrDefault(column => IsMissing(row, column)) is { } missing) throw Refuse.Required(missing);
        foreach (var (column, json) in _otherParts)
        {
            if (!column.Format.Matches(column.ValueIn(row), json)) throw Refuse.Mismatch(column);
        }
        foreach (var (reference, cause) in assignments.FindRedirected(made, _values.Keys))
            await _references.RequireAsync(cause, reference.Target, reference.IdIn(row)!).ConfigureAwait(false);
    }

    private async Task<bool> IsUnsetAsync(EntityEntry row, RowColumn column, JsonElement json)
    {
        if (UnwrittenValues.IsEmpty(json)) return true;
        if (column.Reference is not { IsComposite: true } && column.Format.Matches(Assignments.DefaultOf(column.Path), json)) return true;
        return await _references.MatchesAsync(column, column.ValueIn(row), json).ConfigureAwait(false);
    }

    // An app can save a copy of a new row that it made before the row got its id.
    private bool KeepsId(EntityEntry row, WrittenProperty written) =>
        written.Name == RowTable.IdName && (UnwrittenValues.IsEmpty(written.Value) || written.Value.GetRawText().Trim('"') == table.IdOf(row));

    // A required reference that nobody has set would refer to the row with the id 0.
    private bool IsMissing(EntityEntry row, RowColumn column)
    {
        if (column.Path.IsNullable || column.Property.ValueGenerated != ValueGenerated.Never) return false;
        if (column.Target is not null && (_values.ContainsKey(column) || HasParentObject(row, column))) return false;
        object? value = column.Path.ValueIn(row);
        return value is null || (column.Target is not null && value.Equals(Assignments.DefaultOf(column.Path)));
    }

    private static bool HasParentObject(EntityEntry row, RowColumn column) => column.Path.Objects.Count == 0
        && column.Reference!.ForeignKey.DependentToPrincipal is { } parent && row.Reference(parent.Name).CurrentValue is not null;
}
