namespace Hhs.Model;

/// <summary>A private (end-to-end encrypted) object as every peer sees it without keys: its members, their rights, and ciphertext.</summary>
/// <remarks>
/// Entries are validated by their authors' signatures and rights. Validation does not check that readers have the keys: writers ensure that.
/// Source: docs/protocol/private.md.
/// </remarks>
internal sealed class PrivateObject : ReplicatedObject
{
    private readonly Literal.Map _create;
    private readonly Dictionary<int, PrivateEntry> _entries = [];

    internal PrivateObject(ObjectScope scope, Literal.Map create) : base(scope) => (_create, Owners) = (create, OwnersIn(create, isVerified: true)!);

    /// <inheritdoc/>
    public override string TypeId => PrivateType.Id;

    /// <summary>The owners by key id.</summary>
    public IReadOnlyDictionary<string, Owner> Owners { get; }

    /// <summary>How many contents this device has decrypted since it loaded the object. Tests limit the work with it.</summary>
    public int Decryptions { get; set; }

    /// <inheritdoc cref="DeviceClaims"/>
    public DeviceClaims Claims => field ??= new(this);

    /// <inheritdoc cref="DeviceHistories"/>
    public DeviceHistories Devices => field ??= new(this);

    /// <inheritdoc cref="PlainEntryIndex"/>
    public PlainEntryIndex Plain => field ??= new(this);

    /// <inheritdoc cref="BoxIndex"/>
    public BoxIndex Boxes => field ??= new(this);

    /// <inheritdoc cref="WriteRequestProofs"/>
    public WriteRequestProofs WriteRequests => field ??= new(this);

    /// <summary>The filter for the entries about rights and keys.</summary>
    public TagFilter PlainEntries => TagFilter.Of(Scope.Tag(PrivateTags.Plain.Key, PrivateTags.Plain.Value));

    // Snapshots are not supported. A hash of the decrypted state would leak the contents, because anybody could guess a small state and compare hashes.
    internal override bool SupportsSnapshots => false;

    /// <inheritdoc/>
    public override Verdict Check(Literal payload, DagVersion at)
    {
        if (payload is not Literal.Map map || map.Text("action") != "seal") return Invalid("an entry of a private object must have the action 'seal'");
        if (at.Tips.Length == 0 || Scope.Log.MinimalCover(at).Tips.Length != at.Tips.Length)
            return Invalid("the entry has no predecessors, or one is an ancestor of another");
        if (PrivateEntry.Read(map, isVerified: false, out var why) is not { } entry) return why;
        if (KeyOf(entry, at) is not { } key) return Invalid($"author '{entry.Author}' is unknown in this object");
        if (!BoundSignature.TryVerify(map, key, Scope, TypeId, Scope.Log.PositionOf(at), out why)) return why;
        return new AccessChangeRules(this, at).Validate(entry) is { } refusal ? Invalid(refusal) : Verdict.Valid;
    }

    /// <inheritdoc/>
    internal override SignatureClaim? SignatureOf(Literal.Map payload, Position prevEntryHashes) =>
        SigningKeys.AuthorKeyOf(payload) is { } key ? new(payload, key, new(Scope, TypeId, prevEntryHashes)) : null;

    /// <summary>Returns the reason why a create payload is invalid, or null if it is valid.</summary>
    internal static Reject? CheckCreate(Literal literal)
    {
        if (literal is not Literal.Map create || create.Text("action") != "create") return Invalid("an object begins with its create payload");
        if (PrivateEntry.Read(create, isVerified: false, out var why) is not { } entry) return why;
        if (OwnersIn(create, isVerified: false) is not { Count: > 0 } owners)
            return Invalid("the list of owners is empty, or an owner is invalid or listed twice");
        var author = owners.GetValueOrDefault(entry.Author)?.Person;
        if (entry.Changes is [AccessChange.AddDevice(var card)] && author is null && owners.ContainsKey(card.Person.KeyId.ToString())
            && card.Device.KeyId.ToString() == entry.Author) author = card.Device;
        if (author is null || (entry.Changes.Count > 0 && owners.ContainsKey(entry.Author))
            || entry.Keys?.Epoch != entry.Content?.Epoch) return Invalid("an owner must write the create entry, with the keys of its content");
        Span<byte> signature = stackalloc byte[BoundSignature.SignatureBytes];
        if (!BoundSignature.TryReadSignature(create, signature)) return new(RejectCode.Malformed, "the signature is not 64 bytes in canonical Base64");
        return author.TryVerify(SignedBytesOfCreate(create), signature, out why) ? null : why;
    }

