using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.EntityFrameworkCore.Tests.Writing;
using Hhs.Replicas;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore.Tests.Publishing;

/// <summary>A change has only its own rows compared, unless the map would then be wrong. The regular pass runs only once an hour here.</summary>
[Trait("Category", "Long")]
public sealed class PartialComparisonTests
{
    private readonly SqlRecorder _sql = new();

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public async Task A_change_in_a_large_scope_reads_only_a_few_rows(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartLargeAsync(database);
        PublisherOf(server).ReconnectWait = Hang.Wait;
        await using var ann = await server.DeviceAsync("1");
        Assert.True(await CountReadsAsync(() => server.Sync.RefreshAsync(1)) > 1000);

        Func<Task>[] changes =
        [
            () => SaveAsync(db => db.Visits.Find(1)!.Notes = "Office", "Visit:1", "notes", "Office"),
            () => SaveAsync(db => db.Add(new VisitTask { VisitId = 1, Text = "New" }), "VisitTask:1003", "text", "New"),
            () => SaveAsync(db => db.Tasks.Find(1003)!.VisitId = 2, "VisitTask:1003", "text", null),
            () => SaveAsync(db => db.Remove(db.Tasks.Find(1)!), "VisitTask:1", "text", null),
            () => SaveAsync(db => db.Add(new Visit { CarerId = 1, ClientId = 2, Start = CareDb.Morning.AddDays(1) }), "Client:2", "name", "Client 2"),
            () => ann.SetAsync("Visit:1", "notes", "Device"),
            async () => await ann.SeesAsync(await ann.AddAsync("VisitTask", new() { ["visitId"] = "Visit:1", ["text"] = "Mine" }), "id", "1004"),
            () => ann.Map.RemoveAsync("VisitTask:3"),
        ];
        foreach (var (index, change) in changes.Index())
        {
            int reads = await CountReadsAsync(change);
            Assert.True(reads <= 40, $"change {index} has read {reads} rows, most of them by {_sql.Results.MaxBy(query => query.Reads).Sql}");
        }
        Assert.Empty(await ann.ReasonsAsync());

        async Task SaveAsync(Action<CareDb> change, string key, string property, string? value)
        {
            await server.SaveAsync(change);
            await ann.SeesAsync(key, property, value);
        }

        // The sync also reconnects the device. The state of the scope is left out, because waiting reads it any number of times.
        async Task<int> CountReadsAsync(Func<Task> change)
        {
            _sql.Results.Clear();
            await change();
            await ann.SyncAsync();
            await Eventually.Holds(() => IsPublishedAsync(server), "the change is compared");
            return _sql.Results.Where(query => !query.Sql.Contains("\"HhsScope\"", StringComparison.Ordinal)).Sum(query => Math.Max(query.Reads - 1, 0));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_large_scope_is_compared_whole_when_a_device_comes_back_after_the_wait()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartLargeAsync(database);
        PublisherOf(server).ReconnectWait = TimeSpan.FromMilliseconds(1);
        await using var ann = await server.DeviceAsync("1");
        await ann.GoOfflineAsync();
        await Eventually.Holds(async () =>
        {
            _sql.Commands.Clear();
            await server.Sync.RefreshAsync();
            return _sql.CountOf("FROM \"Clients\"") + _sql.CountOf("JOIN \"Clients\"") == 0;
        }, "a pass reads no scope");

        await RenameClientAsync(database);
        ann.GoOnline();
        await ann.SeesAsync("Client:1", "name", "Raw");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_pass_still_finds_a_raw_change_beside_a_published_edit()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        await RenameClientAsync(database);

        await server.SaveAsync(db => db.Visits.Find(1)!.Notes = "Office");
        await ann.SeesAsync("Visit:1", "notes", "Office");
        await ann.SeesAsync("Client:1", "name", "Client 1");
        await server.Sync.RefreshAsync();
        await ann.SeesAsync("Client:1", "name", "Raw");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_row_brings_the_parents_that_the_map_lacks_and_a_parent_takes_its_children_away()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        await RawAsync(database, db => db.Visits.ExecuteUpdateAsync(set => set.SetProperty(visit => visit.CarerId, 1)));

        await server.SaveAsync(db => db.Tasks.Find(2)!.Text = "Edited");
        await ann.SeesAsync("VisitTask:2", "text", "Edited");
        Assert.Equal(["Client:1", "Client:2", "Visit:1", "Visit:2", "VisitTask:1", "VisitTask:2"], await ann.KeysAsync());

        await RawAsync(database, db => db.Visits.Where(visit => visit.Id == 2).ExecuteDeleteAsync());
        server.Family.Comparer.Request("1", ChangedRows.Of(["Visit:2"]));
        await ann.SeesAsync("Visit:2", "id", null);
        Assert.DoesNotContain("VisitTask:2", await ann.KeysAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_deletion_that_can_cascade_asks_for_the_whole_scope()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await TradeDb.StartAsync(database);
        await server.SaveAsync(own => own.Add(new TradeDb.Folder { RepId = 1 }));

        await using var db = database.Open<TradeDb>();
        db.Remove(db.Folders.Single());
        var save = new RunningSave(new(server.Family, db));
        save.Collect(db.ChangeTracker);
        Assert.True((await save.Former.FindScopesAsync(db, default))["1"].IsWhole);
    }

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    public async Task One_row_brings_the_other_rows_of_the_transactions_that_the_map_lacks(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await TradeDb.StartAsync(database);
        await server.Sync.RefreshAsync(1);
        string first = TestEntry.NewKey("Folder"), second = TestEntry.NewKey("Folder");
        // The scope is closed, so nobody notes these rows, as after a crash between the two commits.
        Assert.Null(await server.WriteAsync(new TestEntry().Edit("Line:1", new { position = 1 }, new { position = 3 }).Add(first, new { }).Changes));
        Assert.Null(await server.WriteAsync(new TestEntry().Edit("Line:1", new { position = 3 }, new { position = 4 }).Add(second, new { }).Changes));
        int entries = await CountEntriesAsync(server);

        Assert.Equal(ComparisonOutcome.Done, await CompareAsync(server, ChangedRows.Of(["Line:2"])));
        Assert.Equal(ComparisonOutcome.Done, await CompareAsync(server, ChangedRows.Of(["Line:1"])));
        var items = await server.Family.Maps["1"].ToDictionaryAsync();
        Assert.True(items.ContainsKey(first) && items.ContainsKey(second));
        Assert.Equal(3, await CountEntriesAsync(server) - entries);   // Two markers, and the rows.
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_written_item_is_corrected_after_its_entry_has_reached_the_map()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await CareDb.StartAsync(database);
        await RawAsync(database, db => db.Database.ExecuteSqlRawAsync("""
            create trigger Edited after update of Done on Tasks begin update Tasks set Text = 'Changed' where Id = new.Id; end;
            create trigger Back after delete on Tasks begin insert into Tasks (Id, Done, Text, VisitId) values (old.Id, old.Done, old.Text, old.VisitId); end;
            """));
        await using var ann = await server.DeviceAsync("1");
        // Only the follower is left to request a comparison, which it does after the entry has reached the map.
        PublisherOf(server).Interceptors.OfType<ChangeInterceptor>().Single().Dependencies = null;

        await ann.SetAsync("VisitTask:1", "done", true);
        await ann.SeesAsync("VisitTask:1", "text", "Changed");
        await ann.Map.RemoveAsync("VisitTask:1");
        await ann.SeesAsync("VisitTask:1", "text", "Changed");
        Assert.Empty(await ann.ReasonsAsync());

        string stray = TestEntry.NewKey("VisitTask");
        await server.Family.Maps["1"].PutAsync(stray, new JsonObject { ["text"] = "No row" });
        server.Family.Comparer.Request("1", ChangedRows.Of([stray]));
        await Eventually.Holds(async () => await server.Family.Maps["1"].GetAsync(stray) is null, "the item without a row has left");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_parent_that_a_trigger_changes_follows_the_write_of_a_device()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await CareDb.StartAsync(database);
        await RawAsync(database, db => db.Database.ExecuteSqlRawAsync("""
            create trigger Added after insert on Tasks begin update Visits set Notes = 'More' where Id = new.VisitId; end;
            create trigger Deleted after delete on Tasks begin update Visits set Notes = 'Fewer' where Id = old.VisitId; end;
            """));
        await using var ann = await server.DeviceAsync("1");

        await ann.AddAsync("VisitTask", new() { ["visitId"] = "Visit:1", ["text"] = "Mine" });
        await ann.SeesAsync("Visit:1", "notes", "More");
        await ann.Map.RemoveAsync("VisitTask:1");
        await ann.SeesAsync("Visit:1", "notes", "Fewer");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_deleted_row_leaves_a_mark_and_another_row_with_its_id_gets_a_new_key()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");

        await server.SaveAsync(db => db.Remove(db.Tasks.Find(1)!));
        await ann.SeesAsync("VisitTask:1", "id", null);
        await server.SaveAsync(db => db.Add(new VisitTask { Id = 1, VisitId = 1, Text = "Other" }));
        await Eventually.Holds(async () => (await ann.KeysAsync()).Length == 3, "the new task has arrived");
        Assert.DoesNotContain("VisitTask:1", await ann.KeysAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_deleted_row_leaves_although_its_id_has_another_key_by_the_time_of_the_comparison()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");

        await server.SaveAsync(db =>
        {
            db.Remove(db.Tasks.Find(1)!);
            server.Family.Keys.Add(db, server.Family.TableOf("VisitTask:1")!, new(TestEntry.NewKey("VisitTask"), "1"));
        });
        await ann.SeesAsync("VisitTask:1", "id", null);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_row_that_cannot_be_read_or_stored_keeps_its_item_is_logged_once_and_blocks_no_other_row()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await server.Sync.RefreshAsync(1);
        await RawAsync(database, db => db.Database.ExecuteSqlAsync($"update Visits set Start = 'some day'; update Tasks set Text = {new string('x', 70_000)}"));
        await RenameClientAsync(database);

        for (int round = 0; round < 2; round++) await CompareAsync(server, ChangedRows.Of(["Visit:1", "VisitTask:1", "Client:1"]));
        var items = await server.Family.Maps["1"].ToDictionaryAsync();
        Assert.Equal(("Raw", "Task 1", true), ($"{items["Client:1"]["name"]}", $"{items["VisitTask:1"]["text"]}", items.ContainsKey("Visit:1")));
        Assert.Equal(2, server.Log.Lines.Count(line => line.Level == LogLevel.Error && line.Text.Contains("be published to", StringComparison.Ordinal)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Some_rows_wait_for_a_foreign_lease_and_do_not_reach_the_map_of_restored_tables()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await server.Sync.RefreshAsync(1);
        await RenameClientAsync(database);
        var rows = ChangedRows.Of(["Client:1"]);

        await RawAsync(database, db => db.Set<HhsScope>().ExecuteUpdateAsync(set => set.SetProperty(row => row.LeaseUntil, DateTime.UtcNow.AddDays(1))));
        Assert.Equal(ComparisonOutcome.Postponed, await CompareAsync(server, rows));
        await RawAsync(database, db => db.Set<HhsScope>()
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.LeaseUntil, (DateTime?)null).SetProperty(row => row.Version, 0)));
        Assert.Equal(ComparisonOutcome.Halted, await CompareAsync(server, rows));
        Assert.Equal("Client 1", $"{(await server.Family.Maps["1"].GetAsync("Client:1"))!["name"]}");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_scope_that_was_never_filled_is_compared_whole()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await CompareAsync(server, ChangedRows.Of(["Client:1"]));
        Assert.NotNull(await server.Family.Maps["1"].GetAsync("VisitTask:1"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Raw_SQL_in_the_transaction_of_a_save_and_the_changes_of_a_later_interceptor_are_published_with_it()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await CareDb.SeedAsync(database);
        await using var server = await new RowsServer<CareDb>(database, hhs => CareDb.AddRows(hhs))
        {
            Configure = builder => builder.Services.ConfigureDbContext<CareDb>(db => db.AddInterceptors(new TaskCloser())),
        }.StartAsync();
        await using var ann = await server.DeviceAsync("1");

        await server.WithDbAsync(async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            await db.Clients.ExecuteUpdateAsync(set => set.SetProperty(client => client.Name, "Raw"));
            db.Visits.Find(1)!.Notes = "Office";
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
            return true;
        });
        await ann.SeesAsync("Client:1", "name", "Raw");
        await server.Sync.RefreshAsync(1);
        await server.SaveAsync(db => db.Visits.Find(1)!.Status = VisitStatus.Completed);
        await ann.SeesAsync("VisitTask:1", "done", "true");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Many_edited_rows_share_a_few_entries()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await server.SaveAsync(db => db.AddRange(Enumerable.Range(0, 99).Select(_ => new VisitTask { VisitId = 1 })));
        await server.Sync.RefreshAsync(1);
        int entries = await CountEntriesAsync(server);
        await RawAsync(database, db => db.Tasks.ExecuteUpdateAsync(set => set.SetProperty(task => task.Done, true)));

        await server.Sync.RefreshAsync(1);
        Assert.Equal(100, (await server.Family.Maps["1"].ToDictionaryAsync()).Values.Count(item => (bool?)item["done"] == true));
        Assert.InRange(await CountEntriesAsync(server) - entries, 2, 5);
    }

    // The tasks 3 to 1,002 are added to the first visit.
    private async Task<RowsServer<CareDb>> StartLargeAsync(TestDatabase database)
    {
        await CareDb.SeedAsync(database);
        await RawAsync(database, db =>
        {
            db.AddRange(Enumerable.Range(0, ComparisonResults.SmallScopeRowsMax).Select(_ => new VisitTask { VisitId = 1 }));
            return db.SaveChangesAsync();
        });
        var server = await new RowsServer<CareDb>(database, hhs => CareDb.AddRows(hhs)) { ConfigureDb = db => db.AddInterceptors(_sql) }.StartAsync();
        SqlRecorder.RouterOf(server).FormerWaitMax = Hang.Wait;
        return server;
    }

    private static Publisher PublisherOf<TDb>(RowsServer<TDb> server) where TDb : DbContext =>
        server.Services.GetRequiredKeyedService<Publisher>(server.Family.Name);

    private static Task RenameClientAsync(TestDatabase database) =>
        RawAsync(database, db => db.Clients.ExecuteUpdateAsync(set => set.SetProperty(client => client.Name, "Raw")));

    private static async Task RawAsync(TestDatabase database, Func<CareDb, Task> change)
    {
        await using var db = database.Open<CareDb>();
        await change(db);
    }

    // Makes one attempt for scope 1, without the queue.
    private static Task<ComparisonOutcome> CompareAsync<TDb>(RowsServer<TDb> server, ChangedRows rows) where TDb : DbContext =>
        PublisherOf(server).Comparison.RunAsync("1", rows, evenIfClosed: true, default);

    private static async Task<int> CountEntriesAsync<TDb>(RowsServer<TDb> server) where TDb : DbContext =>
        FeedCursor.Parse(await server.Family.Maps.CursorAsync("1"))!.Entries;

    private static async Task<bool> IsPublishedAsync(RowsServer<CareDb> server)
    {
        var row = await server.WithDbAsync(db => server.Family.Scopes.Query(db, "1").SingleAsync());
        long marker = VersionMarker.VersionOf(await server.Family.Maps["1"].GetAsync(VersionMarker.Key));
        return row.LeaseUntil is null && row.Version == marker && row.FeedCursor == await server.Family.Maps.CursorAsync("1");
    }

    /// <summary>Ticks off the first task when a save completes a visit.</summary>
    private sealed class TaskCloser : SaveChangesInterceptor
    {
        public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            var db = (CareDb)eventData.Context!;
            if (db.Visits.Local.Any(visit => visit.Status == VisitStatus.Completed)) db.Tasks.Find(1)!.Done = true;
            return new(result);
        }
    }
}
