using Hhs.Model.Settling;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Reads a <i>space with rules</i>, the predecessor of groups, and presents it as a group that takes no writes.</summary>
/// <remarks>
/// <para>
/// It is the contents of a private object. Admission checks only the form of an entry, so one that breaks a rule stays in the log without effect.
/// <see cref="RuledOrder"/> puts the entries into the order on which all members agree, and <see cref="RuledVerdicts"/> judges each at its place.
/// </para>
/// <para>All versions are those of the decrypted log. Not thread-safe. Source: docs/protocol/ruled-spaces.md.</para>
/// </remarks>
internal sealed class RetiredSpace : GroupSpace
{
    private readonly EntryAuthors _authors;
    private readonly RuledEntryReader _reader;
    private readonly RuledOrder _order;
    private (Literal.Map? Payload, SpaceEntry? Entry) _lastChecked;

    private RetiredSpace(ObjectScope scope, RuleBook firstRules, EntryAuthors authors) : base(scope, firstRules, authors.Founder)
    {
        _authors = authors;
        _reader = new(scope, Maps);
        _order = new(scope, _reader, authors, Maps, firstRules);
    }

    public static RetiredSpace Open(ObjectScope scope, RuleBook firstRules) => new(scope, firstRules, new((DecryptedContents)scope.ExternalPermissions!));

    public override RuleAuthor? OwnAuthor => null;

    public override string OwnPerson => _authors.OwnPerson;

    /// <summary>Returns the key id of the device that was to seal on top of a version.</summary>
    public string SealerAt(DagVersion at) => _order.Appointments.SealerAt(at);

    public override bool IsWrite(int entry) => _order.HasContents(entry);

    public override ItemMap ItemsSeenBy(int entry, string map) => MapAt(map, Log.VersionBefore(entry)) ?? ItemMap.Empty;

    public override Settlement Settle(ReplicatedSpace space, DagVersion at) => Settlement.By(_order.SettlerAt(at), space, at);

    public override SpaceEntry EntryAt(int number) => _reader.EntryAt(number);

    public override string AuthorOf(int entry) => _authors.PersonOf(entry);

    public override Literal.Map PayloadOf(int entry) => _reader.PayloadOf(entry);

    public override IEnumerable<int> NotLiveAt(int entry) => Space.Settle(Log.VersionOf(entry)).State.NotLive;

    public override Verdict Check(Literal.Map payload, DagVersion at)
    {
        _lastChecked = (payload, Read(payload, at, out var why));
        return _lastChecked.Entry is null ? why : Verdict.Valid;
    }

    public override SpaceEntry? Read(Literal.Map payload, DagVersion at, out Reject why) => _reader.Read(payload, at, out why);

    public override (SettledVerdict Verdict, SpaceState After) Preview(SpaceEntry entry, ContentHash hash, DagVersion at, SpaceState before) =>
        (new(Fate.Void, EntryJudge.Refusal(MoveMessages.NotUpgraded.Detail)), before);

    public override IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry)
    {
        // The entry is appended next. Its parsed form is kept, because decrypting it again costs more than judging it.
        if (ReferenceEquals(_lastChecked.Payload, payload)) _reader.Cache(Log.Count, payload, _lastChecked.Entry!);
        return payload.Text("action") switch
        {
            "resolve" when payload.Text("how") == "retry" && Log.TryIndex(ContentHash.Parse(payload.Text("transaction")!), out int retried) =>
                [.. Space.Scope.TagsOf(retried, ReplicatedSpace.MemberKey).Take(EntryJudge.MapsEverMax)],
            "seal" when payload.Text("sealer") is { } device => [ReplicatedSpace.SealTag, new(Appointments.SealerKey, device)],
            "seal" => [ReplicatedSpace.SealTag],
            _ => TagsOf(payload),
        };
    }

    private DagLog Log => Space.Scope.Log;
}
