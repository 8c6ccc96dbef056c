using Hhs.Actors.Spaces;
using Hhs.Model.Settling;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Actors.Objects;

/// <summary>Commands and queries for a space. For the permissions of a space, see <see cref="CapabilityMessages"/>.</summary>
public static class SpaceMessages
{
    /// <summary>Writes a payload that was built with <see cref="SpacePayloads"/>. The node's identity signs it.</summary>
    public sealed record Write(Literal.Map Payload) : Command
    {
        internal override Literal.Map PayloadFor(ReplicatedSpace space, DagVersion at) => Payload;
    }

    /// <summary>Writes a transaction: its conditions, and the operations that take effect if the conditions hold.</summary>
    public sealed record Transact(IReadOnlyList<Requirement> Require, IReadOnlyList<SpaceOperation> Operations, OnConflict OnConflict)
        : Command, IConcurrentCommand
    {
        Reject? IConcurrentCommand.Plan(ReplicatedObject target, DagVersion now, List<IObjectCommand> operations, List<ContentHash> unseenEntries)
        {
            operations.AddRange(TransactionPayloads.StartsBefore(this, target, now).Append(this));
            return null;
        }

        internal override Literal.Map PayloadFor(ReplicatedSpace space, DagVersion at)
        {
            var now = space.Settle(at);
            if (space.Create.HasRules) return TransactionPayloads.PayloadOf(this, now);
            var (operations, written) = (new List<(string, Literal.Map)>(), new Dictionary<ContentHash, MemberState?>());
            foreach (var op in Operations)
            {
                var state = written.GetValueOrDefault(op.Member) ?? now.Member(op.Member);
                foreach (var payload in op.Make(state ?? throw new ArgumentException($"the space has no member {op.Member}")))
                {
                    operations.Add((op.Member.ToString(), payload));
                    // Apply each operation to a working copy of the record's state.
                    // A later Put in this transaction writes only what differs from that state, so the state must include the earlier operations.
                    if (state is not RecordState || state.Check(payload) is not null) continue;
                    written[op.Member] = state = state.Apply(new(default, payload, "", 0, null), out _);
                }
            }
            if (operations.Count == 0) throw new ArgumentException("the transaction does nothing: give it at least one operation");
            return SpacePayloads.Transact(Require.Select(r => EqualValues.WithStoredValues(r, now)), operations, OnConflict == OnConflict.Review);
        }
    }

