using Hhs.Model.Packing;
using Hhs.Model.Settling;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Types.Ruled;

/// <summary>The format <c>space_v2</c>: a space inside a private object, whose rules are data in its own log, and are enforced by every member.</summary>
/// <remarks>
/// <para>
/// Admission checks only the form of an entry. Relays store the ciphertext anyway, so an entry that breaks a rule stays in the log without effect.
/// <see cref="RuledOrder"/> puts the entries into the order on which all members agree, and <see cref="EntryJudge"/> judges each at its place.
/// </para>
/// <para>All versions are those of the decrypted log. Not thread-safe. Source: docs/protocol/ruled-spaces.md.</para>
/// </remarks>
internal sealed class RuledSpace : ISpaceFormat
{
    private readonly ObjectScope _scope;
    private readonly RuleBook _firstRules;
    private readonly MapNames _maps = new();
    private readonly RuledEntryReader _reader;
    private readonly IEntryAuthors _authors;
    private readonly EntryJudge _judge;
    private readonly RuledOrder _order;
    private readonly RuledSnapshot _snapshot;
    private (Literal.Map? Payload, SpaceEntry? Entry) _lastChecked;
    private int _backlogCount;   // The entries that were appended since SettleSealedBacklog last judged any.

    public RuledSpace(ObjectScope scope, RuleBook firstRules, IGivenRuledOrder? given = null)
    {
        (_scope, _firstRules, Given) = (scope, firstRules, given);
        _reader = new(scope, _maps);
        _authors = (IEntryAuthors?)given ?? new EntryAuthors((DecryptedContents)scope.ExternalPermissions!);
        _judge = new(_reader, _maps, _authors);
        _order = new(scope, _reader, _authors, _judge, firstRules);
        Create = SpaceCreate.WithRules(_authors.Founder);
        Space = new(scope, this);
        Review = new(this, _order);
        _snapshot = new(this, _order, _reader, new(_maps, firstRules));
    }

    /// <summary>Returns null if the object is no space with rules.</summary>
    public static RuledSpace? Of(ReplicatedObject? target) => (target as ReplicatedSpace)?.Format as RuledSpace;

    public ReplicatedSpace Space { get; }

    public ReviewCache Review { get; }

    /// <summary>The order and the authors, if the space only presents the state of a group. Otherwise null.</summary>
    public IGivenRuledOrder? Given { get; }

    public MapNames Maps => _maps;

    /// <summary>The indexes that the next snapshot includes. The code that answers queries sets them.</summary>
    public IMapIndexSource? Indexes { get; set; }

    /// <summary>Called with the number of rows that the first query of an index has sorted. A new snapshot would spare the next start that work.</summary>
    public Action<long>? OnIndexSorted { get; set; }

    /// <inheritdoc cref="IEntryAuthors.Own"/>
    public RuleAuthor? OwnAuthor => _authors.Own;

    /// <inheritdoc cref="IEntryAuthors.OwnPerson"/>
    public string OwnPerson => OwnAuthor?.Person ?? _authors.OwnPerson;

    public RuleBook RulesAt(DagVersion at) => (Space.Settle(at).State as RuledState)?.Rules ?? _firstRules;

    /// <summary>Returns the items of a map, or null if no rules have declared it.</summary>
    public ItemMap? MapAt(string name, DagVersion at) => ItemsOf(name, Space.Settle(at));

    /// <summary>Returns the keys of the items of a map that differ between two versions, in ordinal order.</summary>
    public IReadOnlyList<string> ChangedKeys(string name, DagVersion before, DagVersion after) => ChangedKeys(name, Space.Settle(before), Space.Settle(after));

