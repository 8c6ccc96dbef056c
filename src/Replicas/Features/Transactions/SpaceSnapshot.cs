using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Register;
using Hhs.Replicas;

namespace Hhs.Actors.Spaces;

/// <summary>An immutable snapshot of members of a space at one version. It shows each transaction either completely or not at all.</summary>
/// <remarks>
/// Methods throw <see cref="HhsException"/> for a member that is not in the snapshot, or whose data type does not expose its contents as a value.
/// </remarks>
[JsonConverter(typeof(SpaceSnapshotConverter))]
public sealed class SpaceSnapshot
{
    // A field would travel with the snapshot in a cluster.
    private static readonly ConditionalWeakTable<SpaceSnapshot, IObjectHost?> Hosts = [];
    private readonly Dictionary<ContentHash, object?> _values;

    internal SpaceSnapshot(IReadOnlyList<SpaceMember> members, Dictionary<ContentHash, object?> values, Position version, int openCount) =>
        (Members, _values, Version, OpenCount) = (members, values, version, openCount);

    /// <summary>The members in the snapshot.</summary>
    public IReadOnlyList<SpaceMember> Members { get; }

    /// <summary>The version of the snapshot. Use it to read other data at the same version.</summary>
    public Position Version { get; }

    /// <summary>The number of transactions that are waiting to be retried or dismissed.</summary>
    public int OpenCount { get; }

    /// <summary>The host that warns if a typed read leaves an item out.</summary>
    internal IObjectHost? Host
    {
        get => Hosts.TryGetValue(this, out var host) ? host : null;
        set => Hosts.AddOrUpdate(this, value);
    }

    /// <summary>Returns the exact total of a counter.</summary>
    public BigInteger ValueOf(CounterMember counter) => Get<BigInteger>(counter);

    /// <summary>Returns the value of a register, or null if it has none.</summary>
    public Literal? ValueOf(RegisterMember register) => Get<RegisterView>(register).Value;

    /// <summary>Returns the value of a record's field, or null if it has none.</summary>
    public Literal? ValueOf(RecordMember record, FieldName field) =>
        Get<object>(record) is RecordState state ? state.Value(field.Text) : FieldsOf(record).FirstOrDefault(each => each.Name == field.Text)?.Value;

    /// <summary>Returns the non-empty fields of a record in ordinal order, each with the values of its concurrent writes.</summary>
    public IReadOnlyList<RecordField> FieldsOf(RecordMember record) => Get<IReadOnlyList<RecordField>>(record);

    /// <summary>Returns whether a set contains the element.</summary>
    public bool Has(SetMember set, Literal element) =>
        _values.GetValueOrDefault(set.Id) is SetState state ? state.Has(element) : ElementsOf(set).Contains(element);

    /// <summary>Returns the elements of a set, in ordinal order of their hashes.</summary>
    public IReadOnlyList<Literal> ElementsOf(SetMember set) => Get<IReadOnlyList<Literal>>(set);

    /// <summary>Returns whether a grow-only set contains the element.</summary>
    public bool Has(GrowSetMember set, Literal element) => Get<object>(set) is GrowSetState state ? state.Has(element) : ElementsOf(set).Contains(element);

    /// <summary>Returns the elements of a grow-only set, in ordinal order of their hashes.</summary>
    public IReadOnlyList<Literal> ElementsOf(GrowSetMember set) => Get<IReadOnlyList<Literal>>(set);

    /// <summary>Returns the records of a log.</summary>
    public IReadOnlyList<LogRecord> RecordsOf(LogMember log) => Get<IReadOnlyList<LogRecord>>(log);

    /// <summary>Returns the items of a list.</summary>
    public IReadOnlyList<Literal> ItemsOf(ListMember list) => Get<IReadOnlyList<Literal>>(list);

    /// <summary>Returns the contents of a text.</summary>
    public string TextOf(TextMember text) => Get<string>(text);

    /// <summary>
    /// Returns the contents of a member of any type as a JSON value.
    /// For example, a counter gives its total as a string, and a record gives a map of its fields.
    /// Returns null if the member has no value, or its type provides none.
    /// </summary>
    public Literal? ValueOf(SpaceMember member) => PlainOf(member) switch
    {
        BigInteger sum => sum.ToString(CultureInfo.InvariantCulture),
        RegisterView register => register.Value,
        IReadOnlyList<RecordField> fields =>
            Literal.Map.FromPairs([.. fields.Where(field => field.Value is not null).Select(field => KeyValuePair.Create(field.Name, field.Value!))]),
        IReadOnlyList<LogRecord> records => new Literal.Array([.. records.Select(record => record.Value)]),
        IReadOnlyList<Literal> items => new Literal.Array([.. items]),
        string text => text,
        var own => own as Literal,
    };

