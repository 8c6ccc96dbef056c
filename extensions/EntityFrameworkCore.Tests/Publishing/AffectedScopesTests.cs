using Hhs.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Publishing;

/// <summary>The scopes that a save affects are found for the usual shapes of queries. For the other shapes, the save asks for a pass.</summary>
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
        public async Task<string> SaveAsync(Action<TeamDb> change)
        {
            var family = services.GetRequiredService<RowFamily>();
            await using var db = database.Open<TeamDb>();
            change(db);
            var save = new RunningSave(new(family, db));
            save.Collect(db.ChangeTracker);
            save.FormerScopes = await save.Former.FindScopesAsync(db, default);
            await db.SaveChangesAsync();
            var rows = save.Finish();
            return rows.NeedsPass ? "pass" : string.Join(' ', (await rows.FindScopesAsync(db, default)).Order(StringComparer.Ordinal));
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
            modelBuilder.Entity<Member>().HasKey(member => new { member.TeamId, member.UserId });
            modelBuilder.Entity<Job>().HasOne(job => job.Team).WithMany();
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
