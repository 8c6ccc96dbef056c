using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Record;

/// <summary>A replicated record: named fields that each hold a value or a nested object. Maps and typed lists are stored as records too.</summary>
/// <remarks>
/// <para>
/// Each field is a multi-value register. A write replaces the writes that its author had seen. Concurrent writes all
/// remain as candidates, and the candidate with the highest entry hash is the winner.
/// </para>
/// <para>
/// Inputs: the operations <c>set</c>, <c>remove</c>, <c>add</c>, <c>keep</c> and <c>update</c>, which
/// <see cref="RecordPayloads"/> builds. The record validates each operation against its format and the
/// <see cref="Schema"/>, and returns the tags under which the log indexes the entry.
/// </para>
/// <para>
/// Outputs: a <see cref="RecordView"/> of any version, a <see cref="RecordDelta"/> between two versions, and conflicts.
/// The record has no table of current values: a view finds a field's latest writes in the log's tag index.
/// </para>
/// <para>Threading: the class is not thread-safe, even for reads, which fill caches. Use it on the thread that appends to its log.</para>
/// <para>
/// Invariants: a nested object shares the record's log, and its id is the hash of the <c>add</c> entry that created it.
/// A <c>keep</c> or <c>update</c> must have that entry in its history. A partial copy contains no nested objects.
/// Memory use and the time to list fields grow with every field that was ever written.
/// </para>
/// <para>
/// Neighbours: <see cref="GuardedObject"/> checks signatures and permissions. <c>ItemLayout</c> maps items to fields,
/// <c>ItemCounterReader</c> sums their counters, <c>RecordPatch</c> implements undo, and <c>RecordCollections</c> supplies
/// snapshots. Source: docs/protocol/types.md.
/// </para>
/// </remarks>
public sealed class ReplicatedRecord : GuardedObject, IConflictView
{
    private readonly Dictionary<ContentHash, ReplicatedObject> _children = [];
    private readonly Literal.Map? _initial;
    private CachedPayload? _cachedPayload;

    internal ReplicatedRecord(ObjectScope scope, Literal.Map create)
        : base(scope, create)
    {
        _initial = create["initial"] as Literal.Map;
        Schema = create.TryGet("schema", out var schema) ? RecordSchema.TryRead(schema) : null;
    }

    /// <inheritdoc/>
    public override string TypeId => RecordType.Id;

    /// <summary>The rules for the record's fields, or null if any fields and values are allowed.</summary>
    public RecordSchema? Schema { get; }

    /// <summary>
    /// Returns the record's fields at the version <paramref name="at"/>.
    /// The permissions known at the later version <paramref name="from"/> decide which changes are ignored.
    /// </summary>
    public RecordView View(DagVersion at, DagVersion from) => new(this, at, from);

    /// <summary>Returns the record's fields at a version, under the permissions known at that version.</summary>
    public RecordView View(DagVersion at) => View(at, at);

    /// <inheritdoc/>
    public override RecordDelta Delta(DagVersion start, DagVersion end)
    {
        var bound = RevisionBoundOf(start, end);
        var children = new SortedDictionary<ContentHash, ObjectDelta>();
        foreach (string id in SortedTagValues(ChildKey, bound, start, end))
        {
            if (!TryGetChild(ContentHash.Parse(id), out var child)) continue;
            if (child.Delta(start, end) is { IsEmpty: false } delta) children.Add(child.Id, delta);
        }
        return new(ChangedFields(SortedTagValues(FieldKey, bound, start, end), start, end).ToArray(), children, bound);
    }

    /// <inheritdoc/>
    /// <remarks>
    /// Returns one conflict for each field whose concurrent writes disagree, sorted by field name. The conflicts of the nested objects in the fields follow.
    /// </remarks>
    public IReadOnlyList<Conflict> Conflicts(DagVersion at, DagVersion from)
    {
        var view = View(at, from);
        var fieldConflicts = AllFieldNames.Select(view.ConflictIn).OfType<Conflict>()
            .Where(conflict => !IsIndexedMark(conflict.Subject))
            .OrderBy(conflict => conflict.Subject, StringComparer.Ordinal);
        if (!Scope.TagsWithKey(CreatedKey).Any()) return fieldConflicts.ToArray();
        var nested = AllFieldNames
            .Select(field => (Name: field, Child: view.Child(field)))
            .Where(field => field.Child is not null)
            .OrderBy(field => field.Name, StringComparer.Ordinal)
            .DistinctBy(field => field.Child!.Id);   // An object in two fields would double the work at each level.
        return fieldConflicts.Concat(nested.SelectMany(field => Conflict.OfNested(field.Child!, at, from))).ToArray();
    }

