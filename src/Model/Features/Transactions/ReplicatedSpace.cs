using Hhs.Model.Settling;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;

namespace Hhs.Model.Types.Space;

/// <summary>A space: several objects, called members, in one log. Transactions change them together, and are rolled back if they conflict.</summary>
/// <remarks>Source: docs/protocol/spaces.md.</remarks>
public sealed class ReplicatedSpace : ReplicatedObject
{
    internal ReplicatedSpace(ObjectScope scope, ISpaceFormat format) : base(scope) => Format = format;

    /// <inheritdoc/>
    public override string TypeId => Format.TypeId;

    /// <summary>The parsed create payload.</summary>
    public SpaceCreate Create => Format.Create;

    /// <summary>The capability object, whose entries are in the space's own log. Null if the space has no permissions.</summary>
    public ReplicatedCapabilities? Capabilities => Format.Authority?.Capabilities;

    internal ISpaceFormat Format { get; }

    internal override bool HasFinality => true;

    /// <summary>
    /// Puts the entries of a version into the total order that all replicas agree on, and applies them.
    /// The result tells which entries were rolled back, and holds the state of each object in the space.
    /// </summary>
    internal Settlement Settle(DagVersion at) => Format.Settle(this, at);

    /// <summary>Returns the latest seals if they are concurrent with each other. A seal is an entry that makes all entries in its history final.</summary>
    /// <remarks>
    /// <para>The list is normally empty. Only one identity may write seals, and one machine bases each seal on all entries that it has.
    /// So concurrent seals show a problem: either the identity is also in use on another machine, or its store has lost earlier
    /// seals.</para>
    /// <para>Concurrent seals make nothing final. The list becomes empty again once a new seal follows them all.
    /// It is in ascending order, and has at most <see cref="Limits.WinnersMax"/> items. Source: docs/protocol/spaces.md.</para>
    /// </remarks>
    internal IReadOnlyList<ContentHash> ContradictingSeals(DagVersion at)
    {
        var latest = Format.LatestSeals(at);
        return latest.Count < 2 ? [] : latest.Take(Limits.WinnersMax).Select(Scope.Log.HashOf).ToArray();
    }

    /// <inheritdoc/>
    public override Verdict Check(Literal payload, DagVersion at)
    {
        if (payload is not Literal.Map map) return Invalid("an entry of a space is a map");
        if (at.IsEmpty) return Invalid("an entry of a space must have predecessors");
        if (!Scope.Log.IsMinimal(at)) return Invalid("the predecessors reach one another");
        return Format.Check(map, at);
    }

    internal override bool AffectsConcurrentWrites(Literal.Map payload) => payload.Text("action") is "seal" or "transact" or "resolve"
        || (payload.Text("member") == SpacePayloads.Capabilities && Capabilities!.AffectsConcurrentWrites((Literal.Map)payload["payload"]!));

    internal override Reject? CheckPermission(Literal.Map payload, DagVersion at) => payload.Text("member") == SpacePayloads.Capabilities
        ? Capabilities!.CheckPermission(((Literal.Map)payload["payload"]!).With(SignedPayload.Author, payload.Text(SignedPayload.Author)!), at)
        : Foresee(payload, at) is SettledReason.NotAllowed(var capability) ? Invalid($"the author does not have capability '{capability}'") : null;

    internal override IEnumerable<int> RequiredAncestors(Literal.Map payload, DagVersion at)
    {
        string author = payload.Text(SignedPayload.Author)!;
        var rights = Capabilities?.RightsOf(author, at) ?? [];
        return payload.Text("member") == SpacePayloads.Capabilities
            ? Capabilities!.RequiredAncestors(((Literal.Map)payload["payload"]!).With(SignedPayload.Author, author), at)
            : rights.Concat(SpacePayloads.MembersIn(payload).Distinct().SelectMany(LatestChangesOf));

        IEnumerable<int> LatestChangesOf(string member) => Scope.Log.Cover(at, TagFilter.Of(new Tag(MemberKey, member)));
    }

    /// <summary>
    /// Builds a filler operation that changes nothing. It enrolls a known identity again, or adds 1 to a counter and subtracts 1 again.
    /// Returns null if neither is possible.
    /// </summary>
    internal override Literal.Map? PreparatoryOperation(Literal.Map payload, DagVersion at, SecretKey author)
    {
        if (Capabilities?.PreparatoryOperation(payload, at, author) is { } known) return SpacePayloads.Op(SpacePayloads.Capabilities, known);
        string? counter = Settle(at).Members.FirstOrDefault(member => member.Type.TypeId == CounterType.Id)?.Id.ToString();
        return counter is null ? null : SpacePayloads.Transact([], [(counter, CounterPayloads.Add(1)), (counter, CounterPayloads.Add(-1))], isReviewed: false);
    }

