using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>
/// Decides which identity holds which capability.
/// It follows the rules of this library's own capability type, and of the TypeScript implementation at commit d3c0937.
/// </summary>
/// <remarks>
/// <para>Bob holds a capability if Ann granted it and had the right to do so. So a query about Bob leads to a query about Ann, and so on.
/// These queries form a tree. Each query is about one pair of identity and capability.
/// If the same pair is already on the current path, the answer is no.
/// That cuts the cycle.</para>
/// <para>Walking the whole tree takes exponential time, so answers are cached.
/// Without cycles, every entry is then evaluated once. With cycles, an answer depends on the path that led to the query.
/// So a cached answer is reused only on a path that gives the same result.
/// The path must contain every pair at which the answer cut a cycle (<see cref="CachedAnswer.CutBy"/>).
/// It must contain no pair that the answer visited (<see cref="CachedAnswer.Within"/>).</para>
/// <para>Two limits bound the work.
/// The answer is no if a query cuts cycles at more than <see cref="CutPairsMax"/> pairs, or goes deeper than <see cref="DepthMax"/>.
/// Both limits are measured on the uncached tree, with entries in ordinal hash order.
/// So neither the cache nor the order of arrival affects them, and replicas agree. Source: docs/protocol/capabilities.md#rules.</para>
/// </remarks>
internal sealed class CapabilityJudge(ReplicatedCapabilities caps, DagVersion from) : ICapabilityJudge
{
    private readonly DagLog _log = caps.Scope.Log;
    private readonly Dictionary<(string Who, string Cap), int> _pairs = [];
    private readonly Dictionary<(int Pair, int Entry), List<CachedAnswer>> _answers = [];
    private readonly Dictionary<(string Cap, int Entry), CapabilityRule> _rules = [];
    private readonly HashSet<int> _visiting = [];
    private bool _isExceeded;

    /// <summary>
    /// The version that this instance knows. A query may ask about an earlier version, but concurrent revokes in this version still apply to that query.
    /// </summary>
    public DagVersion From { get; } = from;

    /// <summary>Returns true if the identity holds the capability at a version.</summary>
    public bool Has(string keyId, string cap, DagVersion at)
    {
        _isExceeded = false;
        return Judge(keyId, cap, at, new Frame()) && !_isExceeded;
    }

    /// <summary>
    /// Returns a capability's definition at a version: the entries that created it and are not cancelled by a deletion, and the capabilities that manage it.
    /// </summary>
    public CapabilityRule RuleOf(string cap, DagVersion at)
    {
        if (at.Tips.Length != 1) return CapabilityRule.Of(caps, cap, at, From);
        var key = (cap, at.Tips[0]);
        if (!_rules.TryGetValue(key, out var rule)) _rules.Add(key, rule = CapabilityRule.Of(caps, cap, at, From));
        return rule;
    }

    /// <inheritdoc/>
    /// <remarks>
    /// This implementation returns every pair with an existing grant or revoke after <c>BoundOf(before)</c>.
    /// Some of these pairs may be unchanged. Filtering them out would cost as much as the caller's own comparison.
    /// </remarks>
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

    // Returns true if the identity holds the capability at a version. Follows steps 3 to 7 of docs/protocol/capabilities.md#rules.
    private bool Decide(string keyId, string cap, DagVersion at, Frame frame)
    {
        var rule = RuleOf(cap, at);
        if (rule.Origins.Count == 0) return false;
        string pair = ReplicatedCapabilities.PairOf(keyId, cap);
        var revokes = caps.Index.RevokesOf(pair);

        // The identity lacks the capability if a valid revoke is concurrent with every head of the queried version (rule B2 of the specification).
        foreach (int revoke in revokes)
        {
            if (_log.Includes(From, revoke) && IsConcurrent(at, revoke) && IsValid(revoke, rule, frame)) return false;
        }

        int lastRevoke = -1;   // The last revoke that cancelled a grant. It is tried first for the next grant, which it probably cancels too.
        foreach (int grant in _log.Cover(at, TagFilter.Of(caps.Scope.Tag(CapabilityTags.Grants, pair)), entry => IsValid(entry, rule, frame)))
        {
            if (caps.Index.OperationOf(grant).IsRevoke) continue;
            // A grant is cancelled by a valid revoke that is concurrent with it (rule B1 of the specification).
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

    // Returns true if a grant or revoke is valid: step 4 of docs/protocol/capabilities.md#rules.
    // `rule` is the capability's definition at the queried version, but the author's rights are checked at the version of the grant or revoke itself.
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

    /// <summary>
    /// The maximum number of pairs of identity and capability at which one query may run into a cycle of delegations.
    /// Beyond this limit, the query is answered with no.
    /// </summary>
    public const int CutPairsMax = 8;

    /// <summary>
    /// A cached answer to whether an identity holds a capability at one entry.
    /// Each number in the arrays stands for a pair of identity and capability.
    /// The arrays record which pairs the answer depends on, to decide when it can be reused.
    /// </summary>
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
