using Hhs.EntityFrameworkCore.Tests.Mapping;
using Microsoft.Extensions.DependencyInjection;
using Rows = Hhs.EntityFrameworkCore.RowsBuilder<Hhs.EntityFrameworkCore.Tests.Migrations.AddedTableTests.KindsDb, int>;

namespace Hhs.EntityFrameworkCore.Tests.Migrations;

/// <summary>A release begins to sync the table to which an old column refers.</summary>
public sealed class AddedTableTests
{
    private Action<Rows> _release = rows => Tickets(rows).CanAdd(user => new Ticket { UserId = user, KindId = 1 }).CanEdit(t => t.Title);

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task An_old_app_keeps_the_value_of_a_foreign_key_while_a_new_app_sets_its_reference()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        var (old, next) = (ann.Peer.Rows(ann.Name).Table<OldTicket>("Ticket"), ann.Peer.Rows(ann.Name).Table<NewTicket>("Ticket"));
        await ann.GoOfflineAsync();
        await old.PutAsync("Ticket:1", new("flood", 1));
        string added = await old.AddAsync(new("door", 0));

        _release = rows =>
        {
            rows.Table(db => db.Set<Ticket>().Select(t => Row.For(t.UserId, t)), t => new { t.Title, t.KindId, Kind = t.KindId })
                .AsPlainValue(t => t.KindId)   // old apps read kindId, and new apps use kind
                .CanAdd(user => new Ticket { UserId = user, KindId = 1 })
                .CanEdit(t => new { t.Title, t.KindId });
            Kinds(rows);
        };
        await server.RestartAsync();
        Assert.Empty(await ann.ReasonsAsync());
        await ann.SeesAsync(added, "kind", "Kind:1");
        await ann.SeesAsync("Ticket:1", "kind", "Kind:1");
        await next.PutAsync("Ticket:1", new("flood", "Kind:2"));
        string newer = await next.AddAsync(new("roof", "Kind:2"));

        Assert.Empty(await ann.ReasonsAsync());
        foreach (string key in (string[])["Ticket:1", newer]) await ann.SeesAsync(key, "kindId", "2");
        Assert.Equal([new("door", 1), new("flood", 2), new OldTicket("roof", 2)], (await old.ToDictionaryAsync()).Values.OrderBy(ticket => ticket.Title));
        Assert.False(server.Log.Has(Warning));

        // Kind 3 belongs to another user.
        await old.UpdateAsync("Ticket:1", ticket => ticket with { KindId = 3 });
        await old.AddAsync(new("foreign", 3));
        await next.UpdateAsync(added, ticket => ticket with { Kind = "Kind:3" });
        const string Mismatch = "KindId does not fit the row's other columns.";
        Assert.Equal(["Its Kind was deleted, or is no longer yours.", Mismatch, Mismatch], (await ann.ReasonsAsync()).Order(StringComparer.Ordinal));
        Assert.False(await server.WithDbAsync(db => db.Set<Ticket>().AnyAsync(ticket => ticket.KindId == 3)));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(true), InlineData(false)]
    public async Task The_server_warns_once_if_a_value_turns_into_a_reference(bool keepsValue)
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        await server.SaveAsync(db => db.Add(new Ticket { UserId = 1, KindId = 1 }));
        await server.Sync.RefreshAsync(1);

        _release = rows => _ = (keepsValue ? Tickets(rows).AsPlainValue(t => t.KindId) : Tickets(rows), Kinds(rows));
        await server.RestartAsync();
        await server.Sync.RefreshAsync(1);

        Assert.Equal(keepsValue ? "1" : "Kind:1", $"{(await server.Family.Maps["1"].GetAsync("Ticket:1"))!["kindId"]}");
        Assert.Equal(keepsValue ? 0 : 1, server.Log.Lines.Count(line => line.Text.Contains(Warning, StringComparison.Ordinal)));
    }

    [Fact]
    public void The_start_stops_if_devices_could_set_a_plain_value_or_it_is_not_synced()
    {
        using var services = ShopDb.ServicesOf(db => db.UseSqlite(), hhs => hhs.AddRows<CareDb, int>("carers", rows =>
        {
            rows.Table(db => db.Visits.Select(v => Row.For(v.CarerId, v)), v => v.Notes);
            var tasks = rows.Table(db => db.Tasks.Select(t => Row.For(t.Id, t)), t => t.VisitId).AsPlainValue(t => t.VisitId).CanEdit(t => t.VisitId);
            Assert.Contains("has no synced column Text", Assert.Throws<ArgumentException>(() => tasks.AsPlainValue(t => t.Text)).Message);
        }));
        var error = Assert.Throws<InvalidOperationException>(() => services.GetRequiredService<RowFamily>().Tables);
        Assert.Contains("devices cannot set VisitId, because they get only its plain value", error.Message);
    }

    private async Task<RowsServer<KindsDb>> StartAsync(TestDatabase database)
    {
        var server = await new RowsServer<KindsDb>(database, hhs => hhs.AddRows("users", _release)).StartAsync();
        await server.SaveAsync(db => db.AddRange(
            new Kind { Id = 1, UserId = 1 }, new Kind { Id = 2, UserId = 1 }, new Kind { Id = 3, UserId = 2 }, new Ticket { UserId = 1, KindId = 1 }));
        return server;
    }

    private static TableBuilder<KindsDb, int, Ticket> Tickets(Rows rows) =>
        rows.Table(db => db.Set<Ticket>().Select(t => Row.For(t.UserId, t)), t => new { t.Title, t.KindId });

    private static TableBuilder<KindsDb, int, Kind> Kinds(Rows rows) => rows.Table(db => db.Set<Kind>().Select(k => Row.For(k.UserId, k)), k => k.UserId);

    internal sealed class KindsDb(DbContextOptions<KindsDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Ticket>().HasOne<Kind>().WithMany().HasForeignKey(ticket => ticket.KindId);
            modelBuilder.AddRowTables();
        }
    }

    private sealed class Kind
    {
        public int Id { get; set; }
        public int UserId { get; set; }
    }

    private sealed class Ticket
    {
        public int Id { get; set; }
        public int UserId { get; set; }
        public string Title { get; set; } = "leak";
        public int KindId { get; set; }
    }

    private sealed record OldTicket(string Title, int KindId);

    private sealed record NewTicket(string Title, string Kind);

    private const string Warning = "had Ticket.KindId as a plain value";
}
