using System.Data.Common;
using System.Security.Claims;
using Hhs.EntityFrameworkCore.Tests.Mapping;
using Hhs.Hosting;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class DeletionTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task A_deletion_does_not_cascade_to_rows_outside_the_scope(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await CareDb.SeedAsync(database);
        await using var server = await new RowsServer<CareDb>(database, hhs => hhs.AddRows<CareDb, int>("carers", rows =>
        {
            // Visits are not synced, so the cascade reaches the tasks through an entity without a table.
            rows.Table(db => from v in db.Visits join c in db.Clients on v.ClientId equals c.Id select Row.For(v.CarerId, c), c => c.Name).CanDelete();
            rows.Table(db => from t in db.Tasks join v in db.Visits on t.VisitId equals v.Id select Row.For(v.CarerId, t), t => t.Text);
        })).StartAsync();
        await server.SaveAsync(db => db.Add(new Visit { CarerId = 2, ClientId = 1, Start = CareDb.Morning.AddHours(1) }));
        await server.SaveAsync(db => db.Add(new VisitTask { VisitId = 3 }));
        await using RowsDevice ann = await server.DeviceAsync("1"), bob = await server.DeviceAsync("2");

        Assert.True(await ann.Map.RemoveAsync("Client:1"));
        Assert.True(await bob.Map.RemoveAsync("Client:2"));

        Assert.Equal([DatabaseErrors.InUse], await ann.ReasonsAsync());
        Assert.Empty(await bob.ReasonsAsync());
        Assert.Equal([1, 3], await server.WithDbAsync(db => db.Tasks.Select(t => t.Id).OrderBy(id => id).ToListAsync()));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task A_deletion_in_a_tree_neither_deletes_nor_unlinks_another_users_row(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await new RowsServer<TreeDb>(database, AddRows) { ReplacesModel = true }.StartAsync();
        Folder deep = new(1), linked = new(1), own = new(1), kept = new(1);
        Folder middle = new(1) { ParentId = deep.Id }, child = new(1) { ParentId = own.Id };
        await server.SaveAsync(db => db.AddRange(deep, linked, own, kept, middle, child, new Folder(2) { ParentId = middle.Id, LinkId = linked.Id }));
        await server.SaveAsync(db => (db.Find<Folder>(kept.Id)!.LinkId, db.Find<Folder>(own.Id)!.ParentId) = (child.Id, child.Id));
        await using var ann = await server.DeviceAsync("1");

        foreach (var folder in (Folder[])[deep, linked, own]) Assert.True(await ann.Map.RemoveAsync($"Folder:{folder.Id}"));

        Assert.Equal([DatabaseErrors.InUse, DatabaseErrors.InUse], await ann.ReasonsAsync());
        Assert.Equal(5, await server.WithDbAsync(db => db.Set<Folder>().CountAsync()));
        // The context audits only in its synchronous SaveChanges. The refused deletions have left no trace.
        Assert.Equal([own.Id], await server.WithDbAsync(db => db.Set<Deletion>().Select(deletion => deletion.Id).ToListAsync()));
    }

    [Fact]
    public async Task SQL_Server_translates_the_queries_of_a_write()
    {
        await using var services = ShopDb.ServicesOf(db => db.UseSqlServer().AddInterceptors(new NoConnection()), hhs => CareDb.AddRows(hhs));
        var family = services.GetRequiredService<RowFamily>();
        await using var session = family.OpenDb();
        var write = new DeviceWrite(family, "1", new("carers/1", "Visit:1", "1", null, null), new ClaimsPrincipal(), CancellationToken.None);
        var cascade = new Cascade(write, session.Db, session.Db.Attach(new Visit { Id = 1 }));
        Func<Task>[] queries =
        [
            cascade.FindRowsOutsideAsync, () => family.Files.UsedKeysAsync(CancellationToken.None),
            () => family.Tables[0].Queries.IdsInTableAsync(session.Db, ["1"], default), new GoneRows(family, session.Db, default).PruneAsync,
            () => new BatchReceipts(new([write])).FindAsync(session.Db), () => new Receipts(write).HasAdjustmentAsync(session.Db, "0"),
        ];
        foreach (var query in queries) await Assert.ThrowsAsync<EntryPointNotFoundException>(query);
    }

    private static void AddRows(HhsBuilder hhs) => hhs.AddRows<TreeDb, long>("trees", rows =>
        rows.Table(db => db.Set<Folder>().Select(f => Row.For(f.Owner, f)), f => new { f.ParentId, f.LinkId }).CanDelete());

    /// <summary>Stops a query after its translation, before it connects.</summary>
    private sealed class NoConnection : DbConnectionInterceptor
    {
        public override ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection, ConnectionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default) =>
            throw new EntryPointNotFoundException();
    }

    internal sealed class TreeDb(DbContextOptions<TreeDb> options) : DbContext(options)
    {
        public override int SaveChanges()
        {
            var deleted = ChangeTracker.Entries<Folder>().Where(entry => entry.State == EntityState.Deleted).ToList();
            AddRange(deleted.Select(entry => new Deletion(entry.Entity.Id)));
            return base.SaveChanges();
        }

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Folder>().HasOne<Folder>().WithMany().HasForeignKey(f => f.ParentId).OnDelete(DeleteBehavior.Cascade);
            modelBuilder.Entity<Folder>().HasOne<Folder>().WithMany().HasForeignKey(f => f.LinkId).OnDelete(DeleteBehavior.SetNull);
            modelBuilder.Entity<Deletion>();
            modelBuilder.AddRowTables();
        }
    }

    internal sealed class Folder(long owner)
    {
        public Guid Id { get; set; } = Guid.NewGuid();
        public long Owner { get; set; } = owner;
        public Guid? ParentId { get; set; }
        public Guid? LinkId { get; set; }
    }

    internal sealed record Deletion(Guid Id);
}
