using System.Text.Json;
using System.Text.RegularExpressions;
using Npgsql;

namespace Hhs.Node.Tests;

/// <summary>samples/Dashboard without its containers: its commands on a PostgreSQL server, and what its panels ask there.</summary>
public sealed class DashboardTests
{
    private static readonly string Compose = Procedure.Read("samples/Dashboard/docker-compose.yml");

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task Every_dashboard_panel_returns_data_and_the_Grafana_user_cannot_delete_rows()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var server = PostgresServer.Start();
        using var work = new DataFolder();
        server.Sql("create role hhs superuser login");
        server.Sql("create database shop owner hhs");
        var address = new NpgsqlConnectionStringBuilder(server.ConnectionString) { Database = "shop", Username = "grafana" };
        string shop = Path.GetDirectoryName(Procedure.PathOf("samples/Dashboard/docker-compose.yml"))!;
        await Procedure.RunAsync(work, $"psql -v ON_ERROR_STOP=1 -h 127.0.0.1 -p {address.Port} -U hhs -f '{shop}/reader.sql' shop", ("POSTGRES_PASSWORD", "it's secret"));

        string commands = Regex.Match(Compose, @"\n      - \|\n(?<commands>.*?)        exec hhs serve", RegexOptions.Singleline).Groups["commands"].Value;
        commands = commands.Replace("/shop/", $"{shop}/", StringComparison.Ordinal).Replace("/data/", $"{work.Path}/", StringComparison.Ordinal)
            .Replace("hhs@db/", $"hhs@127.0.0.1:{address.Port}/", StringComparison.Ordinal);
        for (int start = 0; start < 2; start++) await Procedure.RunAsync(work, commands, ("HHS_DATA", work.Path));

        using var grafana = new NpgsqlConnection(address.ConnectionString);
        grafana.Open();
        var panels = JsonDocument.Parse(Procedure.Read("samples/Dashboard/shop.json")).RootElement.GetProperty("panels").EnumerateArray().ToList();
        Assert.Equal(5, panels.Count);
        foreach (var panel in panels)
        {
            using var question = new NpgsqlCommand(panel.GetProperty("targets")[0].GetProperty("rawSql").GetString(), grafana);
            using var rows = question.ExecuteReader();
            Assert.True(rows.Read() && !rows.IsDBNull(rows.FieldCount - 1), panel.GetProperty("title").GetString());
        }
        using var change = new NpgsqlCommand("delete from orders", grafana);
        Assert.Equal(PostgresErrorCodes.InsufficientPrivilege, Assert.Throws<PostgresException>(() => change.ExecuteNonQuery()).SqlState);
    }

    [Fact]
    public void The_Compose_file_mounts_existing_files_pins_its_images_and_publishes_ports_only_on_loopback()
    {
        string[] files = [.. Regex.Matches(Compose, @"- \./(\S+?):/").Select(file => file.Groups[1].Value)];
        Assert.Equal(4, files.Length);
        Assert.All(files, file => Assert.NotEmpty(Procedure.Read($"samples/Dashboard/{file}")));
        Assert.All(Regex.Matches(Compose, @" image: (\S+)").Select(image => image.Groups[1].Value), image => Assert.Matches(@"^hhs-actors$|:\d+\.\d+", image));
        string[] published = [.. Regex.Matches(Compose, @"(?<=ports:\n)(      - .*\n)+").SelectMany(ports => ports.Value.Split('\n', StringSplitOptions.RemoveEmptyEntries))];
        Assert.Equal(2, published.Length);
        Assert.All(published, port => Assert.StartsWith("      - \"127.0.0.1:", port, StringComparison.Ordinal));
        // Grafana finds the data source by its name in there, and the dashboard where it is mounted.
        Assert.Contains("uid: hhs\n", Procedure.Read("samples/Dashboard/datasource.yml"), StringComparison.Ordinal);
        Assert.DoesNotMatch(@"""datasource"": \{(?!""type"": ""grafana-postgresql-datasource"", ""uid"": ""hhs""\})", Procedure.Read("samples/Dashboard/shop.json"));
        Assert.Contains("path: /dashboards\n", Procedure.Read("samples/Dashboard/dashboards.yml"), StringComparison.Ordinal);
        Assert.Contains("./shop.json:/dashboards/shop.json:ro", Compose, StringComparison.Ordinal);
    }
}
