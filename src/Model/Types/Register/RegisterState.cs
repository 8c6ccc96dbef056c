using Hhs.Model.Types.Members;
using Hhs.Model.Types.Register;

namespace Hhs.Model;

/// <summary>The immutable state of a register that belongs to a space.</summary>
internal sealed class RegisterState : MemberState
{
    private readonly CandidateList _writes;

    internal RegisterState(CandidateList writes) => _writes = writes;

    /// <summary>The register's value and concurrent writes.</summary>
    public RegisterView View => new(_writes.Candidates);

    /// <inheritdoc/>
    public override IReadOnlyList<Conflict> Conflicts => Conflict.IsAmong(_writes.Candidates) ? [new("", _writes.Candidates)] : [];

    internal override MemberState WithAuthor(string author) => new RegisterState(_writes.WithAuthor(author));

    internal override IEnumerable<StateCollection> Collections =>
        [new(StateNames.Value, IsKeyed: true, () => Item is { } item ? [item] : []) { Find = key => key.IsEmpty ? Item : null }];

    private StateItem? Item => CollectionItems.Candidates(default, _writes.Candidates);

    internal override bool ChecksOnlyFormat => true;

    /// <inheritdoc/>
    public override Reject? Check(Literal.Map operation) => RegisterPayloads.Check(operation);

    /// <inheritdoc/>
    public override MemberState? Apply(in MemberOperation operation, out Reject why)
    {
        why = default;
        return new RegisterState(_writes.With(operation, operation.Payload["value"]));
    }

    /// <inheritdoc/>
    public override MemberCondition? ConditionOf(string kind, Literal argument) =>
        RegisterConditions.Of(kind, argument)?.ForMember<RegisterState>(state => state._writes.Candidates);
}
