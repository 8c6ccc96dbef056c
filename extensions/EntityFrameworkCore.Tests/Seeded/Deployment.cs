using Hhs.Hosting.Tests;
using Hhs.Model.Identity;
using Hhs.Replicas;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>The app's database and its instances, with their faults.</summary>
internal sealed class Deployment : IAsyncDisposable
{
    private readonly DataFolder _folder = new();
    private readonly List<Instance> _instances = [];
    private readonly List<Task> _shutdowns = [];
    private readonly int _instanceCount;
    private readonly DbContextOptions<JobsDb> _outsideOptions;
    private volatile Trap? _trap;
    private volatile bool _isDatabaseDown;

    public Deployment(Provider provider, int instances)
    {
        (Database, _instanceCount) = (new(provider), instances);
        if (instances > 1) SharedStore = new(Provider.Postgres);
        var options = new DbContextOptionsBuilder<JobsDb>();
        if (provider == Provider.Sqlite) options.UseSqlite(SqlitePool);
        else options.UseNpgsql(OutsidePool);
        _outsideOptions = options.Options;
    }

    public TestDatabase Database { get; }

    public Provider Provider => Database.Provider;

    /// <summary>The store of a cluster, or null for a single instance.</summary>
    public TestDatabase? SharedStore { get; }

    public SecretKey Identity { get; } = SecretKey.Generate(SystemRandom.Instance);

    public ServerLog Log { get; } = new();

    public required TimeSpan ForgetHistoryEvery { get; init; }

    public IReadOnlyList<Instance> Instances => _instances;

    public Trap? Trap { get => _trap; set => _trap = value; }

    public bool IsDatabaseDown => _isDatabaseDown;

    /// <summary>The connection string for SQLite. Without a pool, each query would first parse the schema with its triggers.</summary>
    public string SqlitePool => $"Data Source={Database.Name};Default Timeout={(int)Hang.Wait.TotalSeconds}";

    // The name gives these connections their own pool. Without a pool, PostgreSQL would start a process for each query.
    private string OutsidePool => $"{Database.ConnectionString};Application Name=outside";

    /// <summary>Returns a context outside of the app. After an outage, it gets no broken connection.</summary>
    public JobsDb OpenDb() => new(_outsideOptions);

    public async Task StartAsync()
    {
        for (int i = 0; i < _instanceCount; i++) await AddAsync(Path.Combine(_folder.Path, $"{i}"));
    }

    /// <summary>Begins or ends an outage. PostgreSQL really ends and refuses connections, and <see cref="Faults"/> plays the errors of SQLite.</summary>
    public void SetDatabaseDown(bool isDown)
    {
        _isDatabaseDown = isDown;
        if (Provider == Provider.Sqlite) return;
        SharedPostgres.Server.Sql($"alter database {Database.Name} allow_connections {!isDown}");
        if (isDown) SharedPostgres.Server.Sql($"select count(pg_terminate_backend(pid)) from pg_stat_activity where datname = '{Database.Name}'");
        using var connection = new NpgsqlConnection(OutsidePool);
        NpgsqlConnection.ClearPool(connection);
    }

    /// <summary>Takes the crashed instance out of the cluster, and returns its data folder.</summary>
    public async Task<string> RemoveCrashedAsync()
    {
        var crashed = _instances.Single(instance => instance.HasCrashed);
        _instances.Remove(crashed);
        _shutdowns.Add(Task.Run(() => crashed.DisposeAsync().AsTask()));
        foreach (var survivor in _instances)
        {
            survivor.Member.Down(crashed.Member.SelfAddress);
            await Eventually.Holds(() => survivor.Member.State.Members.Count == _instances.Count, "the crashed instance is removed");
        }
        return crashed.FolderAfterCrash;
    }

    public async Task AddAsync(string folder)
    {
        var instance = new Instance(this, folder);
        await instance.StartAsync(_instances.FirstOrDefault());
        _instances.Add(instance);
    }

    /// <summary>Saves the wait for leases that a fault has left behind. A holder that is alive then acts like a process that was paused for long.</summary>
    public async Task ExpireLeasesAsync()
    {
        await using var db = OpenDb();
        DateTime? past = DateTime.UtcNow.AddMinutes(-1);
        foreach (var id in await db.Set<HhsScope>().Where(scope => scope.LeaseUntil != null).Select(scope => scope.Id).ToListAsync())
            await db.Set<HhsScope>().Where(scope => scope.Id == id).ExecuteUpdateAsync(set => set.SetProperty(scope => scope.LeaseUntil, past));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll([.. _shutdowns, .. _instances.Select(instance => instance.DisposeAsync().AsTask())]).WaitAsync(Hang.Wait);
        SharedStore?.Dispose();
        using var connection = new SqliteConnection(SqlitePool);
        SqliteConnection.ClearPool(connection);
        Database.Dispose();
        _folder.Dispose();
    }
}
