using System.Diagnostics;
using Hhs.Model.Settling;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>
/// The rules that order the entries of a space, decide whether each is applied or rolled back, and apply it. <c>Settler</c> runs these rules.
/// </summary>
/// <remarks>Source: docs/protocol/spaces.md#verdicts.</remarks>
internal sealed class SpaceRules(ObjectScope scope, SpaceCreate create, SpaceEntryReader reader, SpaceAuthority? authority) : ISettlingRules<SpaceState>
{
    private readonly DagLog _log = scope.Log;
    private readonly List<bool> _isSeal = [];   // For each entry number, whether that entry is a seal, which makes its history final.
    private readonly List<Rank?> _ranks = [];

    /// <summary>Indexes the entries that were added to the log since the last call.</summary>
    public void CatchUp()
    {
        for (int number = _isSeal.Count; number < _log.Count; number++)
        {
            authority?.Append(number);
            _isSeal.Add(_log.TagsOf(number).Contains(ReplicatedSpace.SealTag));
            _ranks.Add(null);
        }
    }

    public bool IsSeal(int entry) => _isSeal[entry];

    public Rank RankOf(int entry) => _ranks[entry] ??= Rank.Of(SeniorityOf(entry), scope.Id, _log.HashOf(entry));

    public bool RestsOnAuthority(int entry) => reader.EntryAt(entry) switch
    {
        SpaceEntry.Create or SpaceEntry.Capability or SpaceEntry.Seal => false,
        // A transaction's outcome can depend on later entries even in a space without permissions, because a later entry can dismiss it.
        SpaceEntry.Transact => true,
        _ => authority is not null,
    };

    public IEnumerable<int> BarriersBetween(DagVersion one, DagVersion other)
    {
        if (ReferenceEquals(one, other)) return [];
        return
        [
            .. _log.EntriesBetween(one, other, Barrier),
            .. _log.EntriesBetween(other, one, Barrier),
            .. _log.EntriesBetween(one, other, Dismissal),
            .. _log.EntriesBetween(other, one, Dismissal),
        ];
    }

    public (SettledVerdict Verdict, SpaceState After) Settle(int entry, int place, SpaceState? before, DagVersion from) =>
        Judge(reader.EntryAt(entry), new(entry, _log.HashOf(entry), place, _log.VersionOf(entry), from), before ?? SpaceState.Empty, isNew: false);

    /// <summary>Returns whether a new entry would be applied or rolled back if it came directly after its own history. Nothing is changed.</summary>
    public SettledVerdict JudgeNew(SpaceEntry entry, DagVersion at, SpaceState before) => Preview(entry, default, at, before).Verdict;

    /// <summary>Returns the verdict on an entry that is not in the log, and the resulting state, if the entry came directly after a version.</summary>
    public (SettledVerdict Verdict, SpaceState After) Preview(SpaceEntry entry, ContentHash hash, DagVersion at, SpaceState before) =>
        Judge(entry, new(_log.Count, hash, int.MaxValue, at, at), before, isNew: true);

    private (SettledVerdict Verdict, SpaceState After) Judge(SpaceEntry entry, in SpacePlace at, SpaceState before, bool isNew)
    {
        switch (entry)
        {
            case SpaceEntry.Member(var author, var definition):
                if (NotAllowed(CapabilitiesRequiredBy(entry), author, at) is { } denied) return MarkVoid(denied, at, before);
                return (SettledVerdict.Live, before with
                {
                    Members = before.Members.Add(at.Number, definition.Start(scope.Types, author)),
                    Places = before.Places.Add(at.Number, at.Place),
                });
            case SpaceEntry.Operation(var author, var target, var payload):
                var why = NotAllowed(CapabilitiesRequiredBy(entry), author, at) ?? MemberVoid([target], before);
                if (why is not null) return MarkVoid(why, at, before);
                var operation = new MemberOperation(at.Hash, payload, author, at.Number, at.Number < _log.Count ? IsAncestorOf(at.Number) : null);
                return Apply([(target, operation)], before, isNew, out var after) is { } refused ? MarkVoid(refused, at, before) : (SettledVerdict.Live, after);
            case SpaceEntry.Transact transaction:
                var reason = TryApplyTransaction(transaction, transaction.Author, at, before, isNew, out after) ?? Dismissed(transaction, at);
                if (reason is null) return (SettledVerdict.Live, after);
                if (reason is SettledReason.NotAllowed) before = before.WithUnauthorized(at.Number, transaction.Author);
                return (new(transaction.IsReviewed ? Fate.Pending : Fate.Void, reason), before with { Open = before.Open.SetItem(at.Number, at.Place) });
            case SpaceEntry.Resolve resolve:
                return TryResolve(resolve, at, before, out after) is { } failed ? MarkVoid(failed, at, before) : (SettledVerdict.Live, after);
            case SpaceEntry.Create or SpaceEntry.Capability or SpaceEntry.Seal:
                return (SettledVerdict.Live, before);
            default:
                throw new UnreachableException(entry.ToString());
        }
    }

