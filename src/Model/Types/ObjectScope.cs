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
    /// The object that contains this object, and whose permissions therefore apply too. Null for a root object.
    /// Also null if the parent is a set of the type that the TypeScript implementation defines.
    /// </summary>
    public GuardedObject? Container { get; private init; }

    /// <summary>
    /// A filter by entry number that says which entries take effect in this object and its nested objects. Normally null, which means all entries.
    /// </summary>
    /// <remarks>A filtered-out entry is ignored as if its author lacked permission. See <see cref="SeenThrough"/>.</remarks>
    public Func<int, bool>? IsLive { get; private init; }

    /// <summary>
    /// Decides which entries are ignored for lack of permission, if this object's permissions are stored in another log.
    /// Null otherwise, which is the usual case.
    /// </summary>
    internal IExternalPermissions? ExternalPermissions { get; init; }

    /// <summary>
    /// The version of the protocol rules that the object follows.
    /// A nested object follows its parent's rules, unless it has one of this library's own data types. Those always follow <c>RuleSet.Native</c>.
    /// </summary>
    internal RuleSet Rules
    {
        get => _rules ?? Parent?.Rules ?? RuleSet.Native;
        set => _rules = value;
    }

    /// <summary>
    /// While an entry is being validated, the form of canonical JSON in which its author hashed it.
    /// Null if the entry does not show which form was used, or if no entry is being validated.
    /// Always null under <see cref="RuleSet.Native"/>, which allows only one form.
    /// </summary>
    internal Spelling? ValidatingSpelling
    {
        get => Parent is null ? _validatingSpelling : Parent.ValidatingSpelling;
        set => _validatingSpelling = value;
    }

    /// <summary>Describes which data a partial copy holds. Null for a full copy.</summary>
    internal IPartialCopyExtent? PartialData { get; init; }

    /// <summary>
    /// Normally null. Two snapshots of a partial copy (a replica that holds only some of the data) are compared in a temporary object.
    /// In that object's scope, this property is the real partial copy.
    /// </summary>
    internal ReplicatedObject? ComparedCopy { get; init; }

    /// <summary>The signatures that were verified in advance, before their entries are validated.</summary>
    internal VerifiedSignatureCache VerifiedSignatures { get; private init; }

    /// <summary>
    /// A function from an entry's number to its author, for objects whose payloads name no author.
    /// An object in a space gets this function from the space.
    /// </summary>
    internal Func<int, string?>? Authors { get; init; }

    /// <summary>The key of the device that reads this copy, or null if it is unknown. No verdict may depend on it.</summary>
    internal Identity.KeyId? Reader { get; set; }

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
            ? new(Id, Log, _payloads, Types, Foreign) { IsLive = isLive, Nonces = Nonces, PartialData = PartialData, Rules = Rules }
            : throw new InvalidOperationException("a nested object's entries cannot be filtered: call SeenThrough on the root object's scope");

    /// <summary>
    /// Returns a predicate that is false for entries that are ignored for lack of permission.
    /// It uses the permissions known at the version <paramref name="from"/>, of both this object and the objects that contain it.
    /// Returns null if no entry is ignored.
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

    /// <summary>
    /// Returns the earlier version from which <paramref name="start"/> and <paramref name="end"/> must be compared.
    /// Entries up to that version have the same effect in both.
    /// If permissions changed in this object or a containing object, old entries can be affected, so the result may lie further back.
    /// </summary>
    internal DagVersion RevisionBoundOf(ObjectAuthority? authority, DagVersion start, DagVersion end)
    {
        if (ExternalPermissions is null && SoleAuthority(authority)?.FindBoundWithDeferredGrants(start, end) is { } tight) return tight;
        var bound = ExternalPermissions?.BoundOf(start, end) ?? ObjectDelta.BoundOf(Log, start, end);
        if (authority is not null) bound = authority.BoundOf(bound, start, end);
        for (var each = Container; each is not null; each = each.Scope.Container)
        {
            if (each.Authority is { } outer) bound = outer.BoundOf(bound, start, end);
        }
        return bound;
    }

    // Returns the permissions of this object or of a container, if exactly one of them has any.
    private ObjectAuthority? SoleAuthority(ObjectAuthority? own)
    {
        for (var each = Container; each is not null; each = each.Scope.Container)
        {
            if (each.Authority is not null && own is not null) return null;
            own ??= each.Authority;
        }
        return own;
    }

    /// <summary>
    /// Returns the latest entries in the version <paramref name="from"/> that pass both filters and are concurrent with the version
    /// <paramref name="to"/>. The object's protocol rules define when an entry counts as concurrent with a version.
    /// </summary>
    internal IReadOnlyList<int> ConcurrentCover(DagVersion from, DagVersion to, TagFilter filter, Func<int, bool>? predicate) =>
        Log.ConcurrentCover(from, to, filter, predicate, Rules.IsBesideVersionIfBesideATip);

    /// <summary>Returns true if the entry is concurrent with the version. The exact definition depends on which protocol rules the object follows.</summary>
    internal bool IsConcurrent(DagVersion version, int entry) => Log.IsConcurrent(version, entry, Rules.IsBesideVersionIfBesideATip);

    /// <summary>
    /// Returns the entries to examine for changes between the versions <paramref name="before"/> and <paramref name="at"/>.
    /// These are the new entries, and any old entries whose effect may have changed.
    /// Only this object's entries with the index tag key <paramref name="key"/> are included.
    /// </summary>
    internal IReadOnlyList<int> EntriesSince(ObjectAuthority? authority, DagVersion before, DagVersion at, string key) =>
        Log.EntriesBetween(RevisionBoundOf(authority, before, at), at, TagFilter.OfKeys(_prefix + key));

    /// <summary>Returns the scope of an object that is nested in this object.</summary>
    /// <param name="id">The nested object's id.</param>
    /// <param name="container">
    /// The parent object if it has one of this library's own data types, whose permissions also apply to nested objects. Otherwise null.
    /// </param>
    public ObjectScope Child(ContentHash id, GuardedObject? container = null) =>
        new(id, Log, _payloads, Types, Foreign, _prefix + ChildPrefix(id.ToString()), this) { Container = container, IsLive = IsLive, Nonces = Nonces,
            PartialData = PartialData, ExternalPermissions = ExternalPermissions };

    /// <summary>
    /// Returns the scope of a nested object of the given type.
    /// If the TypeScript implementation defines that type, the object follows its parent's protocol rules.
    /// Otherwise it follows this library's own rules.
    /// </summary>
    internal ObjectScope Child(ContentHash id, GuardedObject? container, IReplicatedType type)
    {
        var child = Child(id, container);
        if (!RuleSet.IsTypeScriptType(type.TypeId)) child.Rules = RuleSet.Native;
        return child;
    }

    /// <summary>
    /// Some objects delegate the storage of their data to an inner object.
    /// This method returns the scope for the inner object of <paramref name="owner"/>.
    /// It has the same id and nesting level, and the permissions of the outer object apply to it.
    /// </summary>
    internal ObjectScope GovernedBy(GuardedObject owner) =>
        new(Id, Log, _payloads, Types, Foreign, _prefix, Parent)
        {
            Container = owner, IsLive = IsLive, Nonces = Nonces, VerifiedSignatures = VerifiedSignatures,
            PartialData = PartialData, Rules = Rules, ExternalPermissions = ExternalPermissions,
        };

    /// <summary>
    /// Builds a tag (a key and value under which the log indexes entries).
    /// A nested object's key gets a prefix, which separates its tags from those of other objects in the log.
    /// </summary>
    public Tag Tag(string key, ContentHash value) => new(_prefix + key, value);

    /// <summary>
    /// Builds a tag (a key and value under which the log indexes entries).
    /// A nested object's key gets a prefix, which separates its tags from those of other objects in the log.
    /// </summary>
    public Tag Tag(string key, string value) => new(_prefix + key, value);

    /// <summary>
    /// Returns the distinct index tags (key-value pairs) that have the given key, from all entries of this object. The order is unspecified.
    /// </summary>
    public IEnumerable<Tag> TagsWithKey(string key) => Log.TagValues(_prefix + key);

    /// <summary>
    /// Returns the entry's index tags (key-value pairs) that have the given key. Tags that belong to a containing or nested object are left out.
    /// </summary>
    public IEnumerable<Tag> TagsOf(int entry, string key)
    {
        string full = _prefix + key;
        foreach (var tag in Log.TagsOf(entry))
        {
            if (tag.Key == full) yield return tag;
        }
    }

    /// <summary>Returns true if the log indexes the entry under a key that belongs to this object or to an object nested in it.</summary>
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

    /// <summary>Returns the result of <see cref="TextOf"/> for a caller that reads many payloads, and each only once.</summary>
    internal ReadOnlyMemory<byte> ScanTextOf(int entry) =>
        Parent is null && _payloads is IScannablePayloadSource source ? source.ScanTextOf(Log.HashOf(entry), entry) : TextOf(entry);

    /// <summary>Adds a nonce to an operation, so that it differs from an equal operation by another writer.</summary>
    /// <remarks>
    /// Without a nonce, equal operations with equal predecessors have the same hash and become one entry.
    /// Two concurrent increments by 1 would then count once. Removing Ann's addition would also remove Bob's equal addition.
    /// No nonce is added if the operation has one, if this replica generates none, or if a containing object adds the nonce for the whole
    /// entry. An operation with <see cref="Stamp.Shared"/> gets none either, because it is meant to merge with equal operations.
    /// </remarks>
    internal Literal.Map WithNonce(Literal.Map operation) =>
        Nonces is null || IsInNativeObject || operation.Has(GuardedObject.Nonce) || Stamp.In(operation) == Stamp.Shared
        ? operation : operation.With(GuardedObject.Nonce, Nonces.Next());

    /// <summary>Returns an entry's stamp (its time and author name), regardless of which nested object the entry changes. Null if it has no stamp.</summary>
    internal Stamp? StampOf(int entry) => Stamp.In(_payloads.PayloadOf(Log.HashOf(entry)));

    /// <summary>Returns the prefix that is added to a nested object's index keys, to separate them from its parent's keys in the shared log.</summary>
    public static string ChildPrefix(string childId) => $"inner-{childId}-";

    /// <summary>
    /// The key of the index tag on entries that can change <see cref="ExternalPermissions"/>. Such an entry can change which operations are ignored.
    /// </summary>
    internal const string ExternalPermissionsKey = "outside";

    private bool IsInNativeObject => Container is not null || Parent is { IsInNativeObject: true };
}

/// <summary>Decides which of an object's entries are ignored for lack of permission, when the permissions are stored in another log.</summary>
internal interface IExternalPermissions
{
    /// <summary>
    /// Returns a predicate that is false for entries that are ignored under the permissions known at the version <paramref name="from"/>.
    /// Returns null if no entry is ignored.
    /// </summary>
    Func<int, bool>? Counts(DagVersion from);

    /// <summary>
    /// Returns the earlier version from which <paramref name="start"/> and <paramref name="end"/> must be compared.
    /// Entries up to that version have the same effect under the permissions of both versions.
    /// </summary>
    DagVersion BoundOf(DagVersion start, DagVersion end);

    /// <summary>Returns the heads from which a stream of changes can resume exactly at this version.</summary>
    Position ResumePositionOf(DagVersion version);
}
