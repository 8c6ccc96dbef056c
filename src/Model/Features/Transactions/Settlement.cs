using Hhs.Model.Types.Space;
using Hhs.Model.Settling;
using Hhs.Model.Types.Members;

namespace Hhs.Model;

/// <summary>
/// The result of ordering and applying all entries of one version of a space.
/// It holds the order, each entry's outcome, and each object's state.
/// </summary>
/// <remarks>
/// Not thread-safe: only the code that runs the space may use it. The values that it returns are immutable. Source: docs/protocol/spaces.md.
/// </remarks>
internal sealed class Settlement
{
    private readonly ReplicatedSpace _space;
    private readonly Settled<SpaceState>? _last;
    private readonly SpaceState _state;
    private readonly Lazy<SealFinality> _finality;
    private readonly Explainer _explainer;
    private NodesByEntry<SpaceState>? _byEntry;

    internal Settlement(ReplicatedSpace space, DagVersion version, Settled<SpaceState>? last, SpaceState state)
    {
        (_space, Version, _last, _state) = (space, version, last, state);
        _finality = new(() => SealFinality.Of(space.Scope.Log, last), isThreadSafe: false);
        _explainer = new(space, this);
    }

    internal static Settlement By(Settler<SpaceState> settler, ReplicatedSpace space, DagVersion at)
    {
        var last = settler.At(at);
        return new(space, at, last, last is null ? SpaceState.Empty : settler.StateOf(last));
    }

    /// <summary>The version whose entries were ordered and applied.</summary>
    public DagVersion Version { get; }

    /// <summary>The hashes of the entries, in the total order that all replicas agree on.</summary>
    public IReadOnlyList<ContentHash> Order => [.. Nodes().Reverse().Select(node => _space.Scope.Log.HashOf(node.Entry))];

    /// <summary>The objects that the space contains at this version, in the agreed order of the entries that added them.</summary>
    public IReadOnlyList<MemberDefinition> Members =>
        [.. _state.Places.OrderBy(member => member.Value).Select(member => _space.Format.MemberAt(member.Key))];

    /// <summary>
    /// The pairs of concurrent seals (entries that make their history final), in ascending order. At most <see cref="Limits.WinnersMax"/> pairs are listed.
    /// </summary>
    /// <remarks>
    /// Only one identity may write seals, and each must follow the previous one.
    /// Both seals of a pair are signed, so the pair proves that this identity broke the rule.
    /// </remarks>
    public IReadOnlyList<(ContentHash One, ContentHash Other)> Equivocations => _finality.Value.Equivocations;

    /// <summary>
    /// The total number of pairs of concurrent seals (entries that make their history final). It is zero unless their signer has contradicted itself.
    /// </summary>
    public int EquivocationCount => _finality.Value.EquivocationCount;

    /// <summary>Returns the verdict on an entry, or null if the entry is not in this version.</summary>
    internal SettledVerdict? VerdictOf(ContentHash entry) => Find(entry)?.Verdict ?? Given?.ExplainForgotten(entry)?.Verdict;

    /// <summary>
    /// Returns true if no later entry can change whether this entry is applied or rolled back.
    /// The guarantee assumes that the identity which declares entries final never writes two such declarations concurrently.
    /// </summary>
    public bool IsFinal(ContentHash entry) => _space.Scope.Log.TryIndex(entry, out int number) && IsFinal(number);

    /// <summary>Returns the state of the object with the given id in the space, or null if there is no such object.</summary>
    internal MemberState? Member(ContentHash id) => _space.Format.NumberOfMember(id) is { } number ? _state.Members.GetValueOrDefault(number) : null;

    /// <summary>Returns an entry's outcome and the reasons for it, or null if the entry is not in this version.</summary>
    public Explanation? Explain(ContentHash entry) => Find(entry) is { } node ? _explainer.Explain(node) : Given?.ExplainForgotten(entry);

    /// <summary>The number of rolled-back transactions that nobody has retried or dismissed yet.</summary>
    public int OpenCount => _state.Open.Count;

