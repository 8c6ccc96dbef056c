using System.Text.Json;
using Hhs.Actors.Tests;
using Microsoft.Data.Sqlite;

namespace Hhs.Node.Tests.Commands.Spaces;

/// <summary>A space is written by plain SQL on two nodes, as people would.</summary>
public sealed class SpaceTablesTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task When_two_nodes_sell_one_seat_by_SQL_the_losing_node_finds_the_winner_in_the_table_of_refused_edits()
    {
        using var ann = new DataFolder();
        using var bob = new DataFolder();
        string id = (await ann.HhsAsync("create", "space", "theatre", "--json")).Json[0].GetProperty("id").GetString()!;
        await ann.HhsAsync("member", "theatre", "seats", "record");
        string key = (await ann.HhsAsync("id", "--json")).Json[0].GetProperty("keyId").GetString()!;
        string anns = Path.Combine(ann.Path, "shop.db"), bobs = Path.Combine(bob.Path, "shop.db");
        Assert.Equal(0, (await ann.HhsAsync("tables", "add", "theatre", "--to", anns, "--write")).Code);

        await using var serving = ann.Start("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        Assert.Equal(0, (await bob.HhsAsync("join", id, "--peer", address, "--name", "theatre", "--until-synced")).Code);
        Assert.Equal(0, (await bob.HhsAsync("tables", "add", "theatre", "--to", bobs, "--write")).Code);

        // Apart, both sell it.
        Ask(bobs, "insert into theatre_seats values ('12', 'bob')");
        Assert.Equal(0, (await bob.HhsAsync("tables")).Code);
        Ask(anns, "insert into theatre_seats values ('12', 'ann')");
        await Eventually.Holds(() => Ask(anns, "select count(*) from hhs_edits") == "0", "the node takes it");
        Assert.Equal("bob", Ask(bobs, "select value from theatre_seats"));

        Assert.Equal(6, (await bob.HhsAsync("join", "theatre", "--peer", address, "--until-synced")).Code);
        Assert.Contains("refused", (await bob.HhsAsync("tables")).Output, StringComparison.Ordinal);
        Assert.Equal("ann", Ask(bobs, "select value from theatre_seats"));
        Assert.Equal($"{key} was first: seats set 12=ann", Ask(bobs, "select reason from hhs_refused"));
        Assert.Contains("12", (await bob.HhsAsync("review", "theatre")).Output, StringComparison.Ordinal);
    }

    private static string Ask(string file, string sql)
    {
        using var database = new SqliteConnection($"Data Source={file};Pooling=false");
        database.Open();
        using var command = database.CreateCommand();
        command.CommandText = sql;
        return $"{command.ExecuteScalar()}";
    }
}
