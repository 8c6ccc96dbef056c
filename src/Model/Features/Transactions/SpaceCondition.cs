using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>A precondition of a transaction, on the objects (members) in a space.</summary>
/// <remarks>Source: docs/protocol/types.md#conditions.</remarks>
internal abstract class SpaceCondition
{
    /// <summary>Evaluates the condition, and returns whether it holds and the observed value.</summary>
    /// <param name="state">The state of the space.</param>
    /// <param name="hasCapability">Returns true if an identity has a capability, as judged for the entry that contains the condition.</param>
    public abstract (bool Holds, Literal Seen) Evaluate(SpaceState state, Func<string, string, bool> hasCapability);

    /// <summary>The objects in the space that the condition refers to.</summary>
    public abstract IEnumerable<MemberDefinition> Members { get; }

    /// <summary>The pairs of identity and capability that the condition checks.</summary>
    public abstract IEnumerable<(string KeyId, string Capability)> Capabilities { get; }

    /// <summary>Returns true if an operation on a member could turn the condition from true to false.</summary>
    public abstract bool CanFalsify(SpaceState state, MemberDefinition member, Literal.Map operation);

    /// <summary>
    /// Returns a rejection if the condition asks an object for a kind of test that the object's type does not support. Returns null otherwise.
    /// </summary>
    public abstract Reject? Check(SpaceState state);

    public static SpaceCondition Compose(SpaceCondition[] parts, bool needsAll) => new Composed(parts, needsAll);

    /// <summary>A single test of one object in the space, given by the test's kind and argument.</summary>
    public sealed class OnMember(MemberDefinition member, string kind, Literal argument) : SpaceCondition
    {
        public override IEnumerable<MemberDefinition> Members => [member];

        public override IEnumerable<(string, string)> Capabilities => [];

        public override (bool Holds, Literal Seen) Evaluate(SpaceState state, Func<string, string, bool> hasCapability)
        {
            var memberState = state.Members[member.Entry];
            var (holds, observed) = memberState.ConditionOf(kind, argument) is { } condition ? condition.Look(memberState) : (false, false);
            return (holds, ObservedValue.Limit(observed, Limits.ConditionSeenBytesMax));
        }

        public override bool CanFalsify(SpaceState state, MemberDefinition changed, Literal.Map operation) =>
            changed.Equals(member) && state.Members.TryGetValue(member.Entry, out var memberState)
                && memberState.ConditionOf(kind, argument)?.IsFalsifiedBy(operation) == true;

        public override Reject? Check(SpaceState state)
        {
            if (!state.Members.TryGetValue(member.Entry, out var memberState) || memberState.ConditionOf(kind, argument) is not null) return null;
            return new(
                RejectCode.InvalidOperation,
                $"member '{Reject.Excerpt(member.Name)}' has no condition '{Reject.Excerpt(kind)}', or its argument is invalid");
        }
    }

    /// <summary>The condition that an identity has a capability.</summary>
    public sealed class HoldsCapability(string keyId, string capability) : SpaceCondition
    {
        public override IEnumerable<MemberDefinition> Members => [];

        public override IEnumerable<(string, string)> Capabilities => [(keyId, capability)];

        public override (bool Holds, Literal Seen) Evaluate(SpaceState state, Func<string, string, bool> hasCapability)
        {
            bool holds = hasCapability(keyId, capability);
            return (holds, holds);
        }

        public override bool CanFalsify(SpaceState state, MemberDefinition changed, Literal.Map operation) => false;

        public override Reject? Check(SpaceState state) => null;
    }

    private sealed class Composed(SpaceCondition[] parts, bool needsAll) : SpaceCondition
    {
        public override IEnumerable<MemberDefinition> Members => parts.SelectMany(part => part.Members);

        public override IEnumerable<(string, string)> Capabilities => parts.SelectMany(part => part.Capabilities);

        public override (bool Holds, Literal Seen) Evaluate(SpaceState state, Func<string, string, bool> hasCapability)
        {
            var observed = new List<Literal>();
            foreach (var part in parts)
            {
                var (holds, value) = part.Evaluate(state, hasCapability);
                observed.Add(value);
                if (holds != needsAll) return (holds, new Literal.Array([.. observed]));
            }
            return (needsAll, new Literal.Array([.. observed]));
        }

        public override bool CanFalsify(SpaceState state, MemberDefinition changed, Literal.Map operation) =>
            parts.Any(part => part.CanFalsify(state, changed, operation));

        public override Reject? Check(SpaceState state) => parts.Select(part => part.Check(state)).FirstOrDefault(why => why is not null);
    }
}
