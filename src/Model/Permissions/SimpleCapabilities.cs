using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>Recognizes a simple capability object, such as that of an app's server. In it, no verdict depends on concurrent entries.</summary>
/// <remarks>
/// <para>An object is simple while all of these hold:</para>
/// <list type="bullet">
/// <item>Only creators grant and revoke, and nobody creates or deletes a capability.</item>
/// <item>Each grant precedes all revokes of its identity and capability.</item>
/// <item>No entry is concurrent with a revoke, except detached entries: an enrollment on the create entry, and a grant on such an enrollment.</item>
/// </list>
/// <para>An identity then holds a capability at exactly those versions that include a grant and no revoke. Source: docs/protocol/capabilities.md#rules.</para>
/// </remarks>
internal sealed class SimpleCapabilities(ReplicatedCapabilities caps)
{
    private readonly Dictionary<string, List<int>> _grants = new(StringComparer.Ordinal);
    private readonly HashSet<string> _revoked = new(StringComparer.Ordinal);
    private readonly List<int> _attachedHeads = [];   // The latest entries that are not detached.
    private bool _isSimple = caps is { Type.IsOurs: true, Scope: { Parent: null, IsLive: null, PartialData: null } };
    private int _nextEntry = 1, _lastRevoke;

    /// <summary>True if the whole log is simple.</summary>
    public bool IsSimple
    {
        get
        {
            while (_isSimple && _nextEntry < Log.Count) _isSimple = TryAdd(_nextEntry++);
            return _isSimple;
        }
    }

    /// <summary>Returns true for a grant whose only ancestors are an enrollment and the create entry.</summary>
    public bool IsDetachedGrant(int entry) => IsGrant(entry) && Log.PrevOf(entry) is [var previous] && IsDetachedEnrollment(previous);

    /// <summary>Returns the capability and grantee of a grant or revoke, and null for other entries.</summary>
    public string? PairOf(int entry) => caps.Scope.TagsOf(entry, CapabilityTags.Grants).Select(tag => tag.Value).FirstOrDefault();

    private DagLog Log => caps.Scope.Log;

    private bool IsGrant(int entry) => PairOf(entry) is not null && !caps.Index.OperationOf(entry).IsRevoke;

    private bool IsDetachedEnrollment(int entry) => Log.PrevOf(entry) is [0] && caps.Scope.TagsOf(entry, CapabilityTags.Ids).Any();

    private bool TryAdd(int entry)
    {
        if (caps.Scope.TagsOf(entry, CapabilityTags.Caps).Any()) return false;
        if (!IsDetachedEnrollment(entry) && !IsDetachedGrant(entry) && !TryAttach(entry)) return false;
        if (PairOf(entry) is not { } pair) return true;
        var operation = caps.Index.OperationOf(entry);
        if (!caps.IsCreator(operation.Author)) return false;
        return operation.IsRevoke ? TryAddRevoke(pair, entry) : TryAddGrant(pair, entry);
    }

    private bool TryAttach(int entry)
    {
        _attachedHeads.RemoveAll(head => Log.Precedes(head, entry));
        _attachedHeads.Add(entry);
        return _attachedHeads.Count <= AttachedHeadsMax && Log.Precedes(_lastRevoke, entry);
    }

    private bool TryAddGrant(string pair, int entry)
    {
        if (!_grants.TryGetValue(pair, out var grants)) _grants.Add(pair, grants = []);
        grants.Add(entry);
        return !_revoked.Contains(pair);
    }

    private bool TryAddRevoke(string pair, int entry)
    {
        _revoked.Add(pair);
        _lastRevoke = entry;
        // Later revokes descend from this one, so they follow these grants too.
        _grants.Remove(pair, out var grants);
        return _attachedHeads.Count == 1 && (grants ?? []).TrueForAll(grant => Log.Precedes(grant, entry));
    }

    private const int AttachedHeadsMax = 64;
}
