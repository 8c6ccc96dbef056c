using System.Text.RegularExpressions;
using System.Xml.Linq;
using Akka.Configuration;
using Hhs.Actors.Journal;
using Hhs.Actors.Settings;
using Npgsql;

namespace Hhs.Repository.Tests;

/// <summary>Dockerfile and docker-compose.yml agree with each other and with the repository, as far as can be told without a container.</summary>
public sealed partial class ComposeTests
{
    private static string Dockerfile => Repository.Read("Dockerfile");
    private static string Compose => Repository.Read("docker-compose.yml");

    [Fact]
    [Refuses("Dockerfile", "COPY missing missing\n")]
    [Refuses(".dockerignore", "\nsrc\n")]
    public void Every_path_that_the_Dockerfile_copies_exists_and_is_not_in_dockerignore()
    {
        string[] ignored = Repository.Read(".dockerignore").Split('\n');
        string[] sources = [.. CopyLine().Matches(Dockerfile).SelectMany(m => m.Groups["from"].Value.Split(' ', StringSplitOptions.RemoveEmptyEntries))];
        Assert.NotEmpty(sources);
        Assert.All(sources, source => Assert.True(Path.Exists(Repository.At(source)), source));
        Assert.Empty(sources.Intersect(ignored));
    }

    [Fact]
    [Refuses("Dockerfile", "", Instead = "COPY hocon hocon")]
    [Refuses("Dockerfile", "", Instead = "COPY extensions extensions")]
    public void The_Dockerfile_copies_every_folder_that_the_projects_reference()
    {
        var copied = CopyLine().Matches(Dockerfile).SelectMany(m => m.Groups["from"].Value.Split(' ', StringSplitOptions.RemoveEmptyEntries)).ToHashSet();
        foreach (string project in Repository.ProductFiles.Where(f => f.EndsWith(".csproj", StringComparison.Ordinal)).Some())
        {
            string folder = Path.GetDirectoryName(Repository.At(project))!;
            var xml = XDocument.Parse(Repository.Read(project));
            var used = xml.Descendants("Import").Select(i => (string)i.Attribute("Project")!)
                .Concat(xml.Descendants("EmbeddedResource").Select(r => (string)r.Attribute("Include")!))
                .Concat(xml.Descendants("ProjectReference").Select(r => (string)r.Attribute("Include")!));
            foreach (string path in used)
                Assert.Contains(Path.GetRelativePath(Repository.Root, Path.GetFullPath(Path.Combine(folder, path))).Replace('\\', '/').Split('/')[0], copied);
        }
    }

    [Fact]
    [Refuses("Dockerfile", "/app/other", Instead = "/app/hhs")]
    public void The_entry_point_of_the_Dockerfile_is_the_executable_that_is_published()
    {
        string project = Regex.Match(Dockerfile, @"dotnet publish (?<project>\S+) .*-o (?<output>\S+)").Groups["project"].Value;
        string output = Regex.Match(Dockerfile, @"dotnet publish .*-o (?<output>\S+)").Groups["output"].Value;
        string file = Assert.Single(Repository.Files, f => f.StartsWith(project + "/", StringComparison.Ordinal) && f.EndsWith(".csproj", StringComparison.Ordinal));
        string assembly = XDocument.Parse(Repository.Read(file)).Descendants("AssemblyName").Single().Value;
        Assert.Contains($"ENTRYPOINT [\"{output}/{assembly}\"]", Dockerfile, StringComparison.Ordinal);
        Assert.Contains($"COPY --from=build {output} {output}", Dockerfile, StringComparison.Ordinal);
    }

    [Fact]
    [Refuses("Dockerfile", "USER root", Instead = "USER $APP_UID")]
    public void The_Docker_image_does_not_run_as_root() => Assert.Matches(@"(?m)^USER \$APP_UID$", Dockerfile);

