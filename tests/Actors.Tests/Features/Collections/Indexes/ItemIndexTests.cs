using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections.Indexes;

/// <summary>Indexes, and queries without a type, as web pages ask them.</summary>
public sealed class ItemIndexTests : TwoNodes
{
    [Fact(Timeout = Hang.Test)]
    public async Task Untyped_queries_treat_missing_as_null_match_names_by_case_and_compare_only_values_of_one_JSON_type()
    {
        var record = await (await (await StartAsync()).MapAsync<string>("things")).RecordAsync();
        string[] items =
        [
            """{"V":1}""", """{"v":null}""", "7", """{"a":{"v":1},"b":",\"v\":"}""", """{"v":false}""", """{"v":true}""", """{"v":-1.5}""",
            """{"a":{"v":9},"v":2}""", """{"v":10}""", """{"v":"10"}""", """{"v":"2\n"}""", """{"v":[1]}""",
        ];
        await record.SetAsync([.. items.Select((json, i) => ($"{(char)('a' + i)}/", ItemJson.Read(JsonElement.Parse(json), "")))]);
        var v = new ItemField(["v"]);
        Assert.Equal("abcdefghijkl", await KeysAsync(new([], [new(v)])));
        Assert.Equal("kjihgfeab", await KeysAsync(new([], [new(v, IsDescending: true)], Skip: 1, Take: 9)));
        Assert.Equal("abcd", await WhereAsync(v, ItemTest.Equal, ItemJson.Null));
        Assert.Equal("abcdefgijkl", await WhereAsync(v, ItemTest.NotEqual, 2));
        Assert.Equal("gh", await WhereAsync(v, ItemTest.Less, 10));
        Assert.Equal("k", await WhereAsync(v, ItemTest.Greater, "10"));
        Assert.Equal("", await WhereAsync(v, ItemTest.AtLeast, ItemJson.Null));
        Assert.Equal("fil", await WhereAsync(v, ItemTest.In, 10, true, 10, new Literal.Array(1)));
        Assert.Equal("", await WhereAsync(v, ItemTest.In));
        Assert.Equal("j", await WhereAsync(v, ItemTest.StartsWith, "1"));
        Assert.Equal("", await WhereAsync(v, ItemTest.StartsWith, 10));
        Assert.Equal("dh", await WhereAsync(new(["a", "v"]), ItemTest.AtLeast, 1));
        Assert.Equal(2, await record.Object.AskAsync<int>(new QueryMessages.Count(new([ItemCondition.Of(v, ItemTest.AtMost, 2)], []))));

        var last = new QueryMessages.Find(new([ItemCondition.Of(v, ItemTest.Less, 100)], [new(v, IsDescending: true)], Take: 1));
        await using var answers = LiveQuery.ResultsAsync(record.Object, last, TestContext.Current.CancellationToken).GetAsyncEnumerator();
        Assert.True(await answers.MoveNextAsync());
        Assert.Equal("i", Assert.Single(answers.Current).Key);
        await record.SetAsync(("i/v", 100));
        Assert.True(await answers.MoveNextAsync());
        Assert.Equal("h", Assert.Single(answers.Current).Key);

        Task<string> WhereAsync(ItemField field, ItemTest test, params Literal[] values) => KeysAsync(new([ItemCondition.Of(field, test, values)], []));

        async Task<string> KeysAsync(ItemQuery query) =>
            string.Concat((await record.Object.AskAsync<FoundItems>(new QueryMessages.Find(query))).Items.Select(item => item.Key));
    }

