using Hhs.Actors.Attachments;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>Adds, edits or deletes one row within its batch's transaction, or throws <see cref="WriteRefusedException"/>.</summary>
/// <remarks>
/// <see cref="BatchWriter"/> calls the four steps in their order, each for all rows. The row is loaded through the scope's query before the batch,
/// and is read through it again afterwards. So it is in the scope before and after.
/// </remarks>
internal sealed class RowWriter(DeviceWrite write, RowTable table, DbSession session, RowSaver saver)
{
    private readonly DbContext _db = session.Db;
    private readonly KeyStore _keys = write.Family.Keys;
    private readonly string _key = write.Change.Key;
    private readonly CancellationToken _cancel = write.Cancel;
    private readonly PlannedRow? _plan = write.Lookahead?[write.Change.Key];
    private RowIdentity? _identity;
    private RowData? _saved;

    public DeviceWrite Write => write;

    public RowTable Table => table;

    /// <summary>A copy of an edited or deleted row from before its change.</summary>
    public object? Before { get; private set; }

    /// <summary>False if the write has left its row as it was.</summary>
    public bool IsChanged => _identity is not null;

    /// <summary>The entries for the receipt that the device's next writes need.</summary>
    public List<string> Adjustments => Columns.Adjustments;

    /// <summary>The files that the write has attached to the row.</summary>
    public IReadOnlyList<Attachment> Files => Columns.Files;

    private ColumnWriter Columns => field ??= ColumnsOf(name => !IsLink(name));

    /// <summary>Loads the row of an edit or a deletion, with tracking.</summary>
    /// <remarks>One reason covers a deleted row, another scope's row and a malformed key, so that a user cannot probe which rows exist.</remarks>
    public static async Task<EntityEntry> LoadInScopeAsync(DeviceWrite write, RowTable table, DbContext db)
    {
        string? id = await write.Family.Keys.IdOfAsync(db, table, write.Scope, write.Change.Key, write.Cancel).ConfigureAwait(false);
        object? entity = id is null ? null : await table.Queries.FindAsync(db, write.Scope, id, write.Cancel).ConfigureAwait(false);
        return db.Entry(entity ?? throw Refuse.Gone(table));
    }

    /// <summary>Runs the table's rules, and saves the row.</summary>
    public async Task WriteAsync()
    {
        if (write.Change.IsRemoved) await DeleteAsync().ConfigureAwait(false);
        else if (write.Change.IsEdit) await EditAsync().ConfigureAwait(false);
        else await AddAsync().ConfigureAwait(false);
        // The app's code would otherwise see the row again in the next save.
        _db.ChangeTracker.Clear();
    }

    /// <summary>Sets the <see cref="PlannedRow.Links"/> of a new row. The table's rules see that as an edit.</summary>
    public async Task LinkAsync()
    {
        if (_plan is not { Links.Count: > 0 }) return;
        var row = await ReloadAsync().ConfigureAwait(false);
        object before = RowCopy.Of(row);
        await ColumnsOf(IsLink).SetOnNewRowAsync(row).ConfigureAwait(false);
        await RunRulesAsync(before, row.Entity).ConfigureAwait(false);
        await saver.SaveAsync().ConfigureAwait(false);
        _db.ChangeTracker.Clear();
    }

    /// <summary>Requires the saved row in the scope. It adds a new or deleted row's <see cref="HhsKey"/> to the context, which the caller saves.</summary>
    public async Task ConfirmAsync()
    {
        if (_identity is not { Id: var id }) return;
        if (write.Change.IsRemoved)
        {
            await new GoneRows(write.Family, _db, _cancel).MarkDeletedAsync(table, new(_key, id), write.Change.Before).ConfigureAwait(false);
            return;
        }
        _saved = await ReadSavedAsync(id).ConfigureAwait(false) ?? throw Refuse.OutOfScope(table);
        if (!write.Change.IsEdit) await _keys.MapAsync(_db, table, _saved.Id, _key, _cancel).ConfigureAwait(false);
    }

    /// <summary>Compares the saved values with the written ones.</summary>
    public Task CompareAsync() => _saved is null ? Task.CompletedTask : Columns.CompareWithAsync(_saved);

    /// <summary>Loads the added or edited row again, with tracking.</summary>
    public async Task<EntityEntry> ReloadAsync() => await FindAsync(_identity!).ConfigureAwait(false) ?? throw Refuse.OutOfScope(table);

