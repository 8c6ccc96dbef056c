using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types;

/// <summary>Scope of an object in its log: all of it for a root, its own entries for a nested object.</summary>
/// <remarks>
/// A nested object has no log of its own. Its genesis is the outer <c>add</c> entry that made it, its operations are the
/// outer <c>update</c> entries that name it, its versions are the outer log's; its tags carry a prefix for each level.
/// Source: docs/protocol/views.md#nested-objects.
/// </remarks>
public sealed class ObjectScope
{
    private readonly string _prefix;
    private readonly IPayloadSource _payloads;
    private RuleSet? _rules;
    private Spelling? _judged;
    private bool _areRulesFound = true;

    /// <summary>The scope of a root object.</summary>
    public ObjectScope(ContentHash id, DagLog log, IPayloadSource payloads, TypeRegistry types, IForeignObjects foreign)
        : this(id, log, payloads, types, foreign, "", null)
    {
    }

    private ObjectScope(ContentHash id, DagLog log, IPayloadSource payloads, TypeRegistry types, IForeignObjects foreign, string prefix, ObjectScope? parent)
    {
        (Id, Log, _payloads, Types, Foreign, _prefix, Parent) = (id, log, payloads, types, foreign, prefix, parent);
        (Proven, Authors) = (parent?.Proven ?? new(), parent?.Authors);
    }

    /// <summary>The object's id: its create entry's hash, or for a nested object the hash of the outer entry that added it.</summary>
    public ContentHash Id { get; }

    /// <summary>The log, shared by a root object and all that is nested in it.</summary>
    public DagLog Log { get; }

    /// <summary>The types known here.</summary>
    public TypeRegistry Types { get; }

    /// <summary>The other root objects known here.</summary>
    public IForeignObjects Foreign { get; }

    /// <summary>The scope of the object that this one is nested in; null for a root.</summary>
    public ObjectScope? Parent { get; }

    /// <summary>The object of ours that this one is nested in, whose authority covers it too; null for a root and in an original set.</summary>
    public GuardedObject? Container { get; private init; }

    /// <summary>Which entries are there for this object and all that is nested in it; null for all, the ordinary case.</summary>
    /// <remarks>An entry that is not is looked through as one whose author lacked the right: see <see cref="SeenThrough"/>.</remarks>
    public Func<int, bool>? IsLive { get; private init; }

    /// <summary>What decides outside of the log which entries count; null for nothing, the ordinary case.</summary>
    internal IOutsideJudge? Outside { get; init; }

    /// <summary>Rule set that the object follows: that of its root, but for one of ours in a set of the original's.</summary>
    internal RuleSet Rules
    {
        get => _rules ?? Parent?.Rules ?? RuleSet.Ours;
        set => _rules = value;
    }

    /// <summary>Spelling of the entry that is being judged; null where it has one text in all of them, and between entries.</summary>
    internal Spelling? Judged
    {
        get => Parent is null ? _judged : Parent.Judged;
        set => _judged = value;
    }

    /// <summary>Whether the log has told the rule set, or somebody has chosen it; until then it is assumed.</summary>
    internal bool AreRulesFound
    {
        get => _rules is null && Parent is not null ? Parent.AreRulesFound : _areRulesFound;
        set => _areRulesFound = value;
    }

    /// <summary>What is here of an object of which only a part is; null for a whole one.</summary>
    internal IHeldPart? Held { get; init; }

    /// <summary>Of the log that compares two snapshots of a part, whose entries are made up: the part as it is now. Null for any other.</summary>
    internal ReplicatedObject? Compared { get; init; }

    /// <summary>Signatures that were found good before their entries are judged.</summary>
    internal ProvenSignatures Proven { get; private init; }

    /// <summary>Who wrote an entry, by its number, where payloads do not say: of a member of a space, the space does.</summary>
    internal Func<int, string?>? Authors { get; init; }

    /// <summary>What makes nonces; null where nothing is written, or where whoever writes brings them.</summary>
    internal Stamper? Nonces { get; init; }

