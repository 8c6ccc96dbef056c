using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Dag;

/// <summary>A version of an object, given by the hashes of its head entries. It stands for these entries and all their ancestors.</summary>
/// <remarks>
/// A position means the same on every replica. Its hashes are distinct and sorted by the ordinal order of their Base64 texts.
/// Source: docs/protocol/entries.md#versions.
/// </remarks>
[JsonConverter(typeof(PositionConverter))]
[CollectionBuilder(typeof(Position), nameof(Of))]
public sealed class Position : IReadOnlyList<ContentHash>, IEquatable<Position>
{
    private readonly ContentHash[] _hashes;

    private Position(ContentHash[] sorted) => _hashes = sorted;

    /// <summary>Same as <see cref="Of"/>. Newtonsoft.Json, the default serializer of Akka.NET, needs a public constructor to read a list.</summary>
    [OverloadResolutionPriority(-1)]
    public Position(IList<ContentHash> hashes) => _hashes = Of([.. hashes])._hashes;

    /// <summary>The empty set of heads, which stands for the version before any entry.</summary>
    public static readonly Position Empty = new([]);

    /// <summary>Creates a position from hashes in any order. Duplicates are removed.</summary>
    public static Position Of(params ReadOnlySpan<ContentHash> hashes)
    {
        if (hashes.Length == 0) return Empty;
        var sorted = hashes.ToArray();
        if (IsAscending(sorted)) return new(sorted);   // Skip sorting if possible. Hashes that come from peers are already sorted.
        Array.Sort(sorted);
        int distinct = 1;
        for (int i = 1; i < sorted.Length; i++)
        {
            if (sorted[i] != sorted[distinct - 1]) sorted[distinct++] = sorted[i];
        }
        return new(distinct == sorted.Length ? sorted : sorted[..distinct]);
    }

    /// <summary>Returns the symmetric difference: each given hash is removed if the position has it, and added otherwise.</summary>
    /// <remarks>Unchanged hashes are copied in ranges and are not sorted again.</remarks>
    /// <param name="changes">Distinct hashes, in any order.</param>
    internal Position SymmetricDifference(IEnumerable<ContentHash> changes)
    {
        ContentHash[] sorted = [.. changes];
        Array.Sort(sorted);
        int count = Count, from = 0, to = 0;
        foreach (var hash in sorted) count += Contains(hash) ? -1 : 1;
        var all = new ContentHash[count];
        foreach (var hash in sorted)
        {
            int at = Array.BinarySearch(_hashes, from, Count - from, hash), end = at < 0 ? ~at : at;
            _hashes.AsSpan(from..end).CopyTo(all.AsSpan(to));
            to += end - from;
            from = at < 0 ? end : end + 1;
            if (at < 0) all[to++] = hash;
        }
        _hashes.AsSpan(from).CopyTo(all.AsSpan(to));
        return all.Length == 0 ? Empty : new(all);
    }

    /// <summary>
    /// Parses the wire format of a position, which is a map from each hash to the empty string. Returns false and the reason if it is invalid.
    /// </summary>
    /// <remarks>Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>. Source: docs/protocol/entries.md#headers.</remarks>
    public static bool TryRead(Literal? literal, int countMax, [NotNullWhen(true)] out Position? position, out Reject why)
    {
        position = null;
        why = default;
        if (literal is not Literal.Map map) { why = new(RejectCode.Malformed, "a set of hashes must be a map"); return false; }
        if (map.Count > countMax) { why = new(RejectCode.OverLimit, $"a set of {map.Count} hashes, at most {countMax} allowed"); return false; }
        var hashes = new ContentHash[map.Count];
        for (int i = 0; i < hashes.Length; i++)
        {
            var (key, value) = map.Entries[i];
            if (value is not Literal.String { Value: "" } || !ContentHash.TryParse(key, out hashes[i]))
                return Reject.Refuse(RejectCode.Malformed, "a set of hashes maps each hash to the empty string", out why);
        }
        position = new(hashes);   // No sorting is needed, because the hashes are the keys of a JSON map, which are already distinct and sorted.
        return true;
    }

    /// <summary>Returns the wire format of the position: a map from each hash to the empty string.</summary>
    public Literal.Map ToLiteral()
    {
        var pairs = new KeyValuePair<string, Literal>[_hashes.Length];
        for (int i = 0; i < pairs.Length; i++) pairs[i] = new(_hashes[i].ToString(), EmptyText);
        return Literal.Map.FromPairs(pairs);
    }

    /// <summary>The hashes in ordinal order.</summary>
    public ReadOnlySpan<ContentHash> Hashes => _hashes;

    /// <inheritdoc/>
    public int Count => _hashes.Length;

    /// <inheritdoc/>
    public ContentHash this[int index] => _hashes[index];

    /// <summary>Returns true if the hash is one of the position's heads. Their ancestors are not searched.</summary>
    public bool Contains(ContentHash hash) => Array.BinarySearch(_hashes, hash) >= 0;

    /// <inheritdoc/>
    public bool Equals(Position? other) => other is not null && _hashes.AsSpan().SequenceEqual(other._hashes);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Position);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var hash = new HashCode();
        foreach (var h in _hashes) hash.Add(h);
        return hash.ToHashCode();
    }

    /// <summary>Returns the abbreviated hashes, for log messages.</summary>
    public override string ToString() => "{" + string.Join(", ", _hashes.Select(h => h.Short)) + "}";

    /// <inheritdoc/>
    public IEnumerator<ContentHash> GetEnumerator() => ((IEnumerable<ContentHash>)_hashes).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static bool IsAscending(ReadOnlySpan<ContentHash> hashes)
    {
        for (int i = 1; i < hashes.Length; i++) if (hashes[i - 1] >= hashes[i]) return false;
        return true;
    }

    private static readonly Literal EmptyText = new Literal.String("");
}