    [Fact]
    [Refuses("Dockerfile", "EXPOSE 4001", Instead = "EXPOSE 4000")]
    public void The_Dockerfile_and_the_Compose_file_use_the_same_peer_port_everywhere()
    {
        string port = Regex.Match(Dockerfile, @"(?m)^EXPOSE (\d+)$").Groups[1].Value;
        string[] named =
        [
            .. Regex.Matches(Dockerfile + string.Concat(Nodes.Select(n => n.Text)), @"ws://[\w.]+:(\d+)").Select(m => m.Groups[1].Value),
            .. Regex.Matches(Compose, @"""127\.0\.0\.1:\d+:(\d+)""").Select(m => m.Groups[1].Value),
        ];
        Assert.True(named.Length >= 7, "the port is named in fewer places than there are");
        Assert.All(named, other => Assert.Equal(port, other));
    }

    [Fact]
    [Refuses("docker-compose.yml", "127.0.0.1/4081", Instead = "127.0.0.1/4080")]
    public void Health_checks_use_the_port_on_which_the_health_endpoint_listens()
    {
        string[] served = [.. Regex.Matches(Dockerfile + Compose, @"""--health"", ""(\d+)""").Select(m => m.Groups[1].Value)];
        string[] asked = [.. Regex.Matches(Compose, @"/dev/tcp/127\.0\.0\.1/(\d+)").Select(m => m.Groups[1].Value)];
        Assert.Equal(4, served.Length);
        Assert.Equal(served.Distinct(), asked);
    }

    [Fact]
    [Refuses("docker-compose.yml", "0.0.0.0:4001", Instead = "127.0.0.1:4001")]
    public void Compose_publishes_each_port_once_and_only_on_loopback()
    {
        string[] published = [.. Regex.Matches(Compose, @"(?m)^\s+- ""([\d.:]+)""$").Select(m => m.Groups[1].Value)];
        Assert.Equal(3, published.Length);
        Assert.All(published, p => Assert.StartsWith("127.0.0.1:", p, StringComparison.Ordinal));
        Assert.Equal(published.Length, published.Distinct().Count());
    }

    [Fact]
    [Refuses("docker-compose.yml", "one-data:/other", Instead = "one-data:/data")]
    public void Every_Compose_volume_is_declared_and_mounted_on_a_folder_that_the_containers_user_owns()
    {
        string declared = Compose[Compose.LastIndexOf("\nvolumes:", StringComparison.Ordinal)..];
        string[] owned = Regex.Match(Dockerfile, @"mkdir (?<folders>.*?) && chown \$APP_UID (?<owned>.*)").Groups["owned"].Value.Split(' ');
        var mounts = Services.SelectMany(s => Mount().Matches(s.Text).Select(m => (Service: s.Name, Volume: m.Groups["volume"].Value, Folder: m.Groups["folder"].Value))).ToArray();
        Assert.NotEmpty(mounts);
        Assert.All(mounts, m => Assert.Contains($"\n  {m.Volume}:", declared, StringComparison.Ordinal));
        // Another image has folders of its own; of postgres' it is this one.
        Assert.All(mounts, m => Assert.Contains(m.Folder, m.Service == "db" ? ["/var/lib/postgresql/data"] : owned));
        Assert.All(Regex.Matches(declared, @"(?m)^  ([\w-]+):$").Select(m => m.Groups[1].Value), volume => Assert.Contains(volume, mounts.Select(m => m.Volume)));
        // A volume that only the maker of the identity writes to is everybody's; all others are one service's.
        Assert.All(mounts.Where(m => m.Volume != "identity").GroupBy(m => m.Volume), m => Assert.Single(m));
    }

    [Fact]
    [Refuses("docker-compose.yml", "./hocon/missing.conf", Instead = "./hocon/compose.conf")]
    public void Files_that_Compose_mounts_exist_and_config_options_point_to_their_mount_paths()
    {
        foreach (var (name, text) in Services.Some())
        {
            var files = Regex.Matches(text, @"- \./(?<file>\S+):(?<place>/\S+):ro").Select(m => (File: m.Groups["file"].Value, Place: m.Groups["place"].Value)).ToArray();
            Assert.All(files, f => Assert.True(File.Exists(Repository.At(f.File)), f.File));
            var named = Regex.Matches(text, @"""--config"", ""([^""]+)""").Select(m => m.Groups[1].Value).ToArray();
            Assert.True(named.All(files.Select(f => f.Place).Contains), name);
            Assert.Equal(files.Length, named.Length);
        }
    }

