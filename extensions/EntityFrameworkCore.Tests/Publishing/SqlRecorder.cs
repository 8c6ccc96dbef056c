using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Publishing;

/// <summary>Records the commands of a server's contexts, and can make them fail or wait.</summary>
internal sealed class SqlRecorder : DbCommandInterceptor
{
    public ConcurrentQueue<string> Commands { get; } = new();

    /// <summary>The ended queries, each with the number of its reads: one for each row, and one at its end.</summary>
    public ConcurrentQueue<(string Sql, int Reads)> Results { get; } = new();

    /// <summary>Runs before each asynchronous query.</summary>
    public Func<string, Task> BeforeQuery { get; set; } = _ => Task.CompletedTask;

    public int CountOf(string text) => Commands.Count(command => command.Contains(text, StringComparison.Ordinal));

    /// <summary>Starts a server over the seeded tables, whose saves wait as long as it takes for their former scopes.</summary>
    /// <remarks>It does not follow the feed, because that requests comparisons at unknown times, and tests count them.</remarks>
    public async Task<RowsServer<CareDb>> StartAsync(TestDatabase database)
    {
        await CareDb.SeedAsync(database);
        var server = await new RowsServer<CareDb>(database, hhs => CareDb.AddRows(hhs))
        {
            Configure = builder => builder.Services.DoNotStart<FeedFollower>(),
            ConfigureDb = db => db.AddInterceptors(this),
        }.StartAsync();
        RouterOf(server).FormerWaitMax = Hang.Wait;
        return server;
    }

    public static ChangeRouter RouterOf(RowsServer<CareDb> server) => server.Services.GetRequiredKeyedService<Publisher>("carers").Router;

    public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result, CancellationToken cancellationToken = default)
    {
        Commands.Enqueue(TextOf(command));
        await BeforeQuery(TextOf(command));
        return result;
    }

    public override ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        Commands.Enqueue(TextOf(command));
        return new(result);
    }

    public override InterceptionResult DataReaderDisposing(DbCommand command, DataReaderDisposingEventData eventData, InterceptionResult result)
    {
        Results.Enqueue((TextOf(command), eventData.ReadCount));
        return result;
    }

    // MySQL has other quotes around names.
    private static string TextOf(DbCommand command) => command.CommandText.Replace('`', '"');

    /// <summary>A part of the statements that take, renew and release a lease.</summary>
    public const string LeaseWrite = "\"LeaseUntil\" = ";

    /// <summary>A part of the query for the rows' keys. A whole comparison runs it once, one of some rows twice, and a pass never.</summary>
    public const string KeyQuery = "FROM \"HhsKey\"";
}
