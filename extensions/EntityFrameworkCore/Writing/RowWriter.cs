using Hhs.Actors.Attachments;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>Adds, edits or deletes one row within the write's transaction, or throws <see cref="WriteRefusedException"/>.</summary>
/// <remarks>The row is loaded through the scope's query, and is read through it again after saving. So it is in the scope before and after.</remarks>
internal sealed class RowWriter(DeviceWrite write, RowTable table, DbSession session)
{
    private readonly DbContext _db = session.Db;
    private readonly KeyStore _keys = write.Family.Keys;
    private readonly string _key = write.Change.Key;
    private readonly CancellationToken _cancel = write.Cancel;
    private readonly ColumnWriter _columns = new(write, table, session.Db);

    /// <summary>The entries for the receipt that the device's next writes need.</summary>
    public List<string> Adjustments => _columns.Adjustments;

    /// <summary>The files that the write has attached to the row.</summary>
    public IReadOnlyList<Attachment> Files => _columns.Files;

    /// <summary>Saves the row. Afterwards the context tracks only a new or deleted row's <see cref="HhsKey"/>, which the caller saves.</summary>
    public Task WriteAsync() => write.Change switch
    {
        { IsRemoved: true } => DeleteAsync(),
        { IsEdit: true } => EditAsync(),
        _ => AddAsync(),
    };

    private async Task AddAsync()
    {
        if (!table.CanAdd) throw Refuse.Adding(table);
        if (!ItemKeys.IsDeviceKey(table, _key) || await _keys.IdOfAsync(_db, table, write.Scope, _key, _cancel).ConfigureAwait(false) is not null)
            throw Refuse.UsedKey(table);
        var row = table.EntryOf(_db, table.Create(write.Scope));
        await _columns.SetOnNewRowAsync(row).ConfigureAwait(false);
        // A key's value generator may need the database.
        await _db.AddAsync(row.Entity, _cancel).ConfigureAwait(false);
        await RunRulesAsync(null, row.Entity).ConfigureAwait(false);
        string id = await SaveInScopeAsync(row).ConfigureAwait(false);
        await _keys.MapAsync(_db, table, id, _key, _cancel).ConfigureAwait(false);
    }

    private async Task EditAsync()
    {
        var row = await LoadAsync().ConfigureAwait(false);
        object before = RowCopy.Of(row);
        if (!await _columns.MergeIntoAsync(row).ConfigureAwait(false)) return;
        await RunRulesAsync(before, row.Entity).ConfigureAwait(false);
        await SaveInScopeAsync(row).ConfigureAwait(false);
    }

    private async Task DeleteAsync()
    {
        if (!table.CanDelete) throw Refuse.Deleting(table);
        var row = await LoadAsync().ConfigureAwait(false);
        await RunRulesAsync(RowCopy.Of(row), null).ConfigureAwait(false);
        string id = table.IdOf(row);
        var cascade = new Cascade(write, _db, row);
        await cascade.FindRowsOutsideAsync().ConfigureAwait(false);
        Remove(row);
        await SaveAsync().ConfigureAwait(false);
        if (await cascade.HasChangedRowsOutsideAsync().ConfigureAwait(false)) throw Refuse.InUse();
        _db.ChangeTracker.Clear();
        await new GoneRows(write.Family, _db, _cancel).MarkDeletedAsync(table, new(_key, id), write.Change.Before).ConfigureAwait(false);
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

    // One reason covers a deleted row, another scope's row and a malformed key, so that a user cannot probe which rows exist.
    private async Task<EntityEntry> LoadAsync()
    {
        string? id = await _keys.IdOfAsync(_db, table, write.Scope, _key, _cancel).ConfigureAwait(false);
        object? entity = id is null ? null : await table.Queries.FindAsync(_db, write.Scope, id, _cancel).ConfigureAwait(false);
        return _db.Entry(entity ?? throw Refuse.Gone(table));
    }

    private async Task RunRulesAsync(object? before, object? after)
    {
        var call = new RuleCall(session, write.Scope, write.User, before, after, _cancel);
        if (await table.CheckAsync(call).ConfigureAwait(false) is { } reason) throw Refuse.ByRule(reason);
    }

    private async Task<string> SaveInScopeAsync(EntityEntry row)
    {
        await SaveAsync().ConfigureAwait(false);
        string id = table.IdOf(row);
        // The app's code would otherwise see the row again when the receipt is saved.
        _db.ChangeTracker.Clear();
        var saved = await ReadSavedAsync(id).ConfigureAwait(false) ?? throw Refuse.OutOfScope(table);
        await _columns.CompareWithAsync(saved).ConfigureAwait(false);
        return saved.Id;
    }

    private async Task<RowData?> ReadSavedAsync(string id)
    {
        try
        {
            return await table.Queries.ReadSavedAsync(_db, write.Scope, id, _cancel).ConfigureAwait(false);
        }
        // The database can round a value to one that its C# type cannot hold. Nobody could load such a row again.
        catch (Exception error) when (error.GetBaseException() is OverflowException or FormatException or InvalidCastException or ArgumentOutOfRangeException)
        {
            throw Refuse.UnreadableRow();
        }
    }

    private async Task SaveAsync()
    {
        var departures = new Departures(write, _db);
        await departures.WatchAsync().ConfigureAwait(false);
        try
        {
            if (OverridesOnlySyncSave(_db.GetType())) _db.SaveChanges();
            else await _db.SaveChangesAsync(_cancel).ConfigureAwait(false);
        }
        // The app's own SaveChanges can refuse a row with any exception, which the app's Explain then gets as the inner one.
        catch (Exception error) when (error is not (DbUpdateException or OperationCanceledException))
        {
            throw new SaveFailedException(error);
        }
        Adjustments.AddRange(await departures.FindAsync().ConfigureAwait(false));
    }

    // An older app may have its auditing or its soft deletes only in SaveChanges, which SaveChangesAsync would bypass.
    private static bool OverridesOnlySyncSave(Type context)
    {
        var overridden = context.GetMethods().Where(method => method.DeclaringType != typeof(DbContext)).Select(method => method.Name).ToHashSet();
        return overridden.Contains(nameof(DbContext.SaveChanges)) && !overridden.Contains(nameof(DbContext.SaveChangesAsync));
    }
}
