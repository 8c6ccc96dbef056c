using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Npgsql;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class BadWriteTests
{
    private readonly JumpingClock _clock = new();
    private Func<RowChange<CareDb, int, Visit>, Task> _rule = _ => Task.CompletedTask;

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_write_whose_rule_throws_is_visible_while_it_waits_and_is_refused_with_its_values_after_15_minutes()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        _rule = change => change.After?.Notes == "bad" ? throw new FormatException("secret") : Task.CompletedTask;

        await ann.SetAsync("Visit:1", "notes", "bad");
        await ann.SetAsync("Visit:1", "status", "Completed");

        var state = await ann.Peer.SyncStatesAsync(ann.Name).FirstAsync(state => state.Trouble?.Contains("cannot check") == true);
        Assert.EndsWith("tried again, starting with 'Visit:1'", state.Trouble);
        const string Named = "user '1' to 'Visit:1' of the table Visit in 'carers/1'";
        var health = await HealthAsync(server);
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains(Named, health.Description);

        Assert.Null(await DecideAsync(server, Deletion(2, await AddVisitAsync(server))));
        _clock.Offset += WaitingWrites.RefuseAfter;

        Assert.Equal([FailedWrite.Reason], await ann.ReasonsAsync());
        Assert.Equal(VisitStatus.Completed, await server.WithDbAsync(async db => (await db.Visits.FindAsync(1))!.Status));
        var refusal = await server.WithDbAsync(db => db.Set<HhsWrite>().SingleAsync(write => write.Outcome == WriteOutcome.Refused));
        Assert.Equal("""{"notes":"bad"}""", refusal.Values);
        Assert.Equal(HealthStatus.Healthy, (await HealthAsync(server)).Status);
        foreach (string text in (string[])[$"{Named} waits", $"{Named} is refused", "The check of 'carers/1' has failed"])
            Assert.Single(server.Log.Lines, line => line.Text.Contains(text, StringComparison.Ordinal));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres, Traits = ["Category", "Long"])]
    [InlineData(Provider.MySql, Traits = ["Category", "Long"])]
    public async Task An_overdue_write_is_refused_only_if_another_row_of_its_table_was_saved_and_never_for_a_missing_migration(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await StartAsync(database);
        var deletion = Deletion(1, "Visit:1");

        // The rule throws for everybody. It does not run for another table, or for an edit that changes nothing.
        _rule = _ => throw new InvalidOperationException();
        await WaitsAsync();
        Assert.Null(await DecideAsync(server, Deletion(2, "VisitTask:2")));
        Assert.Null(await DecideAsync(server, new("carers/2", "Visit:2", "2", [], []) { WriteId = "edit", IsEdit = true }));
        await StillWaitsAsync();

        _rule = change => change.Scope == 1 ? change.Db.Database.ExecuteSqlRawAsync("delete from missing") : Task.CompletedTask;
        await WaitsAsync();
        Assert.Null(await DecideAsync(server, Deletion(2, await AddVisitAsync(server))));
        await StillWaitsAsync();

        // The rule runs out of time for this write.
        CancellationTokenSource? timeout = null;
        _rule = change => change.Scope == 1 ? timeout!.CancelAsync() : Task.CompletedTask;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(TimeOutAsync);
        Assert.Null(await DecideAsync(server, Deletion(2, await AddVisitAsync(server))));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(TimeOutAsync);
        _clock.Offset += WaitingWrites.RefuseAfter;
        Assert.Equal(FailedWrite.Reason, await TimeOutAsync());
        Assert.Equal(FailedWrite.Reason, await DecideAsync(server, deletion));

        Task WaitsAsync() => Assert.ThrowsAsync<InvalidOperationException>(() => DecideAsync(server, deletion));

        async Task StillWaitsAsync()
        {
            await WaitsAsync();
            _clock.Offset += WaitingWrites.RefuseAfter;
            await WaitsAsync();
        }

        async Task<string?> TimeOutAsync()
        {
            using (timeout = new()) return await DecideAsync(server, deletion, timeout);
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Triggers_and_policies_of_PostgreSQL_refuse_a_write_and_the_end_of_a_sequence_makes_it_wait()
    {
        using var database = new TestDatabase(Provider.Postgres);
        await CareDb.SeedAsync(database);
        await using var office = database.Open<CareDb>();
        string script = $"""
            create role {database.Name};
            grant all on all tables in schema public to {database.Name};
            alter table "Visits" enable row level security;
            create policy visits on "Visits" using (true) with check ("Notes" is distinct from 'forbidden');
            create function keep() returns trigger language plpgsql as $$ begin return null; end $$;
            create trigger keep before delete on "Tasks" for each row execute function keep();
            create function odd() returns trigger language plpgsql as $$ begin perform (select "Id" from "Tasks"); return new; end $$;
            create trigger odd before update on "Visits" for each row when (new."Notes" = 'odd') execute function odd();
            alter table "Tasks" alter "Id" set maxvalue 2;
            """;
        await office.Database.ExecuteSqlRawAsync(script);
        await using var server = await new RowsServer<CareDb>(database, hhs => CareDb.AddRows(hhs, rows => rows.Explain = Explain))
        {
            ConfigureDb = options => options.UseNpgsql($"{database.ConnectionString};Options=-c role={database.Name}"),
        }.StartAsync();
        await using var ann = await server.DeviceAsync("1");
        const string NotAllowed = "The database does not allow this change.";

        await ann.Map.RemoveAsync("VisitTask:1");
        Assert.Equal([NotAllowed], await ann.ReasonsAsync());
        await ann.SetAsync("Visit:1", "notes", "forbidden");
        Assert.Equal([NotAllowed, NotAllowed], await ann.ReasonsAsync());
        await ann.Peer.DismissRejectedAsync(ann.Name);
        await ann.SetAsync("Visit:1", "notes", "odd");
        Assert.Equal(["Ask the office."], await ann.ReasonsAsync());
        await ann.Peer.DismissRejectedAsync(ann.Name);

        string task = await ann.AddAsync("VisitTask", new() { ["visitId"] = "Visit:1", ["text"] = "Shop" });
        await Eventually.Holds(() => server.Log.Has("of the table VisitTask in 'carers/1' waits"), "the addition waits");
        await office.Database.ExecuteSqlRawAsync("""alter table "Tasks" alter "Id" set maxvalue 100""");
        Assert.Empty(await ann.ReasonsAsync());
        await ann.SeesAsync(task, "id", "3");

        static string? Explain(DbUpdateException error) =>
            error.InnerException is PostgresException { SqlState: "21000" or "2200H" } ? "Ask the office." : null;
    }

    private async Task<RowsServer<CareDb>> StartAsync(TestDatabase database)
    {
        await CareDb.SeedAsync(database);
        return await new RowsServer<CareDb>(database, hhs => hhs.AddRows<CareDb, int>("carers", rows =>
        {
            rows.Explain = _ => "No.";
            rows.Table(db => from t in db.Tasks join v in db.Visits on t.VisitId equals v.Id select Row.For(v.CarerId, t), t => t.Text).CanDelete();
            rows.Table(db => db.Visits.Select(v => Row.For(v.CarerId, v)), v => new { v.Notes, v.Status })
                .CanEdit(v => new { v.Notes, v.Status })
                .CanDelete()
                .Check(async change =>
                {
                    await _rule(change);
                    return null;
                });
        }))
        {
            Configure = builder => builder.Services.AddSingleton<TimeProvider>(_clock).AddHealthChecks().AddHhsRows(failureStatus: HealthStatus.Unhealthy),
        }.StartAsync();
    }

    // The core would repeat a failing write only after growing delays. The clock moves, so that no two steps have the same time.
    private async Task<string?> DecideAsync(RowsServer<CareDb> server, Change<JsonObject> change, CancellationTokenSource? timeout = null)
    {
        _clock.Offset += TimeSpan.FromSeconds(1);
        return await server.WriteAsync([change], timeout?.Token ?? default);
    }

    private static Change<JsonObject> Deletion(int carer, string key) => new($"carers/{carer}", key, $"{carer}", [], null) { WriteId = "deletion" };

    private static async Task<string> AddVisitAsync(RowsServer<CareDb> server)
    {
        var visit = new Visit { CarerId = 2, ClientId = 2, Start = CareDb.Morning.AddDays(1) };
        await server.SaveAsync(db => db.Add(visit));
        return $"Visit:{visit.Id}";
    }

    private static async Task<HealthReportEntry> HealthAsync(RowsServer<CareDb> server) =>
        (await server.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["hhs-rows"];
}
