using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Replicas;
using static Hhs.EntityFrameworkCore.Tests.Writing.TestEntry;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>A user has one default address, and her addresses have unique ranks. Only an open address can change its street.</summary>
[Trait("Category", "Long")]
public sealed class DeviceOrderTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public async Task A_transaction_is_saved_if_its_changes_work_in_the_devices_order(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        var rows = ann.Peer.Rows(ann.Name);
        var addresses = rows.Table(ItemJsonContext.Default.JsonObject, "Address");
        await ann.GoOfflineAsync();

        await TransactAsync((1, "isDefault", false), (2, "isDefault", true));
        await TransactAsync((2, "isDefault", false), (1, "isDefault", true));
        await TransactAsync((1, "rank", 0), (2, "rank", 1), (1, "rank", 2));
        await TransactAsync((3, "state", "open"), (3, "street", "Elm"), (2, "street", "Oak"), (3, "state", "closed"));
        await TransactAsync((1, "street", "lost"), (2, "isDefault", true));
        await TransactAsync((1, "isDefault", false), (3, "isDefault", true));

        Assert.Equal([Duplicate, Duplicate], await ann.ReasonsAsync());
        Assert.Equal(["2 False open ", "1 False open Oak", "3 True closed Elm"], await DumpAsync(server));

        Task TransactAsync(params (int Id, string Name, JsonNode Value)[] edits) => rows.TransactAsync(tx =>
        {
            foreach (var (id, name, value) in edits)
            {
                tx.Update(addresses, $"Address:{id}", address =>
                {
                    var changed = address.DeepClone().AsObject();
                    changed[name] = value.DeepClone();
                    return changed;
                });
            }
        });
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_row_can_be_edited_before_a_later_step_deletes_it_or_takes_it_out_of_the_scope()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);

        var entry = new TestEntry().Edit("Address:1", new { }, new { street = "Elm" }).Add("Address", new { rank = 9, bookId = "Book:1" }).Delete("Book:1");

        Assert.Null(await server.WriteAsync(entry.Changes, entry.Steps));
        Assert.Empty(await DumpAsync(server));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_state_between_two_steps_must_pass_each_check_that_it_would_meet_alone()
    {
        using var database = new TestDatabase(Provider.Postgres);
        await using var server = await StartAsync(database);
        await server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync("""
            alter table "Address" add exclude ("RepId" with =) where ("State" = 'unlocked') deferrable initially deferred;
            update "Address" set "State" = 'unlocked' where "Id" = 2
            """));
        var before = await DumpAsync(server);

        // The states are refused by the batch's rule, by the scope's query, and by a deferred constraint.
        foreach (string state in (string[])["reopened", "hidden", "unlocked"])
        {
            var entry = Reopening(state);
            Assert.NotNull(await server.WriteAsync(entry.Changes, entry.Steps));
        }
        var readOnly = new TestEntry().Step("Address:3", new { state = "open", repId = 2 }).Edit("Address:3", new { }, new { street = "Elm" });
        Assert.NotNull(await server.WriteAsync(Showing(readOnly), readOnly.Steps));
        Assert.Equal(before, await DumpAsync(server));

        var allowed = Reopening("open");
        Assert.Null(await server.WriteAsync(allowed.Changes, allowed.Steps));
        Assert.Equal("3 False closed Elm", (await DumpAsync(server))[2]);

        static TestEntry Reopening(string state)
        {
            var entry = new TestEntry().Step("Address:3", new { state }).Edit("Address:3", new { }, new { street = "Elm" });
            entry.Changes[0] = Showing(entry)[0];
            return entry;
        }

        static List<Change<JsonObject>> Showing(TestEntry entry) => [entry.Changes[0] with { Before = new() { ["state"] = "closed" } }];
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Malformed_steps_write_no_other_row_and_hide_no_conflict()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        var before = await DumpAsync(server);
        string[] rubbish = ["null", "[]", "7", "{}", """{"\ud800":1}""", """{"rank":"\ud800"}""", """{"rank":1,"rank":{}}""", """{"street":"x"}"""];

        foreach (string values in rubbish)
        {
            var entry = new TestEntry().Edit("Address:1", new { street = "outdated" }, new { street = "Elm" }).Add(NewKey("Address"), new { rank = 1 });
            string[] keys = ["Address:2", "Address:1", "", "Address:1"];
            TransactionStep[] steps = [.. from key in keys select new TransactionStep(key, JsonElement.Parse(values))];
            Assert.NotNull(await server.WriteAsync(entry.Changes, steps));
        }

        Assert.Equal(before, await DumpAsync(server));
    }

    private static async Task<RowsServer<AddressDb>> StartAsync(TestDatabase database)
    {
        var server = await new RowsServer<AddressDb>(database, hhs => hhs.AddRows<AddressDb, int>("reps", rows =>
        {
            rows.Table(db => db.Set<Book>().Select(b => Row.For(b.Id, b)), b => b.Id).CanDelete();
            rows.Table(db => db.Set<Address>().Where(a => a.State != "hidden").Select(a => Row.For(a.RepId, a)),
                    a => new { a.BookId, a.Rank, a.IsDefault, a.State, a.Street })
                .CanAdd(rep => new Address { RepId = rep }, a => a.BookId).CanEdit(a => new { a.Rank, a.IsDefault, a.State, a.Street })
                .Check(change => change.Before?.State == "closed" && change.Before.Street != change.After!.Street ? "This address is closed." : null);
            rows.Check(batch => batch.Edited<Address>().Any(address => address.State == "reopened") ? "Only the office can do this." : null);
        })).StartAsync();
        await server.SaveAsync(db => db.Add(new Book()));
        Address[] addresses = [new() { Rank = 1, IsDefault = true }, new() { Rank = 2 }, new() { Rank = 3, State = "closed" }];
        foreach (var address in addresses) await server.SaveAsync(db => db.Add(address));
        return server;
    }

    private static async Task<List<string>> DumpAsync(RowsServer<AddressDb> server) =>
        (await server.WithDbAsync(db => db.Set<Address>().OrderBy(a => a.Id).ToListAsync())).ConvertAll(a => $"{a.Rank} {a.IsDefault} {a.State} {a.Street}");

    private const string Duplicate = "Another row already has this value.";

    private sealed class AddressDb(DbContextOptions<AddressDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var address = modelBuilder.Entity<Address>();
            address.HasIndex(a => a.RepId).IsUnique().HasFilter("\"IsDefault\"");
            address.HasIndex(a => new { a.RepId, a.Rank }).IsUnique();
            address.HasOne<Book>().WithMany().HasForeignKey(a => a.BookId);
            modelBuilder.AddRowTables();
        }
    }

    private sealed class Book
    {
        public int Id { get; set; }
    }

    private sealed class Address
    {
        public int Id { get; set; }
        public int RepId { get; set; } = 1;
        public int BookId { get; set; } = 1;
        public int Rank { get; set; }
        public bool IsDefault { get; set; }
        public string State { get; set; } = "open";
        public string? Street { get; set; }
    }
}
