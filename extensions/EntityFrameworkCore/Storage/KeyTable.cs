using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Reads and replaces rows of <see cref="HhsKey"/> through one context. A call takes at most <see cref="TableQueries.BatchSize"/> hashes.</summary>
internal class KeyTable(DbContext db)
{
    public virtual Task<List<HhsKey>> FindByKeyAsync(IReadOnlyList<Guid> keyHashes, CancellationToken cancel) => ReadAsync(KeyHash, keyHashes, cancel);

    public virtual Task<List<HhsKey>> FindByRowAsync(IReadOnlyList<Guid> rowHashes, CancellationToken cancel) => ReadAsync(RowHash, rowHashes, cancel);

    /// <summary>Deletes the former key of a row's id, and adds the new one to the context. Call it in a transaction.</summary>
    public virtual Task ReplaceAsync(HhsKey key, CancellationToken cancel) => ReplaceAllAsync([key], cancel);

    protected async Task ReplaceAllAsync(IReadOnlyCollection<HhsKey> keys, CancellationToken cancel)
    {
        await db.Set<HhsKey>().WhereIn(RowHash, keys.Select(key => key.RowHash)).ExecuteDeleteAsync(cancel).ConfigureAwait(false);
        db.AddRange(keys);
    }

    private Task<List<HhsKey>> ReadAsync(Expression<Func<HhsKey, Guid>> column, IReadOnlyList<Guid> hashes, CancellationToken cancel) =>
        db.Set<HhsKey>().AsNoTracking().WhereIn(column, hashes).ToListAsync(cancel);

    private static readonly Expression<Func<HhsKey, Guid>> KeyHash = key => key.Id, RowHash = key => key.RowHash;
}
