using System.Globalization;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Sequence;

/// <summary>
/// Base class of replicated lists and texts. It uses the Fugue list CRDT, which keeps the elements in a tree.
/// Each insert adds one or more consecutive elements, which can later be deleted or moved.
/// </summary>
/// <remarks>
/// An operation is validated from its own payload and the payloads of the entries that it refers to.
/// All those entries must be in its history. Memory use and the time to list elements grow with every element that was ever inserted.
/// Source: docs/protocol/types.md.
/// </remarks>
public abstract class ReplicatedRuns : GuardedObject
{
    private readonly List<(ulong Shape, DagVersion At, DagVersion From, FlatSnapshot Snapshot)> _snapshots = [];
    // The large inserts that operations have named, by entry. Without them, each small edit would read and decrypt a large payload again.
    private readonly Dictionary<int, CreatedRun> _largeInserts = [];
    private RunState? _state;

    internal ReplicatedRuns(ObjectScope scope, Literal.Map create)
        : base(scope, create)
    {
        OperationFilter = TagFilter.OfKeys(scope.Tag(OperationKey, "").Key);
    }

    /// <inheritdoc/>
    protected override Verdict CheckOperation(Literal.Map operation, DagVersion at) => RunOperation.TryRead(operation, RunField) switch
    {
        RunOperation.Insert insert => CheckRun(operation) ?? CheckAnchor(insert.Anchor, at) ?? Verdict.Valid,
        RunOperation.Delete delete => CheckDelete(delete, at) ?? Verdict.Valid,
        RunOperation.Move move => CheckMove(move, at) ?? Verdict.Valid,
        _ => Invalid(string.Create(
            CultureInfo.InvariantCulture,
            $"the operation has a field missing, unknown or out of bounds: a delete has at most {RunOperation.DeletedEntriesMax:N0} entries, "
            + $"{RunOperation.RangesOfEntryMax} ranges in each, and {RunOperation.RunLengthMax:N0} units in a range")),
    };

    internal override IEnumerable<int> RequiredAncestors(Literal.Map payload, DagVersion at) => ElementId.TryRead(payload["element"], out var moved)
        ? base.RequiredAncestors(payload, at).Concat(Scope.Log.Cover(at, TagFilter.Of(MoveTag(moved)))) : base.RequiredAncestors(payload, at);

    internal override Literal.Map? PreparatoryOperation(Literal.Map payload, DagVersion at, SecretKey author) => payload.Text("action") switch
    {
        "move" => payload,
        "delete" => payload.With("elements", RangesKnownAt(at, (Literal.Map)payload["elements"]!)),
        _ => base.PreparatoryOperation(payload, at, author),
    };

    // Filters the element ranges of a delete operation. Only the elements that had already been inserted at the version `at` remain.
    private Literal.Map RangesKnownAt(DagVersion at, Literal.Map elements) =>
        Literal.Map.FromPairs([.. elements.Entries.ToArray().Where(each => RunCreatedBy(ContentHash.Parse(each.Key), at) is not null)]);

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() => [];

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeOperation(Literal.Map operation, ContentHash entry)
    {
        yield return new Tag(OperationKey, operation.Text("action")!);
        if (operation.Text("action") == "move" && RunOperation.TryRead(operation, RunField) is RunOperation.Move move)
            yield return new Tag(MovesKey, move.Element.ToString());
    }

    /// <inheritdoc/>
    protected sealed override Condition? ConditionOf(string kind, Literal argument, DagVersion at) => kind switch
    {
        // A move never changes the length, because an element is visible at only one position.
        "length" => ListConditions.Length(argument, (at, from) => new LengthView(this, at, from).Count, HasAction("delete"), HasAction("insert")),
        "elementAt" when ListConditions.TryElement(argument, out int index, out var value) => ElementAt(index, value),
        _ => base.ConditionOf(kind, argument, at),
    };

    // Builds the transaction precondition that the element at `index` equals `value`.
    // Every operation counts as able to make it false, because inserts, deletes and moves all shift indexes.
    internal abstract Condition? ElementAt(int index, Literal value);

