using System.Diagnostics.Metrics;
using Hhs.Actors.Node;
using Hhs.Actors.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore.Tests.Publishing;

/// <summary>A comparison makes a scope's map equal to its queries, and does no other work.</summary>
public sealed class ComparisonTests
{
    private readonly SqlRecorder _sql = new();

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres), Trait("Category", "Long")]
    public async Task A_first_sync_has_the_rows_and_a_refresh_publishes_raw_changes_once(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        Assert.Equal(["Client:1", "Visit:1", "VisitTask:1"], await ann.KeysAsync());

        await using var other = database.Open<CareDb>();
        await other.Clients.ExecuteUpdateAsync(set => set.SetProperty(client => client.Name, "Renamed"));
        await other.Tasks.ExecuteDeleteAsync();
        await server.Sync.RefreshAsync();
        Assert.Null(await server.Family.Maps["1"].GetAsync("VisitTask:1"));
        await ann.SeesAsync("Client:1", "name", "Renamed");

        await server.Sync.RefreshAsync(1);
        string cursor = await server.Family.Maps.CursorAsync("1");
        _sql.Commands.Clear();
        await server.Sync.RefreshAsync();
        Assert.Equal(0, _sql.CountOf(SqlRecorder.KeyQuery));
        await server.Sync.RefreshAsync(1);
        Assert.Equal(1, _sql.CountOf(SqlRecorder.KeyQuery));
        Assert.Equal(0, _sql.CountOf(SqlRecorder.LeaseWrite));
        Assert.Equal(cursor, await server.Family.Maps.CursorAsync("1"));
        Assert.Equal(["1"], await server.Family.Maps.NamesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_regular_pass_finds_the_changes_of_another_program_and_reports_its_duration()
    {
        int passes = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument is { Meter.Name: HhsMeter.Name, Name: "hhs.rows.pass.duration" }) listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, _, _, _) => Interlocked.Increment(ref passes));
        listener.Start();
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await CareDb.StartAsync(database, rows => rows.CompareEvery = TimeSpan.FromMilliseconds(100));
        await using var ann = await server.DeviceAsync("1");

        await using var other = database.Open<CareDb>();
        await other.Visits.ExecuteUpdateAsync(set => set.SetProperty(visit => visit.CarerId, 1));
        await ann.SeesAsync("VisitTask:2", "text", "Task 2");
        await Eventually.Holds(() => passes > 0, "a pass is measured");
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Rows_that_cannot_be_published_are_logged_once_and_block_no_other_row()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        await using var other = database.Open<CareDb>();
        other.AddRange(new VisitTask { VisitId = 1, Text = new('x', 70_000) }, new VisitTask { VisitId = 1, Text = "half \ud800" });
        (await other.Clients.FindAsync(1))!.Address = new('x', 70_000);
        await other.SaveChangesAsync();
        await other.Database.ExecuteSqlAsync($"update Visits set Start = 'some day'");

        await server.Sync.RefreshAsync();
        await server.Sync.RefreshAsync(1);
        _sql.Commands.Clear();
        await server.Sync.RefreshAsync(1);
        Assert.Equal(0, _sql.CountOf(SqlRecorder.LeaseWrite));
        await ann.SeesAsync("VisitTask:4", "id", "4");
        Assert.Equal(["Client:1", "Visit:1", "VisitTask:1", "VisitTask:4"], await ann.KeysAsync());
        var logged = server.Log.Lines.Where(line => line.Level == LogLevel.Error).Select(line => line.Text.Split(" cannot be published to 'carers/1'"));
        Assert.Equal(["Client 1", "Visit 1", "VisitTask 3"], logged.Where(parts => parts.Length > 1).Select(parts => parts[0]).Order(StringComparer.Ordinal));

        await server.SaveAsync(db => db.Tasks.Find(3)!.Text = "Short");
        await ann.SeesAsync("VisitTask:3", "text", "Short");
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task An_outage_blocks_no_opening_of_a_published_scope_is_logged_once_and_is_made_up_for()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        var comparer = server.Services.GetRequiredKeyedService<IScopeComparer>("carers");
        Assert.True(await comparer.CompareAsync("1", default));
        Assert.True(await comparer.CompareAsync("2", default));
        await using (var other = database.Open<CareDb>()) await other.Clients.ExecuteUpdateAsync(set => set.SetProperty(c => c.Name, "New"));
        _sql.BeforeQuery = _ => throw new IOException("The database is down.");
        await using var ann = await server.DeviceAsync("1");
        await using var bob = await server.DeviceAsync("2");
        await ann.SeesAsync("Client:1", "name", "Client 1");
        await Assert.ThrowsAsync<IOException>(() => server.Sync.RefreshAsync(1));
        await Assert.ThrowsAsync<IOException>(() => server.Sync.RefreshAsync());

        _sql.BeforeQuery = _ => Task.CompletedTask;
        await ann.SeesAsync("Client:1", "name", "New");
        await bob.SeesAsync("Client:2", "name", "New");
        await Eventually.Holds(() => server.Log.Has("are published again"), "the end is logged");
        Assert.Single(server.Log.Lines, line => line.Text.StartsWith("The rows of 'carers' cannot be published", StringComparison.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_scope_that_was_never_published_does_not_open_until_the_migration_is_applied()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await using var other = database.Open<CareDb>();
        await other.Database.ExecuteSqlAsync($"alter table HhsScope rename to Missing");
        await using var ann = new RowsDevice("1", "carers/1", server.Port);

        var error = await Assert.ThrowsAnyAsync<HhsException>(() => ann.Map.CountAsync());
        Assert.Contains("cannot fill this collection", error.Message, StringComparison.Ordinal);
        Assert.True(server.Log.Has("add a migration and apply it"));

        await other.Database.ExecuteSqlAsync($"alter table Missing rename to HhsScope");
        await ann.SeesAsync("Client:1", "name", "Client 1");
    }

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    [Trait("Category", "Long")]
    public async Task A_request_waits_for_a_foreign_lease_and_publishing_the_id_does_not_touch_an_offline_edit(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        await server.Sync.RefreshAsync(1);
        await SetLeaseAsync(DateTime.UtcNow.AddDays(1));
        string key = await ann.AddAsync("Visit", new() { ["clientId"] = "Client:1", ["start"] = "2027-02-01T09:00:00Z" });
        await Eventually.Holds(async () => await server.Family.Maps["1"].GetAsync(key) is not null, "the visit is saved");
        await ann.GoOfflineAsync();
        await ann.SetAsync(key, "notes", "First");

        int polls = _sql.CountOf("\"LeaseUntil\"");
        var refresh = server.Sync.RefreshAsync(1);
        await Eventually.Holds(() => refresh.IsCompleted || _sql.CountOf("\"LeaseUntil\"") > polls + 3, "the comparison has met the lease");
        Assert.False(refresh.IsCompleted);
        await SetLeaseAsync(DateTime.UtcNow.AddSeconds(-1));
        await refresh;
        var published = (await server.Family.Maps["1"].GetAsync(key))!;
        Assert.Equal(3, (int)published["id"]!);
        Assert.False(published.ContainsKey("notes"));

        Assert.Empty(await ann.ReasonsAsync());
        Assert.Empty(await ann.Map.ConflictsAsync());
        Assert.Equal("First", await server.WithDbAsync(db => db.Visits.Where(visit => visit.Id == 3).Select(visit => visit.Notes).SingleAsync()));

        Task SetLeaseAsync(DateTime until) => server.WithDbAsync(db => server.Family.Scopes.Query(db, "1")
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.LeaseUntil, until).SetProperty(row => row.LeaseOwner, Guid.AllBitsSet)));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_write_that_a_device_saves_during_a_comparison_is_not_overwritten_with_an_older_value()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        await server.Sync.RefreshAsync(1);
        await using var changes = server.Family.Maps["1"].ChangesAsync(withAll: true).GetAsyncEnumerator();
        await changes.MoveNextAsync();

        // The comparison reads the map before the first edit, and the visits between the two edits.
        Queue<(string Query, string Notes)> edits = new([("FROM \"Tasks\"", "First"), (SqlRecorder.KeyQuery, "Second")]);
        var isWriting = false;
        _sql.BeforeQuery = async command =>
        {
            if (isWriting || !edits.TryPeek(out var edit) || !command.Contains(edit.Query, StringComparison.Ordinal)) return;
            isWriting = true;
            await ann.SetAsync("Visit:1", "notes", edits.Dequeue().Notes);
            await Eventually.Holds(async () => $"{(await server.Family.Maps["1"].GetAsync("Visit:1"))!["notes"]}" == edit.Notes, "the edit is saved");
            isWriting = false;
        };
        await server.Sync.RefreshAsync(1);
        Assert.Empty(edits);

        List<string> notes = [];
        await ReadUntilAsync("notes", "Second");
        await server.SaveAsync(db => db.Clients.Find(1)!.Name = "Last");
        await ReadUntilAsync("name", "Last");
        Assert.Equal(["Second"], notes.SkipWhile(note => note == "First").Distinct());

        async Task ReadUntilAsync(string property, string value)
        {
            do
            {
                Assert.True(await changes.MoveNextAsync());
                if (changes.Current.Item?["notes"] is { } note) notes.Add($"{note}");
            }
            while ($"{changes.Current.Item?[property]}" != value);
        }
    }
}
