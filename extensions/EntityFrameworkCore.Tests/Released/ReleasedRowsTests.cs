using System.IO.Compression;
using Hhs.Hosting;
using Hhs.Hosting.Tests;
using Hhs.Peer;

namespace Hhs.EntityFrameworkCore.Tests.Released;

/// <summary>Each archive has the database, the server's store and a device of one release. The device has saved, rejected and unsaved writes.</summary>
[Trait("Category", "Long")]
public sealed class ReleasedRowsTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("2a11380e"), InlineData("46bacd00"), InlineData("3a9af6486"), InlineData("07391fb28"), InlineData("3fb3bdd93")]
    public async Task The_tables_and_stores_of_a_release_open_whole_and_its_unsaved_writes_are_applied(string release)
    {
        using var stored = new DataFolder();
        using var database = new TestDatabase(Provider.Sqlite);
        await ZipFile.ExtractToDirectoryAsync(Path.Join(AppContext.BaseDirectory, "Released", $"{release}.zip"), stored.Path);
        File.Move(Path.Join(stored.Path, "care.db"), database.Name);
        await using var server = await new RowsServer<VisitsDb>(database, AddRows)
        {
            Configure = builder => builder.Configuration["Hhs:data-directory"] = Path.Join(stored.Path, "server"),
        }.StartAsync();
        string[] chores = ["offline, for a saved visit (added and saved)", "offline, for an unsaved visit (added offline)"];
        string[] visits = ["added and saved, 7.00", "added offline, 3.00", "edited offline, 10.50"];

        await using (var offline = DeviceOf("ann", "nowhere"))
            Assert.Equal([.. visits, "wrong, 0.00", .. chores, $"Visit:1: {Wrong}"], await ShowAsync(offline));
        await using var ann = DeviceOf("ann", "sync");
        Assert.Equal([.. visits, "second, 0.00", .. chores, $"Visit:1: {Wrong}", $"Visit:2: {Wrong}"], await SyncAndShowAsync(ann));
        await using var fresh = DeviceOf("new", "sync");
        Assert.Equal([.. visits, "second, 0.00", .. chores], await SyncAndShowAsync(fresh));

        var rows = await server.WithDbAsync(db => db.Visits.OrderBy(visit => visit.Id).Select(visit => visit.Id + " " + visit.Notes).ToListAsync());
        Assert.Equal(["1 edited offline", "2 second", "4 added and saved", "5 added offline"], rows);
        Assert.Equal([4, 5], await server.WithDbAsync(db => db.Chores.OrderBy(chore => chore.Id).Select(chore => chore.VisitId).ToListAsync()));
        Assert.True(await server.Sync.RestoreReportAsync() is { IsPaused: false, IsComplete: true, LostWrites: [] });
        Assert.Equal("Chore, Visit", (string?)(await server.Family.Maps["1"].GetAsync(VersionMarker.Key))!["tables"]);

        HhsPeer DeviceOf(string folder, string path) => new()
        {
            Folder = Path.Join(stored.Path, folder), Server = new($"http://127.0.0.1:{server.Port}/{path}"), Token = _ => Task.FromResult<string?>("1"),
        };

        async Task<List<string>> SyncAndShowAsync(HhsPeer device)
        {
            await device.Rows(Name).Table<VisitRow>("Visit").CountAsync();
            Assert.True(await device.SyncAsync(Hang.Wait));
            await server.Sync.RefreshAsync(1);
            Assert.True(await device.SyncAsync(Hang.Wait));
            return await ShowAsync(device);
        }
    }

    private static async Task<List<string>> ShowAsync(HhsPeer device)
    {
        var rows = device.Rows(Name);
        var (visits, chores) = (await rows.Table<VisitRow>("Visit").ToDictionaryAsync(), await rows.Table<ChoreRow>("Chore").ToDictionaryAsync());
        return
        [
            .. visits.Values.Select(visit => FormattableString.Invariant($"{visit.Notes}, {visit.Fee:0.00}")).Order(StringComparer.Ordinal),
            .. chores.Values.Select(chore => $"{chore.Text} ({visits[chore.VisitId].Notes})").Order(StringComparer.Ordinal),
            .. (await rows.RejectedAsync()).Select(write => $"{write.Key}: {write.Reason}").Order(StringComparer.Ordinal),
        ];
    }

    private static void AddRows(HhsBuilder hhs) => hhs.AddRows<VisitsDb, int>("carers", rows =>
    {
        rows.ForgetHistoryEvery = rows.KeepReceipts = TimeSpan.MaxValue;
        rows.Table(db => db.Visits.Select(v => Row.For(v.CarerId, v)), v => new { v.Notes, v.Fee })
            .CanAdd(carer => new Visit { CarerId = carer }, v => v.Fee)
            .CanEdit(v => v.Notes)
            .CanDelete()
            .Check(change => change.After is { Notes: "wrong" } ? Wrong : null);
        rows.Table(db => from v in db.Visits join c in db.Chores on v.Id equals c.VisitId select Row.For(v.CarerId, c), c => new { c.VisitId, c.Text })
            .CanAdd(_ => new Chore(), c => new { c.VisitId, c.Text });
    });

    private sealed class VisitsDb(DbContextOptions<VisitsDb> options) : DbContext(options)
    {
        public DbSet<Visit> Visits => Set<Visit>();

        public DbSet<Chore> Chores => Set<Chore>();

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Chore>().HasOne<Visit>().WithMany().HasForeignKey(chore => chore.VisitId);
            modelBuilder.AddRowTables();
        }
    }

    private sealed class Visit
    {
        public int Id { get; set; }
        public int CarerId { get; set; }
        public string? Notes { get; set; }
        public decimal Fee { get; set; }
    }

    private sealed class Chore
    {
        public int Id { get; set; }
        public int VisitId { get; set; }
        public string Text { get; set; } = "";
    }

    private sealed record VisitRow(string? Notes, decimal Fee);

    private sealed record ChoreRow(string VisitId, string Text);

    private const string Name = "carers/1", Wrong = "This note is wrong.";
}
