using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Identity;
using Hhs.Model.States;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Conditions;
using Hhs.Model.Types.Members;

namespace Hhs.Model.Types.Set;

/// <summary>One replicated set: what may be done to it, and how its operations are indexed.</summary>
/// <remarks>
/// Concurrent plain add and delete: the add wins. A barrier delete voids every add concurrent with it; a barrier add
/// brings its element back in every version concurrent with it. Source: docs/protocol/sets.md.
/// </remarks>
[EditorBrowsable(Never)] public sealed class ReplicatedSet : ReplicatedObject, IConflictView
{
    private readonly Dictionary<ContentHash, ReplicatedObject> _children = [];
    private readonly NativeSet? _owner;

    /// <summary>Opens a set of the original's type, or the elements of one of ours, which sees to the authority itself.</summary>
    internal ReplicatedSet(ObjectScope scope, SetCreate create, NativeSet? owner = null) : base(scope)
    {
        (Create, _owner) = (create, owner);
        if (owner is null && create.Authority is { } rules) Authority = new(this, rules, isBound: false);
    }

    /// <summary>The set that an object is, of the original's type or of ours; null if it is none.</summary>
    public static ReplicatedSet? In(ReplicatedObject? obj) => obj as ReplicatedSet ?? (obj as NativeSet)?.Elements;

    /// <inheritdoc/>
    public override string TypeId => _owner?.TypeId ?? SetType.Id;

    /// <summary>What the create payload says.</summary>
    public SetCreate Create { get; }

    /// <summary>Who may do what; null where anybody may do anything, unsigned. Updates of nested objects are free, as in the original.</summary>
    public ObjectAuthority? Authority { get; }

    /// <inheritdoc/>
    public override IReadOnlyList<ContentHash> References => Authority?.References ?? [];

    /// <summary>Hash by which the set knows an element: that of its canonical text, in the spelling of the set's rules.</summary>
    /// <remarks>Where originals of all versions can write, a text with a control character may be there as another one has spelled it.</remarks>
    public ContentHash HashOf(Literal element)
    {
        var names = NamesOf(element);
        if (names.Count == 1) return names[0];
        var now = View(Scope.Log.FrontierVersion);
        return names.Where(name => IsHere(name.ToString()) && now.HasByHash(name)).DefaultIfEmpty(names[0]).First();
    }

    /// <summary>Hashes that an element can have here: first the one by the rules that the set follows.</summary>
    internal IReadOnlyList<ContentHash> NamesOf(Literal element)
    {
        if (!IsOfAllVersions || !TwoTexts.Of(element).HasFlag(TextDifference.Escapes)) return [NameOf(element)];
        var other = Scope.Rules.Spelling == Spelling.Rfc8785 ? Spelling.D3c0937 : Spelling.Rfc8785;
        return [NameOf(element), CanonicalJson.Hash(element, other)];
    }

    // Of what is being judged, as its entry spells it: so all replicas name it alike, whatever rules they assume.
    private ContentHash NameOf(Literal element) => CanonicalJson.Hash(element, IsOfAllVersions && Scope.Judged is { } judged ? judged : Scope.Rules.Spelling);

    /// <summary>Whether originals of all versions can share the set: nothing in it differs between them but the spelling of texts.</summary>
    internal bool IsOfAllVersions => Authority is null && !Create.SupportBarrierDelete && Scope.Rules != RuleSet.Ours;

    /// <summary>Whether each delete has to be a barrier.</summary>
    internal bool HasBarrierDeletesOnly => Create.SupportBarrierDelete && Scope.Rules.JudgesBarrierDeletesByVersion;

    /// <summary>A delete that the set takes. Until its rules are found it is a barrier where the set has them: that fits all.</summary>
    internal Literal.Map DeleteOf(ContentHash element, bool barrier = false)
    {
        if (!Create.SupportBarrierDelete) return SetPayloads.Delete(element, barrier ? true : null);
        return SetPayloads.Delete(element, barrier || HasBarrierDeletesOnly || !Scope.AreRulesFound);
    }

    /// <summary>What the set holds at a version, as judged from a later one.</summary>
    public SetView View(DagVersion at, DagVersion from) => new(this, at, from);

    /// <summary>What the set holds at a version, as known at that version.</summary>
    public SetView View(DagVersion at) => View(at, at);

    /// <inheritdoc/>
    public override SetDelta Delta(DagVersion start, DagVersion end) => SetDelta.Between(this, start, end);

    /// <inheritdoc/>
    /// <remarks>Membership has its own rule, so these are those of the nested objects that are present.</remarks>
    public IReadOnlyList<Conflict> Conflicts(DagVersion at, DagVersion from) => Create.ContentType is null ? []
        : [.. View(at, from).ElementHashes().SelectMany(id => TryGetChild(id, out var child) ? Conflict.Within(child, at, from) : [])];

    /// <inheritdoc/>
    public Literal.Map Resolve(Conflict conflict, int choice) =>
        conflict.Path.Count > 0 && TryGetChild(conflict.Path[0], out var child)
            ? SetPayloads.Update(child.Id, conflict.ResolveWithin(child, choice)) : throw new ArgumentException("no such nested object", nameof(conflict));

    internal override IEnumerable<StateCollection> StateAt(DagVersion at) => SetCollections.Of(this, at);

    internal override IEnumerable<StateCollection> StateSince(DagVersion before, DagVersion at) => SetCollections.Since(this, before, at);

    internal override ReplicatedObject? Nested(ContentHash id) => TryGetChild(id, out var child) ? child : null;

    internal override Reject? WhyNotAllowed(Literal.Map payload, DagVersion at) =>
        payload.Text("action") == "update" ? base.WhyNotAllowed(payload, at) : Authority?.WhyNotAllowed(payload, at);

    internal override IEnumerable<int> StandsOn(Literal.Map payload, DagVersion at)
    {
        string? element = payload.Text("action") switch
        {
            "add" when Create.ContentType is null => NameOf(payload["element"]!).ToString(),
            "delete" => payload.Text("elementHash"),
            _ => null,
        };
        var below = (Authority?.Advances(at) ?? []).Concat(base.StandsOn(payload, at));
        return element is null ? below : below.Concat(Scope.Log.Cover(at, TagFilter.Of(Scope.Tag(ElementsKey, element))));
    }

    internal override Literal.Map? Before(Literal.Map payload, DagVersion at, SecretKey author) => payload.Text("action") switch
    {
        "add" when Create.ContentType is null && Create.AcceptRedundantAdd => payload,
        "delete" when Create.AcceptRedundantDelete => payload,
        _ => base.Before(payload, at, author) ?? (Authority is null ? null
            : OriginalSignature.Sign(Authority.SameAgain(at), author, Scope, Scope.Log.PositionOf(at))),
    };

    internal override Literal.Map SignedAt(Literal.Map payload, DagVersion at, SecretKey author) => Authority is null || payload.Text("action") == "update"
        ? base.SignedAt(payload, at, author) : OriginalSignature.Sign(payload, author, Scope, Scope.Log.PositionOf(at));

    internal override RuleSet? RulesToldBy(Literal.Map payload, Position prevEntryHashes)
    {
        if (payload.Text("action") == "update") return base.RulesToldBy(payload, prevEntryHashes);
        if (Authority is not null) return Authority.RulesToldBy(payload, prevEntryHashes);
        // Only the original at d3c0937 wrote a delete without a barrier where there are such.
        bool isPlainDelete = payload.Text("action") == "delete" && payload["barrier"] != Literal.Boolean.True;
        return Create.SupportBarrierDelete && isPlainDelete ? RuleSet.D3c0937 : null;
    }

    internal override bool IsOfOneVersion(Literal.Map payload) =>
        payload.Text("action") == "update" ? base.IsOfOneVersion(payload) : Authority is null && Create.SupportBarrierDelete;

    internal override RuleSet? ObservedRules => Authority?.ObservedRules;

    internal override SignatureClaim? SignatureOf(Literal.Map payload, Position prevEntryHashes) => Authority?.SignatureOf(payload, prevEntryHashes);

    /// <inheritdoc/>
    public override Verdict Check(Literal payload, DagVersion at)
    {
        if (payload is not Literal.Map map) return Invalid("a set operation must be a map");
        if (Authority?.CheckReadable(at) is { } unreadable) return unreadable;
        return map.Text("action") switch
        {
            "add" => CheckAdd(map, at),
            "delete" => CheckDelete(map, at),
            "update" => CheckUpdate(map, at),
            ObjectAuthority.RefAdvance => Authority?.CheckRefAdvance(map, at) ?? Invalid("ref-advance is only valid for permissioned sets"),
            null => Invalid("the action of a set operation must be a string"),
            var action => Invalid($"unknown set action '{Reject.Excerpt(action)}'"),
        };
    }

    private Verdict CheckAdd(Literal.Map payload, DagVersion at)
    {
        if (!(Authority is null ? AddFormat : AuthoredAddFormat).Accepts(payload))
            return Invalid((Authority is null ? AddFormat : AuthoredAddFormat).Refusal(payload, "an add has a field missing, unknown or out of bounds"));
        if (!Create.SupportBarrierAdd && payload.Has("barrier")) return Invalid("barrier add is not supported by this set");
        var element = payload["element"]!;
        if (!Create.AcceptRedundantAdd && NameOf(element) is var hash)
        {
            if (!IsHere(hash.ToString())) return new Verdict.Waiting(Dependency.OnEntry(hash));
            if (View(at).HasByHash(hash)) return Invalid("the element exists in the set already");
        }
        if (Create.ContentType is { } contentType && CheckNestedCreate(contentType, element) is { } why) return why;
        return Authority?.Check(payload, at) ?? Verdict.Valid;
    }

    // The original admits any nested create payload and fails while applying it, so an invalid one is
    // never in an honest log and can be refused here.
    private Reject? CheckNestedCreate(string contentType, Literal element)
    {
        if (!Scope.Types.TryGet(contentType, out var type)) return new(RejectCode.Unsupported, $"unknown content type '{Reject.Excerpt(contentType)}'");
        return type.CanBeNested ? type.CheckCreate(element, Scope.Types, null) : new(RejectCode.InvalidOperation, "objects of this type cannot be nested");
    }

    private Verdict CheckDelete(Literal.Map payload, DagVersion at)
    {
        var format = Authority is null ? DeleteFormat : AuthoredDeleteFormat;
        if (!format.Accepts(payload)) return Invalid(format.Refusal(payload, "a delete has a field missing, unknown or out of bounds"));
        if (!Create.SupportBarrierDelete && payload.Has("barrier")) return Invalid("barrier delete is not supported by this set");
        if (HasBarrierDeletesOnly && payload["barrier"] != Literal.Boolean.True) return Invalid("a delete in this set has to be a barrier");
        string element = payload.Text("elementHash")!;
        if (!Create.AcceptRedundantDelete)
        {
            if (!IsHere(element)) return new Verdict.Waiting(Dependency.OnEntry(Id));
            if (!View(at).HasByTagValue(element)) return Invalid($"element '{Reject.Excerpt(element)}' does not exist in the set");
        }
        return Authority?.Check(payload, at) ?? Verdict.Valid;
    }

    private Verdict CheckUpdate(Literal.Map payload, DagVersion at)
    {
        if (!UpdateFormat.Accepts(payload)) return Invalid(UpdateFormat.Refusal(payload, "an update has a field missing, unknown or out of bounds"));
        if (Create.ContentType is null) return Invalid("an update needs a set of nested objects");
        string named = payload.Text("elementHash")!;
        if (Scope.Held is not null) return new Verdict.Waiting(Dependency.OnEntry(Id));   // nested objects are not in a part
        if (!Create.AcceptUpdateForDeleted && !View(at).HasByTagValue(named)) return Invalid($"element '{Reject.Excerpt(named)}' does not exist in the set");
        if (!ContentHash.TryParse(named, out var id)) return Invalid($"'{Reject.Excerpt(named)}' is not the id of a nested object");
        if (TryGetChild(id, out var child))
        {
            var inner = child.Check(payload["updatePayload"]!, at);
            return inner is Verdict.Refused(var why) ? why with { Detail = $"nested element update rejected: {why.Detail}" } : inner;
        }

        // Only with acceptUpdateForDeleted: the child may be made by an entry that is concurrent and not here yet. The
        // original's verdict flips when it arrives, so until then there is none.
        return Scope.Log.Contains(id) ? Invalid($"'{Reject.Excerpt(named)}' is not a nested object of this set") : new Verdict.Waiting(Dependency.OnEntry(id));
    }

    // What is not in a part is judged by those who have it, and comes with the next state.
    private bool IsHere(string element) => Scope.Held?.Has(Scope.Tag(ElementsKey, element)) ?? true;

    /// <summary>The nested object with an id, if an entry of this set made it.</summary>
    public bool TryGetChild(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? child)
    {
        if (_children.TryGetValue(id, out child)) return true;
        if (Create.ContentType is not { } contentType || !Scope.Types.TryGet(contentType, out var type)) return false;
        if (!Scope.Log.TryIndex(id, out int entry) || !Scope.TagsOf(entry, ChildrenKey).Contains(Scope.Tag(ChildrenKey, id))) return false;
        var payload = Scope.PayloadOf(entry);
        if (payload.Text("action") != "add") return false;
        child = type.Open(Scope.Child(id, _owner, type), (Literal.Map)payload["element"]!);
        if (_children.Count >= ChildrenOpenMax) _children.Clear();
        _children.Add(id, child);
        return true;
    }

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() =>
        Create.InitialElements.Select(NameOf).Distinct().Select(element => new Tag(ElementsKey, element));

    // The original's index keys, and one that is ours: `deletes` marks the entries that take an element away, so that a
    // view need not read any payload.
    /// <inheritdoc/>
    public override IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry) =>
        // Most entries of long histories are such, and an iterator takes longer than what it says about them.
        Authority is null && Create.ContentType is null && payload.Text("action") == "add" && !payload.Has("barrier")
            ? new Tag[] { ElementTag(payload, entry) } : DescribeAny(payload, entry);

    // What a part begins with has the name of its element.
    private Tag ElementTag(Literal.Map add, ContentHash entry)
    {
        if (Create.ContentType is not null) return new(ElementsKey, entry);
        bool isGiven = Scope.Held is not null && NamesOf(add["element"]!).Contains(entry);
        return new(ElementsKey, isGiven ? entry : NameOf(add["element"]!));
    }

    private IEnumerable<Tag> DescribeAny(Literal.Map payload, ContentHash entry)
    {
        switch (payload.Text("action"))
        {
            case "add":
                yield return ElementTag(payload, entry);
                if (Create.ContentType is not null)
                {
                    yield return new Tag(ChildrenKey, entry);
                    foreach (var tag in DescribeNestedCreate(payload, entry)) yield return tag;
                }
                break;
            case "delete":
                yield return new Tag(ElementsKey, payload.Text("elementHash")!);
                yield return new Tag(DeletesKey, payload.Text("elementHash")!);
                break;
            case "update":
                string child = payload.Text("elementHash")!;
                yield return new Tag(ChildrenKey, child);
                foreach (var tag in DescribeNestedUpdate(payload, child, entry)) yield return tag;
                break;
        }
        if (payload["barrier"] == Literal.Boolean.True && payload.Text("action") != ObjectAuthority.RefAdvance) yield return BarrierTag;
        if (Authority is null || payload.Text("action") == "update") yield break;
        foreach (var tag in Authority.Describe(payload)) yield return tag;
    }

    /// <inheritdoc/>
    /// <remarks>The element itself, or the id of a nested object.</remarks>
    protected override Condition? ConditionOf(string kind, Literal argument, DagVersion at) => kind switch
    {
        "has" or "lacks" when Create.ContentType is not null => ChildCondition(kind == "has", argument),
        "holds" => Authority?.HoldsCondition(argument),
        "inside" => ConditionInside(argument, at, id => TryGetChild(id, out var child) ? child : null),
        _ => ElementConditions.Of(kind, argument, Falsifies(Scope.Rules.Spelling), Scope.Rules.Spelling)?.On((version, from) => View(version, from).HasByHash),
    };

    /// <summary>Whether an operation could falsify that an element is in a set (wanted), or is not in it.</summary>
    internal static Func<Literal.Map, Literal, bool, bool> Falsifies(Spelling spelling) => (operation, element, wanted) => wanted
        ? operation.Text("action") == "delete" && operation.Text("elementHash") == CanonicalJson.Hash(element, spelling).ToString()
        : operation.Text("action") == "add" && element.Equals(operation["element"]);

    // The id of a nested object that an add makes is not known from its payload.
    private Condition? ChildCondition(bool wanted, Literal argument)
    {
        if (argument is not Literal.String text || !ContentHash.TryParse(text.Value, out var id)) return null;
        return new((at, from) =>
        {
            bool isIn = View(at, from).HasByHash(id);
            return (isIn == wanted, isIn);
        }, operation => wanted
            ? operation.Text("action") == "delete" && operation.Text("elementHash") == text.Value
            : operation.Text("action") == "add");
    }

    /// <summary>Why an operation is no add or delete of a literal; null if it is one.</summary>
    internal static Reject? CheckFormat(Literal.Map operation) => AddFormat.Accepts(operation) || DeleteFormat.Accepts(operation) ? null
        : Invalid("a set takes add, with an element, and delete, with the hash of one");

    internal override Verdict? CheckReadable(DagVersion at) => Authority?.CheckReadable(at) ?? Scope.Container?.CheckReadable(at);

    private IEnumerable<Tag> DescribeNestedCreate(Literal.Map payload, ContentHash entry)
    {
        Scope.Types.TryGet(Create.ContentType!, out var type);
        var child = type!.Open(Scope.Child(entry, _owner, type), (Literal.Map)payload["element"]!);
        return child.TagsOfCreate().Select(tag => InnerTag(entry.ToString(), tag));
    }

    private IEnumerable<Tag> DescribeNestedUpdate(Literal.Map payload, string id, ContentHash entry)
    {
        if (!ContentHash.TryParse(id, out var hash) || !TryGetChild(hash, out var child)) return [];
        return child.Describe((Literal.Map)payload["updatePayload"]!, entry).Select(tag => InnerTag(id, tag));
    }

    /// <summary>Tag key of the element that an entry adds or deletes.</summary>
    public const string ElementsKey = "elmts";

    /// <summary>Tag key of the element that an entry deletes.</summary>
    public const string DeletesKey = "deletes";

    /// <summary>Tag key of the nested object that an entry makes or changes.</summary>
    internal const string ChildrenKey = "inner-elmts";

    internal static readonly Tag BarrierTag = new("barrier", "t");

    private const int ChildrenOpenMax = 1024;

    private static readonly (string, bool, Func<Literal, bool>)[] AddFields =
    [
        ("action", true, PayloadFormat.Constant("add")),
        ("element", true, PayloadFormat.Anything),
        ("barrier", false, PayloadFormat.IsBoolean),
    ];

    private static readonly (string, bool, Func<Literal, bool>)[] DeleteFields =
    [
        ("action", true, PayloadFormat.Constant("delete")),
        ("elementHash", true, PayloadFormat.Text(128)),
        ("barrier", false, PayloadFormat.IsBoolean),
    ];

    private static readonly (string, bool, Func<Literal, bool>)[] AuthorFields =
    [
        (SignedPayload.Author, true, PayloadFormat.Text(256)),
        (SignedPayload.Signature, true, PayloadFormat.Text(8192)),
    ];

    private static readonly PayloadFormat AddFormat = new(AddFields);
    private static readonly PayloadFormat AuthoredAddFormat = new([.. AddFields, .. AuthorFields]);
    private static readonly PayloadFormat DeleteFormat = new(DeleteFields);
    private static readonly PayloadFormat AuthoredDeleteFormat = new([.. DeleteFields, .. AuthorFields]);

    private static readonly PayloadFormat UpdateFormat = new(
        ("action", true, PayloadFormat.Constant("update")),
        ("elementHash", true, PayloadFormat.Text(128)),
        ("updatePayload", true, PayloadFormat.Anything));
}