    /// <summary>Returns the rolled-back transactions that nobody has retried or dismissed yet, in the order that all replicas agree on.</summary>
    /// <param name="skip">The number of transactions to skip at the start.</param>
    /// <param name="most">The maximum number of transactions to return.</param>
    public IReadOnlyList<Explanation> Review(int skip = 0, int most = ReviewedMax) =>
        _state.Open.OrderBy(open => open.Value).Skip(skip).Take(most).Select(open => _explainer.Explain(Find(open.Key)!)).ToArray();

    /// <summary>Returns the conflicts between concurrent operations on the members.</summary>
    public IReadOnlyList<(MemberDefinition Member, Conflict Conflict)> Conflicts() =>
        Members.SelectMany(member => _state.Members[member.Entry].Conflicts.Select(conflict => (member, conflict))).ToArray();

    internal ReplicatedSpace Space => _space;

    /// <summary>The verdicts, if the writes were ordered elsewhere. Otherwise null.</summary>
    internal IGivenVerdicts? Given { get; init; }

    internal SpaceState State => _state;

    /// <summary>Returns the same order with the state that a previewed transaction would leave, so that the next one can be previewed.</summary>
    internal Settlement With(SpaceState state) => new(_space, Version, _last, state) { Given = Given };

    internal Settled<SpaceState>? Last => _last;

    internal bool IsFinal(int entry) => Given?.IsFinal(entry) ?? _space.Scope.Log.Includes(FinalVersion, entry);

    internal Settled<SpaceState>? Find(int entry)
    {
        if (Given is not null) return Given.Find(entry);
        if (!_space.Scope.Log.Includes(Version, entry)) return null;
        if (_last!.Entry == entry) return _last;
        _byEntry ??= new(_last, _space.Scope.Log.Count);
        return _byEntry.Find(entry);
    }

    private Settled<SpaceState>? Find(ContentHash entry) => _space.Scope.Log.TryIndex(entry, out int number) ? Find(number) : null;

    // A seal's authority combines the histories of all seals up to that one. If it has one head, the last seal follows all others,
    // and the earlier seals need not be compared.
    internal DagVersion FinalVersion =>
        Given?.FinalVersion ?? (_last?.Seal?.Authority is { Tips.Length: 1 } history ? history : _finality.Value.FinalVersion);

    /// <summary>
    /// Returns the operations that can make two orders of a space's entries give different states. Both orders start with the same entries.
    /// All operations after that common start are returned.
    /// </summary>
    /// <remarks>
    /// The operations are grouped by target object. A group's key is the object's number.
    /// An object's creation counts as an operation.
    /// </remarks>
    internal ILookup<int, Literal.Map> DivergingOperations(Settlement from)
    {
        var (one, other) = (from._last, _last);
        var entries = new HashSet<int>();
        while (!ReferenceEquals(one, other))
        {
            if ((one?.Place ?? -1) < (other?.Place ?? -1)) (one, other) = (other, one);
            entries.Add(one!.Entry);
            one = one.Before;
        }
        return entries.SelectMany(entry => OperationsOf(_space.Format.EntryAt(entry))).ToLookup(op => op.Target.Entry, op => op.Payload);
    }

    private (MemberDefinition Target, Literal.Map Payload)[] OperationsOf(SpaceEntry entry) => entry switch
    {
        SpaceEntry.Member(_, var definition) => [(definition, definition.Create)],
        SpaceEntry.Operation operation => [(operation.Target, operation.Payload)],
        SpaceEntry.Transact transaction => transaction.Ops,
        SpaceEntry.Resolve { IsRetried: true } retry => OperationsOf(_space.Format.EntryAt(retry.Transaction)),
        _ => [],
    };

    private IEnumerable<Settled<SpaceState>> Nodes()
    {
        for (var node = _last; node is not null; node = node.Before) yield return node;
    }

    /// <summary>The default maximum number of transactions that <see cref="Review"/> returns.</summary>
    internal const int ReviewedMax = 1000;
}
