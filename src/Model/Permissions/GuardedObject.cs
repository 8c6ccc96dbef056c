using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Authority;

/// <summary>The base class of this library's own data types, whose objects can have permissions.</summary>
/// <remarks>
/// <para>A derived type implements the abstract members, and calls <see cref="Counts"/> to learn which entries take effect.</para>
/// <para>With permissions, every operation is signed.
/// The signature also covers the object's id and the predecessors (<see cref="BoundSignature"/>).
/// The author must have the needed right when writing.
/// If that right is revoked concurrently, views that include the revoke ignore the operation.
/// An operation on a nested object is signed and checked as an operation of the container.</para>
/// <para>The log has one root entry.
/// An entry must not list redundant predecessors, such as both an entry and its ancestor.
/// Source: docs/protocol/views.md#operations, docs/protocol/capabilities.md#authority-of-other-objects.</para>
/// </remarks>
public abstract class GuardedObject : ReplicatedObject
{
    /// <summary>Opens the object. The create payload must have passed the checks of <see cref="AuthorityRules"/>.</summary>
    protected GuardedObject(ObjectScope scope, Literal.Map create) : base(scope)
    {
        if (AuthorityRules.Read(create) is { } rules) Authority = new(this, rules, isBound: true);
    }

    /// <summary>The object's permission checks. Null if the object has no permissions, so that anybody may write without a signature.</summary>
    public ObjectAuthority? Authority { get; }

    /// <inheritdoc/>
    public sealed override IReadOnlyList<ContentHash> References => Authority?.References ?? [];

    /// <inheritdoc/>
    public sealed override Verdict Check(Literal payload, DagVersion at)
    {
        if (payload is not Literal.Map map || map.Text("action") is not { } action) return Invalid("an operation is a map with an action");
        // An operation needs at least one predecessor, and no predecessor may be an ancestor of another
        // (docs/protocol/views.md#operations). With redundant predecessors, one operation on one version could be encoded as many different entries.
        if (at.IsEmpty) return Invalid("an operation must have predecessors");
        if (!Scope.Log.IsMinimal(at)) return Invalid("the predecessors reach one another");
        if (!HasValidNonce(map)) return Invalid("a nonce is a text of at most 64 units");
        if (Authority is null)
        {
            bool isAuthored = map.Has(SignedPayload.Author) || map.Has(SignedPayload.Signature);
            return isAuthored ? Invalid("the object has no permissions, so it accepts no signed operations") : CheckOperation(WithoutEnvelope(map), at);
        }
        if (Authority.CheckReadable(at) is { } unreadable) return unreadable;
        if (action == ObjectAuthority.RefAdvance) return Authority.CheckRefAdvance(map, at);
        if (!map.Has(SignedPayload.Author) || !map.Has(SignedPayload.Signature)) return Invalid("the operation needs an author and a signature");
        var verdict = CheckOperation(WithoutEnvelope(map), at);
        if (verdict is Verdict.Refused) return verdict;
        // Check permissions even if the operation's own check says to wait for more data. A refusal is permanent, so waiting would then be pointless.
        var authority = Authority.Check(map, at);
        return authority == Verdict.Valid ? verdict : authority;
    }

    internal static bool HasValidNonce(Literal.Map payload) => payload[Nonce] is null or Literal.String { Value.Length: <= NonceUnitsMax };

    internal sealed override Reject? CheckPermission(Literal.Map payload, DagVersion at) =>
        Authority?.WhyNotAllowed(payload, at) ?? base.CheckPermission(payload, at);

    internal override IEnumerable<int> RequiredAncestors(Literal.Map payload, DagVersion at) =>
        (Authority?.Advances(at) ?? []).Concat(base.RequiredAncestors(payload, at));

    internal override Literal.Map? PreparatoryOperation(Literal.Map payload, DagVersion at, SecretKey author) =>
        base.PreparatoryOperation(payload, at, author) ?? Authority?.NoOpAdvance(at);

    internal sealed override Literal.Map SignAgainAt(Literal.Map payload, DagVersion at, SecretKey author) =>
        Sign(base.SignAgainAt(payload, at, author), at, author);

    internal sealed override SignatureClaim? SignatureOf(Literal.Map payload, Position prevEntryHashes) => Authority?.SignatureOf(payload, prevEntryHashes);

    internal sealed override bool IsAdministeredBy(KeyId key) => Authority?.IsAdministeredBy(key) == true;

