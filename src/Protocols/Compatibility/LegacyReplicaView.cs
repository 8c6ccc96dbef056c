using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols.Sync;

/// <summary>
/// View of a replica for peers that run earlier releases of this library.
/// It hides the entries that those peers cannot read, and all successors of those entries.
/// </summary>
/// <remarks>
/// Earlier releases reject entries with very many predecessors, and treat payloads hashed as RFC 8785 canonical JSON as forged.
/// Visible entries keep their indices. Most objects have no hidden entries, and then callers use the full replica.
/// </remarks>
/// <param name="inner">The full replica.</param>
/// <param name="hidesWide">Whether entries with more than <see cref="Limits.PrevEntryHashesMax"/> predecessors are hidden.</param>
internal sealed class LegacyReplicaView(ISyncReplica inner, bool hidesWide) : ISyncReplica
{
    private readonly List<int> _hidden = [];   // The indices of the hidden entries, in ascending order.
    private readonly HashSet<int> _tips = [];
    private Position? _frontier;
    private int _scannedCount, _frontierCount;

    /// <summary>The ascending indices of the hidden entries. Reading the property first scans any entries that were added to the replica.</summary>
    public List<int> Hidden
    {
        get
        {
            if (!hidesWide && inner.Respelled.Length == 0) return _hidden;   // Usually no entry can be hidden, and then the scan is skipped.
            for (int count = inner.Count; _scannedCount < count; _scannedCount++)
            {
                var prev = inner.PrevAt(_scannedCount);
                bool isHidden = (hidesWide && prev.Length > Limits.PrevEntryHashesMax) || inner.Respelled.BinarySearch(_scannedCount) >= 0;
                if (_hidden.Count > 0) foreach (int predecessor in prev) isHidden |= _hidden.BinarySearch(predecessor) >= 0;
                if (isHidden) _hidden.Add(_scannedCount);
            }
            return _hidden;
        }
    }

    /// <inheritdoc/>
    public ContentHash Id => inner.Id;

    /// <inheritdoc/>
    public int Count => inner.Count;

    /// <inheritdoc/>
    public Position Frontier
    {
        get
        {
            for (var hidden = Hidden; _frontierCount < _scannedCount; _frontierCount++)
            {
                if (hidden.BinarySearch(_frontierCount) >= 0) continue;
                foreach (int prev in inner.PrevAt(_frontierCount)) _tips.Remove(prev);
                _tips.Add(_frontierCount);
                _frontier = null;
            }
            return _frontier ??= Position.Of([.. _tips.Select(inner.HashAt)]);
        }
    }

    /// <inheritdoc/>
    public bool Contains(ContentHash entry) => TryIndex(entry, out _);

    /// <inheritdoc/>
    public bool TryIndex(ContentHash entry, out int index) => inner.TryIndex(entry, out index) && Hidden.BinarySearch(index) < 0;

    /// <inheritdoc/>
    public Header HeaderAt(int index) => inner.HeaderAt(index);

    /// <inheritdoc/>
    public bool TryGetHeader(ContentHash entry, [NotNullWhen(true)] out Header? header)
    {
        header = Contains(entry) && inner.TryGetHeader(entry, out var found) ? found : null;
        return header is not null;
    }

    /// <inheritdoc/>
    public bool TryReadPayload(ContentHash entry, out ReadOnlyMemory<byte> json)
    {
        json = default;
        return Contains(entry) && inner.TryReadPayload(entry, out json);
    }

    ContentHash ISyncReplica.HashAt(int index) => inner.HashAt(index);

    ReadOnlySpan<int> ISyncReplica.PrevAt(int index) => inner.PrevAt(index);

    bool ISyncReplica.TryReadPayloadAt(int index, out ReadOnlyMemory<byte> json) => inner.TryReadPayloadAt(index, out json);
}