    [Fact]
    [Refuses("docker-compose.yml", "      database:", Instead = "      db:")]
    public void Compose_services_depend_only_on_existing_services_and_each_long_running_one_has_a_health_check()
    {
        string[] names = [.. Services.Select(s => s.Name)];
        Assert.Equal(["identity", "db", "one", "two", "three"], names);
        Assert.All(Regex.Matches(Compose, @"(?m)^      (\w+):\n        condition:").Select(m => m.Groups[1].Value), name => Assert.Contains(name, names));
        Assert.Equal(names.Length - 1, Regex.Matches(Compose, "healthcheck:").Count);
        Assert.Equal(names.Length - 1, Regex.Matches(Compose, "restart: unless-stopped").Count);
    }

    [Fact]
    [Refuses("hocon/compose.conf", "four:4053", Instead = "two:4053")]
    public void Each_Compose_node_uses_its_service_name_as_its_address_and_the_cluster_seeds_list_all_nodes()
    {
        string[] seeds = [.. Shared.GetStringList("hhs.cluster.seeds")];
        string[] places = [.. Nodes.Select(n => Regex.Match(n.Text, @"""--cluster"", ""([^""]+)""").Groups[1].Value)];
        Assert.Equal(Nodes.Select(n => n.Name), places.Select(p => p.Split(':')[0]));
        Assert.Equal(places, seeds);
    }

    [Fact]
    [Refuses("hocon/compose.conf", "Host=database", Instead = "Host=db")]
    public void The_shared_node_configuration_is_valid_and_matches_the_database_and_the_published_ports()
    {
        var settings = HhsSettings.FromConfig(Shared);
        Assert.Equal(JournalProvider.PostgreSql, settings.Journal.Provider);
        Assert.StartsWith("/identity/", settings.IdentityPath, StringComparison.Ordinal);
        var database = new NpgsqlConnectionStringBuilder(settings.Journal.PostgreSql.ConnectionString);
        Assert.Contains(database.Host, Services.Select(s => s.Name));
        Assert.Contains($"POSTGRES_USER: {database.Username}\n", Compose, StringComparison.Ordinal);
        Assert.Contains($"POSTGRES_DB: {database.Database}\n", Compose, StringComparison.Ordinal);
        Assert.Null(database.Password);   // Npgsql takes it from PGPASSWORD
        Assert.Equal(2, Regex.Matches(Compose, @"(?:POSTGRES_PASSWORD|PGPASSWORD): \$\{HHS_DB_PASSWORD:\?").Count);
        var published = Regex.Matches(Compose, @"""(127\.0\.0\.1:\d+):\d+""").Select(m => m.Groups[1].Value);
        Assert.Equal(published, settings.Announce.Select(address => address.Authority));
    }

    private static (string Name, string Text)[] Services => ReadServices();

    private static IEnumerable<(string Name, string Text)> Nodes => Services.Where(s => s.Text.Contains("\"serve\"", StringComparison.Ordinal));

    private static Config Shared => ConfigurationFactory.ParseString(Repository.Read("hocon/compose.conf"));

    private static (string Name, string Text)[] ReadServices()
    {
        string services = Compose[Compose.IndexOf("\nservices:", StringComparison.Ordinal)..Compose.LastIndexOf("\nvolumes:", StringComparison.Ordinal)];
        var heads = Regex.Matches(services, @"(?m)^  (\w+):$");
        return [.. heads.Select((head, i) => (head.Groups[1].Value, services[head.Index..(i + 1 < heads.Count ? heads[i + 1].Index : services.Length)]))];
    }

    [GeneratedRegex(@"(?m)^COPY (?!--from)(?<from>.+) \S+$")]
    private static partial Regex CopyLine();

    [GeneratedRegex(@"(?m)^\s+- (?<volume>[a-z][\w-]*):(?<folder>/[\w/]+)(:ro)?$")]
    private static partial Regex Mount();
}
