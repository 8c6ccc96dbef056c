using System.Globalization;
using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Patches;

/// <summary>What an object shows, in terms that all types share. Every element and value is used once, so sets say what has come and gone.</summary>
/// <param name="Elements">Of texts, lists and sets; the keys of a typed list.</param>
/// <param name="Values">By field; of items, their JSON by key.</param>
internal sealed record Shown(IReadOnlyList<string> Elements, IReadOnlyDictionary<string, Literal> Values)
{
    public bool HasTwice => Elements.Distinct().Count() < Elements.Count;

    public Literal? this[string name] => Values.GetValueOrDefault(name);

    public override string ToString() =>
        $"{string.Join(' ', Elements)} | {string.Join(' ', Values.Select(each => $"{each.Key}={each.Value}").Order(StringComparer.Ordinal))}";
}

/// <summary>One object of a history, root or nested: how people edit it, what it shows, and what an undo has to make of that.</summary>
/// <param name="kind">One of <see cref="Kinds"/>.</param>
/// <param name="path">The ids on the way to it.</param>
/// <param name="random">Chooses edits.</param>
/// <param name="moves">Whether people move items.</param>
internal sealed class OraclePart(string kind, ContentHash[] path, Random random, bool moves)
{
    public static readonly string[] Kinds = ["text", "list", "set", "register", "counter", "record", "map", "items"];

    private int _used;

    public string Kind => kind;

    /// <summary>Whether all elements ever stand in one order.</summary>
    public bool HasOneOrder => kind == "text" || (kind == "list" && !moves);

    public static Literal.Map Create(string kind) => kind switch
    {
        "text" => TextPayloads.Create(kind),
        "list" => SequencePayloads.Create(kind),
        "set" => SetPayloads.Create(new() { Seed = kind, InitialElements = ["first"] }, forOriginals: false),
        "register" => RegisterPayloads.Create(kind, "first"),
        "counter" => CounterPayloads.Create(kind, 7),
        "record" => RecordPayloads.Create(kind, Literal.Map.Of(("f0", "first"))),
        _ => RecordPayloads.Create(kind),
    };

    public IObjectCommand Within(IObjectCommand command) => path.Reverse().Aggregate(command, (inner, id) => new ObjectMessages.Update(id, inner));

    public Shown Read(Device device)
    {
        if (kind is "map" or "items")
        {
            var items = Ask<IReadOnlyList<StoredItem>>(device, kind == "map" ? new MapMessages.Get() : new ListMessages.Get());
            return new(kind == "map" ? [] : [.. items.Select(item => item.Key)], items.ToDictionary(item => item.Key, item => (Literal)item.Properties));
        }
        var values = new Dictionary<string, Literal>();
        switch (kind, Ask<PlainValue>(device, new ObjectMessages.GetValue()).Value)
        {
            case ("text", Literal.String text): return new([.. text.Value.EnumerateRunes().Select(rune => rune.ToString())], values);
            case (_, Literal.Array array): return new([.. array.Items.ToArray().Select(item => ((Literal.String)item).Value)], values);
            case (_, Literal.Map fields): return new([], fields.Entries.ToArray().ToDictionary());
            case (_, { } value): values.Add("", value); break;
        }
        return new([], values);
    }

    public IReadOnlyList<IObjectCommand> Edit(Device device)
    {
        var shown = Read(device);
        IEnumerable<IObjectCommand> commands = kind switch
        {
            "text" => EditText(device, shown.Elements),
            "list" => EditList(device, shown.Elements.Count),
            "set" when shown.Elements.Count > 0 && OneIn(2) => [SetMessages.RemoveAny(Any(shown.Elements))],
            "set" => [new SetMessages.Add(New())],
            "register" => [OneIn(5) ? new RegisterMessages.Clear() : new RegisterMessages.Set(New())],
            "counter" => [new CounterMessages.Increment(random.Next(1, 100) * (OneIn(2) ? 1 : -1))],
            "record" => [OneIn(4) ? new RecordMessages.Remove($"f{random.Next(4)}") : new RecordMessages.Set(($"f{random.Next(4)}", New()))],
            _ => EditItems(device, [.. shown.Values.Keys.Order(StringComparer.Ordinal)]),
        };
        return [.. commands.Select(Within)];
    }