    [Theory]
    [InlineData("Who mends BICYCLES?", "bicycles", true)]
    [InlineData("aaab", "AAB", true)]
    [InlineData("Ο δρόμος", "ΔΡΌΜΟΣ", true)]
    [InlineData("😀 自転車", "転車", true)]
    [InlineData("Say \"yes\"\nnow 😀", "y \"YES\"\nnow 😀", true)]
    [InlineData("A text that is longer than the bits of a mask", "text that is longer than the bits of a", true)]
    [InlineData("Who mends bicycles?", "bicycled", false)]
    [InlineData("Велосипед", "велик", false)]
    public void A_search_skips_only_items_that_lack_its_text(string text, string searched, bool isKept)
    {
        var sieve = TextSieve.For([ItemCondition.Of(new(["text"]), ItemTest.ContainsIgnoringCase, searched)])!;

        Assert.Equal(isKept, sieve.MayBeIn(JsonText.Write(Literal.Map.Of(("text", text)))));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_map_keeps_at_most_eight_indexes_and_drops_outdated_ones_after_many_changes()
    {
        var map = await (await StartAsync()).MapAsync<int>("numbers");
        var handle = (await map.RecordAsync()).Object;
        await map.PutAsync("first", 1);
        ItemCondition a = ItemCondition.Of(new(["a"]), ItemTest.Equal, 1), b = ItemCondition.Of(new(["b"]), ItemTest.Equal, 1);
        Assert.Equal(1, await IndexesAfterAsync(new([a, b], [])));
        Assert.Equal(1, await IndexesAfterAsync(new([b, a], [], Take: 3)));
        for (int i = 2; i <= 10; i++) Assert.Equal(Math.Min(i, 8), await IndexesAfterAsync(new([], [new(new([$"p{i}"]))])));
        await map.PutAsync(Enumerable.Range(0, 500).Select(i => KeyValuePair.Create($"{i}", i)));
        Assert.Equal(1, await IndexesAfterAsync(new([], [])));

        async Task<int> IndexesAfterAsync(ItemQuery query)
        {
            await handle.AskAsync<int>(new QueryMessages.Count(query));
            return await handle.AskAsync<int>(new IndexCount());
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_large_map_sorts_a_few_items_that_an_index_finds_without_a_further_index()
    {
        var record = await (await (await StartAsync()).MapAsync<string>("posts")).RecordAsync();
        var posts = Enumerable.Range(0, 1_100).Select(at => ($"{at}/", (Literal)Literal.Map.Of(("at", at), ("to", at < 3 ? "few" : "many"))));
        foreach (var batch in posts.Chunk(64)) await record.SetAsync(batch);
        Assert.Equal(("1099 1098 1097", 1), await FindAsync("many", isDescending: true));

        await record.SetAsync(("1/to", "many"), ("7/to", "few"));

        Assert.Equal(("0 2 7", 1), await FindAsync("few", isDescending: false));
        Assert.Equal(("1 3 4", 2), await FindAsync("many", isDescending: false));

        async Task<(string Keys, int Indexes)> FindAsync(string to, bool isDescending)
        {
            var query = new ItemQuery([ItemCondition.Of(new(["to"]), ItemTest.Equal, to)], [new(new(["at"]), isDescending)], Take: 3);
            var found = await record.Object.AskAsync<FoundItems>(new QueryMessages.Find(query));
            return (string.Join(' ', found.Items.Select(item => item.Key)), await record.Object.AskAsync<int>(new IndexCount()));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_live_query_is_not_notified_of_changes_to_items_that_do_not_match_its_conditions()
    {
        var record = await (await (await StartAsync()).MapAsync<string>("todos")).RecordAsync();
        await record.SetAsync(("1/", Literal.Map.Of(("owner", "ann"))), ("2/", Literal.Map.Of(("owner", "bob"))));
        var query = new ItemQuery([ItemCondition.Of(new(["owner"]), ItemTest.Equal, "ann")], []);
        await using var told = record.Object.ChangesAsync<bool>(new IsConcerned(query), Position.Empty).GetAsyncEnumerator();
        await told.MoveNextAsync();
        await record.Object.AskAsync<int>(new QueryMessages.Count(query));
        foreach (var (field, value, concerns) in new[] { ("2/text", "x", false), ("1/text", "x", true), ("1/owner", "bob", true), ("2/owner", "ann", true) })
        {
            await record.SetAsync((field, value));
            await told.MoveNextAsync();
            Assert.Equal(concerns, told.Current);
            await record.Object.AskAsync<int>(new QueryMessages.Count(query));
        }
    }

    [Fact]
    public void Index_keys_sort_in_the_same_order_as_the_values_that_they_encode()
    {
        object[][] ascending =
        [
            ["", "\0", "B", "a", "a\0", "ab", "é", "\ud7ff", "😀", "\udbff\udfff", "\ue000", "\uffee"],
            [decimal.MinValue, long.MinValue, -256, -1.5m, -1, -1e-28m, 0, 1e-28m, 0.9m, 1, 1.09m, 1.10m, 255, 256, ulong.MaxValue, decimal.MaxValue],
            [double.NegativeInfinity, -2.0, -double.Epsilon, 0.0, double.Epsilon, 0.1, 0.1f, double.PositiveInfinity],
            [TimeSpan.MinValue, TimeSpan.FromTicks(-1), TimeSpan.Zero, TimeSpan.MaxValue],
        ];
        foreach (var (less, greater) in ascending.SelectMany(values => values.Zip(values.Skip(1))))
            Assert.True(TypedValues.OperandOf(less, new()).AsSpan().SequenceCompareTo(TypedValues.OperandOf(greater, new())) < 0, $"{less} < {greater}");
    }

    [Fact]
    public void Rows_are_sorted_by_all_their_bytes_and_then_by_key()
    {
        var random = new Random(1);
        List<IndexRow> rows = [.. Enumerable.Range(0, 1_001).Select(key => new IndexRow(random.GetItems<byte>([0, 0, 0, 0, 255], key % 20), $"{key}", []))];
        var expected = rows.Order(Comparer<IndexRow>.Create(IndexRow.Compare)).ToList();

        RowSorter.Sort(rows);

        Assert.Equal(expected, rows);
    }

    [Fact]
    public void Index_rows_stay_sorted_while_their_blocks_split_and_become_empty()
    {
        var random = new Random(1);
        var expected = new SortedSet<IndexRow>(Comparer<IndexRow>.Create(IndexRow.Compare));
        var rows = new SortedRows([]);
        for (int round = 0; round < 6; round++)
        {
            for (int i = 0; i < 1_500; i++)
            {
                var row = new IndexRow([(byte)random.Next(8), (byte)random.Next(256)], $"{round} {i}", []);
                expected.Add(row);
                rows.Add(row);
            }
            foreach (var row in expected.Where(row => row.Sort[0] % 3 == round % 3).ToList())
            {
                expected.Remove(row);
                rows.Remove(row);
            }
            var actual = new List<IndexRow>();
            for (long place = rows.Seek([2], isPast: false), end = rows.Seek([7], isPast: true); place < end; place = rows.Next(place)) actual.Add(rows[place]);
            Assert.Equal(expected.Where(row => row.Sort[0] >= 2), actual);
        }
    }

    private sealed record IndexCount : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) => MapItems.Latest((ReplicatedRecord)target).Indexes.Count;
    }

    private sealed record IsConcerned(ItemQuery Query) : IObjectDelta
    {
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) =>
            before.Tips.SequenceEqual(after.Tips) ? null : new QueryMessages.Concerns(Query).Between(target, before, after) is not null;
    }
}