    private static Func<Literal.Map, bool> HasAction(string action) => operation => operation.Text("action") == action;

    private sealed class LengthView(ReplicatedRuns runs, DagVersion at, DagVersion from) : RunView(runs, at, from);

    internal abstract string RunField { get; }

    internal abstract bool SupportsMoves { get; }

    // Returns the reason why the inserted elements are invalid, or null if they are valid.
    internal abstract Verdict? CheckRun(Literal.Map insert);

    internal abstract int LengthOf(Literal.Map insert);

    // Returns the ascending offsets of the elements of an insert that no edit may separate from the element before.
    // In a text, those are the second halves of surrogate pairs.
    internal abstract int[] JoinedOffsetsOf(Literal.Map insert);

    // Returns true if an edit may separate the element with this number from the element before it. In a text, that is forbidden inside a surrogate pair.
    internal abstract bool CanSplitAt(int place);

    // Appends the elements of an insert operation to the storage of all elements ever inserted, and returns how many there are.
    internal abstract int StoreElements(Literal.Map insert);

    internal abstract void StoreMovePlaceholder();

    internal TagFilter OperationFilter { get; }

    internal DagVersion BoundOf(DagVersion start, DagVersion end) => RevisionBoundOf(start, end);

    // Returns true if the permissions of this object, or of an object that contains it, may have changed between two versions.
    // A permission change can alter which operations are ignored.
    internal bool HavePermissionsChanged(DagVersion before, DagVersion after)
    {
        if (Scope.ExternalPermissions is not null && Scope.Log.EntriesBetween(before, after, TagFilter.OfKeys(ObjectScope.ExternalPermissionsKey)).Count > 0)
            return true;
        for (GuardedObject? each = this; each is not null; each = each.Scope.Container)
        {
            if (each.Authority?.RevisingAdvances(before, after).Count > 0) return true;
        }
        return false;
    }

    internal Tag MoveTag(ElementId element) => Scope.Tag(MovesKey, element.ToString());

    /// <inheritdoc/>
    internal sealed override byte[]? SaveIndex(int minNewEntries)
    {
        // Do not cache the state on disk if permissions can cause entries to be ignored.
        // The permissions may change before the object is next opened, and the cached state would then be wrong.
        if (_state is null || Counts(Scope.Log.FrontierVersion) is not null) return null;
        _state.CatchUp();
        if (_state.WasInterrupted || _state.NewlyAppliedCount < minNewEntries) return null;
        var bytes = new JsonBuffer();
        RunIndex.WriteHeader(Scope.Log, bytes);
        _state.WriteTo(bytes);
        WriteElements(bytes);
        return bytes.Written.ToArray();
    }

    /// <inheritdoc/>
    internal sealed override void RestoreIndex(ReadOnlySpan<byte> saved)
    {
        if (_state is not null || Counts(Scope.Log.FrontierVersion) is not null || RunIndex.TryTakeLog(Scope.Log, ref saved) is not { } version) return;
        var state = new RunState(this);
        if (state.TryTake(ref saved, version) && TryTakeElements(saved, state.Tree.Count)) _state = state;
    }

    // Serializes all elements ever inserted, in the order of their arrival, for the cache of this object's state on disk.
    internal abstract void WriteElements(JsonBuffer to);

    internal abstract bool TryTakeElements(ReadOnlySpan<byte> from, int count);

    internal RunState State
    {
        get
        {
            (_state ??= new(this)).CatchUp();
            return _state;
        }
    }

    internal RunSnapshot SnapshotOf(RunView view) => RecentSnapshot.TryCreate(view) ?? (RunSnapshot)FlatSnapshotOf(view);

