using Hhs.Node;
using Npgsql;

namespace Hhs.Cluster.Tests.Executable;

/// <summary>Types the commands at the top of the Compose files. The services run as processes, so Docker itself stays untested.</summary>
[Collection(AloneCollection.Name)]
[Trait("Category", "Long"), Trait("Category", "Alone")]
public sealed class ComposeCommandsTests : IAsyncDisposable
{
    private readonly ComposeTerminal _terminal = new();

    [Fact(Timeout = Hang.Test)]
    public async Task The_commands_of_the_Compose_file_start_a_cluster_that_syncs_with_the_host()
    {
        await TypeCommandsOfAsync("docker-compose.yml");

        Assert.Equal("hhs", SchemasWithTables());
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task The_same_commands_work_with_the_store_in_Akka_Persistence()
    {
        await TypeCommandsOfAsync("docker-compose.akka-persistence.yml", "docker-compose.yml");

        Assert.Equal("public", SchemasWithTables());
    }

    public ValueTask DisposeAsync() => _terminal.DisposeAsync();

    private async Task TypeCommandsOfAsync(params string[] files)
    {
        Platform.NeedsLinux("the health checks of containers");
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        foreach (string line in files.SelectMany(ComposeFile.CommandsOf)) await _terminal.TypeAsync(line);
    }

    private object? SchemasWithTables()
    {
        using var connection = new NpgsqlConnection(_terminal.Project.Database.ConnectionString + ";Database=hhs;Pooling=false");
        connection.Open();
        using var command = new NpgsqlCommand("SELECT string_agg(DISTINCT schemaname, ',') FROM pg_tables WHERE tableowner = 'hhs'", connection);
        return command.ExecuteScalar();
    }
}
