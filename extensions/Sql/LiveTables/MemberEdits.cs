using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Translates the SQL edits of one table into the operations of a transaction in a space.
/// It also creates preconditions: the edited data must still be as the table showed it.
/// So the transaction is refused if someone else has changed that data.
/// </summary>
internal sealed class MemberEdits
{
    private readonly RowKind _kind;
    private readonly bool _arePlain;   // Whether the items are simple values, such as strings, and have no properties.

    // The expected contents of the object: _fields for a record, _elements for a set, and _items for a list.
    // They start as the table showed them, and are updated as each transaction is translated.
    private readonly Dictionary<string, IReadOnlyList<ConflictCandidate>> _fields = new(StringComparer.Ordinal);
    // A map is stored as a record, in which an item's properties can be separate fields. This holds the names of such properties, by item key.
    private readonly Dictionary<string, HashSet<string>> _properties = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Literal> _elements = new(StringComparer.Ordinal);
    private readonly List<(string Key, Literal Value)> _items = [];
    private readonly MemberValueEdits? _value;
    private readonly TypedEdits _typed;

    /// <summary>Starts from the state that the table shows.</summary>
    /// <param name="table">The table's definition.</param>
    /// <param name="member">The object in the space.</param>
    /// <param name="shown">The contents of the space at the version that the table shows.</param>
    /// <param name="keys">The keys of a list's items at that version.</param>
    public MemberEdits(TableDefinition table, SpaceMember member, SpaceSnapshot shown, IReadOnlyList<string> keys)
    {
        (Table, Member, _typed) = (table, member, new(table.Columns));
        if (member is CounterMember or RegisterMember or TextMember) _value = new(member, shown);
        object? contents = shown.PlainOf(member);
        _kind = MemberRows.KindOf(member, contents);
        _arePlain = table.ArePlain;
        // A map is stored as a record, so an empty map looks like a record. Only a map's table has property columns, which tells the two apart.
        if (_kind == RowKind.Record && !_arePlain) _kind = RowKind.Map;
        foreach (var field in contents as IReadOnlyList<RecordField> ?? []) Put(field.Name, field.Candidates);
        if (_kind == RowKind.List) _items.AddRange(keys.Zip((IReadOnlyList<Literal>)contents!));
        if (_kind == RowKind.Set) foreach (var element in (IReadOnlyList<Literal>)contents!) _elements[KeyOf(element)] = element;
    }

    /// <summary>The table's definition.</summary>
    public TableDefinition Table { get; }

    /// <summary>The object that the table shows. It is a member of a space.</summary>
    public SpaceMember Member { get; }

    /// <summary>The values that were written to a log, set or list, by the keys of their rows in the table.</summary>
    public Dictionary<string, Literal> Added { get; } = new(StringComparer.Ordinal);

    /// <summary>Returns the reason why an edit cannot be translated into an operation; null if it can.</summary>
    public string? RefusalReason(Edit edit) => edit.Error ?? Member switch
    {
        _ when _value is not null => _value.RefusalReason(edit.Cells[^1].Value),
        RecordMember => StoredItem.ValidateKey(edit.Key),
        GrowSetMember when edit.Statement == "delete" => "nothing is taken out of a set that only grows",
        LogMember when edit.Statement == "delete" => TableRules.LogDeleteError,
        _ when new EditedItem(edit) is { IsWritten: true } item && (item.IsNew || _arePlain) && item.ToElement(null, _arePlain) is null =>
            EditedItem.NoValueError,
        _ => null,
    };

    /// <summary>
    /// Applies a refused edit to the expected contents only, and not to the object.
    /// The row still shows the refused values, and later edits of the row started from these values.
    /// So the preconditions of those edits must expect the refused values.
    /// </summary>
    public void TrackRefused(Edit edit)
    {
        if (Member is RecordMember or CounterMember or RegisterMember && RefusalReason(edit) is null) Write([edit], new());
    }

    /// <summary>
    /// Returns the precondition that the row with this key exists, for checking a reference from another table.
    /// Returns null unless the object is a map or record.
    /// </summary>
    public Requirement? RowExistsCondition(string key) =>
        Member is RecordMember record ? record.IsPresent(_kind == RowKind.Map ? StoredItem.Field(key, "") : key) : null;

    /// <summary>Adds the operations for the edits to a transaction, and returns their preconditions.</summary>
    public IReadOnlyList<Requirement> Write(IEnumerable<Edit> edits, Transaction transaction)
    {
        if (_value is not null) return _value.Write(edits.Last().Cells[^1].Value, transaction);
        if (Member is ListMember list) return WriteItems(list, edits, transaction);
        if (Member is RecordMember record) return WriteFields(record, edits, transaction);
        var conditions = new List<Requirement>();
        foreach (var item in Member is LogMember ? edits.Select(edit => new EditedItem(edit)) : EditedItem.Of(edits))
        {
            // Several rows of a set's table can contain the same element. The element is removed only when the last of these rows is deleted.
            Added.Remove(item.Key);
            if (_elements.Remove(item.Key, out var old) && Member is SetMember set && !Added.ContainsValue(old) && !_elements.ContainsKey(KeyOf(old)))
            {
                conditions.Add(set.Has(old));
                transaction.Remove(set, old);
            }
            if (item.ToElement(null, _arePlain) is not { } value) continue;
            _elements[item.Key] = Added[item.Key] = value;
            if (Member is LogMember log) transaction.Append(log, value);
            else if (Member is GrowSetMember growing) transaction.Add(growing, value);
            else transaction.Add((SetMember)Member, value);
        }
        return conditions;
    }

