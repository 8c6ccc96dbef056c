using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;

namespace Hhs.Replicas;

/// <summary>
/// The data for creating a copy of an object. The copy is a new object with the same contents, but without the history and the members of the source.
/// </summary>
/// <param name="Create">The create payload of the new object.</param>
/// <param name="Operations">The operations to write into the new object afterwards.</param>
internal sealed record ObjectCopy(Literal.Map Create, IReadOnlyList<IObjectCommand> Operations)
{
    /// <summary>A query that returns an <see cref="ObjectCopy"/> of the object.</summary>
    /// <param name="Empty">The create payload of the new object, without contents; null to use the options of the copied object.</param>
    public sealed record Get(Literal.Map? Empty) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (GroupSpace.Of(target) is not null) return new Reject(RejectCode.Unsupported, $"{TypeTitles.Of(target)} cannot be copied");
            var type = target.Description;
            if (type?.Value is null) return new Reject(RejectCode.Unsupported, $"{type?.Title ?? "that"} cannot be copied");
            var empty = Empty ?? target.Scope.PayloadOf(0).Without("initial").Without("initialElements");
            if (TypeRegistry.BuiltIn.Describe(empty.Text("type") ?? "") != type)
                return new Reject(RejectCode.InvalidOperation, $"it is {type.Title}: make the copy with 'hhs create {type.ShortName}'");
            var schema = target is ReplicatedRecord ? target.Scope.PayloadOf(0)["schema"] : null;
            var lists = ListsIn(target, at);
            bool isSetOfObjects = ReplicatedSet.In(target) is { Create.ContentType: not null };
            if (isSetOfObjects || lists is null || (lists.Count > 0 && schema is not null))
                return new Reject(RejectCode.Unsupported, $"{type.Title} that contains nested objects cannot be copied");
            var value = ValueOf(target, at);
            // If the record has a schema, put the contents into the create payload instead of later operations.
            // The schema's required fields must exist from the first entry on.
            return schema is not null ? new ObjectCopy(empty.With("schema", schema).With("initial", value!), [])
                : new ObjectCopy(empty, [.. OperationsFor(type.Name, value), .. lists.SelectMany(list => OperationsForList(list.Field, list.Items))]);
        }
    }

    /// <summary>
    /// A query for the contents that a copy of the object would have, as a <see cref="PlainValue"/>.
    /// Running it on an object and on its copy gives equal results.
    /// </summary>
    public sealed record GetValue : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => new PlainValue(ValueOf(target, at), null);
    }

    /// <summary>
    /// A query for the overwritten map properties, which a copy leaves out.
    /// For example, a later write of <c>Title</c> overwrites <c>title</c>. The query returns a <see cref="PlainValue"/>.
    /// </summary>
    public sealed record GetOldSpellings : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => new PlainValue(OldSpellingsOf(target, at), null);
    }

    /// <summary>
    /// A query for an <see cref="ObjectCopy"/> that keeps all properties whose names differ only in case, such as <c>title</c> and
    /// <c>Title</c>. A C# class sees only the latest one, but JavaScript code and dictionaries can read each.
    /// </summary>
    public sealed record GetWithOldSpellings : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            object answer = new Get(null).Answer(target, at);
            if (answer is not ObjectCopy copy) return answer;
            // If an item has both "title" and "Title", the one written last wins.
            // Write the losing names first, so that the copy has the same winners as the source.
            return copy with { Operations = [.. OperationsFor("record", OldSpellingsOf(target, at)), .. copy.Operations] };
        }
    }

    /// <summary>A command that applies another command to the nested object in a record's field.</summary>
    public sealed record InField(string Field, IObjectCommand Command) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = new(RejectCode.InvalidOperation, $"the object has no field '{Reject.Excerpt(Field)}' that holds another object");
            if ((target as ReplicatedRecord)?.View(at).Child(Field) is not { } child) return null;
            return new ObjectMessages.Update(child.Id, Command).Build(target, at, author, out why);
        }
    }

    // Returns the contents to copy. A record can still hold outdated fields of changed or removed map items, so those are filtered out.
    // Other types need no filter.
    private static Literal? ValueOf(ReplicatedObject target, DagVersion at) =>
        target is ReplicatedRecord record ? new CopiedRecord(record, at).Fields() : target.Description?.Value?.Invoke(target, at);

    private static Literal.Map OldSpellingsOf(ReplicatedObject target, DagVersion at) =>
        target is ReplicatedRecord record ? new CopiedRecord(record, at).OldSpellings : Literal.Map.Empty;

    // Returns the lists nested in a record, such as the order of a typed list. Returns null if the record holds another kind of nested object.
    private static List<(string Field, Literal.Array Items)>? ListsIn(ReplicatedObject target, DagVersion at)
    {
        var lists = new List<(string, Literal.Array)>();
        if (target is not ReplicatedRecord record) return lists;
        var view = record.View(at);
        foreach (string field in view.Fields())
        {
            if (view.Child(field) is not { } child) continue;
            if (child is not ReplicatedSequence list) return null;
            lists.Add((field, new([.. new CopiedRecord(record, at).Elements(field, list.View(at).Items())])));
        }
        return lists;
    }

    private static IEnumerable<IObjectCommand> OperationsForList(string field, Literal.Array items) =>
    [
        new RecordMessages.Add(field, SequencePayloads.Create(field)), .. OperationsFor("list", items).Select(insert => new InField(field, insert)),
    ];

    private static IEnumerable<IObjectCommand> OperationsFor(string type, Literal? value) => (type, value) switch
    {
        (_, null) => [],
        ("counter", _) => [new ObjectMessages.Do("add", value)],
        ("list", Literal.Array items) => items.Items.ToArray().Chunk(ItemsPerOperation).Select(chunk => new ObjectMessages.Do("insert", [End, .. chunk])),
        ("log", Literal.Array records) => records.Items.ToArray().Select(record => new ObjectMessages.Do("append", record)),
        ("record", Literal.Map fields) => fields.Entries.ToArray().Select(field => new ObjectMessages.Do("set", field.Key, field.Value)),
        ("register", _) => [new ObjectMessages.Do("set", value)],
        ("text", Literal.String text) => PayloadSplitter.Split(text.Value).Select(part => new ObjectMessages.Do("insert", End, part)),
        (_, Literal.Array elements) => elements.Items.ToArray().Select(element => new ObjectMessages.Do("add", element)),
        _ => throw new System.Diagnostics.UnreachableException(type),
    };

    private static readonly Literal End = -1;
    private const int ItemsPerOperation = 64;
}