    /// <inheritdoc/>
    public Literal.Map Resolve(Conflict conflict, int choice)
    {
        if (choice < 0 || choice >= conflict.Candidates.Count)
            throw new ArgumentException("no such candidate", nameof(choice));
        if (conflict.Path.Count > 0)
        {
            if (!TryGetChild(conflict.Path[0], out var inner))
                throw new ArgumentException("no such nested object", nameof(conflict));
            return RecordPayloads.Update(inner.Id, conflict.ResolveNested(inner, choice));
        }
        var chosen = conflict.Candidates[choice];
        if (chosen.Child is { } child) return RecordPayloads.Keep(conflict.Subject, child);
        if (chosen.Value is { } value) return RecordPayloads.Set((conflict.Subject, value));
        return RecordPayloads.Remove(conflict.Subject);
    }

    /// <summary>Gets the nested object with the given id. Returns false if no entry of this record created it.</summary>
    internal bool TryGetChild(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? child)
    {
        if (_children.TryGetValue(id, out child)) return true;
        if (!Scope.Log.TryIndex(id, out int entry) || !Scope.TagsOf(entry, CreatedKey).Any()) return false;
        if (_children.Count >= ChildrenOpenMax) _children.Clear();
        child = OpenChild(id, (Literal.Map)Scope.PayloadOf(entry)["element"]!);
        _children.Add(id, child);
        return true;
    }

    internal override IEnumerable<StateCollection> CollectionsAt(DagVersion at) => RecordCollections.Of(this, at);

    internal override IEnumerable<StateCollection> StateSince(DagVersion before, DagVersion at) =>
        WithAuthority(RecordCollections.Since(this, before, at), at);

    internal override ReplicatedObject? FindNested(ContentHash id) => TryGetChild(id, out var child) ? child : null;

    internal override IEnumerable<int> RequiredAncestors(Literal.Map payload, DagVersion at)
    {
        string[] fields = [];
        if (payload.Text("field") is { } field) fields = [field];
        else if (payload.Has("fields")) fields = FieldsChangedBy(payload);
        var overwritten = fields.SelectMany(name => Scope.Log.Cover(at, TagFilter.Of(FieldTag(name))));
        return base.RequiredAncestors(payload, at).Concat(overwritten);
    }

    internal override Literal.Map? PreparatoryOperation(Literal.Map payload, DagVersion at, SecretKey author) => payload.Text("action") switch
    {
        "set" => payload.With("fields", ItemAddition.RemoveAdditions((Literal.Map)payload["fields"]!)),
        "remove" or "keep" => payload,
        "add" => RecordPayloads.Remove(payload.Text("field")!),
        _ => base.PreparatoryOperation(payload, at, author),
    };