    internal override Literal.Map SignAgainAt(Literal.Map payload, DagVersion at, SecretKey author) => Sign(payload, at, author);

    internal override bool IsAdministeredBy(KeyId key) => Create.IsCreator(key.ToString());

    internal override SignatureClaim? SignatureOf(Literal.Map payload, Position prevEntryHashes) =>
        SpaceEntryReader.KeyOf(payload, out _) is { } key ? new(payload, key, new(Scope, TypeId, prevEntryHashes)) : null;

    /// <summary>
    /// Predicts whether a new entry could be applied on top of a version. Returns the reason why it could not.
    /// Returns null if it could, and also if the payload is not a valid entry at that version.
    /// </summary>
    /// <param name="payload">The entry's signed payload.</param>
    /// <param name="at">The version that the entry would be based on.</param>
    internal SettledReason? Foresee(Literal.Map payload, DagVersion at)
    {
        var before = Settle(at).State;
        if (Format.Read(payload, at, out _) is not { } entry || entry is SpaceEntry.Capability) return null;
        bool hasUnsupportedCondition = entry is SpaceEntry.Transact transaction && transaction.Require.Any(condition => condition.Check(before) is not null);
        return hasUnsupportedCondition ? null : Format.Preview(entry, default, at, before).Verdict.Reason;
    }

    /// <summary>Parses a transaction that is not in the log. Returns null and sets the reason if it is malformed, or is another kind of entry.</summary>
    internal SpaceEntry.Transact? ReadTransaction(Literal.Map payload, Settlement at, out Reject why)
    {
        why = Invalid("the entry is not a transaction");
        if (payload.Text("action") != "transact") return null;
        if (Format.Read(payload, at.Version, out why) is not SpaceEntry.Transact transaction) return null;
        why = transaction.Require.Select(condition => condition.Check(at.State)).FirstOrDefault(error => error is not null) ?? default;
        return why == default ? transaction : null;
    }

    /// <inheritdoc cref="ISpaceFormat.Preview"/>
    internal (SettledVerdict Verdict, SpaceState After) Preview(SpaceEntry.Transact transaction, ContentHash hash, Settlement at) =>
        Format.Preview(transaction, hash, at.Version, at.State);

    /// <summary>Returns the entry that replaces a transaction which was signed again, or else the given entry.</summary>
    internal ContentHash CurrentEntryOf(ContentHash transaction)
    {
        if (Scope.Log.Contains(transaction)) return transaction;
        return Scope.Log.EntriesWith(new Tag(ReplacesKey, transaction)) is [var first, ..] ? Scope.Log.HashOf(first) : transaction;
    }

    /// <summary>Returns the entry in which a transaction counts: its first entry, or one that replaces it. Null if there is none.</summary>
    internal ContentHash? LiveEntryOf(ContentHash transaction)
    {
        var log = Scope.Log;
        IEnumerable<int> entries = log.EntriesWith(new Tag(ReplacesKey, transaction));
        if (log.TryIndex(transaction, out int first)) entries = entries.Prepend(first);
        foreach (int entry in entries)
        {
            if (!Settle(log.FrontierVersion).State.Open.ContainsKey(entry)) return log.HashOf(entry);
        }
        return null;
    }

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() => Capabilities?.TagsOfCreate() ?? [];

    /// <inheritdoc/>
    public override IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry) => Format.Describe(payload, entry);

    /// <inheritdoc/>
    public override SpaceDelta Delta(DagVersion start, DagVersion end) =>
        Format.GivenDelta(start, end) ?? SpaceDelta.Between(Settle(start), Settle(end), this, ObjectDelta.BoundOf(Scope.Log, start, end));

    internal override IEnumerable<StateCollection> StateAt(DagVersion at)
    {
        var settled = Settle(at);
        return SpaceStateCollections.Of(this, settled, before => settled.DivergingOperations(Settle(before)));
    }

    /// <summary>Adds a nonce and a signature, and returns the payload to append on top of a version.</summary>
    public Literal.Map Sign(Literal.Map payload, DagVersion at, SecretKey author) => Format.Sign(payload, at, author);

    internal static readonly Tag SealTag = new("seal", "t");

    internal static readonly TagFilter Seals = TagFilter.Of(SealTag);

    /// <summary>The key of the index tag that names each object in the space that an entry operates on.</summary>
    internal const string MemberKey = "on";

    /// <summary>The key of the index tag on an entry that dismisses (gives up) a rolled-back transaction. Its value is the transaction's hash.</summary>
    internal const string DismissesKey = "dismisses";

    /// <summary>The key of the index tag on a transaction that was signed again. Its value is the hash of the transaction's first entry.</summary>
    internal const string ReplacesKey = "replaces";
}
