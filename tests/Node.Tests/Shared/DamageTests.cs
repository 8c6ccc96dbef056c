using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Microsoft.Data.Sqlite;

namespace Hhs.Node.Tests.Commands;

/// <summary>Reads of an object with quarantined entries warn, and copies of it fail unless the user accepts the loss.</summary>
public sealed class DamageTests : IDisposable
{
    private readonly DataFolder _data = new(), _copies = new();

    private string Copy => Path.Combine(_copies.Path, "copy");

    public void Dispose()
    {
        _data.Dispose();
        _copies.Dispose();
    }

    [Fact]
    public async Task Read_commands_warn_of_missing_entries_until_the_quarantine_of_damaged_entries_is_emptied()
    {
        await QuarantineAsync();
        string[][] reads =
        [
            ["show", "s"], ["show", "s", "--json"], ["log", "s"], ["history", "s"], ["query", "select * from s"], ["conflicts", "s"], ["attachments", "s"],
            ["list"], ["relay", "list"],
        ];
        foreach (string[] read in reads)
        {
            var outcome = await InProcess.RunAsync([.. read, "--data", _data.Path]);
            Assert.Equal(0, outcome.Code);
            Assert.Contains(Missing, outcome.Errors);
        }
        Assert.Empty((await _data.HhsAsync("show", "whole")).Errors);
        await _data.HhsAsync("verify", "--forget");
        Assert.Empty((await _data.HhsAsync("show", "s")).Errors);
    }

    [Theory]
    [InlineData("backup FILE")]
    [InlineData("export s")]
    [InlineData("export s --to FILE")]
    [InlineData("export s --archive FILE")]
    [InlineData("create set other --from s")]
    [InlineData("tables add s --to FILE")]
    [InlineData("claim s")]
    [InlineData("fetch s --all --to FOLDER")]
    public async Task Backups_and_exports_of_a_damaged_object_fail_without_the_accept_loss_option(string command)
    {
        await QuarantineAsync();
        string[] words = WordsOf(command);
        var refused = await _data.HhsAsync(words);
        Assert.Equal((6, "", false), (refused.Code, refused.Output, File.Exists(Copy)));
        Assert.Contains(Missing, refused.Errors);
        Assert.Contains("--accept-loss", refused.Errors);

        var accepted = await _data.HhsAsync([.. words, "--accept-loss"]);
        Assert.Equal((0, words.Contains(Copy)), (accepted.Code, File.Exists(Copy)));
        Assert.Contains(Missing, accepted.Errors);
    }

    [Theory]
    [InlineData("export s --to FILE", DamagedPayload)]
    [InlineData("export s --archive FILE", DamagedPayload)]
    [InlineData("export s --archive FILE", DamagedHeader)]
    [InlineData("create set other --from s", DamagedPayload)]
    public async Task An_export_or_copy_that_discovers_damage_fails_and_keeps_the_existing_output_file(string command, string damage)
    {
        await DamageAsync(damage);
        _copies.Write("copy", "the complete copy");
        var refused = await _data.HhsAsync(WordsOf(command));
        Assert.True(refused.Code == 6, refused.Errors);
        Assert.Equal("the complete copy", await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(_copies.Path)), TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("export s --to FILE")]
    [InlineData("export s --archive FILE")]
    [InlineData("create set other --from s")]
    public async Task An_export_or_copy_that_discovers_damage_succeeds_with_the_accept_loss_option(string command)
    {
        await DamageAsync();
        var accepted = await _data.HhsAsync([.. WordsOf(command), "--accept-loss"]);
        Assert.True(accepted.Code == 0, accepted.Errors);
        Assert.Contains(Missing, accepted.Errors);
    }

    [Fact]
    public async Task A_read_that_discovers_damage_reports_the_number_of_missing_entries()
    {
        await DamageAsync();
        Assert.Contains(Missing, (await _data.HhsAsync("log", "s")).Errors);
    }

    [Fact]
    public async Task An_incomplete_backup_is_restored_only_if_the_loss_is_accepted()
    {
        await QuarantineAsync();
        await _data.HhsAsync("backup", Copy, "--accept-loss");
        using var other = new DataFolder();
        await other.CreateSetAsync("kept");
        var refused = await other.HhsAsync("restore", Copy, "--replace");
        Assert.Equal((6, 0), (refused.Code, (await other.HhsAsync("show", "kept")).Code));

        var accepted = await other.HhsAsync("restore", Copy, "--replace", "--accept-loss");
        Assert.Equal(0, accepted.Code);
        Assert.Contains(Missing, accepted.Errors);
    }

