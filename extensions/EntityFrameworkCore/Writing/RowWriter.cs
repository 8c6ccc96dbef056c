using Hhs.Actors.Attachments;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>Adds, edits or deletes one row within its batch's transaction, or throws <see cref="WriteRefusedException"/>.</summary>
/// <remarks>
/// <see cref="BatchWriter"/> calls the four steps in their order, each for all rows. The row is loaded through the scope's query before the batch,
/// and is read through it again afterwards. So it is in the scope before and after.
/// </remarks>
internal sealed class RowWriter(DeviceWrite write, RowTable table, BatchContext context)
{
    private readonly DbContext _db = context.Db;
    private readonly KeyStore _keys = write.Family.Keys;
    private readonly string _key = write.Change.Key;
    private readonly CancellationToken _cancel = write.Cancel;
    private readonly PlannedRow? _plan = write.Lookahead?[write.Change.Key];
    private readonly RowLoader _loader = new(write, table, context.Db);

    public DeviceWrite Write => write;

    public RowTable Table => table;

    /// <summary>A copy of an edited or deleted row from before its change.</summary>
    public RowCopy? Before { get; private set; }

    /// <summary>Null if the write has left its row as it was.</summary>
    public RowIdentity? Identity { get; private set; }

    /// <summary>The added or edited row, as <see cref="ConfirmAsync"/> has read it.</summary>
    public RowData? Saved { get; private set; }

    /// <summary>The entries for the receipt that the device's next writes need.</summary>
    public List<string> Adjustments => Columns.Adjustments;

    /// <summary>The files that the write has attached to the row.</summary>
    public IReadOnlyList<Attachment> Files => Columns.Files;

    private ColumnWriter Columns => field ??= ColumnsOf(name => !IsLink(name));

    /// <summary>Runs the table's rules, and saves the row.</summary>
    public async Task WriteAsync()
    {
        if (context.Kept is { Keys.Count: > 0 } kept) await kept.AttachKeptAsync(await FindRelatedAsync().ConfigureAwait(false)).ConfigureAwait(false);
        try
        {
            if (write.Change.IsRemoved) await DeleteAsync().ConfigureAwait(false);
            else if (write.Change.IsEdit) await EditAsync().ConfigureAwait(false);
            else await AddAsync().ConfigureAwait(false);
        }
        // The app's rule may have tried to load a parent that cannot be read.
        catch (Exception error) when (error is not (WriteRefusedException or DbUpdateException) && RowLoader.IsAboutValue(error))
        {
            _db.ChangeTracker.Clear();
            await _loader.RequireLoadableAsync(await FindRelatedAsync().ConfigureAwait(false), error).ConfigureAwait(false);
            throw;
        }
        // The app's code would otherwise see the row again in the next save.
        _db.ChangeTracker.Clear();
    }

    /// <summary>Sets the <see cref="PlannedRow.Links"/> of a new row. The table's rules see that as an edit.</summary>
    public async Task LinkAsync()
    {
        if (_plan is not { Links.Count: > 0 } || Identity is null) return;
        if (context.Kept is { } kept) await kept.AttachKeptAsync([Identity.Key]).ConfigureAwait(false);
        var row = await FindAsync(Identity).ConfigureAwait(false) ?? throw Refuse.OutOfScope(table);
        var before = new RowCopy(row);
        await ColumnsOf(IsLink).SetOnNewRowAsync(row).ConfigureAwait(false);
        await RunRulesAsync(before, row.Entity).ConfigureAwait(false);
        await context.Saver.SaveAsync().ConfigureAwait(false);
        _db.ChangeTracker.Clear();
    }

    /// <summary>Requires the saved row in the scope. It adds a new or deleted row's <see cref="HhsKey"/> to the context, which the caller saves.</summary>
    /// <param name="read">The row, if the caller has just read it through the scope's query.</param>
    public async Task ConfirmAsync(RowData? read)
    {
        if (Identity is not { Id: var id }) return;
        if (write.Change.IsRemoved)
        {
            await new GoneRows(write.Family, _db, _cancel).MarkDeletedAsync(table, new(_key, id), write.Change.Before).ConfigureAwait(false);
            return;
        }
        Saved = read ?? await ReadSavedAsync(id).ConfigureAwait(false) ?? throw Refuse.OutOfScope(table);
        if (!write.Change.IsEdit) await _keys.MapAsync(_db, table, Saved.Id, _key, _cancel).ConfigureAwait(false);
    }

    /// <summary>Compares the saved values with the written ones.</summary>
    public Task CompareAsync() => Saved is null ? Task.CompletedTask : Columns.CompareWithAsync(Saved);

