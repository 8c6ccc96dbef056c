using Hhs.Model.Identity;
using Hhs.Model.States;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types;

/// <summary>One object of a replicated type, open on a log.</summary>
public abstract class ReplicatedObject(ObjectScope scope)
{
    /// <summary>What the object sees of its log.</summary>
    public ObjectScope Scope { get; } = scope;

    /// <summary>The object's id.</summary>
    public ContentHash Id => Scope.Id;

    /// <summary>The id of the object's type.</summary>
    public abstract string TypeId { get; }

    /// <summary>Description of the object's type; null if it has none.</summary>
    internal TypeDescription? Description => Scope.Types.Describe(TypeId);

    /// <summary>Whether an operation is valid on top of a version.</summary>
    /// <remarks>
    /// A function of the operation and of the history of <paramref name="at"/> (at = from = its predecessors); what only
    /// the rest of the log or another object can tell is answered by <see cref="Verdict.Waiting"/>, never by a guess.
    /// </remarks>
    public abstract Verdict Check(Literal payload, DagVersion at);

    /// <summary>The same for a whole entry, whose header has the payload's hash already.</summary>
    internal virtual Verdict CheckEntry(Entry entry, DagVersion at) => Check(entry.Payload, at);

    /// <summary>Whether a valid operation decides what counts of what others wrote concurrently: it is to stand on all that is known.</summary>
    internal virtual bool DecidesAboutOthers(Literal.Map payload)
    {
        if (payload.Text("action") == ObjectAuthority.RefAdvance) return true;
        return Within(payload, out var operation) is { } child && child.DecidesAboutOthers(operation);
    }

    /// <summary>Why the author of an operation that is valid at one version has no right to it at another; null where he has.</summary>
    /// <exception cref="MissingDependencyException">An observed object is not here.</exception>
    internal virtual Reject? WhyNotAllowed(Literal.Map payload, DagVersion at) => Within(payload, out var operation)?.WhyNotAllowed(operation, at);

    /// <summary>The entries that an operation at a version has to stand on, beside those that it names.</summary>
    /// <remarks>
    /// These are the entries that it overrides, and those that its author's right rests on.
    /// They matter where a version has more tips than an entry may name: tips that are left out count as unseen.
    /// </remarks>
    internal virtual IEnumerable<int> StandsOn(Literal.Map payload, DagVersion at) => Within(payload, out var operation)?.StandsOn(operation, at) ?? [];

    /// <summary>What can be written at a version before an operation without a difference to what both come to, so that it joins tips for it.</summary>
    /// <remarks>Null for nothing.</remarks>
    internal virtual Literal.Map? Before(Literal.Map payload, DagVersion at, SecretKey author) =>
        Within(payload, out var operation)?.Before(operation, at, author) is { } first ? payload.With("updatePayload", first) : null;

    /// <summary>An operation that was made and signed at one version, signed for another.</summary>
    internal virtual Literal.Map SignedAt(Literal.Map payload, DagVersion at, SecretKey author) =>
        Within(payload, out var operation) is { } child ? payload.With("updatePayload", child.SignedAt(operation, at, author)) : payload;

    // The nested object that an operation is on, and what is done there.
    private ReplicatedObject? Within(Literal.Map payload, out Literal.Map operation)
    {
        operation = payload["updatePayload"] as Literal.Map ?? Literal.Map.Empty;
        return payload.Text("action") == "update" && ContentHash.TryParse(payload.Text("elementHash"), out var id) ? Nested(id) : null;
    }

    /// <summary>The signature that <see cref="Check"/> will check, as far as the key is known already; null for none.</summary>
    /// <remarks>So that many can be verified at once, before the entries are judged. A type that answers none is judged as well, and slower.</remarks>
    internal virtual SignatureClaim? SignatureOf(Literal.Map payload, Position prevEntryHashes) => null;

    /// <summary>The rule set that an operation shows its log to follow; null where it fits several.</summary>
    /// <remarks>Asked of objects of the original's types whose rule set is only assumed. Nobody but who may decide for the object can make it answer.</remarks>
    internal virtual RuleSet? RulesToldBy(Literal.Map payload, Position prevEntryHashes) =>
        Within(payload, out var operation)?.RulesToldBy(operation, prevEntryHashes);

    /// <summary>Whether an operation is on what only originals of one version can share, so that the spelling of its text tells which.</summary>
    internal virtual bool IsOfOneVersion(Literal.Map payload) => Within(payload, out var operation)?.IsOfOneVersion(operation) ?? false;

    /// <summary>The rule set of the capability object that this one goes with, found or assumed; null where there is none here.</summary>
    internal virtual RuleSet? ObservedRules => null;

    /// <summary>Ids of the root objects that this one observes; its operations are judged by versions of theirs.</summary>
    public virtual IReadOnlyList<ContentHash> References => [];

    /// <summary>The index keys of the create entry: what the type says, and the references.</summary>
    public IEnumerable<Tag> TagsOfCreate() => DescribeCreate().Concat(References.Select(id => new Tag(ObservesKey, id)));

    /// <summary>The index keys of the create entry, with the keys of this object's own level.</summary>
    protected abstract IEnumerable<Tag> DescribeCreate();

