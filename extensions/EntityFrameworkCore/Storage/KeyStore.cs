using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Translates between the ids of rows and the keys of items, with the help of <see cref="HhsKey"/>.</summary>
/// <remarks>A row has exactly one key, which is the same in all scopes of a family.</remarks>
internal sealed class KeyStore(Guid familyId)
{
    private readonly string _family = familyId.ToString("N");
    private readonly ConditionalWeakTable<DbContext, KeyBuffer> _buffers = [];

    /// <summary>Returns the key of each row. Read the rows first, because a new row and its key are committed together.</summary>
    public async Task<RowKeys> FindAsync(DbContext db, IEnumerable<(RowTable Table, string Id)> rows, CancellationToken cancel)
    {
        var found = new RowKeys();
        foreach (var batch in rows.Distinct().Chunk(TableQueries.BatchSize))
        {
            List<Guid> hashes = [.. batch.Select(row => RowHashOf(row.Table, row.Id))];
            var mapped = (await TableIn(db).FindByRowAsync(hashes, cancel).ConfigureAwait(false))
                .ToDictionary(key => key.RowHash, key => GoneMark.Read(key.ItemKey, key.RowId));
            foreach (var (row, hash) in batch.Zip(hashes))
            {
                var stored = mapped.GetValueOrDefault(hash);
                found.Keys[row] = stored?.Key ?? ItemKeys.Of(row.Table, row.Id);
                if (stored?.Mark is { } mark) found.Marks[row] = mark;
            }
        }
        return found;
    }

    /// <inheritdoc cref="FindAsync"/>
    public async Task<Dictionary<(RowTable Table, string Id), string>> KeysOfAsync(
        DbContext db, IEnumerable<(RowTable Table, string Id)> rows, CancellationToken cancel) =>
        (await FindAsync(db, rows, cancel).ConfigureAwait(false)).Keys;

    public async Task<string> KeyOfAsync(DbContext db, RowTable table, string id, CancellationToken cancel) =>
        (await KeysOfAsync(db, [(table, id)], cancel).ConfigureAwait(false))[(table, id)];

    /// <summary>Returns the ids that hostile keys of one table stand for. That does not prove that those rows exist, or are in the scope.</summary>
    /// <remarks>
    /// A key is left out if it is malformed, is a device's key without a row, or spells the id of a row that has another key.
    /// So is the key of a gone row whose id another row has now. If the same row is back, its mark is removed, so call this in the write's transaction.
    /// The scope is needed only for the hashed key of a long id, which is searched among the scope's rows.
    /// </remarks>
    public async Task<Dictionary<string, string>> IdsOfAsync(DbContext db, RowTable table, string scope, IEnumerable<string> keys, CancellationToken cancel)
    {
        var byForm = keys.Distinct().ToLookup(key => ItemKeys.IsDeviceKey(table, key));
        List<string> spelled = [.. byForm[false].Select(key => ItemKeys.IdIn(table, key)).OfType<string>()];
        HashSet<string> hashed = [.. byForm[false].Where(key => ItemKeys.IsHashed(table, key))];
        if (hashed.Count > 0)
        {
            var inScope = await table.Queries.IdsAsync(db, scope, cancel).ConfigureAwait(false);
            spelled.AddRange(inScope.Where(id => hashed.Contains(ItemKeys.Of(table, id))));
        }
        var present = await FindAsync(db, spelled.Select(id => (table, id)), cancel).ConfigureAwait(false);
        var plain = present.Keys.Where(pair => !ItemKeys.IsDeviceKey(table, pair.Value))
            .Select(pair => new KeyedRow(pair.Value, pair.Key.Id, present.Marks.GetValueOrDefault(pair.Key)));
        Dictionary<string, string> ids = [];
        foreach (var row in plain.Concat(await FindMappedAsync(db, byForm[true], cancel).ConfigureAwait(false)))
        {
            if (row.Mark is null || await new ReturnedRows(this, db, cancel).TryKeepKeyAsync(table, row).ConfigureAwait(false)) ids[row.Key] = row.Id;
        }
        return ids;
    }

    /// <summary>Returns the rows of keys in the devices' form. A key without a row is left out.</summary>
    public async Task<List<KeyedRow>> FindMappedAsync(DbContext db, IEnumerable<string> keys, CancellationToken cancel)
    {
        List<KeyedRow> rows = [];
        foreach (string[] batch in keys.Chunk(TableQueries.BatchSize))
        {
            var mapped = await TableIn(db).FindByKeyAsync([.. batch.Select(KeyHashOf)], cancel).ConfigureAwait(false);
            rows.AddRange(mapped.Select(key => GoneMark.Read(key.ItemKey, key.RowId)));
        }
        return rows;
    }

    /// <summary>Returns the id that one key stands for, or null. See <see cref="IdsOfAsync"/>.</summary>
    public async Task<string?> IdOfAsync(DbContext db, RowTable table, string scope, string key, CancellationToken cancel) =>
        (await IdsOfAsync(db, table, scope, [key], cancel).ConfigureAwait(false)).GetValueOrDefault(key);

    /// <summary>Gives a row an unused key in the devices' form. Call it in a transaction, and then save the context.</summary>
    /// <remarks>The database can reuse the id of a deleted row, whose key must not lead to the new row. So that key is deleted.</remarks>
    public Task MapAsync(DbContext db, RowTable table, string id, string key, CancellationToken cancel) =>
        TableIn(db).ReplaceAsync(Create(table, new(key, id)), cancel);

    /// <summary>Adds the key or the mark of a row that has neither to the context.</summary>
    public void Add(DbContext db, RowTable table, KeyedRow row) => db.Add(Create(table, row));

    /// <summary>Runs work that deletes no row, with a <see cref="KeyBuffer"/>. Call it in a transaction, and then save the context.</summary>
    /// <param name="db">The context that the work uses.</param>
    /// <param name="keys">The keys of the rows that the work adds, which are looked up together.</param>
    /// <param name="work">The work.</param>
    /// <param name="cancel">Cancels the queries.</param>
    public async Task<T> BufferAsync<T>(DbContext db, IEnumerable<string> keys, Func<Task<T>> work, CancellationToken cancel)
    {
        var buffer = new KeyBuffer(db);
        _buffers.Add(db, buffer);
        try
        {
            await FindMappedAsync(db, keys, cancel).ConfigureAwait(false);
            var result = await work().ConfigureAwait(false);
            await buffer.FlushAsync(cancel).ConfigureAwait(false);
            return result;
        }
        finally
        {
            _buffers.Remove(db);
        }
    }

    public Guid KeyHashOf(string key) => Hashes.Of(_family, key);

    public Guid RowHashOf(RowTable table, string id) => Hashes.Of(_family, table.Name, id);

    private KeyTable TableIn(DbContext db) => _buffers.TryGetValue(db, out var buffer) ? buffer : new KeyTable(db);

    private HhsKey Create(RowTable table, KeyedRow row) => new()
    {
        Id = KeyHashOf(row.Key),
        RowHash = RowHashOf(table, row.Id),
        FamilyId = familyId,
        ItemKey = row.Mark ?? row.Key,
        RowId = row.Mark is null ? row.Id : GoneMark.RowIdOf(row),
    };
}