    /// <summary>A root's scope in which some entries are void: what is opened on it shows what the others come to.</summary>
    /// <remarks>
    /// The answers must stay the same as long as what is opened is used, since some types keep what they computed; for another choice
    /// of entries open the object on another scope. Conditions, views, authorities and deltas follow it.
    /// </remarks>
    /// <param name="isLive">Whether an entry, by its number, is there.</param>
    /// <exception cref="InvalidOperationException">The scope is a nested object's: its container must be seen through first.</exception>
    public ObjectScope SeenThrough(Func<int, bool> isLive) =>
        Parent is null
            ? new(Id, Log, _payloads, Types, Foreign) { IsLive = isLive, Nonces = Nonces, Held = Held, Rules = Rules, AreRulesFound = AreRulesFound }
            : throw new InvalidOperationException("a nested object is seen through its container");

    /// <summary>Which entries count for an object of this scope in views from a version, as a predicate for covers; null where all do.</summary>
    internal Func<int, bool>? Counting(ObjectAuthority? authority, DagVersion from)
    {
        Func<int, bool>? outer;
        if (Container is not null) outer = Container.Counts(from);
        else outer = Outside is not null ? Outside.Counts(from) : IsLive;
        var own = authority?.Counts(from);
        if (own is null || outer is null) return own ?? outer;
        return entry => outer(entry) && own(entry);
    }

    /// <summary>The lower bound of change between two versions for an object of this scope: of the log, and of the authorities over it.</summary>
    internal DagVersion RevisionBoundOf(ObjectAuthority? authority, DagVersion start, DagVersion end)
    {
        var bound = Outside?.BoundOf(start, end) ?? ObjectDelta.BoundOf(Log, start, end);
        if (authority is not null) bound = authority.BoundOf(bound, start, end);
        for (var each = Container; each is not null; each = each.Scope.Container)
        {
            if (each.Authority is { } outer) bound = outer.BoundOf(bound, start, end);
        }
        return bound;
    }

    /// <summary>The highest entries of a history that are concurrent with a version, by the object's rule set, and pass.</summary>
    internal IReadOnlyList<int> ConcurrentCover(DagVersion from, DagVersion to, TagFilter filter, Func<int, bool>? predicate) =>
        Log.ConcurrentCover(from, to, filter, predicate, Rules.IsBesideVersionIfBesideATip);

    /// <summary>Whether an entry is concurrent with a version, by the object's rule set.</summary>
    internal bool IsConcurrent(DagVersion version, int entry) => Log.IsConcurrent(version, entry, Rules.IsBesideVersionIfBesideATip);

    /// <summary>The entries with a tag under a key of this object's by which views at a version can differ from those at an earlier one.</summary>
    internal IReadOnlyList<int> EntriesSince(ObjectAuthority? authority, DagVersion before, DagVersion at, string key) =>
        Log.EntriesBetween(RevisionBoundOf(authority, before, at), at, TagFilter.OfKeys(_prefix + key));

    /// <summary>The scope of a child of this object.</summary>
    /// <param name="id">The child's id.</param>
    /// <param name="container">This object, if it is one of our types.</param>
    public ObjectScope Child(ContentHash id, GuardedObject? container = null) =>
        new(id, Log, _payloads, Types, Foreign, _prefix + ChildPrefix(id.ToString()), this) { Container = container, IsLive = IsLive, Nonces = Nonces,
            Held = Held, Outside = Outside };

    /// <summary>The scope of a child of a type.</summary>
    internal ObjectScope Child(ContentHash id, GuardedObject? container, IReplicatedType type)
    {
        var child = Child(id, container);
        if (!RuleSet.IsOfOriginal(type.TypeId)) child.Rules = RuleSet.Ours;
        return child;
    }

    /// <summary>The scope of a part of an object of ours: the same level of the log, under that object's authority.</summary>
    internal ObjectScope GovernedBy(GuardedObject owner) =>
        new(Id, Log, _payloads, Types, Foreign, _prefix, Parent)
        {
            Container = owner, IsLive = IsLive, Nonces = Nonces, Proven = Proven, Held = Held, Rules = Rules, Outside = Outside,
        };

