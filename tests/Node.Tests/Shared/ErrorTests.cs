using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Microsoft.Data.Sqlite;

namespace Hhs.Node.Tests.Commands;

/// <summary>Each thing that can be wrong has its exit code, and a message that says what to do.</summary>
public sealed class ErrorTests
{
    [Fact]
    public async Task With_the_json_option_an_error_is_written_as_JSON_to_standard_error()
    {
        using var data = new DataFolder();
        var outcome = await data.HhsAsync("show", "x", "--json");
        Assert.Equal(3, outcome.Code);
        Assert.Equal(3, System.Text.Json.JsonDocument.Parse(outcome.Errors).RootElement.GetProperty("exitCode").GetInt32());
        Assert.Empty(outcome.Output);
    }

    [Fact]
    public async Task A_prefix_that_matches_several_object_ids_is_refused_as_ambiguous()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        // Real ids that share six characters take long to find: the store is given a second one by hand.
        string id = (await data.HhsAsync("list", "--json")).Json[0].GetProperty("id").GetString()!;
        byte[] other = Convert.FromBase64String(id);
        other[31] ^= 0xff;
        Sql(data, $"INSERT INTO object (hash, entries, next) VALUES (x'{Convert.ToHexString(other)}', 0, 0)");
        var outcome = await data.HhsAsync("show", id[..6]);
        Assert.Equal(2, outcome.Code);
        Assert.Contains("ambiguous", outcome.Errors);
        Assert.Contains(Convert.ToBase64String(other), outcome.Errors);
    }

    [Fact, Trait("Category", "Long")]
    public async Task The_error_for_a_port_in_use_names_the_port_or_its_option()
    {
        using var data = new DataFolder();
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        int port = ((IPEndPoint)taken.LocalEndpoint).Port;
        var outcome = await data.HhsAsync("serve", "--listen", $"ws://127.0.0.1:{port}");
        Assert.Equal(5, outcome.Code);
        Assert.Contains($"{port}", outcome.Errors);
        outcome = await data.HhsAsync("serve", "--listen", "ws://127.0.0.1:0", "--health", $"{port}");
        Assert.Equal(5, outcome.Code);
        Assert.Contains("--health", outcome.Errors);
    }

    [Fact, Trait("Category", "Long")]
    public async Task The_verify_and_serve_commands_refuse_a_store_that_another_process_has_open()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await using var holder = data.Start("serve", "--listen", "ws://127.0.0.1:0");
        await holder.LineWithAsync("listening");
        foreach (string[] command in (string[][])[["verify"], ["serve", "--listen", "ws://127.0.0.1:0"]])   // what needs the store for itself
        {
            var outcome = await data.HhsAsync(command);
            Assert.Equal(4, outcome.Code);
            Assert.Contains("another process", outcome.Errors);
        }
        Assert.Equal(0, (await data.HhsAsync("id")).Code);   // needs no store
    }

    [Fact]
    public async Task A_store_of_a_newer_release_is_refused()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        Sql(data, "PRAGMA user_version = 99");
        var outcome = await data.HhsAsync("list");
        Assert.Equal(4, outcome.Code);
        Assert.Contains("newer release", outcome.Errors);
    }

    [Fact]
    public async Task A_file_that_is_not_a_store_is_refused_and_left_unchanged()
    {
        using var data = new DataFolder();
        data.Write("store.db", new string('x', 5000));
        var outcome = await data.HhsAsync("list");
        Assert.Equal(4, outcome.Code);
        Assert.Contains("Move the file away", outcome.Errors);
        Assert.Equal(new string('x', 5000), File.ReadAllText(data.Store));
    }

    [Fact]
    public async Task The_verify_command_finds_a_damaged_entry_and_lists_it_as_quarantined()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await data.HhsAsync("add", "s", "a");
        string entry = (await data.HhsAsync("log", "s", "--json")).Json[1].GetProperty("entry").GetString()!;
        Sql(data, "UPDATE payload SET body = x'00' WHERE place = (SELECT MAX(place) FROM payload)");
        var outcome = await data.HhsAsync("verify", "--json");
        Assert.Equal(6, outcome.Code);
        Assert.Equal(entry, outcome.Json[0].GetProperty("quarantine")[0].GetProperty("entry").GetString());
        Assert.Equal(6, (await data.HhsAsync("verify", "--forget")).Code);
        Assert.Equal(0, (await data.HhsAsync("verify")).Code);
    }

    [Fact]
    public async Task A_truncated_store_is_refused_and_its_readable_entries_can_be_salvaged()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        var random = new Random(1);
        await data.HhsAsync([.. new[] { "add", "s" }, .. Enumerable.Range(0, 400).Select(i => $"element {i} {random.GetHexString(1_500)}")]);   // so that they fill several blocks
        using (var file = new FileStream(data.Store, FileMode.Open)) file.SetLength(file.Length / 2);

        var refused = await data.HhsAsync("list");
        Assert.Equal(4, refused.Code);
        Assert.Contains("verify --salvage", refused.Errors);
        string folder = Path.Combine(data.Path, "salvaged");
        var salvaged = await data.HhsAsync("verify", "--salvage", folder, "--json");
        Assert.True(salvaged.Code is 0 or 6, salvaged.Errors);
        Assert.InRange(salvaged.Json[0].GetProperty("entries").GetInt64(), 1, 400);
        Assert.Equal(2, (await data.HhsAsync("verify", "--salvage", folder)).Code);
    }

    [Theory]
    [InlineData("not json", "is damaged")]
    [InlineData("""{"suite":"ed25519","publicKey":"AAAA","secretKey":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="}""", "does not belong")]
    public async Task An_invalid_identity_file_is_refused_and_not_replaced(string content, string says)
    {
        using var data = new DataFolder();
        string file = data.Write("identity.json", content);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        var outcome = await data.HhsAsync("id");
        Assert.Equal(4, outcome.Code);
        Assert.Contains(says, outcome.Errors);
        Assert.Equal(content, File.ReadAllText(file));
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task A_key_file_that_others_can_read_is_refused()
    {
        Platform.NeedsUnix("file modes");
        using var data = new DataFolder();
        await data.HhsAsync("id");
        File.SetUnixFileMode(Path.Combine(data.Path, "identity.json"), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherRead);
        var outcome = await data.HhsAsync("id");
        Assert.Equal(4, outcome.Code);
        Assert.Contains("chmod 600", outcome.Errors);
    }

    [Theory]
    [InlineData("hhs.mesh.sessions-max = -5", "sessions-max")]
    [InlineData("hhs.mesh.sessions-max = many", "sessions-max")]
    [InlineData("hhs.peers = [nobody]", "hhs.peers")]
    [InlineData("hhs.mesh.redial-min = soon", "hhs.mesh.redial-min")]
    [InlineData("hhs.mesh.redial-max = ${nothing}", "not HOCON")]
    public async Task A_command_with_an_invalid_configuration_file_fails_with_an_explanation(string hocon, string says)
    {
        using var data = new DataFolder();
        var outcome = await data.HhsAsync("list", "--config", data.Write("hhs.conf", hocon));
        Assert.True(outcome.Code == 2, $"{outcome.Code}: {outcome.Errors}");
        Assert.Contains(says, outcome.Errors);
    }

    private static void Sql(DataFolder data, string statement)
    {
        using var connection = new SqliteConnection($"Data Source={data.Store};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = statement;
        command.ExecuteNonQuery();
    }
}
