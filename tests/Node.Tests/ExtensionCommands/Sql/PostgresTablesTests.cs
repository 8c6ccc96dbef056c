using Hhs.Actors.Tests;
using Npgsql;

namespace Hhs.Node.Tests.Commands;

/// <summary>Objects as tables in PostgreSQL, over a server of its own.</summary>
public sealed class PostgresTablesTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task PostgreSQL_tables_show_objects_and_SQL_edits_are_written_back_to_the_objects()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var server = PostgresServer.Start();
        using var folder = new DataFolder();
        var address = new NpgsqlConnectionStringBuilder(server.ConnectionString);
        string target = $"postgresql://{address.Username}@{address.Host}:{address.Port}/{address.Database}";
        await folder.HhsAsync("import", folder.Write("people.csv", "key,fullName,age,price,member\nann,Ann,41,1.10,true\nbob,Bob,7,20.50,false\n"));
        await folder.HhsAsync("create", "log", "order");
        await folder.HhsAsync("do", "order", "append", "first");
        await folder.HhsAsync("create", "counter", "seats");
        var added = await folder.HhsAsync("tables", "add", "people", "order", "seats", "--to", target, "--write");
        Assert.True(added.Code == 0, added.Errors);
        Assert.Equal(["Ann 41 1.1 True", "Bob 7 20.5 False"], Read("select full_name, age, price, member from people order by age desc"));

        await using (var serving = folder.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json"))
        {
            await serving.LineWithAsync("listening");
            Read("update people set age = age + 1, member = not member where key = 'ann'; delete from people where key = 'bob'; insert into people (full_name) values ('Eve')");
            Read("insert into order_ (value) values ('second')");
            await Eventually.Holds(async () => (await folder.HhsAsync("show", "people")).Output.Contains("Eve", StringComparison.Ordinal), "the node hears of it");
            string shown = (await folder.HhsAsync("query", "select fullName, age, member from people order by age", "--csv")).Output;
            Assert.Equal(["fullName,age,member", "Eve,,", "Ann,42,0"], shown.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
            await folder.HhsAsync("import", folder.Write("more.csv", "key,fullName,age,new\ncid,Cid,unknown,1\n"), "--into", "people");
            const string Rest = "select full_name, to_jsonb(p)->'more'->>'age', to_jsonb(p)->'more'->>'new' from people p where key = 'cid'";
            await Eventually.Holds(() => Read(Rest) is ["Cid unknown 1"], "what fits no column is in the one for the rest");
            await folder.HhsAsync("do", "order", "append", "third");
            await Eventually.Holds(() => Read("select value from order_ order by 1") is ["first", "second", "third"], "the table follows");
            Read("update hhs_values set value = value::int + 5 where name = 'seats'; update hhs_values set value = value::int - 1 where name = 'seats'");
            await Eventually.Holds(async () => (await folder.HhsAsync("show", "seats")).Output.StartsWith("value 4;", StringComparison.Ordinal), "a counter takes the difference");
            Assert.Contains("keeps its key", Assert.Throws<PostgresException>(() => Read("update people set key = 'x'")).Message, StringComparison.Ordinal);
            Assert.Contains("say 'delete from'", Assert.Throws<PostgresException>(() => Read("truncate people")).Message, StringComparison.Ordinal);
            Assert.Contains("out of a log", Assert.Throws<PostgresException>(() => Read("delete from order_")).Message, StringComparison.Ordinal);

            server.Kill();
            var away = await folder.HhsAsync("tables");
            Assert.True(away.Code == 6 && away.Output.Contains("cannot connect to", StringComparison.Ordinal), away.Output + away.Errors);
            await folder.HhsAsync("do", "order", "append", "fourth");
            server.Resume();
            NpgsqlConnection.ClearAllPools();
            await Eventually.Holds(() => Read("select value from order_ where value = 'fourth'").Count == 1, "the tables go on when the server is back");
        }
        Assert.Equal(0, (await folder.HhsAsync("tables", "check", target)).Code);
        Read("begin; set local hhs.own = 'on'; update people set age = 1; update hhs_values set value = 'x'; commit");   // as if the triggers had been away
        Assert.Contains("people (3), seats (1)", (await folder.HhsAsync("tables", "check", target)).Errors, StringComparison.Ordinal);
        Assert.Equal(0, (await folder.HhsAsync("tables", "check", target, "--repair")).Code);
        Assert.Equal(["42"], Read("select age from people where key = 'ann'"));

        List<string> Read(string sql) => Ask(server, sql);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Names_too_long_for_PostgreSQL_are_shortened_and_stay_distinct()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var server = PostgresServer.Start();
        using var folder = new DataFolder();
        var address = new NpgsqlConnectionStringBuilder(server.ConnectionString);
        string target = $"postgresql://{address.Username}@{address.Host}:{address.Port}/{address.Database}";
        string question = "How satisfied are you with what our team has done for you in the last ", name = $"Answers to what we asked {new string('ü', 40)}";
        await folder.HhsAsync("create", "record", name);
        await folder.HhsAsync("import", folder.Write("survey.csv", $"key,{question}year?,{question}month?\na,Very,Not\n"), "--into", name);
        await folder.HhsAsync("tables", "add", name, "--to", target, "--write");
        string table = Assert.Single(Ask(server, "select name from hhs_tables where trouble is null"));
        Assert.Equal(["a Not Very"], Ask(server, $"select * from {table}"));
        Ask(server, $"insert into {table} values ('b', 'So', 'Much')");
        Assert.Equal(0, (await folder.HhsAsync("tables")).Code);
        Assert.Contains("Much", (await folder.HhsAsync("show", name)).Output, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]   // SpaceTablesTests has it on SQLite
    public async Task A_PostgreSQL_transaction_is_applied_or_refused_as_one_synced_transaction()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var server = PostgresServer.Start();
        using var folder = new DataFolder();
        var address = new NpgsqlConnectionStringBuilder(server.ConnectionString);
        await folder.HhsAsync("create", "space", "theatre");
        await folder.HhsAsync("member", "theatre", "seats", "record");
        await folder.HhsAsync("member", "theatre", "guests", "set");
        string target = $"postgresql://{address.Username}@{address.Host}:{address.Port}/{address.Database}";
        var added = await folder.HhsAsync("tables", "add", "theatre", "--to", target, "--write");
        Assert.True(added.Code == 0, added.Errors);

        await folder.HhsAsync("tx", "theatre", "--do", "seats set 12=bob");
        Ask(server, "begin; insert into theatre_seats values ('12', 'ann'); insert into theatre_guests (value) values ('ann'); commit");
        Ask(server, "begin; insert into theatre_seats values ('13', 'cid'), ('14', 'cid'); insert into theatre_guests (value) values ('cid'); commit");
        Assert.Contains("1 edits were refused", (await folder.HhsAsync("tables")).Output, StringComparison.Ordinal);
        Assert.Equal(["12 bob", "13 cid", "14 cid"], Ask(server, "select * from theatre_seats order by key"));
        Assert.Equal(["cid"], Ask(server, "select value from theatre_guests"));
        Assert.Equal(["theatre_guests", "theatre_seats"], Ask(server, "select source from hhs_refused where reason like 'theatre_seats 12 has bob by now%' order by 1"));

        var again = await folder.HhsAsync("tables", "add", "theatre", "--to", target, "--write", "--refers", "theatre_guests.value=theatre_seats");
        Assert.True(again.Code == 0, again.Errors);
        Assert.Equal(["theatre_guests value cid theatre_seats"], Ask(server, "select source, field, value, target from hhs_dangling"));
        Ask(server, "insert into theatre_guests (value) values ('nobody')");
        Ask(server, "insert into theatre_guests (value) values ('12')");
        await folder.HhsAsync("tables");
        Assert.Equal(["12", "cid"], Ask(server, "select value from theatre_guests order by 1"));
        Assert.Equal(["theatre_seats has no nobody"], Ask(server, "select reason from hhs_refused where key <> '' order by number desc limit 1"));

        // One statement is one transaction, and there is only so much room for what it requires.
        Ask(server, "insert into theatre_seats select 'seat ' || n, 'free' from generate_series(1, 1000) n");
        Ask(server, "insert into theatre_seats select 'more ' || n, 'free' from generate_series(1, 5000) n");
        await folder.HhsAsync("tables");
        Assert.Equal(["1003"], Ask(server, "select count(*) from theatre_seats"));
        Assert.Equal(["1000"], Ask(server, "select count(*) from hhs_refused where reason like '%write fewer rows in one transaction'"));
    }

    private static List<string> Ask(PostgresServer server, string sql)
    {
        using var database = new NpgsqlConnection(server.ConnectionString);
        database.Open();
        using var command = new NpgsqlCommand(sql, database);
        using var rows = command.ExecuteReader();
        var lines = new List<string>();
        while (rows.Read()) lines.Add(string.Join(' ', Enumerable.Range(0, rows.FieldCount).Select(i => FormattableString.Invariant($"{rows.GetValue(i)}"))));
        return lines;
    }
}