    /// <summary>The index keys of a valid operation that becomes the entry given, with the keys of this object's own level.</summary>
    public abstract IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry);

    /// <summary>What changed in the views between two versions of the log, in either order.</summary>
    /// <exception cref="MissingDependencyException">An observed object is not here.</exception>
    public abstract ObjectDelta Delta(DagVersion start, DagVersion end);

    /// <summary>What the object's state has at a version, read at and from it: its own collections, and those of what is nested in it.</summary>
    /// <remarks>A function of the type and of the version's history alone. A type that does not say has none. Source: docs/protocol/states.md.</remarks>
    /// <exception cref="MissingDependencyException">An observed object is not here.</exception>
    internal virtual IEnumerable<StateCollection> StateAt(DagVersion at) => [StateCollection.Untold];

    /// <summary>The collections that may differ from an earlier version's; null where the type does not say.</summary>
    /// <remarks>A collection that is gone is named, and holds nothing.</remarks>
    /// <remarks>A type that holds many nested objects leaves out those that nobody touched: to look into each costs more than what has changed.</remarks>
    internal virtual IEnumerable<StateCollection>? StateSince(DagVersion before, DagVersion at) => null;

    /// <summary>The object nested in this one that has an id; null if there is none.</summary>
    internal virtual ReplicatedObject? Nested(ContentHash id) => null;

    /// <summary>One of the collections of <see cref="StateAt"/>, by its name; null if there is none.</summary>
    internal StateCollection? CollectionAt(DagVersion at, string name)
    {
        // An id can have a slash in it.
        if (name.Length > ContentHash.TextLength && ContentHash.TryParse(name.AsSpan(0, ContentHash.TextLength), out var id) && Nested(id) is { } nested)
            return nested.CollectionAt(at, name[(ContentHash.TextLength + 1)..])?.Under(id.ToString());
        return StateAt(at).FirstOrDefault(each => each.Name == name);
    }

    /// <summary>What the object has worked out from its log, for who opens it again; null where that is as quickly made anew, or has been kept.</summary>
    /// <param name="worthFrom">From how many entries on that were applied anew it is worth keeping.</param>
    internal virtual byte[]? KeepIndex(int worthFrom) => null;

    /// <summary>Takes up what <see cref="KeepIndex"/> gave, if it is of this log.</summary>
    internal virtual void TakeIndex(ReadOnlySpan<byte> kept)
    {
    }

    /// <summary>Whether <see cref="StateAt"/> says what the object has.</summary>
    /// <remarks>Of an unknown type, and of an app's own, nobody claims a state: it would say that there is nothing.</remarks>
    internal virtual bool TellsState => GetType().Assembly == typeof(ReplicatedObject).Assembly;

    /// <summary>Reads a condition on this object that is written on top of a version; null and the reason if it is not one.</summary>
    /// <remarks>A function of the condition and of the history of <paramref name="at"/>. Source: docs/protocol/types.md.</remarks>
    public Condition? ReadCondition(Literal condition, DagVersion at, out Reject why)
    {
        why = ConditionReader<Condition>.WhyTooLong(condition) ?? default;
        return why.Detail is null ? ConditionReader<Condition>.Read(condition, one => ReadOneCondition(one, at), Condition.Compose, out why) : null;
    }

    /// <summary>Reads a condition that is no composition; null if the object has none such.</summary>
    public Condition? ReadOneCondition(Literal.Map condition, DagVersion at)
    {
        if (condition.Count != 1) return null;
        var (kind, argument) = condition.Entries[0];
        return ConditionOf(kind, argument, at)?.Under(CheckReadable, IsAdvance);

        bool IsAdvance(Literal.Map operation) => References.Count > 0 && operation.Text("action") == ObjectAuthority.RefAdvance;
    }

    /// <summary>The type's condition of a kind; null if there is none, or the argument is not one for it. A type without conditions refuses all.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="argument">What it says; from a peer, of bounded length.</param>
    /// <param name="at">The version that it is written on: nothing above it may matter to whether there is such a condition.</param>
    protected virtual Condition? ConditionOf(string kind, Literal argument, DagVersion at) => null;

    /// <summary>Why views at a version cannot be read yet, or ever; null when they can.</summary>
    internal virtual Verdict? CheckReadable(DagVersion at) => null;

    /// <summary>The condition on a nested object, <c>{"inside": {"object": id, kind: argument}}</c>; null if it is not made in the history.</summary>
    /// <param name="argument">The argument of <c>inside</c>.</param>
    /// <param name="at">The version that the condition is written on.</param>
    /// <param name="find">The nested object with an id; null if there is none in the log.</param>
    private protected Condition? ConditionInside(Literal argument, DagVersion at, Func<ContentHash, ReplicatedObject?> find)
    {
        if (argument is not Literal.Map map || !ContentHash.TryParse(map.Text("object"), out var id)) return null;
        if (!Scope.Log.TryIndex(id, out int entry) || !Scope.Log.Includes(at, entry) || find(id) is not { } child) return null;
        // What is done to the container itself leaves the nested object as it is.
        return child.ReadOneCondition(map.Without("object"), at)?.Within(id);
    }

    private protected static Reject Invalid(string detail) => new(RejectCode.InvalidOperation, detail);

    /// <summary>The tag of a nested object as its parent, or the log, knows it.</summary>
    /// <remarks>References keep their key at every level, so that a log can be asked for all of them at once.</remarks>
    protected static Tag InnerTag(string childId, Tag tag) =>
        tag.Key == ObservesKey ? tag : new(ObjectScope.ChildPrefix(childId) + tag.Key, tag.Value);

    /// <summary>Tag key of the ids of observed objects, at every level of nesting.</summary>
    internal const string ObservesKey = "observes";
}
