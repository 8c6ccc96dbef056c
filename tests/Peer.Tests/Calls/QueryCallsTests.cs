using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>Queries of pages, against a filter and a sort of all items.</summary>
public sealed class QueryCallsTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task Random_queries_return_the_same_items_and_counts_as_filtering_all_items(int seed, bool isPrivate)
    {
        await using var page = await PageMap.MakeAsync(isPrivate);
        var random = new Random(seed);
        for (int i = 0; i < 40; i++) await ChangeAsync(page, random);
        int found = 0;
        for (int i = 0; i < 200; i++)
        {
            if (i % 4 == 0) await ChangeAsync(page, random);
            var (query, search) = RandomQuery(random);
            var expected = search(await AllAsync(page));
            Assert.Equal((query, PageMap.Text(new Literal.Array(expected))), (query, await page.DoAsync("map.find", $"{{'query':{query}}}")));
            Assert.Equal((query, $"{expected.Length}"), (query, await page.DoAsync("map.count", $"{{'query':{query}}}")));
            found += Math.Sign(expected.Length);
        }
        Assert.InRange(found, 60, 190);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_watched_query_emits_exactly_when_its_result_changes(bool isPrivate)
    {
        await using var page = await PageMap.MakeAsync(isPrivate);
        const string Query = "{'as':'query','query':{'where':{'a':{'$ne':null}},'orderBy':{'b':'desc'},'skip':1,'take':3}}";
        await using var answers = page.Listen(Query);
        var random = new Random(3);
        string shown = "";
        for (int i = 0; i < 80; i++, await ChangeAsync(page, random))
        {
            string now = await page.DoAsync("map.find", Query);
            if (now == shown) continue;
            Assert.True(await answers.MoveNextAsync());
            Assert.Equal($"{{'found':{shown = now}}}", PageMap.Text(answers.Current));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Paging_with_after_returns_each_item_once_even_if_the_last_item_was_removed()
    {
        await using var page = await PageMap.MakeAsync();
        var random = new Random(4);
        for (int i = 0; i < 60; i++)
        {
            for (int change = 0; change < 15; change++) await ChangeAsync(page, random);
            string query = RandomQuery(random).Query.Split(",'skip'")[0], after = "null";
            var all = await FindAsync(query);
            foreach (var expected in all.Chunk(3).Append([]))
            {
                Assert.Equal(expected, await FindAsync($"{query},'after':{after},'take':3"));
                if (expected is not [.., Literal.Map last]) break;
                after = PageMap.Text(new Literal.Array(last["key"]!, last["item"]!));
                if (i % 2 == 0) await page.DoAsync("map.remove", $"{{'key':'{last.Text("key")}'}}");
            }
        }

        async Task<Literal[]> FindAsync(string query) => ((Literal.Array)await page.AskAsync("map.find", $"{{'query':{query}}}}}")).Items.ToArray();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_mistyped_query_is_refused_with_the_place_of_the_mistake()
    {
        await using var page = await PageMap.MakeAsync(versionIn: "_rev");
        (string Query, string Why)[] wrong =
        [
            ("{'limit':20}", "'limit' is not part of a query"), ("{'done':false}", "Conditions go into where"),
            ("{'where':'a > 1'}", "'where' is to be an object"), ("{'where':{'a':{'gt':1}}}", "'where.a.gt' is not a comparison"),
            ("{'where':{'c':{'d':1}}}", "'address.city'"), ("{'where':{'a':{}}}", "is an empty object"),
            ("{'where':{'$or':[]}}", "'where.$or' is not known"), ("{'where':{'a':[1,2]}}", "there is $in"),
            ("{'where':{'a':{'$ne':[]}}}", "'where.a.$ne'"), ("{'where':{'a':{'$in':1}}}", "is to be an array"),
            ("{'where':{'a':{'$in':[[]]}}}", "is to be an array"), ("{'where':{'a':{'$lt':null}}}", "'where.a.$lt'"),
            ("{'where':{'a':{'$startsWith':1}}}", "is to be a text"), ("{'where':{'c.':1}}", "is to name a property"),
            ("{'where':{'_rev':'a'}}", "is not stored"), ("{'orderBy':{'a':'DESC'}}", "'asc' or 'desc'"),
            ("{'orderBy':{'a':-1}}", "'asc' or 'desc'"), ("{'orderBy':''}", "is to name a property"),
            ("{'take':-1}", "'take' is to be 0 or more"), ("{'take':'20'}", "'take' is to be a whole number"),
            ("{'skip':0.5}", "'skip' is to be a whole number"), ("{'after':'pen'}", "'after' is to be the key and the item"),
            ($"{{'where':{{{string.Join(',', Enumerable.Range(0, 65).Select(i => $"'p{i}':1"))}}}}}", "64"),
        ];
        foreach (var (query, why) in wrong)
            foreach (string call in (string[])["map.find", "map.count"])
                Assert.Contains(why, await page.RefusalAsync(call, $"{{'query':{query}}}"), StringComparison.Ordinal);
        foreach (string query in (string[])["{'where':{'a':1}}", "{'take':1001}"])
        {
            await using var answers = page.Listen($"{{'as':'query','query':{query}}}");
            var refused = await Assert.ThrowsAsync<HhsException>(answers.MoveNextAsync().AsTask);
            Assert.Contains("'take' is to be at most 1000", refused.Message, StringComparison.Ordinal);
        }
    }

    private static async Task<Literal.Map[]> AllAsync(PageMap page) => [.. ((Literal.Array)await page.AskAsync("map.all")).Items.ToArray().Cast<Literal.Map>()];

    private static Task<string> ChangeAsync(PageMap page, Random random)
    {
        string[] properties = [$"'a':{Any(random)}", $"'b':{Any(random)}", $"'c':{{'d':{Any(random)}}}"];
        string item = $"{{{string.Join(',', properties.Where(_ => random.Next(5) > 0))}}}";
        string call = random.GetItems<string>(["map.put", "map.put", "map.put", "map.update", "map.remove"], 1)[0];
        return page.DoAsync(call, $"{{'key':'{random.Next(25)}','item':{item}}}");
    }

    // A query, and the same as a search of all items. Values are compared by their places in Sorted.
    private static (string Query, Func<Literal.Map[], Literal[]> Search) RandomQuery(Random random)
    {
        var conditions = Fields.Where(_ => random.Next(3) == 0).Select(field => (Field: field, Test: RandomTest(random))).ToArray();
        var orders = Fields.OrderBy(_ => random.Next()).Take(random.Next(3)).Select(field => (Field: field, Sign: random.Next(2) * 2 - 1)).ToArray();
        var (skip, take) = (random.Next(3) == 0 ? random.Next(4) : 0, random.Next(30));
        string where = string.Join(',', conditions.Select(one => $"'{one.Field}':{one.Test.Text}"));
        string orderBy = string.Join(',', orders.Select(one => one.Sign > 0 ? $"'{one.Field}'" : $"{{'{one.Field}':'desc'}}"));
        return ($"{{'where':{{{where}}},'orderBy':[{orderBy}],'skip':{skip},'take':{take}}}", Search);

        Literal[] Search(Literal.Map[] all)
        {
            var found = all.Where(entry => conditions.All(one => one.Test.Holds(PlaceOf(entry, one.Field)))).OrderBy(_ => 0);
            foreach (var (field, sign) in orders) found = found.ThenBy(entry => sign * PlaceOf(entry, field));
            return [.. found.ThenBy(entry => entry.Text("key"), StringComparer.Ordinal).Skip(skip).Take(take)];
        }
    }

    private static (string Text, Func<int, bool> Holds) RandomTest(Random random)
    {
        int any = random.Next(Sorted.Length), bound = random.Next(1, Sorted.Length);
        bool IsOfKind(int place) => KindOf(place) == KindOf(bound);
        return random.Next(9) switch
        {
            0 => (Sorted[any], place => place == any),
            1 => ($"{{'$ne':{Sorted[any]}}}", place => place != any),
            2 => ($"{{'$gt':{Sorted[bound]}}}", place => IsOfKind(place) && place > bound),
            3 => ($"{{'$gte':{Sorted[bound]}}}", place => IsOfKind(place) && place >= bound),
            4 => ($"{{'$lt':{Sorted[bound]}}}", place => IsOfKind(place) && place < bound),
            5 => ($"{{'$lte':{Sorted[bound]},'$ne':{Sorted[any]}}}", place => IsOfKind(place) && place <= bound && place != any),
            6 => ($"{{'$in':[{Sorted[any]},{Sorted[bound]}]}}", place => place == any || place == bound),
            7 => ("{'$gte':0,'$lt':10}", place => Sorted[place] is "0" or "1.1" or "2"),
            _ => ("{'$startsWith':'a'}", place => Sorted[place].StartsWith("'a", StringComparison.Ordinal)),
        };
    }

    private static int PlaceOf(Literal.Map entry, string field)
    {
        var value = field.Split('.').Aggregate(entry["item"], (outer, name) => (outer as Literal.Map)?[name]);
        return Array.IndexOf(Sorted, PageMap.Text(value ?? ItemJson.Null));
    }

    private static int KindOf(int place) => Sorted[place][0] switch { 'n' => 0, 'f' or 't' => 1, '\'' => 3, _ => 2 };

    private static string Any(Random random) => Sorted[random.Next(Sorted.Length)];

    private static readonly string[] Fields = ["a", "b", "c.d"];
    private static readonly string[] Sorted = ["null", "false", "true", "-1", "0", "1.1", "2", "10", "''", "'110'", "'B'", "'a'", "'ab'", "'😀'", "'ｚ'"];
}
