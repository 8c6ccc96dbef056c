using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types;

/// <summary>
/// An object's access to its log, its payloads and other objects. A root object sees the whole log, and a nested object sees its own entries.
/// </summary>
/// <remarks>
/// A nested object has no log of its own. The parent's <c>add</c> entry creates it, and the parent's <c>update</c> entries carry its operations.
/// It uses the versions of the shared log, and its tag keys get one prefix for each level of nesting.
/// Source: docs/protocol/views.md#nested-objects.
/// </remarks>
public sealed class ObjectScope
{
    private readonly string _prefix;
    private readonly IPayloadSource _payloads;
    private RuleSet? _rules;
    private Spelling? _validatingSpelling;
    private bool _isRuleSetDecided = true;

    /// <summary>Creates the scope of a root object.</summary>
    public ObjectScope(ContentHash id, DagLog log, IPayloadSource payloads, TypeRegistry types, IForeignObjects foreign)
        : this(id, log, payloads, types, foreign, "", null)
    {
    }

    private ObjectScope(ContentHash id, DagLog log, IPayloadSource payloads, TypeRegistry types, IForeignObjects foreign, string prefix, ObjectScope? parent)
    {
        (Id, Log, _payloads, Types, Foreign, _prefix, Parent) = (id, log, payloads, types, foreign, prefix, parent);
        (VerifiedSignatures, Authors) = (parent?.VerifiedSignatures ?? new(), parent?.Authors);
    }

    /// <summary>The object's id. It is the hash of the create entry, or for a nested object the hash of the entry that added it.</summary>
    public ContentHash Id { get; }

    /// <summary>The log, which a root object shares with all its nested objects.</summary>
    public DagLog Log { get; }

    /// <summary>The registered data types.</summary>
    public TypeRegistry Types { get; }

    /// <summary>The other root objects that are available locally.</summary>
    public IForeignObjects Foreign { get; }

    /// <summary>The scope of the containing object, or null for a root object.</summary>
    public ObjectScope? Parent { get; }

    /// <summary>
    /// The containing native object, whose permissions also apply to this object. Null for a root object, and inside a TypeScript-compatible set.
    /// </summary>
    public GuardedObject? Container { get; private init; }

    /// <summary>
    /// A filter by entry number that says which entries take effect in this object and its nested objects. Normally null, which means all entries.
    /// </summary>
    /// <remarks>A filtered-out entry is ignored as if its author lacked permission. See <see cref="SeenThrough"/>.</remarks>
    public Func<int, bool>? IsLive { get; private init; }

    /// <summary>Decides which entries take effect if the object's permissions are in another log. Normally null.</summary>
    internal IExternalPermissions? ExternalPermissions { get; init; }

    /// <summary>The rule set that the object follows. A nested object inherits it, except that a native object always uses the native rules.</summary>
    internal RuleSet Rules
    {
        get => _rules ?? Parent?.Rules ?? RuleSet.Native;
        set => _rules = value;
    }

    /// <summary>
    /// The form of canonical JSON that the entry being validated reveals. Null if the entry reveals no form, or if no entry is being validated.
    /// </summary>
    internal Spelling? ValidatingSpelling
    {
        get => Parent is null ? _validatingSpelling : Parent.ValidatingSpelling;
        set => _validatingSpelling = value;
    }

    /// <summary>True if an entry or the caller has decided the rule set. False while the rule set is only assumed.</summary>
    internal bool IsRuleSetDecided
    {
        get => _rules is null && Parent is not null ? Parent.IsRuleSetDecided : _isRuleSetDecided;
        set => _isRuleSetDecided = value;
    }

    /// <summary>Describes which data a partial copy holds. Null for a full copy.</summary>
    internal IPartialCopyExtent? PartialData { get; init; }

    /// <summary>The current partial copy, if this scope belongs to the synthetic log that compares two of its snapshots. Otherwise null.</summary>
    internal ReplicatedObject? ComparedCopy { get; init; }

    /// <summary>The signatures that were verified in advance, before their entries are validated.</summary>
    internal VerifiedSignatureCache VerifiedSignatures { get; private init; }

    /// <summary>
    /// Returns an entry's author by entry number, if the payloads do not name authors. For an object in a space, the space supplies the author.
    /// </summary>
    internal Func<int, string?>? Authors { get; init; }

    /// <summary>Generates nonces for new operations. Null if the replica is read-only, or if the writer supplies the nonces.</summary>
    internal NonceGenerator? Nonces { get; init; }

