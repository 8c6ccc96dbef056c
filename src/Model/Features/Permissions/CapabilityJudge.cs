namespace Hhs.Model.Types.Capabilities;

/// <summary>Decides which identity holds which capability, by the rules of the native type and of the TypeScript version at commit d3c0937.</summary>
/// <remarks>
/// <para>A grant counts if its author held a managing capability when writing it, which in turn depends on other grants and revokes.
/// The specification walks these dependencies as a tree, and tracks the pairs of identity and capability on the current path.
/// A query about a pair that is already on the path is answered with no ("cycle denial").</para>
/// <para>A literal walk takes exponential time, so each answer is cached with its dependencies: the pairs on the path that cut it
/// (<see cref="CachedAnswer.CutBy"/>),
/// and the pairs that it visited (<see cref="CachedAnswer.Within"/>). If the current path has all of the former and none of the latter, the literal walk would
/// give the same answer, so the cached answer is reused. Without cycles, every entry is judged once.</para>
/// <para>With cycles, there can be one answer for each way to enter them.
/// So a query is answered with no if it cuts cycles at more than <see cref="CutPairsMax"/> pairs,
/// or follows a delegation deeper than <see cref="DepthMax"/>. Both limits refer to the literal tree, with candidates in ordinal hash order.
/// They depend neither on the cache nor on the order of arrival, so replicas agree. Source: docs/protocol/capabilities.md#rules.</para>
/// </remarks>
internal sealed class CapabilityJudge(ReplicatedCapabilities caps, DagVersion from) : ICapabilityJudge
{
    private readonly DagLog _log = caps.Scope.Log;
    private readonly Dictionary<(string Who, string Cap), int> _pairs = [];
    private readonly Dictionary<(int Pair, int Entry), List<CachedAnswer>> _answers = [];
    private readonly Dictionary<(string Cap, int Entry), CapabilityRule> _rules = [];
    private readonly HashSet<int> _visiting = [];
    private bool _isExceeded;

    /// <summary>The version from which capabilities are judged.</summary>
    public DagVersion From { get; } = from;

    /// <summary>Returns true if the identity holds the capability at a version.</summary>
    public bool Has(string keyId, string cap, DagVersion at)
    {
        _isExceeded = false;
        return Judge(keyId, cap, at, new Frame()) && !_isExceeded;
    }

    /// <summary>Returns the surviving origins and the managers of a capability at a version.</summary>
    public CapabilityRule RuleOf(string cap, DagVersion at)
    {
        if (at.Tips.Length != 1) return CapabilityRule.Of(caps, cap, at, From);
        var key = (cap, at.Tips[0]);
        if (!_rules.TryGetValue(key, out var rule)) _rules.Add(key, rule = CapabilityRule.Of(caps, cap, at, From));
        return rule;
    }

    /// <inheritdoc/>
    /// <remarks>Returns all pairs above the revision bound, because finding the pairs that really differ would cost as much as comparing them all.</remarks>
    public IReadOnlyCollection<string> RevisedSince(DagVersion before) =>
        [.. _log.EntriesBetween(BoundOf(before), before, TagFilter.OfKeys(caps.Scope.Tag(CapabilityTags.Grants, "").Key))
            .SelectMany(entry => caps.Scope.TagsOf(entry, CapabilityTags.Grants)).Select(tag => tag.Value).Distinct()];

    /// <inheritdoc/>
    public DagVersion BoundOf(DagVersion before) => ObjectDelta.StableBoundOf(_log, before, From);

    private bool Judge(string keyId, string cap, DagVersion at, Frame parent)
    {
        if (caps.IsCreator(keyId)) return true;
        int pair = NumberOf(keyId, cap);
        if (_visiting.Contains(pair))
        {
            parent.CutBy.Add(pair);
            parent.Cut.Add(pair);
            return false;
        }
        if (_isExceeded) return false;
        var key = (pair, at.Tips.Length == 1 ? at.Tips[0] : -1);
        if (key.Item2 >= 0 && FindCached(key) is { } known)
        {
            parent.Add(known);
            if (_visiting.Count + known.Height > DepthMax || parent.Cut.Count > CutPairsMax) _isExceeded = true;
            return known.Holds;
        }
        if (_visiting.Count == DepthMax)
        {
            _isExceeded = true;
            return false;
        }
        _visiting.Add(pair);
        var frame = new Frame();
        bool holds = Decide(keyId, cap, at, frame);
        _visiting.Remove(pair);
        var answer = frame.Close(pair, holds);
        parent.Add(answer);
        if (parent.Cut.Count > CutPairsMax) _isExceeded = true;
        if (_isExceeded) return false;
        if (key.Item2 >= 0) AddToCache(key, answer);
        return holds;
    }

