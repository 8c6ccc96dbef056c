using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds the differences in the changed part of a scope. It writes nothing, and serves one attempt of a comparison.</summary>
/// <remarks>
/// A part must be safe to publish by itself. So it grows by the parents that the map lacks, and by the other rows of devices' transactions.
/// It becomes the whole scope if a difference can affect rows that nobody has named: a parent leaves, or an id returns.
/// </remarks>
/// <param name="family">The family.</param>
/// <param name="db">The comparison's context.</param>
/// <param name="changed">The part, which this class extends.</param>
/// <param name="transactions">Finds the rows of the transactions that the map may lack.</param>
/// <param name="cancel">Cancels the reading.</param>
internal sealed class PartReader(RowFamily family, DbContext db, ChangedRows changed, RecentTransactions transactions, CancellationToken cancel)
{
    private readonly HashSet<string> _resolvedKeys = [];

    /// <summary>True if a difference may belong to a transaction that the map lacks.</summary>
    public bool HasTransactions { get; private set; }

    /// <summary>Gives the update its differences, and returns the rows. Returns null if the whole scope must be compared instead.</summary>
    public async Task<ScopeRows?> FindDifferencesAsync(MapUpdate update, Func<Task<ScopeRows>> readRows)
    {
        _resolvedKeys.UnionWith((await family.Keys.KeysOfAsync(db, changed.Ids, cancel).ConfigureAwait(false)).Values);
        changed.AddKeys(_resolvedKeys);
        for (int round = 0; round < RoundsMax && !changed.IsWhole; round++)
        {
            await update.ReadItemsAsync(changed.Keys, cancel).ConfigureAwait(false);
            // A map without a marker was never filled.
            if (update.MapVersion == 0 || !await TryAddIdsAsync(update).ConfigureAwait(false)) return null;
            var rows = await readRows().ConfigureAwait(false);
            var keys = await family.Keys.FindAsync(db, rows.Rows.SelectMany(RowItems.RowsNamedBy), cancel).ConfigureAwait(false);
            if (keys.Marks.Count > 0) return null;
            await update.FindDifferencesAsync(db, rows, keys, cancel).ConfigureAwait(false);
            if (update.Removed.Any(item => IsParent(family.TableOf(item.Key)))) return null;

            var missing = await FindMissingKeysAsync(update).ConfigureAwait(false);
            if (missing.Count == 0) return rows;
            changed.AddKeys(missing);
        }
        return null;
    }

    // This follows the reading of the map, because the tables have a new row's key before the map has its item.
    private async Task<bool> TryAddIdsAsync(MapUpdate update)
    {
        List<string> deviceKeys = [];
        foreach (string key in changed.Keys.Where(_resolvedKeys.Add).ToList())
        {
            if (family.TableOf(key) is not { } table) continue;
            if (ItemKeys.IsDeviceKey(table, key)) deviceKeys.Add(key);
            else if (ItemKeys.IdIn(table, key) is { } spelled) changed.AddId(table, spelled);
            else if (update.ShownIdOf(key) is { } shown && ItemKeys.Of(table, shown) == key) changed.AddId(table, shown);
            else return false;
        }
        foreach (var row in await family.Keys.FindMappedAsync(db, deviceKeys, cancel).ConfigureAwait(false)) changed.AddId(family.TableOf(row.Key)!, row.Id);
        return !changed.IsWhole;
    }

    // A difference has a key outside the part if its row has just got another key.
    private async Task<List<string>> FindMissingKeysAsync(MapUpdate update)
    {
        var together = await transactions.FindKeysAsync(db, update.DifferingKeys, cancel).ConfigureAwait(false);
        HasTransactions = together.Count > 0;
        var parents = await update.FindAbsentAsync(update.NewParents.Except(changed.Keys), cancel).ConfigureAwait(false);
        return [.. update.DifferingKeys.Concat(together).Concat(parents).Except(changed.Keys)];
    }

    private bool IsParent(RowTable? table) => table is not null && family.Tables.SelectMany(child => child.Columns).Any(column => column.Target == table);

    // Each round follows one level of parents or transactions.
    private const int RoundsMax = 4;
}
