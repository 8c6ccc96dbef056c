using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

[Trait("Category", "Long")]
public sealed class BlockedRowsTests
{
    private readonly JumpingClock _clock = new();
    private readonly AppCode _app = new();

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite, "rule"), InlineData(Provider.Sqlite, "merge"), InlineData(Provider.Postgres, "save")]
    public async Task A_write_for_which_the_app_throws_is_rejected_and_the_later_writes_are_saved_once_and_in_order(Provider provider, string place)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        await ann.GoOfflineAsync();
        await server.WithDbAsync(db => db.Visits.Where(v => v.Id == 1).ExecuteUpdateAsync(set => set.SetProperty(v => v.Notes, "office")));
        _app.Fault = (at, notes) => at == place && notes == "bad" ? new KeyNotFoundException() : null;

        await ann.SetAsync("Visit:1", "notes", "bad");
        await ann.SetAsync("Visit:2", "notes", "first");
        await ann.SetAsync("Visit:2", "notes", "second");
        ann.GoOnline();
        await Eventually.Holds(() => server.Log.Has("'carers/1' waits"), "the write waits");
        _clock.Offset += WaitingWrites.RefuseUrgentAfter;

        Assert.Equal([FailedWrite.Reason], await ann.ReasonsAsync());
        Assert.Equal("office,second", await NotesAsync(server));
        var receipts = await server.WithDbAsync(db => db.Set<HhsWrite>().ToListAsync());
        Assert.Equal(3, receipts.Count);
        Assert.Equal("""{"notes":"bad"}""", receipts.Single(receipt => receipt.Outcome == WriteOutcome.Refused).Values);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_fault_of_all_rows_a_network_error_a_failing_commit_and_a_fault_that_has_just_ended_refuse_nothing()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        var write = Edit(server, "Visit:1", "bad") with { Later = [Edit(server, "Visit:2", "good"), TickTask(server)] };
        Func<string, string?, Exception?>[] faults =
        [
            (at, _) => at == "rule" ? new KeyNotFoundException() : null,
            (_, notes) => notes == "bad" ? new HttpRequestException() : null,
            (at, _) => at == "commit" ? new KeyNotFoundException() : null,
        ];

        foreach (var fault in faults)
        {
            _app.Fault = fault;
            await AssertWaitsAsync(write);
            await AssertWaitsAsync(write);
        }
        int calls = 0;
        _app.Fault = (_, notes) => notes == "bad" && calls++ == 0 ? new KeyNotFoundException() : null;

        Assert.Empty(await EntryWriter.WriteAsync(write));
        Assert.Equal("bad,", await NotesAsync(server));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_edit_of_another_column_refuses_nothing_whether_it_waits_or_is_saved()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        var other = BatchOf(server, new TestEntry().Edit("Visit:2", new { status = "Planned" }, new { status = "Completed" }));
        var write = Edit(server, "Visit:1", "good") with { Later = [other] };
        _app.Fault = (_, notes) => notes is null ? null : new KeyNotFoundException();

        await AssertWaitsAsync(write);
        await AssertWaitsAsync(write);
        Assert.Empty(await EntryWriter.WriteAsync(other));
        await AssertWaitsAsync(write);
        await AssertWaitsAsync(write);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_time_of_network_errors_does_not_count_toward_a_quick_refusal()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        var write = Edit(server, "Visit:1", "bad") with { Later = [Edit(server, "Visit:2", "good")] };
        _app.Fault = (_, notes) => notes == "bad" ? new HttpRequestException() : null;
        await AssertWaitsAsync(write);

        _app.Fault = (_, notes) => notes == "bad" ? new KeyNotFoundException() : null;

        await AssertWaitsAsync(write);
        Assert.Equal(FailedWrite.Reason, Assert.Single(await EntryWriter.WriteAsync(write)).Reason);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_failing_row_does_not_hold_up_the_other_rows_of_its_entry()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        var write = BatchOf(server, new TestEntry().Edit("Visit:1", new { }, new { notes = "bad" }).Edit("Visit:2", new { }, new { notes = "good" }));
        _app.Fault = (_, notes) => notes == "bad" ? new KeyNotFoundException() : null;

        await AssertWaitsAsync(write);
        // No time has passed for the second attempt, however slow the machine is.
        _clock.Offset -= TimeSpan.FromHours(1);
        await AssertWaitsAsync(write);
        _clock.Offset += TimeSpan.FromHours(1);

        Assert.Equal("Visit:1", Assert.Single(await EntryWriter.WriteAsync(write)).Key);
        Assert.Equal(",good", await NotesAsync(server));
    }

    private async Task AssertWaitsAsync(WriteBatch write)
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => EntryWriter.WriteAsync(write));
        _clock.Offset += WaitingWrites.RefuseUrgentAfter;
    }

    private async Task<RowsServer<CareDb>> StartAsync(TestDatabase database)
    {
        await CareDb.SeedAsync(database);
        await using (var office = database.Open<CareDb>()) await office.Visits.ExecuteUpdateAsync(set => set.SetProperty(v => v.CarerId, 1));
        return await new RowsServer<CareDb>(database, hhs => hhs.AddRows<CareDb, int>("carers", rows =>
        {
            rows.Table(db => db.Tasks.Select(t => Row.For(t.VisitId, t)), t => t.Done).CanEdit(t => t.Done);
            rows.Table(db => db.Visits.Select(v => Row.For(v.CarerId, v)), v => new { v.Notes, v.Status })
                .CanEdit(v => new { v.Notes, v.Status })
                .Merge(v => v.Notes, (_, _, written) => _app.Run("merge", written) ?? written)
                .Check(change => _app.Run("rule", change.After!.Notes));
        }))
        {
            Configure = builder => builder.Services.AddSingleton<TimeProvider>(_clock),
            ConfigureDb = options => options.AddInterceptors(_app),
        }.StartAsync();
    }

    private static WriteBatch Edit(RowsServer<CareDb> server, string key, string notes) => BatchOf(server, new TestEntry().Edit(key, new { }, new { notes }));

    private static WriteBatch TickTask(RowsServer<CareDb> server) =>
        BatchOf(server, new TestEntry().Edit("VisitTask:1", new { done = false }, new { done = true }));

    private static WriteBatch BatchOf(RowsServer<CareDb> server, TestEntry entry)
    {
        var changes = entry.Changes.Select(change => change with { Name = "carers/1", IsInTransaction = false });
        return new([.. changes.Select(change => new DeviceWrite(server.Family, "1", change, new(), default))]);
    }

    private static Task<string> NotesAsync(RowsServer<CareDb> server) =>
        server.WithDbAsync(async db => string.Join(',', await db.Visits.OrderBy(v => v.Id).Select(v => v.Notes).ToListAsync()));

    private sealed class AppCode : DbTransactionInterceptor, ISaveChangesInterceptor
    {
        /// <summary>Takes a place in the app's code and a visit's notes, and returns the exception to throw there.</summary>
        public Func<string, string?, Exception?> Fault { get; set; } = (_, _) => null;

        public string? Run(string place, string? notes) => Fault(place, notes) is { } fault ? throw fault : null;

        public ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            foreach (var visit in eventData.Context!.ChangeTracker.Entries<Visit>()) Run("save", visit.Entity.Notes);
            return new(result);
        }

        public override ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
        {
            if (eventData.Context!.ChangeTracker.Entries<HhsWrite>().Any(receipt => receipt.Entity.Outcome == WriteOutcome.Applied)) Run("commit", null);
            return new(result);
        }
    }
}
