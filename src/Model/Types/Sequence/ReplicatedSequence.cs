using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Sequence;

/// <summary>A replicated list of JSON values.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class ReplicatedSequence(ObjectScope scope, Literal.Map create) : ReplicatedRuns(scope, create), IConflictView
{
    // All items ever inserted, indexed by tree node number. A node that a move created as its destination holds null.
    private readonly List<Literal?> _items = [];

    /// <inheritdoc/>
    public override string TypeId => SequenceType.Id;

    /// <summary>
    /// Returns the list's items at the version <paramref name="at"/>.
    /// The permissions known at the later version <paramref name="from"/> decide which changes are ignored.
    /// </summary>
    public SequenceView View(DagVersion at, DagVersion from) => new(this, at, from);

    /// <summary>Returns the list's items at a version, under the permissions known at that version.</summary>
    public SequenceView View(DagVersion at) => View(at, at);

    /// <inheritdoc/>
    public override SequenceDelta Delta(DagVersion start, DagVersion end) => View(end).DeltaFrom(View(start));

    /// <inheritdoc/>
    /// <remarks>Returns one conflict for each element whose latest concurrent moves have different destinations, sorted by element id.</remarks>
    public IReadOnlyList<Conflict> Conflicts(DagVersion at, DagVersion from)
    {
        var conflicts = new List<Conflict>();
        var counts = Counts(from);
        foreach (int element in State.MovedElements)
        {
            var moves = State.LatestMoves(element, at, counts);
            if (moves.Count < 2 || moves.Select(TargetOf).Distinct().Count() == 1) continue;
            conflicts.Add(new(State.IdOf(element).ToString(), moves.Select(CandidateOf).ToArray()));
        }
        conflicts.Sort((x, y) => string.CompareOrdinal(x.Subject, y.Subject));
        return conflicts;
    }

    /// <inheritdoc/>
    public Literal.Map Resolve(Conflict conflict, int choice)
    {
        if (choice < 0 || choice >= conflict.Candidates.Count) throw new ArgumentException("no such candidate", nameof(choice));
        if (!ElementId.TryParse(conflict.Subject, out var element)) throw new ArgumentException("not a conflict of a sequence", nameof(conflict));
        return SequencePayloads.Move(element, new(new(conflict.Candidates[choice].Entry, 0), TreeSide.Right));
    }

    internal override IEnumerable<StateCollection> CollectionsAt(DagVersion at) => SequenceCollections.Of(this, View(at));

    internal override Condition ElementAt(int index, Literal value) => new((at, from) =>
    {
        var view = View(at, from);
        var item = index < view.Count ? view[index] : null;
        return (value.Equals(item), ListConditions.ObservedElement(view.Count, item));
    }, _ => true);

    internal override string RunField => "items";

    internal override bool SupportsMoves => true;

    internal Literal ItemAt(int element) => _items[element]!;

    internal override Verdict? CheckRun(Literal.Map insert)
    {
        if (insert["items"] is not Literal.Array { Items.Length: > 0 and <= SequencePayloads.ItemsMax } items) return Invalid("an insert has 1 to 1024 items");
        foreach (var item in items.Items)
        {
            if (!PayloadValue.IsWithinLimit(item)) return Invalid($"an item is longer than {PayloadValue.BytesMaxText} bytes");
        }
        return null;
    }

    internal override int LengthOf(Literal.Map insert) => ((Literal.Array)insert["items"]!).Items.Length;

    internal override int[] JoinedOffsetsOf(Literal.Map insert) => [];

    internal override bool CanSplitAt(int place) => true;

    internal override int StoreElements(Literal.Map insert)
    {
        var items = ((Literal.Array)insert["items"]!).Items;
        foreach (var item in items) _items.Add(item);
        return items.Length;
    }

    // Writes each item with a length prefix. A slot that a move created as its destination has no item, and is written with length 0.
    internal override void WriteElements(JsonBuffer to)
    {
        foreach (var item in _items)
        {
            byte[] text = item is null ? [] : JsonText.Write(item);
            to.AddLengthPrefixed(text);
        }
    }

    internal override bool TryTakeElements(ReadOnlySpan<byte> from, int count)
    {
        var items = new List<Literal?>(count);
        for (int i = 0; i < count; i++)
        {
            if (!Varint.TryTake(ref from, out int length) || length > from.Length) return false;
            Literal? item = null;
            if (length > 0 && !LiteralReader.TryRead(from[..length], out item, out _)) return false;
            items.Add(item);
            from = from[length..];
        }
        _items.AddRange(items);
        return from.Length == 0;
    }

    internal override void StoreMovePlaceholder() => _items.Add(null);

    private (Literal? Parent, Literal? Side) TargetOf(int move)
    {
        var payload = Scope.PayloadOf(move);
        return (payload["parent"], payload["side"]);
    }

    private ConflictCandidate CandidateOf(int entry)
    {
        var payload = Scope.PayloadOf(entry);
        return new(Scope.Log.HashOf(entry), AuthorOf(entry), payload["parent"] ?? Literal.Map.Empty);
    }
}