    internal static SpaceSnapshot Of(Settlement settled, IReadOnlyList<SpaceMember> members, Position version)
    {
        SpaceMember[] existing = [.. members.Where(member => settled.Member(member.Id) is not null).Distinct()];
        var values = existing.ToDictionary(member => member.Id, member => ValueFrom(settled.Member(member.Id)!));
        return new(existing, values, version, new SpaceReview(settled).Count);
    }

    /// <summary>Creates a snapshot that copies a member's contents only when they are read, so its cost does not depend on their size.</summary>
    internal static SpaceSnapshot Deferred(IReadOnlyList<SpaceMember> members, Func<ContentHash, MemberState> stateOf, Position version, int openCount) =>
        new(members, members.ToDictionary(member => member.Id, member => DeferredValueFrom(stateOf(member.Id))), version, openCount);

    /// <summary>Returns the items of a map in a group. Returns null for another space, and for a snapshot from another node.</summary>
    internal ItemMap? GroupItemsOf(RecordMember map) => _values.GetValueOrDefault(map.Id) as ItemMap;

    /// <summary>Returns the non-empty fields of one item of a map.</summary>
    internal IReadOnlyList<RecordField> FieldsOf(RecordMember map, string key)
    {
        if (Get<object>(map) is ItemMap items) return items[key] is { } item ? [.. FieldsOfItem(key, item)] : [];
        if (Get<object>(map) is not RecordState state) return [.. FieldsOf(map).Where(field => ItemLayout.ParseField(field.Name).Key == key)];
        var names = state.PropertiesOf(key).Prepend("").Select(property => ItemLayout.Field(key, property));
        return [.. names.Where(name => state.Value(name) is not null).Select(name => new RecordField(name, state.Candidates(name)))];
    }

    /// <summary>Returns a member's contents as plain data that can be sent to another node; null for a type that has no plain value.</summary>
    internal object? PlainOf(SpaceMember member) => _values.GetValueOrDefault(member.Id) switch
    {
        Lazy<object?> deferred => deferred.Value,
        SetState set => set.Elements().ToArray(),
        GrowSetState set => set.Elements().ToArray(),
        RecordState record => record.FieldsWithValues().Select(field => new RecordField(field.Key, field.Value)).ToArray(),
        ItemMap map => map.Items.SelectMany(item => FieldsOfItem(item.Key, item.Value)).ToArray(),
        var plain => plain,
    };

    // Shows an item of a group as the fields that it would have in any other space.
    private static IEnumerable<RecordField> FieldsOfItem(string key, Literal.Map item) =>
        item.Entries.ToArray().Prepend(new("", true)).Select(each => new RecordField(ItemLayout.Field(key, each.Key), [new(default, null, each.Value)]));

    private T Get<T>(SpaceMember member)
    {
        if (_values.GetValueOrDefault(member.Id) is T own) return own;
        if (PlainOf(member) is T plain) return plain;
        string why = _values.ContainsKey(member.Id) ? $"member '{member.Name}' has no value of that type" : $"member '{member.Name}' is not in the snapshot";
        throw new HhsException(new(RejectCode.InvalidOperation, why));
    }

    // Returns what the snapshot stores for a member. Most states are immutable, so the snapshot can share them.
    // A ReplayedState may be used only by the space's actor, so its value is copied instead.
    private static object? ValueFrom(MemberState state) => state switch
    {
        ReplayedState { IsLog: true, IsSequential: true } log => new Lazy<object?>(() => RecordsOf(log)),
        ReplayedState replayed => ValueFrom(replayed.Object, replayed.Version),
        RegisterState register => register.View,
        CounterState counter => counter.Total,
        SetState set => set.Elements().ToArray(),
        _ => state,
    };

    private static object? DeferredValueFrom(MemberState state) => state switch
    {
        ReplayedState { IsLog: false, IsSequential: true } replayed => new Lazy<object?>(() =>
        {
            var member = replayed.ReplaySeparately();
            return ValueFrom(member, member.Scope.Log.FrontierVersion);
        }),
        SetState => state,
        _ => ValueFrom(state),
    };

    private static object? ValueFrom(ReplicatedObject member, DagVersion at)
    {
        if (member is ReplicatedLog log) return log.View(at).All().ToArray();
        return member.Description?.Value?.Invoke(member, at) switch
        {
            Literal.Array items => items.Items.ToArray(),
            Literal.String text => text.Value,
            var other => other,
        };
    }

    private static IReadOnlyList<LogRecord> RecordsOf(ReplayedState log) =>
        log.Operations().Select(append => new LogRecord(append.Id, append.Author, append.Payload["value"]!)).ToArray();
}
