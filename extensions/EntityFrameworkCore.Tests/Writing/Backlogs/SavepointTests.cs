namespace Hhs.EntityFrameworkCore.Tests.Writing;

[Trait("Category", "Long")]
public sealed class SavepointTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Sqlite, "gone")]
    [InlineData(Provider.Postgres, "duplicate")]
    public async Task A_SaveChanges_that_catches_its_error_and_saves_again_stores_each_row_once(Provider provider, string text)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database);

        Assert.Null(await server.WriteAsync(new TestEntry().Add("Jotting", new { text }).Changes));

        Assert.Equal([text], await server.WithDbAsync(db => db.Set<Jotting>().Select(jotting => jotting.Text).ToListAsync()));
        Assert.Equal(1, await server.WithDbAsync(db => db.Set<Audit>().CountAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_apps_context_has_its_savepoints_again_after_a_write_that_has_failed()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var db = database.Open<RetryingDb>();

        await Assert.ThrowsAsync<TimeoutException>(() => new Savepoints().AvoidAsync<bool>(db, () =>
        {
            Assert.False(db.Database.AutoSavepointsEnabled);
            throw new TimeoutException();
        }));

        Assert.True(db.Database.AutoSavepointsEnabled);
    }

    private static Task<RowsServer<RetryingDb>> StartAsync(TestDatabase database) => new RowsServer<RetryingDb>(database, hhs =>
        hhs.AddRows<RetryingDb, int>("reps", rows => rows.Table(db => db.Set<Jotting>().Select(j => Row.For(j.RepId, j)), j => j.Text)
            .CanAdd(rep => new Jotting { RepId = rep }, j => j.Text))).StartAsync();

    /// <summary>Saves an audit row with each jotting. A statement after that of the audit row fails, and the save is repeated without it.</summary>
    internal sealed class RetryingDb(DbContextOptions<RetryingDb> options) : DbContext(options)
    {
        public override async Task<int> SaveChangesAsync(CancellationToken cancellationToken = default)
        {
            if (ChangeTracker.Entries<Jotting>().SingleOrDefault() is not { } jotting) return await base.SaveChangesAsync(cancellationToken);
            Add(new Audit());
            var failing = jotting.Entity.Text == "gone" ? Update(new Tally { Id = 7 }) : Add(new Tally { Id = 1 });
            try
            {
                return await base.SaveChangesAsync(cancellationToken);
            }
            catch (DbUpdateException)
            {
                failing.State = EntityState.Detached;
                return await base.SaveChangesAsync(cancellationToken);
            }
        }

        // EF Core orders the statements by their tables' names.
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Audit>();
            modelBuilder.Entity<Jotting>();
            modelBuilder.Entity<Tally>().HasData(new Tally { Id = 1 });
            modelBuilder.AddRowTables();
        }
    }

    internal sealed class Audit
    {
        public int Id { get; set; }
    }

    internal sealed class Jotting
    {
        public int Id { get; set; }
        public int RepId { get; set; }
        public string Text { get; set; } = "";
    }

    internal sealed class Tally
    {
        public int Id { get; set; }
        public int Count { get; set; }
    }
}
