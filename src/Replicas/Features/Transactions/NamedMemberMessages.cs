using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Spaces;

/// <summary>Commands and queries for the members that an app names, and that are added when they are first needed.</summary>
internal static class NamedMemberMessages
{
    /// <summary>Adds a member, or is refused with <see cref="IsThere"/> or <see cref="NoCreator"/>. So two calls at once add one member.</summary>
    public sealed record AddOnce(string Name, Literal.Map Create) : IObjectCommand
    {
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            var space = target as ReplicatedSpace;
            why = space is null ? ObjectTypes.Mismatch<ReplicatedSpace>(target) : WhyNot(space, space.Settle(at).Members, author.KeyId);
            return why == default ? space!.Sign(SpacePayloads.Member(Name, Create), at, author) : null;
        }

        private Reject WhyNot(ReplicatedSpace space, IReadOnlyList<MemberDefinition> members, KeyId author)
        {
            if (members.Any(member => member.Name == Name)) return IsThere;
            if (!space.Create.IsCreator(author.ToString())) return NoCreator;
            bool isFull = Create.Text("type") == CounterType.Id && members.Count(member => member.Type.TypeId == CounterType.Id) >= CountersMax;
            return isFull ? NoRoomFor(Name) : default;
        }
    }

    /// <summary>Tries conditions with 0 for each counter that is missing; answers the <see cref="SpaceRefusal"/> of the first that fails, or true.</summary>
    public sealed record Foresee(IReadOnlyList<Requirement> Require) : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at)
        {
            var now = target.Settle(at);
            for (int index = 0; index < Require.Count; index++)
            {
                var condition = EqualValues.Spelled(Require[index], now);
                if (Look(condition, now) is not (false, var seen)) continue;
                var named = NamedCounters.Replace(condition, name => name);
                string text = SpaceText.Condition(named, id => now.Members.FirstOrDefault(member => member.Id.ToString() == id)?.Name ?? id);
                string message = $"condition {index} does not hold: {text}; seen: {SpaceText.Seen(seen)}";
                return new SpaceRefusal(new SettledReason.ConditionFails(index, seen), condition, message);
            }
            return true;
        }

        // Conditions on capabilities, and malformed ones, pass: the transaction itself is judged afterwards.
        private static (bool Holds, Literal Seen) Look(Literal condition, Settlement now)
        {
            if (condition is not Literal.Map map) return (true, true);
            if (map.Entries is [{ Key: "allOf" or "anyOf", Value: Literal.Array parts } only])
            {
                (bool Holds, Literal Seen)[] looks = [.. parts.Items.ToArray().Select(part => Look(part, now))];
                bool holds = only.Key == "allOf" ? looks.All(look => look.Holds) : looks.Any(look => look.Holds);
                return (holds, new Literal.Array([.. looks.Select(look => look.Seen)]));
            }
            var state = ContentHash.TryParse(map.Text("member") ?? "", out var id) ? now.Member(id) : null;
            if (map.Has(NamedCounters.Field)) state = new CounterState(0);
            if (state is null || map.Without("member").Without(NamedCounters.Field).Entries is not [var kind]) return (true, true);
            return state.ConditionOf(kind.Key, kind.Value)?.Look(state) ?? (true, true);
        }
    }

    /// <summary>Counts the transactions and plain operations; answers an <see cref="int"/>. Adding a member is neither.</summary>
    public sealed record CountWrites : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at) =>
            target.Scope.Log.EntriesBetween(DagVersion.Empty, at, TagFilter.OfKeys(ReplicatedSpace.MemberKey)).Count;
    }

    public static Reject NoRoomFor(string counter) =>
        new(RejectCode.OverLimit, $"a space has at most {CountersMax} counters, and no room for '{counter}': keep further keys in another space");

    public static readonly Reject IsThere = new(RejectCode.InvalidOperation, "the space has a member of that name");

    public static readonly Reject NoCreator = new(RejectCode.Declined, "a member is not here yet, and only the node that created the space adds it");

    /// <summary>Counters of one space. Its other 24 places stay free for the members of an app's next versions.</summary>
    public const int CountersMax = 1000;
}
