namespace Hhs.Model;

/// <summary>The local copy of one object: a log of validated entries, and the object that interprets them.</summary>
/// <remarks>
/// <para>
/// Job: every entry, whether written locally or received from a peer, enters the log through <see cref="Admit"/>.
/// The payload must be within the general size and depth limits. All predecessors must be in the log, or the entry waits.
/// Then the object's type must accept the payload at the version that the predecessors define.
/// Hashes are not checked again, because an <see cref="Entry"/> cannot exist with wrong hashes.
/// </para>
/// <para>
/// Inputs and outputs: <see cref="Admit"/> takes an entry and returns a <see cref="Judgement"/>. An admitted entry's header
/// and tags are added to <see cref="Log"/>. The replica stores no payloads and does not queue waiting entries. The caller
/// must make admitted payloads available through the <see cref="IPayloadSource"/>, and must offer waiting entries again.
/// </para>
/// <para>Threading: the class is not thread-safe. <see cref="DagLog"/> lists the few reads that other threads may make.</para>
/// <para>
/// Invariants: the first entry is the create entry, whose hash is the object's id. Every entry follows its predecessors.
/// The log only grows. Entries that are loaded from the local store are trusted and are not validated again.
/// </para>
/// <para>
/// Neighbours: <see cref="ReplicatedObject"/> has the type's validation rules and views. <c>LocalObject</c> writes to a replica.
/// </para>
/// Source: docs/protocol/entries.md#admission.
/// </remarks>
internal sealed class Replica
{
    private readonly ObjectScope _scope;
    private readonly TypeRegistry _types;
    private readonly List<int> _respelled = [];
    private Entry? _lastValid;   // The last entry that passed Check. Validity depends only on an entry's history, so it cannot be lost.

    private Replica(
        ContentHash id,
        DagLog log,
        IPayloadSource payloads,
        TypeRegistry types,
        IForeignObjects? foreign,
        IRandomSource? nonces,
        PartialCopyExtent? partialData = null)
    {
        (Log, _types) = (log, types);
        _scope = new(id, log, payloads, types, foreign ?? NoForeignObjects.Instance)
        {
            Nonces = nonces is null ? null : new(nonces),
            PartialData = partialData,
        };
    }

    /// <summary>The log of validated entries.</summary>
    public DagLog Log { get; }

    /// <summary>The object's id, which is the hash of its first entry. Messages between peers also identify the object by this id.</summary>
    public ContentHash Id => _scope.Id;

    /// <summary>The instance of the data type, such as a set, that computes values from the log. Null until the log has its first entry.</summary>
    public ReplicatedObject? Object { get; private set; }

    /// <summary>
    /// The ids of the other top-level objects that this object depends on, such as the object that stores its permissions.
    /// The dependencies of nested objects are included, so the list can grow when nested objects are added.
    /// </summary>
    public IEnumerable<ContentHash> References => Log.TagValues(ReplicatedObject.ObservesKey).Select(tag => tag.ValueAsHash!.Value);

    /// <summary>The rules for hashing, signing and validating entries that the object follows.</summary>
    internal RuleSet Rules => _scope.Rules;

    /// <summary>The rule set for an <c>hhs/*</c> object, or null for the registry's default. Set it before the first entry is added.</summary>
    internal RuleSet? ChosenRules { get; set; }

    /// <summary>The name of the object's rule set. Null for data types that are not shared with the TypeScript implementation.</summary>
    internal string? StoredRuleSetName => Object is not null && RuleSet.IsTypeScriptType(Object.TypeId) ? Rules.Name : null;

    /// <summary>
    /// The ascending numbers of the entries that need RFC 8785 canonical JSON. This library's default form would give their payloads a different hash.
    /// </summary>
    internal IReadOnlyList<int> Respelled => _respelled;

    /// <summary>Creates an empty replica for an object of which only the id is known.</summary>
    public static Replica Empty(ContentHash id, IPayloadSource payloads, TypeRegistry types, IForeignObjects? foreign = null) =>
        new(id, new DagLog(), payloads, types, foreign, null);

