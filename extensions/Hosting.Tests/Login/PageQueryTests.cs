using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model.Json;
using Hhs.Peer;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using static Hhs.Hosting.Tests.Login.RandomOrders;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The calls behind a page's queries, against the same queries in C#.</summary>
public sealed class PageQueryTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(1), InlineData(2), InlineData(3)]
    public async Task Random_page_queries_find_the_same_items_as_CSharp_also_in_a_family_and_after_an_offline_restart(int seed)
    {
        await using var server = await StartAsync(hhs => hhs.AddMaps<Order>("orders").Keep(() => (string[])["a"]));
        var (random, store) = (new RandomOrders(seed), new MemoryJournal());
        var orders = server.Services.GetRequiredService<IReplicatedMaps<Order>>()["a"];
        for (int i = 0; i < 30; i++) await orders.PutAsync($"server {i}", random.NextOrder());
        Literal.Map map;
        await using (var page = await VisitAsync(server, store))
        {
            map = await OpenAsync(page.Peer, "orders/a");
            await CallAsync(page.Peer, "family.open", Family, "{}");
            for (int i = 0; i < 30; i++) await CallAsync(page.Peer, "map.put", map, $$"""{"key":"page {{i}}","item":{{random.NextJson()}}}""");
            await Eventually.Holds(async () => (await orders.ToDictionaryAsync()).Count == 60, "the server can read all items");
            await CompareAsync(page.Peer, "map.find", map);
        }

        await using var offline = new LoopPeer(store, _ => throw new IOException("no network"), createLogin: PeerLogin.Create);
        await CompareAsync(offline, "map.find", map);
        await CompareAsync(offline, "family.find", Family);

        async Task CompareAsync(LoopPeer peer, string call, Literal.Map target)
        {
            int withResults = 0;
            for (int i = 0; i < 150; i++)
            {
                var (query, keys) = await random.NextQueryAsync(orders);
                Assert.Equal((query, string.Join(',', keys)), (query, KeysOf(await CallAsync(peer, call, target, $$"""{"query":{{query}}}"""))));
                withResults += Math.Sign(keys.Length);
            }
            Assert.InRange(withResults, 100, 150);
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("query"), InlineData("familyQuery")]
    public async Task A_live_query_in_a_page_is_reordered_when_the_item_schema_arrives_from_the_server(string listener)
    {
        await using var server = await StartAsync(hhs => hhs.AddMaps<Order>("orders").Keep(() => (string[])["a"]));
        await using var page = await VisitAsync(server, new MemoryJournal(), message => message is LoginMessage.Schema ? null : message);
        var map = await OpenAsync(page.Peer, "orders/a");
        await PutAsync(page.Peer, map, "{'price':'3'}", "{'price':100}");
        var arguments = With(listener == "query" ? map : Family, "{'query':{'orderBy':'price','take':5}}").With("as", listener);
        await using var results = PageChanges.WatchAsync(page.Peer, arguments, Cancel).GetAsyncEnumerator(Cancel);
        await NextAsync("1,0");

        page.Incoming = message => message;
        await page.LeaveAsync();
        await page.ComeBackAsync(server);
        await NextAsync("0,1");
        await CallAsync(page.Peer, "map.put", map, "{'key':'new','item':{'price':'10.0'}}");
        await NextAsync("0,new,1");

        async Task NextAsync(string keys)
        {
            Assert.True(await results.MoveNextAsync());
            Assert.Equal(keys, KeysOf(((Literal.Map)results.Current)["found"]!));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Date_prefixes_and_text_searches_in_a_page_query_compare_the_stored_strings()
    {
        await using var server = await StartAsync(hhs => hhs.AddMaps<Order>("orders"));
        await using var page = await VisitAsync(server, new MemoryJournal());
        var map = await OpenAsync(page.Peer, "orders/a");
        await PutAsync(page.Peer, map, "{'day':'2027-01-01','stage':'Done','start':'10:15:00'}", "{'day':'2028-01-01'}", "{'day':'soon'}");

        Assert.Equal("0", await FindAsync(page.Peer, map, "{'where':{'day':{'$gt':'2027','$lt':'2028'}}}"));
        Assert.Equal("0", await FindAsync(page.Peer, map, "{'where':{'start':{'$gte':'10'}}}"));
        Assert.Equal("1", await FindAsync(page.Peer, map, "{'where':{'day':{'$startsWith':'2028-01'}}}"));
        Assert.Equal("0", await FindAsync(page.Peer, map, "{'where':{'stage':{'$contains':'do'}}}"));
        Assert.Equal("2", await FindAsync(page.Peer, map, "{'where':{'day':'soon'}}"));
        Assert.Equal("1,2", await FindAsync(page.Peer, map, "{'orderBy':'day','after':['0',{'day':'2027-01-01T00:00:00.000Z'}]}"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_query_schema_covers_dictionaries_recursive_and_derived_classes_but_not_converters_or_varying_defaults()
    {
        await using var server = await StartAsync(hhs => hhs.AddMap<Part>("orders/a"));
        await using var page = await VisitAsync(server, new MemoryJournal());
        var map = await OpenAsync(page.Peer, "orders/a");
        await PutAsync(page.Peer, map,
            "{'Prices':{'eur':100},'Parent':{'Parent':{'Prices':{'eur':100}}},'Shape':{'$type':'circle','Radius':100},'Code':'10','Size':'l'}",
            "{'Prices':{'eur':'2.50'},'Parent':{'Parent':{'Prices':{'eur':'2.50'}}},'Shape':{'$type':'circle','Radius':'2.50'},'Code':'9','Size':'s'}");

        foreach (string path in (string[])["Prices.eur", "Parent.Parent.Prices.eur", "Shape.Radius", "Size"])
            Assert.Equal((path, "1,0"), (path, await FindAsync(page.Peer, map, $"{{'orderBy':'{path}'}}")));
        Assert.Equal("0,1", await FindAsync(page.Peer, map, "{'orderBy':'Code'}"));
        Assert.Equal("0,1", await FindAsync(page.Peer, map, "{'where':{'Added':null,'Id':null,'Label':null}}"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_item_schema_is_sent_to_a_page_once_for_all_collections_under_one_prefix_and_only_with_access()
    {
        await using var server = await StartAsync(hhs => hhs.AddMaps<Order>("orders").AddMaps<Part>("parts"));
        server.Rights[("ann", "orders/b")] = Access.Read;
        await using var page = await VisitAsync(server, new MemoryJournal());
        await Assert.ThrowsAsync<HhsException>(() => OpenAsync(page.Peer, "parts/a"));
        await OpenAsync(page.Peer, "orders/a");
        await OpenAsync(page.Peer, "orders/b");
        Assert.Equal("orders/", Assert.Single(page.Heard.OfType<LoginMessage.Schema>()).Name);
    }

    [Fact]
    public void A_property_that_exceeds_the_size_limit_is_left_out_of_the_item_schema_for_page_queries() =>
        Assert.Equal("""[{"Price":{"default":0,"kind":"number"}}]""", ItemSchemaWriter.Write<Leaflet>(() => null));

    [Fact(Timeout = Hang.Test)]
    public async Task Without_a_server_compareAs_sets_how_a_page_query_orders_each_property()
    {
        await using var peer = new LoopPeer(new MemoryJournal(), _ => throw new IOException("no network"));
        var plain = Literal.Map.Of(("id", ((Literal.Map)await CallAsync(peer, "peer.create", Literal.Map.Empty, "{'type':'record'}"))["id"]!));
        var map = With(plain, "{'compareAs':{'a.price':'number','due':'dateTime','took':'time','stage':['Open','Done'],'id':'guid'}}");
        await PutAsync(peer, map,
            "{'a':{'price':100},'due':'2027-03-02T00:00:00.1Z','took':'1.00:00:00','stage':'Done','id':'B0000000-0000-0000-0000-000000000000'}",
            "{'a':{'price':'3'},'due':'2027-03-02T00:00:00Z','took':'23:00:00','stage':'Open','id':'a0000000-0000-0000-0000-000000000000'}");

        foreach (string path in (string[])["a.price", "due", "took", "stage", "id"])
        {
            string query = $"{{'orderBy':'{path}'}}";
            Assert.Equal((path, "1,0", "0,1"), (path, await FindAsync(peer, map, query), await FindAsync(peer, plain, query)));
        }
        var refused = await Assert.ThrowsAsync<HhsException>(() => FindAsync(peer, With(plain, "{'compareAs':{'price':'decimal'}}"), "{}"));
        Assert.Contains("'compareAs.price' is to be 'number'", refused.Message, StringComparison.Ordinal);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("{'where':{'price':{'$lt':20}},'orderBy':'price'}", "4,1,2")]
    [InlineData("{'where':{'price':{'$gte':'2.50','$lt':1000}},'orderBy':'price'}", "1,2,0")]
    [InlineData("{'where':{'price':2.5}}", "1")]
    [InlineData("{'where':{'price':{'$in':[2.5,'10115']}},'orderBy':'price'}", "1,6")]
    [InlineData("{'where':{'price':{'$startsWith':'2.'}}}", "1")]
    [InlineData("{'orderBy':'price'}", "8,4,1,2,0,5,3,7,6")]
    [InlineData("{'orderBy':'price','after':['1',{'price':'2.50'}],'take':2}", "2,0")]
    public async Task Without_a_server_a_page_query_takes_the_string_of_a_decimal_or_long_for_a_number_and_a_postcode_for_a_text(string query, string keys)
    {
        await using var peer = new LoopPeer(new MemoryJournal(), _ => throw new IOException("no network"));
        var map = Literal.Map.Of(("id", ((Literal.Map)await CallAsync(peer, "peer.create", Literal.Map.Empty, "{'type':'record'}"))["id"]!));
        string[] prices = ["100", "'2.50'", "3", "'9007199254740993'", "'-0.10'", "9007199254740992", "'10115'", "'01067'", "null"];
        await PutAsync(peer, map, [.. prices.Select(price => $"{{'price':{price}}}")]);

        Assert.Equal(keys, await FindAsync(peer, map, query));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static Task<TeamServer> StartAsync(Action<HhsBuilder> collections) =>
        new TeamServer { Collections = collections, Rights = { [("ann", "orders/a")] = Access.Write } }.StartAsync();

    private static Task<UserDevice> VisitAsync(TeamServer server, IJournal store, Func<LoginMessage, LoginMessage?>? incoming = null) =>
        UserDevice.LogInAsync(server, "ann", store, configure: page =>
        {
            page.Peer.Login.Schemas.AreWanted = true;
            page.Incoming = incoming ?? page.Incoming;
        });

    private static async Task<Literal.Map> OpenAsync(LoopPeer peer, string name) =>
        Literal.Map.Of(("id", $"{(await peer.Login.OpenAsync(name, Cancel)).Id}"), ("isOfServer", true));

    private static async Task PutAsync(LoopPeer peer, Literal.Map map, params string[] items)
    {
        foreach (var (key, item) in items.Index()) await CallAsync(peer, "map.put", map, $"{{'key':'{key}','item':{item}}}");
    }

    private static async Task<string> FindAsync(LoopPeer peer, Literal.Map map, string query) =>
        KeysOf(await CallAsync(peer, "map.find", map, $"{{'query':{query}}}"));

    private static Task<Literal> CallAsync(LoopPeer peer, string call, Literal.Map target, string json) =>
        CallTable.InvokeAsync(peer, call, With(target, json));

    // Both ' and " quote a string.
    private static Literal.Map With(Literal.Map target, string json)
    {
        var arguments = CallText.ParseArguments(json.Replace("null", "{'null':true}", StringComparison.Ordinal).Replace('\'', '"'));
        return Literal.Map.FromPairs([.. target.Entries, .. arguments.Entries]);
    }

    private static string KeysOf(Literal found) => string.Join(',', ((Literal.Array)found).Items.ToArray().Select(item => ((Literal.Map)item).Text("key")));

    private static readonly Literal.Map Family = Literal.Map.Of(("family", "orders"));

    private enum Size { [JsonStringEnumMemberName("s")] Small, [JsonStringEnumMemberName("l")] Large }

    [JsonDerivedType(typeof(Circle), "circle")]
    private abstract record Shape;

    private sealed record Circle(decimal Radius) : Shape;

    private sealed record Part(
        Dictionary<string, decimal>? Prices, Part? Parent, Shape? Shape, Size Size, [property: JsonConverter(typeof(HexConverter))] int Code)
    {
        public DateTime Added { get; init; } = DateTime.Today;

        public Guid Id { get; init; } = Guid.NewGuid();

        public string Label { get; init; } = $"{Size}";
    }

    private sealed record Leaflet(decimal Price)
    {
        public string Text { get; init; } = new('a', LoginMessage.Schema.JsonBytesMax);
    }

    private sealed class HexConverter : JsonConverter<int>
    {
        public override int Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => Convert.ToInt32(reader.GetString(), 16);

        public override void Write(Utf8JsonWriter writer, int value, JsonSerializerOptions options) => writer.WriteStringValue($"{value:x}");
    }
}
