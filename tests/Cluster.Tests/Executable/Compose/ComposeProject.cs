using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hhs.Actors.Tests;
using Hhs.Node;
using Hhs.Node.Tests;

namespace Hhs.Cluster.Tests.Executable;

/// <summary>Runs the services of a Compose file as processes. Each host and port becomes a port of 127.0.0.1, and each volume a folder.</summary>
internal sealed class ComposeProject(JsonObject services) : IAsyncDisposable
{
    private readonly DataFolder _work = new();
    private readonly Dictionary<string, HhsProcess> _processes = [];
    private readonly Dictionary<(string Service, string Port), int> _ports = [];
    private PostgresServer? _database;

    public PostgresServer Database => _database!;

    /// <summary>Starts each service when the conditions of its <c>depends_on</c> hold, and waits until all are healthy.</summary>
    public async Task UpAsync()
    {
        var started = new HashSet<string>();
        while (started.Count < services.Count)
        {
            string[] next = [.. services.Select(service => service.Key).Except(started).Where(name => ConditionsOf(name).Keys.All(started.Contains))];
            Assert.NotEmpty(next);
            foreach (var (name, condition) in next.SelectMany(ConditionsOf).Distinct()) await WaitAsync(name, condition);
            // The database comes first, because the files of the other services need its port.
            foreach (string name in next.OrderByDescending(IsDatabase)) Start(name);
            started.UnionWith(next);
        }
        foreach (string name in started.Where(name => services[name]!["healthcheck"] is not null)) await WaitAsync(name, Healthy);
    }

    /// <summary>Runs <c>hhs</c> as in a service's container.</summary>
    public Task<HhsProcess.Outcome> ExecAsync(string service, string[] arguments) => HhsProcess.RunAsync([.. arguments.Select(word => Map(service, word))]);

