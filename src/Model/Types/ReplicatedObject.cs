using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types;

/// <summary>Base class of all replicated objects (CRDTs), such as sets, records and texts. It gives a log's entries their meaning.</summary>
/// <remarks>
/// <para>
/// Job: a subclass defines one data type. <see cref="Check"/> decides whether an operation is valid.
/// <see cref="Describe"/> returns the tags under which the log indexes a valid operation. <see cref="Delta"/> reports
/// the changes between two versions. Subclasses add views that read the data, usually by finding the latest entries with a tag.
/// </para>
/// <para>
/// Inputs and outputs: the object reads its log, its payloads and other objects through <see cref="Scope"/>.
/// It returns verdicts, tags, views and deltas. It never appends an entry, and does no I/O of its own.
/// </para>
/// <para>
/// Invariant: a verdict may depend only on the operation and on the history of its predecessors. It must not depend on
/// arrival order, time or concurrent entries. Otherwise replicas would accept different entries and never converge.
/// </para>
/// <para>Threading: objects are not thread-safe. Use an object on the thread that appends to its log, because reads may fill caches.</para>
/// <para>
/// Neighbours: an <see cref="IReplicatedType"/> creates the object, and <c>Replica</c> calls it to validate each entry.
/// A nested object shares its parent's log, and its operations are wrapped in the parent's <c>update</c> operations.
/// Many of the virtual methods pass such an operation on to the nested object by default.
/// </para>
/// Source: docs/types/custom-type.md.
/// </remarks>
public abstract class ReplicatedObject(ObjectScope scope)
{
    /// <summary>The object's access to its log, its payloads and other objects.</summary>
    public ObjectScope Scope { get; } = scope;

    /// <summary>The object's id.</summary>
    public ContentHash Id => Scope.Id;

    /// <summary>The id of the object's type.</summary>
    public abstract string TypeId { get; }

    /// <summary>The description of the object's type, or null if the type has none.</summary>
    internal TypeDescription? Description => Scope.Types.Describe(TypeId);

    /// <summary>Validates an operation whose predecessors are the given version.</summary>
    /// <remarks>
    /// The result must depend only on the operation and the history of <paramref name="at"/>. If the decision needs entries
    /// that have not arrived, in this log or in another object, return <see cref="Verdict.Waiting"/> instead of guessing.
    /// </remarks>
    public abstract Verdict Check(Literal payload, DagVersion at);

    /// <summary>Validates a whole entry. Override it to use the payload hash or the predecessors in the header.</summary>
    internal virtual Verdict CheckEntry(Entry entry, DagVersion at) => Check(entry.Payload, at);

    /// <summary>
    /// Returns true if the operation can cancel other users' concurrent writes, as revoking a permission can.
    /// Such an operation must be written after all known entries, so that it does not cancel writes that have already arrived.
    /// </summary>
    internal virtual bool AffectsConcurrentWrites(Literal.Map payload)
    {
        if (payload.Text("action") == ObjectAuthority.RefAdvance) return true;
        return UnwrapUpdate(payload, out var operation) is { } child && child.AffectsConcurrentWrites(operation);
    }

    /// <summary>
    /// Checks an otherwise valid operation against the permissions at another version. Returns the reason if its author lacks permission, or else null.
    /// </summary>
    /// <exception cref="MissingDependencyException">An object that this object depends on is not available.</exception>
    internal virtual Reject? CheckPermission(Literal.Map payload, DagVersion at) =>
        UnwrapUpdate(payload, out var operation)?.CheckPermission(operation, at);

    /// <summary>
    /// Returns the entries that must be ancestors of a new operation: those that it overwrites, and those that give its author permission.
    /// Entries that the payload names are not included.
    /// </summary>
    /// <remarks>
    /// An entry may list only a limited number of predecessors.
    /// If the log has more heads than that, the writer must omit some heads, and uses this result to choose which to keep.
    /// </remarks>
    internal virtual IEnumerable<int> RequiredAncestors(Literal.Map payload, DagVersion at) =>
        UnwrapUpdate(payload, out var operation)?.RequiredAncestors(operation, at) ?? [];

    /// <summary>
    /// Returns a filler operation that can be written before the given operation without changing the final data. Returns null if there is none.
    /// </summary>
    /// <remarks>
    /// An entry may list only a limited number of predecessors.
    /// If the log has more heads than that, the writer first writes such filler operations, each of which joins several heads into one.
    /// </remarks>
    internal virtual Literal.Map? PreparatoryOperation(Literal.Map payload, DagVersion at, SecretKey author) =>
        UnwrapUpdate(payload, out var operation)?.PreparatoryOperation(operation, at, author) is { } first
            ? payload.With("updatePayload", first)
            : null;

