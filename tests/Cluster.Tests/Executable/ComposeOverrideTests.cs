using System.Text.Json;
using System.Text.RegularExpressions;
using Hhs.Actors.Tests;
using Hhs.Node.Demo.Clusters;
using Hhs.Node.Tests;

namespace Hhs.Cluster.Tests.Executable;

/// <summary>docker-compose.akka-persistence.yml without containers: the services' own commands and files, with every host moved to 127.0.0.1.</summary>
[Trait("Category", "Long")]
public sealed class ComposeOverrideTests : IDisposable
{
    private static readonly string Compose = Repository.Tests.Repository.Read("docker-compose.yml");
    private static readonly string Override = Repository.Tests.Repository.Read("docker-compose.akka-persistence.yml");
    private static readonly string[] Hosts = ["one", "two", "three", "tracker"];
    private readonly DataFolder _work = new();

    public void Dispose() => _work.Dispose();

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task The_three_nodes_of_the_Compose_override_share_a_store_in_Akka_Persistence()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var db = PostgresServer.Start();
        db.Sql("create role hhs superuser login");
        var places = DemoNodeConfig.Choose(_work.Path, Hosts.Length);
        string[] Command(string service) => Prepare(service, places, db.Port);

        var identity = await HhsProcess.RunAsync(Command("identity"));
        Assert.True(identity.Code == 0, identity.Errors);
        await using var tracker = HhsProcess.Start(Command("tracker"));
        await using var one = HhsProcess.Start(Command("one"));
        await ReadyAsync(one);
        await using var two = HhsProcess.Start(Command("two"));
        await using var three = HhsProcess.Start(Command("three"));
        await Task.WhenAll(ReadyAsync(two), ReadyAsync(three));

        var made = await HhsProcess.RunAsync("create", "set", "shopping", "--element", "bread", "--json", "--data", Folder("one", "data"));
        Assert.True(made.Code == 0, made.Errors);
        var shown = await HhsProcess.RunAsync("show", made.Json[0].GetProperty("id").GetString()!, "--data", Folder("three", "data"));
        Assert.Contains("bread", shown.Output, StringComparison.Ordinal);
        var status = await HhsProcess.RunAsync("cluster", "status", "--json", "--data", Folder("two", "data"));
        Assert.Equal(3, status.Json[0].GetProperty("members").GetArrayLength());
        Assert.True(db.Sql("select exists (select from public.journal where persistence_id like 'hhs-o-%')") is true);
        Assert.True(db.Sql("select exists (select from pg_namespace where nspname = 'hhs')") is false);   // that of our own store
    }

    /// <summary>Copies the files that a service mounts, and answers its command.</summary>
    private string[] Prepare(string service, IReadOnlyList<DemoNodeConfig> places, int dbPort)
    {
        string Here(string text) => Regex.Replace(text, @"(?<host>[\w.]+):(?<port>\d{4})", Moved)
            .Replace("Host=db;Database=hhs", $"Host=127.0.0.1;Port={dbPort};SSL Mode=Disable;Database=postgres", StringComparison.Ordinal)
            .Replace("\"4080\"", "\"0\"", StringComparison.Ordinal)
            .Replace("\"/data", $"\"{Folder(service, "data")}", StringComparison.Ordinal)
            .Replace("\"/etc/hhs", $"\"{Folder(service, "etc")}", StringComparison.Ordinal)
            .Replace("\"/identity", $"\"{_work.Path}", StringComparison.Ordinal);
        string Moved(Match address)
        {
            string host = address.Groups["host"].Value;
            var place = places[Array.IndexOf(Hosts, host == "0.0.0.0" ? service : host)];
            return $"127.0.0.1:{(address.Groups["port"].Value == "4053" ? place.ClusterPort : place.PeerPort)}";
        }

        // As in Compose, the override's mount replaces one at the same place.
        string own = Section(Compose, service), more = Section(Override, service);
        if (more.Contains("volumes: *config", StringComparison.Ordinal)) more = Section(Override, "one");
        foreach (Match mount in Regex.Matches(own + more, @"- \./(?<file>\S+):/etc/hhs/(?<name>\S+):ro"))
        {
            string text = Here(Repository.Tests.Repository.Read(mount.Groups["file"].Value));
            Assert.DoesNotMatch(@"Host=(?!127\.0\.0\.1;)", text);
            // On a busy machine a node may be silent for long.
            text += "akka.cluster.failure-detector.acceptable-heartbeat-pause = 5m\n";
            File.WriteAllText(Path.Combine(Folder(service, "etc"), mount.Groups["name"].Value), text);
        }
        return [.. JsonSerializer.Deserialize<string[]>(Here(Regex.Match(own, @"command: (\[.*\])").Groups[1].Value))!, "--json"];
    }

    private string Folder(string service, string name) => Directory.CreateDirectory(Path.Combine(_work.Path, service, name)).FullName;

    private static string Section(string yaml, string service) => Regex.Match(yaml, $@"\n  {service}:\n(    .*\n)+").Value;

    private static async Task ReadyAsync(HhsProcess node)
    {
        string health = JsonDocument.Parse(await node.LineWithAsync("listening")).RootElement.GetProperty("health").GetString()!;
        using var http = new HttpClient { BaseAddress = new(health) };
        await Eventually.Holds(async () => (await http.GetAsync("/health/ready", TestContext.Current.CancellationToken)).IsSuccessStatusCode, "it is ready");
    }
}