    /// <summary>Loads a replica from stored headers and tags. The entries are not validated again.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="index">The header and tags of each entry, in the order in which the entries were admitted.</param>
    /// <param name="payloads">The source of the entries' payloads.</param>
    /// <param name="types">The registered data types.</param>
    /// <param name="foreign">The other locally available objects, or null for none.</param>
    /// <exception cref="ArgumentException">The index is inconsistent, or the object's type is not registered.</exception>
    public static Replica Reopen(
        ContentHash id,
        IEnumerable<(Header Header, IReadOnlyList<Tag> Tags)> index,
        IPayloadSource payloads,
        TypeRegistry types,
        IForeignObjects? foreign = null) =>
        Reopen(id, index, payloads, types, foreign, null);

    /// <summary>Loads a replica for writing. Its new operations get a nonce, so that equal operations become distinct entries.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="index">The header and tags of each entry, in the order in which the entries were admitted. Empty for a new object.</param>
    /// <param name="payloads">The source of the entries' payloads.</param>
    /// <param name="types">The registered data types.</param>
    /// <param name="foreign">The other locally available objects, or null for none.</param>
    /// <param name="nonces">The random source for nonces, or null to add no nonces.</param>
    /// <exception cref="ArgumentException">The index is inconsistent, or the object's type is not registered.</exception>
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

    /// <summary>Loads a replica from a log that has already been restored.</summary>
    /// <remarks><c>findNamedRules</c> returns the rule set that the user has named. It is called only if the log has no final one.</remarks>
    internal static Replica Reopen(
        ContentHash id,
        DagLog log,
        IPayloadSource payloads,
        TypeRegistry types,
        IForeignObjects? foreign,
        IRandomSource? nonces,
        Func<RuleSet?>? findNamedRules = null)
    {
        var replica = new Replica(id, log, payloads, types, foreign, nonces);
        if (log.Count == 0)
        {
            replica.ChosenRules = findNamedRules?.Invoke();
            return replica;
        }
        var create = payloads.PayloadOf(id);
        string typeId = create.Text("type") ?? "";
        // If the object's data type was unknown when the object was stored, keep treating the object as opaque data, even if the type is
        // known now. Its stored entries were never validated against the type's rules.
        // A group is the exception, because only its create entry has a meaning.
        bool isOpaque = replica.Log.TagsOf(0).Contains(OpaqueObject.MarkerTag) && !(GroupType.IsCreate(create) && types.TryGet(typeId, out _));
        IReplicatedType? type = isOpaque ? new OpaqueType(typeId) : null;
        if (type is null && !types.TryGet(typeId, out type))
            throw new ArgumentException("the type of the object is not known", nameof(types));
        if (RuleSet.IsTypeScriptType(typeId))
        {
            replica._respelled.AddRange(log.EntriesWith(RespelledTag));
            string name = type is OpaqueType ? RuleSet.Newest.Name : StoredRuleSet.FindIn(log);
            var named = StoredRuleSet.IsAssumed(name) ? findNamedRules?.Invoke() : null;
            replica._scope.Rules = named ?? StoredRuleSet.Parse(name);
        }
        replica.Object = type.Open(replica._scope, create);
        return replica;
    }

