using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>The commands and queries on the rules and the final items of a group. <see cref="SpaceMessages"/> has the others.</summary>
internal static class RuleMessages
{
    /// <summary>Replaces the rules. The present rules see <paramref name="Key"/> as <c>key</c>.</summary>
    public sealed record SetRules(string Text, string? Key) : SpaceMessages.Command
    {
        internal override Literal.Map PayloadFor(ReplicatedSpace space, DagVersion at) => GroupSpace.Of(space) is { } group
            ? Amendment.Replacing(group.RulesAt(at), GroupPayloads.Rules(Text, Key), group.OwnAuthor)
            : throw new ArgumentException(NoRules.Detail);
    }

    /// <summary>A query for the text of the rules.</summary>
    public sealed record GetRules : Query
    {
        protected override object AnswerFor(ReplicatedSpace space, GroupSpace group, DagVersion at) => group.RulesAt(at).Text;
    }

    /// <summary>A query for the key id of this device's person, as a string.</summary>
    /// <remarks>The rules never see a reader or a removed member, but her app still wants to know her items.</remarks>
    public sealed record GetAuthor : Query
    {
        protected override object AnswerFor(ReplicatedSpace space, GroupSpace group, DagVersion at) => group.OwnPerson;
    }

    /// <summary>A query that judges a transaction without writing it. It returns the <see cref="SpaceRefusal"/>, or true if there is none.</summary>
    public sealed record Foresee(SpaceMessages.Transact Transaction) : Query
    {
        protected override object AnswerFor(ReplicatedSpace space, GroupSpace group, DagVersion at)
        {
            Literal.Map payload;
            try
            {
                payload = Transaction.PayloadFor(space, at);
            }
            catch (ArgumentException impossible)
            {
                return new Reject(RejectCode.InvalidOperation, impossible.Message);
            }
            if (space.Check(payload, at) is Verdict.Refused(var malformed)) return malformed;
            return SpaceMessages.Command.RefusalOf(space, payload, at, author: default) ?? (object)true;
        }
    }

    /// <summary>A query for maps with only the final transactions. It returns a <see cref="SpaceSnapshot"/>.</summary>
    /// <param name="Members">The maps to read; an empty list selects all maps. A map is empty as long as its declaration is not final.</param>
    public sealed record ReadFinal(IReadOnlyList<SpaceMember> Members) : Query
    {
        protected override object AnswerFor(ReplicatedSpace space, GroupSpace group, DagVersion at)
        {
            var final = group.FinalVersionAt(at);
            var maps = Members.Count > 0 ? Members : (IReadOnlyList<SpaceMember>)new SpaceMessages.GetMembers().AnswerFor(space, at);
            var items = maps.DistinctBy(map => map.Id).ToDictionary(map => map.Id, map => (object?)(group.MapAt(map.Name, final) ?? ItemMap.Empty));
            return new SpaceSnapshot(maps, items, space.Scope.Log.PositionOf(final), new SpaceReview(space.Settle(final)).Count);
        }
    }

    /// <summary>A query that returns true if an item, or its absence, is final, and this person's last write of it was not rolled back.</summary>
    public sealed record IsFinal(string Map, string Key) : Query
    {
        protected override object AnswerFor(ReplicatedSpace space, GroupSpace group, DagVersion at)
        {
            var item = group.MapAt(Map, at)?[Key];
            if (!Equals(item, group.MapAt(Map, group.FinalVersionAt(at))?[Key])) return false;
            var now = space.Settle(at);
            // After a dismissal, the mark describes the winner's item. Without an item, it could only be taken for the success of the lost write.
            var rolledBack = item is null ? now.State.Open.Keys.Concat(now.State.Closed) : now.State.Open.Keys;
            return !IsLastOwnWriteIn([.. rolledBack.Except(CounterStarts.RolledBackIn(now))], group, now);
        }

        private bool IsLastOwnWriteIn(int[] rolledBack, GroupSpace group, Settlement now)
        {
            if (rolledBack.Length == 0) return false;
            var (log, onMap) = (group.Space.Scope.Log, GroupSpace.TagOfMap(Map));
            string person = (string)new GetAuthor().AnswerFor(group.Space, now.Version);
            int lost = rolledBack.Where(entry => log.TagsOf(entry).Contains(onMap) && IsOwnWrite(entry)).DefaultIfEmpty(-1).Max();
            if (lost < 0 || IsFulfilledRemoval(lost, group, now)) return false;
            if (HasWinnersValue(log.HashOf(lost), group, now)) return true;
            var later = log.EntriesBetween(log.VersionOf(lost), now.Version, TagFilter.Of(onMap));
            return !later.Any(entry => log.Precedes(lost, entry) && IsOwnWrite(entry) && now.Find(entry) is { Verdict.IsLive: true });

            bool IsOwnWrite(int entry) => group.AuthorOf(entry) == person && group.Writes(entry, Map, Key);
        }

        private bool IsFulfilledRemoval(int lost, GroupSpace group, Settlement now) =>
            group.MapAt(Map, now.Version)?[Key] is null
            && group.OperationsOf(lost).Last(one => one.Target.Name == Map && GroupPayloads.KeyOf(one.Payload) == Key).Payload.Text("action") == "delete";

        // After a double booking, this spares decrypting the loser's later writes.
        private bool HasWinnersValue(ContentHash lost, GroupSpace group, Settlement now) =>
            group.MapAt(Map, now.Version)?[Key] is { } item
            && now.Explain(lost)!.Winners.First is [.., var winner]
            && now.Explain(winner)!.Operations.Any(operation => operation.Payload.Equals(GroupPayloads.Put(Key, item)));
    }

    /// <summary>A query that refuses a space without rules.</summary>
    public abstract record Query : ObjectQuery<ReplicatedSpace>
    {
        internal sealed override object AnswerFor(ReplicatedSpace target, DagVersion at) =>
            GroupSpace.Of(target) is { } group ? AnswerFor(target, group, at) : NoRules;

        protected abstract object AnswerFor(ReplicatedSpace space, GroupSpace group, DagVersion at);
    }

    private static readonly Reject NoRules = new(RejectCode.InvalidOperation, "the space has no rules");
}
