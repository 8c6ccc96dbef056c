using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Conditions;
using Hhs.Model.Types.Set;

namespace Hhs.Model;

/// <summary>A replicated set of values or nested objects. This class validates and indexes the set's operations.</summary>
/// <remarks>
/// Normally an add wins over a concurrent delete. An operation can be marked as a "barrier" to change the outcome.
/// A barrier delete cancels every concurrent add.
/// A barrier add makes its element present even in versions that are concurrent with the add. Source: docs/protocol/sets.md.
/// </remarks>
internal sealed class ReplicatedSet : ReplicatedObject, IConflictView
{
    private readonly Dictionary<ContentHash, ReplicatedObject> _children = [];
    private readonly NativeSet? _owner;

    /// <summary>
    /// Opens a set. <paramref name="owner"/> is null for a set of the type <c>hhs/set_v1</c>.
    /// A <see cref="NativeSet"/> uses this class to hold its elements: it passes itself as the owner, and checks the permissions itself.
    /// </summary>
    internal ReplicatedSet(ObjectScope scope, SetCreate create, NativeSet? owner = null) : base(scope)
    {
        (Create, _owner) = (create, owner);
        if (owner is null && create.Authority is { } rules) Authority = new(this, rules, isBound: false);
    }

    /// <summary>Returns the object itself if it is a <c>ReplicatedSet</c>, its inner set if it is a <c>NativeSet</c>, and otherwise null.</summary>
    public static ReplicatedSet? In(ReplicatedObject? obj) => obj as ReplicatedSet ?? (obj as NativeSet)?.Elements;

    /// <inheritdoc/>
    public override string TypeId => _owner?.TypeId ?? SetType.Id;

    /// <summary>The options from the set's create payload.</summary>
    public SetCreate Create { get; }

    /// <summary>
    /// The set's permissions. Null if anyone may write, or if an enclosing <c>NativeSet</c> checks the permissions instead.
    /// As in the TypeScript implementation, updates of nested objects need no permission.
    /// </summary>
    public ObjectAuthority? Authority { get; }

    /// <inheritdoc/>
    public override IReadOnlyList<ContentHash> References => Authority?.References ?? [];

    /// <summary>Returns the hash that identifies an element in this set, which is the hash of the element's canonical JSON.</summary>
    /// <remarks>
    /// An element with control characters can have two hashes, because old and new releases of the TypeScript implementation escape those
    /// characters differently. This method then prefers the hash that is already in the set.
    /// </remarks>
    public ContentHash HashOf(Literal element)
    {
        var hashes = PossibleHashesOf(element);
        if (hashes.Count == 1) return hashes[0];
        var now = View(Scope.Log.FrontierVersion);
        return hashes.Where(name => IsInLocalCopy(name.ToString()) && now.HasByHash(name)).DefaultIfEmpty(hashes[0]).First();
    }

    /// <summary>
    /// Returns the hashes that an element can have in this set.
    /// There are two if releases of the TypeScript implementation would hash the element differently.
    /// The hash under the set's own protocol rules comes first.
    /// </summary>
    internal IReadOnlyList<ContentHash> PossibleHashesOf(Literal element)
    {
        if (!IsSharedByAllReleases || !SpellingDifferences.Of(element).HasFlag(TextDifference.Escapes)) return [CanonicalHashOf(element)];
        var other = Scope.Rules.Spelling == Spelling.Rfc8785 ? Spelling.D3c0937 : Spelling.Rfc8785;
        return [CanonicalHashOf(element), CanonicalJson.Hash(element, other)];
    }

    // Hashes an element's canonical JSON. That JSON has an old and a new form, and replicas may disagree on which form the set uses.
    // So validation uses the same form as the entry's author, and all replicas get the same hash.
    private ContentHash CanonicalHashOf(Literal element) =>
        CanonicalJson.Hash(element, IsSharedByAllReleases && Scope.ValidatingSpelling is { } judged ? judged : Scope.Rules.Spelling);

    /// <summary>
    /// True if the log may have entries of both old and new releases of the TypeScript implementation.
    /// That requires an <c>hhs/set_v1</c> set without permissions and without remove-wins deletes.
    /// For such a set, the releases differ only in how they escape strings.
    /// </summary>
    internal bool IsSharedByAllReleases => Authority is null && !Create.SupportBarrierDelete && Scope.Rules != RuleSet.Native;

