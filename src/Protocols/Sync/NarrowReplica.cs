using System.Diagnostics.CodeAnalysis;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Protocols.Sync;

/// <summary>View of a replica for peers of earlier releases. It hides the entries that they cannot read, and all successors of those entries.</summary>
/// <remarks>
/// Earlier releases reject entries with very many predecessors, and treat payloads hashed in the spelling of RFC 8785 as forged.
/// Visible entries keep their indices. Most objects have no hidden entries, and then callers use the full replica.
/// </remarks>
/// <param name="whole">The full replica.</param>
/// <param name="hidesWide">Whether entries with more than <see cref="Limits.PrevEntryHashesMax"/> predecessors are hidden.</param>
internal sealed class NarrowReplica(ISyncReplica whole, bool hidesWide) : ISyncReplica
{
    private readonly List<int> _hidden = [];   // The indices are in ascending order.
    private readonly HashSet<int> _tips = [];
    private Position? _frontier;
    private int _looked, _joined;

    /// <summary>The ascending indices of the hidden entries. Reading the property first scans any entries that were added to the replica.</summary>
    public List<int> Hidden
    {
        get
        {
            if (!hidesWide && whole.Respelled.Length == 0) return _hidden;   // In the common case, no scan is needed.
            for (int count = whole.Count; _looked < count; _looked++)
            {
                var prev = whole.PrevAt(_looked);
                bool isHidden = (hidesWide && prev.Length > Limits.PrevEntryHashesMax) || whole.Respelled.BinarySearch(_looked) >= 0;
                if (_hidden.Count > 0) foreach (int below in prev) isHidden |= _hidden.BinarySearch(below) >= 0;
                if (isHidden) _hidden.Add(_looked);
            }
            return _hidden;
        }
    }

    /// <inheritdoc/>
    public ContentHash Id => whole.Id;

    /// <inheritdoc/>
    public int Count => whole.Count;

    /// <inheritdoc/>
    public Position Frontier
    {
        get
        {
            for (var hidden = Hidden; _joined < _looked; _joined++)
            {
                if (hidden.BinarySearch(_joined) >= 0) continue;
                foreach (int prev in whole.PrevAt(_joined)) _tips.Remove(prev);
                _tips.Add(_joined);
                _frontier = null;
            }
            return _frontier ??= Position.Of([.. _tips.Select(whole.HashAt)]);
        }
    }

    /// <inheritdoc/>
    public bool Contains(ContentHash entry) => TryIndex(entry, out _);

    /// <inheritdoc/>
    public bool TryIndex(ContentHash entry, out int index) => whole.TryIndex(entry, out index) && Hidden.BinarySearch(index) < 0;

    /// <inheritdoc/>
    public Header HeaderAt(int index) => whole.HeaderAt(index);

    /// <inheritdoc/>
    public bool TryGetHeader(ContentHash entry, [NotNullWhen(true)] out Header? header)
    {
        header = Contains(entry) && whole.TryGetHeader(entry, out var found) ? found : null;
        return header is not null;
    }

    /// <inheritdoc/>
    public bool TryReadPayload(ContentHash entry, out ReadOnlyMemory<byte> json)
    {
        json = default;
        return Contains(entry) && whole.TryReadPayload(entry, out json);
    }

    ContentHash ISyncReplica.HashAt(int index) => whole.HashAt(index);

    ReadOnlySpan<int> ISyncReplica.PrevAt(int index) => whole.PrevAt(index);

    bool ISyncReplica.TryReadPayloadAt(int index, out ReadOnlyMemory<byte> json) => whole.TryReadPayloadAt(index, out json);
}