    /// <summary>Returns the bytes that the author of a create payload signs. The object id in them is empty, because the object has no id yet.</summary>
    internal static byte[] SignedBytesOfCreate(Literal.Map create) => CanonicalJson.Write(Literal.Map.Of(
        ("object", ""), ("payload", create.Without(SignedPayload.Signature)), ("prevEntryHashes", Literal.Map.Empty), ("protocol", "hhs-actors/v1"),
            ("type", PrivateType.Id)));

    /// <summary>Returns the evaluator of rights that takes into account all entries of the version <paramref name="from"/>.</summary>
    public RightsJudge JudgeFrom(DagVersion from) => Judges.From(from);

    /// <summary>Returns the decisions about who may get a key at a version.</summary>
    public KeyPolicy KeyPolicyAt(DagVersion at) => JudgeFrom(at).KeyPolicy;

    /// <summary>Returns the parsed entry with the given number. Its content stays encrypted.</summary>
    public PrivateEntry EntryAt(int entry)
    {
        if (_entries.TryGetValue(entry, out var parsed)) return parsed;
        if (_entries.Count == CachedEntriesMax) _entries.Clear();
        return _entries[entry] = PrivateEntry.Read(Scope.PayloadOf(entry), isVerified: true, out var why) ?? throw new InvalidDataException(why.Detail);
    }

    /// <summary>Returns the key id of an entry's author.</summary>
    public string AuthorOf(int entry) => Scope.Log.FindTag(entry, PrivateTags.Author)!.Value.Value;

    /// <summary>Returns the key id of the person who wrote an entry. The result depends only on the entry's history, so all replicas agree on it.</summary>
    /// <remarks>If the device has cards of several people, this is the person whose rights admitted the entry. Later entries do not change that.</remarks>
    public string PersonOf(int entry)
    {
        string author = AuthorOf(entry);
        if (Devices.Of(author)?.Claim is { } card && Scope.Log.Precedes(card.Entry, entry)) return card.Person;
        if (Claims.JoinIn(entry) is { } join) return join.Person;
        string[] persons = [.. Claims.Of(author, Scope.Log.VersionOf(entry)).Select(claim => claim.Person).Distinct().Take(2)];
        if (persons.Length < 2) return persons.FirstOrDefault(author);
        var before = Scope.Log.VersionOf(Scope.Log.PrevOf(entry));
        return JudgeFrom(before).DeviceOf(author, before)?.Person ?? author;
    }

    /// <summary>
    /// Returns true if any entry in the log adds the device, directly or by an invitation link. If not, the device cannot belong to a member.
    /// </summary>
    public bool HasDevice(string device) =>
        ((string[])[PrivateTags.Device, PrivateTags.Guest]).Any(key => EntriesTagged(Scope.Log.FrontierVersion, key, device).Count > 0);

    /// <summary>Returns the change by which an entry's author joins through an invitation link, or null if the entry has no such change.</summary>
    public AccessChange.Joins? JoinIn(int entry) => Scope.TagsOf(entry, PrivateTags.Guest).Any() ? (AccessChange.Joins)EntryAt(entry).Changes[0] : null;

    /// <summary>
    /// Returns the cards in an entry. A card is a signed statement that a device belongs to a person.
    /// It appears where a device is added, or joins by an invitation link.
    /// </summary>
    public IEnumerable<Card> CardsIn(int entry) => EntryAt(entry).Changes.Select(CardIn).OfType<Card>();

    /// <summary>
    /// Returns a device's card (the signed statement of which person it belongs to) from the history of a version, or null if there is none.
    /// </summary>
    /// <remarks>If the device has several cards, the order of arrival decides. So use <see cref="PersonOf"/> to name an author.</remarks>
    public Card? CardOf(string device, DagVersion at) => CardsOf(device, at).FirstOrDefault();

