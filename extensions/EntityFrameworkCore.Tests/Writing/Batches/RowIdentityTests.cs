namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>The steps of a batch find their rows by the ids, so an id must lead to the same row in each.</summary>
public sealed class RowIdentityTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_batch_finds_a_filtered_row_again_and_never_takes_a_new_row_for_one_that_its_cascade_has_deleted()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await new RowsServer<TreeDb>(database, hhs => hhs.AddRows<TreeDb, int>("reps", rows =>
        {
            rows.Table(db => db.Set<Node>().IgnoreQueryFilters().Select(n => Row.For(n.RepId, n)), n => new { n.Code, n.ParentCode, n.Name })
                .CanAdd(rep => new Node { RepId = rep }, n => n.Code).CanEdit(n => new { n.ParentCode, n.Name }).CanDelete();
            rows.Table(db => db.Set<Note>().Select(n => Row.For(n.RepId, n)), n => n.NodeCode).CanAdd(rep => new Note { RepId = rep }, n => n.NodeCode);
            rows.Check(_ => (string?)null);
        })).StartAsync();
        await server.SaveAsync(db => db.AddRange(
        [
            .. Chain("a1", "a2"), .. Chain("shared"), new Node { Code = "foreign", ParentCode = "shared", RepId = 2 },
            .. Chain("b1", "b2", "b3"), .. Chain("c1", "c2", "c3"),
        ]));

        string?[] reasons =
        [
            await server.WriteAsync(new TestEntry().Add("Node", new { code = "new", name = Filtered }).Changes),
            // The cascade reaches another user's row by way of the moved one, which the new row would hide.
            await server.WriteAsync(new TestEntry().Edit("Node:shared", new { }, new { parentCode = "Node:a2" }).Delete("Node:a1")
                .Add("Node", new { code = "SHARED", parentCode = "Node:c1" }).Changes),
            await server.WriteAsync(Replacing("b1", "b3", "b3").Changes),
            await server.WriteAsync(Replacing("c1", "c3", "C3").Changes),
        ];

        Assert.Equal(new[] { null, "This Node would not be yours.", Gone, Gone }, reasons);
        Assert.Equal(11, await server.WithDbAsync(db => db.Set<Node>().IgnoreQueryFilters().CountAsync()));
    }

    private static IEnumerable<Node> Chain(params string[] codes) =>
        codes.Select((code, index) => new Node { Code = code, ParentCode = codes.ElementAtOrDefault(index - 1), RepId = 1 });

    // The note makes the server add the new row before it edits the old one.
    private static TestEntry Replacing(string root, string edited, string added)
    {
        string key = TestEntry.NewKey("Node");
        return new TestEntry().Delete($"Node:{root}").Edit($"Node:{edited}", new { }, new { name = "edited" })
            .Add(key, new { code = added }).Add("Note", new { nodeCode = key });
    }

    private const string Filtered = "filtered", Gone = "This Node was deleted, or is no longer yours.";

    private sealed class TreeDb(DbContextOptions<TreeDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var node = modelBuilder.Entity<Node>().HasQueryFilter(n => n.Name != Filtered);
            node.HasKey(n => n.Code);
            node.Property(n => n.Code).UseCollation("NOCASE");
            node.HasOne<Node>().WithMany().HasForeignKey(n => n.ParentCode).OnDelete(DeleteBehavior.Cascade);
            modelBuilder.Entity<Note>().HasOne<Node>().WithMany().HasForeignKey(n => n.NodeCode);
            modelBuilder.AddRowTables();
        }
    }

    private sealed class Node
    {
        public string Code { get; set; } = null!;
        public int RepId { get; set; }
        public string? ParentCode { get; set; }
        public string? Name { get; set; }
    }

    private sealed class Note
    {
        public int Id { get; set; }
        public int RepId { get; set; }
        public string? NodeCode { get; set; }
    }
}