    /// <inheritdoc/>
    protected override Verdict CheckOperation(Literal.Map operation, DagVersion at) => operation.Text("action") switch
    {
        "set" => RecordPayloads.CheckSet(operation, Schema) is { } why ? why : Verdict.Valid,
        "remove" => RecordPayloads.CheckRemove(operation, Schema) is { } why ? why : Verdict.Valid,
        "add" => CheckAdd(operation),
        "keep" => CheckKeep(operation, at),
        "update" => CheckUpdate(operation, at),
        _ => Invalid("a record takes set, remove, add, keep and update"),
    };

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() =>
        _initial is null ? [] : _initial.Entries.ToArray().Select(e => new Tag(FieldKey, e.Key));

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeOperation(Literal.Map operation, ContentHash entry)
    {
        switch (operation.Text("action"))
        {
            case "add":
                string childId = entry.ToString();
                var created = OpenChild(entry, (Literal.Map)operation["element"]!);
                var inner = created.TagsOfCreate().Select(tag => InnerTag(childId, tag));
                var fieldTag = new Tag(FieldKey, operation.Text("field")!);
                return [fieldTag, new Tag(CreatedKey, entry), new Tag(ChildKey, entry), .. inner];
            case "update":
                string id = operation.Text("elementHash")!;
                if (Scope.PartialData is not null) return [new Tag(ChildKey, id)];
                if (!TryGetChild(ContentHash.Parse(id), out var child))
                    throw new System.Diagnostics.UnreachableException("an admitted update of no child");
                var childTags = child.Describe((Literal.Map)operation["updatePayload"]!, entry);
                return [new Tag(ChildKey, id), .. childTags.Select(tag => InnerTag(id, tag))];
            case "keep":
                return [new Tag(FieldKey, operation.Text("field")!)];
            default:
                return Array.ConvertAll(FieldsChangedBy(operation), field => new Tag(FieldKey, field));
        }
    }

    /// <summary>The names of all fields that were ever written, in the order of their arrival.</summary>
    /// <remarks>Fields that one entry wrote are adjacent, so reading them in this order loads that entry's payload only once.</remarks>
    internal IEnumerable<string> AllFieldNames => Scope.TagsWithKey(FieldKey).Select(tag => tag.Value);

    /// <summary>True if the record knows the marks of an <see cref="ItemTransaction"/>. Its removals must not bypass a schema or a permission.</summary>
    internal bool HasTransactions => Schema is null && Scope.Parent is null && CapabilityFor("set") == CapabilityFor("remove");

    /// <inheritdoc cref="ItemTransaction.IsNewerMark"/>
    internal bool IsIndexedMark(string field) => ItemTransaction.IsNewerMark(field) && HasTransactions;

    /// <summary>The index of the entries that assigned a nested object to a field.</summary>
    internal NestedObjectIndex ChildIndex => field ??= new(this);

    internal Tag FieldTag(string field) => Scope.Tag(FieldKey, field);

    /// <summary>Returns the distinct names of the fields that the given entries write.</summary>
    internal IEnumerable<string> FieldsOf(IEnumerable<int> entries) =>
        entries.SelectMany(entry => Scope.TagsOf(entry, FieldKey))
            .Select(tag => tag.Value)
            .Distinct(StringComparer.Ordinal);

    /// <summary>
    /// Returns the fields that differ between two versions, without comparing nested objects.
    /// The fields are in the order of their arrival, like <see cref="AllFieldNames"/>.
    /// </summary>
    internal IReadOnlyList<string> FieldsBetween(DagVersion start, DagVersion end) =>
        [.. ChangedFields(TagValuesBetween(FieldKey, RevisionBoundOf(start, end), start, end).Distinct(), start, end)];

    internal IReadOnlyList<ConflictCandidate> CandidatesIn(PatchVersion sight, string field)
    {
        var last = sight.Latest(FieldTag(field));
        return new ItemCounterReader(this, sight.At, sight.Counts).Candidates(field, last)
            ?? ObjectScope.ReadEach(last, entry => CandidateOf(entry, field));
    }

    internal ConflictCandidate CandidateOf(int entry, string field)
    {
        var payload = PayloadOf(entry);
        var hash = Scope.Log.HashOf(entry);
        string? author = AuthorOf(entry);
        return payload.Text("action") switch
        {
            "create" => new(hash, author, payload["initial"] is Literal.Map initial ? initial[field] : null),
            "set" => new(hash, author, ((Literal.Map)payload["fields"]!)[field]),
            "add" => new(hash, author, null, hash),
            "keep" => new(hash, author, null, ContentHash.Parse(payload.Text("elementHash")!)),
            _ => new(hash, author, null),
        };
    }

    /// <summary>
    /// Caches, by field name, the totals of counters that were expensive to compute because many additions had to be summed.
    /// <c>At</c> is the version for which the totals are valid.
    /// </summary>
    internal Dictionary<string, (DagVersion At, ItemCounterReader.Sum[] Sums)> CachedSums => field ??= new(StringComparer.Ordinal);

