using System.Globalization;
using System.Numerics;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Counter;

/// <summary>A replicated counter, in which all concurrent additions are summed.</summary>
/// <remarks>
/// The counter stores running sums for each chain (linear run of entries) of the log.
/// The sum at a version therefore costs one lookup per chain. Source: docs/protocol/types.md.
/// </remarks>
public sealed class ReplicatedCounter : GuardedObject
{
    private readonly long _initial;
    private readonly Dictionary<string, RunningSums> _byAuthor = new(StringComparer.Ordinal);
    private readonly RunningSums _all = new();
    private DagVersion _appliedVersion = DagVersion.Empty;

    internal ReplicatedCounter(ObjectScope scope, Literal.Map create, long initial)
        : base(scope, create) => _initial = initial;

    /// <inheritdoc/>
    public override string TypeId => CounterType.Id;

    /// <summary>The counter's initial value.</summary>
    internal long Initial => _initial;

    /// <summary>
    /// Returns the counter's value at the version <paramref name="at"/>.
    /// The permissions known at the later version <paramref name="from"/> decide which changes are ignored.
    /// </summary>
    public CounterView View(DagVersion at, DagVersion from)
    {
        CatchUp();
        var total = (BigInteger)_all.At(at.Clock) + _initial;
        var byAuthor = new SortedDictionary<string, BigInteger>(StringComparer.Ordinal);
        foreach (var (author, sums) in _byAuthor)
        {
            if (sums.HasAdditionsAt(at.Clock)) byAuthor[author] = sums.At(at.Clock);
        }
        if (Counts(from) is { } isEffective)
        {
            foreach (int entry in Scope.Log.EntriesBetween(DagVersion.Empty, at, Filter))
            {
                if (isEffective(entry)) continue;
                long amount = AmountOf(entry);
                total -= amount;
                if (AuthorOf(entry) is { } author) byAuthor[author] -= amount;
            }
        }
        return new(total, byAuthor);
    }

    /// <summary>Returns the counter's value at a version, under the permissions known at that version.</summary>
    public CounterView View(DagVersion at) => View(at, at);

    /// <inheritdoc/>
    public override CounterDelta Delta(DagVersion start, DagVersion end)
    {
        CounterView before = View(start), after = View(end);
        var byAuthor = new SortedDictionary<string, BigInteger>(StringComparer.Ordinal);
        foreach (string author in before.ByAuthor.Keys.Union(after.ByAuthor.Keys))
        {
            var difference = after.ByAuthor.GetValueOrDefault(author) - before.ByAuthor.GetValueOrDefault(author);
            if (!difference.IsZero) byAuthor[author] = difference;
        }
        return new(TotalAt(end, after) - TotalAt(start, before), byAuthor, RevisionBoundOf(start, end));

        // The empty version does not even contain the create entry, which sets the initial value.
        // So its total is 0, although a view would include the initial value.
        static BigInteger TotalAt(DagVersion version, CounterView view) => version.Tips.Length == 0 ? 0 : view.Total;
    }

    internal override IEnumerable<StateCollection> CollectionsAt(DagVersion at) => [CounterCollections.Of(this, at)];

    /// <inheritdoc/>
    protected override Verdict CheckOperation(Literal.Map operation, DagVersion at) =>
        CounterPayloads.Check(operation) is { } why ? why : Verdict.Valid;

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() => [];

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeOperation(Literal.Map operation, ContentHash entry) => [new(AmountKey, operation.Text("amount")!)];

    /// <inheritdoc/>
    protected override Condition? ConditionOf(string kind, Literal argument, DagVersion at) =>
        CounterConditions.Of(kind, argument)?.ForObject((version, from) => View(version, from).Total) ?? base.ConditionOf(kind, argument, at);

    private void CatchUp()
    {
        var frontier = Scope.Log.FrontierVersion;
        if (ReferenceEquals(frontier, _appliedVersion)) return;
        foreach (int entry in Scope.Log.EntriesBetween(_appliedVersion, frontier, Filter))
        {
            int chain = Scope.Log.ChainOf(entry), position = Scope.Log.PositionInChain(entry);
            long amount = AmountOf(entry);
            _all.Add(chain, position, amount);
            if (AuthorOf(entry) is not { } author) continue;
            if (!_byAuthor.TryGetValue(author, out var sums)) _byAuthor.Add(author, sums = new());
            sums.Add(chain, position, amount);
        }
        _appliedVersion = frontier;
    }

    private long AmountOf(int entry)
    {
        foreach (var tag in Scope.TagsOf(entry, AmountKey)) return long.Parse(tag.Value, CultureInfo.InvariantCulture);
        return 0;
    }

    private TagFilter Filter => TagFilter.OfKeys(Scope.Tag(AmountKey, "").Key);

    internal const string AmountKey = "amount";

    // Prefix sums of the counter's additions, for each chain (linear run of entries) of the log.
    // Each addition is stored with its position in the chain and the sum up to there. Int128 cannot overflow, even for 2^31 amounts of 64 bits.
    private sealed class RunningSums
    {
        private readonly Dictionary<int, (IntList Positions, List<Int128> UpTo)> _chains = [];

        public void Add(int chain, int position, long amount)
        {
            var (positions, upTo) = _chains.TryGetValue(chain, out var known) ? known : (default, []);
            upTo.Add((upTo.Count == 0 ? 0 : upTo[^1]) + amount);
            positions.Add(position);
            _chains[chain] = (positions, upTo);
        }

        public Int128 At(HistoryClock clock)
        {
            Int128 sum = 0;
            foreach (var (chain, (positions, upTo)) in _chains)
            {
                int count = positions.CountBelow(clock.Get(chain));
                if (count > 0) sum += upTo[count - 1];
            }
            return sum;
        }

        public bool HasAdditionsAt(HistoryClock clock)
        {
            foreach (var (chain, (positions, _)) in _chains)
            {
                if (clock.Get(chain) > positions[0]) return true;
            }
            return false;
        }
    }
}