    /// <summary>What is shown after the undo of a step, but for the order.</summary>
    public Shown Undone(Shown before, Shown after, Shown now)
    {
        var values = new Dictionary<string, Literal>();
        foreach (string name in before.Values.Keys.Union(after.Values.Keys).Union(now.Values.Keys))
        {
            if (Undone(before[name], after[name], now[name]) is { } value) values.Add(name, value);
        }
        var elements = now.Elements.Except(after.Elements.Except(before.Elements)).Union(before.Elements.Except(after.Elements));
        return new([.. kind == "items" ? values.Keys : elements], values);
    }

    private Literal? Undone(Literal? before, Literal? after, Literal? now)
    {
        if (kind == "counter") return (Number(now) + Number(before) - Number(after)).ToString(CultureInfo.InvariantCulture);
        if ((before, after, now) is not (Literal.Map was, Literal.Map written, Literal.Map shown)) return Equals(now, after) ? before : now;
        var names = new[] { was, written, shown }.SelectMany(item => item.Entries.ToArray()).Select(property => property.Key).Distinct();
        var properties = names.Select(name => KeyValuePair.Create(name, Undone(was[name], written[name], shown[name])!));
        return Literal.Map.FromPairs([.. properties.Where(each => each.Value is not null)]);

        static long Number(Literal? total) => long.Parse(((Literal.String)total!).Value, CultureInfo.InvariantCulture);
    }

    private IEnumerable<IObjectCommand> EditText(Device device, IReadOnlyList<string> characters)
    {
        int from = random.Next(characters.Count + 1), count = Math.Min(random.Next(1, 6), characters.Count - from), index = Units(0, from);
        if (count > 0 && random.Next(5) < 2) return Deletes(device, new TextMessages.PlanDelete(index, Units(from, count)));
        var typed = Enumerable.Range(0, random.Next(1, 5)).Select(_ => char.ConvertFromUtf32((OneIn(5) ? 0x20000 : 0x4E00) + _used++));
        return [new TextMessages.Insert(index, string.Concat(typed))];

        int Units(int first, int length) => characters.Skip(first).Take(length).Sum(character => character.Length);
    }

    private IEnumerable<IObjectCommand> EditList(Device device, int length)
    {
        int from = random.Next(length + 1);
        if (from < length && moves && OneIn(3)) return [new SequenceMessages.Move(from, random.Next(length + 1))];
        if (from < length && OneIn(3)) return Deletes(device, new SequenceMessages.PlanDelete(from, Math.Min(random.Next(1, 4), length - from)));
        return [new SequenceMessages.Insert(from, [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => (Literal)New())])];
    }

    private IEnumerable<IObjectCommand> EditItems(Device device, string[] keys)
    {
        bool isList = kind == "items";
        if (keys.Length == 0 || OneIn(3))
        {
            string added = isList || OneIn(2) ? New() : $"k{random.Next(3)}";   // in maps, keys come again
            return isList ? [new ListMessages.Insert(random.Next(keys.Length + 1), [added]), .. Put(added, true)] : Put(added, true);
        }
        string key = Any(keys);
        if (isList && moves && OneIn(3)) return [new ListMessages.Move(key, random.Next(keys.Length))];
        if (!OneIn(3)) return Put(key, OneIn(3));
        return isList ? [new MapMessages.Remove(key), new ListMessages.Forget(key)] : [new MapMessages.Remove(key)];

        IEnumerable<IObjectCommand> Put(string of, bool isWhole)
        {
            var item = new StoredItem(of, true, Literal.Map.Of(($"p{random.Next(2)}", New()), ($"q{random.Next(2)}", New())));
            return [new MapMessages.Put(Ask<IReadOnlyList<StoredItem>>(device, new MapMessages.New([item], isWhole)))];
        }
    }

    private IEnumerable<IObjectCommand> Deletes(Device device, IObjectQuery plan) =>
        Ask<IReadOnlyList<Literal.Map>>(device, plan).Select(payload => new ObjectMessages.Operation(payload));

    private T Ask<T>(Device device, IObjectQuery query) =>
        device.Ask<T>(path.Reverse().Aggregate(query, (inner, id) => new ObjectMessages.AskNested(id, inner)));

    private string New() => $"v{_used++}";

    private string Any(IReadOnlyList<string> all) => all[random.Next(all.Count)];

    private bool OneIn(int n) => random.Next(n) == 0;
}