    /// <summary>True if every delete must be a barrier, which wins over concurrent adds.</summary>
    internal bool HasBarrierDeletesOnly => Create.SupportBarrierDelete && Scope.Rules.JudgesBarrierDeletesByVersion;

    /// <summary>
    /// Returns a delete operation that this set accepts.
    /// In a set that supports barrier (remove-wins) deletes, the newer protocol rules refuse ordinary deletes.
    /// </summary>
    internal Literal.Map CreateDelete(ContentHash element, bool barrier = false)
    {
        if (!Create.SupportBarrierDelete) return SetPayloads.Delete(element, barrier ? true : null);
        return SetPayloads.Delete(element, barrier || HasBarrierDeletesOnly);
    }

    /// <summary>
    /// Returns the set's contents at the version <paramref name="at"/>.
    /// The permissions known at the later version <paramref name="from"/> decide which changes are ignored.
    /// </summary>
    public SetView View(DagVersion at, DagVersion from) => new(this, at, from);

    /// <summary>Returns the set's contents at a version, under the permissions known at that version.</summary>
    public SetView View(DagVersion at) => View(at, at);

    /// <inheritdoc/>
    public override SetDelta Delta(DagVersion start, DagVersion end) => SetDelta.Between(this, start, end);

    /// <inheritdoc/>
    /// <remarks>Membership itself never conflicts, so the result contains only the conflicts of the nested objects in the set.</remarks>
    public IReadOnlyList<Conflict> Conflicts(DagVersion at, DagVersion from) => Create.ContentType is null ? []
        : View(at, from).ElementHashes().SelectMany(id => TryGetChild(id, out var child) ? Conflict.OfNested(child, at, from) : []).ToArray();

    /// <inheritdoc/>
    public Literal.Map Resolve(Conflict conflict, int choice) =>
        conflict.Path.Count > 0 && TryGetChild(conflict.Path[0], out var child)
            ? SetPayloads.Update(child.Id, conflict.ResolveNested(child, choice)) : throw new ArgumentException("no such nested object", nameof(conflict));

    internal override IEnumerable<StateCollection> StateAt(DagVersion at) => SetCollections.Of(this, at);

    internal override IEnumerable<StateCollection> StateSince(DagVersion before, DagVersion at) => SetCollections.Since(this, before, at);

    internal override ReplicatedObject? FindNested(ContentHash id) => TryGetChild(id, out var child) ? child : null;

    internal override Reject? CheckPermission(Literal.Map payload, DagVersion at) =>
        payload.Text("action") == "update" ? base.CheckPermission(payload, at) : Authority?.WhyNotAllowed(payload, at);

    internal override IEnumerable<int> RequiredAncestors(Literal.Map payload, DagVersion at)
    {
        string? element = payload.Text("action") switch
        {
            "add" when Create.ContentType is null => CanonicalHashOf(payload["element"]!).ToString(),
            "delete" => payload.Text("elementHash"),
            _ => null,
        };
        var dependencies = (Authority?.Advances(at) ?? []).Concat(base.RequiredAncestors(payload, at));
        return element is null ? dependencies : dependencies.Concat(Scope.Log.Cover(at, TagFilter.Of(Scope.Tag(ElementsKey, element))));
    }

    internal override Literal.Map? PreparatoryOperation(Literal.Map payload, DagVersion at, SecretKey author) => payload.Text("action") switch
    {
        "add" when Create.ContentType is null && Create.AcceptRedundantAdd => payload,
        "delete" when Create.AcceptRedundantDelete => payload,
        _ => base.PreparatoryOperation(payload, at, author) ?? (Authority is null ? null
            : TypeScriptSignature.Sign(Authority.NoOpAdvance(at), author, Scope, Scope.Log.PositionOf(at))),
    };

