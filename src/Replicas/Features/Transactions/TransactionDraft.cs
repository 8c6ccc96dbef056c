using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Builds a transaction of a group that changes only what its user has changed, wherever it ends up in the order.</summary>
/// <remarks>
/// The writes of apps, pages and commands all pass through it. It reduces a put to the differences, starts missing numbers,
/// fills orders, and names the values that it replaces. Source: docs/protocol/groups.md#added-conditions.
/// </remarks>
/// <param name="now">The version on which the transaction is written.</param>
/// <param name="require">The user's own conditions.</param>
/// <param name="isReviewed">True to keep the transaction in the review if it is rolled back.</param>
internal sealed class TransactionDraft(Settlement now, IReadOnlyList<Literal> require, bool isReviewed)
{
    private readonly List<(string Map, Literal.Map Payload)> _operations = [];
    private readonly Dictionary<string, ItemMap> _written = new(StringComparer.Ordinal);
    private readonly Queue<(string Map, Literal.Map Payload)> _unapplied = [];   // Most drafts never read their own operations.
    private readonly HashSet<(string Map, string Key)> _touched = [];
    private readonly HashSet<(string Map, string Key)> _unsealed = [];   // The items that build on an own write which is not final.
    private readonly List<Literal> _counterConditions = [], _itemConditions = [], _seenConditions = [];

    /// <summary>The payloads of the <see cref="CounterStarts"/> that would let this transaction's increments add up with concurrent ones.</summary>
    public List<Literal.Map> Starts { get; } = [];

    /// <summary>For each list, the order of its last item, once that was needed. Drafts that are built on the same version share it.</summary>
    public Dictionary<string, string> LastOrders { get; init; } = [];

    /// <summary>True if <see cref="ToPayload"/> had no room for some of the conditions that it adds.</summary>
    public bool LacksConditions { get; private set; }

    /// <summary>Returns the items of a map after the operations so far.</summary>
    public ItemMap ItemsOf(string map)
    {
        while (_unapplied.TryDequeue(out var operation))
        {
            if (Applied(operation.Map).Apply(operation.Payload, out _) is { } items) _written[operation.Map] = items;
        }
        return Applied(map);

        ItemMap Applied(string name) => _written.GetValueOrDefault(name) ?? ItemsBefore(name);
    }

    /// <summary>Returns the items of a map, in which one key has its item after the operations so far. The others may be older.</summary>
    public ItemMap ItemsFor(string map, string key) => _touched.Contains((map, key)) ? ItemsOf(map) : ItemsBefore(map);

    public bool IsText(string map, string field) => RulesOf(map)?.IsText(field) == true;

    /// <summary>Adds an operation. A malformed one is added as it is, so that the transaction is refused.</summary>
    /// <param name="map">The map's name.</param>
    /// <param name="operation">The operation.</param>
    /// <param name="counters">The properties that the app counts with, each with the number that it reads for a missing one.</param>
    public void Add(string map, Literal.Map operation, Literal.Map counters)
    {
        if (operation.Text("action") == "move") operation = ItemOrders.UpdateFor(operation, map, ItemsOf(map), RulesOf(map));
        if (WriteFormats.CheckOperation(operation) is not null)
        {
            _operations.Add((map, operation));
            return;
        }
        operation = WithStoredTimes(map, operation);
        string key = GroupPayloads.KeyOf(operation);
        if (ItemsFor(map, key)[key] is { } item)
        {
            if (operation.Text("action") == "put") operation = AsUpdate(operation, item);
            RequireSameItem(map, key, operation);
            if (operation.Text("action") == "update") RequireSameCounters(map, key, ValueOf(operation), counters);
            if (operation.Text("action") == "increment") StartMissing(map, key, item, ValueOf(operation), counters);
        }
        foreach (var each in WithTextEdits(map, key, WithOrder(map, operation))) Append(map, RequireSeenValues(map, each));
    }

    /// <summary>Makes the removal of an item, which must follow, depend on its being as it was before the transaction.</summary>
    public void RequireUnchanged(string map, string key)
    {
        if (ItemsBefore(map)[key] is not { } item) return;
        var names = item.Entries.ToArray().Select(property => property.Key).Union(RulesOf(map)?.FieldNames ?? []);
        var isSmall = names.ToLookup(name => PayloadValue.IsWithinLimit(item[name] ?? ItemMap.Null));
        if (Equal(map, key, isSmall[true].Select(name => KeyValuePair.Create(name, item[name] ?? ItemMap.Null))) is { } same) _itemConditions.Add(same);

        // A long text does not fit into a condition, but into the `was` of an update.
        foreach (string name in isSmall[false]) Add(map, GroupPayloads.Update(key, Literal.Map.Of((name, ItemMap.Null))), Literal.Map.Empty);
    }

    public Literal.Map ToPayload()
    {
        var plain = SpacePayloads.Transact(require, _operations, isReviewed);
        if (_counterConditions.Count + _itemConditions.Count + _seenConditions.Count == 0) return plain;
        var added = ConditionsThatFit(plain);
        var all = new Literal.Array([.. require, .. added.Select(each => each.Condition)]);
        return SeenConditions.Mark(plain.With("require", all), added.Count(each => each.IsSeen));
    }

