using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.Sql.Tests.Samples;

/// <summary>The sample of docs/data/sql-copies.md: a host app that keeps tables.</summary>
public sealed class HostedSample
{
    private sealed record Todo(string Text, bool Done);

    [Fact(Timeout = Hang.Test)]
    public async Task A_hosted_service_syncs_a_map_and_its_table_in_both_directions()
    {
        string folder = Directory.CreateTempSubdirectory("hhs-hosted-").FullName, path = Path.Combine(folder, "shop.db");
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection([new("Tables", path)]);
        builder.Services.AllowMemoryStore().AddHhs(_ => { }).AddMap<Todo>("todos");
        builder.Services.AddHostedService<Tables>();
        using (var host = builder.Build())
        {
            await host.StartAsync();
            var todos = host.Services.GetRequiredService<IReplicatedMap<Todo>>();
            await todos.PutAsync("a", new("milk", false));
            await Eventually.Holds(() => Update(path) == 1, "the item is in the table");
            await Eventually.Holds(async () => (await todos.GetAsync("a"))!.Done, "what is written there is in the map");
            await host.StopAsync();
        }
        Directory.Delete(folder, recursive: true);
    }

    private static int Update(string path)
    {
        using var database = new SqliteConnection($"Data Source={path};Pooling=false;Mode=ReadWrite");
        using var command = database.CreateCommand();
        command.CommandText = "update todos set Done = 1";
        try
        {
            database.Open();
            return command.ExecuteNonQuery();
        }
        catch (SqliteException)   // there is no such file, table or column yet
        {
            return 0;
        }
    }

    private sealed class Tables(HhsNode node, IConfiguration settings) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stopped)
        {
            await using var tables = await node.TablesAsync(settings["Tables"]!, ["todos"], takeEdits: true, stopped);
            await foreach (var edit in tables.EditsAsync(stopped)) Console.WriteLine($"{edit.Table} {edit.Key}: {edit.Fate} {edit.Reason}");
        }
    }
}
