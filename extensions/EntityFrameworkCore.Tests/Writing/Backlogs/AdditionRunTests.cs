using System.Data.Common;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore.Diagnostics;
using static Hhs.EntityFrameworkCore.Tests.Writing.BacklogApp;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

[Trait("Category", "Long")]
public sealed class AdditionRunTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    [InlineData(Provider.MySql)]
    public async Task The_additions_of_a_backlog_share_transactions_and_only_the_bad_ones_are_refused(Provider provider)
    {
        await using var app = await StartAsync(provider);
        await using var ann = await app.Server.DeviceAsync("1");
        await ann.GoOfflineAsync();
        string visit = await ann.AddAsync("Visit", new() { ["clientId"] = "Client:1", ["start"] = CareDb.Morning.AddDays(1) });
        string[] texts = [.. Enumerable.Range(0, 100).Select(n => $"task {n}")];
        string last = "";
        foreach (string text in texts) last = await ann.AddAsync("VisitTask", new() { ["visitId"] = visit, ["text"] = text });
        await ann.SetAsync(last, "done", true);
        await ann.AddAsync("VisitTask", new() { ["visitId"] = visit, ["text"] = "before" });
        await ann.AddAsync("VisitTask", new() { ["visitId"] = "Visit:2", ["text"] = "for another carer" });
        await ann.AddAsync("VisitTask", new() { ["visitId"] = visit, ["text"] = "after" });
        int commits = app.Commits;

        Assert.Single(await ann.ReasonsAsync());

        // The sizes of the runs depend on the pieces in which the backlog arrives.
        Assert.InRange(app.Commits - commits, 2, texts.Length - 1);
        Assert.Equal(texts.Append("before").Append("after"), await app.AddedTextsAsync());
        var done = await app.Server.WithDbAsync(db => db.Tasks.SingleAsync(t => t.Done));
        Assert.Equal((texts[^1], 3), (done.Text, done.VisitId));
        await ann.SeesAsync(last, "id", $"{done.Id}");
        Assert.Equal(texts.Length + 4, await app.Server.WithDbAsync(db => db.Set<HhsWrite>().CountAsync(write => write.Outcome == WriteOutcome.Applied)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_addition_of_a_run_is_judged_after_the_earlier_ones_and_a_refusal_saves_none()
    {
        List<int> sizes = [];
        await using var app = await StartAsync(Provider.Sqlite, rows => rows.Check(async batch =>
        {
            sizes.Add(batch.Added<VisitTask>().Count);
            return await batch.Db.Tasks.CountAsync(t => t.VisitId == 1) > 3 ? "A visit has at most three tasks." : null;
        }));

        Assert.Equal(0, await app.RunAsync(NewTask("a"), NewTask("b"), NewTask("c")));
        Assert.Equal([1, 1, 1], sizes);
        Assert.Empty(await app.AddedTextsAsync());
        Assert.Equal(0, await app.Server.WithDbAsync(db => db.Set<HhsWrite>().CountAsync()));

        Assert.Equal(2, await app.RunAsync(NewTask("a"), NewTask("b")));
        Assert.Equal(["a", "b"], await app.AddedTextsAsync());
        Assert.Equal(2, await app.Server.WithDbAsync(db => app.Server.Family.Scopes.Query(db, "1").Select(row => row.Version).SingleAsync()));
    }

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task The_additions_of_a_run_whose_commit_has_an_unknown_outcome_are_applied_once(bool isCommitted)
    {
        var commit = new LostCommit(isCommitted);
        await using var app = await StartAsync(Provider.Postgres, configureDb: db => db.AddInterceptors(commit).UseNpgsql(pg => pg.EnableRetryOnFailure()));
        var (a, b, c) = (NewTask("a"), NewTask("b"), NewTask("c"));

        Assert.Equal(0, await app.RunAsync(a, b));
        Assert.True(commit.HasFailed);
        Assert.Equal(isCommitted ? 0 : 3, await app.RunAsync(a, b, c));
        foreach (var addition in new[] { a, b, c }) Assert.Null(await app.Server.WriteAsync([addition]));

        Assert.Equal(["a", "b", "c"], await app.AddedTextsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_run_ends_when_its_time_is_up_and_before_a_write_that_is_no_single_addition()
    {
        Action onRule = () => { };
        await using var app = await StartAsync(Provider.Sqlite, rows => rows.Check(_ =>
        {
            onRule();
            return null;
        }));
        var deletion = new TestEntry(isTransaction: false).Delete("VisitTask:1").Changes[0] with { Name = "carers/1" };

        Assert.Equal(1, await app.RunAsync(NewTask("a"), deletion, NewTask("x")));
        Assert.Equal(1, await app.RunAsync(NewTask("b"), NewTask("x") with { IsInTransaction = true }));
        onRule = () => app.Clock.Elapsed += AdditionRun.DurationMax / 2;
        Assert.Equal(2, await app.RunAsync(NewTask("c"), NewTask("d"), NewTask("x")));

        Assert.Equal(["a", "b", "c", "d"], await app.AddedTextsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_with_work_after_the_commit_gets_no_runs()
    {
        await using var app = await StartAsync(Provider.Sqlite, rows => rows.AfterCommit(_ => Task.CompletedTask));

        Assert.Equal(0, await app.RunAsync(NewTask("a"), NewTask("b")));

        Assert.Empty(await app.AddedTextsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_former_key_does_not_lead_to_a_row_that_the_same_run_has_added_with_its_id()
    {
        await using var app = await StartAsync(Provider.Sqlite);
        var former = NewVisit(days: 1);
        Assert.Equal(1, await app.RunAsync(former));
        await app.Server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync("delete from Visits where Id = 3; update sqlite_sequence set seq = 2"));
        var next = NewVisit(days: 2);

        Assert.Equal(0, await app.RunAsync(next, NewTask("by the former key", former.Key)));
        Assert.Equal(0, await app.RunAsync(next, NewTask("by the id", "Visit:3")));
        Assert.Equal(2, await app.RunAsync(next, NewTask("by the new key", next.Key)));

        Assert.Equal(3, await app.Server.WithDbAsync(db => db.Tasks.Where(t => t.Id > 2).Select(t => t.VisitId).SingleAsync()));
        Assert.NotNull(await app.Server.WriteAsync([NewTask("by the former key", former.Key)]));

        static Change<JsonObject> NewVisit(int days) => Addition("Visit", new { clientId = "Client:1", start = CareDb.Morning.AddDays(days) });
    }

    /// <summary>Fails the first commit of a transaction with receipts, before or after it has reached the database.</summary>
    private sealed class LostCommit(bool isCommitted) : DbTransactionInterceptor
    {
        public bool HasFailed { get; private set; }

        public override async ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
        {
            if (HasFailed || !eventData.Context!.ChangeTracker.Entries<HhsWrite>().Any()) return result;
            HasFailed = true;
            if (isCommitted) await transaction.CommitAsync(cancellationToken);
            throw new TimeoutException();
        }
    }
}
