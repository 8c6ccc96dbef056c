using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Npgsql;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class OutageTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task A_database_that_is_down_makes_writes_wait_even_if_Explain_has_a_reason_for_everything(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await CareDb.StartAsync(database, rows => rows.Explain = _ => "No.");
        await using var ann = await server.DeviceAsync("1");
        await SetDownAsync(database, isDown: true);

        await ann.SetAsync("Visit:1", "notes", "first");
        await ann.SetAsync("Visit:1", "notes", "second");
        await Eventually.Holds(() => server.Log.Has(CheckFailed), "the check has failed");
        Assert.True(server.Log.Has("A device's write of 'Visit:1' could not be applied"));
        await SetDownAsync(database, isDown: false);

        Assert.Empty(await ann.ReasonsAsync());
        Assert.Equal("second", await NotesAsync(server));
        Assert.Equal(2, await server.WithDbAsync(db => db.Set<HhsWrite>().CountAsync()));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite, true)]
    [InlineData(Provider.Postgres, true)]
    [InlineData(Provider.Postgres, false)]
    public async Task An_addition_whose_commit_fails_with_an_unknown_outcome_is_applied_once(Provider provider, bool isCommitted)
    {
        using var database = new TestDatabase(provider);
        await CareDb.SeedAsync(database);
        var commit = new FailingCommit(isCommitted);
        await using var server = await new RowsServer<CareDb>(database, hhs => CareDb.AddRows(hhs))
        {
            ConfigureDb = options =>
            {
                options.AddInterceptors(commit);
                if (provider == Provider.Postgres) options.UseNpgsql(npgsql => npgsql.EnableRetryOnFailure());
            },
        }.StartAsync();
        await using var ann = await server.DeviceAsync("1");

        string task = await ann.AddAsync("VisitTask", new() { ["visitId"] = "Visit:1", ["text"] = "Shop" });

        Assert.Empty(await ann.ReasonsAsync());
        var saved = await server.WithDbAsync(db => db.Tasks.SingleAsync(t => t.Text == "Shop"));
        await ann.SeesAsync(task, "id", $"{saved.Id}");
        Assert.True(commit.HasFailed);
        // Without an execution strategy that retries, the core repeats the check.
        Assert.Equal(provider != Provider.Postgres, server.Log.Has(CheckFailed));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_change_by_another_program_between_loading_and_saving_is_not_overwritten()
    {
        using var database = new TestDatabase(Provider.Postgres);
        await CareDb.SeedAsync(database);
        await using var server = await new RowsServer<CareDb>(database, hhs => hhs.AddRows<CareDb, int>("carers", rows =>
            rows.Table(db => db.Visits.Select(v => Row.For(v.CarerId, v)), v => v.Notes).CanEdit(v => v.Notes).Check(async _ =>
            {
                await using var office = database.Open<CareDb>();
                await office.Visits.ExecuteUpdateAsync(set => set.SetProperty(v => v.Notes, "office"));
                return null;
            }))).StartAsync();
        await using var ann = await server.DeviceAsync("1");

        await ann.SetAsync("Visit:1", "notes", "carer");

        Assert.Equal(["Notes was changed meanwhile."], await ann.ReasonsAsync());
        Assert.Equal("office", await NotesAsync(server));
        Assert.False(server.Log.Has(CheckFailed));
    }

    private static Task<string?> NotesAsync(RowsServer<CareDb> server) => server.WithDbAsync(async db => (await db.Visits.FindAsync(1))!.Notes);

    // SQLite has no server to stop. Its trigger fails in the middle of SaveChanges, as a full disk would, with an error that is no constraint's.
    private static async Task SetDownAsync(TestDatabase database, bool isDown)
    {
        if (database.Provider == Provider.MySql)
        {
            SharedMySql.Server.Sql($"alter database {database.Name} read only = {(isDown ? 1 : 0)}");
            return;
        }
        if (database.Provider == Provider.Postgres)
        {
            SharedPostgres.Server.Sql($"alter database {database.Name} allow_connections {!isDown}");
            if (isDown) SharedPostgres.Server.Sql($"select count(pg_terminate_backend(pid)) from pg_stat_activity where datname = '{database.Name}'");
            // The test's own next query must not get a connection that was ended.
            using var connection = new NpgsqlConnection(database.ConnectionString);
            if (!isDown) NpgsqlConnection.ClearPool(connection);
            return;
        }
        await using var db = database.Open<CareDb>();
        await db.Database.ExecuteSqlRawAsync(isDown ? "create trigger Down after update on Visits begin delete from Missing; end" : "drop trigger Down");
    }

    /// <summary>Loses the connection once, just before or after the commit of a new task.</summary>
    private sealed class FailingCommit(bool isCommitted) : DbTransactionInterceptor
    {
        public bool HasFailed { get; private set; }

        public override async ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
        {
            if (HasFailed || !eventData.Context!.ChangeTracker.Entries<HhsKey>().Any()) return result;
            HasFailed = true;
            if (isCommitted) await transaction.CommitAsync(cancellationToken);
            throw new TimeoutException();
        }
    }

    private const string CheckFailed = "The write stays unsaved, and is tried again";
}