    /// <summary>Opens a partial copy, which is a replica that starts from a snapshot instead of the full history.</summary>
    /// <remarks>
    /// A new entry is validated as usual if its history includes everything in the snapshot.
    /// An entry that is concurrent with the snapshot cannot be validated, and keeps waiting.
    /// </remarks>
    /// <param name="create">The object's first entry.</param>
    /// <param name="tips">The version of the snapshot.</param>
    /// <param name="partialData">The ranges of the snapshot that are available locally.</param>
    /// <param name="payloads">The source of the entries' payloads.</param>
    /// <param name="storePayload">Stores the first entry's payload, and the payloads of the generated entries that reproduce the snapshot's data.</param>
    /// <param name="types">The registered data types.</param>
    /// <param name="foreign">The other locally available objects, or null for none.</param>
    /// <param name="nonces">The random source for nonces, or null to add no nonces.</param>
    /// <param name="rules">The name of the object's hashing and validation rules, as in <see cref="StoredRuleSetName"/>, or null if it is unknown.</param>
    /// <exception cref="InvalidDataException">The type is not registered, or the snapshot is invalid for the type.</exception>
    internal static Replica OpenPartialCopy(
        Entry create, Position tips, PartialCopyExtent partialData, IPayloadSource payloads, Action<ContentHash, Literal.Map> storePayload,
        TypeRegistry types, IForeignObjects? foreign, IRandomSource? nonces, string? rules = null)
    {
        var replica = new Replica(create.Hash, new(), payloads, types, foreign, nonces, partialData);
        if (create.Payload is not Literal.Map payload || !types.TryGet(payload.Text("type") ?? "", out var type))
            throw new InvalidDataException("the type of the object is not known here");
        if (type.CheckCreate(payload, types, null) is { } why) throw new InvalidDataException(why.Detail);
        replica._scope.Rules = types.RulesRevealedBy(create, rules is null ? null : StoredRuleSet.Parse(rules));
        storePayload(create.Hash, payload);
        replica.Object = type.Open(replica._scope, payload);
        PartialCopyLog.Initialize(replica.Object, tips, partialData, storePayload);
        return replica;
    }

    /// <summary>Validates an entry, and appends it to the log if it is valid.</summary>
    public Judgement Admit(Entry entry) => Judge(entry, isImport: false);

    /// <summary>Like <see cref="Admit"/>, for an entry of an archive. It may have a spelling that earlier releases stored, and peers may not send.</summary>
    internal Judgement AdmitImported(Entry entry) => Judge(entry, isImport: true);

    private Judgement Judge(Entry entry, bool isImport)
    {
        if (Log.Contains(entry.Hash)) return new Judgement.Known();
        // Find out which form of canonical JSON the entry was hashed in.
        // That can cost an extra hash, so skip it for this library's own data types, which allow only one form.
        if (Rules != RuleSet.Native) _scope.ValidatingSpelling = entry.RevealedSpelling;
        try
        {
            return Validate(entry, isImport);
        }
        finally
        {
            _scope.ValidatingSpelling = null;
        }
    }

    /// <summary>Validates an entry without appending it. Returns null if <see cref="Admit"/> would append it, and otherwise its result.</summary>
    /// <remarks>Only for a full copy of one of this library's own data types.</remarks>
    /// <param name="entry">The entry.</param>
    /// <param name="verified">The entry's signature if the caller has verified it, and otherwise null.</param>
    internal Judgement? Check(Entry entry, SignatureClaim? verified)
    {
        if (Log.Contains(entry.Hash)) return new Judgement.Known();
        if (CheckBounds(entry) is { } outOfBounds) return new Judgement.Refused(outOfBounds);
        if (!Log.TryVersion(entry.Header.PrevEntryHashes, out var at)) return WaitFor(Log.MissingOf(entry.Header.PrevEntryHashes));
        _scope.VerifiedSignatures.Extra = verified;
        var notAdmitted = CheckOperation(entry, at, isImport: false);
        if (notAdmitted is null) _lastValid = entry;
        return notAdmitted;
    }

    private Judgement Validate(Entry entry, bool isImport)
    {
        if (Object is null && entry.Header.PrevEntryHashes.Count == 0) return AdmitCreate(entry, isImport);
        if (Object is not null && CheckBounds(entry) is { } outOfBounds) return new Judgement.Refused(outOfBounds);
        if (Log.MissingOf(entry.Header.PrevEntryHashes) is { Count: > 0 } missing) return WaitFor(missing);
        if (!Log.TryVersion(entry.Header.PrevEntryHashes, out var at)) return WaitFor(entry.Header.PrevEntryHashes);
        if (_scope.PartialData?.CanApply(entry.Payload) == false) return WaitFor(entry.Header.PrevEntryHashes);
        return CheckOperation(entry, at, isImport) ?? Append(entry, Object!.Describe((Literal.Map)entry.Payload, entry.Hash));
    }

