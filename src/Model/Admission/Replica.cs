using Hhs.Model.Parts;
using Hhs.Model.Types.Opaque;

namespace Hhs.Model.Types;

/// <summary>One object as one replica holds it: a log in which every entry has passed the rules of the object's type.</summary>
/// <remarks>
/// Admission, in order: the payload within the bounds of any; predecessors present, else wait; the type accepts the payload at
/// that version. That the payload and the header hash to their names is proved by <see cref="Entry"/>. Source: docs/protocol/entries.md#admission.
/// An object of the original's types follows the <see cref="RuleSet"/> that its log tells, which a tag of the entry that told it says from
/// then on. Source: docs/protocol/rule-sets.md#which-one-an-object-follows.
/// </remarks>
[EditorBrowsable(Never)] public sealed partial class Replica
{
    private readonly ObjectScope _scope;
    private readonly TypeRegistry _types;

    private Replica(
        ContentHash id,
        DagLog log,
        IPayloadSource payloads,
        TypeRegistry types,
        IForeignObjects? foreign,
        IRandomSource? nonces,
        HeldPart? held = null)
    {
        (Log, _types) = (log, types);
        _scope = new(id, log, payloads, types, foreign ?? NoForeignObjects.Instance) { Nonces = nonces is null ? null : new(nonces), Held = held };
    }

    /// <summary>The admitted entries.</summary>
    public DagLog Log { get; }

    /// <summary>The object's id: its topic, and the hash of its create entry.</summary>
    public ContentHash Id => _scope.Id;

    /// <summary>The object under its type's rules; null until the create entry has been admitted.</summary>
    public ReplicatedObject? Object { get; private set; }

    /// <summary>An object of which nothing is known but its id.</summary>
    public static Replica Empty(ContentHash id, IPayloadSource payloads, TypeRegistry types, IForeignObjects? foreign = null) =>
        new(id, new DagLog(), payloads, types, foreign, null);

    /// <summary>Ids of the root objects that this one, or anything nested in it, observes; grows as nested objects are added.</summary>
    public IEnumerable<ContentHash> References => Log.TagValues(ReplicatedObject.ObservesKey).Select(tag => tag.ValueAsHash!.Value);

    /// <summary>Takes up an object again from the index that a journal kept; nothing is judged anew.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="index">Header and tags of each entry, in the order in which they were admitted.</param>
    /// <param name="payloads">Where payloads are read from.</param>
    /// <param name="types">The types known here.</param>
    /// <param name="foreign">The other objects known here; null for none.</param>
    /// <exception cref="ArgumentException">The index is not that of an object of a known type.</exception>
    public static Replica Reopen(
        ContentHash id,
        IEnumerable<(Header Header, IReadOnlyList<Tag> Tags)> index,
        IPayloadSource payloads,
        TypeRegistry types,
        IForeignObjects? foreign = null) =>
        Reopen(id, index, payloads, types, foreign, null);

    /// <summary>The same for a replica that is written to: what its objects sign gets a nonce, which makes it an entry of its own.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="index">Header and tags of each entry, in the order in which they were admitted; none for a new object.</param>
    /// <param name="payloads">Where payloads are read from.</param>
    /// <param name="types">The types known here.</param>
    /// <param name="foreign">The other objects known here; null for none.</param>
    /// <param name="nonces">What makes nonces; null for none.</param>
    /// <exception cref="ArgumentException">The index is not that of an object of a known type.</exception>
    public static Replica Reopen(
        ContentHash id,
        IEnumerable<(Header Header, IReadOnlyList<Tag> Tags)> index,
        IPayloadSource payloads,
        TypeRegistry types,
        IForeignObjects? foreign,
        IRandomSource? nonces)
    {
        var log = new DagLog();
        foreach (var (header, tags) in index) log.Append(header, tags);
        return Reopen(id, log, payloads, types, foreign, nonces);
    }

    /// <summary>The same with a log that was put together before.</summary>
    internal static Replica Reopen(ContentHash id, DagLog log, IPayloadSource payloads, TypeRegistry types, IForeignObjects? foreign, IRandomSource? nonces)
    {
        var replica = new Replica(id, log, payloads, types, foreign, nonces);
        if (replica.Log.Count == 0) return replica;
        var create = payloads.PayloadOf(id);
        string typeId = create.Text("type") ?? "";
        // What was stored unread stays so: its entries were never judged by the type's rules.
        IReplicatedType? type = replica.Log.TagsOf(0).Contains(OpaqueObject.Mark) ? new OpaqueType(typeId) : null;
        if (type is null && !types.TryGet(typeId, out type)) throw new ArgumentException("the type of the object is not known", nameof(types));
        if (RuleSet.IsOfOriginal(typeId)) replica.ReadRules(isRead: type is not OpaqueType);
        replica.Object = type.Open(replica._scope, create);
        return replica;
    }

    /// <summary>A part of an object, which goes on from a state: what stands on all of that is judged, what was written beside it waits for good.</summary>
    /// <param name="create">The object's create entry.</param>
    /// <param name="tips">The version that the state is of.</param>
    /// <param name="held">What of the state is here.</param>
    /// <param name="payloads">Where payloads are read from.</param>
    /// <param name="hold">Keeps the payloads that the log begins with.</param>
    /// <param name="types">The types known here.</param>
    /// <param name="foreign">The other objects known here; null for none.</param>
    /// <param name="nonces">What makes nonces; null for none.</param>
    /// <param name="rules">What is known of its rule set, as <see cref="KnownRules"/>; null for nothing.</param>
    /// <exception cref="InvalidDataException">The state is not one of an object of the type, or the type is not known.</exception>
    internal static Replica OpenPart(
        Entry create, Position tips, HeldPart held, IPayloadSource payloads, Action<ContentHash, Literal.Map> hold,
        TypeRegistry types, IForeignObjects? foreign, IRandomSource? nonces, string? rules = null)
    {
        var replica = new Replica(create.Hash, new(), payloads, types, foreign, nonces, held);
        replica.TakeRules(rules);
        if (create.Payload is not Literal.Map payload || !types.TryGet(payload.Text("type") ?? "", out var type))
            throw new InvalidDataException("the type of the object is not known here");
        if (type.CheckCreate(payload, types, null) is { } why) throw new InvalidDataException(why.Detail);
        replica.BeginRules(create, isFound: !RuleSet.IsOfOriginal(type.TypeId));
        hold(create.Hash, payload);
        replica.Object = type.Open(replica._scope, payload);
        if (replica.HasOtherSpelling(held))
        {
            replica._scope.Rules = RuleSet.OfOriginals.Last(rules => rules.Spelling != replica.Rules.Spelling);
            replica.Object = type.Open(replica._scope, payload);
        }
        PartLog.Begin(replica.Object, tips, held, hold);
        return replica;
    }

    /// <summary>Judges an entry and, if it is valid, appends it.</summary>
    public Judgement Admit(Entry entry)
    {
        if (Log.Contains(entry.Hash)) return new Judgement.Known();
        if (Rules != RuleSet.Ours) _scope.Judged = entry.ToldSpelling;   // to tell it takes another hash
        try
        {
            return Judge(entry);
        }
        finally
        {
            _scope.Judged = null;
        }
    }

    private Judgement Judge(Entry entry)
    {
        if (Object is null && entry.Header.PrevEntryHashes.Count == 0) return AdmitCreate(entry);
        if (Object is not null && WhyOutOfBounds(entry) is { } outOfBounds) return new Judgement.Refused(outOfBounds);
        if (Log.MissingOf(entry.Header.PrevEntryHashes) is { Count: > 0 } missing) return WaitFor(missing);
        if (!Log.TryVersion(entry.Header.PrevEntryHashes, out var at)) return WaitFor(entry.Header.PrevEntryHashes);
        if (_scope.Held?.CanFollow(entry.Payload) == false) return WaitFor(entry.Header.PrevEntryHashes);
        var assumed = Rules;
        bool isTold = TryFindRules(entry);
        var why = WhyNot(entry, at);
        if (isTold && _scope.Held is not null)
        {
            // A replica of the whole object may know that it follows other rules.
            bool dependsOnRules = assumed != Rules || entry.Difference != 0 || Object!.IsOfOneVersion((Literal.Map)entry.Payload);
            if (dependsOnRules) why = WaitFor(entry.Header.PrevEntryHashes);
        }
        if (why is { } not)
        {
            if (assumed != Rules) Follow(assumed);   // only what stays in the log tells
            return not;
        }
        var tags = Object!.Describe((Literal.Map)entry.Payload, entry.Hash);
        if (!isTold) return Append(entry, tags);
        _scope.AreRulesFound = true;
        return Append(entry, tags.Append(new(RulesKey, Rules.Name)));
    }

    private Judgement? WhyNot(Entry entry, DagVersion at)
    {
        var verdict = Object!.CheckEntry(entry, at);
        if (verdict is Verdict.Waiting(var on)) return new Judgement.Waiting([on]);   // it may tell the rules then
        if (entry.WhyNotSpelledBy(Spelling) is { } spelled) return new Judgement.Refused(spelled);
        return verdict is Verdict.Refused(var why) ? new Judgement.Refused(why) : null;
    }

    // The object's id is the hash of its create entry at the empty position.
    private Judgement AdmitCreate(Entry entry)
    {
        if (entry.Hash != Id)
            return new Judgement.Refused(new(RejectCode.InvalidOperation, "the first entry of an object must be the create entry that its id names"));
        if (entry.Payload is not Literal.Map create || create.Text("action") != "create" || create.Text("type") is not { } typeId)
            return new Judgement.Refused(new(RejectCode.InvalidOperation, "a create payload has an action 'create' and a type"));
        // Of a type that is not known here the object is kept and relayed, unless that is switched off.
        IReplicatedType? type = _types.TryGet(typeId, out var known) ? known : null;
        if (type is null && _types.RelaysUnknown) type = new OpaqueType(typeId);
        if (type is null) return new Judgement.Refused(new(RejectCode.Unsupported, $"unknown type '{Reject.Excerpt(typeId)}'"));
        bool isOfOriginal = RuleSet.IsOfOriginal(typeId);
        BeginRules(entry, isFound: !isOfOriginal || known is null);
        if (!isOfOriginal && entry.WhyNotSpelledBy(Json.Spelling.Ours) is { } spelled) return new Judgement.Refused(spelled);
        if ((WhyOutOfBounds(entry) ?? type.CheckCreate(create, _types, null)) is { } why) return new Judgement.Refused(why);
        Object = type.Open(_scope, create);
        // What was chosen for it is not what its capability object follows, and that decides.
        if (isOfOriginal && Object.References.Count > 0) _scope.AreRulesFound = false;
        var tags = Object.TagsOfCreate();
        if (isOfOriginal && known is not null) return Append(entry, tags.Append(new(RulesKey, MarkedRulesName)));
        return Append(entry, tags);
    }

    private static Judgement.Waiting WaitFor(Position missing) => new([.. missing.Select(Dependency.OnEntry)]);

    private Judgement.Admitted Append(Entry entry, IEnumerable<Tag> tags)
    {
        // Of a part only what is here is found again.
        if (_scope.Held is { } held) tags = tags.Where(held.Has);
        if (Rules.Spelling != Json.Spelling.Ours && entry.IsRespelled)
        {
            tags = tags.Append(Respelling);
            _respelled.Add(Log.Count);
        }
        Tag[] all = tags as Tag[] ?? [.. tags];
        return new(Log.Append(entry.Header, all), all);
    }
}