    /// <summary>
    /// Returns true for a helper field such as <c>pen/Stock/+</c>, which stores the amounts added to a counter property of a map item.
    /// Such fields are hidden from the app.
    /// </summary>
    /// <remarks>The name alone does not decide this, because it could also mean the property "+" of an item with the key "pen/Stock".</remarks>
    internal bool IsAmountField(string field) =>
        ItemAddition.PropertyFieldOf(field) is { } propertyField
        && WasWritten(propertyField)
        && WasWritten(ItemLayout.Field(ItemLayout.ParseField(propertyField).Key!, ""))
        && !WasWritten(ItemLayout.Field(propertyField, ""));

    /// <summary>Returns true if any entry in the log may have added an amount to the field.</summary>
    internal bool HasAmounts(string field) => WasWritten(ItemAddition.AmountFieldOf(field));

    /// <summary>Returns true if any entry in the log writes or removes the field.</summary>
    internal bool WasWritten(string field) => Scope.Log.TryFindPostings(TagFilter.Of(FieldTag(field)), out _);

    /// <summary>Returns the counter addition that an entry makes to a field, or null if it makes none.</summary>
    internal ItemAddition? AdditionIn(int entry, string field)
    {
        if (PayloadOf(entry)["fields"] is not Literal.Map fields) return null;
        bool hasAllFields = Scope.PartialData is null || !Scope.Log.IsOfBase(entry);
        return ItemAddition.TryFind(fields, field, hasAllFields);
    }

    /// <inheritdoc/>
    protected override Condition? ConditionOf(string kind, Literal argument, DagVersion at)
    {
        if (kind == "inside")
            return ConditionInside(argument, at, id => TryGetChild(id, out var child) ? child : null);
        return RecordConditions.Of(kind, argument)?.ForObject((version, from) => View(version, from).Candidates)
            ?? base.ConditionOf(kind, argument, at);
    }

    private sealed record CachedPayload(int Entry, Literal.Map Payload);

    private string? CapabilityFor(string action) => Authority?.Rules.Requirements.GetValueOrDefault(action);

    private string[] FieldsChangedBy(Literal.Map operation) => HasTransactions ? ItemTransaction.FieldsOf(operation) : RecordPayloads.FieldsOf(operation);

    // Caches the last payload. Adjacent fields were usually written by the same entry, and loading a payload is the most expensive step of a read.
    private Literal.Map PayloadOf(int entry)
    {
        if (_cachedPayload?.Entry != entry) _cachedPayload = new(entry, Scope.PayloadOf(entry));
        return _cachedPayload.Payload;
    }

    private IEnumerable<string> ChangedFields(IEnumerable<string> fields, DagVersion start, DagVersion end)
    {
        RecordView before = View(start), after = View(end);
        return fields.Where(field => !IsAmountField(field) && (HasOtherWrites(field) || HasOtherSum(field)));

        bool HasOtherWrites(string field) => !before.LatestWrites(field).SequenceEqual(after.LatestWrites(field));

        // A counter's total can change even if the field's latest writes are the same. A permission change may have caused an earlier addition to be ignored.
        bool HasOtherSum(string field) => HasAmounts(field) && !before.SummedCandidates(field).SequenceEqual(after.SummedCandidates(field));
    }

    private SortedSet<string> SortedTagValues(string key, DagVersion bound, DagVersion start, DagVersion end) =>
        new(TagValuesBetween(key, bound, start, end), StringComparer.Ordinal);

    private IEnumerable<string> TagValuesBetween(string key, DagVersion bound, DagVersion start, DagVersion end)
    {
        // Almost all entries of a root record write fields. Filtering them would only make the log list its entries by key.
        var filter = key == FieldKey && Scope.Parent is null ? TagFilter.Any : TagFilter.OfKeys(Scope.Tag(key, "").Key);
        var entries = Scope.Log.EntriesBetween(bound, start, filter)
            .Union(Scope.Log.EntriesBetween(bound, end, filter));
        return entries.Order().SelectMany(entry => Scope.TagsOf(entry, key)).Select(tag => tag.Value);
    }

