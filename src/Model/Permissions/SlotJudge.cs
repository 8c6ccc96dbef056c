using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>
/// Decides which identity holds which capability, by the rules of the TypeScript implementation since autumn 2026.
/// Under those rules each capability and each grant is a slot: a switch that its latest operations turn on or off.
/// </summary>
/// <remarks>Source: docs/protocol/capabilities.md#capabilities-as-slots.</remarks>
internal sealed class SlotJudge : ICapabilityJudge
{
    private readonly ReplicatedCapabilities _caps;
    private readonly SlotVerdicts _verdicts;
    private readonly Dictionary<(string Cap, int Entry), CapabilityRule> _rules = [];
    private readonly Dictionary<(string Who, string Cap, int Entry), bool> _answers = [];

    public SlotJudge(ReplicatedCapabilities caps, DagVersion from)
    {
        (_caps, From) = (caps, from);
        _verdicts = new(caps, from, (cap, at) => RuleOf(cap, at).Origins.Count > 0);
    }

    /// <inheritdoc/>
    public DagVersion From { get; }

    /// <inheritdoc/>
    public bool Has(string keyId, string cap, DagVersion at)
    {
        if (_caps.IsCreator(keyId)) return true;
        if (at.Tips.Length != 1) return Find();
        // Cache the answer, because many entries of a protected object refer to the same version of the capability object.
        var key = (keyId, cap, at.Tips[0]);
        return _answers.TryGetValue(key, out bool known) ? known : _answers[key] = Find();

        bool Find() => RuleOf(cap, at).Origins.Count > 0 && HasGrant(ReplicatedCapabilities.PairOf(keyId, cap), at);
    }

    // Returns true if the identity in `pair` has a grant of the pair's capability at a version.
    // The pair's latest operations must all be grants, and no revoke may be concurrent with the version. Ignored operations do not count.
    private bool HasGrant(string pair, DagVersion at)
    {
        var operations = TagFilter.Of(_caps.Scope.Tag(CapabilityTags.Grants, pair));
        var latest = _caps.Scope.Log.Cover(at, operations, _verdicts.IsLive);
        if (latest.Count == 0 || latest.Any(entry => _caps.Index.OperationOf(entry).IsRevoke)) return false;
        return _caps.Scope.ConcurrentCover(From, at, operations.With(_caps.Scope.Tag(CapabilityTags.Barrier, "t")), _verdicts.IsLive).Count == 0;
    }

    /// <inheritdoc/>
    public CapabilityRule RuleOf(string cap, DagVersion at)
    {
        if (at.Tips.Length != 1) return RuleOf(_caps, cap, at, From);
        var key = (cap, at.Tips[0]);
        if (!_rules.TryGetValue(key, out var rule)) _rules.Add(key, rule = RuleOf(_caps, cap, at, From));
        return rule;
    }

    /// <inheritdoc/>
    public IReadOnlyCollection<string> RevisedSince(DagVersion before) => SlotRevisions.PairsBetween(_caps, before, From);

    /// <inheritdoc/>
    public DagVersion BoundOf(DagVersion before) => SlotRevisions.BoundOf(_caps, (SlotJudge)_caps.JudgeFrom(before), this);

    /// <summary>Returns true if the grant or revoke with the given entry number takes effect, because its author had the right to write it.</summary>
    public bool IsLive(int entry) => _verdicts.IsLive(entry);

    /// <summary>
    /// Returns a capability's definition at a version.
    /// The definition is empty if one of the capability's latest operations is a deletion, or if a deletion is concurrent with the version.
    /// </summary>
    /// <remarks>The authors' rights need no check here, because only creators create and delete capabilities, and creators never lose their rights.</remarks>
    public static CapabilityRule RuleOf(ReplicatedCapabilities caps, string cap, DagVersion at, DagVersion from)
    {
        var log = caps.Scope.Log;
        var named = TagFilter.Of(caps.Scope.Tag(CapabilityTags.Caps, cap));
        var latest = log.Cover(at, named, caps.Scope.IsLive);
        var created = caps.Scope.Tag(CapabilityTags.Creates, cap);
        if (latest.Count == 0 || latest.Any(entry => !log.TagsOf(entry).Contains(created))) return Off;
        if (caps.Scope.ConcurrentCover(from, at, named.With(caps.Scope.Tag(CapabilityTags.Barrier, "t")), caps.Scope.IsLive).Count > 0) return Off;
        // If several concurrent entries created the capability, the one with the greatest hash determines its managers.
        // `latest` is sorted by hash, so that entry is last.
        return new([.. latest.Select(log.HashOf)], CapabilityRule.ManagersOf(caps, cap, latest[^1]));
    }

    private static readonly CapabilityRule Off = new([], []);
}
