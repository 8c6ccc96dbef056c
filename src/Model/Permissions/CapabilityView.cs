namespace Hhs.Model.Types.Capabilities;

/// <summary>
/// A read-only view of a capability object at one version.
/// It also takes into account the concurrent revokes and deletions that a given later version contains.
/// </summary>
/// <remarks>Source: docs/protocol/capabilities.md#rules.</remarks>
public sealed class CapabilityView
{
    private readonly ReplicatedCapabilities _caps;
    private readonly ICapabilityJudge _judge;
    private readonly DagVersion _at;

    internal CapabilityView(ReplicatedCapabilities caps, ICapabilityJudge judge, DagVersion at) => (_caps, _judge, _at) = (caps, judge, at);

    /// <summary>Returns true if the key id belongs to a creator or to an enrolled identity.</summary>
    internal bool IsIdentity(string keyId) =>
        _caps.IsCreator(keyId) || _caps.Scope.Log.Cover(_at, TagFilter.Of(_caps.Scope.Tag(CapabilityTags.Ids, keyId)), _caps.Scope.IsLive).Count > 0;

    /// <summary>Returns true if the capability exists.</summary>
    public bool Exists(string capName) => SurvivingOrigins(capName).Count > 0;

    /// <summary>Returns the entries that created the capability and that no deletion has cancelled, in ordinal order.</summary>
    internal IReadOnlyList<ContentHash> SurvivingOrigins(string capName) => _judge.RuleOf(capName, _at).Origins;

    /// <summary>
    /// Returns the capabilities whose holders may grant and revoke the given capability. The name <c>creator</c> means the creators, who always may.
    /// </summary>
    internal IReadOnlyList<string> ManagedBy(string capName) => _judge.RuleOf(capName, _at).Managers;

    /// <summary>Returns true if the identity holds the capability. Creators hold every capability, even one that does not exist.</summary>
    internal bool HasCapability(string keyId, string capName) => _judge.Has(keyId, capName, _at);

    /// <summary>Returns the names of the existing capabilities, in ordinal order.</summary>
    public IReadOnlyList<string> Capabilities() =>
        _caps.Scope.TagsWithKey(CapabilityTags.Creates).Select(tag => tag.Value).Where(Exists).Order(StringComparer.Ordinal).ToArray();

    /// <summary>Returns the key ids that hold the capability through a grant, in ordinal order. Creators also hold it, but are not listed.</summary>
    internal IReadOnlyList<string> Holders(string capName) =>
        _caps.Index.GranteesOf(capName).Where(grantee => !_caps.IsCreator(grantee) && HasCapability(grantee, capName)).Order(StringComparer.Ordinal).ToArray();

    /// <summary>Returns the key ids of the enrolled identities, in ordinal order. A creator is listed only if it was also enrolled.</summary>
    public IReadOnlyList<string> Identities() =>
        _caps.Scope.TagsWithKey(CapabilityTags.Ids).Select(tag => tag.Value).Where(IsIdentity).Order(StringComparer.Ordinal).ToArray();
}
