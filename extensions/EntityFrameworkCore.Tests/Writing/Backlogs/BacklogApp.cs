using System.Collections.Concurrent;
using System.Data.Common;
using System.Security.Claims;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>A server of <see cref="CareDb"/> that records the statements of a test's own calls. Its stopwatch moves only when the test says so.</summary>
internal sealed class BacklogApp : IAsyncDisposable
{
    private readonly TestDatabase _database;
    private readonly Recorder _recorder = new();

    private BacklogApp(Provider provider) => _database = new(provider);

    public RowsServer<CareDb> Server { get; private set; } = null!;

    public ManualStopwatch Clock { get; } = new();

    /// <summary>The number of transactions that have committed on the whole server.</summary>
    public int Commits => _recorder.Transactions.Commits;

    public static async Task<BacklogApp> StartAsync(
        Provider provider, Action<RowsBuilder<CareDb, int>>? configure = null, Action<DbContextOptionsBuilder>? configureDb = null)
    {
        var app = new BacklogApp(provider);
        await CareDb.SeedAsync(app._database);
        app.Server = await new RowsServer<CareDb>(app._database, hhs => CareDb.AddRows(hhs, configure))
        {
            Configure = builder => builder.Services.AddSingleton<TimeProvider>(app.Clock),
            ConfigureDb = db =>
            {
                db.AddInterceptors(app._recorder, app._recorder.Transactions);
                configureDb?.Invoke(db);
            },
        }.StartAsync();
        return app;
    }

    /// <summary>Returns a single write of carer 1, which adds a task.</summary>
    public static Change<JsonObject> NewTask(string text, string visit = "Visit:1") => Addition("VisitTask", new { visitId = visit, text });

    public static Change<JsonObject> Addition(string table, object values) =>
        new TestEntry(isTransaction: false).Add(table, values).Changes[0] with { Name = "carers/1" };

    public Task<int> RunAsync(params IEnumerable<Change<JsonObject>> additions) =>
        AdditionRun.ApplyAsync(additions.Select(change => new DeviceWrite(Server.Family, "1", change, new ClaimsPrincipal(), default)));

    /// <summary>Returns the first word of each command that some work sends, including its savepoints. The publishing is left out.</summary>
    public async Task<string[]> StatementsOfAsync(Func<Task> work)
    {
        Recorder.Verbs.Value = new();
        await work();
        return [.. Recorder.Verbs.Value];
    }

    /// <summary>Returns the texts of the tasks that were added to the seeded ones, in the order of their ids.</summary>
    public Task<string[]> AddedTextsAsync() => Server.WithDbAsync(db => db.Tasks.Where(t => t.Id > 2).OrderBy(t => t.Id).Select(t => t.Text).ToArrayAsync());

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        _database.Dispose();
    }

    internal sealed class ManualStopwatch : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;
    }

    private sealed class Recorder : DbCommandInterceptor
    {
        public static readonly AsyncLocal<ConcurrentQueue<string>> Verbs = new();

        public TransactionRecorder Transactions { get; } = new();

        public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result, CancellationToken cancellationToken = default)
        {
            Verbs.Value?.Enqueue(command.CommandText.Split(' ')[0]);
            return new(result);
        }

        public override ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            Verbs.Value?.Enqueue(command.CommandText.Split(' ')[0]);
            return new(result);
        }
    }

    private sealed class TransactionRecorder : DbTransactionInterceptor
    {
        private int _commits;

        public int Commits => _commits;

        public override Task CreatedSavepointAsync(DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default)
        {
            Recorder.Verbs.Value?.Enqueue("SAVEPOINT");
            return Task.CompletedTask;
        }

        public override Task TransactionCommittedAsync(
            DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
        {
            Interlocked.Increment(ref _commits);
            return Task.CompletedTask;
        }
    }
}
