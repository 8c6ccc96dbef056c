using System.Text.Json.Serialization;
using Hhs.Peer;
using Microsoft.Data.Sqlite;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A logged-in app whose database is damaged.</summary>
public sealed partial class DamagedAppTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("UPDATE payload SET checksum = checksum + 1 WHERE instr(body, CAST('\"second\"' AS BLOB))")]
    [InlineData("UPDATE entry SET checksum = checksum + 1 WHERE place IN (SELECT place FROM payload WHERE instr(body, CAST('\"second\"' AS BLOB)))")]
    public async Task A_damaged_store_is_repaired_from_the_server_and_signing_out_deletes_the_damaged_files(string damage)
    {
        await using var server = await new TeamServer().StartAsync();
        using var folder = new DataFolder();
        await using (var first = Start())
        {
            var cards = first.Map("boards/a", DamagedJson.Default.Card);
            foreach (string title in (string[])["first", "second", "third"]) await cards.PutAsync(title, new(title));
            Assert.True(await first.SyncAsync(Hang.Wait));
        }
        string database = Path.Join(folder.Path, "device.db");
        await using (var connection = new SqliteConnection($"Data Source={database};Pooling=False"))
        {
            await connection.OpenAsync();
            await using var command = new SqliteCommand(damage, connection);
            Assert.Equal(1, await command.ExecuteNonQueryAsync());
        }
        File.Copy(database, database + ".damaged");

        await using var app = Start();
        var board = app.Map("boards/a", DamagedJson.Default.Card);
        await Eventually.Holds(async () => (await board.ToDictionaryAsync()).Count == 3, "the cards are back");
        await board.PutAsync("fourth", new("fourth"));
        Assert.True(await app.SyncAsync(Hang.Wait));

        Assert.Contains("fourth", await server.TitlesAsync());
        Assert.Empty(app.Opened.Journal.Quarantine);
        await app.SignOutAsync();
        Assert.Empty(Directory.GetFileSystemEntries(folder.Path));

        HhsPeer Start() => new() { Folder = folder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>(TeamServer.TokenOf("ann")) };
    }

    [JsonSerializable(typeof(Card))]
    private sealed partial class DamagedJson : JsonSerializerContext;
}
