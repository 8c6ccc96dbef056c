using System.Globalization;
using Hhs.Actors.Tests;
using Microsoft.Data.Sqlite;

namespace Hhs.Node.Tests.Commands;

/// <summary>A node is killed while it takes what another program writes to its tables.</summary>
[Trait("Category", "Long")]
public sealed class TablesCrashTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task No_SQL_edit_is_lost_or_applied_twice_when_the_node_is_killed()
    {
        var random = new Random(7);
        using var folder = new DataFolder();
        string file = Path.Combine(folder.Path, "log.db");
        await folder.HhsAsync("create", "log", "lines");
        await folder.HhsAsync("do", "lines", "append", "0");
        Assert.Equal(0, (await folder.HhsAsync("tables", "add", "lines", "--to", file, "--write")).Code);
        int count = 1;
        for (int crash = 0; crash < 8; crash++)
        {
            await using var serving = folder.Start("serve", "--listen", "ws://127.0.0.1:0", "--json");
            await serving.LineWithAsync("listening");
            for (int some = random.Next(1, 30); some > 0; some--) Ask(file, $"insert into lines (value) values ('{count++}')");
            int seen = random.Next(1, count);
            await Eventually.Holds(() => Ask(file, "select count(*) from lines where length(key) > 16") >= seen, "it takes them");
            serving.Kill();
        }
        var shown = await folder.HhsAsync("tables");
        Assert.True(shown.Code == 0, shown.Errors);
        Assert.Equal((count, count), (Ask(file, "select count(*) from lines"), Ask(file, "select count(distinct value) from lines")));
        Assert.Equal(count, (await folder.HhsAsync("query", "select value from lines", "--json")).Json.Count);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task No_SQL_transaction_on_synced_tables_is_lost_duplicated_or_partly_applied_when_the_node_is_killed()
    {
        var random = new Random(8);
        using var folder = new DataFolder();
        string file = Path.Combine(folder.Path, "theatre.db");
        await folder.HhsAsync("create", "space", "theatre");
        foreach (string[] member in (string[][])[["sales", "log"], ["stock", "counter", "--initial", "1000"], ["seats", "record"]])
            Assert.Equal(0, (await folder.HhsAsync(["member", "theatre", .. member])).Code);
        Assert.Equal(0, (await folder.HhsAsync("tables", "add", "theatre", "--to", file, "--write")).Code);
        int count = 0;
        for (int crash = 0; crash < 8; crash++)
        {
            await using var serving = folder.Start("serve", "--listen", "ws://127.0.0.1:0", "--json");
            await serving.LineWithAsync("listening");
            for (int some = random.Next(1, 30); some > 0; some--, count++)
            {
                Ask(file, $"begin; insert into hhs_together values ('begin'); insert into theatre_sales (value) values ('{count}'); "
                    + $"insert into theatre_seats values ('{count}', 'sold'); update hhs_values set value = value - 1 where name = 'theatre_stock'; "
                    + "insert into hhs_together values ('end'); commit; select 0");
            }
            int seen = random.Next(1, count);
            await Eventually.Holds(() => Ask(file, "select count(*) from theatre_sales where length(key) > 16") >= seen, "it takes them");
            serving.Kill();
        }
        var shown = await folder.HhsAsync("tables");
        Assert.True(shown.Code == 0, shown.Errors);
        Assert.Equal((count, count, count), (Ask(file, "select count(*) from theatre_sales"), Ask(file, "select count(distinct value) from theatre_sales"), Ask(file, "select count(*) from theatre_seats")));
        Assert.Equal((1000 - count, 0), (Ask(file, "select value from hhs_values"), Ask(file, "select count(*) from hhs_refused")));
    }

    private static int Ask(string file, string sql)
    {
        using var database = new SqliteConnection($"Data Source={file};Pooling=false");
        database.Open();
        using var command = database.CreateCommand();
        command.CommandText = sql;
        return Convert.ToInt32(command.ExecuteScalar(), CultureInfo.InvariantCulture);
    }
}
