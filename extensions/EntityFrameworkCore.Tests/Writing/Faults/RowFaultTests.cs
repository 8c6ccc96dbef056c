namespace Hhs.EntityFrameworkCore.Tests.Writing;

[Trait("Category", "Long")]
public sealed class RowFaultTests
{
    private static readonly AsyncLocal<Exception?> Outage = new();

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public async Task A_value_on_which_a_converter_always_throws_is_refused(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database, "(1, 1, 'a', '{{}}')");

        foreach (string code in (string[])["unwritable", "unreadable"])
        {
            Assert.Equal(Invalid, await server.WriteAsync(new TestEntry().Edit("Box:1", new { code = "a" }, new { code }).Changes));
            Assert.Equal(Invalid, await server.WriteAsync(new TestEntry().Add("Box", new { code }).Changes));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_row_whose_stored_value_cannot_be_saved_again_is_refused()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database, """(1, 1, 'a', '{{"Seal":"unwritable"}}'), (2, 1, 'a', '{{"Seal":"a"}}')""");

        var edit = new TestEntry().Edit("Box:1", new { }, new { width = 1, height = 1 });
        Assert.Equal("The server cannot read the Box.", await server.WriteAsync(edit.Changes));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_waits_while_its_converter_fails_for_all_values()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database, "(1, 1, 'a', '{{}}'), (2, 1, null, '{{}}')");
        var ofValue = new TestEntry().Edit("Box:1", new { code = "a" }, new { code = "b" });
        var ofNull = new TestEntry().Edit("Box:2", new { }, new { code = "b" });

        Outage.Value = new HttpRequestException("The key service is down.");
        await Assert.ThrowsAsync<InvalidOperationException>(() => server.WriteAsync(ofValue.Changes));
        Outage.Value = new InvalidOperationException("The key is missing.");
        await Assert.ThrowsAsync<InvalidOperationException>(() => server.WriteAsync(ofNull.Changes));

        Outage.Value = null;
        Assert.Null(await server.WriteAsync(ofValue.Changes));
        Assert.Null(await server.WriteAsync(ofNull.Changes));
    }

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite, "{{"), InlineData(Provider.Postgres, """{{"Width":"wide"}}""")]
    public async Task A_document_that_the_database_cannot_read_does_not_hide_the_other_rows(Provider provider, string document)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database, $"(1, 1, 'a', '{document}'), " + "(2, 1, 'a', '{{}}')");

        var scopes = await server.WithDbAsync(async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            return await RowReader.ReadAsync(server.Family, db, ["1"], default);
        });

        Assert.Equal("2", Assert.Single(scopes["1"].Rows).Id);
        Assert.NotNull(await server.WriteAsync(new TestEntry().Edit("Box:1", new { }, new { height = 1 }).Changes));
    }

    private static async Task<RowsServer<BoxDb>> StartAsync(TestDatabase database, string values)
    {
        var server = await new RowsServer<BoxDb>(database, hhs => hhs.AddRows<BoxDb, int>("reps", rows => rows
            .Table(db => db.Set<Box>().Select(b => Row.For(b.RepId, b)), b => new { b.Code, b.Lid.Width, b.Lid.Height })
            .CanAdd(rep => new Box { Id = 100, RepId = rep })
            .CanEdit(b => new { b.Code, b.Lid.Width, b.Lid.Height }))).StartAsync();
        string insert = $"""insert into "Box" ("Id", "RepId", "Code", "Lid") values {values}""";
        await server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync(insert));
        return server;
    }

    private static string? Convert(string? value, string refused)
    {
        if (Outage.Value is { } outage) throw outage;
        return value == refused ? throw new KeyNotFoundException(value) : value;
    }

    private sealed class BoxDb(DbContextOptions<BoxDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var box = modelBuilder.Entity<Box>();
            box.Property(b => b.Code).HasConversion(code => Convert(code, "unwritable"), code => Convert(code, "unreadable"));
            box.OwnsOne(b => b.Lid).ToJson().Property(l => l.Seal).HasConversion(seal => Convert(seal, "unwritable"), seal => seal);
            modelBuilder.AddRowTables();
        }
    }

    private sealed class Box
    {
        public int Id { get; set; }
        public int RepId { get; set; }
        public string? Code { get; set; }
        public Lid Lid { get; set; } = new();
    }

    private sealed class Lid
    {
        public int Width { get; set; }
        public int Height { get; set; }
        public string? Seal { get; set; }
    }

    private const string Invalid = "Code has an invalid value.";
}
