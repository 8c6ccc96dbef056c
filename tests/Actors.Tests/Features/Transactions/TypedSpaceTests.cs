using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests.Mesh;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Spaces;

/// <summary>Spaces as classes of their members.</summary>
public sealed partial class TypedSpaceTests : IAsyncDisposable
{
    private readonly MeshNet _net = new();
    private readonly SecretKey _anns = MeshNet.NewKey();

    public ValueTask DisposeAsync() => _net.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task Parallel_calls_create_each_collection_of_a_transaction_space_once_and_run_each_transaction_callback_once()
    {
        var node = await _net.StartAsync("ann");
        var all = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => node.SpaceAsync<Shop>("shop")));
        int built = 0;
        await Task.WhenAll(all.Select(shops => shops.TransactAsync((shop, tx) =>
        {
            Interlocked.Increment(ref built);
            tx.Increment(shop.Stock, "pen").Increment(shop.Stock, "ink", 2);
        })));
        Assert.Equal(["Articles", "Sales", "Stock/ink", "Stock/pen", "Wishes"], (await NamesAsync(all[0])).Order(StringComparer.Ordinal));
        Assert.Equal(new Dictionary<string, long> { ["ink"] = 16, ["pen"] = 8 }, await all[0].ReadAsync(shop => shop.Stock));
        Assert.Equal(8, built);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refused_transaction_adds_no_counter()
    {
        var shops = await (await _net.StartAsync("ann")).SpaceAsync<Shop>("shop");
        await Refused<TransactionRefusedException>("condition 0 does not hold: Stock/pen atLeast 1; seen: 0", Sell(shops, "Cy"));
        await Refused<TransactionRefusedException>("condition 1 does not hold: Articles present", shops.TransactAsync((shop, tx) =>
            tx.Require(shop.Stock.AtMost("pen", 0), shop.Articles.Has("pen")).Increment(shop.Stock, "pen")));
        await Refused<TransactionRefusedException>("(Stock/pen atLeast 1 or Stock/ink atLeast 1)", shops.TransactAsync((shop, tx) =>
            tx.Require(Requirement.AnyOf(shop.Stock.AtLeast("pen", 1), shop.Stock.AtLeast("ink", 1))).Increment(shop.Stock, "pen")));
        await Refused<HhsException>("does nothing", shops.TransactAsync((shop, tx) => tx.Require(shop.Stock.AtLeast("pen", 0))));
        foreach (string key in (string[])["", new('k', 59), "\ud83d"])
            await Refused<HhsException>("cannot be a key of Stock: a key has 1 to 58", shops.TransactAsync((shop, tx) => tx.Increment(shop.Stock, key)));
        Assert.Empty(await shops.ReadAsync(shop => shop.Stock));
        Assert.Equal(0, await shops.ReadAsync((shop, now) => now.ValueOf(shop.Stock, "pen")));

        string longest = new('k', 58);
        await shops.TransactAsync((shop, tx) =>
            tx.Require(Requirement.AnyOf(shop.Stock.AtLeast(longest, 1), shop.Stock.AtMost(longest, 0))).Decrement(shop.Stock, longest));
        Assert.Equal(-1, await shops.ReadAsync((shop, now) => now.ValueOf(shop.Stock, longest)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Typed_transaction_collections_work_through_the_untyped_handle_and_the_first_object_with_a_name_wins()
    {
        var shops = await (await _net.StartAsync("ann")).SpaceAsync<Shop>("shop", ShopJson.Default);
        var (shop, space) = (await shops.MembersAsync(), await shops.SpaceAsync());
        await space.TransactAsync(tx => tx.Increment(shop.Stock, "pen", 2).Put(shop.Articles, "pen", new("Pen", 1m)));
        await space.AddCounterAsync("Stock/pen", 100);
        await space.AddTextAsync("Articles");
        await space.AddTextAsync("Stock/ink");
        await space.TransactAsync(tx => tx.Increment(shop.Stock, "pen"));
        Assert.Equal(3, (await space.ReadAsync()).ValueOf(shop.Stock, "pen"));
        Assert.Equal(new Dictionary<string, long> { ["pen"] = 3 }, await shops.ReadAsync(now => now.Stock));
        Assert.Equal("Pen", (await shops.ReadAsync(now => now.Articles))["pen"].Name);
        await Refused<HhsException>("'Stock/ink' is a text", shops.TransactAsync((now, tx) => tx.Increment(now.Stock, "ink")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_space_defined_by_a_class_creates_objects_of_each_type_and_refuses_a_name_that_has_another_type()
    {
        var node = await _net.StartAsync("ann");
        var plain = await node.SpaceAsync<Plain>("plain");
        await plain.TransactAsync((all, tx) => tx.Increment(all.Count).Add(all.Seen, "a").Insert(all.List, 0, "a").Append(all.Sales, "a")
            .Set(all.Seats, 12, "a").Set(all.Motto, "a").Remove(all.Tags, "a").Insert(all.Text, 0, "a"));
        await node.MapAsync<Sale>("sales");
        await node.MapAsync<Sale>("diary", isPrivate: true);
        await Refused<HhsException>("not a space", node.SpaceAsync<Shop>("sales"));
        await Refused<HhsException>("not a space", node.SpaceAsync<Shop>("diary"));
        await Refused<HhsException>("'Sales' is a log, not a RecordMember", node.SpaceAsync<Changed>("plain"));
        Assert.DoesNotContain("Other", await NamesAsync(plain));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_Counter_property_in_a_transactional_map_is_refused_before_anything_is_created()
    {
        const string Reason = "Product.Stock is a [Counter], which a map of a space cannot have: take CountersMember";
        var node = await _net.StartAsync("ann");
        await Refused<HhsException>(Reason, node.SpaceAsync<Counted>("shop"));
        Assert.Null(await node.Objects.IdOfAsync("shop"));
        var space = await node.Objects.CreateAsync<SpaceHandle>();
        await Refused<HhsException>(Reason, space.AddMapAsync<Product>("products"));
        Assert.Empty(await space.MembersAsync());
        await space.AddRecordAsync("products");
        await Refused<HhsException>(Reason, space.MapAsync<Product>("products"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_can_require_a_whole_item_together_with_a_counter_that_does_not_exist_yet()
    {
        var shops = await (await _net.StartAsync("ann")).SpaceAsync<Shop>("shop");
        await shops.TransactAsync((shop, tx) => tx.Put(shop.Articles, "pen", new("Pen", 1.10m)));
        await Refused<TransactionRefusedException>("does not hold", RestockAsync(new("Pen", 2m)));
        Assert.Empty(await shops.ReadAsync(shop => shop.Stock));
        Assert.True((await RestockAsync(new("Pen", 1.1m))).IsLive);

        Task<TransactionOutcome> RestockAsync(Article form) => shops.TransactAsync((shop, tx) =>
            tx.Require(Requirement.AllOf(shop.Articles.Is("pen", form), shop.Stock.AtMost("pen", 0))).Increment(shop.Stock, "pen"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_joined_transaction_space_reports_missing_collections_by_name_until_its_creator_adds_them()
    {
        var (ann, bob, _, _) = await PairAsync();
        var next = await bob.SpaceAsync<NextShop>("shop");
        await using var watcher = next.WatchReviewAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator();
        var first = watcher.MoveNextAsync();
        var refused = await Refused<HhsException>("lacks 'Returns', 'Motto' here", next.MembersAsync());
        Assert.Equal(RejectCode.Declined, refused.Why.Code);
        await ann.SpaceAsync<NextShop>("shop");
        Assert.True(await first);
        await next.TransactAsync((shop, tx) => tx.Append(shop.Returns, new("pen", "Cy")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_review_of_a_losing_transaction_lists_all_of_its_writes()
    {
        var (ann, bob, anns, bobs) = await PairAsync();
        await using var watcher = bobs.WatchReviewAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator();
        Assert.Empty(await NextAsync(watcher));
        ann.Peers.Block(bob.KeyId);
        await MeshNet.PeerCount(ann, 0);
        await anns.TransactAsync((shop, tx) => tx.Decrement(shop.Stock, "pen", 3));
        await bobs.TransactAsync((shop, tx) => tx.Require(shop.Stock.AtLeast("pen", 1)).Decrement(shop.Stock, "pen"), OnConflict.Void);
        var sale = await bobs.TransactAsync((shop, tx) => tx.Require(shop.Stock.AtLeast("pen", 2)).Decrement(shop.Stock, "pen").Decrement(shop.Stock, "pen")
            .Append(shop.Sales, new("pen", "Di")).Insert(shop.Wishes, 0, "ink").Put(shop.Articles, "pen", new("Pen", 2m)));
        ann.Peers.Unblock(bob.KeyId);

        var lost = Assert.Single(await NextAsync(watcher));
        Assert.Equal((sale.Entry, true, "Stock/pen atLeast 2 does not hold; seen: 0"), (lost.Entry, lost.IsOwn, lost.Reason));
        Assert.Equal([new("pen", "Di")], lost.ItemsOf(shop => shop.Sales));
        Assert.Equal(["ink"], lost.ItemsOf(shop => shop.Wishes));
        Assert.Equal(new Dictionary<string, Article> { ["pen"] = new("Pen", 2m) }, lost.ItemsOf(shop => shop.Articles));
        Assert.Equal(new Dictionary<string, long> { ["pen"] = -2 }, lost.AmountsOf(shop => shop.Stock));
        Assert.Contains("does not hold", JsonSerializer.Serialize(lost), StringComparison.Ordinal);
        Assert.Empty(await bobs.ReviewAsync(skip: 1));
        await lost.DismissAsync();
        Assert.Empty(await NextAsync(watcher));
        await Refused<TransactionRefusedException>("resolved already", lost.RetryAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_creator_that_lost_its_store_rejoins_its_transaction_space_without_duplicating_the_collections()
    {
        var (ann, _, _, bobs) = await PairAsync();
        string invitation = await bobs.InviteAsync();
        var again = await (await _net.StartAsync("again", new() { Identity = _anns })).SpaceAsync<Shop>("shop");
        await ann.DisposeAsync();
        await again.JoinAsync(invitation);
        await (await again.SpaceAsync()).WhenHereAsync();
        await again.MembersAsync();
        await SpacePair.Converge(await again.SpaceAsync(), await bobs.SpaceAsync());
        Assert.Equal(["Articles", "Sales", "Wishes", "Stock/pen"], await NamesAsync(again));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_transaction_space_allows_1000_counters_and_still_has_room_for_collections_of_a_later_app_version()
    {
        var node = await _net.StartAsync("ann");
        var shops = await node.SpaceAsync<Shop>("shop");
        await shops.TransactAsync((shop, tx) => Enumerable.Range(0, 998).Aggregate(tx, (all, key) => all.Increment(shop.Stock, $"{key}")));
        await Refused<HhsException>("no room for 'Stock/c'", shops.TransactAsync((shop, tx) =>
            tx.Increment(shop.Stock, "a").Increment(shop.Stock, "b").Increment(shop.Stock, "c")));
        Task[] racing = [.. Enumerable.Range(0, 8).Select(key => shops.TransactAsync((shop, tx) => tx.Increment(shop.Stock, $"late {key}")))];
        await Refused<HhsException>("at most 1000 counters", Task.WhenAll(racing));
        Assert.Equal(2, racing.Count(call => call.IsCompletedSuccessfully));
        Assert.Equal(1000, (await (await node.SpaceAsync<NextShop>("shop")).ReadAsync(shop => shop.Stock)).Count);
    }

    private async Task<(HhsNode Ann, HhsNode Bob, IReplicatedSpace<Shop> Anns, IReplicatedSpace<Shop> Bobs)> PairAsync()
    {
        var ann = await _net.StartAsync("ann", new() { Identity = _anns }, alsoListen: "ws://127.0.0.1:0");
        var bob = await _net.StartAsync("bob", alsoListen: "ws://127.0.0.1:0");
        var (anns, bobs) = (await ann.SpaceAsync<Shop>("shop"), await bob.SpaceAsync<Shop>("shop"));
        await anns.TransactAsync((shop, tx) => tx.Put(shop.Articles, "pen", new("Pen", 1m)).Increment(shop.Stock, "pen", 3));
        await bobs.JoinAsync(await anns.InviteAsync());
        var joined = await bobs.SpaceAsync();
        await joined.WhenHereAsync();
        await SpacePair.Converge(await anns.SpaceAsync(), joined);
        return (ann, bob, anns, bobs);
    }

    private static Task<TransactionOutcome> Sell(IReplicatedSpace<Shop> shops, string buyer) =>
        shops.TransactAsync((shop, tx) => tx.Require(shop.Stock.AtLeast("pen", 1)).Decrement(shop.Stock, "pen").Append(shop.Sales, new("pen", buyer)));

    private static async Task<IEnumerable<string>> NamesAsync<T>(IReplicatedSpace<T> space) where T : class =>
        (await (await space.SpaceAsync()).MembersAsync()).Select(member => member.Name);

    private static async Task<T> NextAsync<T>(IAsyncEnumerator<T> told) => await told.MoveNextAsync() ? told.Current : throw new EndOfStreamException();

    private static async Task<T> Refused<T>(string reason, Task call) where T : HhsException
    {
        var refused = await Assert.ThrowsAsync<T>(() => call);
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
        return refused;
    }

    private sealed record Article(string Name, decimal Price);

    private sealed record Sale(string Key, string Buyer);

    private sealed record Shop(MapMember<Article> Articles, CountersMember Stock, LogMember<Sale> Sales, ListMember<string> Wishes);

    private sealed record NextShop(CountersMember Stock, LogMember<Sale> Sales, LogMember<Sale> Returns, RegisterMember Motto);

    private sealed record Product(string Name, [Counter] int Stock);

    private sealed record Counted(MapMember<Product> Products);

    private sealed record Changed(TextMember Other, MapMember<Sale> Sales);

    private sealed record Plain(
        CounterMember Count, GrowSetMember Seen, ListMember List, LogMember Sales, RecordMember Seats, RegisterMember Motto, SetMember Tags, TextMember Text);

    [JsonSerializable(typeof(Article)), JsonSerializable(typeof(Sale)), JsonSerializable(typeof(string))]
    private sealed partial class ShopJson : JsonSerializerContext;
}
