using System.ComponentModel.DataAnnotations;
using System.Data.Common;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Hosting;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>The code, table and column of a refusal, as an app gets them.</summary>
public sealed class RefusalCodeTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public async Task A_refusal_has_a_code_and_names_the_column_at_fault_by_its_name_on_devices(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await new RowsServer<ShelfDb>(database, AddRows) { ReplacesModel = true }.StartAsync();
        await server.SaveAsync(db => db.Add(new Shelf { Id = 1, Owner = "ann" }));
        await server.SaveAsync(db => db.Add(new Book { Id = 100, Owner = "ann", ShelfId = 1, Isbn = "1" }));
        await using var ann = await server.DeviceAsync("ann");
        var rows = ann.Peer.Rows(ann.Name);
        await ann.GoOfflineAsync();
        await server.WithDbAsync(db => db.Set<Book>().ExecuteUpdateAsync(set => set.SetProperty(book => book.Remarks, "torn")));

        await ann.SetAsync("Book:100", "notes", "new");
        await ann.SetAsync("Book:100", "shelfId", null);
        await ann.SetAsync("Book:100", "isbn", null);
        await ann.AddAsync("Book", NewBook("2", "notes", "much too long"));
        await ann.AddAsync("Book", NewBook("2", "notes", 5));
        await ann.AddAsync("Book", NewBook("2", "shelfId", "Shelf:9"));
        await ann.AddAsync("Book", NewBook("2", "no column!", 1));
        await ann.AddAsync("Book", NewBook("1"));
        await ann.AddAsync("Book", NewBook("rule"));
        await ann.AddAsync("Book", NewBook("saving"));
        await ann.AddAsync("Books", NewBook("2"));
        await ann.Map.RemoveAsync("Shelf:1");
        await ann.SyncAsync();
        Assert.Equal(
            [
                "conflict Book notes", "not-allowed Book shelfId", "required Book isbn", "too-long Book notes", "invalid Book notes",
                "reference-gone Book shelfId", "unknown-column Book ", "duplicate Book isbn", "rule Book ", "rule Book isbn", "unknown-table Books ",
                "foreign-key Shelf ",
            ],
            (await rows.RejectedAsync()).Select(Describe));

        await rows.DismissRejectedAsync();
        var (shelves, books) = (rows.Table(ItemJsonContext.Default.JsonObject, "Shelf"), rows.Table(ItemJsonContext.Default.JsonObject, "Book"));
        await rows.TransactAsync(tx => { tx.Add(books, NewBook("1", "shelfId", tx.Add(shelves, []))); });
        await ann.SyncAsync();
        var ofTransaction = (await rows.RejectedAsync()).OrderBy(row => row.Table).Select(row => $"{row.Table}: {Describe(row)}");
        Assert.Equal(["Book: duplicate Book isbn", "Shelf: duplicate Book "], ofTransaction);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refusal_that_is_answered_again_from_its_receipt_keeps_its_code()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await new RowsServer<ShelfDb>(database, AddRows).StartAsync();
        var change = new Change<JsonObject>("books/ann", $"Book:n{Guid.NewGuid():N}", "ann", null, [])
        {
            WriteId = "1", Written = [new("notes", JsonElement.Parse("\"much too long\""), JsonElement.Parse("null"))],
        };
        var batch = new WriteBatch([new(server.Family, "ann", change, new(), default)]);
        var first = Assert.Single(await EntryWriter.WriteAsync(batch));
        Assert.Equal("too-long/Book/notes", $"{first.Detail}");
        Assert.Equal([first], await EntryWriter.WriteAsync(batch));

        // An earlier release has stored no code.
        await server.WithDbAsync(db => db.Set<HhsWrite>().ExecuteUpdateAsync(set => set.SetProperty(receipt => receipt.Hashes, (string?)null)));
        Assert.Equal([first with { Detail = null }], await EntryWriter.WriteAsync(batch));
    }

    [Fact]
    public void The_message_of_a_database_names_a_column_only_if_it_is_about_one_synced_column_of_the_table()
    {
        var services = new ServiceCollection().AddLogging().AddDbContext<ShelfDb>(options => options.UseSqlite());
        AddRows(services.AddHhs(_ => { }));
        using var provider = services.BuildServiceProvider();
        var books = provider.GetRequiredService<RowFamily>().TableOf("Book:")!;
        (string Message, string? Column)[] cases =
        [
            ("SQLite Error 19: 'UNIQUE constraint failed: Book.Owner, Book.Isbn'.", "isbn"),
            ("SQLite Error 19: 'UNIQUE constraint failed: Book.Remarks, Book.Isbn'.", null),
            ("SQLite Error 19: 'NOT NULL constraint failed: Book.Remarks'.", "notes"),
            ("SQLite Error 19: 'NOT NULL constraint failed: Audit.Remarks'.", null),
            ("SQLite Error 19: 'NOT NULL constraint failed: Book.Owner'.", null),
            ("Duplicate entry 'column 'Remarks'' for key 'book.IX_Book_Owner_Isbn'", "isbn"),
            ("Column 'Isbn' cannot be null", "isbn"),
            ("Data too long for column 'Remarks' at row 1", "notes"),
            ("Cannot add or update a child row: (`a`.`Book`, CONSTRAINT `FK_Book_Shelf_ShelfId` FOREIGN KEY (`ShelfId`) REFERENCES `Shelf` (`Id`))", "shelfId"),
            ("Cannot insert duplicate key row in object 'dbo.Book' with unique index 'IX_Book_Owner_Isbn'. The duplicate key value is (a, 1).", "isbn"),
            ("The INSERT statement conflicted with the FOREIGN KEY constraint \"FK_Book_Shelf_ShelfId\". The conflict occurred in column 'Id'.", "shelfId"),
            ("Something else", null),
        ];
        Assert.Equal(cases, cases.Select(each => (each.Message, FaultyColumn.Find(books, new DbUpdateException("", new Error(each.Message)))?.JsonName)));
    }

    private static string Describe(RejectedRow row) => $"{row.Code} {row.CauseTable} {row.Column}";

    private static JsonObject NewBook(string isbn, string property = "notes", JsonNode? value = null) =>
        new() { ["shelfId"] = "Shelf:1", ["isbn"] = isbn, [property] = value };

    private static void AddRows(HhsBuilder hhs) => hhs.AddRows<ShelfDb, string>("books", rows =>
    {
        rows.CompareEvery = TimeSpan.FromHours(1);
        rows.Table(db => db.Set<Shelf>().Select(s => Row.For(s.Owner, s)), s => s.Owner).CanAdd(owner => new Shelf { Id = 2, Owner = owner }).CanDelete();
        rows.Table(db => db.Set<Book>().Select(b => Row.For(b.Owner, b)), b => new { b.ShelfId, b.Isbn, Notes = b.Remarks })
            .CanAdd(owner => new Book { Owner = owner }, b => b.ShelfId)
            .CanEdit(b => new { b.Isbn, b.Remarks })
            .Check(change => change.After is { Isbn: "rule" } ? "No." : null);
    });

    private sealed class Error(string message) : DbException(message);

    internal sealed class ShelfDb(DbContextOptions<ShelfDb> options) : DbContext(options)
    {
        public override Task<int> SaveChangesAsync(bool acceptAllChangesOnSuccess, CancellationToken cancellationToken = default) =>
            ChangeTracker.Entries<Book>().Any(book => book.Entity.Isbn == "saving")
                ? throw new ValidationException(new ValidationResult("That is no ISBN.", [nameof(Book.Isbn)]), null, null)
                : base.SaveChangesAsync(acceptAllChangesOnSuccess, cancellationToken);

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Book>().HasOne<Shelf>().WithMany().HasForeignKey(b => b.ShelfId).OnDelete(DeleteBehavior.Restrict);
            modelBuilder.Entity<Book>().HasIndex(b => new { b.Owner, b.Isbn }).IsUnique();
            modelBuilder.AddRowTables();
        }
    }

    internal sealed class Shelf
    {
        public int Id { get; set; }
        [MaxLength(10)] public string Owner { get; set; } = "";
    }

    internal sealed class Book
    {
        public int Id { get; set; }
        public int ShelfId { get; set; }
        [MaxLength(10)] public string Owner { get; set; } = "";
        [MaxLength(10)] public string Isbn { get; set; } = "";
        [MaxLength(10)] public string? Remarks { get; set; }
    }
}
