using System.Text.Json;
using Hhs.Actors.Node;
using Microsoft.EntityFrameworkCore;

namespace Hhs.Sql.Tests.Typed;

/// <summary>Lists and nested records in typed tables. EF Core spells the values in them in its own way for each database.</summary>
public sealed class JsonCellTests(Databases databases) : IClassFixture<Databases>
{
    public enum Kind { Normal, Urgent }

    public sealed class Delivery
    {
        public DateTime At { get; set; }
        public DateTimeOffset Signed { get; set; }
        public DateOnly Day { get; set; }
        public TimeOnly Opens { get; set; }
        public TimeSpan Takes { get; set; }
        public decimal Price { get; set; }
        public long Big { get; set; }
        public float Weight { get; set; }
        public Kind Kind { get; set; }
        public Guid Number { get; set; }
        public byte[] Stamp { get; set; } = [];
        public string Text { get; set; } = "";
        public int? Boxes { get; set; }
    }

    public sealed class Order
    {
        public List<DateTime> Days { get; set; } = [];
        public List<decimal> Prices { get; set; } = [];
        public List<Kind> Kinds { get; set; } = [];
        public List<Guid> Numbers { get; set; } = [];
        public Delivery Delivery { get; set; } = new();
    }

    private sealed record Step(DateTime At, int Count, List<Step>? Next = null);

