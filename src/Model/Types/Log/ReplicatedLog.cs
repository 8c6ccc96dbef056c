using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Log;

/// <summary>A replicated append-only log: a list in which every writer can only add records at the end.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class ReplicatedLog(ObjectScope scope, Literal.Map create) : GuardedObject(scope, create)
{
    // The entry numbers of all records, sorted by generation (depth in the history graph) and then by hash.
    private readonly List<int> _ordered = [];
    private IntList _generations;               // The generation (depth in the history graph) of every entry, indexed by entry number.
    private DagVersion _appliedVersion = DagVersion.Empty;

    /// <inheritdoc/>
    public override string TypeId => LogType.Id;

    /// <summary>
    /// Returns the log's records at the version <paramref name="at"/>.
    /// The permissions known at the later version <paramref name="from"/> decide which changes are ignored.
    /// </summary>
    public LogView View(DagVersion at, DagVersion from) => new(this, at, from);

    /// <summary>Returns the log's records at a version, under the permissions known at that version.</summary>
    public LogView View(DagVersion at) => View(at, at);

    /// <inheritdoc/>
    public override LogDelta Delta(DagVersion start, DagVersion end)
    {
        LogView before = View(start), after = View(end);
        var bound = RevisionBoundOf(start, end);
        return new(RecordsOnlyIn(after, before, bound), RecordsOnlyIn(before, after, bound), bound);
    }

    internal override IEnumerable<StateCollection> CollectionsAt(DagVersion at) => [LogCollections.Of(this, at)];

    /// <inheritdoc/>
    protected override Verdict CheckOperation(Literal.Map operation, DagVersion at) =>
        AppendFormat.Accepts(operation) ? Verdict.Valid : Invalid($"a log takes append, with a value of at most {PayloadValue.BytesMaxText} bytes");

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() => [];

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeOperation(Literal.Map operation, ContentHash entry) => [AppendTag];

    /// <inheritdoc/>
    protected override Condition? ConditionOf(string kind, Literal argument, DagVersion at) => kind == "length"
        ? ListConditions.Length(argument, (at, from) => View(at, from).Count, canShrink: _ => false, canGrow: _ => true)
        : base.ConditionOf(kind, argument, at);

    /// <summary>The entry numbers of all records, in display order. The getter first inserts any entries that have arrived since the last read.</summary>
    internal List<int> Ordered
    {
        get
        {
            var frontier = Scope.Log.FrontierVersion;
            if (ReferenceEquals(frontier, _appliedVersion)) return _ordered;
            var added = Scope.Log.EntriesBetween(_appliedVersion, frontier, Filter);
            UpdateGenerations();
            _appliedVersion = frontier;
            foreach (int entry in added.Order(Comparer<int>.Create(Compare)))
            {
                // Most new records belong at the end, so check the end before searching.
                if (_ordered.Count == 0 || Compare(_ordered[^1], entry) < 0) _ordered.Add(entry);
                else _ordered.Insert(~_ordered.BinarySearch(entry, Comparer<int>.Create(Compare)), entry);
            }
            return _ordered;
        }
    }

    internal int RankOf(int record) => Ordered.BinarySearch(record, Comparer<int>.Create(Compare));

    internal LogRecord RecordOf(int entry)
    {
        var payload = Scope.PayloadOf(entry);
        return new(Scope.Log.HashOf(entry), AuthorOf(entry), payload["value"]!);
    }

    /// <summary>Returns an entry's generation: the length of the longest path from the entry to an entry without predecessors.</summary>
    internal int GenerationOf(int entry)
    {
        UpdateGenerations();
        return _generations[entry];
    }

    private List<(int Index, LogRecord Record)> RecordsOnlyIn(LogView view, LogView other, DagVersion bound)
    {
        var missing = Scope.Log.EntriesBetween(bound, view.At, Filter).Where(e => view.Has(e) && !other.Has(e));
        return [.. missing.Select(e => (Index: view.IndexOf(e), Record: RecordOf(e))).OrderBy(each => each.Index)];
    }

    private void UpdateGenerations()
    {
        for (int entry = _generations.Count; entry < Scope.Log.Count; entry++)
            _generations.Add((int)Math.Max(0, GenerationBefore.Of(entry) + 1));
    }

    private PredecessorMaximum GenerationBefore => field ??= new(Scope.Log, entry => _generations[entry]);

    private int Compare(int x, int y)
    {
        int byGeneration = _generations[x].CompareTo(_generations[y]);
        return byGeneration != 0 ? byGeneration : Scope.Log.HashOf(x).CompareTo(Scope.Log.HashOf(y));
    }

    private TagFilter Filter => TagFilter.Of(Scope.Tag(AppendTag.Key, AppendTag.Value));

    internal static readonly Tag AppendTag = new("op", "append");

    private static readonly PayloadFormat AppendFormat = new(
        ("action", true, PayloadFormat.Constant("append")),
        ("value", true, PayloadValue.WithinLimit));
}
