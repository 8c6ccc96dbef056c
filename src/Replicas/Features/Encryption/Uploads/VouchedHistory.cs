namespace Hhs.Replicas;

/// <summary>Finds the skipped entries that a trusted key has built on, so that they are taken when they arrive again.</summary>
/// <remarks>
/// Entries arrive oldest first, so the predecessors of each skipped entry are noted until a successor vouches for it.
/// A full table starts afresh. A longer history then takes several downloads, each of which reaches further back.
/// </remarks>
internal sealed class VouchedHistory(DagLog log)
{
    private readonly Dictionary<ContentHash, Position> _predecessors = [];
    private readonly Dictionary<ContentHash, string> _vouchers = [];
    private int _predecessorCount;

    /// <summary>Notes an entry that nobody has vouched for.</summary>
    public void AddSkipped(Header header)
    {
        if (_predecessorCount >= HashesMax)
        {
            _predecessors.Clear();
            _predecessorCount = 0;
        }
        if (_predecessors.TryAdd(header.Hash, header.PrevEntryHashes)) _predecessorCount += header.PrevEntryHashes.Count;
    }

    /// <summary>Records that the key vouches for the entries, and for their history as far as it is known.</summary>
    public void Vouch(Position entries, string key)
    {
        var walk = new Stack<ContentHash>(entries);
        while (walk.TryPop(out var entry))
        {
            if (log.Contains(entry)) continue;
            if (_vouchers.Count == VouchedMax) _vouchers.Clear();
            _vouchers[entry] = key;
            if (!_predecessors.Remove(entry, out var predecessors)) continue;
            _predecessorCount -= predecessors.Count;
            foreach (var predecessor in predecessors) walk.Push(predecessor);
        }
    }

    /// <summary>Returns the key id that has vouched for an entry, or null.</summary>
    public string? VoucherOf(ContentHash entry) => _vouchers.GetValueOrDefault(entry);

    /// <summary>Forgets an entry that has been validated.</summary>
    public void Remove(ContentHash entry) => _vouchers.Remove(entry);

    /// <summary>The number of predecessors that are noted at a time.</summary>
    public const int HashesMax = 32_768;

    private const int VouchedMax = 4 * HashesMax;
}
