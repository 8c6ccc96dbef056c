using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Sql.Tests.Typed;

/// <summary>Typed tables whose object's name goes to another object.</summary>
public sealed class MovedNameTests(Databases databases) : IClassFixture<Databases>, IAsyncLifetime
{
    private const string All = "select key, stock from products order by key";
    private HhsNode _node = null!;
    private IReplicatedMap<Product> _old = null!, _next = null!;

    private sealed record Product([Counter] int Stock);

    private sealed record Shop(MapMember<Article> Articles);

    private sealed record Article(int Price);

    public async ValueTask InitializeAsync()
    {
        _node = await HhsNode.StartAsync(new());
        (_old, _next) = (await _node.MapAsync<Product>("old"), await _node.MapAsync<Product>("next"));
        await _old.PutAsync([new("pen", new(10)), new("ink", new(1))]);
        await _next.PutAsync("pen", new(50));
        await MoveAsync("products", "old");
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("sqlite"), InlineData("postgres")]
    public async Task When_a_name_moves_to_another_map_the_SQL_table_follows_keeps_pending_inserts_and_refuses_pending_updates(string kind)
    {
        var database = databases.New(kind);
        await using var tables = NodeTables.Open(_node, database.Target);   // not begun, so the edits wait
        await tables.AddByNameAsync(TableChoice.Typed<Product>("products"), isWritable: true, default);
        await tables.WhenCurrentAsync();
        await MoveAsync("products", "next");
        database.Ask("update products set stock = stock - 1 where key = 'pen'; insert into products (key, stock) values ('tea', 3); "
            + "update products set stock = 4 where key = 'tea'");
        await tables.SyncAsync(default);
        await tables.WhenCurrentAsync();
        Assert.Equal(["pen 50", "tea 4"], database.Ask(All));
        Assert.Equal(["pen update"], database.Ask("select key, what from hhs_refused"));
        Assert.Equal([1, 10], (await _old.ToDictionaryAsync()).Values.Select(product => product.Stock).Order());

        await _node.Objects.DropAsync((await _next.RecordAsync()).Id);
        await (await _node.MapAsync<Product>("products")).PutAsync("pad", new(7));
        await tables.TransactAsync(sql => sql.Execute("update products set stock = stock + 1"));
        Assert.Equal(["pad 8"], database.Ask(All));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_name_moves_to_another_map_pending_SQL_edits_go_to_the_old_map_and_another_store_cannot_take_over_the_table()
    {
        var database = databases.New("sqlite");
        await (await OpenAsync(_node, database)).DisposeAsync();
        database.Ask("update products set stock = stock - 1");
        await MoveAsync("products", "next");
        await (await OpenAsync(_node, database)).DisposeAsync();
        Assert.Equal(new(9), await _old.GetAsync("pen"));
        Assert.Equal(["pen 50"], database.Ask(All));

        await using var other = await HhsNode.StartAsync(new());
        await other.MapAsync<Product>("products");
        Assert.Contains("shows another object", (await Assert.ThrowsAsync<HhsException>(() => OpenAsync(other, database))).Message, StringComparison.Ordinal);
        Assert.Equal(["pen 50"], database.Ask(All));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_table_that_cannot_be_refilled_after_its_name_moved_to_another_map_is_retried_until_the_obstacle_is_removed()
    {
        var database = databases.New("sqlite");
        await using var tables = await OpenAsync(_node, database);
        database.Ask("create trigger keep before delete on products begin select raise(abort, 'ink stays'); end");
        await MoveAsync("products", "next");
        Assert.Contains("ink stays", (await Assert.ThrowsAsync<HhsException>(() => tables.WhenCurrentAsync())).Message, StringComparison.Ordinal);
        var waits = await Assert.ThrowsAsync<HhsException>(() => tables.TransactAsync(sql => sql.Execute("update products set stock = 9 where key = 'pen'")));
        Assert.Equal(RejectCode.TimedOut, waits.Why.Code);
        database.Ask("drop trigger keep");
        await tables.WhenCurrentAsync();
        Assert.Equal(["pen 50"], database.Ask(All));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Opening_SQL_tables_does_not_wait_for_a_joined_map_and_inserted_rows_are_applied_when_the_map_arrives()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var (database, anns) = (databases.New("sqlite"), await ann.MapAsync<Product>("products"));
        await anns.PutAsync("pad", new(7));
        await (await OpenAsync(_node, database)).DisposeAsync();
        new LocalNames(_node.Journal).Assign("products", (await anns.RecordAsync()).Id);
        await using var tables = await OpenAsync(_node, database);
        database.Ask("insert into products (key, stock) values ('tea', 3)");
        await tables.SyncAsync(default);
        await (await _node.JoinAsync(await anns.InviteAsync())).WhenSyncedAsync();
        await tables.WhenCurrentAsync();
        Assert.Equal(["pad 7", "tea 3"], database.Ask(All));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_SQL_table_of_an_object_in_a_transaction_space_follows_when_the_name_moves_to_another_space()
    {
        var (database, one, other) = (databases.New("sqlite"), await _node.SpaceAsync<Shop>("one"), await _node.SpaceAsync<Shop>("other"));
        await one.TransactAsync((shop, tx) => tx.Put(shop.Articles, "pen", new(1)));
        await other.TransactAsync((shop, tx) => tx.Put(shop.Articles, "ink", new(2)));
        await MoveAsync("shop", "one");
        await using var tables = await _node.TablesAsync(database.Target, [TableChoice.Typed<Article>("shop_articles")], takeEdits: true);
        await MoveAsync("shop", "other");
        await tables.TransactAsync(sql => sql.Execute("update shop_articles set price = price + 1"));
        Assert.Equal(["ink 3"], database.Ask("select key, price from shop_articles"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_typed_SQL_table_does_not_follow_its_name_to_a_private_object_without_consent()
    {
        var database = databases.New("sqlite");
        await _node.MapAsync<Article>("articles");
        await (await _node.MapAsync<Article>("secrets", isPrivate: true)).PutAsync("pen", new(1));
        await using var tables = await _node.TablesAsync(database.Target, [TableChoice.Typed<Article>("articles")]);
        await MoveAsync("articles", "secrets");
        Assert.Contains("is private", (await Assert.ThrowsAsync<HhsException>(() => tables.WhenCurrentAsync())).Message, StringComparison.Ordinal);
        Assert.Empty(database.Ask("select key from articles"));
    }

    private static Task<ObjectTables> OpenAsync(HhsNode node, Database database) =>
        node.TablesAsync(database.Target, [TableChoice.Typed<Product>("products")], takeEdits: true);

    // As 'hhs name' does, or the move of a private object.
    private async Task MoveAsync(string name, string to) => new LocalNames(_node.Journal).Assign(name, (await _node.Objects.IdOfAsync(to))!.Value);
}
