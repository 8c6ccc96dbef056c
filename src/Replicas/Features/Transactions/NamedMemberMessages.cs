using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Settling;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Commands and queries for space members that an app identifies by name, and that are added on first use.</summary>
internal static class NamedMemberMessages
{
    /// <summary>
    /// Adds a member to a space unless the name is taken, so two simultaneous calls add only one member.
    /// It fails with <see cref="AlreadyExists"/> if the name is taken, and with <see cref="NotCreator"/> if the author did not create the space.
    /// </summary>
    public sealed record AddOnce(string Name, Literal.Map Create) : IObjectCommand
    {
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            var space = target as ReplicatedSpace;
            why = space is null ? CommandHelpers.Mismatch<ReplicatedSpace>(target) : Validate(space, space.Settle(at).Members, author.KeyId);
            return why == default ? space!.Sign(SpacePayloads.Member(Name, Create), at, author) : null;
        }

        private Reject Validate(ReplicatedSpace space, IReadOnlyList<MemberDefinition> members, KeyId author)
        {
            if (members.Any(member => member.Name == Name)) return AlreadyExists;
            if (!space.Create.IsCreator(author.ToString())) return NotCreator;
            bool isFull = Create.Text("type") == CounterType.Id && members.Count(member => member.Type.TypeId == CounterType.Id) >= CountersMax;
            return isFull ? CounterLimitError(Name) : default;
        }
    }

    /// <summary>
    /// A query that evaluates a transaction's conditions without writing anything. A counter that does not exist yet counts as 0.
    /// It returns the <see cref="SpaceRefusal"/> of the first failed condition, or true if all hold.
    /// </summary>
    public sealed record Foresee(IReadOnlyList<Requirement> Require) : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at)
        {
            var now = target.Settle(at);
            for (int index = 0; index < Require.Count; index++)
            {
                var condition = EqualValues.WithStoredValues(Require[index], now);
                if (Evaluate(condition, now) is not (false, var seen)) continue;
                var named = NamedCounters.Replace(condition, name => name);
                string text = SpaceText.Condition(named, id => now.Members.FirstOrDefault(member => member.Id.ToString() == id)?.Name ?? id);
                string message = $"condition {index} does not hold: {text}; seen: {SpaceText.Seen(seen)}";
                return new SpaceRefusal(new SettledReason.ConditionFails(index, seen), condition, message);
            }
            return true;
        }

        // Evaluates one condition for the dry run. A malformed condition or a condition on permissions is treated as true, because the real
        // transaction is fully validated afterwards.
        private static (bool Holds, Literal Seen) Evaluate(Literal condition, Settlement now)
        {
            if (condition is not Literal.Map map) return (true, true);
            if (map.Entries is [{ Key: "allOf" or "anyOf", Value: Literal.Array parts } only])
            {
                (bool Holds, Literal Seen)[] results = [.. parts.Items.ToArray().Select(part => Evaluate(part, now))];
                bool holds = only.Key == "allOf" ? results.All(result => result.Holds) : results.Any(result => result.Holds);
                return (holds, new Literal.Array([.. results.Select(result => result.Seen)]));
            }
            var state = ContentHash.TryParse(map.Text("member") ?? "", out var id) ? now.Member(id) : null;
            if (map.Has(NamedCounters.Field)) state = new CounterState(0);
            if (state is null || map.Without("member").Without(NamedCounters.Field).Entries is not [var kind]) return (true, true);
            return state.ConditionOf(kind.Key, kind.Value)?.Look(state) ?? (true, true);
        }
    }

    /// <summary>
    /// A query for the number of writes to a space, as an <see cref="int"/>.
    /// It counts transactions and operations outside transactions, but not the entries that add a member.
    /// </summary>
    public sealed record CountWrites : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at) =>
            target.Scope.Log.EntriesBetween(DagVersion.Empty, at, TagFilter.OfKeys(ReplicatedSpace.MemberKey)).Count;
    }

    public static Reject CounterLimitError(string counter) =>
        new(RejectCode.OverLimit, $"a space has at most {CountersMax} counters, and no room for '{counter}': keep further keys in another space");

    public static readonly Reject AlreadyExists = new(RejectCode.InvalidOperation, "the space has a member of that name");

    public static readonly Reject NotCreator = new(RejectCode.Declined, "a member is not here yet, and only the node that created the space adds it");

    /// <summary>
    /// The maximum number of counters in a space. A space can have 1,024 members, so this leaves room for 24 others, such as those that a
    /// later version of the app adds.
    /// </summary>
    public const int CountersMax = 1000;
}
