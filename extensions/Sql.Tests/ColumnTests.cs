using Dapper;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Microsoft.EntityFrameworkCore;

namespace Hhs.Sql.Tests;

/// <summary>Kinds of columns: what queries and tables show, and what they take from other programs.</summary>
public sealed class ColumnTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-columns-").FullName;
    private HhsNode _node = null!;

    private sealed record Money(decimal Amount, string Currency);

    private sealed record Good(decimal Price, Money Total);

    private sealed record App(string Version, string Born, Money Edition);

    private sealed record Setting(string Key, string Value);

    private sealed record Todo(string Text);

    private sealed record NextTodo(string Text, bool Done, int Hours);

    private enum Kind { Normal, Urgent }

    private sealed record Order(int Count, Kind Kind, Guid Number, DateTimeOffset At, DateTime Due, DateOnly Best, TimeSpan Takes, decimal Price, bool Paid);

    private string File => Path.Combine(_folder, "shop.db");

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new());

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Versions_dates_and_keys_that_look_like_prices_stay_text_in_SQL_tables_and_queries()
    {
        var apps = await _node.MapAsync<App>("apps");
        await apps.PutAsync([new("1.10", new("1.10.0", "24.12.2020", new(1.10m, "1.10"))), new("2.50", new("10.2.0.0", "01.10", new(2m, "1.2")))]);
        const string Sql = "select key, version, born, edition from apps order by key";
        string[] shown = ["""1.10 1.10.0 24.12.2020 {"Amount":1.10,"Currency":"1.10"}""", """2.50 10.2.0.0 01.10 {"Amount":2,"Currency":"1.2"}"""];
        Assert.Equal(shown, await AskAsync(Sql));
        await using var tables = await _node.TablesAsync(File, ["apps"]);
        Assert.Equal(shown, TextRows.Read(File, Sql));
        Assert.All(await tables.CheckAsync(repair: false, default), table => Assert.Equal(0, table.Rows));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task In_SQL_decimals_compare_as_numbers_including_repeating_fractions_and_nested_values()
    {
        var goods = await _node.MapAsync<Good>("goods");
        await goods.PutAsync("ink", Of(7.25m));
        await using var tables = await _node.TablesAsync(File, ["goods"]);   // before there is any that is stored as a text
        await goods.PutAsync([new("pen", Of(1.10m)), new("pad", Of(20.00m)), new("clip", Of(1m / 3m))]);
        await tables.WhenCurrentAsync();
        foreach (string price in (string[])["price", "json_extract(total, '$.Amount')"])
        {
            string sql = $"select key from goods where {price} < 10 order by {price}";
            Assert.Equal(["clip", "pen", "ink"], await AskAsync(sql));
            Assert.Equal(["clip", "pen", "ink"], TextRows.Read(File, sql));
        }
        Assert.Equal(["clip", "pen"], (await goods.QueryAsync($"price < 5 and json_extract(total, '$.Amount') < 5 order by key")).Keys);
        Assert.Equal(["clip"], (await goods.QueryAsync($"price = {1m / 3m}")).Keys);
        Assert.Equal(["pen"], (await goods.QueryAsync($"total = {new Money(1.10m, "EUR")}")).Keys);
        Assert.Equal(["pen"], (await goods.QueryAsync($"json_extract(total, '$.Amount') in (select value from json_each({(decimal[])[1.10m]}))")).Keys);

        static Good Of(decimal price) => new(price, new(price, "EUR"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Rebuilding_a_SQL_table_updates_the_column_types_from_the_current_values()
    {
        var versions = await _node.MapAsync<Setting>("versions");
        await versions.PutAsync("a", new("shop", "1.10"));
        await using var tables = await _node.TablesAsync(File, ["versions"], takeEdits: true);
        await versions.PutAsync("b", new("blog", "2.0-beta"));
        await tables.RebuildAsync(default);
        await tables.TransactAsync(db => db.Execute("insert into versions (key, key_, value) values ('c', 'wiki', '3.0-rc')"));
        Assert.Equal(["shop 1.10", "blog 2.0-beta", "wiki 3.0-rc"], TextRows.Read(File, "select key_, value from versions order by key"));
        Assert.Equal(["b"], (await versions.QueryAsync($"key_ = {"blog"}")).Keys);
        Assert.Equal(["wiki"], await AskAsync("select key_ from versions where key = 'c'"));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Values_written_by_EF_Core_and_Dapper_reach_the_app_and_invalid_values_are_refused()
    {
        var noon = new DateTime(2026, 1, 2, 12, 0, 0, DateTimeKind.Utc);
        var first = new Order(5, Kind.Normal, Guid.NewGuid(), noon, noon, new(2026, 12, 31), TimeSpan.FromMinutes(5), 1.10m, Paid: false);
        var next = new Order(6, Kind.Urgent, Guid.NewGuid(), new(2026, 1, 3, 8, 0, 0, TimeSpan.FromHours(2)), noon.AddDays(1.5), new(2027, 1, 1),
            TimeSpan.FromHours(26), 1m / 3m, true);
        var orders = await _node.MapAsync<Order>("orders");
        await orders.PutAsync([new("dapper", first), new("ef", first)]);
        await using var tables = await _node.TablesAsync(File, [TableChoice.Of<Order>("orders")], takeEdits: true);
        await using (var shop = new Shop(File))
        {
            shop.Entry(await shop.Set<OrderRow>().SingleAsync(row => row.Key == "ef")).CurrentValues.SetValues(next);
            await shop.SaveChangesAsync();
        }
        var values = new { next.Kind, next.At, next.Due, Best = new DateTime(2027, 1, 1), next.Takes, next.Price, next.Paid, next.Number };
        await tables.TransactAsync(db => SqlMapper.Execute(db, "update orders set kind = @Kind, at = @At, due = @Due, best = @Best, takes = @Takes, price = @Price, "
            + "paid = @Paid, number = @Number, count = '6' where key = 'dapper'", values));
        await tables.WhenCurrentAsync();
        foreach (string edit in (string[])["count = 'many'", "count = 2.5", "best = '31.12.2026'", "kind = 'Soon'"])
        {
            var refused = await Assert.ThrowsAsync<HhsException>(() => tables.TransactAsync(db => db.Execute($"update orders set {edit}")));
            Assert.Contains("is none", refused.Message, StringComparison.Ordinal);
        }
        Assert.Equal([next, next], (await orders.ToDictionaryAsync()).Values);
        Assert.Equal(DateTimeKind.Utc, (await orders.GetAsync("ef"))!.Due.Kind);
        Assert.Equal(["6 Urgent 2026-01-04T00:00:00Z real"], TextRows.Read(File, "select distinct count, kind, due, typeof(price) from orders"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_property_gets_its_SQL_column_without_losing_pending_edits()
    {
        await (await _node.MapAsync<Todo>("todos")).PutAsync("a", new("bread"));
        var todos = await _node.MapAsync<NextTodo>("todos");
        await using (var first = await _node.TablesAsync(File, [TableChoice.Of<Todo>("todos")], takeEdits: true))
        {
            await todos.PutAsync("b", new("milk", Done: true, Hours: 1));
            await first.WhenCurrentAsync();
        }
        TextRows.Read(File, "update todos set text = 'rolls' where key = 'a'");
        await using var tables = await _node.TablesAsync(File, [TableChoice.Of<NextTodo>("todos")], takeEdits: true);
        Assert.Equal(["a rolls   ", "b milk 1 1 "], TextRows.Read(File, "select key, text, done, hours, more from todos order by key"));
        await tables.TransactAsync(db => db.Execute("update todos set done = '1', hours = '3' where key = 'a'"));
        Assert.Equal(new NextTodo("rolls", Done: true, Hours: 3), await todos.GetAsync("a"));
        await Assert.ThrowsAsync<HhsException>(() => tables.TransactAsync(db => db.Execute("update todos set hours = 2.5")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_property_is_refused_if_the_user_has_added_a_SQL_column_of_that_name()
    {
        await (await _node.MapAsync<Todo>("todos")).PutAsync("a", new("bread"));
        await (await _node.TablesAsync(File, ["todos"])).DisposeAsync();
        TextRows.Read(File, "alter table todos add column hours default 'mine'");
        var refused = await Assert.ThrowsAsync<HhsException>(() => _node.TablesAsync(File, [TableChoice.Of<NextTodo>("todos")]));
        Assert.Contains("duplicate column name", refused.Message, StringComparison.Ordinal);
        await using var tables = await _node.TablesAsync(File, [TableChoice.Of<Todo>("todos")]);
        Assert.Equal(["a bread mine"], TextRows.Read(File, "select * from todos"));
    }

    private async Task<List<string>> AskAsync(string sql)
    {
        await using var rows = await _node.QueryRawAsync(sql);
        return TextRows.Of(rows);
    }

    private sealed record OrderRow(
        string Key, int Count, Kind Kind, Guid Number, DateTimeOffset At, DateTime Due, DateOnly Best, TimeSpan Takes, decimal Price, bool Paid);

    private sealed class Shop(string path) : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseSqlite($"Data Source={path};Pooling=false");

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<OrderRow>().ToTable("orders").HasKey(row => row.Key);
    }
}