    /// <inheritdoc cref="ChangedKeys(string, DagVersion, DagVersion)"/>
    public IReadOnlyList<string> ChangedKeys(string name, Settlement start, Settlement end)
    {
        var (old, now) = (ItemsOf(name, start) ?? ItemMap.Empty, ItemsOf(name, end) ?? ItemMap.Empty);
        if (old == now) return [];
        if (start.Given is { HasOnlyState: true } || end.Given is { HasOnlyState: true }) return now.KeysDifferingFrom(old);
        // Entries that have left the cache would have to be decrypted again, which costs more than comparing all items.
        if (old.Count == 0 || now.Count == 0 || Math.Abs(end.Last!.Place - start.Last!.Place) > RetainedEntries) return now.KeysDifferingFrom(old);
        var written = end.DivergingOperations(start)[_maps[name].Entry].Select(RuledPayloads.KeyOf);
        return [.. written.Distinct().Where(key => !RuledItem.AreEqual(old.Find(key), now.Find(key))).Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns the part of a version whose verdicts are final.</summary>
    public DagVersion FinalVersionAt(DagVersion at) => Space.Settle(at).FinalVersion;

    /// <summary>Returns the key id of the device that may seal on top of a version.</summary>
    public string SealerAt(DagVersion at) => _order.Appointments.SealerAt(at);

    /// <summary>Returns the number of transactions, amendments, retries and dismissals of a version that are not final.</summary>
    public int UnsealedAt(DagVersion at) => ChangesBetween(FinalVersionAt(at), at).Count();

    /// <summary>Returns the transactions, amendments, retries and dismissals that only the second version has.</summary>
    public IEnumerable<int> ChangesBetween(DagVersion start, DagVersion end) => _scope.Log.EntriesBetween(start, end).Where(_order.HasContents);

    /// <summary>Returns the seals that only the second version has, including those that an appointment has passed over.</summary>
    public IEnumerable<int> SealsBetween(DagVersion start, DagVersion end) =>
        _scope.Log.EntriesBetween(start, end, ReplicatedSpace.Seals).Where(_order.Appointments.WasSeal);

    /// <summary>Returns the changes between two versions that would be rolled back in the given order.</summary>
    public HashSet<int> LosersInOrder(DagVersion start, int[] changes, DagVersion end) => _order.LosersInOrder(Space.Settle(start).State, changes, end);

    /// <summary>Returns the JSON of an entry's payload, if possible without decrypting it.</summary>
    public ReadOnlyMemory<byte> TextOf(int entry) => _reader.TextOf(entry);

    /// <summary>Returns the operations of a transaction or a retry. Other entries have none.</summary>
    public (MemberDefinition Target, Literal.Map Payload)[] OperationsOf(int entry) => EntryAt(entry) switch
    {
        SpaceEntry.Transact transaction => transaction.Ops,
        SpaceEntry.Resolve { IsRetried: true } retry => OperationsOf(retry.Transaction),
        _ => [],
    };

    /// <summary>Returns true if an entry has an operation on an item.</summary>
    public bool Writes(int entry, string map, string key) =>
        OperationsOf(entry).Any(operation => operation.Target.Name == map && RuledPayloads.KeyOf(operation.Payload) == key);

    /// <summary>Returns the tag of the entries that name a map.</summary>
    public static Tag TagOfMap(string name) => new(ReplicatedSpace.MemberKey, RuledPayloads.MapId(name));

    // The members of ISpaceFormat.

    public string TypeId => RuledPayloads.TypeId;

    public SpaceCreate Create { get; }

    public SpaceAuthority? Authority => null;

    public IGivenOrder? GivenOrder => Given;

    public SpaceEntry EntryAt(int number) => Given?.EntryAt(number) ?? _reader.EntryAt(number);

    public Literal.Map PayloadOf(int entry) => _reader.PayloadOf(entry);

    public IEnumerable<int> NotLiveAt(int entry) => Given is null ? Review.NotLiveAt(entry) : [];

    public IEnumerable<int> WinnersAgainst(Settled<SpaceState> lost) => Review.Winners.Of(lost);

    public void SaveSnapshot(SnapshotWriter writer) => _snapshot.Save(writer);

    public void RestoreSnapshot(SnapshotReader reader) => _snapshot.Restore(reader);

    public string AuthorOf(int entry) => _authors.PersonOf(entry);

    /// <summary>Moves the entries of this device's person to the front, and keeps the order otherwise.</summary>
    /// <remarks>Only its author can clear a transaction. So a member who writes many void ones must not push a user's own off a review's first page.</remarks>
    public IEnumerable<int> OwnFirst(IEnumerable<int> entries)
    {
        string? own = OwnAuthor?.Person;
        return entries.OrderBy(entry => AuthorOf(entry) != own);
    }

    public MemberDefinition MemberAt(int number) => _maps.At(number);

    public int? NumberOfMember(ContentHash id) => _maps.Find(id)?.Entry;

    public Settler<SpaceState> SettlerAt(DagVersion at) => _order.SettlerAt(at);

    public IReadOnlyList<int> LatestSeals(DagVersion at)
    {
        if (Given is not null) return [];
        int[] appointments = _order.Appointments.In(at);
        return _scope.Log.Cover(at, ReplicatedSpace.Seals, entry => _order.Appointments.IsSeal(entry, appointments));
    }

    public Verdict Check(Literal.Map payload, DagVersion at)
    {
        _lastChecked = (payload, Read(payload, at, out var why));
        return _lastChecked.Entry is null ? why : Verdict.Valid;
    }

    public SpaceEntry? Read(Literal.Map payload, DagVersion at, out Reject why) => _reader.Read(payload, at, out why);

    /// <summary>Judges an entry as if this device wrote it now.</summary>
    public (SettledVerdict Verdict, SpaceState After) Preview(SpaceEntry entry, ContentHash hash, DagVersion at, SpaceState before)
    {
        if (WhySealIsIgnored(entry, at) is { } reason) return (new(Fate.Void, EntryJudge.Refusal(reason)), before);
        return _judge.Judge(entry, OwnAuthor, _scope.Log.Count, int.MaxValue, (RuledState)before);
    }

    public IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry)
    {
        SettleSealedBacklog();
        // The entry is appended next. Its parsed form is kept, because decrypting it again costs more than judging it.
        if (ReferenceEquals(_lastChecked.Payload, payload)) _reader.Cache(_scope.Log.Count, payload, _lastChecked.Entry!);
        return TagsOf(payload);
    }

    /// <summary>Returns the payload unchanged. The encrypted entry around it has the signature, and a salt in place of a nonce.</summary>
    public Literal.Map Sign(Literal.Map payload, DagVersion at, SecretKey author) => payload;

    /// <summary>Returns the index tags of a well-formed payload.</summary>
    public IEnumerable<Tag> TagsOf(Literal.Map payload) => payload.Text("action") switch
    {
        "transact" => [RuledEntryReader.TransactionTag, .. SpacePayloads.MembersIn(payload).Distinct().Select(CachedTagOf), .. StartTagOf(payload)],
        "resolve" when payload.Text("how") == "retry" && _scope.Log.TryIndex(ContentHash.Parse(payload.Text("transaction")!), out int retried) =>
            [.. _scope.TagsOf(retried, ReplicatedSpace.MemberKey).Take(EntryJudge.MapsEverMax)],
        "seal" when payload.Text("sealer") is { } device => [ReplicatedSpace.SealTag, new(Appointments.SealerKey, device)],
        "seal" => [ReplicatedSpace.SealTag],
        _ => [],
    };

    // While a long log is loaded, this judges its sealed entries before they leave the cache. No later entry makes that work useless.
    private void SettleSealedBacklog()
    {
        int last = _scope.Log.Count - 1;
        if (_backlogCount++ < BacklogEntriesMin || _order.HasContents(last)) return;
        if (!_order.Appointments.IsSeal(last, _order.Appointments.In(_scope.Log.FrontierVersion))) return;
        var settled = Space.Settle(_scope.Log.VersionOf(last));
        _reader.KeepTexts(Review.Prepare(settled));
        _reader.Evict(entry => entry < last - RetainedEntries && _scope.Log.Precedes(entry, last));
        _backlogCount = 0;
    }

    private static Tag[] StartTagOf(Literal.Map payload) => payload.Text("nonce") == StartTag.Key ? [StartTag] : [];

    private Tag CachedTagOf(string name) => new(ReplicatedSpace.MemberKey, _maps[name].Id);

    private ItemMap? ItemsOf(string name, Settlement settled) =>
        _maps.Find(name) is { } map ? (ItemMap?)settled.State.Members.GetValueOrDefault(map.Entry) : null;

    private string? WhySealIsIgnored(SpaceEntry entry, DagVersion at) => entry switch
    {
        SpaceEntry.Seal when _authors.WritingDevice != SealerAt(at) => "Only the appointed device may seal.",
        RuledEntry.Appointment when !_authors.IsOwnerKey(_authors.WritingDevice ?? "") => "Only an owner's recovery phrase appoints a sealer.",
        _ => null,
    };

    /// <summary>The index tag of a transaction that only gives a missing number its first value. Its key is that transaction's nonce.</summary>
    public static readonly Tag StartTag = new("start", "t");

    private const int BacklogEntriesMin = 1024;
    private const int RetainedEntries = 512;   // The latest entries stay cached, because concurrent ones are based on them.
}