    /// <summary>Signs an operation again for a different version, including any nested operation inside it.</summary>
    internal virtual Literal.Map SignAgainAt(Literal.Map payload, DagVersion at, SecretKey author) =>
        UnwrapUpdate(payload, out var operation) is { } child
            ? payload.With("updatePayload", child.SignAgainAt(operation, at, author))
            : payload;

    // If the payload updates a nested object, returns that object and the inner operation. Otherwise returns null.
    private ReplicatedObject? UnwrapUpdate(Literal.Map payload, out Literal.Map operation)
    {
        operation = payload["updatePayload"] as Literal.Map ?? Literal.Map.Empty;
        if (payload.Text("action") != "update") return null;
        return ContentHash.TryParse(payload.Text("elementHash"), out var id) ? FindNested(id) : null;
    }

    /// <summary>Returns the signature that <see cref="Check"/> will verify, or null if there is none or the author's key is not known yet.</summary>
    /// <remarks>
    /// This lets other threads verify it before the entries are validated. A type that returns null is still validated correctly, only more slowly.
    /// </remarks>
    internal virtual SignatureClaim? SignatureOf(Literal.Map payload, Position prevEntryHashes) => null;

    /// <summary>Returns true if the key is a creator of the object's permissions, and so can give any key any right.</summary>
    internal virtual bool IsAdministeredBy(KeyId key) => false;

    /// <summary>
    /// The ids of the root objects that this object depends on, such as its permissions object. Operations are validated against versions of those objects.
    /// </summary>
    public virtual IReadOnlyList<ContentHash> References => [];

    /// <summary>
    /// Returns the tags (key-value pairs) under which the log indexes the create entry: the type's own tags, and one tag for each id in
    /// <see cref="References"/>.
    /// </summary>
    public IEnumerable<Tag> TagsOfCreate() => DescribeCreate().Concat(References.Select(id => new Tag(ObservesKey, id)));

    /// <summary>
    /// Returns the tags (key-value pairs) under which this type indexes its create entry.
    /// If the object is nested, the parent adds a prefix to the keys afterwards.
    /// </summary>
    protected abstract IEnumerable<Tag> DescribeCreate();