    public async Task StopAsync(string service)
    {
        _processes[service].Signal("TERM");
        await WaitAsync(service, Completed);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (name, process) in _processes)
        {
            await process.DisposeAsync();
            TestContext.Current.TestOutputHelper?.WriteLine($"{name}: {process.Errors}");
        }
        _database?.Dispose();
        _work.Dispose();
    }

    private void Start(string service)
    {
        var variables = TextsOf(services[service]!["environment"]);
        if (IsDatabase(service))
        {
            StartDatabase(variables["POSTGRES_USER"], variables["POSTGRES_PASSWORD"], variables["POSTGRES_DB"]);
            return;
        }
        foreach (var (target, source) in MountsOf(service).Where(mount => mount.Value.StartsWith("./", StringComparison.Ordinal)))
            File.WriteAllText(PathOf(service, target), Map(service, Repository.Tests.Repository.Read(source[2..])) + Patience);
        (string, string)? variable = variables.Count == 0 ? null : (variables.Keys.Single(), variables.Values.Single());
        _processes[service] = HhsProcess.StartWith(variable, [.. ListOf(services[service]!["command"]).Select(word => Map(service, word))]);
    }

    // Does the work of the image: it creates the user and the database, and requires the password.
    private void StartDatabase(string user, string password, string name)
    {
        _database = PostgresServer.Start();
        _database.Sql($"CREATE ROLE {user} SUPERUSER LOGIN PASSWORD '{password}'");
        _database.Sql($"CREATE DATABASE {name} OWNER {user}");
        string rules = (string)_database.Sql("SHOW hba_file")!;
        File.WriteAllText(rules, $"host all {user} all scram-sha-256\n{File.ReadAllText(rules)}");
        _database.Sql("SELECT pg_reload_conf()");
    }

    private async Task WaitAsync(string service, string condition)
    {
        if (condition == Healthy) await Eventually.Holds(() => IsHealthyAsync(service), $"{service} is healthy");
        else if (condition == Completed) Assert.True(await _processes[service].EndAsync() == 0, _processes[service].Errors);
        else Assert.Equal("service_started", condition);
    }

    private async Task<bool> IsHealthyAsync(string service)
    {
        string[] test = [.. ListOf(services[service]!["healthcheck"]!["test"]).Select(word => Map(service, word))];
        Assert.Equal("CMD", test[0]);
        var start = new ProcessStartInfo(test[1], test[2..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        if (IsDatabase(service))
        {
            // The server has no Unix socket, so only a check over TCP passes.
            start.FileName = Path.Combine((string)Database.Sql("SELECT setting FROM pg_config WHERE name = 'BINDIR'")!, test[1]);
            (start.Environment["PGHOST"], start.Environment["PGPORT"]) = (_work.Path, $"{Database.Port}");
        }
        using var check = Process.Start(start)!;
        await check.WaitForExitAsync(TestContext.Current.CancellationToken);
        return check.ExitCode == 0;
    }

    // Maps a command's word or a mounted file. A peer's address must be a published one, because the host resolves no service's name.
    private string Map(string service, string text)
    {
        text = Regex.Replace(text, @"(?<ws>ws://)?(?<host>[\w.]+):(?<port>\d{4})", address =>
        {
            var (scheme, host, port) = (address.Groups["ws"].Value, address.Groups["host"].Value, address.Groups["port"].Value);
            if (host == "0.0.0.0") return $"{scheme}127.0.0.1:{PortOf(service, port)}";
            return $"{scheme}127.0.0.1:{(scheme.Length > 0 ? PublishedPort($"{host}:{port}") : PortOf(host, port))}";
        });
        text = Regex.Replace(text, @"(?<=^|/dev/tcp/127\.0\.0\.1/)\d{4}\b", port => $"{PortOf(service, port.Value)}");
        text = Regex.Replace(text, @"Host=(\w+)", host =>
        {
            Assert.True(IsDatabase(host.Groups[1].Value));
            return $"Host=127.0.0.1;Port={Database.Port};SSL Mode=Disable;GSS Encryption Mode=Disable";
        });
        return Regex.Replace(text, "(?<=^|\")/[\\w./]+", path => PathOf(service, path.Value));
    }

    private int PublishedPort(string address)
    {
        var published = from service in services
                        from ports in ListOf(service.Value!["ports"])
                        where ports.StartsWith($"{address}:", StringComparison.Ordinal)
                        select PortOf(service.Key, ports.Split(':')[^1]);
        return Assert.Single(published);
    }

    private int PortOf(string service, string port)
    {
        Assert.True(services.ContainsKey(service), $"{service} is no service");
        if (!_ports.ContainsKey((service, port))) _ports[(service, port)] = Places.Choose("", 1)[0].PeerPort;
        return _ports[(service, port)];
    }

    // A path in a volume is shared by the services that mount it. Any other path belongs to one service.
    private string PathOf(string service, string path)
    {
        string top = $"/{path.Split('/')[1]}";
        string folder = MountsOf(service).TryGetValue(top, out string? volume) ? $"volumes/{volume}" : service + top;
        string mapped = Path.Combine(_work.Path, folder + path[top.Length..]);
        Directory.CreateDirectory(Path.GetDirectoryName(mapped)!);
        return mapped;
    }

    // The source of each target. As in Compose, the last mount at a target counts.
    private Dictionary<string, string> MountsOf(string service) => ListOf(services[service]!["volumes"]).Select(mount => mount.Split(':'))
        .GroupBy(mount => mount[1]).ToDictionary(mounts => mounts.Key, mounts => mounts.Last()[0]);

    private Dictionary<string, string> ConditionsOf(string service) =>
        (services[service]!["depends_on"]?.AsObject() ?? []).ToDictionary(other => other.Key, other => $"{other.Value!["condition"]}");

    private bool IsDatabase(string service) => $"{services[service]!["image"]}".StartsWith("postgres:", StringComparison.Ordinal);

    private static IEnumerable<string> ListOf(JsonNode? list) => (list?.AsArray() ?? []).Select(item => $"{item}");

    private static Dictionary<string, string> TextsOf(JsonNode? map) => (map?.AsObject() ?? []).ToDictionary(entry => entry.Key, entry => $"{entry.Value}");

    private const string Healthy = "service_healthy", Completed = "service_completed_successfully";

    // A node on a busy machine must not be taken for dead.
    private const string Patience = "\nakka.cluster.failure-detector.acceptable-heartbeat-pause = 5m\nhhs.cluster.lease-timeout = 5m\n";
}
