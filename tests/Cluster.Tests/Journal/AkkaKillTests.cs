using System.Text.Json;
using Hhs.Node.Tests;

namespace Hhs.Cluster.Tests.Journal;

/// <summary>A process that stores in Akka.Persistence is killed.</summary>
[Trait("Category", "Long")]
public sealed class AkkaKillTests : IDisposable
{
    private readonly DataFolder _data = new();

    public void Dispose() => _data.Dispose();

    [Fact(Timeout = Hang.Test)]
    public async Task No_acknowledged_write_is_lost_when_the_writer_is_killed()
    {
        string database = Path.Join(_data.Path, "journal.db");
        string config = _data.Write("node.conf", $$"""
            hhs.journal.provider = akka-persistence
            akka.persistence.journal.sql {
              connection-string = {{JsonSerializer.Serialize($"Data Source={database}")}}
              provider-name = "SQLite.MS"
            }
            """);
        var created = await HhsProcess.RunAsync("create", "set", "numbers", "--config", config, "--data", _data.Path);
        Assert.True(created.Code == 0, created.Errors);

        var acknowledged = new List<string>();
        await using (var writer = _data.Start("add", "numbers", "--stdin", "--json", "--config", config))
        {
            // Each acknowledgement is followed by another write, so some are under way at the kill.
            for (int i = 0; i < 20; i++) await writer.Input.WriteLineAsync($"first {i}");
            while (acknowledged.Count < 100)
            {
                acknowledged.Add(EntryOf(JsonDocument.Parse(await writer.LineWithAsync("entry")).RootElement));
                await writer.Input.WriteLineAsync($"later {acknowledged.Count}");
            }
            writer.Kill();
        }

        var log = await HhsProcess.RunAsync("log", "numbers", "--json", "--config", config, "--data", _data.Path);
        Assert.True(log.Code == 0, log.Errors);
        Assert.Empty(acknowledged.Except(log.Json.Select(EntryOf)));
        Assert.False(File.Exists(_data.Store));
    }

    private static string EntryOf(JsonElement line) => line.GetProperty("entry").GetString()!;
}