    /// <summary>Returns the properties whose values differ from those of an item. A null property and a missing one are the same.</summary>
    public static Literal.Map Differences(Literal.Map item, Literal.Map written) => item.Count == 0
        ? ItemMap.WithoutNulls(written)
        : Literal.Map.FromPairs([.. written.Entries.ToArray().Where(property => !Equals(item[property.Key], ValueOrNull(property.Value)))]);

    private void Append(string map, Literal.Map operation)
    {
        _operations.Add((map, operation));
        _unapplied.Enqueue((map, operation));
        _touched.Add((map, GroupPayloads.KeyOf(operation)));
    }

    private Literal.Map WithStoredTimes(string map, Literal.Map operation)
    {
        if (RulesOf(map) is not { HasTimes: true } rules) return operation;
        foreach (string part in (string[])["value", "was"])
        {
            if (operation[part] is Literal.Map properties) operation = operation.With(part, rules.WithStoredTimes(properties));
        }
        return operation;
    }

    // The ids of a text that this transaction has replaced are unknown, because they come from the id of the write.
    private List<Literal.Map> WithTextEdits(string map, string key, Literal.Map operation)
    {
        var rules = RulesOf(map);
        if (rules is not { HasTexts: true } || operation.Text("action") != "update" || ItemsFor(map, key)[key] is not { } item) return [operation];
        var fields = rules.FieldNames.Where(field => rules.IsText(field) && ReferenceEquals(item[field], ItemsBefore(map)[key]?[field]));
        return GroupSpace.Of(now.Space)!.TextIds is { } ids ? SavedTexts.Split(operation, ItemsOf(map), fields, ids) : [operation];
    }

    // A put would revert concurrent edits of other properties, and its retry would bring a removed item back.
    private static Literal.Map AsUpdate(Literal.Map put, Literal.Map item)
    {
        var removals = item.Entries.ToArray().Select(property => KeyValuePair.Create(property.Key, ItemMap.Null));
        var changed = Differences(item, Literal.Map.FromPairs([.. removals, .. ValueOf(put).Entries]));
        return changed.Count <= RecordPayloads.FieldsMax ? GroupPayloads.Update(GroupPayloads.KeyOf(put), changed) : put;
    }

    private void RequireSameItem(string map, string key, Literal.Map operation)
    {
        if (ItemsBefore(map)[key] is not { } item) return;
        if (OwnUnsealedWrites.Of(GroupSpace.Of(now.Space)!).IdentityFor(map, operation, item, now) is not { } identity) return;
        // The removal of a missing item would count, and leave only the addition in the review. Other operations fail by themselves.
        if (operation.Text("action") == "delete") _itemConditions.Add(SpacePayloads.Condition(map, "present", ItemLayout.Field(key, "")));
        Literal[] alternatives = [.. identity.Select(group => Equal(map, key, group)).OfType<Literal>().Take(Alternatives)];
        if (alternatives.Length == 1) _itemConditions.Add(alternatives[0]);
        if (alternatives.Length > 1) _itemConditions.Add(Literal.Map.Of(("anyOf", new Literal.Array(alternatives))));
        _unsealed.Add((map, key));
    }

    // A new item without an order goes to the end, and an existing one keeps its place.
    private Literal.Map WithOrder(string map, Literal.Map operation)
    {
        if (operation.Text("action") is not ("put" or "update") || RulesOf(map) is not { OrderField: { } field } rules) return operation;
        var properties = ValueOf(operation);
        if (properties[field] is { } given && ValueOrNull(given) is not (null or Literal.String { Value: "" }))
        {
            string order = ItemOrders.OrderOf(properties, rules);
            if (LastOrders.TryGetValue(map, out string? known) && string.CompareOrdinal(order, known) > 0) LastOrders[map] = order;
            return operation;
        }
        if (operation.Text("action") == "update") return operation.With("value", properties.Without(field));
        string last = LastOrders.GetValueOrDefault(map) ?? ItemsOf(map).LastOrderIn(field).Order;
        LastOrders[map] = ItemOrders.After(last, GroupPayloads.KeyOf(operation));
        return operation.With("value", properties.With(field, LastOrders[map]));
    }

    private Literal.Map RequireSeenValues(string map, Literal.Map operation)
    {
        if (operation.Text("action") is not ("put" or "update") || operation.Has("was") || RulesOf(map) is not { } rules) return operation;
        string key = GroupPayloads.KeyOf(operation);
        var (written, overwritten) = (ValueOf(operation), rules.Overwritten);
        if (written.Count > 0 && overwritten.Length > 0 && !Names().Any()) return operation;
        bool hasWas = GroupSpace.Of(now.Space)!.OwnAuthor?.Format > 1;
        switch (operation.Text("action"), ItemsFor(map, key)[key])
        {
            case ("put", null) when hasWas: return operation.With("was", Literal.Map.Empty);
            case ("put", null) when rules.Edit is not null && ItemsBefore(map)[key] is null:
                _seenConditions.Add(SpacePayloads.Condition(map, "absent", ItemLayout.Field(key, "")));
                break;
            case ("update", { } item) when hasWas: return operation.With("was", Literal.Map.FromPairs([.. ValuesOf(item)]));
            case ("update", _) when ItemsBefore(map)[key] is { } item && Equal(map, key, ValuesOf(item)) is { } same:
                _seenConditions.Add(same);
                break;
        }
        return operation;

        IEnumerable<string> Names() => written.Entries.ToArray().Select(each => each.Key).Except(overwritten);

        IEnumerable<KeyValuePair<string, Literal>> ValuesOf(Literal.Map item) => Names().Select(name => KeyValuePair.Create(name, item[name] ?? ItemMap.Null));
    }