    private async Task AddAsync()
    {
        if (!table.CanAdd) throw Refuse.Adding(table);
        if (!ItemKeys.IsDeviceKey(table, _key) || await _keys.IdOfAsync(_db, table, write.Scope, _key, _cancel).ConfigureAwait(false) is not null)
            throw Refuse.UsedKey(table);
        var row = table.EntryOf(_db, await RowFactory.CreateAsync(write, table, session, Columns).ConfigureAwait(false));
        await Columns.SetOnNewRowAsync(row).ConfigureAwait(false);
        // A key's value generator may need the database.
        await _db.AddAsync(row.Entity, _cancel).ConfigureAwait(false);
        await CheckAndSaveAsync(row).ConfigureAwait(false);
    }

    private async Task EditAsync()
    {
        var row = await LoadAsync().ConfigureAwait(false) ?? throw Refuse.Gone(table);
        Before = RowCopy.Of(row);
        if (await Columns.MergeIntoAsync(row).ConfigureAwait(false)) await CheckAndSaveAsync(row).ConfigureAwait(false);
    }

    private async Task DeleteAsync()
    {
        if (!table.CanDelete) throw Refuse.Deleting(table);
        if (await LoadAsync().ConfigureAwait(false) is not { } row)
        {
            // The cascade of an earlier deletion in this batch has come first.
            (Before, _identity) = (_plan!.Copy, _plan.Identity);
            return;
        }
        Before = RowCopy.Of(row);
        await RunRulesAsync(Before, null).ConfigureAwait(false);
        _identity = RowIdentity.Of(table, row);
        var cascade = _plan?.Cascade ?? new(write, _db, row);
        if (_plan is null) await cascade.FindRowsOutsideAsync().ConfigureAwait(false);
        Remove(row);
        await saver.SaveAsync().ConfigureAwait(false);
        if (await cascade.HasChangedRowsOutsideAsync().ConfigureAwait(false)) throw Refuse.InUse();
    }

    private void Remove(EntityEntry row)
    {
        try
        {
            _db.Remove(row.Entity);
        }
        // EF Core throws this for a loaded child that needs its parent, and has no cascade.
        catch (InvalidOperationException)
        {
            throw Refuse.InUse();
        }
    }

    // An earlier row of the batch can have taken this one out of the scope. The scope's query comes first, because it can include related rows.
    private async Task<EntityEntry?> LoadAsync()
    {
        if (_plan is not { Identity: { } identity }) return await LoadInScopeAsync(write, table, _db).ConfigureAwait(false);
        if (write.Lookahead!.HasAdded(table, identity.Id)) return null;
        if (await table.Queries.FindAsync(_db, write.Scope, identity.Id, _cancel).ConfigureAwait(false) is { } entity) return _db.Entry(entity);
        // The database can take a new row's id for this one, if they differ only in case.
        return await FindAsync(identity).ConfigureAwait(false) is { } row && table.IdOf(row) == identity.Id ? row : null;
    }

    private async Task<EntityEntry?> FindAsync(RowIdentity identity) =>
        await EntitySet.Of(_db, table.EntityType).FindAsync(identity.KeyValues, _cancel).ConfigureAwait(false) is { } entity ? _db.Entry(entity) : null;

    private async Task CheckAndSaveAsync(EntityEntry row)
    {
        await RunRulesAsync(Before, row.Entity).ConfigureAwait(false);
        await saver.SaveAsync().ConfigureAwait(false);
        _identity = RowIdentity.Of(table, row);
        if (write.Lookahead?.TryNoteSaved(_key, table, _identity.Id) == false) throw Refuse.InUse();
    }

    private async Task RunRulesAsync(object? before, object? after)
    {
        var call = new RuleCall(session, write.Scope, write.User, before, after, _cancel);
        if (await table.CheckAsync(call).ConfigureAwait(false) is { } reason) throw Refuse.ByRule(reason);
    }

    private async Task<RowData?> ReadSavedAsync(string id)
    {
        try
        {
            // Only a new row's id can have got another spelling. For an edit, that would be a new row in the place of a deleted one.
            if (write.Change.IsEdit) return await table.Queries.ReadOneAsync(_db, write.Scope, id, _cancel).ConfigureAwait(false);
            return await table.Queries.ReadSavedAsync(_db, write.Scope, id, _cancel).ConfigureAwait(false);
        }
        // The database can round a value to one that its C# type cannot hold. Nobody could load such a row again.
        catch (Exception error) when (error.GetBaseException() is OverflowException or FormatException or InvalidCastException or ArgumentOutOfRangeException)
        {
            throw Refuse.UnreadableRow();
        }
    }

    private bool IsLink(string name) => _plan?.Links.Exists(column => column.JsonName == name) == true;

    private ColumnWriter ColumnsOf(Func<string, bool> isWritten) =>
        new(write with { Change = write.Change with { Written = [.. write.Change.Written.Where(property => isWritten(property.Name))] } }, table, _db);
}
