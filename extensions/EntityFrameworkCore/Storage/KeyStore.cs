using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Translates between the ids of rows and the keys of items, with the help of <see cref="HhsKey"/>.</summary>
/// <remarks>A row has exactly one key, which is the same in all scopes of a family.</remarks>
internal sealed class KeyStore(Guid familyId)
{
    private readonly string _family = familyId.ToString("N");

    /// <summary>Returns the key of each row. Read the rows first, because a new row and its key are committed together.</summary>
    public async Task<Dictionary<(RowTable Table, string Id), string>> KeysOfAsync(
        DbContext db, IEnumerable<(RowTable Table, string Id)> rows, CancellationToken cancel)
    {
        Dictionary<(RowTable Table, string Id), string> keys = [];
        foreach (var batch in rows.Distinct().Chunk(TableQueries.BatchSize))
        {
            List<Guid> hashes = [.. batch.Select(row => RowHashOf(row.Table, row.Id))];
            var mapped = await db.Set<HhsKey>().Where(key => hashes.Contains(key.RowHash)).Select(key => new { key.RowHash, key.ItemKey })
                .ToDictionaryAsync(key => key.RowHash, key => key.ItemKey, cancel).ConfigureAwait(false);
            foreach (var (row, hash) in batch.Zip(hashes)) keys[row] = mapped.GetValueOrDefault(hash) ?? ItemKeys.Of(row.Table, row.Id);
        }
        return keys;
    }

    public async Task<string> KeyOfAsync(DbContext db, RowTable table, string id, CancellationToken cancel) =>
        (await KeysOfAsync(db, [(table, id)], cancel).ConfigureAwait(false))[(table, id)];

    /// <summary>Returns the ids that hostile keys of one table stand for. That does not prove that those rows exist, or are in the scope.</summary>
    /// <remarks>
    /// A key is left out if it is malformed, is a device's key without a row, or spells the id of a row that has another key.
    /// The scope is needed only for the hashed key of a long id, which is searched among the scope's rows.
    /// </remarks>
    public async Task<Dictionary<string, string>> IdsOfAsync(DbContext db, RowTable table, string scope, IEnumerable<string> keys, CancellationToken cancel)
    {
        var byForm = keys.Distinct().ToLookup(key => ItemKeys.IsDeviceKey(table, key));
        List<string> spelled = [.. byForm[false].Select(key => ItemKeys.IdIn(table, key)).OfType<string>()];
        HashSet<string> hashed = [.. byForm[false].Where(key => ItemKeys.IsHashed(table, key))];
        if (hashed.Count > 0)
        {
            var rows = await table.Queries.ReadAsync(db, [scope], cancel).ConfigureAwait(false);
            spelled.AddRange(rows.Select(row => row.Id).Where(id => hashed.Contains(ItemKeys.Of(table, id))));
        }
        var present = await KeysOfAsync(db, spelled.Select(id => (table, id)), cancel).ConfigureAwait(false);
        var ids = present.Where(pair => !ItemKeys.IsDeviceKey(table, pair.Value)).ToDictionary(pair => pair.Value, pair => pair.Key.Id);
        foreach (string[] batch in byForm[true].Chunk(TableQueries.BatchSize))
        {
            List<Guid> hashes = [.. batch.Select(KeyHashOf)];
            var mapped = await db.Set<HhsKey>().AsNoTracking().Where(key => hashes.Contains(key.Id)).ToListAsync(cancel).ConfigureAwait(false);
            foreach (var key in mapped) ids[key.ItemKey] = key.RowId;
        }
        return ids;
    }

    /// <summary>Returns the id that one key stands for, or null. See <see cref="IdsOfAsync"/>.</summary>
    public async Task<string?> IdOfAsync(DbContext db, RowTable table, string scope, string key, CancellationToken cancel) =>
        (await IdsOfAsync(db, table, scope, [key], cancel).ConfigureAwait(false)).GetValueOrDefault(key);

    /// <summary>Gives a row an unused key in the devices' form. Call it in a transaction, and then save the context.</summary>
    public async Task MapAsync(DbContext db, RowTable table, string id, string key, CancellationToken cancel)
    {
        // The database can reuse the id of a deleted row, whose key must not lead to the new row.
        var rowHash = RowHashOf(table, id);
        await db.Set<HhsKey>().Where(old => old.RowHash == rowHash).ExecuteDeleteAsync(cancel).ConfigureAwait(false);
        db.Add(new HhsKey { Id = KeyHashOf(key), RowHash = rowHash, FamilyId = familyId, ItemKey = key, RowId = id });
    }

    public Guid KeyHashOf(string key) => Hashes.Of(_family, key);

    public Guid RowHashOf(RowTable table, string id) => Hashes.Of(_family, table.Name, id);
}
