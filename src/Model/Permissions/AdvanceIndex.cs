using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>Answers an object's permission checks by lookups, if its capability object is <see cref="SimpleCapabilities">simple</see>.</summary>
/// <remarks>
/// Each <see cref="DeferredGrant"/> adds a ref-advance that is concurrent with the whole history, and the general rules visit all of those for each entry.
/// This index lists the ref-advances that first apply each grant and revoke. The verdicts are the same.
/// </remarks>
internal sealed class AdvanceIndex(ObjectAuthority authority, ReplicatedCapabilities caps)
{
    private readonly Dictionary<string, Holder> _holders = new(StringComparer.Ordinal);
    private readonly List<(int Entry, DagVersion Applied)> _attached = [];   // The ref-advances that are not on the create entry.
    private readonly List<int> _revoking = [];
    private readonly HashSet<int> _grantingOnly = [];
    private (DagVersion? Start, DagVersion? End, DagVersion Bound) _lastBound = (null, null, DagVersion.Empty);
    private (string? KeyId, string? Capability, Holder? Holder) _lastHolder;   // Consecutive entries mostly have the same author.
    private int _nextEntry;

    public ReplicatedCapabilities Capabilities => caps;

    /// <summary>The ref-advances that apply a revoke, in the order of the log. No other ref-advance changes whether an entry counts.</summary>
    public IReadOnlyList<int> Revoking => _revoking;

    /// <summary>True if a ref-advance on the create entry has arrived after other entries.</summary>
    public bool HasLateAdvance { get; private set; }

    /// <summary>Indexes the new entries. Returns false if the other members must not be used now.</summary>
    public bool TryCatchUp()
    {
        if (!caps.Simple.IsSimple) return false;
        while (_nextEntry > 0 && _nextEntry < Log.Count && !IsAdvance(_nextEntry)) _nextEntry++;
        if (_nextEntry == Log.Count) return true;
        var entries = _nextEntry == 0
            ? Log.EntriesBetween(DagVersion.Empty, Log.FrontierVersion, authority.AdvanceFilter)
            : Enumerable.Range(_nextEntry, Log.Count - _nextEntry);
        foreach (int entry in entries)
        {
            if (!TryAdd(entry)) return false;
            _nextEntry = entry + 1;
        }
        _nextEntry = Log.Count;
        return true;
    }

    /// <summary>Returns true if an identity holds a capability at a version of the protected object.</summary>
    public bool Holds(string keyId, string capability, DagVersion at) => Holds(keyId, capability, advance => Log.Includes(at, advance));

    /// <summary>Returns true if an identity holds a capability at an entry, judged from a version.</summary>
    public bool HoldsAt(int entry, string keyId, string capability, DagVersion from) =>
        Holds(keyId, capability, advance => Log.Precedes(advance, entry) || (Log.Includes(from, advance) && !Log.Precedes(entry, advance)));

    /// <summary>Returns the latest shared version that precedes all differing entries, except the ref-advances that only grant.</summary>
    public DagVersion BoundOf(DagVersion start, DagVersion end)
    {
        if (_lastBound.Start == start && _lastBound.End == end) return _lastBound.Bound;
        var bound = Log.Meet(start, end);
        if (bound.Tips.Length == 0) return bound;
        foreach (int entry in Log.EntriesBetween(start, end).Concat(Log.EntriesBetween(end, start)))
        {
            if (!_grantingOnly.Contains(entry)) bound = Log.SharedHistory(bound, entry);
        }
        _lastBound = (start, end, bound);
        return bound;
    }

    private DagLog Log => authority.Scope.Log;

    private bool Holds(string keyId, string capability, Predicate<int> applies)
    {
        var holder = _lastHolder.KeyId == keyId && _lastHolder.Capability == capability ? _lastHolder.Holder : null;
        if (holder is null)
        {
            if (caps.IsCreator(keyId)) return true;
            if (!_holders.TryGetValue(ReplicatedCapabilities.PairOf(keyId, capability), out holder)) return false;
            _lastHolder = (keyId, capability, holder);
        }
        return holder.Granting.Exists(applies) && !holder.Revoking.Exists(applies);
    }

    // Only a root object has this index, so its tags have no prefix.
    private bool IsAdvance(int entry) => Log.FindTag(entry, ObjectAuthority.RefVersionKey) is not null;

    // Returns false if the entry is a ref-advance whose version has not arrived.
    private bool TryAdd(int entry)
    {
        ContentHash[] named = [.. authority.Scope.TagsOf(entry, ObjectAuthority.RefVersionKey).Select(tag => tag.ValueAsHash!.Value)];
        if (named.Length == 0) return true;
        if (!caps.Scope.Log.TryVersion(Position.Of(named), out var applied)) return false;

        bool isOnCreate = Log.PrevOf(entry) is [0];
        int previous = isOnCreate ? -1 : _attached.FindLastIndex(earlier => Log.Precedes(earlier.Entry, entry));
        var appliedBefore = previous < 0 ? DagVersion.Empty : _attached[previous].Applied;
        if (isOnCreate) HasLateAdvance |= entry > 1;
        else _attached.Add((entry, applied));

        bool revokes = false;
        foreach (int operation in caps.Scope.Log.EntriesBetween(appliedBefore, applied))
        {
            if (caps.Simple.PairOf(operation) is not { } pair) continue;
            if (!_holders.TryGetValue(pair, out var holder)) _holders.Add(pair, holder = new([], []));
            bool isRevoke = caps.Index.OperationOf(operation).IsRevoke;
            (isRevoke ? holder.Revoking : holder.Granting).Add(entry);
            revokes |= isRevoke;
        }
        if (revokes) _revoking.Add(entry);
        else _grantingOnly.Add(entry);
        return true;
    }

    /// <summary>The ref-advances that first apply the grants and the revokes of one identity and capability.</summary>
    private sealed record Holder(List<int> Granting, List<int> Revoking);
}