    private List<Requirement> WriteFields(RecordMember record, IEnumerable<Edit> edits, Transaction transaction)
    {
        var (written, removed, checkedFields) = (new List<(string Name, Literal Value)>(), new List<string>(), new HashSet<string>(StringComparer.Ordinal));
        foreach (var item in EditedItem.Of(edits))
        {
            if (_kind == RowKind.Record)
            {
                if (item is { IsDeleted: false, Value: { } value }) written.Add((item.Key, value));
                else if (_fields.ContainsKey(item.Key)) removed.Add(item.Key);
                else continue;
                checkedFields.Add(item.Key);
                continue;
            }
            string itemField = StoredItem.Field(item.Key, "");
            bool exists = _fields.ContainsKey(itemField);
            var properties = _properties.GetValueOrDefault(item.Key, []);
            if (item.IsDeleted)
            {
                if (!exists) continue;
                removed.Add(itemField);
                checkedFields.UnionWith(properties.Select(property => StoredItem.Field(item.Key, property)).Append(itemField));
                continue;
            }
            var now = new ItemFields(field => _fields.GetValueOrDefault(field, []), item.Key, properties);
            var old = now.Read();
            var stored = item.ToStored(old, _arePlain);
            if (old is not null && !item.IsNew) stored = _typed.KeepTimeZones(stored, old);
            if (item.IsNew) stored = stored.WithoutOthers(now.Names);
            int before = written.Count;
            bool isNew = now.Write(stored, written, inlineCapacity: 0);
            // A single written field means that no property has changed: that field only marks the item as present.
            // The item already exists, so drop the write.
            if (!isNew && written.Count == before + 1) written.RemoveAt(before);
            else if (exists) checkedFields.UnionWith(written.Skip(before).Select(field => field.Name));
            else if (!IsGeneratedKey(item.Key)) checkedFields.Add(itemField);
        }
        var conditions = Conditions(record, checkedFields);
        foreach (var fields in written.Chunk(RecordPayloads.FieldsMax)) transaction.Do(record, RecordPayloads.Set(fields));
        foreach (string[] fields in removed.Chunk(RecordPayloads.FieldsMax)) transaction.Do(record, RecordPayloads.Remove(fields));
        foreach (var (name, value) in written) Put(name, [new(default, null, value)]);
        foreach (string name in removed) _fields.Remove(name);
        return conditions;
    }

    // Returns the preconditions that the given fields still have the values that the table showed, or are still absent.
    // A field with conflicting concurrent values gets no precondition, because any write to it resolves the conflict.
    private List<Requirement> Conditions(RecordMember record, IEnumerable<string> checkedFields)
    {
        var contents = checkedFields.Where(field => !Conflict.IsAmong(_fields.GetValueOrDefault(field, []))).ToLookup(_fields.ContainsKey);
        return
        [
            .. contents[true].Select(field => KeyValuePair.Create(field, _fields[field][ConflictWinner.Index].Value!)).Chunk(RecordPayloads.FieldsMax)
                .Select(fields => record.Condition("equals", Literal.Map.FromPairs(fields))),
            .. contents[false].Select(field => record.IsAbsent(field)),
        ];
    }

    // Adds the operations for a list's edits to the transaction, and returns their preconditions.
    // The list's items are immutable, so an update deletes the item and inserts a new one.
    // All positions refer to the list as it was before the transaction.
    private List<Requirement> WriteItems(ListMember list, IEnumerable<Edit> edits, Transaction transaction)
    {
        var (before, conditions, added) = (_items.ToList(), new List<Requirement>(), new SortedDictionary<int, List<Literal>>());
        foreach (var item in EditedItem.Of(edits))
        {
            int at = before.FindIndex(each => each.Key == item.Key);
            if (at >= 0)
            {
                conditions.Add(list.ElementAt(at, before[at].Value));
                transaction.Delete(list, at, 1);
            }
            if (!item.IsDeleted && (at >= 0 || item.IsNew))
            {
                var old = at < 0 ? null : before[at].Value;
                var value = Added[item.Key] = item.ToElement(old, _arePlain) ?? old ?? Literal.Map.Empty;
                // Positions refer to the list before the transaction, which still contains the item at its old index.
                // So add one if the item moves towards the end.
                int position = item.Index is not { } wanted ? at : at >= 0 && at < wanted ? wanted + 1 : wanted;
                if (position < 0 || position > before.Count) position = before.Count;
                if (!added.TryGetValue(position, out var atPosition)) added.Add(position, atPosition = []);
                atPosition.Add(value);
                int next = before.Skip(position).Select(each => _items.FindIndex(other => other.Key == each.Key))
                    .FirstOrDefault(found => found >= 0, _items.Count);
                _items.Insert(next, ("", value));
                _items.RemoveAll(each => each.Key == item.Key);
                _items[_items.FindIndex(each => each.Key.Length == 0)] = (item.Key, value);
            }
            else _items.RemoveAll(each => each.Key == item.Key);
        }
        foreach (var (position, values) in added) transaction.Insert(list, position, values);
        return conditions;
    }

    private void Put(string field, IReadOnlyList<ConflictCandidate> candidates)
    {
        _fields[field] = candidates;
        if (_kind != RowKind.Map || StoredItem.Of(field) is not ({ } key, { Length: > 0 } property)) return;
        if (!_properties.TryGetValue(key, out var known)) _properties.Add(key, known = new(StringComparer.Ordinal));
        known.Add(property);
    }

    private static string KeyOf(Literal element) => CanonicalJson.Hash(element).ToString();

    // A trigger gives a random key to a row that is inserted without a key. Returns whether this key looks like one of those.
    // No other writer can have chosen a random key, so its insert need not check that the key is unused.
    private static bool IsGeneratedKey(string key) => key.Length == 16 && key.All(char.IsAsciiHexDigitLower);
}