    [Fact]
    public async Task Salvaging_a_damaged_store_counts_previously_quarantined_entries_as_lost()
    {
        await QuarantineAsync();
        var salvaged = await _data.HhsAsync("verify", "--salvage", Copy, "--json");
        Assert.Equal((6, 2), (salvaged.Code, salvaged.Json[0].GetProperty("lost").GetInt32()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_status_of_an_object_counts_its_missing_entries_until_they_are_supplied()
    {
        await DamageAsync(before: () => _data.HhsAsync("export", "s", "--archive", Copy));
        await _data.HhsAsync("verify");
        var shown = (await _data.HhsAsync("show", "s", "--json")).Json[0];
        Assert.Equal(2, shown.GetProperty("missingEntries").GetInt32());

        await using var node = await HhsNode.StartAsync(new HhsSettings { DataDirectory = _data.Path });
        var set = await node.OpenAsync(ContentHash.Parse(shown.GetProperty("id").GetString()!));
        Assert.Equal(2, (await set.StatusAsync()).MissingEntries);
        await Hhs.Files.ArchiveFiles.ImportArchiveAsync(node, Copy);
        Assert.Equal(0, (await set.StatusAsync()).MissingEntries);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_node_logs_damage_when_it_finds_it()
    {
        await DamageAsync();
        await using var node = _data.Start("serve", "--listen", "ws://127.0.0.1:0");
        await node.LineWithAsync("listening");
        await _data.HhsAsync("log", "s");
        await node.ErrorWithAsync("Damage was found in object");
        Assert.Contains("2 entries are missing", node.Errors);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_starts_although_the_first_entry_of_a_joined_object_is_damaged()
    {
        await DamageAsync("UPDATE payload SET body = x'00' WHERE place = (SELECT MIN(place) FROM payload)", before: SyncAsync);
        await using var node = _data.StartHere("serve", "--listen", "ws://127.0.0.1:0");
        await node.LineWithAsync("listening");
        Assert.Equal(0, await node.StopAsync());

        async Task SyncAsync()
        {
            await using var relay = _copies.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
            string address = System.Text.Json.JsonElement.Parse(await relay.LineWithAsync("listening")).GetProperty("addresses")[0].GetString()!;
            Assert.Equal(0, (await _data.HhsAsync("join", "whole", "--peer", address, "--until-synced")).Code);
        }
    }

    [Fact]
    public async Task A_backup_fails_on_damage_that_no_read_has_discovered_yet()
    {
        await DamageAsync();
        Assert.Equal((6, false), ((await _data.HhsAsync("backup", Copy)).Code, File.Exists(Copy)));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_node_with_quarantined_entries_logs_them_and_is_degraded()
    {
        await QuarantineAsync();
        await using var node = _data.Start("serve", "--listen", "ws://127.0.0.1:0", "--health", "0");
        string line = await node.LineWithAsync("http://127.0.0.1:");
        string port = string.Concat(line.Split("http://127.0.0.1:")[1].TakeWhile(char.IsAsciiDigit));
        using var http = new HttpClient();
        string health = await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/health/ready"), TestContext.Current.CancellationToken);
        Assert.StartsWith("degraded: 2 entries are missing", health);
        await node.ErrorWithAsync("2 entries are missing because the store is damaged. Sync with a peer");
        Assert.Contains(Missing, (await _data.HhsAsync("show", "s")).Errors);
        Assert.Contains(Missing, (await _data.HhsAsync("share", "s")).Errors);
    }

    private string[] WordsOf(string command) => [.. command.Split(' ').Select(word => word switch { "FILE" => Copy, "FOLDER" => _copies.Path, _ => word })];

    private async Task QuarantineAsync()
    {
        await DamageAsync();
        Assert.Equal(6, (await _data.HhsAsync("verify")).Code);
    }

    // The second of three writes is damaged, and the third is based on it.
    private async Task DamageAsync(string damage = DamagedPayload, Func<Task>? before = null)
    {
        await _data.CreateSetAsync("whole");
        await _data.CreateSetAsync("s");
        foreach (string element in (string[])["a", "b", "c"]) await _data.HhsAsync("add", "s", element);
        if (before is not null) await before();
        using var connection = new SqliteConnection($"Data Source={_data.Store};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = damage;
        Assert.Equal(1, command.ExecuteNonQuery());
    }

    private const string DamagedPayload = "UPDATE payload SET body = x'00' WHERE place = (SELECT MAX(place) - 1 FROM payload)";
    private const string DamagedHeader = "UPDATE entry SET checksum = 0 WHERE place = (SELECT MAX(place) - 1 FROM entry)";
    private const string Missing = "s: 2 entries are missing";
}