    internal FlatSnapshot FlatSnapshotOf(RunView view)
    {
        ulong placeCount = (ulong)State.Tree.Count;
        for (int i = 0; i < _snapshots.Count; i++)
        {
            var cached = _snapshots[i];
            if (cached.Shape == placeCount && AreSameVersion(cached.At, view.At) && AreSameVersion(cached.From, view.From)) return cached.Snapshot;
        }
        var snapshot = new FlatSnapshot(State.Tree, State.VisibleAt(view.At, view.Counts));
        if (_snapshots.Count == CachedSnapshots) _snapshots.RemoveAt(0);
        _snapshots.Add((placeCount, view.At, view.From, snapshot));
        return snapshot;
    }

    private static bool AreSameVersion(DagVersion one, DagVersion other) => one.Tips.SequenceEqual(other.Tips);

    private Verdict? CheckDelete(RunOperation.Delete delete, DagVersion at)
    {
        foreach (var (entry, offset, count) in delete.Ranges)
        {
            if (RunCreatedBy(entry, at) is not { IsMove: false } insert) return Invalid($"entry {entry.Short} is not an insert in the history of the delete");
            if (offset + count > insert.Length) return Invalid($"entry {entry.Short} has {insert.Length} elements");
            if (!CanSplitAt(insert, offset) || !CanSplitAt(insert, offset + count)) return Invalid("the delete would split a surrogate pair");
        }
        return null;
    }

    private Verdict? CheckMove(RunOperation.Move move, DagVersion at)
    {
        if (!SupportsMoves) return Invalid("this type does not support moving elements");
        if (RunCreatedBy(move.Element.Entry, at) is not { IsMove: false } insert || move.Element.Offset >= insert.Length)
            return Invalid("the element to move is not in the history of the move");
        return CheckAnchor(move.Anchor, at);
    }

    private Verdict? CheckAnchor(TreeAnchor anchor, DagVersion at)
    {
        if (anchor.Parent is not { } parent) return null;
        if (RunCreatedBy(parent.Entry, at) is not { } created || parent.Offset >= created.Length)
            return Invalid("the parent is not in the history of the operation");
        if (anchor.Side == TreeSide.Right)
            return parent.Offset == created.Length - 1 ? null : Invalid("only the last element of an insert takes a right child");
        return created.IsMove || CanSplitAt(created, parent.Offset) ? null : Invalid("the insert would split a surrogate pair");
    }

    private bool CanSplitAt(CreatedRun insert, int offset) =>
        insert.JoinedOffsets is { } joined ? Array.BinarySearch(joined, offset) < 0 : offset == insert.Length || CanSplitAt(insert.First + offset);

    // Describes the insert or move entry with the given hash. Returns null if the entry is neither, or is not in the history of `at`.
    // Uses the in-memory state if that already has the entry, and otherwise reads the payload.
    private CreatedRun? RunCreatedBy(ContentHash hash, DagVersion at)
    {
        if (!Scope.Log.TryIndex(hash, out int entry) || !Scope.Log.Includes(at, entry)) return null;
        if (_state is { } state && state.TryGetCreatedRun(entry, out int first, out int length, out bool isMove)) return new(isMove, length, first, null);
        if (_largeInserts.TryGetValue(entry, out var run)) return run;
        foreach (var tag in Scope.TagsOf(entry, OperationKey))
        {
            if (tag.Value == "delete") continue;
            var payload = Scope.PayloadOf(entry);
            run = payload.Text("action") == "move" ? new(true, 1, 0, []) : new(false, LengthOf(payload), 0, JoinedOffsetsOf(payload));
            if (!PayloadBounds.IsCertainlyWithin(payload, LargeInsertBytes)) _largeInserts.Add(entry, run);
            return run;
        }
        return null;
    }

    // Describes an insert or move. `JoinedOffsets` is set if the entry was read from the log.
    // Otherwise the entry was found in memory, and `First` is the number of its first tree node.
    private readonly record struct CreatedRun(bool IsMove, int Length, int First, int[]? JoinedOffsets);

    internal const string OperationKey = "op";
    private const string MovesKey = "moves";
    private const int CachedSnapshots = 4;
    private const int LargeInsertBytes = 4096;
}