    private static (SettledVerdict, SpaceState) MarkVoid(SettledReason why, in SpacePlace at, SpaceState before) =>
        (new(Fate.Void, why), before with { Others = before.Others.Add(at.Number) });

    // Applies a transaction, or returns the reason why it must be rolled back.
    // A retry uses this method too: `author` and `at` then belong to the entry that requests the retry.
    private SettledReason? TryApplyTransaction(SpaceEntry.Transact transaction, string author, in SpacePlace at,
        SpaceState before, bool isNew, out SpaceState after)
    {
        after = before;
        if ((NotAllowed(CapabilitiesRequiredBy(transaction), author, at) ?? MemberVoid(transaction.Members, before)) is { } why) return why;
        var (version, from) = (at.At, at.From);
        for (int i = 0; i < transaction.Require.Length; i++)
        {
            var (holds, value) = transaction.Require[i].Evaluate(before, (keyId, capability) => Has(keyId, capability, version, from));
            if (!holds) return new SettledReason.ConditionFails(i, value);
        }
        var operations = new (MemberDefinition, MemberOperation)[transaction.Ops.Length];
        for (int i = 0; i < operations.Length; i++)
            operations[i] = (transaction.Ops[i].Target, new(OperationId(at.Hash, i), transaction.Ops[i].Payload, author, at.Number, null));
        return Apply(operations, before, isNew, out after);
    }

    private SettledReason? TryResolve(SpaceEntry.Resolve resolve, in SpacePlace at, SpaceState before, out SpaceState after)
    {
        after = before;
        if (before.Closed.Contains(resolve.Transaction)) return new SettledReason.Resolved();
        if (!before.Open.ContainsKey(resolve.Transaction)) return new SettledReason.Revived();
        var transaction = (SpaceEntry.Transact)reader.EntryAt(resolve.Transaction);
        if (!MayResolve(resolve, transaction, at.At, at.From)) return new SettledReason.NotAllowed(create.Requires.GetValueOrDefault("resolve", ""));
        if (resolve.IsRetried && TryApplyTransaction(transaction, resolve.Author, at, before, isNew: false, out after) is { } why) return why;
        after = after with { Open = after.Open.Remove(resolve.Transaction), Closed = after.Closed.Add(resolve.Transaction) };
        return null;
    }

    private bool MayResolve(SpaceEntry.Resolve resolve, SpaceEntry.Transact transaction, DagVersion at, DagVersion from) =>
        resolve.Author == transaction.Author || create.IsCreator(resolve.Author)
        || (create.Requires.TryGetValue("resolve", out string? capability) && Has(resolve.Author, capability, at, from));

    // Returns a reason if an authorized user has dismissed (given up) the transaction, and null otherwise.
    // A dismissed transaction is never applied, even if its conditions hold again, because the user may have done something else in its place.
    private SettledReason.Dismissed? Dismissed(SpaceEntry.Transact transaction, in SpacePlace at)
    {
        if (at.Number >= _log.Count) return null;
        var dismissals = _log.EntriesBetween(DagVersion.Empty, at.From, TagFilter.Of(new Tag(ReplicatedSpace.DismissesKey, at.Hash)));
        foreach (int entry in dismissals)
        {
            if (MayResolve((SpaceEntry.Resolve)reader.EntryAt(entry), transaction, _log.VersionOf(entry), at.From)) return new(_log.HashOf(entry));
        }
        return null;
    }

