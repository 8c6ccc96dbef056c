using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Register;

/// <summary>A replicated multi-value register. It holds one value: all concurrent writes are preserved, and one of them is the winner.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class ReplicatedRegister : GuardedObject, IConflictView
{
    private readonly bool _hasInitial;

    internal ReplicatedRegister(ObjectScope scope, Literal.Map create)
        : base(scope, create) => _hasInitial = create.Has("initial");

    /// <inheritdoc/>
    public override string TypeId => RegisterType.Id;

    /// <summary>
    /// Returns the register's value at the version <paramref name="at"/>.
    /// The permissions known at the later version <paramref name="from"/> decide which changes are ignored.
    /// </summary>
    public RegisterView View(DagVersion at, DagVersion from) =>
        new(ObjectScope.ReadEach(Scope.Log.Cover(at, TagFilter.Of(Scope.Tag(WriteTag.Key, WriteTag.Value)), Counts(from)), CandidateOf));

    /// <summary>Returns the register's value at a version, under the permissions known at that version.</summary>
    public RegisterView View(DagVersion at) => View(at, at);

    /// <inheritdoc/>
    public override RegisterDelta Delta(DagVersion start, DagVersion end) => new(View(start), View(end), RevisionBoundOf(start, end));

    /// <inheritdoc/>
    public IReadOnlyList<Conflict> Conflicts(DagVersion at, DagVersion from) =>
        View(at, from).Candidates is var candidates && Conflict.IsAmong(candidates) ? new Conflict[] { new("", candidates) } : [];

    /// <inheritdoc/>
    public Literal.Map Resolve(Conflict conflict, int choice)
    {
        if (choice < 0 || choice >= conflict.Candidates.Count) throw new ArgumentException("no such candidate", nameof(choice));
        return conflict.Candidates[choice].Value is { } value ? RegisterPayloads.Set(value) : RegisterPayloads.Clear;
    }

    internal override IEnumerable<StateCollection> CollectionsAt(DagVersion at) => [RegisterCollections.Of(this, at)];

    internal override IEnumerable<int> RequiredAncestors(Literal.Map payload, DagVersion at) =>
        base.RequiredAncestors(payload, at).Concat(Scope.Log.Cover(at, TagFilter.Of(Scope.Tag(WriteTag.Key, WriteTag.Value))));

    internal override Literal.Map? PreparatoryOperation(Literal.Map payload, DagVersion at, SecretKey author) =>
        payload.Text("action") is "set" or "clear" ? payload : base.PreparatoryOperation(payload, at, author);

    /// <inheritdoc/>
    protected override Verdict CheckOperation(Literal.Map operation, DagVersion at) => RegisterPayloads.Check(operation) is { } why ? why : Verdict.Valid;

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() => _hasInitial ? [WriteTag] : [];

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeOperation(Literal.Map operation, ContentHash entry) => [WriteTag];

    /// <inheritdoc/>
    protected override Condition? ConditionOf(string kind, Literal argument, DagVersion at) =>
        RegisterConditions.Of(kind, argument)?.ForObject((version, from) => View(version, from).Candidates) ?? base.ConditionOf(kind, argument, at);

    internal ConflictCandidate CandidateOf(int entry)
    {
        var payload = Scope.PayloadOf(entry);
        return new(Scope.Log.HashOf(entry), AuthorOf(entry), payload["value"] ?? payload["initial"]);
    }

    internal static readonly Tag WriteTag = new("op", "write");
}
