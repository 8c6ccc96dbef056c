using System.ComponentModel.DataAnnotations.Schema;
using System.Data;
using System.Globalization;
using System.Linq.Expressions;
using System.Text.Json;
using Dapper;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Microsoft.EntityFrameworkCore;

namespace Hhs.Sql.Tests.Typed;

/// <summary>A record with every kind of property. The app, EF Core and Dapper write it; each reads, finds and sorts it.</summary>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class MapperTests(Databases databases) : IClassFixture<Databases>
{
    public enum Kind { Normal, Urgent, Late }

    [Flags]
    public enum Days : long { None = 0, Monday = 1, Friday = 2, Leap = 1L << 40 }

    public record Thing
    {
        public string Text { get; set; } = "";
        public char Letter { get; set; }
        public bool Done { get; set; }
        public byte Small { get; set; }
        public int Count { get; set; }
        public uint Size { get; set; }
        public long Big { get; set; }
        public float Weight { get; set; }
        public double Ratio { get; set; }
        public decimal Price { get; set; }
        public Kind Kind { get; set; }
        public Days Days { get; set; }
        public Guid Number { get; set; }
        public DateTime Due { get; set; }
        public DateTimeOffset At { get; set; }
        public DateOnly Best { get; set; }
        public TimeOnly Opens { get; set; }
        public TimeSpan Takes { get; set; }
        public int? Most { get; set; }
        public Kind? Review { get; set; }
        public DateTime? Closed { get; set; }
        public string? Note { get; set; }
        public byte[] Picture { get; set; } = [];
        [Column(TypeName = "jsonb")]
        public List<string> Tags { get; set; } = [];
        [Counter]
        public int Stock { get; set; }
    }

    public sealed record NextThing : Thing
    {
        public DateTime Seen { get; set; }
        public DateOnly Until { get; set; } = DateOnly.MaxValue;
        public decimal Tax { get; set; } = 0.21m;
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("sqlite"), InlineData("postgres")]
    public async Task The_app_EF_Core_and_Dapper_agree_on_every_kind_of_property(string kind)
    {
        await using var node = await HhsNode.StartAsync(new());
        var (database, things) = (databases.New(kind), await node.MapAsync<Thing>("things"));
        Thing[] all = [.. Enumerable.Range(0, 6).Select(Make)];
        await things.PutAsync([new("0", all[0]), new("1", all[1])]);
        await using (var tables = await node.TablesAsync(database.Target, [TableChoice.Typed<Thing>("things")], takeEdits: true))
        {
            await things.PutAsync([new("2", Make(7)), new("3", Make(8))]);
            await tables.WhenCurrentAsync();
            await WriteAsync(database, all);
            await tables.WhenCurrentAsync();
            Assert.Empty(database.Ask("select reason from hhs_refused union all select key from things where more is not null"));
            Assert.Equal(all.Select(Described),
                (await things.ToDictionaryAsync()).OrderBy(each => each.Key, StringComparer.Ordinal).Select(each => Described(each.Value)));
            await ReadByEfCoreAsync(database, all);
            ReadByDapper(database, all);
            Assert.All(await tables.CheckAsync(repair: false, default), table => Assert.Equal(0, table.Rows));
        }

        await using var next = await node.TablesAsync(database.Target, [TableChoice.Typed<NextThing>("things")], takeEdits: true);
        await using var shop = new Shop<NextThing>(database);
        Assert.Equal(6, await shop.Things.CountAsync(thing => thing.Seen == default && thing.Until == DateOnly.MaxValue && thing.Tax == 0.21m));
        shop.Insert("6", new() { Text = "defaults", Letter = 'x' });
        await shop.SaveChangesAsync();
        await next.WhenCurrentAsync();
        Assert.Empty(database.Ask("select reason from hhs_refused"));
        Assert.Equal(Described(new() { Text = "defaults", Letter = 'x' }), Described((await things.GetAsync("6"))!));
    }

    // Each changes all properties of one row, and inserts another.
    private static async Task WriteAsync(Database database, Thing[] all)
    {
        await using var shop = new Shop<Thing>(database);
        shop.Entry((await shop.Things.FindAsync("2"))!).CurrentValues.SetValues(all[2]);
        shop.Insert("4", all[4]);
        await shop.SaveChangesAsync();

        await using var connection = database.Open();
        string[] names = [.. typeof(Thing).GetProperties().Select(property => property.Name)];
        string Value(string name) => name == "Tags" && !database.IsSqlite ? "cast(@Tags as jsonb)" : $"@{name}";
        await connection.ExecuteAsync($"update things set {string.Join(", ", names.Select(name => $"{name} = {Value(name)}"))} where key = '3'",
            Parameters(all[3]));
        await connection.ExecuteAsync($"insert into things (key, {string.Join(", ", names)}) values ('5', {string.Join(", ", names.Select(Value))})",
            Parameters(all[5]));
    }

    private static async Task ReadByEfCoreAsync(Database database, Thing[] all)
    {
        await using var shop = new Shop<Thing>(database);
        Assert.Equal(all.Select(Described), (await shop.Things.OrderBy(thing => EF.Property<string>(thing, "Key")).ToListAsync()).Select(Described));
        Assert.Equal(all.Sum(thing => thing.Price), await shop.Things.SumAsync(thing => thing.Price));
        Assert.Equal(1, await shop.Things.CountAsync(thing => thing.Tags.Contains("tag 2")));
        foreach (var property in Comparable)
        {
            var thing = Expression.Parameter(typeof(Thing));
            // A captured value is a parameter, and a constant is a literal in the statement.
            Expression its = Expression.Property(thing, property), captured = Expression.Property(Expression.Constant(all[3]), property);
            await FindsAsync(Expression.Equal(its, captured));
            if (property.PropertyType != typeof(float)) await FindsAsync(Expression.Equal(its, Expression.Constant(property.GetValue(all[3]), its.Type)));
            // EF Core refuses to order these in SQLite.
            if (database.IsSqlite && property.Name is "At" or "Takes") continue;
            if (its.Type.IsEnum) await FindsAsync(
                Expression.LessThan(Expression.Convert(its, its.Type.GetEnumUnderlyingType()), Expression.Convert(captured, its.Type.GetEnumUnderlyingType())));
            else if (property.Name is not ("Text" or "Note" or "Done" or "Review" or "Letter" or "Small")) await FindsAsync(Expression.LessThan(its, captured));
            var sorted = await shop.Things.OrderBy(each => EF.Property<object>(each, property.Name)).ToListAsync();
            Assert.Equal(all.Select(property.GetValue).OfType<object>().Order(), sorted.Select(property.GetValue).OfType<object>());

            async Task FindsAsync(Expression condition)
            {
                var wanted = Expression.Lambda<Func<Thing, bool>>(condition, thing);
                Assert.Equal($"{wanted}: {all.Count(wanted.Compile())}", $"{wanted}: {await shop.Things.CountAsync(wanted)}");
            }
        }
    }

    private static void ReadByDapper(Database database, Thing[] all)
    {
        using var connection = database.Open();
        Assert.Equal(all.Select(Described), connection.Query<Thing>("select * from things order by key").Select(Described));
        foreach (var property in Comparable)
        {
            object[] values = [.. all.Select(property.GetValue).OfType<object>().Order()];
            int Count(string how) => connection.ExecuteScalar<int>($"select count(*) from things where {property.Name} {how} @{property.Name}",
                Parameters(all[3]));
            int Expected(int sign) => values.Count(value => Math.Sign(Comparer<object>.Default.Compare(value, property.GetValue(all[3]))) == sign);
            Assert.Equal((property.Name, Expected(0), Expected(-1)), (property.Name, Count("="), Count("<")));
            Assert.Equal(values, connection.Query<Thing>($"select * from things order by {property.Name}").Select(property.GetValue).OfType<object>());
        }
    }

    // Numbers have one and two digits, so texts would sort wrong.
    private static Thing Make(int i) => new()
    {
        Text = $"text {i}", Letter = (char)('a' + i), Done = i % 2 == 1, Small = (byte)(3 * i), Count = (7 * i) - 10, Size = 3_000_000_000 + (uint)i,
        Big = long.MaxValue - i, Weight = 0.1f * i, Ratio = 1.0 / (i + 3), Price = i == 0 ? 2 : 3.10m * i, Kind = (Kind)(i % 3),
        Days = i % 2 == 0 ? Days.None : Days.Monday | Days.Leap, Number = new($"{i * 3 % 16:x}f8fad5b-d9cb-469f-a165-70867728950e"),
        Due = Eve.AddHours(5 * i).AddMilliseconds(250 * i), At = Eve.AddDays(i), Best = new DateOnly(2026, 9, 1).AddMonths(i),
        Opens = new(7 + i, 30, 0, 125 * (i % 2)), Takes = TimeSpan.FromMinutes(i switch { 0 => -0.5, 1 or 5 => 3000 + i, _ => 200 * i }), Most =
            i % 2 == 0 ? null : 4 * i,
        Review = i % 2 == 0 ? null : Kind.Late, Closed = i % 2 == 0 ? null : Eve.AddDays(i), Note = i % 2 == 0 ? null : $"{i}.10",
        Picture = [0, (byte)i, 255], Tags = [$"tag {i}", "1.10"], Stock = 10 + i,
    };

    // SQLite has no kinds of times, and 1.10 is 1.1 there.
    private static string Described(Thing thing) => JsonSerializer.Serialize(thing with
    {
        Due = new(thing.Due.Ticks), Closed = thing.Closed is { } closed ? new(closed.Ticks) : null, At = thing.At.ToUniversalTime(), Price =
            thing.Price + 0.00m,
    });

    private static DynamicParameters Parameters(Thing thing)
    {
        var parameters = new DynamicParameters();
        // Npgsql has no unsigned numbers.
        foreach (var property in typeof(Thing).GetProperties())
            parameters.Add(property.Name, property.Name == "Size" ? (long)thing.Size : property.GetValue(thing));
        return parameters;
    }

    private static readonly DateTime Eve = new(2026, 12, 24, 8, 0, 0, DateTimeKind.Utc);

    private static readonly System.Reflection.PropertyInfo[] Comparable =
        [.. typeof(Thing).GetProperties().Where(each => each.Name is not ("Picture" or "Tags"))];

    // Dapper needs these for any SQLite database.
    static MapperTests()
    {
        Handle(text => Guid.Parse(text));
        Handle(text => decimal.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture));
        Handle(text => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture));
        Handle(text => TimeSpan.Parse(text, CultureInfo.InvariantCulture));
        Handle(text => DateOnly.Parse(text, CultureInfo.InvariantCulture));
        Handle(text => TimeOnly.Parse(text, CultureInfo.InvariantCulture));
        Handle(text => JsonSerializer.Deserialize<List<string>>(text)!);

        static void Handle<T>(Func<string, T> parse) => SqlMapper.AddTypeHandler(new Handler<T>(parse));
    }

    private sealed class Handler<T>(Func<string, T> parse) : SqlMapper.TypeHandler<T>
    {
        public override T Parse(object value) => value switch
        {
            T same => same,
            DateTime utc => (T)(object)new DateTimeOffset(utc),
            // .NET 11 would convert the real 3.1 to the decimal 3.1000000000000000888.
            double real => parse(real.ToString("G15", CultureInfo.InvariantCulture)),
            _ => parse(Convert.ToString(value, CultureInfo.InvariantCulture)!),
        };

        public override void SetValue(IDbDataParameter parameter, T? value) => parameter.Value =
            value is List<string> ? JsonSerializer.Serialize(value) : value;
    }

    private sealed class Shop<T>(Database database) : DbContext where T : Thing
    {
        public DbSet<T> Things => Set<T>();

        public void Insert(string key, T thing)
        {
            var added = Entry(thing);
            added.Property("Key").CurrentValue = key;
            added.State = EntityState.Added;
        }

        protected override void OnConfiguring(DbContextOptionsBuilder options) =>
            _ = database.IsSqlite ? options.UseSqlite(database.Settings) : options.UseNpgsql(database.Settings);

        protected override void OnModelCreating(ModelBuilder model)
        {
            var things = model.Entity<T>().ToTable("things");
            things.Property<string>("Key");
            things.HasKey("Key");
            foreach (var property in things.Metadata.GetProperties()) property.SetColumnName(property.Name.ToLowerInvariant());
        }
    }
}
