namespace Hhs.Model;

/// <summary>A grant or revoke, decoded for use by views.</summary>
/// <param name="IsRevoke">True for a revoke, false for a grant.</param>
/// <param name="Author">The key id of the author.</param>
/// <param name="Cap">The capability's name.</param>
/// <param name="Origins">The entries that created the capability, as the operation names them. Empty for a revoke in the TypeScript version's type.</param>
internal sealed record CapabilityOperation(bool IsRevoke, string Author, string Cap, ContentHash[] Origins);

/// <summary>An index of grants and revokes by entry, and of the revokes of each pair of identity and capability. It is built from the log's tags.</summary>
/// <remarks>
/// Views read these entries repeatedly, so each is decoded once. Every query first indexes the new entries.
/// Revokes are sorted in ordinal hash order, the order in which views check them. So every replica does the same work for a query, and hits the same limits.
/// </remarks>
internal sealed class CapabilityIndex(ObjectScope scope)
{
    private readonly Dictionary<int, CapabilityOperation> _operations = [];
    private readonly Dictionary<string, List<int>> _revokes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _identityEntries = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HashSet<string>> _grantees = new(StringComparer.Ordinal);
    private int _nextEntry;

    /// <summary>Returns the grant or revoke with the given entry number.</summary>
    public CapabilityOperation OperationOf(int entry)
    {
        CatchUp();
        return _operations[entry];
    }

    /// <summary>Returns all revokes of a pair of capability and grantee, in ordinal hash order.</summary>
    public IReadOnlyList<int> RevokesOf(string pair)
    {
        CatchUp();
        return _revokes.TryGetValue(pair, out var revokes) ? revokes : [];
    }

    /// <summary>Finds an entry that adds the identity. Returns false if the log has none.</summary>
    public bool TryGetIdentity(string keyId, out int entry)
    {
        CatchUp();
        return _identityEntries.TryGetValue(keyId, out entry);
    }

    /// <summary>Returns every grantee that the capability was ever granted to or revoked from.</summary>
    public IReadOnlyCollection<string> GranteesOf(string capName)
    {
        CatchUp();
        return _grantees.TryGetValue(capName, out var grantees) ? grantees : [];
    }

    private void CatchUp()
    {
        for (; _nextEntry < scope.Log.Count; _nextEntry++) IndexEntry(_nextEntry);
    }

    private void IndexEntry(int entry)
    {
        string? pair = null, author = null, cap = null;
        bool isBarrier = false;
        List<ContentHash>? origins = null;
        foreach (var tag in scope.Log.TagsOf(entry))
        {
            switch (tag.Key)
            {
                case CapabilityTags.Grants: pair = tag.Value; break;
                case CapabilityTags.Author: author = tag.Value; break;
                case CapabilityTags.GrantedCap: cap = tag.Value; break;
                case CapabilityTags.Barrier: isBarrier = true; break;
                case CapabilityTags.Ids: _identityEntries.TryAdd(tag.Value, entry); break;
                case CapabilityTags.Origin when tag.ValueAsHash is { } origin: (origins ??= []).Add(origin); break;
            }
        }
        if (pair is null) return;
        _operations.Add(entry, new(isBarrier, author!, cap!, origins?.ToArray() ?? []));
        if (!_grantees.TryGetValue(cap!, out var grantees)) _grantees.Add(cap!, grantees = new(StringComparer.Ordinal));
        grantees.Add(pair[(cap!.Length + 1)..]);
        if (!isBarrier) return;
        if (!_revokes.TryGetValue(pair, out var revokes)) _revokes.Add(pair, revokes = []);
        var byHash = Comparer<int>.Create((one, other) => scope.Log.HashOf(one).CompareTo(scope.Log.HashOf(other)));
        revokes.Insert(~revokes.BinarySearch(entry, byHash), entry);
    }
}
