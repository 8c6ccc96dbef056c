using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Serves one transaction that deletes no row. It reads each key once, and holds the new keys back, so that they are stored together.</summary>
/// <remarks>Its answers are those that the table would give if it had the new keys.</remarks>
internal sealed class KeyBuffer(DbContext db) : KeyTable(db)
{
    // A null value means that there is no such row.
    private readonly Dictionary<Guid, HhsKey?> _byKey = [], _byRow = [];
    private readonly Dictionary<Guid, HhsKey> _newByRow = [];

    public override Task<List<HhsKey>> FindByKeyAsync(IReadOnlyList<Guid> keyHashes, CancellationToken cancel) =>
        FindAsync(_byKey, keyHashes, key => key.Id, unknown => base.FindByKeyAsync(unknown, cancel));

    public override Task<List<HhsKey>> FindByRowAsync(IReadOnlyList<Guid> rowHashes, CancellationToken cancel) =>
        FindAsync(_byRow, rowHashes, key => key.RowHash, unknown => base.FindByRowAsync(unknown, cancel));

    public override Task ReplaceAsync(HhsKey key, CancellationToken cancel)
    {
        _byKey[key.Id] = _byRow[key.RowHash] = _newByRow[key.RowHash] = key;
        return Task.CompletedTask;
    }

    /// <summary>Adds the new keys to the context, which the caller saves. The buffer is of no use afterwards.</summary>
    public async Task FlushAsync(CancellationToken cancel)
    {
        foreach (var keys in _newByRow.Values.Chunk(TableQueries.BatchSize)) await ReplaceAllAsync(keys, cancel).ConfigureAwait(false);
    }

    private async Task<List<HhsKey>> FindAsync(
        Dictionary<Guid, HhsKey?> known, IReadOnlyList<Guid> hashes, Func<HhsKey, Guid> hashOf, Func<List<Guid>, Task<List<HhsKey>>> read)
    {
        List<HhsKey> found = [.. hashes.Select(known.GetValueOrDefault).OfType<HhsKey>()];
        if (hashes.Where(hash => !known.ContainsKey(hash)).ToList() is [_, ..] unknown)
        {
            var stored = await read(unknown).ConfigureAwait(false);
            foreach (var hash in unknown) known[hash] = null;
            foreach (var key in stored)
            {
                // A write that names a marked row can remove the mark from the table.
                if (GoneMark.Read(key.ItemKey, key.RowId).Mark is null) known[hashOf(key)] = key;
                else known.Remove(hashOf(key));
            }
            found.AddRange(stored);
        }
        return found.FindAll(key => _newByRow.GetValueOrDefault(key.RowHash, key) == key);
    }
}
