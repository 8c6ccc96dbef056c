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
    public async Task Every_read_says_how_much_is_missing_until_the_quarantine_is_empty()
    {
        await QuarantineAsync();
        foreach (string[] read in (string[][])[["show", "s"], ["show", "s", "--json"], ["log", "s"], ["history", "s"], ["query", "select * from s"]])
        {
            var outcome = await _data.HhsAsync(read);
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
    public async Task A_copy_fails_unless_the_loss_is_accepted(string command)
    {
        await QuarantineAsync();
        string[] words = [.. command.Split(' ').Select(word => word == "FILE" ? Copy : word)];
        var refused = await _data.HhsAsync(words);
        Assert.Equal((6, "", false), (refused.Code, refused.Output, File.Exists(Copy)));
        Assert.Contains(Missing, refused.Errors);
        Assert.Contains("--accept-loss", refused.Errors);

        var accepted = await _data.HhsAsync([.. words, "--accept-loss"]);
        Assert.Equal((0, words.Contains(Copy)), (accepted.Code, File.Exists(Copy)));
        Assert.Contains(Missing, accepted.Errors);
    }

    [Fact]
    public async Task A_backup_finds_damage_that_no_read_has_found()
    {
        await DamageAsync();
        Assert.Equal((6, false), ((await _data.HhsAsync("backup", Copy)).Code, File.Exists(Copy)));
    }

    [Fact]
    public async Task A_node_with_quarantined_entries_is_degraded()
    {
        await QuarantineAsync();
        await using var node = _data.Start("serve", "--listen", "ws://127.0.0.1:0", "--health", "0");
        string line = await node.LineWithAsync("http://127.0.0.1:");
        string port = string.Concat(line.Split("http://127.0.0.1:")[1].TakeWhile(char.IsAsciiDigit));
        using var http = new HttpClient();
        string health = await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/health/ready"), TestContext.Current.CancellationToken);
        Assert.StartsWith("degraded: 2 entries are missing", health);
        Assert.Contains(Missing, (await _data.HhsAsync("show", "s")).Errors);
    }

    private async Task QuarantineAsync()
    {
        await DamageAsync();
        Assert.Equal(6, (await _data.HhsAsync("verify")).Code);
    }

    // The second of three writes is damaged, and the third is based on it.
    private async Task DamageAsync()
    {
        await _data.CreateSetAsync("whole");
        await _data.CreateSetAsync("s");
        foreach (string element in (string[])["a", "b", "c"]) await _data.HhsAsync("add", "s", element);
        using var connection = new SqliteConnection($"Data Source={_data.Store};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = "UPDATE payload SET body = x'00' WHERE place = (SELECT MAX(place) - 1 FROM payload)";
        Assert.Equal(1, command.ExecuteNonQuery());
    }

    private const string Missing = "s: 2 entries are missing";
}
