using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>Presents the rules and maps of a group as a <see cref="ReplicatedSpace"/>, on which transactions, queries and subscriptions work.</summary>
/// <remarks>A derived class tells the order, the verdicts and the authors. Not thread-safe. Source: docs/protocol/groups.md.</remarks>
internal abstract class GroupSpace : ISpaceFormat
{
    private readonly RuleBook _firstRules;

    /// <param name="scope">The log, whose entries are the writes.</param>
    /// <param name="firstRules">The rules of the empty version.</param>
    /// <param name="founder">The creator that the space reports.</param>
    protected GroupSpace(ObjectScope scope, RuleBook firstRules, string founder)
    {
        _firstRules = firstRules;
        Create = SpaceCreate.WithRules(founder);
        Space = new(scope, this);
    }

    /// <summary>Returns null if the object has no maps with rules.</summary>
    public static GroupSpace? Of(ReplicatedObject? target) => (target as ReplicatedSpace)?.Format as GroupSpace;

    public ReplicatedSpace Space { get; }

    public MapNames Maps { get; } = new();

    /// <summary>The indexes that the next snapshot includes. The code that answers queries sets them.</summary>
    public IMapIndexSource? Indexes { get; set; }

    /// <summary>Called with the number of rows that the first query of an index has sorted. A new snapshot would spare the next start that work.</summary>
    public Action<long>? OnIndexSorted { get; set; }

    /// <summary>The author of a write that this device would make now. Null if the device may not write.</summary>
    public abstract RuleAuthor? OwnAuthor { get; }

    /// <summary>The key id of this device's person, even if she only reads or was removed.</summary>
    public abstract string OwnPerson { get; }

    /// <summary>The source of the ids of this device's inserts into texts, or null if it writes none.</summary>
    public virtual TextIds? TextIds => null;

    public RuleBook RulesAt(DagVersion at) => (Space.Settle(at).State as GroupSpaceState)?.Rules ?? _firstRules;

    /// <summary>Returns the items of a map, or null if no rules have declared it.</summary>
    public ItemMap? MapAt(string name, DagVersion at) => ItemsOf(name, Space.Settle(at));

    /// <inheritdoc cref="MapAt"/>
    public ItemMap? ItemsOf(string name, Settlement settled) =>
        Maps.Find(name) is { } map ? (ItemMap?)settled.State.Members.GetValueOrDefault(map.Entry) : null;

    /// <summary>Returns the keys of the items of a map that differ between two versions, in ordinal order.</summary>
    public IReadOnlyList<string> ChangedKeys(string name, DagVersion before, DagVersion after) => ChangedKeys(name, Space.Settle(before), Space.Settle(after));