    /// <summary>A tag of this object as the log knows it.</summary>
    public Tag Tag(string key, ContentHash value) => new(_prefix + key, value);

    /// <summary>A tag of this object as the log knows it.</summary>
    public Tag Tag(string key, string value) => new(_prefix + key, value);

    /// <summary>All values that entries of this object have under a tag key, in no particular order.</summary>
    public IEnumerable<Tag> TagsWithKey(string key) => Log.TagValues(_prefix + key);

    /// <summary>The values under a tag key of one entry, as this object sees it.</summary>
    public IEnumerable<Tag> TagsOf(int entry, string key)
    {
        string full = _prefix + key;
        foreach (var tag in Log.TagsOf(entry))
        {
            if (tag.Key == full) yield return tag;
        }
    }

    /// <summary>Whether an entry has a tag of this object, or of one that is nested in it.</summary>
    internal bool HasTagsOf(int entry) => Log.TagsOf(entry).Any(tag => tag.Key.StartsWith(_prefix, StringComparison.Ordinal));

    /// <summary>The payload that an entry holds for this object: create or operation.</summary>
    public Literal.Map PayloadOf(int entry)
    {
        var outer = Parent is null ? _payloads.PayloadOf(Log.HashOf(entry)) : Parent.PayloadOf(entry);
        if (Parent is null) return outer;
        // The outer payload is an update of this object, or the add that made it.
        return (Literal.Map)(outer["updatePayload"] ?? outer["element"])!;
    }

    /// <summary>Reads something of each of these entries, and answers it in their order.</summary>
    /// <remarks>Payloads are read in the order in which they were stored: in any other, each costs as much as its neighbours together.</remarks>
    internal static T[] ReadEach<T>(IEnumerable<int> entries, Func<int, T> read)
    {
        int[] stored = [.. entries], order = [.. Enumerable.Range(0, stored.Length)];
        Array.Sort(stored, order);
        var found = new T[order.Length];
        for (int i = 0; i < order.Length; i++) found[order[i]] = read(stored[i]);
        return found;
    }

    /// <summary>The same as JSON text.</summary>
    internal ReadOnlyMemory<byte> TextOf(int entry) => Parent is null ? _payloads.TextOf(Log.HashOf(entry)) : JsonText.Write(PayloadOf(entry));

    /// <summary>An operation as nobody else makes it: with a stamp, if it has no nonce and this replica is there to write.</summary>
    /// <remarks>
    /// Two equal operations on one version have one hash, so they would be one entry: two increments by 1 would count once, and whoever
    /// removes what one person has added would remove unseen what another one adds at the same time.
    /// An entry needs one nonce, so of nested operations the outermost has it. One with <see cref="Stamp.Shared"/> inside is meant to be equal.
    /// </remarks>
    internal Literal.Map Once(Literal.Map operation) => Nonces is null || IsInOurs || operation.Has(GuardedObject.Nonce) || Stamp.In(operation) == Stamp.Shared
        ? operation : operation.With(GuardedObject.Nonce, Nonces.Next());

    /// <summary>The stamp of an entry, whichever object of the log it is for; null if it has none.</summary>
    internal Stamp? StampOf(int entry) => Stamp.In(_payloads.PayloadOf(Log.HashOf(entry)));

    /// <summary>The tag key under which a child's key appears in its parent.</summary>
    public static string ChildPrefix(string childId) => $"inner-{childId}-";

    /// <summary>Tag key of the entries after which other operations may count than before, where <see cref="Outside"/> decides that.</summary>
    internal const string OutsideKey = "outside";

    private bool IsInOurs => Container is not null || Parent is { IsInOurs: true };
}

/// <summary>Judge of the entries of an object whose rights are kept in another log.</summary>
internal interface IOutsideJudge
{
    /// <summary>Which entries count in views from a version; null where all do.</summary>
    Func<int, bool>? Counts(DagVersion from);

    /// <summary>A version below which as many count from either of two versions.</summary>
    DagVersion BoundOf(DagVersion start, DagVersion end);
}