    private static SettledReason? Apply(
        ReadOnlySpan<(MemberDefinition Target, MemberOperation Operation)> operations,
        SpaceState before,
        bool isNew,
        out SpaceState after)
    {
        after = before;
        var members = before.Members;
        for (int i = 0; i < operations.Length; i++)
        {
            var (target, operation) = operations[i];
            var state = members[target.Entry];
            if (isNew && state.Check(operation.Payload) is { } invalid) return new SettledReason.Inapplicable(i, invalid);
            if (state.Apply(operation, out var why) is not { } next) return new SettledReason.Inapplicable(i, why);
            members = members.SetItem(target.Entry, next);
        }
        after = before with { Members = members };
        return null;
    }

    private static SettledReason? MemberVoid(IEnumerable<MemberDefinition> members, SpaceState state) =>
        members.FirstOrDefault(member => !state.Members.ContainsKey(member.Entry)) is { } missing ? new SettledReason.MemberVoid(missing.Id) : null;

    private SettledReason? NotAllowed(IEnumerable<string> capabilities, string author, in SpacePlace at)
    {
        foreach (string capability in capabilities)
        {
            if (!Has(author, capability, at.At, at.From)) return new SettledReason.NotAllowed(capability);
        }
        return null;
    }

    /// <summary>Returns the capabilities that an entry requires of its author.</summary>
    public IEnumerable<string> CapabilitiesRequiredBy(SpaceEntry entry) => entry switch
    {
        _ when authority is null => [],
        SpaceEntry.Member => Required("member"),
        SpaceEntry.Operation operation => Required("op").Concat(Required(operation.Target, operation.Payload)),
        SpaceEntry.Transact transaction => Required("transact").Concat(transaction.Ops.SelectMany(op => Required(op.Target, op.Payload))),
        _ => [],
    };

    /// <summary>Returns the id of one operation in a transaction, or in the retry of a transaction.</summary>
    /// <param name="entry">The hash of the transaction, or of the resolve entry that retries it.</param>
    /// <param name="index">The zero-based index of the operation.</param>
    public static ContentHash OperationId(ContentHash entry, int index) => CanonicalJson.Hash(Literal.Map.Of(("entry", entry.ToString()), ("op", index)));

    private IEnumerable<string> Required(string action) => create.Requires.TryGetValue(action, out string? capability) ? [capability] : [];

    private static IEnumerable<string> Required(MemberDefinition target, Literal.Map operation) =>
        operation.Text("action") is { } action && target.Requires.TryGetValue(action, out string? capability) ? [capability] : [];

    private bool Has(string keyId, string capability, DagVersion at, DagVersion from) =>
        create.IsCreator(keyId) || (authority?.Has(keyId, capability, at, from) ?? false);

    private Func<int, bool> IsAncestorOf(int entry) => earlier => _log.Precedes(earlier, entry);

    private static readonly TagFilter Barrier = TagFilter.OfKeys(CapabilityTags.Barrier), Dismissal = TagFilter.OfKeys(ReplicatedSpace.DismissesKey);

    private long SeniorityOf(int entry)
    {
        string author = reader.EntryAt(entry).Author;
        if (author.Length == 0 || create.IsCreator(author)) return 0;
        return authority?.SeniorityOf(author, _log.VersionBefore(entry)) ?? Rank.NoSeniority;
    }
}

/// <summary>The context that is needed to decide whether an entry is applied or rolled back.</summary>
/// <param name="Number">The entry's number in the log, or the next free number if the entry is not in the log yet.</param>
/// <param name="Hash">The entry's hash.</param>
/// <param name="Place">The number of entries before it in the agreed total order.</param>
/// <param name="At">The version at which the author's rights are checked: the entry with its history.</param>
/// <param name="From">A later version. Concurrent revokes in it also apply to the check of the author's rights.</param>
internal readonly record struct SpacePlace(int Number, ContentHash Hash, int Place, DagVersion At, DagVersion From);