    // Follows steps 3 to 7 of docs/protocol/capabilities.md#rules.
    private bool Decide(string keyId, string cap, DagVersion at, Frame frame)
    {
        var rule = RuleOf(cap, at);
        if (rule.Origins.Count == 0) return false;
        string pair = ReplicatedCapabilities.PairOf(keyId, cap);
        var revokes = caps.Index.RevokesOf(pair);

        // Rule B2: a valid revoke that is concurrent with the whole version removes the capability.
        foreach (int revoke in revokes)
        {
            if (_log.Includes(From, revoke) && IsConcurrent(at, revoke) && IsValid(revoke, rule, frame)) return false;
        }

        int lastRevoke = -1;   // Remember the last revoke that voided a grant, because it probably voids the next grants too.
        foreach (int grant in _log.Cover(at, TagFilter.Of(caps.Scope.Tag(CapabilityTags.Grants, pair)), entry => IsValid(entry, rule, frame)))
        {
            if (caps.Index.OperationOf(grant).IsRevoke) continue;
            // Rule B1: a valid revoke that is concurrent with the grant voids the grant.
            if (lastRevoke >= 0 && IsConcurrent(grant, lastRevoke)) continue;
            lastRevoke = FirstValidConcurrent(grant);
            if (lastRevoke < 0) return true;
        }
        return false;

        int FirstValidConcurrent(int grant)
        {
            foreach (int revoke in revokes)
            {
                if (_log.Includes(From, revoke) && IsConcurrent(grant, revoke) && IsValid(revoke, rule, frame)) return revoke;
            }
            return -1;
        }
    }

    // Step 4 of docs/protocol/capabilities.md#rules. The capability is read at the queried version, and the author's rights at the operation's version.
    private bool IsValid(int entry, CapabilityRule rule, Frame frame)
    {
        if (_isExceeded || (caps.Scope.IsLive is { } isLive && !isLive(entry))) return false;
        var operation = caps.Index.OperationOf(entry);
        if ((!operation.IsRevoke || caps.Type.IsOurs) && !operation.Origins.Any(rule.Origins.Contains)) return false;
        if (caps.IsCreator(operation.Author)) return true;
        var version = _log.VersionOf(entry);
        foreach (string manager in rule.Managers)
        {
            if (manager != CapabilityType.CreatorManager && Judge(operation.Author, manager, version, frame)) return true;
        }
        return false;
    }

    private bool IsConcurrent(DagVersion at, int entry)
    {
        if (_log.Includes(at, entry)) return false;
        foreach (int tip in at.Tips)
        {
            if (_log.Precedes(tip, entry)) return false;
        }
        return true;
    }

    private bool IsConcurrent(int a, int b) => !_log.Precedes(a, b) && !_log.Precedes(b, a);

    private int NumberOf(string keyId, string cap)
    {
        if (!_pairs.TryGetValue((keyId, cap), out int number)) _pairs.Add((keyId, cap), number = _pairs.Count);
        return number;
    }

    private CachedAnswer? FindCached((int, int) key)
    {
        if (!_answers.TryGetValue(key, out var answers)) return null;
        foreach (var answer in answers)
        {
            if (answer.CutBy.All(_visiting.Contains) && !answer.Within.Any(_visiting.Contains)) return answer;
        }
        return null;
    }

    private void AddToCache((int, int) key, CachedAnswer answer)
    {
        if (!_answers.TryGetValue(key, out var answers)) _answers.Add(key, answers = new(1));
        answers.Add(answer);
    }

    /// <summary>The maximum length of a chain of delegations that a query follows.</summary>
    public const int DepthMax = 128;

    /// <summary>The maximum number of pairs at which one query cuts cycles.</summary>
    public const int CutPairsMax = 8;

    /// <summary>A cached answer at one entry, with the pairs that it depends on.</summary>
    private sealed record CachedAnswer(bool Holds, int[] CutBy, int[] Within, int[] Cut, int Height);

    /// <summary>Collects the dependencies of an answer while the answer is computed.</summary>
    private sealed class Frame
    {
        private readonly HashSet<int> _visited = [];
        private int _height;

        public HashSet<int> CutBy { get; } = [];

        public HashSet<int> Cut { get; } = [];

        public void Add(CachedAnswer answer)
        {
            CutBy.UnionWith(answer.CutBy);
            Cut.UnionWith(answer.Cut);
            _visited.UnionWith(answer.Within);
            _height = Math.Max(_height, answer.Height);
        }

        public CachedAnswer Close(int pair, bool holds)
        {
            CutBy.Remove(pair);
            _visited.Add(pair);
            return new(holds, [.. CutBy], [.. _visited], [.. Cut], _height + 1);
        }
    }
}
