using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>EF Core cascades a deletion to the children that are loaded, also where the database would not.</summary>
public sealed class LoadedChildTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_deletion_changes_no_loaded_child_outside_the_scope()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        await server.SaveAsync(db => db.AddRange(
            new Node(1, 1), new Node(11, 2) { LinkId = 1 },
            new Node(2, 1), new Node(12, 1) { ParentId = 2 }, new Node(22, 2) { ParentId = 12 },
            new Node(3, 1) { IsSoft = true }, new Node(13, 2) { LinkId = 3 },
            new Node(4, 1), new Pin { NodeId = 4 },
            new Node(5, 1) { IsSoft = true, LoadsAll = false }, new Node(15, 2) { LinkId = 5 },
            new Node(6, 1), new Node(16, 1) { ParentId = 6 },
            new Node(7, 1) { CascadesInSave = true }, new Pin { NodeId = 7 }));
        await using var ann = await server.DeviceAsync("1");

        for (int id = 1; id <= 7; id++) Assert.True(await ann.Map.RemoveAsync($"Node:{id}"));

        Assert.Equal(Enumerable.Repeat(DatabaseErrors.InUse, 5), await ann.ReasonsAsync());
        var nodes = await server.WithDbAsync(db => db.Set<Node>().Where(n => !n.IsDeleted).OrderBy(n => n.Id).ToListAsync());
        Assert.Equal(["1>", "2>", "3>", "4>", "7>", "11>1", "12>2", "13>3", "15>5", "22>12"], nodes.Select(n => $"{n.Id}>{n.LinkId ?? n.ParentId}"));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_deletion_in_a_loaded_cycle_is_refused_unless_it_is_soft()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        await server.SaveAsync(db => db.AddRange(
            new Node(1, 1), new Node(11, 1) { ParentId = 1 },
            new Node(2, 1), new Node(12, 1) { ParentId = 2 },
            new Node(3, 1) { IsSoft = true }, new Node(13, 1) { ParentId = 3, IsSoft = true }));
        Assert.Null(await server.WriteAsync(Moving(1, below: 11).Changes));
        Assert.Null(await server.WriteAsync(Moving(3, below: 13).Changes));
        var together = Moving(2, below: 12).Delete("Node:12");

        Assert.Equal(DatabaseErrors.InUse, await server.WriteAsync(new TestEntry().Delete("Node:11").Changes));
        Assert.Equal("Its Node was deleted, or is no longer yours.", await server.WriteAsync(together.Changes, together.Steps));
        Assert.Null(await server.WriteAsync(new TestEntry().Delete("Node:13").Changes));

        var nodes = await server.WithDbAsync(db => db.Set<Node>().Where(n => !n.IsDeleted).OrderBy(n => n.Id).ToListAsync());
        Assert.Equal(["1>11", "2>", "11>1", "12>2"], nodes.Select(n => $"{n.Id}>{n.ParentId}"));

        static TestEntry Moving(int id, int below) => new TestEntry().Edit($"Node:{id}", new { parentId = (string?)null }, new { parentId = $"Node:{below}" });
    }

    private static Task<RowsServer<NodeDb>> StartAsync(TestDatabase database) =>
        new RowsServer<NodeDb>(database, hhs => hhs.AddRows<NodeDb, int>("reps", Declare)).StartAsync();

    private static void Declare(RowsBuilder<NodeDb, int> rows) =>
        rows.Table(db => db.Set<Node>().Where(n => !n.IsDeleted).Select(n => Row.For(n.Owner, n)), n => new { n.IsSoft, n.ParentId })
            .CanEdit(n => n.ParentId).CanDelete().Check(async change =>
            {
                await change.Db.Set<Pin>().LoadAsync();
                if (change.Before!.LoadsAll) await change.Db.Set<Node>().LoadAsync();
                if (change.Before.CascadesInSave) change.Db.ChangeTracker.CascadeDeleteTiming = CascadeTiming.OnSaveChanges;
                return null;
            });

    internal sealed class NodeDb(DbContextOptions<NodeDb> options) : DbContext(options)
    {
        public override Task<int> SaveChangesAsync(CancellationToken cancellationToken = default)
        {
            foreach (var entry in ChangeTracker.Entries<Node>().Where(entry => entry is { State: EntityState.Deleted, Entity.IsSoft: true }).ToList())
                (entry.State, entry.Entity.IsDeleted) = (EntityState.Unchanged, true);
            return base.SaveChangesAsync(cancellationToken);
        }

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Node>().HasOne<Node>().WithMany().HasForeignKey(n => n.ParentId).OnDelete(DeleteBehavior.ClientCascade);
            modelBuilder.Entity<Node>().HasOne<Node>().WithMany().HasForeignKey(n => n.LinkId);
            modelBuilder.Entity<Pin>().HasOne<Node>().WithMany().HasForeignKey(p => p.NodeId).OnDelete(DeleteBehavior.Restrict);
            modelBuilder.AddRowTables();
        }
    }

    internal sealed class Node(int id, int owner)
    {
        public int Id { get; set; } = id;
        public int Owner { get; set; } = owner;
        public int? ParentId { get; set; }
        public int? LinkId { get; set; }
        public bool LoadsAll { get; set; } = true;
        public bool CascadesInSave { get; set; }
        public bool IsSoft { get; set; }
        public bool IsDeleted { get; set; }
    }

    internal sealed class Pin
    {
        public int Id { get; set; }
        public int NodeId { get; set; }
    }
}