    /// <summary>A query for the options with which the space was created. It returns <see cref="SpaceCreate"/>.</summary>
    public sealed record GetCreate : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at) => target.Create;
    }

    /// <summary>A query for the members. It returns a list of <see cref="SpaceMember"/>, in the order in which they were added.</summary>
    public sealed record GetMembers : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at) => MembersOf(target.Settle(at));
    }

    /// <summary>A query for the contents of members at one version. It returns a <see cref="SpaceSnapshot"/>.</summary>
    /// <param name="Members">The members to read; an empty list selects all members.</param>
    public sealed record Read(IReadOnlyList<SpaceMember> Members) : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at)
        {
            var settled = target.Settle(at);
            return SpaceSnapshot.Of(settled, Members.Count > 0 ? Members : MembersOf(settled), target.Scope.Log.PositionOf(at));
        }
    }

    /// <summary>
    /// A query for the rolled-back transactions that are waiting to be retried or dismissed.
    /// It returns a list of <see cref="Explanation"/>, in the order on which all replicas agree.
    /// In a group, the transactions of this device's person come first.
    /// </summary>
    public sealed record Review(int Skip, int Most) : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at)
        {
            var now = target.Settle(at);
            return new SpaceReview(now).Page(Skip, Most, includesVoid: true).Select(new Attempts(now).Explain).ToArray();
        }
    }

    /// <summary>A query that tells whether an entry is in effect or rolled back, and why. It returns an <see cref="Explanation"/>.</summary>
    public sealed record Explain(ContentHash Entry) : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at) =>
            (object?)ExplainAt(target, Entry, at) ?? new Reject(RejectCode.InvalidOperation, $"the object has no entry {Entry} here");
    }

    /// <summary>Like <see cref="Explain"/>, for an entry that was once in the local log. It also explains a transaction that a server has rejected.</summary>
    /// <remarks>A group may leave out the conditions and operations of an old write.</remarks>
    internal sealed record ExplainKnown(ContentHash Entry) : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at) =>
            ServedSpace.ExplainIfRejected(target, Entry) ?? new Explain(Entry).AnswerFor(target, at);
    }

    /// <summary>A query for the conflicts between concurrent operations on the members. It returns a list of <see cref="MemberConflict"/>.</summary>
    public sealed record Conflicts : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at) =>
            target.Settle(at).Conflicts().Select(each => new MemberConflict(MemberOf(each.Member), each.Conflict)).ToArray();
    }

    /// <summary>
    /// A query for the latest seals (entries that make earlier transactions final) if they contradict each other.
    /// It returns a list of entry hashes, which is normally empty.
    /// </summary>
    public sealed record ContradictingSeals : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at) => target.ContradictingSeals(at);
    }

    /// <summary>
    /// A query for the earliest contradicting seals (entries that make earlier transactions final). It returns a list of pairs of entry hashes.
    /// </summary>
    public sealed record Equivocations : ObjectQuery<ReplicatedSpace>
    {
        internal override object AnswerFor(ReplicatedSpace target, DagVersion at) => target.Settle(at).Equivocations;
    }

    /// <summary>
    /// A subscription to the outcome of one entry. It reports an <see cref="Explanation"/> whenever the entry may have been rolled back or
    /// restored, or its finality may have changed.
    /// </summary>
    public sealed record FateOf(ContentHash Entry) : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
        {
            if (target is not ReplicatedSpace space) return null;
            if (ServedSpace.ExplainIfRejected(space, Entry) is { } rejected) return rejected;
            // Computing the delta is cheap, because it looks only at the new changes.
            // So use it to skip the costlier explanation when the changes cannot affect the entry.
            if (space.Delta(before, after) is not { IsEmpty: false } delta) return null;
            var entry = space.CurrentEntryOf(Entry);
            return delta.IsSealed || delta.Fates.Any(changed => changed.Entry == entry) ? ExplainAt(space, Entry, after) : null;
        }
    }

    /// <summary>A command that writes an entry to a space. The node's identity signs the entry.</summary>
    public abstract record Command : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            if (target is not ReplicatedSpace space) return CommandHelpers.Refuse(CommandHelpers.Mismatch<ReplicatedSpace>(target), out why);
            var payload = PayloadFor(space, at);
            bool isUserOfServer = ServedSpace.IsServed(space.Create) && !space.Create.IsCreator(author.KeyId.ToString());
            if (isUserOfServer && payload.Text("action") != "transact") return CommandHelpers.Refuse(ServedSpace.OnlyTransactions, out why);
            // Admission does not apply the rules of a space. The entry would be stored and synced, only to be void on every device.
            if (space.Create.HasRules && RefusalOf(space, payload, at, author.KeyId) is { } refusal)
                return CommandHelpers.Refuse(refusal.Text, out why);
            why = default;
            return space.Sign(payload, at, author);
        }

        // Explains a refusal, because the caller needs to know which condition failed and which value was found.
        object? IObjectCommand.Explain(ReplicatedObject target, DagVersion at, SecretKey author)
        {
            if (target is not ReplicatedSpace space) return null;
            var payload = space.Create.HasRules ? PayloadFor(space, at) : Build(target, at, author, out _) as Literal.Map;
            return payload is null ? null : RefusalOf(space, payload, at, author.KeyId);
        }

        /// <summary>Returns the reason why a payload would have no effect, or null. <paramref name="author"/> is named if a permission is missing.</summary>
        internal static SpaceRefusal? RefusalOf(ReplicatedSpace space, Literal.Map payload, DagVersion at, KeyId author)
        {
            Literal.Map? PayloadOf(string id) =>
                ContentHash.TryParse(id, out var hash) && space.Scope.Log.TryIndex(hash, out int number) ? space.Scope.PayloadOf(number) : null;
            var nameOf = SpaceText.NamesIn(space);
            var source = PayloadOf(payload.Text("transaction") ?? "") ?? payload;
            switch (space.Foresee(payload, at))
            {
                case SettledReason.ConditionFails(var index, var seen) reason:
                    var condition = ((Literal.Array)source["require"]!).Items[index];
                    string message = $"condition {index} does not hold: {SpaceText.Condition(condition, nameOf)}; seen: {SpaceText.Seen(seen)}";
                    if (space.Create.HasRules) message = GroupReasons.Of(reason, condition) ?? message;
                    return new SpaceRefusal(reason, condition, message);
                case SettledReason.NotAllowed(var capability) reason:
                    return new SpaceRefusal(reason, null, capability.Length == 0
                        ? "only the transaction's author and creators may resolve it" : $"author '{author}' does not have capability '{capability}'");
                case SettledReason.Inapplicable reason when space.Create.HasRules:
                    var operation = (Literal.Map)((Literal.Array)source["ops"]!).Items[reason.Index];
                    return new SpaceRefusal(reason, null, GroupReasons.Of(reason, operation.Text("member")!));
                case SettledReason.Inapplicable(var index, var rejected) reason:
                    return new SpaceRefusal(reason, null, $"operation {index} is not possible: {rejected.Detail}");
                case SettledReason.MemberVoid(var member) reason:
                    return new SpaceRefusal(reason, null, $"member '{nameOf(member.ToString())}' is void: its author lost the permission to add it");
                case SettledReason.RuleFails reason:
                    return new SpaceRefusal(reason, null, GroupReasons.Of(reason));
                case SettledReason.Revived reason:
                    return new SpaceRefusal(reason, null, "the transaction is live: there is nothing to resolve");
                case SettledReason.Dismissed(var by) reason:
                    return new SpaceRefusal(reason, null, $"the transaction was given up by {by}, for good");
                case SettledReason.Resolved reason:
                    return new SpaceRefusal(reason, null, "the transaction has been resolved already");
                default:
                    return null;
            }
        }

        internal abstract Literal.Map PayloadFor(ReplicatedSpace space, DagVersion at);
    }

    // A transaction of a served space may have been signed again. Its explanation keeps the hash that the app knows.
    private static Explanation? ExplainAt(ReplicatedSpace space, ContentHash entry, DagVersion at) =>
        space.Settle(at).Explain(space.CurrentEntryOf(entry)) is { } explanation ? explanation with { Entry = entry } : null;

    private static SpaceMember MemberOf(MemberDefinition member) => SpaceMember.Of(member.Id, member.Name, member.Type.TypeId);

    private static IReadOnlyList<SpaceMember> MembersOf(Settlement settled) => settled.Members.Select(MemberOf).ToArray();
}

/// <summary>A conflict between concurrent operations on a member of a space.</summary>
public sealed record MemberConflict(SpaceMember Member, Conflict Conflict);