    /// <summary>Requires the present values of the written counters. Setting one would otherwise erase concurrent additions.</summary>
    public void RequireSameCounters(string map, string key, Literal.Map written, Literal.Map counters)
    {
        if (counters.Count == 0 || ItemsBefore(map)[key] is not { } item) return;
        var seen = counters.Entries.ToArray().Where(each => written.Has(each.Key))
            .Select(each => KeyValuePair.Create(each.Key, item[each.Key] ?? ItemMap.Null));
        if (Equal(map, key, seen) is { } same) _counterConditions.Add(same);
    }

    private void StartMissing(string map, string key, Literal.Map item, Literal.Map amounts, Literal.Map counters)
    {
        foreach (var (name, _) in amounts.Entries)
        {
            if (item.Has(name) || Equal(map, key, [new(name, ItemMap.Null)]) is not { } isMissing) continue;
            var start = GroupPayloads.Update(key, Literal.Map.Of((name, counters[name] ?? 0)));
            Append(map, start);
            if (ItemsBefore(map)[key]?.Has(name) != false) continue;
            _counterConditions.Add(isMissing);
            // A separate start could not be retried with the addition, and could hit another's item.
            if (!_unsealed.Contains((map, key))) Starts.Add(CounterStarts.PayloadOf(map, isMissing, start));
        }
    }

    // The added conditions never make a transaction too large. Those that do not fit are left out.
    private List<(Literal Condition, bool IsSeen)> ConditionsThatFit(Literal.Map plain)
    {
        int bytesLeft = Math.Min(Limits.ConditionBytesMax - SizeOf(plain["require"]!), MemberView.OperationBytesMax - SizeOf(plain));
        List<(Literal Condition, bool IsSeen)> fitting = [];
        HashSet<Literal> lasting = [.. _counterConditions, .. _itemConditions];
        foreach (var condition in _counterConditions.Concat(_itemConditions).Concat(_seenConditions).Distinct())
        {
            int size = SizeOf(condition) + GroupingBytes;
            LacksConditions |= size > bytesLeft;
            if (size > bytesLeft) continue;
            bytesLeft -= size;
            fitting.Add((condition, !lasting.Contains(condition)));
        }
        int places = Limits.TransactionConditionsMax - require.Count;
        if (fitting.Count <= places) return fitting;
        int partsEach = fitting.Any(each => ((Literal.Map)each.Condition).Has("anyOf")) ? 1 + Alternatives : 1;
        int perGroup = (Limits.ConditionPartsMax - 1) / partsEach;

        // A retry renews only the seen values, so those get groups of their own.
        var groups = fitting.GroupBy(each => each.IsSeen, each => each.Condition)
            .SelectMany(kind => kind.Chunk(perGroup), (kind, parts) => ((Literal)Literal.Map.Of(("allOf", new Literal.Array(parts))), kind.Key))
            .ToList();
        LacksConditions |= groups.Count > places;
        return [.. groups.Take(places)];
    }

    // Returns null if a condition can name none of the properties.
    private static Literal.Map? Equal(string map, string key, IEnumerable<KeyValuePair<string, Literal>> properties)
    {
        KeyValuePair<string, Literal>[] fields = [.. properties
            .Where(each => each.Key.Length > 0 && !each.Key.Contains('/', StringComparison.Ordinal))
            .Select(each => KeyValuePair.Create(ItemLayout.Field(key, each.Key), each.Value))
            .Where(each => RecordPayloads.IsName(each.Key))
            .Take(RecordPayloads.FieldsMax)];
        return fields.Length == 0 ? null : SpacePayloads.Condition(map, "equals", Literal.Map.FromPairs(fields));
    }

    private MapRules? RulesOf(string map) => (now.State as GroupSpaceState)?.Rules.Maps.GetValueOrDefault(map);

    private ItemMap ItemsBefore(string map) => GroupSpace.Of(now.Space)?.ItemsOf(map, now) ?? ItemMap.Empty;

    private static Literal.Map ValueOf(Literal.Map operation) => (Literal.Map)operation["value"]!;

    private static Literal? ValueOrNull(Literal value) => value.Equals(ItemMap.Null) || value.Equals(ItemLayout.Absent) ? null : value;

    private static int SizeOf(Literal value) => Math.Max(JsonText.Write(value).Length, CanonicalJson.Write(value).Length);

    private const int GroupingBytes = 32, Alternatives = 4;
}
