using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Publishing;

/// <summary>The scopes and rows that a save affects are found for the usual shapes of queries. For the other shapes, the save asks for a pass.</summary>
/// <remarks>Ann (1) and Bob (2) are in team 1, and Eve (3) is in team 2. Team N has job N.</remarks>
public sealed class AffectedScopesTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public async Task Navigations_are_followed_to_an_entity_with_a_composite_key(Provider provider)
    {
        await using var app = await App.StartAsync(provider, db => from job in db.Jobs from member in job.Team.Members select Row.For(member.UserId, job));
        Assert.Equal("1 2", await app.SaveAsync(db => db.Jobs.Find(1)!.Title = "Renamed"));
        Assert.Equal("", await app.SaveAsync(db => db.Teams.Find(1)!.Name = "Renamed"));
        Assert.Equal("3 4", await app.SaveAsync(db => db.Add(new Member { TeamId = 2, UserId = 4 })));
        Assert.Equal("1 2", await app.SaveAsync(db => db.Remove(db.Members.Find(1, 2)!)));
        Assert.Equal("1 3 4", await app.SaveAsync(db => db.Jobs.Find(1)!.TeamId = 2));
        Assert.Equal("3 4", await app.SaveAsync(db => db.Teams.Find(2)!.IsArchived = true));
        Assert.Equal("pass", await app.SaveAsync(db => db.Remove(db.Set<Company>().Single())));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_set_within_a_lambda_and_each_half_of_a_union_are_filtered()
    {
        await using var app = await App.StartAsync(Provider.Sqlite, db =>
            (from job in db.Jobs from member in db.Members where member.TeamId == job.TeamId select new { member.UserId, job })
            .Concat(db.Jobs.Select(job => new { UserId = job.OwnerId, job }))
            .Select(pair => Row.For(pair.UserId, pair.job)));
        Assert.Equal("2", await app.SaveAsync(db => db.Remove(db.Members.Find(1, 2)!)));
        Assert.Equal("0 3 7", await app.SaveAsync(db => db.Jobs.Find(2)!.OwnerId = 7));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_inserted_row_that_hides_others_asks_for_a_pass()
    {
        await using var app = await App.StartAsync(Provider.Sqlite, db =>
            db.Jobs.Where(job => !db.Members.Any(member => member.UserId == job.OwnerId)).Select(job => Row.For(job.OwnerId, job)));
        Assert.Equal("0 7", await app.SaveAsync(db => db.Jobs.Find(2)!.OwnerId = 7));
        Assert.Equal("pass", await app.SaveAsync(db => db.Add(new Member { TeamId = 1, UserId = 7 })));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_change_of_a_many_to_many_relationship_asks_for_a_pass()
    {
        await using var app = await App.StartAsync(Provider.Sqlite, db => from job in db.Jobs from team in job.Helpers select Row.For(team.Id, job));
        Assert.Equal("pass", await app.SaveAsync(db => db.Jobs.Find(1)!.Helpers.Add(db.Teams.Find(2)!)));
        Assert.Equal("2", await app.SaveAsync(db => db.Teams.Find(2)!.IsArchived = true));
    }

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public async Task A_change_names_its_rows_unless_it_can_take_other_rows_away(Provider provider)
    {
        await using var app = await App.StartAsync(provider, db => from job in db.Jobs from member in job.Team.Members select Row.For(member.UserId, job));
        Assert.Equal("1:1 2:1", await app.RowsAsync(db => db.Jobs.Find(1)!.Title = "Renamed"));
        Assert.Equal("3:3", await app.RowsAsync(db => db.Add(new Job { TeamId = 2 })));
        Assert.Equal("3:2,3 4:2,3", await app.RowsAsync(db => db.Add(new Member { TeamId = 2, UserId = 4 })));
        Assert.Equal("1:3 2:3 3:3 4:3", await app.RowsAsync(db => db.Jobs.Find(3)!.TeamId = 1));
        Assert.Equal("1:3 2:3", await app.RowsAsync(db => db.Remove(db.Jobs.Find(3)!)));
        Assert.Equal("1:all 2:all", await app.RowsAsync(db => db.Remove(db.Members.Find(1, 2)!)));
        Assert.Equal("3:all 4:all", await app.RowsAsync(db => db.Teams.Find(2)!.IsArchived = true));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_property_of_another_entity_with_the_same_name_moves_no_rows()
    {
        await using var app = await App.StartAsync(Provider.Sqlite, db =>
            db.Jobs.Where(job => job.Team.Company.Name == "").Select(job => Row.For(job.TeamId, job)));
        Assert.Equal("", await app.RowsAsync(db => db.Teams.Find(1)!.Name = "Renamed"));
        Assert.Equal("1:all 2:all", await app.RowsAsync(db => db.Set<Company>().Single().Name = "Renamed"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Any_edit_can_move_rows_if_the_query_reads_a_computed_column()
    {
        await using var app = await App.StartAsync(Provider.Sqlite, db =>
            db.Jobs.Where(job => EF.Property<int>(job.Team, "NameLength") == 0).Select(job => Row.For(job.TeamId, job)));
        Assert.Equal("1:all", await app.RowsAsync(db => db.Teams.Find(1)!.Name = "Renamed"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("plain", "1:3"), InlineData("collection", "1:3"), InlineData("negation", "1:3"), InlineData("take", "1:all")]
    [InlineData("collection twice", "1:all"), InlineData("variable", "1:all"), InlineData("raw", "1:all"), InlineData("cycle", "1:all")]
    public async Task A_new_row_that_can_move_others_of_its_table_asks_for_the_whole_scope(string shape, string expected)
    {
        await using var app = await App.StartAsync(Provider.Sqlite, db => shape switch
        {
            "plain" => db.Jobs.Select(job => Row.For(job.TeamId, job)),
            "collection" => from team in db.Teams from job in team.Jobs select Row.For(team.Id, job),
            "negation" => db.Jobs.Where(job => !db.Members.Any(member => member.UserId == job.OwnerId)).Select(job => Row.For(job.TeamId, job)),
            "take" => db.Jobs.OrderByDescending(job => job.Id).Take(2).Select(job => Row.For(job.TeamId, job)),
            "collection twice" => from team in db.Teams where team.Jobs.Any(job => job.Title == "New") from job in team.Jobs select Row.For(team.Id, job),
            "variable" => from team in db.Teams let jobs = team.Jobs from job in jobs where jobs.Any(each => each.Title == "New") select Row.For(team.Id, job),
            "raw" => db.Jobs.FromSql($"select * from Jobs").Select(job => Row.For(job.TeamId, job)),
            _ => db.Jobs.Where(job => job.Team.Jobs.Any(each => each.Title == "New")).Select(job => Row.For(job.TeamId, job)),
        });
        Assert.Equal(expected, await app.RowsAsync(db => db.Add(new Job { TeamId = 1, Title = "New" })));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_row_that_brings_too_many_others_asks_for_the_whole_scopes()
    {
        await using var app = await App.StartAsync(Provider.Sqlite, db =>
            from job in db.Jobs join member in db.Members on job.TeamId equals member.TeamId select Row.For(member.UserId, job));
        int users = ScopeLookup.ResultsMax / 100;
        await app.SaveAsync(db => db.AddRange(Enumerable.Range(0, 99).Select(_ => new Job { TeamId = 2 })));
        Assert.DoesNotContain("all", await JoinAsync(1000, users), StringComparison.Ordinal);
        Assert.All((await JoinAsync(2000, users + 1)).Split(' '), scope => Assert.EndsWith(":all", scope, StringComparison.Ordinal));

        Task<string> JoinAsync(int first, int count) =>
            app.RowsAsync(db => db.AddRange(Enumerable.Range(first, count).Select(user => new Member { TeamId = 2, UserId = user })));
    }

    private sealed class App(TestDatabase database, ServiceProvider services) : IAsyncDisposable
    {
        public static async Task<App> StartAsync(Provider provider, Func<TeamDb, IQueryable<Row<int, Job>>> query)
        {
            var database = new TestDatabase(provider);
            await using var db = database.Open<TeamDb>();
            await db.Database.EnsureCreatedAsync();
            var company = new Company();
            foreach (int[] users in new int[][] { [1, 2], [3] })
            {
                db.Add(new Job { Team = new() { Company = company, Members = [.. users.Select(user => new Member { UserId = user })] } });
                await db.SaveChangesAsync();
            }
            var services = new ServiceCollection().AddLogging().AddDbContext<TeamDb>(database.Configure);
            services.AddHhs(_ => { }).AddRows<TeamDb, int>("users", rows => rows.Table(query, job => job.Title));
            return new(database, services.BuildServiceProvider());
        }

        /// <summary>Saves a change as the interceptor would, and returns the affected scopes.</summary>
        public Task<string> SaveAsync(Action<TeamDb> change) => DescribeAsync(change, _ => "");

        /// <summary>Like <see cref="SaveAsync"/>, but also returns the ids of the jobs that each scope must compare.</summary>
        public Task<string> RowsAsync(Action<TeamDb> change) =>
            DescribeAsync(change, rows => rows.IsWhole ? ":all" : $":{string.Join(',', rows.Ids.Select(row => row.Id).Order(StringComparer.Ordinal))}");

        private async Task<string> DescribeAsync(Action<TeamDb> change, Func<ChangedRows, string> describe)
        {
            var family = services.GetRequiredService<RowFamily>();
            await using var db = database.Open<TeamDb>();
            change(db);
            var save = new RunningSave(new(family, db));
            save.Collect(db.ChangeTracker);
            save.FormerScopes = await save.Former.FindScopesAsync(db, default);
            await db.SaveChangesAsync();
            var rows = save.Finish();
            var found = await rows.FindScopesAsync(db, default);
            return rows.NeedsPass ? "pass" : string.Join(' ', found.Scopes.Order(StringComparer.Ordinal).Select(scope => scope + describe(found[scope])));
        }

        public async ValueTask DisposeAsync()
        {
            await services.DisposeAsync();
            database.Dispose();
        }
    }

    internal sealed class TeamDb(DbContextOptions<TeamDb> options) : DbContext(options)
    {
        public DbSet<Team> Teams => Set<Team>();

        public DbSet<Member> Members => Set<Member>();

        public DbSet<Job> Jobs => Set<Job>();

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Team>().HasQueryFilter(team => !team.IsArchived);
            if (Database.IsSqlite()) modelBuilder.Entity<Team>().Property<int>("NameLength").HasComputedColumnSql("length(Name)");
            modelBuilder.Entity<Member>().HasKey(member => new { member.TeamId, member.UserId });
            modelBuilder.Entity<Job>().HasOne(job => job.Team).WithMany(team => team.Jobs);
            modelBuilder.Entity<Job>().HasMany(job => job.Helpers).WithMany();
            modelBuilder.AddRowTables();
        }
    }

    internal sealed class Company
    {
        public int Id { get; set; }
        public string Name { get; set; } = "";
    }

    internal sealed class Team
    {
        public int Id { get; set; }
        public string Name { get; set; } = "";
        public bool IsArchived { get; set; }
        public Company Company { get; set; } = null!;
        public List<Member> Members { get; set; } = [];
        public List<Job> Jobs { get; set; } = [];
    }

    internal sealed class Member
    {
        public int TeamId { get; set; }
        public int UserId { get; set; }
    }

    internal sealed class Job
    {
        public int Id { get; set; }
        public string Title { get; set; } = "";
        public int OwnerId { get; set; }
        public int TeamId { get; set; }
        public Team Team { get; set; } = null!;
        public List<Team> Helpers { get; set; } = [];
    }
}