    /// <summary>Returns all cards of a device in the history of a version. Concurrent cards can name different people.</summary>
    public IEnumerable<Card> CardsOf(string device, DagVersion at) => EntriesTagged(at, PrivateTags.Device, device)
        .Concat(EntriesTagged(at, PrivateTags.Guest, device)).SelectMany(CardsIn).Where(card => card.Device.KeyId.ToString() == device);

    /// <summary>Returns the change in an entry that opens the invitation link with the given id, or null if there is none.</summary>
    public AccessChange.OpenLink? OpeningIn(int entry, string id) =>
        EntryAt(entry).Changes.OfType<AccessChange.OpenLink>().FirstOrDefault(link => link.Id == id);

    /// <summary>Returns the entries that give a person a right in the history of a version, including void ones and joins.</summary>
    public IEnumerable<int> GrantsTo(string person, Right right, DagVersion at) =>
        EntriesTagged(at, PrivateTags.RightOf(right), person).Except(EntriesTagged(at, PrivateTags.TakenOf(right), person));

    /// <summary>Returns all devices that were ever declared to belong to a person in the history of a version, including devices that no longer do.</summary>
    public IEnumerable<string> DevicesNamedBy(string person, DagVersion at) => EntriesTagged(at, PrivateTags.Person, person).SelectMany(CardsIn)
        .Where(card => card.Person.KeyId.ToString() == person).Select(card => card.Device.KeyId.ToString()).Distinct();

    /// <summary>Chooses the predecessors for a new entry when a version has more heads than an entry may name.</summary>
    /// <remarks>It prefers entries that take rights away, then the author's last entry, then heads that take effect over heads that are ignored.</remarks>
    /// <param name="at">The version.</param>
    /// <param name="maxHeads">The maximum number of heads in the result.</param>
    /// <param name="ownEntry">The number of the author's last entry.</param>
    public DagVersion LimitHeads(DagVersion at, int maxHeads, int ownEntry)
    {
        var judge = JudgeFrom(at);
        // Any reader can write revocations of invented devices, even after her removal. They must not displace that removal.
        var revocations = RightsJudge.RevocationTags.SelectMany(key => Scope.Log.Cover(at, TagFilter.OfKeys(Scope.Tag(key, "").Key), IsByMember))
            .Distinct().OrderByDescending(RightOfAuthor);
        var tips = at.Tips.ToArray().OrderByDescending(tip => tip == ownEntry).ThenByDescending(judge.Counts);
        return Scope.Log.MinimalVersionOf(revocations.Take(maxHeads / 2).Concat(tips).Distinct().Take(maxHeads));

        Right RightOfAuthor(int entry) => RightOf(AuthorOf(entry));

        Right RightOf(string key) => judge.Of(key, at) is > Right.None and var right ? right : judge.OfPerson(key, at);

        bool IsByMember(int entry) => judge.Counts(entry) && RightOfAuthor(entry) > Right.None;
    }

    /// <summary>Returns the entries in the history of a version that have the given tag, in topological order.</summary>
    public IReadOnlyList<int> EntriesTagged(DagVersion at, string key, string value) =>
        Scope.Log.EntriesBetween(DagVersion.Empty, at, TagFilter.Of(Scope.Tag(key, value)));

    /// <summary>Returns the entries between two versions that have a tag with the given key, in topological order.</summary>
    public IReadOnlyList<int> EntriesWithKey(DagVersion after, DagVersion upTo, string key) =>
        Scope.Log.EntriesBetween(after, upTo, TagFilter.OfKeys(Scope.Tag(key, "").Key));

    /// <summary>Returns true if an entry takes a right away, revokes a device, closes a link or undoes a change.</summary>
    internal bool IsRevocation(int entry) => Plain.Contains(entry) && RightsJudge.RevocationTags.Any(key => Scope.TagsOf(entry, key).Any());

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() => Describe(_create, Id);

