using System.Transactions;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Publishing;

/// <summary>A <c>SaveChanges</c> reaches the devices without the regular pass, which runs only once an hour here.</summary>
public sealed class InterceptorTests
{
    private readonly SqlRecorder _sql = new();

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres), Trait("Category", "Long")]
    public async Task A_reassigned_visit_moves_with_its_client_and_task_without_a_pass(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        await using var bob = await server.DeviceAsync("2");

        await server.SaveAsync(db => db.Visits.Find(1)!.CarerId = 2);
        await HasAsync(ann);
        await HasAsync(bob, "Client:1", "Client:2", "Visit:1", "Visit:2", "VisitTask:1", "VisitTask:2");

        await server.WithDbAsync(db =>
        {
            db.Visits.Find(1)!.CarerId = 1;
            db.Remove(db.Visits.Find(2)!);
            return Task.FromResult(db.SaveChanges());
        });
        await HasAsync(ann, "Client:1", "Visit:1", "VisitTask:1");
        await HasAsync(bob);
        Assert.Equal(0, _sql.Commands.Count(IsPassQuery));
        await server.Sync.RefreshAsync();
        Assert.Equal(1, _sql.Commands.Count(IsPassQuery));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_scope_without_a_device_is_not_read_or_published()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        await server.Sync.RefreshAsync(1);
        _sql.Commands.Clear();

        await server.SaveAsync(db => db.Clients.Find(2)!.Name = "Unseen");
        await server.SaveAsync(db => db.Clients.Find(1)!.Name = "Seen");
        await ann.SeesAsync("Client:1", "name", "Seen");
        Assert.Equal(2, _sql.CountOf(SqlRecorder.KeyQuery));
        Assert.Equal(["1"], await server.Family.Maps.NamesAsync());

        await ann.GoOfflineAsync();
        await Eventually.Holds(async () =>
        {
            int passes = _sql.Commands.Count(IsPassQuery);
            await server.Sync.RefreshAsync();
            return _sql.Commands.Count(IsPassQuery) == passes;
        }, "a pass reads no scope");
    }

    [Theory(Timeout = Hang.Test), InlineData(Provider.Sqlite), InlineData(Provider.Postgres)]
    [Trait("Category", "Long")]
    public async Task A_transaction_is_published_after_its_commit_and_a_rollback_is_not_compared(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        await using var bob = await server.DeviceAsync("2");
        await Task.WhenAll(server.Sync.RefreshAsync(1), server.Sync.RefreshAsync(2));
        _sql.Commands.Clear();

        await using var scope = server.Services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<CareDb>();
        await using (await db.Database.BeginTransactionAsync())
        {
            db.Clients.Find(2)!.Name = "Rolled back";
            await db.SaveChangesAsync();
        }
        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            db.Clients.Find(1)!.Name = "Committed";
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
        }
        await ann.SeesAsync("Client:1", "name", "Committed");
        Assert.Equal(2, _sql.CountOf(SqlRecorder.KeyQuery));

        using (var transaction = db.Database.BeginTransaction())
        {
            foreach (int? carer in new int?[] { null, 2 })
            {
                db.Visits.Find(1)!.CarerId = carer;
                db.SaveChanges();
            }
            transaction.Commit();
        }
        await HasAsync(ann);
        await bob.SeesAsync("VisitTask:1", "text", "Task 1");
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task An_ambient_transaction_is_published_when_it_completes()
    {
        using var database = new TestDatabase(Provider.Postgres);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        await using var bob = await server.DeviceAsync("2");
        await server.Sync.RefreshAsync(1);

        using (var ambient = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await server.SaveAsync(db => db.Visits.Find(1)!.CarerId = null);
            // A notification before the commit would be used up when this later one has arrived.
            using (new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled))
            {
                await server.SaveAsync(db => db.Clients.Find(2)!.Name = "Later");
                await bob.SeesAsync("Client:2", "name", "Later");
            }
            ambient.Complete();
        }
        await HasAsync(ann);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Thousands_of_rows_in_one_save_of_a_pooled_context_reach_the_device()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await CareDb.SeedAsync(database);
        await using var server = await new RowsServer<CareDb>(database, hhs => CareDb.AddRows(hhs))
        {
            Configure = builder =>
            {
                var scoped = builder.Services.Where(service => service.Lifetime == ServiceLifetime.Scoped && Mentions(service.ServiceType));
                foreach (var service in scoped.ToList()) builder.Services.Remove(service);
                builder.Services.AddPooledDbContextFactory<CareDb>(database.Configure);
            },
        }.StartAsync();
        await using var ann = await server.DeviceAsync("1");
        var pool = server.Services.GetRequiredService<IDbContextFactory<CareDb>>();

        await using (var db = await pool.CreateDbContextAsync())
        {
            db.AddRange(Enumerable.Range(0, SavedRows.KeysMax + 1).Select(n => new VisitTask { VisitId = n < SavedRows.KeysMax ? 2 : 1, Text = "New" }));
            await db.SaveChangesAsync();
        }
        await Eventually.Holds(async () => (await ann.KeysAsync()).Length == 4, "the last task has arrived");

        await using (var db = await pool.CreateDbContextAsync())
        {
            db.Clients.Find(1)!.Name = "Pooled";
            await db.SaveChangesAsync();
        }
        await ann.SeesAsync("Client:1", "name", "Pooled");

        static bool Mentions(Type type) => type == typeof(CareDb) || type == typeof(DbContextOptions) || type.GenericTypeArguments.Contains(typeof(CareDb));
    }

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    [Trait("Category", "Long")]
    public async Task A_query_for_former_scopes_that_fails_or_hangs_does_not_stop_the_save(bool fails)
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await _sql.StartAsync(database);
        await using var ann = await server.DeviceAsync("1");
        await server.Sync.RefreshAsync(1);
        var released = new TaskCompletionSource();
        if (fails) released.SetException(new IOException("The query fails."));
        else SqlRecorder.RouterOf(server).FormerWaitMax = TimeSpan.FromMilliseconds(10);
        _sql.BeforeQuery = command => command.Contains("DISTINCT", StringComparison.Ordinal) ? released.Task : Task.CompletedTask;

        await server.SaveAsync(db => db.Visits.Find(1)!.CarerId = null);
        await HasAsync(ann);
        released.TrySetResult();
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_save_on_one_instance_reaches_the_devices_of_both()
    {
        using var database = new TestDatabase(Provider.Postgres);
        using var cluster = new TestCluster();
        await CareDb.SeedAsync(database);
        await using var first = await new RowsServer<CareDb>(database, hhs => CareDb.AddRows(hhs)) { Cluster = cluster }.StartAsync();
        await using var second = await new RowsServer<CareDb>(database, hhs => CareDb.AddRows(hhs)) { Cluster = cluster }.StartAsync();
        await using var ann = await second.DeviceAsync("1");

        await first.SaveAsync(db => db.Visits.Find(1)!.CarerId = 2);
        await HasAsync(ann);

        await using var bob = await first.DeviceAsync("2");
        await first.SaveAsync(db => db.Visits.Find(2)!.CarerId = 1);
        await HasAsync(ann, "Client:2", "Visit:2", "VisitTask:2");
        await second.SaveAsync(db => db.Visits.Find(1)!.CarerId = null);
        await HasAsync(bob);
    }

    private static bool IsPassQuery(string command) =>
        command.Replace("\"", "", StringComparison.Ordinal).StartsWith("SELECT h.Scope, h.Version", StringComparison.Ordinal);

    private static Task HasAsync(RowsDevice device, params string[] keys) =>
        Eventually.Holds(async () => (await device.KeysAsync()).SequenceEqual(keys), $"the device has [{string.Join(", ", keys)}]");
}