    /// <summary>Returns a root scope that ignores some entries. An object opened on it shows the result of the remaining entries.</summary>
    /// <remarks>
    /// The filter applies to conditions, views, permissions and deltas. Its results must not change while the object is in use,
    /// because some types cache their state. To use a different filter, open the object on a new scope.
    /// </remarks>
    /// <param name="isLive">Returns true for the numbers of the entries to include.</param>
    /// <exception cref="InvalidOperationException">This is a nested object's scope. Apply the filter to the root object instead.</exception>
    public ObjectScope SeenThrough(Func<int, bool> isLive) =>
        Parent is null
            ? new(Id, Log, _payloads, Types, Foreign) { IsLive = isLive, Nonces = Nonces, PartialData = PartialData,
                Rules = Rules, IsRuleSetDecided = IsRuleSetDecided }
            : throw new InvalidOperationException("a nested object's entries cannot be filtered: call SeenThrough on the root object's scope");

    /// <summary>
    /// Returns a predicate for the entries that take effect as judged from a version, combining the object's and its containers'
    /// permissions. Null means all entries.
    /// </summary>
    internal Func<int, bool>? EffectiveEntries(ObjectAuthority? authority, DagVersion from)
    {
        Func<int, bool>? outer;
        if (Container is not null) outer = Container.Counts(from);
        else outer = ExternalPermissions is not null ? ExternalPermissions.Counts(from) : IsLive;
        var own = authority?.Counts(from);
        if (own is null || outer is null) return own ?? outer;
        return entry => outer(entry) && own(entry);
    }

    /// <summary>Returns the revision bound between two versions, lowered for changes in the permissions of the object and its containers.</summary>
    internal DagVersion RevisionBoundOf(ObjectAuthority? authority, DagVersion start, DagVersion end)
    {
        var bound = ExternalPermissions?.BoundOf(start, end) ?? ObjectDelta.BoundOf(Log, start, end);
        if (authority is not null) bound = authority.BoundOf(bound, start, end);
        for (var each = Container; each is not null; each = each.Scope.Container)
        {
            if (each.Authority is { } outer) bound = outer.BoundOf(bound, start, end);
        }
        return bound;
    }

    /// <summary>
    /// Returns the latest matching entries of <paramref name="from"/> that are concurrent with <paramref name="to"/>, as the object's rule
    /// set defines concurrency.
    /// </summary>
    internal IReadOnlyList<int> ConcurrentCover(DagVersion from, DagVersion to, TagFilter filter, Func<int, bool>? predicate) =>
        Log.ConcurrentCover(from, to, filter, predicate, Rules.IsBesideVersionIfBesideATip);

    /// <summary>Returns true if the entry is concurrent with the version, as the object's rule set defines concurrency.</summary>
    internal bool IsConcurrent(DagVersion version, int entry) => Log.IsConcurrent(version, entry, Rules.IsBesideVersionIfBesideATip);

    /// <summary>Returns this object's entries with the tag key whose effect can differ between an earlier version and <paramref name="at"/>.</summary>
    internal IReadOnlyList<int> EntriesSince(ObjectAuthority? authority, DagVersion before, DagVersion at, string key) =>
        Log.EntriesBetween(RevisionBoundOf(authority, before, at), at, TagFilter.OfKeys(_prefix + key));

    /// <summary>Returns the scope of an object that is nested in this object.</summary>
    /// <param name="id">The nested object's id.</param>
    /// <param name="container">This object if it has a native type, and otherwise null.</param>
    public ObjectScope Child(ContentHash id, GuardedObject? container = null) =>
        new(id, Log, _payloads, Types, Foreign, _prefix + ChildPrefix(id.ToString()), this) { Container = container, IsLive = IsLive, Nonces = Nonces,
            PartialData = PartialData, ExternalPermissions = ExternalPermissions };

    /// <summary>Returns the scope of a nested object of the given type. A native type gets the native rule set instead of inheriting the parent's.</summary>
    internal ObjectScope Child(ContentHash id, GuardedObject? container, IReplicatedType type)
    {
        var child = Child(id, container);
        if (!RuleSet.IsTypeScriptType(type.TypeId)) child.Rules = RuleSet.Native;
        return child;
    }

    /// <summary>
    /// Returns the scope for a component of a native object. It has the same id and nesting level, and the owner's permissions apply to it.
    /// </summary>
    internal ObjectScope GovernedBy(GuardedObject owner) =>
        new(Id, Log, _payloads, Types, Foreign, _prefix, Parent)
        {
            Container = owner, IsLive = IsLive, Nonces = Nonces, VerifiedSignatures = VerifiedSignatures,
            PartialData = PartialData, Rules = Rules, ExternalPermissions = ExternalPermissions,
        };