    private Verdict CheckAdd(Literal.Map operation)
    {
        if (!AddFormat.Accepts(operation)
            || operation["element"] is not Literal.Map element
            || element.Text("type") is not { } typeId)
            return Invalid(AddFormat.ErrorMessage(operation, "an add names a field and has a create payload"));
        if (Schema?.CheckObject(operation.Text("field")!, typeId) is { } why) return Invalid(why);
        if (!Scope.Types.TryGet(typeId, out var type))
            return new Reject(RejectCode.Unsupported, "the type of the nested object is not known");
        if (!type.CanBeNested) return Invalid("objects of this type cannot be nested");
        return type.CheckCreate(element, Scope.Types, Scope) is { } invalid ? invalid : Verdict.Valid;
    }

    private Verdict CheckKeep(Literal.Map operation, DagVersion at)
    {
        if (!KeepFormat.Accepts(operation))
            return Invalid(KeepFormat.ErrorMessage(operation, "a keep names a field and a nested object"));
        if (Scope.PartialData is not null) return IsCandidateOfField(operation, at) ? Verdict.Valid : WaitForFullCopy;
        if (ChildIn(operation, at) is not { } child)
            return Invalid("the nested object is not in the history of the operation");
        return Schema?.CheckObject(operation.Text("field")!, child.TypeId) is { } why ? Invalid(why) : Verdict.Valid;
    }

    private Verdict CheckUpdate(Literal.Map operation, DagVersion at)
    {
        if (!UpdateFormat.Accepts(operation))
            return Invalid("an update names a nested object and has an operation on it");
        if (Scope.PartialData is not null) return WaitForFullCopy;
        if (ChildIn(operation, at) is not { } child)
            return Invalid("the nested object is not in the history of the operation");
        return child.Check(operation["updatePayload"]!, at);
    }

    // The verdict "wait", for an operation on a nested object in a partial copy.
    // A partial copy starts from a snapshot and has no nested objects, so it cannot validate the operation.
    // A full replica validates it, and the outcome arrives with the next snapshot.
    private Verdict.Waiting WaitForFullCopy => new(Dependency.OnEntry(Id));

    // Validates a `keep` operation, which assigns an existing nested object to a field, without the full history.
    // Returns true if the object is already among that field's concurrent values.
    // That proves that the object exists and is allowed in the field. A partial replica has no other proof.
    private bool IsCandidateOfField(Literal.Map keep, DagVersion at)
    {
        string field = keep.Text("field")!;
        if (!Scope.PartialData!.Has(FieldTag(field))) return false;
        return View(at).Candidates(field).Any(candidate => candidate.Child?.ToString() == keep.Text("elementHash"));
    }

    private ReplicatedObject? ChildIn(Literal.Map operation, DagVersion at)
    {
        var id = ContentHash.Parse(operation.Text("elementHash")!);
        return IsInHistory(id, at) && TryGetChild(id, out var child) ? child : null;
    }

    private ReplicatedObject OpenChild(ContentHash id, Literal.Map element)
    {
        Scope.Types.TryGet(element.Text("type")!, out var type);
        return type!.Open(Scope.Child(id, this), element);
    }

    internal const string FieldKey = "field";
    internal const string ChildKey = "inner-elmts";
    internal const string CreatedKey = "made";
    private const int ChildrenOpenMax = 1024;

    private static readonly Func<Literal, bool> IsFieldName = PayloadFormat.Text(1, RecordPayloads.NameUnitsMax);

    private static readonly PayloadFormat AddFormat = new(
        ("action", true, PayloadFormat.Constant("add")),
        ("field", true, IsFieldName),
        ("element", true, PayloadFormat.Anything));

    private static readonly PayloadFormat KeepFormat = new(
        ("action", true, PayloadFormat.Constant("keep")),
        ("field", true, IsFieldName),
        ("elementHash", true, PayloadFormat.Hash));

    private static readonly PayloadFormat UpdateFormat = new(
        ("action", true, PayloadFormat.Constant("update")),
        ("elementHash", true, PayloadFormat.Hash),
        ("updatePayload", true, PayloadFormat.Anything));
}