    /// <inheritdoc cref="ChangedKeys(string, DagVersion, DagVersion)"/>
    public IReadOnlyList<string> ChangedKeys(string name, Settlement start, Settlement end)
    {
        var (old, now) = (ItemsOf(name, start) ?? ItemMap.Empty, ItemsOf(name, end) ?? ItemMap.Empty);
        if (old == now) return [];
        if (start.Given is { HasOnlyState: true } || end.Given is { HasOnlyState: true }) return now.KeysDifferingFrom(old);
        // Reading many entries costs more than comparing all items.
        if (old.Count == 0 || now.Count == 0 || Math.Abs(end.Last!.Place - start.Last!.Place) > ReadEntriesMax) return now.KeysDifferingFrom(old);
        var written = end.DivergingOperations(start)[Maps[name].Entry].Select(GroupPayloads.KeyOf);
        return [.. written.Distinct().Where(key => !GroupItem.AreEqual(old.Find(key), now.Find(key))).Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns the part of a version whose verdicts are final.</summary>
    public DagVersion FinalVersionAt(DagVersion at) => Space.Settle(at).FinalVersion;

    /// <summary>Returns true if an entry is a write. The first entry and the markers of versions are none.</summary>
    public virtual bool IsWrite(int entry) => entry != 0 && !Space.Scope.Log.TagsOf(entry).Contains(ReplicatedSpace.SealTag);

    /// <summary>Returns a map that has at least the items which a transaction updates or increments, as its author saw them.</summary>
    public abstract ItemMap ItemsSeenBy(int entry, string map);

    /// <summary>Notes a digest of the present values that the review has shown beside a write. A retry overwrites only those.</summary>
    public virtual void OnConflictsShown(ContentHash write, ContentHash values) { }

    /// <summary>Returns the operations of a transaction or a retry. Other entries have none.</summary>
    public (MemberDefinition Target, Literal.Map Payload)[] OperationsOf(int entry) => EntryAt(entry) switch
    {
        SpaceEntry.Transact transaction => transaction.Ops,
        SpaceEntry.Resolve { IsRetried: true } retry => OperationsOf(retry.Transaction),
        _ => [],
    };

    /// <summary>Returns true if an entry has an operation on an item.</summary>
    public bool Writes(int entry, string map, string key) =>
        OperationsOf(entry).Any(operation => operation.Target.Name == map && GroupPayloads.KeyOf(operation.Payload) == key);

    /// <summary>Returns the tag of the entries that name a map.</summary>
    public static Tag TagOfMap(string name) => new(ReplicatedSpace.MemberKey, GroupPayloads.MapId(name));

    /// <summary>Returns the index tags of a well-formed transaction or amendment.</summary>
    public IEnumerable<Tag> TagsOf(Literal.Map payload) => payload.Text("action") == "transact"
        ? [TransactionTag, .. SpacePayloads.MembersIn(payload).Distinct().Select(CachedTagOf), .. StartTagOf(payload)]
        : [];

    /// <summary>Moves the entries of this device's person to the front, and keeps the order otherwise.</summary>
    /// <remarks>Only its author can clear a transaction. So a member who writes many void ones must not push a user's own off a review's first page.</remarks>
    public IEnumerable<int> OwnFirst(IEnumerable<int> entries)
    {
        string own = OwnPerson;
        return entries.OrderBy(entry => AuthorOf(entry) != own);
    }

    // The members of ISpaceFormat.

    public string TypeId => Id;

    public SpaceCreate Create { get; }

    public SpaceAuthority? Authority => null;

    public abstract Settlement Settle(ReplicatedSpace space, DagVersion at);

    public virtual SpaceDelta? GivenDelta(DagVersion start, DagVersion end) => null;

    public abstract SpaceEntry EntryAt(int number);

    public abstract string AuthorOf(int entry);

    public virtual Literal.Map PayloadOf(int entry) => Space.Scope.PayloadOf(entry);

    public virtual IEnumerable<int> NotLiveAt(int entry) => [];

    public IEnumerable<int> WinnersAgainst(Settled<SpaceState> lost) => new RuleWinners(this).Of(lost);

    public MemberDefinition MemberAt(int number) => Maps.At(number);

    public int? NumberOfMember(ContentHash id) => Maps.Find(id)?.Entry;

    public IReadOnlyList<int> LatestSeals(DagVersion at) => [];

    public virtual Verdict Check(Literal.Map payload, DagVersion at) => Read(payload, at, out var why) is null ? why : Verdict.Valid;

    /// <summary>Parses a transaction or an amendment.</summary>
    public virtual SpaceEntry? Read(Literal.Map payload, DagVersion at, out Reject why)
    {
        why = WriteFormats.CheckEntry(payload) ?? default;
        if (why != default) return null;
        switch (payload.Text("action"))
        {
            case "transact": return TransactionReader.Read(payload, name => Maps[name], out why);
            case "rules": return RuleBook.TryRead(payload.Text("text")!, out why) is { } rules ? Amendment.Of(rules, payload) : null;
        }
        why = WriteFormats.OtherAction;
        return null;
    }

    /// <summary>Judges an entry as if this device wrote it now.</summary>
    public virtual (SettledVerdict Verdict, SpaceState After) Preview(SpaceEntry entry, ContentHash hash, DagVersion at, SpaceState before) =>
        EntryJudge.JudgeChange(entry, OwnAuthor, Maps, (GroupSpaceState)before);

    public virtual IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry) => TagsOf(payload);

    /// <summary>Returns the payload unchanged. The encrypted write around it has the signature.</summary>
    public Literal.Map Sign(Literal.Map payload, DagVersion at, SecretKey author) => payload;

    private static Tag[] StartTagOf(Literal.Map payload) => payload.Text("nonce") == StartTag.Key ? [StartTag] : [];

    private Tag CachedTagOf(string name) => new(ReplicatedSpace.MemberKey, Maps[name].Id);

    /// <summary>The type id of an object whose maps with rules are readable. Stored data has it too, so it cannot change.</summary>
    public const string Id = "hhs-actors/space_v2";

    /// <summary>The index tag of each transaction.</summary>
    public static readonly Tag TransactionTag = new("transact", "t");

    /// <summary>The index tag of a transaction that only gives a missing number its first value. Its key is that transaction's nonce.</summary>
    public static readonly Tag StartTag = new("start", "t");

    private const int ReadEntriesMax = 512;
}