    /// <summary>Returns a tag with this object's nesting prefix added to the key, as the log stores it.</summary>
    public Tag Tag(string key, ContentHash value) => new(_prefix + key, value);

    /// <summary>Returns a tag with this object's nesting prefix added to the key, as the log stores it.</summary>
    public Tag Tag(string key, string value) => new(_prefix + key, value);

    /// <summary>Returns all distinct tags with the key on this object's entries, in no particular order.</summary>
    public IEnumerable<Tag> TagsWithKey(string key) => Log.TagValues(_prefix + key);

    /// <summary>Returns one entry's tags that have the key at this object's nesting level.</summary>
    public IEnumerable<Tag> TagsOf(int entry, string key)
    {
        string full = _prefix + key;
        foreach (var tag in Log.TagsOf(entry))
        {
            if (tag.Key == full) yield return tag;
        }
    }

    /// <summary>Returns true if the entry has a tag of this object or of an object nested in it.</summary>
    internal bool HasTagsOf(int entry) => Log.TagsOf(entry).Any(tag => tag.Key.StartsWith(_prefix, StringComparison.Ordinal));

    /// <summary>Returns this object's create payload or operation in an entry. For a nested object, the parents' wrappers are removed.</summary>
    public Literal.Map PayloadOf(int entry)
    {
        var outer = Parent is null ? _payloads.PayloadOf(Log.HashOf(entry)) : Parent.PayloadOf(entry);
        if (Parent is null) return outer;
        // The parent's payload is either an update of this object or the add operation that created it.
        return (Literal.Map)(outer["updatePayload"] ?? outer["element"])!;
    }

    /// <summary>Calls <paramref name="read"/> for each entry, and returns the results in the order of <paramref name="entries"/>.</summary>
    /// <remarks>The calls are made in log order. Payloads are stored in blocks, so each read in random order could unpack a whole block.</remarks>
    internal static T[] ReadEach<T>(IEnumerable<int> entries, Func<int, T> read)
    {
        int[] stored = [.. entries], order = [.. Enumerable.Range(0, stored.Length)];
        Array.Sort(stored, order);
        var found = new T[order.Length];
        for (int i = 0; i < order.Length; i++) found[order[i]] = read(stored[i]);
        return found;
    }

    /// <summary>Returns the result of <see cref="PayloadOf"/> as JSON text.</summary>
    internal ReadOnlyMemory<byte> TextOf(int entry) => Parent is null ? _payloads.TextOf(Log.HashOf(entry)) : JsonText.Write(PayloadOf(entry));

    /// <summary>
    /// Makes an operation unique by adding a nonce. The operation is unchanged if it already has a nonce, or if the replica generates no nonces.
    /// </summary>
    /// <remarks>
    /// Equal operations with equal predecessors have the same hash, and would become one entry. Two increments by 1 would then count once.
    /// Removing Ann's addition would also remove Bob's equal concurrent addition.
    /// One nonce per entry is enough, so only the outermost native operation gets it. An operation with <see cref="Stamp.Shared"/> is meant to be equal.
    /// </remarks>
    internal Literal.Map WithNonce(Literal.Map operation) =>
        Nonces is null || IsInNativeObject || operation.Has(GuardedObject.Nonce) || Stamp.In(operation) == Stamp.Shared
        ? operation : operation.With(GuardedObject.Nonce, Nonces.Next());

    /// <summary>Returns an entry's stamp (its time and author name), regardless of which nested object the entry changes. Null if it has no stamp.</summary>
    internal Stamp? StampOf(int entry) => Stamp.In(_payloads.PayloadOf(Log.HashOf(entry)));

    /// <summary>Returns the prefix that a nested object's tag keys get in its parent.</summary>
    public static string ChildPrefix(string childId) => $"inner-{childId}-";

    /// <summary>The tag key of entries that can change which operations take effect according to <see cref="ExternalPermissions"/>.</summary>
    internal const string ExternalPermissionsKey = "outside";

    private bool IsInNativeObject => Container is not null || Parent is { IsInNativeObject: true };
}

/// <summary>Decides which entries take effect in an object whose permissions are stored in another log.</summary>
internal interface IExternalPermissions
{
    /// <summary>Returns a predicate for the entries that take effect as judged from a version. Null means all entries.</summary>
    Func<int, bool>? Counts(DagVersion from);

    /// <summary>
    /// Returns a version whose entries have the same effect whether they are judged from <paramref name="start"/> or from <paramref name="end"/>.
    /// </summary>
    DagVersion BoundOf(DagVersion start, DagVersion end);
}