    private async Task AddAsync()
    {
        if (!table.CanAdd) throw Refuse.Adding(table);
        if (!ItemKeys.IsDeviceKey(table, _key) || await _keys.IdOfAsync(_db, table, write.Scope, _key, _cancel).ConfigureAwait(false) is not null)
            throw Refuse.UsedKey(table);

        var row = table.EntryOf(_db, await RowFactory.CreateAsync(write, table, context.Session, Columns).ConfigureAwait(false));
        await Columns.SetOnNewRowAsync(row).ConfigureAwait(false);
        if (await new SameLinks(write, table, _db).FindAsync(row).ConfigureAwait(false) is { } same && Columns.AreStoredIn(same)) return;
        // A key's value generator may need the database.
        await _db.AddAsync(row.Entity, _cancel).ConfigureAwait(false);
        if (table.Definition.Rules.Count > 0) ColumnDefaults.Fill(row);
        await CheckAndSaveAsync(row, []).ConfigureAwait(false);
    }

    private async Task EditAsync()
    {
        var row = await LoadAsync().ConfigureAwait(false) ?? throw Refuse.Gone(table);
        OlderDocuments.Complete(row);
        Before = new(row);
        await context.Effects.WatchAsync(table, row).ConfigureAwait(false);
        List<EntityKey> formerParents = [.. EntityKey.ParentsOf(row)];
        if (await Columns.MergeIntoAsync(row).ConfigureAwait(false)) await CheckAndSaveAsync(row, formerParents).ConfigureAwait(false);
    }

    private async Task DeleteAsync()
    {
        if (!table.CanDelete) throw Refuse.Deleting(table);
        if (await LoadAsync().ConfigureAwait(false) is not { } row)
        {
            // The cascade of an earlier deletion in this batch has come first, or another writer has removed the link.
            (Before, Identity) = (_plan?.Copy, _plan?.Identity);
            return;
        }
        OlderDocuments.Complete(row);
        Before = new(row);
        List<EntityKey> parents = [.. EntityKey.ParentsOf(row)];
        await context.Effects.WatchAsync(parents).ConfigureAwait(false);
        await RunRulesAsync(Before, null).ConfigureAwait(false);
        Identity = RowIdentity.Of(table, row);
        var cascade = _plan?.Cascade ?? new(write, _db, row);
        if (_plan is null) await cascade.FindRowsOutsideAsync().ConfigureAwait(false);
        await context.Effects.WatchAsync(cascade.Unlinked).ConfigureAwait(false);
        Remove(row);
        await SaveDeletionAsync().ConfigureAwait(false);
        if (await cascade.HasChangedRowsOutsideAsync().ConfigureAwait(false)) throw Refuse.InUse();
        context.Kept?.KeepWithParents(row, parents);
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

    private async Task SaveDeletionAsync()
    {
        try
        {
            await context.Saver.SaveAsync().ConfigureAwait(false);
        }
        catch (SaveFailedException error) when (DatabaseErrors.IsAboutLoadedChildren(error))
        {
            throw Refuse.InUse();
        }
    }

    // An earlier row of the batch can have taken this one out of the scope. The scope's query comes first, because it can include related rows.
    private async Task<EntityEntry?> LoadAsync()
    {
        if (_plan is null) return await _loader.LoadAsync().ConfigureAwait(false);
        if (_plan.Identity is not { } identity || write.Lookahead!.HasAdded(table, identity.Id)) return null;
        if (await _loader.FindAsync(identity.Id).ConfigureAwait(false) is { } inScope) return inScope;
        // The database can take a new row's id for this one, if they differ only in case.
        return await FindAsync(identity).ConfigureAwait(false) is { } row && table.IdOf(row) == identity.Id ? row : null;
    }

    private Task<EntityEntry?> FindAsync(RowIdentity identity) => EntitySet.Of(_db, table.EntityType).FindAsync(identity.Key.Values, _cancel);

    // Returns the row itself and its parents, which the app's code is likely to work on. A single write has no plan, and reads its own.
    private async Task<IEnumerable<EntityKey>> FindRelatedAsync()
    {
        var lookahead = write.Lookahead ?? new([write], context);
        if (_plan is null) await lookahead.ReadAsync(write, table).ConfigureAwait(false);
        return lookahead.RelatedTo(_key);
    }

    private async Task CheckAndSaveAsync(EntityEntry row, List<EntityKey> formerParents)
    {
        List<EntityKey> parents = [.. formerParents.Union(EntityKey.ParentsOf(row))];
        await context.Effects.WatchAsync(parents).ConfigureAwait(false);
        await RunRulesAsync(Before, row.Entity).ConfigureAwait(false);
        await context.Saver.SaveAsync().ConfigureAwait(false);
        Identity = RowIdentity.Of(table, row);
        context.Kept?.KeepWithParents(row, parents);
        if (write.Lookahead?.TryNoteSaved(_key, table, Identity.Id) == false) throw Refuse.InUse();
    }

    private async Task RunRulesAsync(RowCopy? before, object? after)
    {
        if (table.Definition.Rules.Count == 0) return;
        var call = new RuleCall(context.Session, write.Scope, write.User, before?.ShowIn(_db), after, _cancel);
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
        new(write with { Change = write.Change with { Written = [.. write.Change.Written.Where(property => isWritten(property.Name))] } }, table, context);
}
