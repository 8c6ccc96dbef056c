using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Cluster.Tests.Outages;
using Hhs.Node;
using Hhs.Node.Tests;

namespace Hhs.Cluster.Tests.Executable;

/// <summary>A long command on a store in PostgreSQL that began while no node ran.</summary>
[Collection(PostgresCollection.Name)]
public sealed class CommandBesideNodeTests(SharedPostgres postgres)
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_running_command_blocks_other_commands_but_not_a_starting_node_and_the_node_picks_up_its_writes()
    {
        using var data = new DataFolder();
        string config = data.Write("hhs.conf", StoreConfig.Of(StoreKind.Postgres, postgres.Server, postgres.Server.Port, giveUpAfter: "5m"));
        string id = (await data.HhsAsync("create", "log", "events", "--json", "--config", config)).Json[0].GetProperty("id").GetString()!;
        await using var import = data.Start("add", "events", "--stdin", "--config", config);
        await AddAsync("before the node");
        string[] another = ["add", "events", "out of turn", "--data", data.Path, "--config", config];
        Assert.Equal(ExitCode.Store, (await InProcess.RunAsync(another, TimeSpan.FromMilliseconds(1), TestContext.Current.CancellationToken)).Code);

        await using var serving = data.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--config", config);
        await serving.LineWithAsync("listening");
        await AddAsync("beside the node");
        Assert.False(await IsAwakeAsync());
        import.Input.Close();
        Assert.True(await import.EndAsync() == ExitCode.Ok, import.Errors);

        await Eventually.Holds(IsAwakeAsync, "the node has opened the log, and tells its peers of it");
        Assert.Contains("beside the node", (await data.HhsAsync("show", "events")).Output, StringComparison.Ordinal);

        async Task AddAsync(string line)
        {
            await import.Input.WriteLineAsync(line);
            await import.LineWithAsync("added");
        }

        async Task<bool> IsAwakeAsync() => (await data.HhsAsync("actors", id)).Code == ExitCode.Ok;
    }
}