    private Judgement? CheckOperation(Entry entry, DagVersion at, bool isImport)
    {
        if (ReferenceEquals(entry, _lastValid)) return null;
        if (CheckSpelling(entry, isImport) is { } wrongSpelling) return new Judgement.Refused(wrongSpelling);
        var verdict = Object!.CheckEntry(entry, at);
        if (verdict is Verdict.Waiting(var on)) return new Judgement.Waiting([on]);
        return verdict is Verdict.Refused(var why) ? new Judgement.Refused(why) : null;
    }

    // Earlier releases stored unescaped control characters in any TypeScript object, and either spelling in one of an unknown type.
    private Reject? CheckSpelling(Entry entry, bool isImport)
    {
        bool mayHaveBeenStored = isImport && Rules != RuleSet.Native
            && (Object is null or OpaqueObject || entry.SpellingDifference.HasFlag(TextDifference.Escapes));
        return mayHaveBeenStored ? null : entry.CheckSpelling(Rules.Spelling);
    }

    // Validates and appends the object's first entry, which has no predecessors and whose hash must be the object's id.
    private Judgement AdmitCreate(Entry entry, bool isImport)
    {
        if (entry.Hash != Id)
            return Refuse(RejectCode.InvalidOperation, "the first entry of an object must be the create entry whose hash is the object's id");
        if (entry.Payload is not Literal.Map create
            || create.Text("action") != "create"
            || create.Text("type") is not { } typeId)
        {
            return Refuse(RejectCode.InvalidOperation, "a create payload must have the action 'create' and a type");
        }
        // An object of an unknown type is stored and relayed without being interpreted, unless the registry forbids that.
        IReplicatedType? type = _types.TryGet(typeId, out var registeredType) ? registeredType : null;
        if (type is null && _types.RelaysUnknown) type = new OpaqueType(typeId);
        if (type is null) return Refuse(RejectCode.Unsupported, $"unknown type '{Reject.Excerpt(typeId)}'");
        _scope.Rules = _types.RulesRevealedBy(entry, ChosenRules);
        // In the create payload of a known TypeScript type, the order of arrays has no meaning. So both spellings are safe there.
        bool isKnownTypeScriptType = RuleSet.IsTypeScriptType(typeId) && registeredType is not null;
        if (!isKnownTypeScriptType && CheckSpelling(entry, isImport) is { } wrongSpelling) return new Judgement.Refused(wrongSpelling);
        if (CheckBounds(entry) is { } outOfBounds) return new Judgement.Refused(outOfBounds);
        if (type.CheckCreate(create, _types, null) is { } why) return new Judgement.Refused(why);
        Object = type.Open(_scope, create);
        var tags = Object.TagsOfCreate();
        return Append(entry, isKnownTypeScriptType ? tags.Append(new(StoredRuleSet.TagKey, Rules.Name)) : tags);
    }

    private Reject? CheckBounds(Entry entry) =>
        entry.CanonicalText is not null ? null : PayloadBounds.Check(entry.Payload, Rules.DepthMax, Rules.RefusesLoneSurrogates);

    private static Judgement.Refused Refuse(RejectCode code, string detail) => new(new Reject(code, detail));

    private static Judgement.Waiting WaitFor(Position missing) => new([.. missing.Select(Dependency.OnEntry)]);

    private Judgement.Admitted Append(Entry entry, IEnumerable<Tag> tags)
    {
        // A replica that holds only part of the object's data keeps only the index tags for that part.
        if (_scope.PartialData is { } partialData) tags = tags.Where(partialData.Has);
        if (Rules.Spelling != Hhs.Model.Spelling.Ours && entry.IsRespelled)
        {
            tags = tags.Append(RespelledTag);
            _respelled.Add(Log.Count);
        }
        Tag[] all = tags as Tag[] ?? [.. tags];
        return new(Log.Append(entry.Header, all), all);
    }

    /// <summary>
    /// The index tag for entries whose payload hash is valid only with RFC 8785 canonical JSON.
    /// </summary>
    internal static readonly Tag RespelledTag = new("text", "rfc8785");
}