    /// <inheritdoc/>
    public override IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry)
    {
        if (PrivateEntry.HasOnlyContent(payload)) return (Tag[])[new(PrivateTags.Author, payload.Text(SignedPayload.Author)!)];
        return Describe(PrivateEntry.Read(payload, isVerified: true, out _)!);
    }

    private IEnumerable<Tag> Describe(PrivateEntry parsed)
    {
        yield return new(PrivateTags.Author, parsed.Author);
        if (parsed.Changes.Count + parsed.Needs.Count > 0 || parsed.Keys is not null) yield return PrivateTags.Plain;
        foreach (var tag in parsed.Changes.SelectMany(Describe)) yield return tag;
        foreach (var need in parsed.Needs) yield return new(PrivateTags.RequestedEpoch, need.ToString());
        if (parsed.Keys is { } keys) yield return new(PrivateTags.Epoch, keys.Epoch);
    }

    /// <inheritdoc/>
    public override OpaqueDelta Delta(DagVersion start, DagVersion end) => new(
        Scope.Log.EntriesBetween(start, end).Count, Scope.Log.EntriesBetween(end, start).Count, ObjectDelta.BoundOf(Scope.Log, start, end));

    private IEnumerable<Tag> Describe(AccessChange change) => change switch
    {
        AccessChange.AddDevice(var card) => [new(PrivateTags.Device, card.Device.KeyId.ToString()), new(PrivateTags.Person, card.Person.KeyId.ToString()),
            new(PrivateTags.CardPerson, card.Person.KeyId.ToString())],
        AccessChange.Closes(var link) => [new(PrivateTags.Closed, link)],
        AccessChange.GrantRight(var person, var right) => RightsUpTo(right, person),
        AccessChange.Joins(var link, var card, _, var right) => RightsUpTo(right, card.Person.KeyId.ToString())
            .Concat([new(PrivateTags.Joined, link), new(PrivateTags.Guest, card.Device.KeyId.ToString()),
                new(PrivateTags.Person, card.Person.KeyId.ToString())]),
        AccessChange.OpenLink opens => [new(PrivateTags.Link, opens.Id)],
        AccessChange.Strikes(var strike) => [new(PrivateTags.RevokedDevice, PrivateTags.RevokedDeviceValue(strike.Device, strike.Person.KeyId.ToString()))],
        AccessChange.Takes(var person, var right) => Enumerable.Range((int)right, Right.Manage - right + 1)
            .SelectMany(each => new Tag[] { new(PrivateTags.RightOf((Right)each), person), new(PrivateTags.TakenOf((Right)each), person) }),
        AccessChange.UndoEntry(var undone) => [new(PrivateTags.Undone, undone.ToString())],
    };

    private static IEnumerable<Tag> RightsUpTo(Right right, string person) =>
        Enumerable.Range(1, (int)right).Select(each => new Tag(PrivateTags.RightOf((Right)each), person));

    // Returns the author's public key, or null if it is unknown.
    // It is looked up among the owners, and then in the cards (signed statements that a device belongs to a person) in the history and in this entry.
    private PublicKey? KeyOf(PrivateEntry entry, DagVersion at) =>
        Devices.Within(at, entry.Author) is { } history ? Devices.KeyOf(history) : SearchKeyOf(entry, at);

    private PublicKey? SearchKeyOf(PrivateEntry entry, DagVersion at) => Owners.GetValueOrDefault(entry.Author)?.Person ?? CardOf(entry.Author, at)?.Device
        ?? EntriesTagged(at, PrivateTags.Person, entry.Author).Take(1).SelectMany(CardsIn).Concat(entry.Changes.Select(CardIn).OfType<Card>())
            .SelectMany(card => new[] { card.Device, card.Person }).FirstOrDefault(key => key.KeyId.ToString() == entry.Author);

    private static Card? CardIn(AccessChange change) => change is AccessChange.AddDevice(var card) ? card : (change as AccessChange.Joins)?.Card;

    private SigningKeyCache SigningKeys => field ??= new(this);

    private JudgeCache Judges => field ??= new(this);

    private static Dictionary<string, Owner>? OwnersIn(Literal.Map create, bool isVerified)
    {
        var owners = new Dictionary<string, Owner>(StringComparer.Ordinal);
        foreach (var each in ((Literal.Array)create["owners"]!).Items)
        {
            if (Owner.Read(each, isVerified) is not { } owner || !owners.TryAdd(owner.Person.KeyId.ToString(), owner)) return null;
        }
        return owners;
    }

    private const int CachedEntriesMax = 1_024;
}