    internal override Literal.Map SignAgainAt(Literal.Map payload, DagVersion at, SecretKey author) => Authority is null || payload.Text("action") == "update"
        ? base.SignAgainAt(payload, at, author) : TypeScriptSignature.Sign(payload, author, Scope, Scope.Log.PositionOf(at));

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
            return Invalid((Authority is null ? AddFormat : AuthoredAddFormat).ErrorMessage(payload, "an add has a field missing, unknown or out of bounds"));
        if (!Create.SupportBarrierAdd && payload.Has("barrier")) return Invalid("barrier add is not supported by this set");
        var element = payload["element"]!;
        if (!Create.AcceptRedundantAdd && CanonicalHashOf(element) is var hash)
        {
            if (!IsInLocalCopy(hash.ToString())) return new Verdict.Waiting(Dependency.OnEntry(hash));
            if (View(at).HasByHash(hash)) return Invalid("the element exists in the set already");
        }
        if (Create.ContentType is { } contentType && CheckNestedCreate(contentType, element) is { } why) return why;
        return Authority?.Check(payload, at) ?? Verdict.Valid;
    }

    // Validates the create payload of a nested object.
    // The TypeScript implementation has no such check, but this one breaks no compatibility.
    // That implementation fails when it applies an invalid payload, so no honest peer has one in its log.
    private Reject? CheckNestedCreate(string contentType, Literal element)
    {
        if (!Scope.Types.TryGet(contentType, out var type)) return new(RejectCode.Unsupported, $"unknown content type '{Reject.Excerpt(contentType)}'");
        if (!type.CanBeNested) return Invalid("objects of this type cannot be nested");
        // A set that names another parent cannot be opened. An app's own types get no parent here, so that their stored entries stay valid.
        return type.CheckCreate(element, Scope.Types, type is SetType ? Scope : null);
    }

    private Verdict CheckDelete(Literal.Map payload, DagVersion at)
    {
        var format = Authority is null ? DeleteFormat : AuthoredDeleteFormat;
        if (!format.Accepts(payload)) return Invalid(format.ErrorMessage(payload, "a delete has a field missing, unknown or out of bounds"));
        if (!Create.SupportBarrierDelete && payload.Has("barrier")) return Invalid("barrier delete is not supported by this set");
        if (HasBarrierDeletesOnly && payload["barrier"] is not Literal.Boolean { Value: true }) return Invalid("a delete in this set has to be a barrier");
        string element = payload.Text("elementHash")!;
        if (!Create.AcceptRedundantDelete)
        {
            if (!IsInLocalCopy(element)) return new Verdict.Waiting(Dependency.OnEntry(Id));
            if (!View(at).HasByTagValue(element)) return Invalid($"element '{Reject.Excerpt(element)}' does not exist in the set");
        }
        return Authority?.Check(payload, at) ?? Verdict.Valid;
    }

    private Verdict CheckUpdate(Literal.Map payload, DagVersion at)
    {
        if (!UpdateFormat.Accepts(payload)) return Invalid(UpdateFormat.ErrorMessage(payload, "an update has a field missing, unknown or out of bounds"));
        if (Create.ContentType is null) return Invalid("an update needs a set of nested objects");
        string elementHash = payload.Text("elementHash")!;
        // A partial copy (a replica that starts from a snapshot instead of the full history) has no nested objects, so it cannot validate this update.
        if (Scope.PartialData is not null) return new Verdict.Waiting(Dependency.OnEntry(Id));
        if (!Create.AcceptUpdateForDeleted && !View(at).HasByTagValue(elementHash))
            return Invalid($"element '{Reject.Excerpt(elementHash)}' does not exist in the set");
        if (!ContentHash.TryParse(elementHash, out var id)) return Invalid($"'{Reject.Excerpt(elementHash)}' is not the id of a nested object");
        // A private object judges a content once, and cannot wait. An object outside the history would be known in some orders of arrival only.
        bool isPrivate = Scope.ExternalPermissions is not null;
        if (isPrivate && !IsInHistory(id, at)) return Invalid("the nested object is not in the history of the operation");
        if (TryGetChild(id, out var child))
        {
            var inner = child.Check(payload["updatePayload"]!, at);
            return inner is Verdict.Refused(var why) ? why with { Detail = $"nested element update rejected: {why.Detail}" } : inner;
        }

        // With the option acceptUpdateForDeleted, an update can name a nested object that is unknown here.
        // The entry that creates the object may still be on its way.
        // Wait for that entry, because the TypeScript implementation accepts the update once the entry arrives.
        return Scope.Log.Contains(id)
            ? Invalid($"'{Reject.Excerpt(elementHash)}' is not a nested object of this set")
            : new Verdict.Waiting(Dependency.OnEntry(id));
    }

    // Returns false if this replica holds only a range of the set, and the element is outside that range.
    // The replica then cannot validate operations on the element. It gets their result with the next snapshot from a replica that has all data.
    private bool IsInLocalCopy(string element) => Scope.PartialData?.Has(Scope.Tag(ElementsKey, element)) ?? true;

    /// <summary>Gets the nested object with the given id. Returns false if no entry of this set created it.</summary>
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
        Create.InitialElements.Select(CanonicalHashOf).Distinct().Select(element => new Tag(ElementsKey, element));

    // The log indexes each operation under tags, which are key-value pairs.
    // This set uses the same tags as the TypeScript implementation, and gives each delete an extra `deletes` tag.
    // A reader can then tell deletes from adds without loading their payloads.
    /// <inheritdoc/>
    public override IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry) =>
        // Fast path for plain adds, which are most entries of a long history. An iterator would cost more than the tag itself.
        Authority is null && Create.ContentType is null && payload.Text("action") == "add" && !payload.Has("barrier")
            ? new Tag[] { ElementTag(payload, entry) } : DescribeAny(payload, entry);

    // Returns the index tag for the element of an add operation.
    // A replica that starts from a snapshot lacks the real add entries, so it generates a placeholder entry for each element.
    // A placeholder's hash is already the element's hash, and is used directly.
    private Tag ElementTag(Literal.Map add, ContentHash entry)
    {
        if (Create.ContentType is not null) return new(ElementsKey, entry);
        bool isSynthetic = Scope.PartialData is not null && PossibleHashesOf(add["element"]!).Contains(entry);
        return new(ElementsKey, isSynthetic ? entry : CanonicalHashOf(add["element"]!));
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
        if (payload["barrier"] is Literal.Boolean { Value: true } && payload.Text("action") != ObjectAuthority.RefAdvance) yield return BarrierTag;
        if (Authority is null || payload.Text("action") == "update") yield break;
        foreach (var tag in Authority.Describe(payload)) yield return tag;
    }

    /// <inheritdoc/>
    /// <remarks>The argument of <c>has</c> and <c>lacks</c> is the element itself, or the id of a nested object.</remarks>
    protected override Condition? ConditionOf(string kind, Literal argument, DagVersion at) => kind switch
    {
        "has" or "lacks" when Create.ContentType is not null => ChildCondition(kind == "has", argument),
        "holds" => Authority?.HoldsCondition(argument),
        "inside" => ConditionInside(argument, at, id => TryGetChild(id, out var child) ? child : null),
        _ => ElementConditions.Of(kind, argument, Falsifies(Scope.Rules.Spelling), Scope.Rules.Spelling)?.ForObject((version, from) =>
            View(version, from).HasByHash),
    };

    /// <summary>
    /// Returns a function that tells whether an operation could make a <c>has</c> or <c>lacks</c> condition false.
    /// The function takes the operation, the element, and a flag that is true for <c>has</c>.
    /// </summary>
    internal static Func<Literal.Map, Literal, bool, bool> Falsifies(Spelling spelling) => (operation, element, mustBePresent) => mustBePresent
        ? operation.Text("action") == "delete" && operation.Text("elementHash") == CanonicalJson.Hash(element, spelling).ToString()
        : operation.Text("action") == "add" && element.Equals(operation["element"]);

    // Builds the transaction precondition that the set has, or lacks, a nested object.
    // The object's id is the hash of its add entry, so a payload alone does not reveal which object it adds.
    // Any add is therefore assumed to endanger a "lacks" condition.
    private Condition? ChildCondition(bool mustBePresent, Literal argument)
    {
        if (argument is not Literal.String text || !ContentHash.TryParse(text.Value, out var id)) return null;
        return new((at, from) =>
        {
            bool isIn = View(at, from).HasByHash(id);
            return (isIn == mustBePresent, isIn);
        }, operation => mustBePresent
            ? operation.Text("action") == "delete" && operation.Text("elementHash") == text.Value
            : operation.Text("action") == "add");
    }

    /// <summary>Returns the reason why an operation is not a well-formed add or delete of a value, or null if it is.</summary>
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

    /// <summary>The key of the index tag that names the element that an entry adds or deletes.</summary>
    public const string ElementsKey = "elmts";

    /// <summary>The key of the index tag that names the element that an entry deletes.</summary>
    public const string DeletesKey = "deletes";

    /// <summary>
    /// The key of the index tag for nested objects. An entry gets this tag, with the object's id, when it creates or changes a nested object.
    /// </summary>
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
