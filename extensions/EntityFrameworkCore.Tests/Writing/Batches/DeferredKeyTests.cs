namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>A project's owner gets all its memos. A deferred foreign key must not let a guest put her own row in the place of their parent.</summary>
[Trait("Category", "Long")]
public sealed class DeferredKeyTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Postgres, "immediate"), InlineData(Provider.Postgres, "deferred"), InlineData(Provider.Sqlite, "deferred")]
    public async Task A_transaction_cannot_take_over_the_children_of_a_row_that_it_deletes_or_renames(Provider provider, string initially)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database);
        string memos = $$$"""
            create table memos (
                code text constraint "odd {{name}}" references "Project" ("Code") deferrable initially {{{initially}}},
                slug text references "Project" ("Slug") deferrable initially {{{initially}}});
            insert into memos values ('used', 'used')
            """;
        await server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync(memos));

        TestEntry[] takeovers =
        [
            new TestEntry().Delete("Project:used").Add("Project", new { code = "used", slug = "used" }),
            new TestEntry().Delete("Project:top").Add("Project", new { code = "used", slug = "used" }),
            Renaming().Add("Project", new { code = "new", slug = "used" }),
            Renaming().Edit("Project:mine", new { slug = "mine" }, new { slug = "used" }),
        ];
        foreach (var takeover in takeovers) Assert.Equal(DatabaseErrors.InUse, await server.WriteAsync(takeover.Changes, takeover.Steps));
        Assert.Null(await server.WriteAsync(new TestEntry().Delete("Project:free").Add("Project", new { code = "free", slug = "free" }).Changes));

        var owned = await server.WithDbAsync(db => db.Set<Project>().Where(p => p.OwnerId == Guest).Select(p => p.Slug).ToListAsync());
        Assert.Equal(["free", "mine"], owned.Order());
    }

    [Theory(Timeout = Hang.Test), InlineData("immediate"), InlineData("deferred")]
    public async Task A_transaction_cannot_take_over_the_children_that_only_a_deferrable_trigger_protects(string initially)
    {
        using var database = new TestDatabase(Provider.Postgres);
        await using var server = await StartAsync(database);
        string trigger = $"""
            create function protect() returns trigger language plpgsql as $$ begin
                if not exists (select from "Project" where "Code" = 'used') then raise 'in use'; end if; return null; end $$;
            create constraint trigger protect after delete on "Project" deferrable initially {initially} for each row execute function protect()
            """;
        await server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync(trigger));

        foreach (string deleted in (string[])["used", "top"])
        {
            var takeover = new TestEntry().Delete($"Project:{deleted}").Add("Project", new { code = "used", slug = "used" });
            Assert.Equal("The database does not allow this change.", await server.WriteAsync(takeover.Changes, takeover.Steps));
        }
        Assert.Null(await server.WriteAsync(new TestEntry().Delete("Project:free").Add("Project", new { code = "free", slug = "free" }).Changes));
    }

    private static async Task<RowsServer<ProjectDb>> StartAsync(TestDatabase database)
    {
        var server = await new RowsServer<ProjectDb>(database, hhs => hhs.AddRows<ProjectDb, int>("reps", rows =>
            rows.Table(db => db.Set<Project>().Select(p => Row.For(p.GuestId, p)), p => new { p.Code, p.Slug })
                .CanAdd(rep => new Project { OwnerId = rep }, p => new { p.Code, p.Slug }).CanEdit(p => p.Slug).CanDelete())).StartAsync();
        await server.SaveAsync(db => db.AddRange(Of("top"), Of("used", parent: "top"), Of("free"), Of("mine", owner: Guest)));
        return server;
    }

    private static TestEntry Renaming() => new TestEntry().Edit("Project:used", new { slug = "used" }, new { slug = "other" });

    private static Project Of(string code, string? parent = null, int owner = 2) => new() { Code = code, Slug = code, ParentCode = parent, OwnerId = owner };

    private const int Guest = 1;

    private sealed class ProjectDb(DbContextOptions<ProjectDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var project = modelBuilder.Entity<Project>();
            project.HasKey(p => p.Code);
            project.HasIndex(p => p.Slug).IsUnique();
            project.HasOne<Project>().WithMany().HasForeignKey(p => p.ParentCode).OnDelete(DeleteBehavior.Cascade);
            modelBuilder.AddRowTables();
        }
    }

    private sealed class Project
    {
        public string Code { get; set; } = null!;
        public string Slug { get; set; } = null!;
        public string? ParentCode { get; set; }
        public int OwnerId { get; set; }
        public int GuestId { get; set; } = Guest;
    }
}
