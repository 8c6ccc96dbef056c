using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;

namespace Hhs.Actors.Objects;

/// <summary>Contents of an object, for a new one that has none of its past, nor its members.</summary>
/// <param name="Create">The create payload of the new one.</param>
/// <param name="Operations">What is written into it then.</param>
internal sealed record ObjectCopy(Literal.Map Create, IReadOnlyList<IObjectCommand> Operations)
{
    /// <summary>Asks an object for that; answers an <see cref="ObjectCopy"/>.</summary>
    /// <param name="Empty">The create payload of the new one without it; null for one with the options of this one.</param>
    public sealed record Get(Literal.Map? Empty) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            var type = target.Description;
            if (type?.Value is null) return new Reject(RejectCode.Unsupported, $"{type?.Title ?? "that"} cannot be copied");
            var empty = Empty ?? target.Scope.PayloadOf(0).Without("initial").Without("initialElements");
            if (TypeRegistry.BuiltIn.Describe(empty.Text("type") ?? "") != type)
                return new Reject(RejectCode.InvalidOperation, $"it is {type.Title}: make the copy with 'hhs create {type.ShortName}'");
            var schema = target is ReplicatedRecord ? target.Scope.PayloadOf(0)["schema"] : null;
            var lists = ListsIn(target, at);
            bool isSetOfObjects = ReplicatedSet.In(target) is { Create.ContentType: not null };
            if (isSetOfObjects || lists is null || (lists.Count > 0 && schema is not null))
                return new Reject(RejectCode.Unsupported, $"{type.Title} in which there are other objects cannot be copied");
            var value = ValueOf(target, at);
            // What a schema requires is there from the first entry on.
            return schema is not null ? new ObjectCopy(empty.With("schema", schema).With("initial", value!), [])
                : new ObjectCopy(empty, [.. OperationsFor(type.Name, value), .. lists.SelectMany(list => ListIn(list.Field, list.Items))]);
        }
    }

    /// <summary>The value that a copy would have, which is the same for an object and its copy; answers a <see cref="PlainValue"/>.</summary>
    public sealed record GetValue : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => new PlainValue(ValueOf(target, at), null);
    }

    /// <summary>The fields of a map that a copy leaves out because they were overwritten in another spelling; answers a <see cref="PlainValue"/>.</summary>
    public sealed record GetOldSpellings : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => new PlainValue(OldSpellingsOf(target, at), null);
    }

    /// <summary>A copy that keeps every spelling of a property, since pages and dictionaries can read each; answers an <see cref="ObjectCopy"/>.</summary>
    public sealed record GetWithOldSpellings : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            object answer = new Get(null).Answer(target, at);
            if (answer is not ObjectCopy copy) return answer;
            // The old spellings are written first, so the same one counts in the copy.
            return copy with { Operations = [.. OperationsFor("record", OldSpellingsOf(target, at)), .. copy.Operations] };
        }
    }

    /// <summary>An operation on the object that a field of a record holds.</summary>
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

    // Only the value of a record can have parts of its history.
    private static Literal? ValueOf(ReplicatedObject target, DagVersion at) =>
        target is ReplicatedRecord record ? new CopiedRecord(record, at).Fields() : target.Description?.Value?.Invoke(target, at);

    private static Literal.Map OldSpellingsOf(ReplicatedObject target, DagVersion at) =>
        target is ReplicatedRecord record ? new CopiedRecord(record, at).OldSpellings : Literal.Map.Empty;

    // The lists that a record holds, as an app's list holds its order; null if it holds other objects.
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

    private static IEnumerable<IObjectCommand> ListIn(string field, Literal.Array items) =>
    [
        new RecordMessages.Add(field, SequencePayloads.Create(field)), .. OperationsFor("list", items).Select(insert => new InField(field, insert)),
    ];

    private static IEnumerable<IObjectCommand> OperationsFor(string type, Literal? value) => (type, value) switch
    {
        (_, null) => [],
        ("counter", _) => [new ObjectMessages.Do("add", value)],
        ("list", Literal.Array items) => items.Items.ToArray().Chunk(ItemsAtOnce).Select(some => new ObjectMessages.Do("insert", [End, .. some])),
        ("log", Literal.Array records) => records.Items.ToArray().Select(record => new ObjectMessages.Do("append", record)),
        ("record", Literal.Map fields) => fields.Entries.ToArray().Select(field => new ObjectMessages.Do("set", field.Key, field.Value)),
        ("register", _) => [new ObjectMessages.Do("set", value)],
        ("text", Literal.String text) => Node.PayloadSplitter.Of(text.Value).Select(part => new ObjectMessages.Do("insert", End, part)),
        (_, Literal.Array elements) => elements.Items.ToArray().Select(element => new ObjectMessages.Do("add", element)),
        _ => throw new System.Diagnostics.UnreachableException(type),
    };

    private static readonly Literal End = -1;
    private const int ItemsAtOnce = 64;
}