    /// <inheritdoc/>
    public sealed override IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry)
    {
        if (Authority is null) return DescribeOperation(WithoutEnvelope(payload), entry);
        if (payload.Text("action") == ObjectAuthority.RefAdvance) return Authority.Describe(payload);
        // The tags stay lazy, because a partial copy reads only the first ones of an operation that is not validated yet.
        return DescribeOperation(WithoutEnvelope(payload), entry).Prepend(Authority.TagOfAuthor(payload));
    }

    /// <summary>Returns the payload to append on top of a version: the operation with a nonce, and with a signature if the object has permissions.</summary>
    public Literal.Map Sign(Literal.Map operation, DagVersion at, SecretKey author)
    {
        // Add a nonce, except to a ref-advance (the operation that applies newer permissions), whose format has none.
        // A nonce only keeps equal operations distinct, and repeating a ref-advance has no effect anyway.
        var own = operation.Text("action") == ObjectAuthority.RefAdvance ? operation : Scope.WithNonce(operation);
        return Authority is null ? own : BoundSignature.Sign(own, author, Scope, TypeId, Scope.Log.PositionOf(at));
    }

    /// <summary>
    /// Returns a predicate that is true for the entries that take effect, given the permissions known at <paramref name="from"/>.
    /// Returns null if all entries take effect.
    /// </summary>
    /// <remarks>
    /// The create entry always takes effect. An entry of a nested object must also take effect in the container.
    /// Entries that <see cref="ObjectScope.IsLive"/> excludes never do. Create one predicate for each view, because it caches its answers.
    /// Throws <see cref="MissingDependencyException"/> if a capability object is not available locally.
    /// </remarks>
    public Func<int, bool>? Counts(DagVersion from) => Scope.EffectiveEntries(Authority, from);

    /// <summary>Returns the key id of an entry's author, as recorded by this object or by its container.</summary>
    /// <remarks>
    /// Returns null if no author is recorded. Authors are recorded only in objects with permissions, in spaces, and in encrypted objects.
    /// </remarks>
    public string? AuthorOf(int entry) => Authority?.AuthorOf(entry) ?? Scope.Container?.AuthorOf(entry) ?? Scope.Authors?.Invoke(entry);

    /// <inheritdoc/>
    /// <remarks>
    /// An object with permissions supports the condition kind <c>holds</c>.
    /// That condition is true if a given identity has a given capability, according to the permissions that this object has applied.
    /// </remarks>
    protected override Condition? ConditionOf(string kind, Literal argument, DagVersion at) => kind == "holds" ? Authority?.HoldsCondition(argument) : null;

    internal sealed override IEnumerable<StateCollection> StateAt(DagVersion at) => WithAuthority(CollectionsAt(at), at);

    private protected IEnumerable<StateCollection> WithAuthority(IEnumerable<StateCollection> collections, DagVersion at) =>
        Authority is null ? collections : collections.Prepend(AuthorityCollection.Of(Authority, at));

    /// <summary>
    /// Returns the data of this object and its nested objects, as collections of snapshot items.
    /// The permissions version is not included, because <see cref="ReplicatedObject.StateAt"/> adds it.
    /// </summary>
    internal virtual IEnumerable<StateCollection> CollectionsAt(DagVersion at) => [StateCollection.Undescribed];

    internal sealed override Verdict? CheckReadable(DagVersion at) => Authority?.CheckReadable(at) ?? Scope.Container?.CheckReadable(at);

    /// <summary>
    /// Returns the version from which <paramref name="start"/> and <paramref name="end"/> must be compared.
    /// All entries up to that version have the same effect in both. Normally the result is <see cref="ObjectDelta.BoundOf"/>.
    /// It is earlier if a change of permissions affects older entries.
    /// </summary>
    protected DagVersion RevisionBoundOf(DagVersion start, DagVersion end) => Scope.RevisionBoundOf(Authority, start, end);

    /// <summary>Validates an operation's format, and checks it against the state at a version. The nonce, author and signature are already removed.</summary>
    protected abstract Verdict CheckOperation(Literal.Map operation, DagVersion at);

    /// <summary>
    /// Returns the index tags of a valid operation, without the prefix that a container adds for a nested object.
    /// The nonce, author and signature are already removed from the operation.
    /// </summary>
    protected abstract IEnumerable<Tag> DescribeOperation(Literal.Map operation, ContentHash entry);

    /// <summary>Creates the rejection of an invalid operation.</summary>
    protected static new Reject Invalid(string detail) => ReplicatedObject.Invalid(detail);

    /// <summary>Returns the operation without its nonce, author and signature.</summary>
    internal static Literal.Map WithoutEnvelope(Literal.Map payload)
    {
        var pairs = payload.Entries;
        int count = 0;
        for (int i = 0; i < pairs.Length; i++) if (!IsEnvelope(pairs[i].Key)) count++;
        if (count == pairs.Length) return payload;
        var kept = new KeyValuePair<string, Literal>[count];
        for (int from = 0, to = 0; to < count; from++) if (!IsEnvelope(pairs[from].Key)) kept[to++] = pairs[from];
        return Literal.Map.FromSorted(kept);
    }

    private static bool IsEnvelope(string key) => key is Nonce or SignedPayload.Author or SignedPayload.Signature;

    /// <summary>The name of an optional field of any operation. Its text distinguishes equal operations that two writers base on the same version.</summary>
    /// <remarks>
    /// On a node, <see cref="Sign"/> adds the field to every operation. Without it, two such operations have the same hash, and become one entry.
    /// </remarks>
    internal const string Nonce = "nonce";

    /// <summary>The maximum length of a nonce, in UTF-16 code units.</summary>
    internal const int NonceUnitsMax = 64;
}
