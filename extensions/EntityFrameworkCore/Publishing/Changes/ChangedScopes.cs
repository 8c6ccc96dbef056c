using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>The scopes that some saves affect, each with its changed rows. It is not thread-safe.</summary>
internal sealed class ChangedScopes
{
    private readonly Dictionary<string, ChangedRows> _byScope = [];

    public IReadOnlyCollection<string> Scopes => _byScope.Keys;

    /// <summary>Returns the rows of a scope, which then counts as affected.</summary>
    public ChangedRows this[string scope] => _byScope.TryGetValue(scope, out var rows) ? rows : _byScope[scope] = new();

    public void Add(ChangedScopes other)
    {
        foreach (var (scope, rows) in other._byScope) this[scope].Add(rows);
    }

    /// <summary>Adds the keys that the rows have now. Once a row is deleted, a new row can take its id, and the id then leads to another key.</summary>
    public async Task AddKeysAsync(KeyStore store, DbContext db, CancellationToken cancel)
    {
        var ids = _byScope.Values.SelectMany(rows => rows.Ids).Where(row => row.Table.CanIdReturn);
        var keys = await store.KeysOfAsync(db, ids, cancel).ConfigureAwait(false);
        foreach (var rows in _byScope.Values) rows.AddKeys(rows.Ids.Select(keys.GetValueOrDefault).OfType<string>());
    }
}
