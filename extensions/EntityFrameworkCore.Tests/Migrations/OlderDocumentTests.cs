using Hhs.EntityFrameworkCore.Tests.Writing;

namespace Hhs.EntityFrameworkCore.Tests.Migrations;

[Trait("Category", "Long")]
public sealed class OlderDocumentTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public Task Old_and_new_members_of_an_owned_document_can_be_edited(Provider provider) => EditEachMemberAsync<OwnedDb>(provider);

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public Task Old_and_new_members_of_a_complex_document_can_be_edited(Provider provider) => EditEachMemberAsync<ComplexDb>(provider);

    [Fact(Timeout = Hang.Test)]
    public async Task An_edit_keeps_a_removed_member_and_two_edits_of_a_new_member_conflict()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await new RowsServer<OwnedDb>(database, AddRows<OwnedDb>).StartAsync();
        await server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync("""insert into Wall (RepId, Details) values (1, '{{"Removed":7}}')"""));

        Assert.Null(await server.WriteAsync(new TestEntry().Edit("Wall:1", new { }, new { coats = 2 }).Changes));
        Assert.Equal("Coats was changed meanwhile.", await server.WriteAsync(new TestEntry().Edit("Wall:1", new { }, new { coats = 3 }).Changes));
        Assert.Equal("Coats was changed meanwhile.", await server.WriteAsync(new TestEntry().Edit("Wall:1", new { }, new { coats = 0 }).Changes));

        var documents = await server.WithDbAsync(db => db.Database.SqlQueryRaw<string>("select Details from Wall").ToListAsync());
        Assert.Equal(["""{"Removed":7,"Coats":2}"""], documents);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_row_that_is_tracked_again_for_a_rule_does_not_count_a_missing_object_as_stored()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var db = database.Open<OwnedDb>();
        await db.Database.EnsureCreatedAsync();
        await db.Database.ExecuteSqlRawAsync("insert into Wall (RepId, Details) values (1, '{{}}')");
        var key = EntityKey.Of(db.Set<Wall>().EntityType, [1]);

        var row = (await new KeptEntities(db, default).AttachAsync([key]))[key];

        Assert.Equal(0, await db.SaveChangesAsync());
        Assert.IsType<Size>(Assert.Single(OlderDocuments.MissingObjectsOf(row)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_edits_of_a_new_text_member_are_merged()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await new RowsServer<OwnedDb>(database, hhs => hhs.AddRows<OwnedDb, int>("reps", rows => rows
            .Table(db => db.Set<Wall>().Select(w => Row.For(w.RepId, w)), w => new { w.Details.Colour })
            .CanEdit(w => new { w.Details.Colour })
            .Merge(w => w.Details.Colour, (seen, stored, written) => $"{stored} {written[seen.Length..]}"))).StartAsync();
        await server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync("insert into Wall (RepId, Details) values (1, '{{}}')"));

        Assert.Null(await server.WriteAsync(new TestEntry().Edit("Wall:1", new { }, new { colour = "red" }).Changes));
        Assert.Null(await server.WriteAsync(new TestEntry().Edit("Wall:1", new { }, new { colour = "blue" }).Changes));

        Assert.Equal("\"red blue\"", await ReadPublishedAsync(server, 1, "colour"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_rule_can_add_to_a_list_in_the_older_document_of_another_row()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await new RowsServer<OwnedDb>(database, hhs => hhs.AddRows<OwnedDb, int>("reps", rows => rows
            .Table(db => db.Set<Wall>().Select(w => Row.For(w.RepId, w)), w => w.Name)
            .CanEdit(w => w.Name)
            .Check(async change =>
            {
                (await change.Db.Set<Wall>().SingleAsync(w => w.Id == 2)).Details.Holes.Add(new() { Depth = 2 });
                return null;
            }))).StartAsync();
        const string Insert = """insert into Wall (RepId, Details) values (1, '{{}}'), (1, '{{"Holes":[{{"Depth":1}}]}}')""";
        await server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync(Insert));

        Assert.Null(await server.WriteAsync(new TestEntry().Edit("Wall:1", new { }, new { name = "north" }).Changes));

        var other = await server.WithDbAsync(db => db.Set<Wall>().SingleAsync(w => w.Id == 2));
        Assert.Equal([1, 2], other.Details.Holes.Select(hole => hole.Depth));
    }

    private static async Task EditEachMemberAsync<TDb>(Provider provider) where TDb : DbContext
    {
        using var database = new TestDatabase(provider);
        await using var server = await new RowsServer<TDb>(database, AddRows<TDb>).StartAsync();
        List<string> failures = [];
        int id = 0;
        foreach (string document in Documents)
        {
            var seen = new { colour = document.Contains("red", StringComparison.Ordinal) ? "red" : null };
            foreach (var (edits, column, expected) in Edits)
            {
                string insert = $"""insert into "Wall" ("Id", "RepId", "Details") values ({++id}, 1, '{document.Replace("{", "{{").Replace("}", "}}")}')""";
                await server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync(insert));
                var error = await Record.ExceptionAsync(async () =>
                {
                    foreach (object edit in edits) Assert.Null(await server.WriteAsync(new TestEntry().Edit($"Wall:{id}", seen, edit).Changes));
                    Assert.Equal(expected, await ReadPublishedAsync(server, id, column));
                    Assert.Null(await server.WriteAsync(new TestEntry().Delete($"Wall:{id}").Add("Wall", new { name = "next" }).Changes));
                });
                if (error is not null) failures.Add($"{document} {string.Concat(edits)}: {error.GetBaseException()}");
            }
        }
        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    private static async Task<string?> ReadPublishedAsync<TDb>(RowsServer<TDb> server, int id, string name) where TDb : DbContext
    {
        var table = server.Family.Tables[0];
        var row = await server.WithDbAsync(db => table.Queries.ReadOneAsync(db, "1", $"{id}", default));
        var (column, value) = table.Columns.Zip(row!.Values).Single(pair => pair.First.JsonName == name);
        return column.Format.ToJson(value)?.ToJsonString();
    }

    private static void AddRows<TDb>(Hosting.HhsBuilder hhs) where TDb : DbContext
    {
        int lastId = 1000;
        hhs.AddRows<TDb, int>("reps", rows => rows
            .Table(db => db.Set<Wall>().Select(w => Row.For(w.RepId, w)),
                w => new { w.Name, w.Details.Colour, w.Details.Coats, w.Details.Visits, w.Details.Tools, w.Details.Size.Width })
            .CanAdd(rep => new Wall { Id = ++lastId, RepId = rep })
            .CanEdit(w => new { w.Name, w.Details.Colour, w.Details.Coats, w.Details.Visits, w.Details.Tools, w.Details.Size.Width })
            .Merge(w => w.Details.Visits, (seen, stored, written) => stored + written - seen)
            .CanDelete()
            .Check(_ => (string?)null));
    }

    private sealed class OwnedDb(DbContextOptions<OwnedDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var details = modelBuilder.Entity<Wall>().OwnsOne(w => w.Details).ToJson();
            details.OwnsOne(d => d.Size);
            details.OwnsMany(d => d.Holes);
            modelBuilder.AddRowTables();
        }
    }

    private sealed class ComplexDb(DbContextOptions<ComplexDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var details = modelBuilder.Entity<Wall>().ComplexProperty(w => w.Details).ToJson();
            details.ComplexProperty(d => d.Size);
            details.ComplexCollection(d => d.Holes);
            modelBuilder.AddRowTables();
        }
    }

    private sealed class Wall
    {
        public int Id { get; set; }
        public int RepId { get; set; }
        public string? Name { get; set; }
        public Details Details { get; set; } = new();
    }

    private sealed class Details
    {
        public string Colour { get; set; } = "";
        public int Coats { get; set; } = 1;
        public int Visits { get; set; }
        public List<string> Tools { get; set; } = [];
        public Size Size { get; set; } = new();
        public List<Hole> Holes { get; set; } = [];
    }

    private sealed class Size
    {
        public int Width { get; set; }
        public int[] Marks { get; set; } = [];
    }

    private sealed class Hole
    {
        public int Depth { get; set; }
        public IList<string> Plugs { get; set; } = [];
    }

    private static readonly string[] Documents =
    [
        """{"Colour":"red"}""",
        """{"Removed":{"Colour":[1]},"Colour":"red","Size":{},"Holes":[{"Depth":1}]}""",
        "null",
    ];

    private static readonly string[] Brush = ["brush"];

    // Each edit of a series has seen the older document.
    private static readonly (object[] Edits, string Column, string? Expected)[] Edits =
    [
        ([], "name", null),
        ([new { name = "north" }], "name", "\"north\""),
        ([new { colour = "blue" }], "colour", "\"blue\""),
        ([new { coats = 0 }], "coats", "0"),
        ([new { coats = 1, width = 0 }], "width", "0"),
        ([new { width = 3 }], "width", "3"),
        ([new { tools = Brush }], "tools", """["brush"]"""),
        ([new { tools = Array.Empty<string>() }], "tools", "[]"),
        ([new { visits = 1 }, new { visits = 1 }], "visits", "2"),
        ([new { colour = "blue", visits = 1 }, new { coats = 2, tools = Brush, width = 3 }], "width", "3"),
    ];
}