    private sealed record Plan(Step First, Dictionary<string, DateTimeOffset> Ends);

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("sqlite"), InlineData("postgres")]
    public async Task EF_Core_reads_searches_and_writes_each_kind_of_value_in_json(string kind)
    {
        await using var node = await HhsNode.StartAsync(new());
        var (database, orders) = (databases.New(kind), await node.MapAsync<Order>("orders"));
        await orders.PutAsync([new("0", Make(0)), new("1", Make(1))]);
        await using var tables = await node.TablesAsync(database.Target, [TableChoice.Typed<Order>("orders")], takeEdits: true);
        await tables.WhenCurrentAsync();
        await using var shop = new Shop(database);
        var (rows, one) = (shop.Set<Order>(), Make(1).Delivery);
        var found = await rows.SingleAsync(row => row.Days.Contains(one.At) && row.Prices.Contains(one.Price) && row.Kinds.Contains(one.Kind)
            && row.Numbers.Contains(one.Number) && row.Delivery.At == one.At && row.Delivery.Signed == one.Signed && row.Delivery.Day == one.Day
            && row.Delivery.Opens == one.Opens && row.Delivery.Takes == one.Takes && row.Delivery.Price == one.Price && row.Delivery.Big == one.Big
            && row.Delivery.Kind == one.Kind && row.Delivery.Number == one.Number && row.Delivery.Text == one.Text);
        Assert.Equal(Described(Make(1)), Described(found));

        found.Days.Add(Noon.AddDays(9));
        found.Delivery.At = Noon.AddDays(9);
        var added = shop.Entry(Make(2));
        added.Property("Key").CurrentValue = "2";
        shop.Add(added.Entity);
        await shop.SaveChangesAsync();
        await tables.WhenCurrentAsync();
        Assert.Empty(database.Ask("select reason from hhs_refused"));
        Assert.Equal(Described(found), Described((await orders.GetAsync("1"))!));
        Assert.Equal(Described(Make(2)), Described((await orders.GetAsync("2"))!));
        Assert.All(await tables.CheckAsync(repair: false, default), table => Assert.Equal(0, table.Rows));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task Nested_JSON_values_are_converted_to_their_property_type_or_refused_at_any_depth(bool isTyped)
    {
        await using var node = await HhsNode.StartAsync(new());
        var (database, plans) = (databases.New("sqlite"), await node.MapAsync<Plan>("plans"));
        await plans.PutAsync("a", new(new(Noon, 1), []));
        await using var tables = await node.TablesAsync(
            database.Target, [isTyped ? TableChoice.Typed<Plan>("plans") : TableChoice.Of<Plan>("plans")], takeEdits: true);
        await tables.WhenCurrentAsync();
        foreach (string last in (string[])["""{"at": "2027-01-02 03:00:00"}""", """{"At": "soon"}""", """{"Count": null}""", """{"Next": 5}""", "[]"])
        {
            database.Ask($$"""update plans set First = '{"Next": [{"Next": [{{last}}]}]}'""");
            await tables.WhenCurrentAsync();
            Assert.Equal(new DateTime(2027, 1, 2, 3, 0, 0), (await plans.GetAsync("a"))!.First.Next![0].Next![0].At);
        }
        Assert.Equal(4, database.Ask("select reason from hhs_refused").Count);
        Assert.Single(database.Ask("select reason from hhs_refused where reason like '%First%time%soon%'"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Times_in_a_JSON_column_are_shown_in_UTC_and_keep_their_zones_through_a_SQL_edit()
    {
        await using var node = await HhsNode.StartAsync(new());
        var (database, plans) = (databases.New("sqlite"), await node.MapAsync<Plan>("plans"));
        var ends = new Dictionary<string, DateTimeOffset> { ["a"] = InZone(Noon, 2), ["b"] = InZone(Noon.AddDays(1), -5) };
        await plans.PutAsync("a", new(new(new(Noon.Ticks), 1), ends));
        await using var tables = await node.TablesAsync(database.Target, [TableChoice.Typed<Plan>("plans")], takeEdits: true);
        await tables.WhenCurrentAsync();
        Assert.Equal(["2026-12-24 12:00:00+00:00"], database.Ask("select Ends ->> 'a' from plans"));
        database.Ask("update plans set First = json_set(First, '$.Count', 2), Ends = json_set(Ends, '$.a', '2026-12-24 13:00:00+00:00')");
        await tables.WhenCurrentAsync();
        ends["a"] = ends["a"].AddHours(1);
        Assert.Equal(JsonSerializer.Serialize(new Plan(new(new(Noon.Ticks), 2), ends)), JsonSerializer.Serialize(await plans.GetAsync("a")));

        static DateTimeOffset InZone(DateTimeOffset time, int hours) => time.ToOffset(TimeSpan.FromHours(hours));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Forty_deleted_SQL_rows_can_be_inserted_again_in_one_statement()
    {
        await using var node = await HhsNode.StartAsync(new());
        var (database, steps) = (databases.New("sqlite"), await node.MapAsync<Step>("steps"));
        await steps.PutAsync(Enumerable.Range(0, 40).Select(i => KeyValuePair.Create($"{i}", new Step(Noon, 1))));
        await using var tables = await node.TablesAsync(database.Target, [TableChoice.Typed<Step>("steps")], takeEdits: true);
        await tables.WhenCurrentAsync();
        string insert = "insert into steps (key, At, Count, Next) values "
            + string.Join(',', Enumerable.Range(0, 40).Select(i => $"('{i}', '2027-01-01', 100, '[]')"));
        foreach (string statement in (string[])["delete from steps", insert])
        {
            database.Ask(statement);
            await tables.WhenCurrentAsync();
        }
        Assert.Equal(Enumerable.Repeat(100, 40), (await steps.ToDictionaryAsync()).Values.Select(step => step.Count));
    }

    private static Order Make(int i)
    {
        var delivery = new Delivery
        {
            At = Noon.AddDays(i).AddMilliseconds(250), Signed = Noon.AddHours(i), Day = new(2026, 12, 1 + i), Opens = new(8, i, 0, 120),
            Takes = TimeSpan.FromHours(i == 2 ? -26.5001 : 26.5 * i), Price = 1.10m + i, Big = long.MaxValue - i, Weight = 0.1f, Kind = (Kind)(i % 2),
            Number = new($"{i}f8fad5b-d9cb-469f-a165-70867728950e"), Stamp = [0, 0, (byte)i], Text = "1.10",
        };
        return new() { Days = [delivery.At], Prices = [delivery.Price, 7], Kinds = [delivery.Kind], Numbers = [delivery.Number], Delivery = delivery };
    }

    // SQLite has no kinds of times, and 1.10 is 1.1 there.
    private static string Described(Order order) => JsonSerializer.Serialize(order)
        .Replace("Z\"", "\"", StringComparison.Ordinal).Replace(".10,", ".1,", StringComparison.Ordinal).Replace("7.0]", "7]", StringComparison.Ordinal);

    private static readonly DateTime Noon = new(2026, 12, 24, 12, 0, 0, DateTimeKind.Utc);

    private sealed class Shop(Database database) : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder options) =>
            _ = database.IsSqlite ? options.UseSqlite(database.Settings) : options.UseNpgsql(database.Settings);

        protected override void OnModelCreating(ModelBuilder model)
        {
            var orders = model.Entity<Order>().ToTable("orders");
            orders.Property<string>("Key").HasColumnName("key");
            orders.HasKey("Key");
            orders.OwnsOne(order => order.Delivery, delivery => delivery.ToJson("delivery"));
            foreach (string list in (string[])["Days", "Prices", "Kinds", "Numbers"])
                orders.PrimitiveCollection(list).HasColumnName(list.ToLowerInvariant()).HasColumnType(database.IsSqlite ? "text" : "jsonb");
        }
    }
}
