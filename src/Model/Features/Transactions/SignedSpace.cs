using System.Diagnostics;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>The format <c>space_v1</c>: each entry has its own signature, and is admitted only if it could be applied after its own history.</summary>
/// <remarks>Source: docs/protocol/spaces.md.</remarks>
internal sealed class SignedSpace : ISpaceFormat
{
    private readonly ObjectScope _scope;
    private readonly SpaceEntryReader _reader;
    private readonly SpaceRules _rules;
    private readonly Settler<SpaceState> _settler;
    private SpaceState _initialMembers = SpaceState.Empty;   // The first states of members that are never void, added on demand.

    public SignedSpace(ObjectScope scope, SpaceCreate create)
    {
        (_scope, Create) = (scope, create);
        _reader = new(scope, create);
        Authority = create.Capabilities is { } capabilities ? new(scope, _reader, capabilities) : null;
        _rules = new(scope, create, _reader, Authority);
        _settler = new(scope.Log, _rules);
    }

    public string TypeId => SpaceType.Id;

    public SpaceCreate Create { get; }

    public SpaceAuthority? Authority { get; }

    public SpaceEntry EntryAt(int number) => _reader.EntryAt(number);

    public Literal.Map PayloadOf(int entry) => _scope.PayloadOf(entry);

    public IEnumerable<int> NotLiveAt(int entry) => _settler.StateOf(_settler.At(_scope.Log.VersionOf(entry))!).NotLive;

    public string AuthorOf(int entry) => EntryAt(entry).Author;

    public MemberDefinition MemberAt(int number) => ((SpaceEntry.Member)EntryAt(number)).Definition;

    public int? NumberOfMember(ContentHash id) => _scope.Log.TryIndex(id, out int number) ? number : null;

    public Settlement Settle(ReplicatedSpace space, DagVersion at)
    {
        _rules.CatchUp();
        return Settlement.By(_settler, space, at);
    }

    public IReadOnlyList<int> LatestSeals(DagVersion at) => _scope.Log.Cover(at, ReplicatedSpace.Seals);

    public Verdict Check(Literal.Map payload, DagVersion at)
    {
        if (SpaceEntryReader.KeyOf(payload, out var why) is not { } key) return why;
        if (Read(payload, at, out why) is not { } entry) return why;
        if (!BoundSignature.TryVerify(payload, key, _scope, TypeId, _scope.Log.PositionOf(at), out why)) return why;
        return CheckInHistory(entry, at) is { } refused ? refused : Verdict.Valid;
    }

    public SpaceEntry? Read(Literal.Map payload, DagVersion at, out Reject why)
    {
        _rules.CatchUp();
        return _reader.Read(payload, at, out why);
    }

    public (SettledVerdict Verdict, SpaceState After) Preview(SpaceEntry entry, ContentHash hash, DagVersion at, SpaceState before) =>
        _rules.Preview(entry, hash, at, before);

    public IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry)
    {
        if (payload.Text("action") == "seal") yield return ReplicatedSpace.SealTag;
        if (payload.Text("how") == "dismiss") yield return new Tag(ReplicatedSpace.DismissesKey, payload.Text("transaction")!);
        if (SpacePayloads.OriginalOf(payload) is { } original) yield return new Tag(ReplicatedSpace.ReplacesKey, original);
        var touched = payload.Text("how") == "retry" ? _scope.PayloadOf(NumberOf(payload.Text("transaction")!)) : payload;
        foreach (string member in SpacePayloads.MembersIn(touched).Distinct()) yield return new Tag(ReplicatedSpace.MemberKey, member);
        if (payload.Text("member") != SpacePayloads.Capabilities) yield break;
        var operation = ((Literal.Map)payload["payload"]!).With(SignedPayload.Author, payload.Text(SignedPayload.Author)!);
        foreach (var tag in Authority!.Capabilities.Describe(operation, entry)) yield return tag;
    }

    public Literal.Map Sign(Literal.Map payload, DagVersion at, SecretKey author) =>
        SpacePayloads.Sign(_scope.WithNonce(payload), author, _scope, _scope.Log.PositionOf(at));

    // Refuses an entry that could not be applied directly after its own history.
    // So an accepted transaction's conditions held when it was written, and only concurrent entries can cause its rollback.
    private Reject? CheckInHistory(SpaceEntry entry, DagVersion at)
    {
        if (entry is SpaceEntry.Seal && entry.Author != Create.SealAuthority) return Invalid("only the seal authority may seal");
        if (entry is SpaceEntry.Capability operation) return Authority!.Capabilities.CheckAuthored(operation.Payload, at);
        var before = DependsOnState(entry) ? _settler.StateOf(_settler.At(at)!) : _initialMembers;
        if (entry is SpaceEntry.Member && before.Members.Count >= Create.MembersMax)
            return new(RejectCode.OverLimit, $"the space has {Create.MembersMax} members, which is its limit");
        if (entry is SpaceEntry.Transact transaction && transaction.Require.Select(c => c.Check(before)).FirstOrDefault(c => c is not null) is { } unsupported)
            return unsupported;
        return _rules.JudgeNew(entry, at, before).Reason switch
        {
            null => null,
            SettledReason.NotAllowed("") => Invalid("only the transaction's author and creators may resolve it"),
            SettledReason.NotAllowed(var capability) => Invalid($"the author does not have capability '{capability}'"),
            SettledReason.ConditionFails(var index, _) => Invalid($"condition {index} does not hold"),
            SettledReason.Inapplicable(var index, var reason) => reason with { Detail = $"operation {index}: {reason.Detail}" },
            SettledReason.MemberVoid => Invalid("a member is void"),
            SettledReason.Revived => Invalid("the transaction is live: there is nothing to resolve"),
            SettledReason.Resolved => Invalid("the transaction has been resolved"),
            var other => Invalid(other.ToString()),
        };
    }

    // Each merge of long branches has an order of its own. Settling it is costly, and most entries get the same verdict after any order.
    private bool DependsOnState(SpaceEntry entry) => entry switch
    {
        SpaceEntry.Operation operation => !AcceptsAnywhere(operation.Target),
        SpaceEntry.Transact { Require: [] } transaction => !transaction.Members.All(AcceptsAnywhere),
        SpaceEntry.Seal => false,
        _ => true,
    };

    // Returns true if no revocation can void the member, and its state decides about no operation.
    private bool AcceptsAnywhere(MemberDefinition member)
    {
        if (_initialMembers.Members.TryGetValue(member.Entry, out var known)) return known.ChecksOnlyFormat;
        var added = EntryAt(member.Entry);
        if (!Create.IsCreator(added.Author) && _rules.CapabilitiesRequiredBy(added).Any()) return false;
        var initial = member.Start(_scope.Types, added.Author);
        _initialMembers = _initialMembers with { Members = _initialMembers.Members.Add(member.Entry, initial) };
        return initial.ChecksOnlyFormat;
    }

    private int NumberOf(string hash) =>
        _scope.Log.TryIndex(ContentHash.Parse(hash), out int number) ? number : throw new UnreachableException("an admitted resolve has no transaction");

    private static Reject Invalid(string detail) => new(RejectCode.InvalidOperation, detail);
}
