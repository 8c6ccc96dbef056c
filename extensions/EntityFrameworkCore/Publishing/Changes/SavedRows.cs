using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>The primary keys of saved rows, with the lookups that find their scopes. It is not thread-safe.</summary>
internal sealed class SavedRows
{
    private readonly Dictionary<(ScopeLookup Lookup, bool IsWhole), List<object?[]>> _keys = [];
    private int _keyCount;

    /// <summary>The scopes that are already known to be affected.</summary>
    public ChangedScopes Known { get; } = new();

    /// <summary>True if other scopes may be affected, too.</summary>
    public bool NeedsPass { get; set; }

    /// <summary>True if unknown rows have changed together with these. They are probably in the same scopes, which are then compared whole.</summary>
    public bool HasUnknownRows { get; set; }

    public bool IsEmpty => _keyCount == 0 && Known.Scopes.Count == 0 && !NeedsPass;

    /// <summary>Adds a row. <paramref name="isWhole"/> is true if its change can also affect rows that the lookup does not return.</summary>
    public void Add(ScopeLookup lookup, bool isWhole, object?[] key)
    {
        if (_keyCount == KeysMax)
        {
            NeedsPass = true;
            return;
        }
        if (!_keys.TryGetValue((lookup, isWhole), out var keys)) _keys[(lookup, isWhole)] = keys = [];
        keys.Add(key);
        _keyCount++;
    }

    public void Add(SavedRows other)
    {
        NeedsPass |= other.NeedsPass;
        HasUnknownRows |= other.HasUnknownRows;
        Known.Add(other.Known);
        foreach (var ((lookup, isWhole), keys) in other._keys) keys.ForEach(key => Add(lookup, isWhole, key));
    }

    /// <summary>Returns the known scopes, and those that the rows affect in the database's present state.</summary>
    public async Task<ChangedScopes> FindScopesAsync(DbContext db, CancellationToken cancel)
    {
        var found = new ChangedScopes();
        found.Add(Known);
        foreach (var ((lookup, isWhole), keys) in _keys)
        {
            if (!isWhole && await lookup.TryFindRowsAsync(db, keys, found, cancel).ConfigureAwait(false)) continue;
            foreach (string scope in await lookup.FindScopesAsync(db, keys, cancel).ConfigureAwait(false)) found[scope].MakeWhole();
        }
        foreach (string scope in HasUnknownRows ? found.Scopes : []) found[scope].MakeWhole();
        return found;
    }

    /// <summary>The most keys. Beyond that, a pass over all open scopes is used instead.</summary>
    public const int KeysMax = 2000;
}
