using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>The primary keys of saved rows, with the lookups that find their scopes. It is not thread-safe.</summary>
internal sealed class SavedRows
{
    private readonly Dictionary<ScopeLookup, List<object?[]>> _keys = [];
    private int _keyCount;

    /// <summary>The scopes that are already known to be affected.</summary>
    public HashSet<string> Scopes { get; } = [];

    /// <summary>True if other scopes may be affected, too.</summary>
    public bool NeedsPass { get; set; }

    public bool IsEmpty => _keyCount == 0 && Scopes.Count == 0 && !NeedsPass;

    public void Add(ScopeLookup lookup, object?[] key)
    {
        if (_keyCount == KeysMax)
        {
            NeedsPass = true;
            return;
        }
        if (!_keys.TryGetValue(lookup, out var keys)) _keys[lookup] = keys = [];
        keys.Add(key);
        _keyCount++;
    }

    public void Add(SavedRows other)
    {
        NeedsPass |= other.NeedsPass;
        Scopes.UnionWith(other.Scopes);
        foreach (var (lookup, keys) in other._keys) keys.ForEach(key => Add(lookup, key));
    }

    /// <summary>Returns the known scopes, and those that the rows affect in the database's present state.</summary>
    public async Task<HashSet<string>> FindScopesAsync(DbContext db, CancellationToken cancel)
    {
        HashSet<string> scopes = [.. Scopes];
        foreach (var (lookup, keys) in _keys) scopes.UnionWith(await lookup.FindAsync(db, keys, cancel).ConfigureAwait(false));
        return scopes;
    }

    /// <summary>The most keys. Beyond that, a pass over all open scopes is used instead.</summary>
    public const int KeysMax = 2000;
}
