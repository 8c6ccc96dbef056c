using System.Linq.Expressions;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

/// <summary>Random queries over random items, as other programs and earlier versions of an app write them, against LINQ over all items.</summary>
public sealed class QueryPropertyTests : TwoNodes
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(1)]
    public Task Random_queries_return_the_same_results_as_LINQ_over_all_items(int seed) => AnswersAsync(seed, rounds: 9);

    [Theory(Timeout = Hang.Test)]
    [InlineData(2)]
    public Task Random_live_queries_match_LINQ_over_all_items_after_each_change(int seed) => LiveAsync(seed, changes: 40);

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [Trait("Category", "Release")]
    public async Task Random_queries_and_live_queries_match_LINQ_for_many_seeds()
    {
        for (int seed = 100; seed < 100 + Edition.Of(60, small: 6); seed++)
        {
            await AnswersAsync(seed, rounds: 30);
            await LiveAsync(seed, changes: 100);
        }
    }

    private async Task AnswersAsync(int seed, int rounds)
    {
        var random = new Random(seed);
        var map = await MapAsync(random, $"answers {seed}");
        // The same few come again, so that their indexes have to be kept up.
        var kept = Enumerable.Range(0, 4).Select(_ => RandomQuery(random, map)).ToList();
        for (int round = 0; round < rounds; round++)
        {
            var all = await AllAsync(map);
            foreach (var (query, linq, text) in kept.Concat(Enumerable.Range(0, round % 3 == 2 ? 40 : 2).Select(_ => RandomQuery(random, map))))
            {
                Same(linq(all), await query.ToListAsync(), $"seed {seed}, round {round}: {text}");
                if (random.Next(5) == 0) Assert.True(linq(all).Count() == await query.CountAsync(), $"seed {seed}, round {round}: count of {text}");
            }
            for (int i = random.Next(8); i > 0; i--) await ChangeAsync(random, map);
        }
    }

    private async Task LiveAsync(int seed, int changes)
    {
        var random = new Random(seed);
        var map = await MapAsync(random, $"live {seed}");
        using var end = new CancellationTokenSource();
        var queries = Enumerable.Range(0, 8).Select(_ => RandomQuery(random, map).Take(5)).ToArray();
        var watches = queries.Select(asked => asked.Query.WatchAsync(end.Token).GetAsyncEnumerator(end.Token)).ToArray();
        // Each watch is always read, so an answer that is told without a reason comes in place of the next one.
        var next = watches.Select(watch => watch.MoveNextAsync().AsTask()).ToArray();
        string?[] shown = new string?[queries.Length];
        for (int change = 0; change < changes; change++)
        {
            var all = await AllAsync(map);
            for (int i = 0; i < queries.Length; i++)
            {
                if (TextOf(queries[i].Linq(all)) == shown[i]) continue;
                Assert.True(await next[i].WaitAsync(Hang.Wait));
                Same(queries[i].Linq(all), watches[i].Current, $"seed {seed}, change {change}: {queries[i].Text}");
                shown[i] = TextOf(watches[i].Current);
                next[i] = watches[i].MoveNextAsync().AsTask();
            }
            if (change < changes - 1) await ChangeAsync(random, map);
        }
        await end.CancelAsync();
        foreach (var waiting in next) await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    private async Task<IReplicatedMap<Thing>> MapAsync(Random random, string name)
    {
        var map = await (_node ??= await StartAsync()).MapAsync<Thing>(name);
        await (await map.RecordAsync()).SetAsync([.. Enumerable.Range(0, Keys - 5).Select(i => ($"k{i}/", RandomItem(random)))]);
        return map;
    }

    private static async Task<List<KeyValuePair<string, Thing>>> AllAsync(IReplicatedMap<Thing> map) =>
        [.. (await map.ToDictionaryAsync()).OrderBy(item => item.Key, StringComparer.Ordinal)];

    private static async Task ChangeAsync(Random random, IReplicatedMap<Thing> map)
    {
        var record = await map.RecordAsync();
        string key = $"k{random.Next(Keys)}";
        var (name, value) = RandomProperty(random);
        await (random.Next(6) switch
        {
            0 => map.RemoveAsync(key),
            1 => record.SetAsync(($"{key}/", RandomItem(random))),
            2 => record.SetAsync(($"{key}/{name}", ItemJson.Absent)),
            _ => (Task)record.SetAsync(($"{key}/{name}", value)),
        });
    }

    private static void Same(IEnumerable<KeyValuePair<string, Thing>> expected, IEnumerable<KeyValuePair<string, Thing>> actual, string what) =>
        Assert.True(TextOf(expected) == TextOf(actual), $"{what}\nexpected\n{TextOf(expected)}\nactual\n{TextOf(actual)}");

    private static string TextOf(IEnumerable<KeyValuePair<string, Thing>> items) => string.Join('\n', items.Select(item => $"{item.Key} {item.Value}"));

    private static Literal RandomItem(Random random) =>
        Literal.Map.FromPairs([.. Enumerable.Range(0, random.Next(16)).Select(_ => RandomProperty(random)).Select(each => KeyValuePair.Create(each.Name, each.Value))]);

    private static (string Name, Literal Value) RandomProperty(Random random)
    {
        var (names, values) = Pick(random, Stored);
        string json = random.Next(60) == 0 ? "[\"of another type\"]" : Pick(random, values);
        return (Pick(random, names.Split(' ')), ItemJson.Read(JsonElement.Parse(json), ""));
    }

    private static Asked RandomQuery(Random random, IReplicatedMap<Thing> map)
    {
        var asked = new Asked(map.Skip(0), all => all, "");
        for (int i = random.Next(3); i > 0; i--) asked = asked.Where(RandomCondition(random));
        for (int i = random.Next(3), first = i; i > 0; i--) asked = Pick(random, Orders)(asked, random.Next(2) == 0, i < first && random.Next(3) > 0);
        if (random.Next(3) == 0) asked = asked.Skip(random.Next(-1, 6));
        if (random.Next(3) > 0) asked = asked.Take(random.Next(-1, 12));
        return random.Next(16) switch
        {
            0 => asked.Where(RandomCondition(random)),
            1 => Pick(random, Orders)(asked, true, false).Take(3),
            2 => asked.Skip(2),
            _ => asked,
        };
    }

    private static Expression<Func<Thing, bool>> RandomCondition(Random random)
    {
        string text = Pick(random, Texts);
        string? owner = random.Next(3) == 0 ? null : text;
        int number = random.Next(-2, 5);
        decimal price = Pick(random, [1.1m, 1.10m, -0.5m, 0m, 10m, 1.0999999999999999999999999999m]);
        double weight = Pick(random, [0, -0.0, 0.1, 0.1f, -1e300, double.NaN, double.PositiveInfinity]);
        var due = new DateTimeOffset(2026, 12, 24, 8, 0, 0, TimeSpan.FromHours(random.Next(-1, 3)));
        var size = (Size)random.Next(4);
        string?[] owners = [owner, Pick(random, Texts), text];
        List<int> numbers = [number, random.Next(5)];
        Size[] sizes = [size, Size.Large];
        var test = Pick(random, Comparisons);
        return Pick<Expression<Func<Thing, bool>>>(random,
        [
            x => x.Owner == owner, x => x.Owner != owner, x => x.Title == text, x => owner == null || x.Owner == owner, x => x.Done, x => !x.Done,
            x => x.Owner != null && x.Owner.StartsWith(text, StringComparison.Ordinal), x => x.Title != null && x.Title.StartsWith('a'),
            x => owners.Contains(x.Owner), x => numbers.Contains(x.Rank), x => sizes.Contains(x.Size), x => !numbers.Contains(x.Rank),
            x => x.Rank > number && x.Rank <= number + 2, x => number < x.Rank, x => x.Due.HasValue, x => x.Due != null && x.Due.Value < due,
            x => x.Place != null && x.Place.City == text, x => x.Place != null && x.Place.Floor >= number, x => x.Rank % 2 == 0, x => x.Done || x.Rank == 1,
            x => x.Label == text, x => x.Trimmed == text, x => x.Id == Guid.Empty, x => x.Done && x.Owner == owner && x.Price < price,
            Compare(x => x.Rank, test, number), Compare(x => (long)x.Rank, test, number), Compare(x => x.Price, test, price), Compare(x => x.Weight, test, weight),
            Compare(x => (double)x.Light, test, weight), Compare(x => x.Due, test, owner is null ? null : due), Compare(x => (int)x.Size, test, (int)size),
            Compare(x => x.At, test, due.UtcDateTime), Compare(x => x.Day, test, new(2026, 12, 24)), Compare(x => x.Takes, test, TimeSpan.FromHours(number)),
            Compare(x => x.Big, test, 9_007_199_254_740_993), Compare(x => (byte)x.Rank + 0, test, 255),
        ]);
    }

    private static Expression<Func<Thing, bool>> Compare<TValue>(Expression<Func<Thing, TValue>> property, ExpressionType test, TValue value) =>
        Expression.Lambda<Func<Thing, bool>>(Expression.MakeBinary(test, property.Body, Expression.Constant(value, typeof(TValue))), property.Parameters);

    private static Func<Asked, bool, bool, Asked> By<TValue>(Expression<Func<Thing, TValue>> value) => (asked, isDescending, isThen) =>
    {
        var valueOf = value.Compile(preferInterpretation: true);
        var comparer = StringComparer.Ordinal as IComparer<TValue>;
        var query = (isThen, isDescending) switch
        {
            (false, false) => asked.Query.OrderBy(value),
            (false, true) => asked.Query.OrderByDescending(value),
            (true, false) => asked.Query.ThenBy(value),
            (true, true) => asked.Query.ThenByDescending(value),
        };
        return new(query, all => Before(all).CreateOrderedEnumerable(item => valueOf(item.Value), comparer, isDescending), $"{asked.Text} by {value} {(isDescending, isThen)}");

        IOrderedEnumerable<KeyValuePair<string, Thing>> Before(IEnumerable<KeyValuePair<string, Thing>> all) =>
            isThen ? (IOrderedEnumerable<KeyValuePair<string, Thing>>)asked.Linq(all) : asked.Linq(all).OrderBy(_ => 0);
    };

    private static TItem Pick<TItem>(Random random, TItem[] items) => items[random.Next(items.Length)];

    private HhsNode? _node;

    private const int Keys = 45;

    private static readonly string[] Texts = ["", "a", "ab", "a\0", "a\"b", "B", "é", "\uffee", "😀"];

    private static readonly ExpressionType[] Comparisons =
    [
        ExpressionType.Equal, ExpressionType.NotEqual, ExpressionType.LessThan, ExpressionType.LessThanOrEqual, ExpressionType.GreaterThan,
        ExpressionType.GreaterThanOrEqual,
    ];

    private static readonly (string Names, string[] Values)[] Stored =
    [
        ("Owner Owner owner", ["null", .. Texts.Select(text => JsonSerializer.Serialize(text))]),
        ("Title Name name Caption TITLE", ["null", .. Texts.Select(text => JsonSerializer.Serialize(text))]),
        ("Label Trimmed", ["null", "\"a\"", "\" a \"", "\"B\""]),
        ("Done done", ["true", "false"]),
        ("Rank Rank rank", ["-1", "0", "1", "2", "\"2\"", "3", "300"]),
        ("Price", ["1.10", "1.1", "-0.5", "-0.50", "-0.75", "0", "-0.0", "1e1", "10.00", "79228162514264337593543950335", "1.0999999999999999999999999999"]),
        ("Weight Light", ["0", "-0.0", "0.1", "\"0.10\"", "-1e30", "\"NaN\"", "\"Infinity\""]),
        ("Due At", ["\"2026-12-24T08:00:00Z\"", "\"2026-12-24T09:00:00+01:00\"", "\"2026-12-24T08:00:00.000+02:00\"", "\"2026-12-24T08:00\"", "\"2026-12-24\""]),
        ("Due Place", ["null"]),
        ("Size", ["\"Small\"", "\"Medium\"", "\"Large\"", "\"large\"", "1", "3"]),
        ("Place place", ["{}", """{"City":"a"}""", """{"city":"B","Floor":3}""", """{"City":null,"Floor":-1,"floor":2}""", """{"Other":{"City":"a"}}"""]),
        ("Day", ["\"2026-12-24\"", "\"2025-01-01\"", "\"2027-01-01\""]),
        ("Takes", ["\"01:00:00\"", "\"-01:00:00\"", "\"1.00:00:00\"", "\"2:00\""]),
        ("Big", ["9007199254740992", "9007199254740993", "9007199254740994", "-9223372036854775808"]),
        ("Id", ["\"ffffffff-0000-0000-0000-000000000000\"", "\"0000000A-8000-0000-0000-000000000001\"", "\"0000000a-0000-0000-0000-000000000002\""]),
    ];

    private static readonly Func<Asked, bool, bool, Asked>[] Orders =
    [
        By(x => x.Owner), By(x => x.Title), By(x => x.Done), By(x => x.Rank), By(x => x.Rank), By(x => x.Price), By(x => x.Weight), By(x => x.Light), By(x => x.Due),
        By(x => x.Due), By(x => x.At), By(x => x.Size), By(x => x.Day), By(x => x.Takes), By(x => x.Big), By(x => x.Id), By(x => x.Label), By(x => x.Trimmed),
        By(x => x.Rank % 3), By(x => x.Version),
    ];

    /// <summary>One query, for the map and for LINQ.</summary>
    private sealed record Asked(MapQuery<Thing> Query, Func<IEnumerable<KeyValuePair<string, Thing>>, IEnumerable<KeyValuePair<string, Thing>>> Linq, string Text)
    {
        public Asked Where(Expression<Func<Thing, bool>> condition)
        {
            var holds = condition.Compile(preferInterpretation: !$"{condition}".Contains("op_Implicit", StringComparison.Ordinal));
            return new(Query.Where(condition), all => Linq(all).Where(item => holds(item.Value)), $"{Text} where {condition}");
        }

        public Asked Skip(int count) => new(Query.Skip(count), all => Linq(all).Skip(count), $"{Text} skip {count}");

        public Asked Take(int count) => new(Query.Take(count), all => Linq(all).Take(count), $"{Text} take {count}");
    }

    private enum Size { Small, Medium, Large }

    private sealed record Place(string? City = "a", int Floor = 1);

    private sealed record Thing(
        string? Owner, [FormerNames("Name", "Caption")] string? Title, bool Done, decimal Price, double Weight, float Light, DateTimeOffset? Due, DateTime At,
        DateOnly Day, TimeSpan Takes, long Big, Guid Id, Place? Place, string? Trimmed, Size Size = Size.Medium, int Rank = 2, [Version] string? Version = null)
    {
        public int Rank { get; init; } = Rank == 300 ? throw new ArgumentException("an item that only the app knows to be unreadable") : Rank;

        public string? Label { get; init; } = Owner;

        public string? Trimmed { get; init; } = Trimmed?.Trim();
    }
}
