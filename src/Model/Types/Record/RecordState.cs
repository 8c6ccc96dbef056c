using System.Collections.Immutable;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Record;

namespace Hhs.Model;

/// <summary>The immutable state of a record that belongs to a space. Such a record has no nested objects.</summary>
internal sealed class RecordState : MemberState
{
    private readonly RecordSchema? _schema;
    private readonly ImmutableSortedDictionary<string, CandidateList> _fields;
    // For each item of a map, the properties that have fields of their own. Reading one item then needs no scan of all fields.
    private readonly ImmutableDictionary<string, ImmutableStack<string>> _properties;

    internal RecordState(RecordSchema? schema, ImmutableSortedDictionary<string, CandidateList> fields)
        : this(schema, fields, fields.Keys.Aggregate(ImmutableDictionary<string, ImmutableStack<string>>.Empty, WithField))
    {
    }

    private RecordState(
        RecordSchema? schema, ImmutableSortedDictionary<string, CandidateList> fields, ImmutableDictionary<string, ImmutableStack<string>> properties) =>
        (_schema, _fields, _properties) = (schema, fields, properties);

    /// <summary>Returns the properties of a map's item whose own fields have a value, in ordinal order.</summary>
    internal IEnumerable<string> PropertiesOf(string key) =>
        (_properties.GetValueOrDefault(key) ?? []).Where(name => Value(ItemLayout.Field(key, name)) is not null).Order(StringComparer.Ordinal);

    /// <summary>Returns the names of the fields that have a value, in ordinal order.</summary>
    public IEnumerable<string> Fields() => FieldsWithValues().Select(field => field.Key);

    /// <summary>Returns the fields that have a value, each with its concurrent writes.</summary>
    internal IEnumerable<KeyValuePair<string, IReadOnlyList<ConflictCandidate>>> FieldsWithValues() =>
        _fields.Select(field => KeyValuePair.Create(field.Key, field.Value.Candidates)).Where(field => ConflictWinner.Among(field.Value)?.Value is not null);

    /// <summary>Returns the value of a field, or null if it has none.</summary>
    public Literal? Value(string field) => ConflictWinner.Among(Candidates(field))?.Value;

    /// <summary>
    /// Returns the writes and removals of a field that no later write has replaced, in ascending order of their ids. The last candidate is the winner.
    /// </summary>
    public IReadOnlyList<ConflictCandidate> Candidates(string field) => _fields.GetValueOrDefault(field, CandidateList.Empty).Candidates;

    /// <inheritdoc/>
    public override IReadOnlyList<Conflict> Conflicts =>
        _fields.Where(each => Conflict.IsAmong(each.Value.Candidates)).Select(each => new Conflict(each.Key, each.Value.Candidates)).ToArray();

    internal override MemberState WithAuthor(string author) =>
        new RecordState(_schema, _fields.SetItems(_fields.Select(field => KeyValuePair.Create(field.Key, field.Value.WithAuthor(author)))));

    internal override IEnumerable<StateCollection> Collections =>
    [
        PersistentCollection.Of(StateNames.Fields, _fields, (key, writes) => CollectionItems.Candidates(key, writes.Candidates), RecordPayloads.FieldsOf)
            with { IsRemoved = name => CollectionItems.AreRemovals(Candidates(name)) },
    ];

    internal override bool ChecksOnlyFormat => true;

    /// <inheritdoc/>
    public override Reject? Check(Literal.Map operation) => operation.Text("action") switch
    {
        "set" => RecordPayloads.CheckSet(operation, _schema),
        "remove" => RecordPayloads.CheckRemove(operation, _schema),
        _ => new(RejectCode.InvalidOperation, "a record in a space takes set and remove: make nested objects members of the space"),
    };

    /// <inheritdoc/>
    public override MemberState? Apply(in MemberOperation operation, out Reject why)
    {
        why = default;
        var written = operation.Payload["fields"] as Literal.Map;
        var fields = _fields.ToBuilder();
        var properties = _properties;
        foreach (string field in RecordPayloads.FieldsOf(operation.Payload))
        {
            if (!fields.TryGetValue(field, out var candidates)) properties = WithField(properties, field);
            fields[field] = (candidates ?? CandidateList.Empty).With(operation, written?[field]);
        }
        return new RecordState(_schema, fields.ToImmutable(), properties);
    }

    /// <inheritdoc/>
    public override MemberCondition? ConditionOf(string kind, Literal argument) =>
        RecordConditions.Of(kind, argument)?.ForMember<RecordState>(state => state.Candidates);

    private static ImmutableDictionary<string, ImmutableStack<string>> WithField(ImmutableDictionary<string, ImmutableStack<string>> properties, string field)
    {
        if (ItemLayout.ParseField(field) is not ({ } key, { Length: > 0 } name)) return properties;
        return properties.SetItem(key, (properties.GetValueOrDefault(key) ?? []).Push(name));
    }
}