    /// <summary>
    /// Returns the tags (key-value pairs) under which the log indexes a valid operation.
    /// If the object is nested, the parent adds a prefix to the keys afterwards. <paramref name="entry"/> is the hash of the operation's entry.
    /// </summary>
    public abstract IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry);

    /// <summary>Returns the changes from <paramref name="start"/> to <paramref name="end"/>. Either version may be the later version.</summary>
    /// <exception cref="MissingDependencyException">An object that this object depends on is not available.</exception>
    public abstract ObjectDelta Delta(DagVersion start, DagVersion end);

    /// <summary>
    /// Returns a snapshot of the object's data at a version, as named collections of items. The collections of nested objects are included.
    /// </summary>
    /// <remarks>
    /// The result must depend only on the type and the version's history. The default is a placeholder for types without snapshots.
    /// Source: docs/protocol/states.md.
    /// </remarks>
    /// <exception cref="MissingDependencyException">An object that this object depends on is not available.</exception>
    internal virtual IEnumerable<StateCollection> StateAt(DagVersion at) => [StateCollection.Undescribed];

    /// <summary>
    /// Returns those collections of the object's snapshot that may have changed since the version <paramref name="before"/>.
    /// Returns null if the type cannot tell.
    /// </summary>
    /// <remarks>
    /// A collection that no longer exists is returned without items.
    /// Unchanged nested objects are left out, so that a small change stays cheap even if there are many nested objects.
    /// </remarks>
    internal virtual IEnumerable<StateCollection>? StateSince(DagVersion before, DagVersion at) => null;

    /// <summary>Returns the directly nested object with the given id, or null if there is none.</summary>
    internal virtual ReplicatedObject? FindNested(ContentHash id) => null;

    /// <summary>Returns the collection of <see cref="StateAt"/> with the given name, or null if there is none.</summary>
    internal StateCollection? CollectionAt(DagVersion at, string name)
    {
        // A nested collection's name is "id/name". Split it by length, because a Base64 id can contain a slash.
        if (name.Length > ContentHash.TextLength
            && ContentHash.TryParse(name.AsSpan(0, ContentHash.TextLength), out var id)
            && FindNested(id) is { } nested)
        {
            return nested.CollectionAt(at, name[(ContentHash.TextLength + 1)..])?.NestedIn(id.ToString());
        }
        return StateAt(at).FirstOrDefault(each => each.Name == name);
    }

    /// <summary>
    /// Serializes state computed from the log, to speed up the next load. Returns null if recomputing is as fast, or if the state was already saved.
    /// </summary>
    /// <param name="newEntriesMin">The minimum number of newly applied entries that makes saving worthwhile.</param>
    internal virtual byte[]? SaveIndex(int newEntriesMin) => null;

    /// <summary>Restores the state that <see cref="SaveIndex"/> returned, if it belongs to this log.</summary>
    internal virtual void RestoreIndex(ReadOnlySpan<byte> saved)
    {
    }

    /// <summary>True if the type supports snapshots, so that <see cref="StateAt"/> describes the object's data.</summary>
    /// <remarks>False for unknown types and for an app's own types. A snapshot of such an object would wrongly state that the object is empty.</remarks>
    internal virtual bool SupportsSnapshots => GetType().Assembly == typeof(ReplicatedObject).Assembly;

    /// <summary>True if entries can become final. No device may then hold back an entry by a limit that differs between devices.</summary>
    internal virtual bool HasFinality => false;

    /// <summary>
    /// Parses a precondition that a transaction places on this object, such as a minimum for a counter.
    /// <paramref name="at"/> is the version that the transaction is based on. Returns null and the reason if the condition is invalid.
    /// </summary>
    /// <remarks>The result depends only on the condition and the history of <paramref name="at"/>. Source: docs/protocol/types.md.</remarks>
    public Condition? ReadCondition(Literal condition, DagVersion at, out Reject why)
    {
        why = ConditionReader<Condition>.CheckSize(condition) ?? default;
        if (why.Detail is not null) return null;
        return ConditionReader<Condition>.Read(condition, one => ReadOneCondition(one, at), Condition.Compose, out why);
    }

    /// <summary>Parses a single condition, without <c>allOf</c> or <c>anyOf</c>. Returns null if the object does not support the condition.</summary>
    public Condition? ReadOneCondition(Literal.Map condition, DagVersion at)
    {
        if (condition.Count != 1) return null;
        var (kind, argument) = condition.Entries[0];
        return ConditionOf(kind, argument, at)?.WithAuthority(CheckReadable, IsAdvance);

        bool IsAdvance(Literal.Map operation) => References.Count > 0 && operation.Text("action") == ObjectAuthority.RefAdvance;
    }

    /// <summary>
    /// Creates one of the type's conditions. Returns null if the kind is unknown or the argument is invalid. By default, a type has no conditions.
    /// </summary>
    /// <param name="kind">The condition's name, such as <c>atLeast</c>.</param>
    /// <param name="argument">The condition's argument. It is untrusted, but its length is limited.</param>
    /// <param name="at">The version that the condition is written on. Later entries must not affect whether the condition is valid.</param>
    protected virtual Condition? ConditionOf(string kind, Literal argument, DagVersion at) => null;

    /// <summary>
    /// Checks that the object can be read at the version. Returns null if it can.
    /// Otherwise returns a verdict that says either to wait for missing data or to refuse the operation.
    /// </summary>
    internal virtual Verdict? CheckReadable(DagVersion at) => null;

    /// <summary>Parses a condition on a nested object, <c>{"inside": {"object": id, kind: argument}}</c>.</summary>
    /// <param name="argument">The argument of <c>inside</c>.</param>
    /// <param name="at">The version that the condition is written on.</param>
    /// <param name="find">Returns the nested object with an id, or null if the log has no such object.</param>
    /// <returns>Null if the condition is invalid, or if the nested object was not created in the history of <paramref name="at"/>.</returns>
    private protected Condition? ConditionInside(Literal argument, DagVersion at, Func<ContentHash, ReplicatedObject?> find)
    {
        if (argument is not Literal.Map map || !ContentHash.TryParse(map.Text("object"), out var id)) return null;
        if (!IsInHistory(id, at) || find(id) is not { } child) return null;
        // Operations on the container do not change the nested object. So ForContainer passes only the nested object's own operations on to the condition.
        return child.ReadOneCondition(map.Without("object"), at)?.ForContainer(id);
    }

    private protected bool IsInHistory(ContentHash entry, DagVersion at) => Scope.Log.TryIndex(entry, out int number) && Scope.Log.Includes(at, number);

    private protected static Reject Invalid(string detail) => new(RejectCode.InvalidOperation, detail);

    /// <summary>
    /// Converts an index tag (key-value pair) of a nested object into a tag of its parent, by prefixing the key with the nested object's id.
    /// </summary>
    /// <remarks>Tags that list <see cref="References"/> get no prefix, so that one query finds the dependencies of all nested objects.</remarks>
    protected static Tag InnerTag(string childId, Tag tag) =>
        tag.Key == ObservesKey ? tag : new(ObjectScope.ChildPrefix(childId) + tag.Key, tag.Value);

    /// <summary>
    /// The key under which the log indexes the ids of the objects that this object depends on (<see cref="References"/>).
    /// Unlike other keys, it gets no prefix in a nested object.
    /// </summary>
    internal const string ObservesKey = "observes";
}
