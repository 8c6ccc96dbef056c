using Hhs.EntityFrameworkCore.Tests.Mapping;
using Hhs.EntityFrameworkCore.Tests.Writing;
using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore.Tests.Keys;

/// <summary>The less common ways to map nested objects, and composite keys with a tenant and a type of the app.</summary>
[Trait("Category", "Long")]
public sealed class RareShapeTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public async Task An_optional_object_comes_and_goes_with_its_values_however_it_is_stored(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database);
        var none = new { width = (int?)null, color = (string?)null, theme = (string?)null, city = (string?)null };
        var some = new { width = (int?)3, color = (string?)"red", theme = (string?)"dark", city = (string?)"Oslo" };

        Assert.Null(await server.WriteAsync(new TestEntry().Edit("Person:a,1", none, some).Changes));
        Assert.Equal(["""{"id":"a,1","number":1,"width":3,"color":"red","theme":"dark","city":"Oslo"}"""], await ItemsAsync(server, "Person:a,1"));
        Assert.Null(await server.WriteAsync(new TestEntry().Edit("Person:a,1", some, none).Changes));
        var person = await server.WithDbAsync(db => db.Set<Person>().SingleAsync(p => p.Tenant == "a" && p.Id == new OrderId(1)));
        Assert.Equal((null, null, null, null), (person.Size, person.Badge, person.Settings, person.Home));

        await server.SaveAsync(db => db.Find<Person>("a", new OrderId(1))!.Settings = new() { Theme = "dark", Keys = [new() { Code = "secret" }] });
        Assert.Equal("Theme is required.", await server.WriteAsync(new TestEntry().Edit("Person:a,1", some, new { none.theme }).Changes));
    }

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public async Task A_transaction_links_new_rows_with_composite_keys_and_stays_within_their_tenant(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database);
        string person = TestEntry.NewKey("Person"), link = TestEntry.NewKey("PersonPerson"), again = TestEntry.NewKey("PersonPerson");

        var both = new TestEntry().Add(link, new { personId = "Person:a,1", friendsId = person }).Add(person, new { number = 7 });
        Assert.Null(await server.WriteAsync(both.Changes));
        string item = Assert.Single(await ItemsAsync(server, link));
        Assert.EndsWith($$""","personId":"Person:a,1","friendsId":"{{person}}"}""", item, StringComparison.Ordinal);
        Assert.Null(await server.WriteAsync(new TestEntry().Add(again, new { personId = "Person:a,1", friendsId = person }).Delete(link).Changes));
        Assert.Equal([item], await ItemsAsync(server, again));
        Assert.Equal("This PersonPerson was deleted, or is no longer yours.", await server.WriteAsync(new TestEntry().Delete(link).Changes));

        (string Friend, string Reason)[] refusals =
        [
            ("Person:b,2", "FriendsId does not fit the row's other columns."),
            ("Person:a,2", "Its Person was deleted, or is no longer yours."),
        ];
        foreach (var (friend, reason) in refusals)
        {
            var entry = new TestEntry().Add("PersonPerson", new { personId = "Person:a,1", friendsId = friend }).Add("Person", new { number = 8 });
            Assert.Equal(reason, await server.WriteAsync(entry.Changes));
        }

        string same = TestEntry.NewKey("PersonPerson");
        Assert.Null(await server.WriteAsync(new TestEntry().Add(same, new { personId = "Person:a,1", friendsId = person }).Changes));
        Assert.Empty(await ItemsAsync(server, same));
        Assert.Equal([item], await ItemsAsync(server, again));
    }

    private static async Task<RowsServer<PeopleDb>> StartAsync(TestDatabase database)
    {
        var server = await new RowsServer<PeopleDb>(database, AddRows).StartAsync();
        await server.SaveAsync(db => db.AddRange(new Person("a", new(1), 1), new Person("a", new(2), 2), new Person("b", new(2), 1)));
        return server;
    }

    private static void AddRows(HhsBuilder hhs) => hhs.AddRows<PeopleDb, int>("reps", rows =>
    {
        rows.Table(People, p => new { Number = p.Id, p.Size!.Value.Width, p.Badge!.Color, p.Settings!.Theme, p.Home!.Place.City })
            .CanAdd(rep => new Person("a", default, rep), p => p.Id)
            .CanEdit(p => new { p.Size!.Value.Width, p.Badge!.Color, p.Settings!.Theme, p.Home!.Place.City });
        rows.Links(People, p => p.Friends).CanAdd().CanDelete();

        static IQueryable<Row<int, Person>> People(PeopleDb db) => db.Set<Person>().Select(p => Row.For(p.RepId, p));
    });

    private static Task<IEnumerable<string>> ItemsAsync(RowsServer<PeopleDb> server, string key) => server.WithDbAsync(async db =>
    {
        var rows = await server.Family.TableOf(key)!.Queries.ReadAsync(db, ["1"], default);
        return (await RowItems.CreateAsync(server.Family.Keys, db, rows, default)).Where(item => item.Key == key).Select(item => item.Value.ToJsonString());
    });

    internal sealed class PeopleDb(DbContextOptions<PeopleDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var person = modelBuilder.Entity<Person>();
            person.Property(p => p.Id).HasConversion(id => id.Value, value => new OrderId(value));
            person.HasKey(p => new { p.Tenant, p.Id });
            person.ComplexProperty(p => p.Size);
            person.ComplexProperty(p => p.Badge);
            person.OwnsOne(p => p.Settings).ToJson().OwnsMany(settings => settings.Keys);
            person.OwnsOne(p => p.Home).ToTable("Homes").OwnsOne(home => home.Place);
            person.HasMany(p => p.Friends).WithMany().UsingEntity(
                friend => friend.HasOne(typeof(Person)).WithMany().HasForeignKey("Tenant", "FriendId"),
                owner => owner.HasOne(typeof(Person)).WithMany().HasForeignKey("Tenant", "OwnerId"),
                links => links.HasKey("Tenant", "OwnerId", "FriendId"));
            modelBuilder.AddRowTables();
        }
    }

    internal sealed class Person(string tenant, OrderId id, int repId)
    {
        public string Tenant { get; private set; } = tenant;
        public OrderId Id { get; private set; } = id;
        public int RepId { get; private set; } = repId;
        public Size? Size { get; set; }
        public Badge? Badge { get; set; }
        public Settings? Settings { get; set; }
        public Home? Home { get; set; }
        public List<Person> Friends { get; } = [];
    }

    internal readonly record struct Size(int Width);

    internal sealed record Badge(string Color);

    internal sealed class Settings
    {
        public string Theme { get; set; } = "";
        public List<DoorKey> Keys { get; set; } = [];
    }

    internal sealed class DoorKey
    {
        public string Code { get; set; } = "";
    }

    internal sealed class Home
    {
        public Place Place { get; set; } = null!;
    }

    internal sealed record Place(string City);
}
