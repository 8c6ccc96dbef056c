using Hhs.Actors.Tests;
using Microsoft.Data.Sqlite;

namespace Hhs.Node.Tests.Commands;

public sealed class TablesTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_SQLite_file_shows_objects_as_tables_and_a_running_node_keeps_them_up_to_date()
    {
        using var folder = new DataFolder();
        string file = Path.Combine(folder.Path, "shop.db");
        await folder.HhsAsync("create", "set", "shopping");
        await folder.HhsAsync("create", "text", "diary", "--private");
        await folder.HhsAsync("add", "shopping", "bread");
        Assert.Contains($"shopping is a table of {file}", (await folder.HhsAsync("tables", "add", "shopping", "--to", file)).Output, StringComparison.Ordinal);
        var refused = await folder.HhsAsync("tables", "add", "diary", "--to", file);
        Assert.Equal((2, true), (refused.Code, refused.Errors.Contains("add --yes", StringComparison.Ordinal)));

        await folder.HhsAsync("add", "shopping", "milk");
        Assert.Equal(["bread"], Read(file));
        Assert.Equal("shopping", (await folder.HhsAsync("tables", "--json")).Json[0].GetProperty("table").GetString());
        Assert.Equal(["bread", "milk"], Read(file));

        await using (var serving = folder.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json"))
        {
            await serving.LineWithAsync("listening");
            await folder.HhsAsync("add", "shopping", "eggs");
            await Eventually.Holds(() => Read(file).Length == 3, "the table follows by itself");
            Assert.Equal(0, (await folder.HhsAsync("tables", "drop", "shopping", "--from", file)).Code);
        }
        Assert.Equal(3, (await folder.HhsAsync("tables", "rebuild", file)).Code);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_node_starts_while_the_folder_of_its_tables_is_missing_and_updates_the_tables_when_the_folder_returns()
    {
        using var folder = new DataFolder();
        string disk = Path.Combine(folder.Path, "disk"), file = Path.Combine(disk, "shop.db");
        Directory.CreateDirectory(disk);
        await folder.HhsAsync("create", "set", "shopping");
        await folder.HhsAsync("add", "shopping", "bread");
        Assert.Equal(0, (await folder.HhsAsync("tables", "add", "shopping", "--to", file)).Code);
        Directory.Move(disk, disk + "-away");
        await using var serving = folder.Start("serve", "--listen", "ws://127.0.0.1:0", "--json");
        await serving.LineWithAsync("listening");
        await serving.ErrorWithAsync($"there is no folder {disk}");
        Assert.Contains("no folder", (await folder.HhsAsync("tables", "--json")).Json[0].GetProperty("trouble").GetString(), StringComparison.Ordinal);
        await folder.HhsAsync("add", "shopping", "milk");
        Directory.Move(disk + "-away", disk);
        await Eventually.Holds(() => Read(file) is ["bread", "milk"], "it is opened later");

        Read(file, "drop table shopping");
        await folder.HhsAsync("add", "shopping", "eggs");
        await Eventually.Holds(() => Read(file, "select name from sqlite_master where name = 'shopping'").Length > 0 && Read(file).Length == 3, "a table that is gone comes back");
        foreach (string each in Directory.GetFiles(disk)) File.Delete(each);
        await Eventually.Holds(() => File.Exists(file), "a file that is gone comes back");
        await folder.HhsAsync("add", "shopping", "jam");
        Assert.Equal("", (await folder.HhsAsync("tables", "--json")).Json[0].GetProperty("trouble").ToString());
        Assert.Equal(4, Read(file).Length);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQLite_file_returns_to_its_earlier_state_when_a_table_is_refused_or_the_last_table_is_dropped()
    {
        const string All = "select name from sqlite_master union all select * from pragma_journal_mode";
        using var folder = new DataFolder();
        string file = Path.Combine(folder.Path, "own.db"), other = Path.Combine(folder.Path, "other.db");
        await folder.HhsAsync("create", "set", "shopping");
        await folder.HhsAsync("create", "text", "diary", "--private");
        await folder.HhsAsync("insert", "diary", "0", "secret");
        await folder.HhsAsync("create", "counter", "visits");
        Read(file, "create table shopping (mine)");
        Assert.Contains("another table", (await folder.HhsAsync("tables", "add", "shopping", "--to", file)).Errors, StringComparison.Ordinal);
        Assert.Equal(["shopping", "delete"], Read(file, All));
        Assert.Equal(2, (await folder.HhsAsync("tables", "add", "no_such", "--to", other)).Code);
        Assert.False(File.Exists(other));

        await using var serving = folder.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        await serving.LineWithAsync("listening");
        await folder.HhsAsync("tables", "add", "diary", "visits", "--to", file, "--yes");
        await folder.HhsAsync("tables", "add", "shopping", "--to", other);
        Assert.Equal(["secret", "0"], Read(file, "select value from hhs_values order by name"));
        await folder.HhsAsync("tables", "drop", "diary", "--from", file);
        Assert.Equal(["0"], Read(file, "select value from hhs_values"));
        await folder.HhsAsync("tables", "drop", "visits", "--from", file);
        Assert.Equal(["shopping", "delete"], Read(file, All));
        Assert.Equal(-1, File.ReadAllBytes(file).AsSpan().IndexOf("secret"u8));   // not in pages that are free now, either
        File.Delete(file);
        await folder.HhsAsync("inc", "visits");
        await folder.HhsAsync("add", "shopping", "bread");
        await Eventually.Holds(() => Read(other) is ["bread"], "another file follows");
        Assert.False(File.Exists(file));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_edit_in_one_SQLite_file_reaches_the_other_files_after_one_tables_command()
    {
        using var folder = new DataFolder();
        string[] files = [Path.Combine(folder.Path, "a.db"), Path.Combine(folder.Path, "b.db")];
        await folder.HhsAsync("create", "list", "steps");
        foreach (string file in files) Assert.Equal(0, (await folder.HhsAsync("tables", "add", "steps", "--to", file, "--write")).Code);
        Read(files[1], "insert into steps (value) values ('mix'), ('bake')");
        await folder.HhsAsync("tables");
        Assert.Equal(["mix", "bake"], Read(files[0], "select value from steps order by place"));
        Assert.Contains("bake", (await folder.HhsAsync("query", "select value from steps where place = 2")).Output, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Invalid_tables_and_query_commands_are_explained_without_showing_passwords()
    {
        using var folder = new DataFolder();
        string file = Path.Combine(folder.Path, "none", "shop.db"), free = Path.Combine(folder.Path, "shop.db");
        await folder.HhsAsync("import", folder.Write("people.csv", "key,name\na,Ann\n"));
        await Says("there is no folder", "tables", "add", "people", "--to", file);
        await Says("'hhs export' writes a .csv file", "tables", "add", "people", "--to", free + ".csv");
        await Says("that is a folder", "tables", "add", "people", "--to", folder.Path);
        await Says("postgresql://USER@HOST:PORT/DATABASE", "tables", "add", "people", "--to", "postgresql://me:secret@127.0.0.1:port/shop");
        await Says("postgresql://USER@HOST:PORT/DATABASE", "tables", "add", "people", "--to", "Host=127.0.0.1;Password=secret");
        await Says("'sslmod=x' is no option", "tables", "add", "people", "--to", "postgresql://127.0.0.1/shop?sslmod=x");
        await Says("people has key, name", "query", "select nme from people");
        await Says("select * from people", "query", "people");
        await Says("in quotes", "query", "select", "*", "form", "people");
        await Says("is not a query", "query", "");
        await Says("only reads", "query", "delete from people");
        await Says("a second query", "query", "select 1; select * from people");
        await Says("malformed JSON", "query", "select json(value) from (select '[1]' as value union all select 'x')");
        Assert.Contains("Ann", (await folder.HhsAsync("query", "select", "name", "from", "people")).Output, StringComparison.Ordinal);

        await folder.HhsAsync("tables", "add", "people", "--to", free);
        await folder.HhsAsync("drop", "people", "--whole", "--lose-changes");
        await folder.HhsAsync("create", "set", "people");
        await Says($"'hhs tables drop people --from {free}' takes it away", "tables", "add", "people", "--to", free);
        Assert.Equal(0, (await folder.HhsAsync("tables", "drop", "People", "--from", free)).Code);
        Assert.Equal(0, (await folder.HhsAsync("tables", "add", "people", "--to", free)).Code);
        File.Delete(free);
        Directory.CreateDirectory(free);   // whatever is there now is no database
        await TypeCommandsTests.Fails(folder, 6, "is no longer updated", "tables", "drop", "people", "--from", free);
        Assert.Empty((await folder.HhsAsync("tables", "--json")).Json);

        async Task Says(string words, params string[] arguments)
        {
            var refused = await folder.HhsAsync(arguments);
            Assert.Equal(2, refused.Code);
            Assert.Contains(words, refused.Errors, StringComparison.Ordinal);
            Assert.DoesNotContain("secret", refused.Errors, StringComparison.Ordinal);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Tables_check_finds_rows_that_differ_from_their_objects_and_repair_corrects_them()
    {
        using var folder = new DataFolder();
        string file = Path.Combine(folder.Path, "shop.db");
        await folder.HhsAsync("import", folder.Write("people.csv", "key,name,paid\na,Ann,1.10\nb,Bob,2\n"));
        await folder.HhsAsync("create", "counter", "visits");
        await folder.HhsAsync("create", "space", "theatre");
        await folder.HhsAsync("member", "theatre", "seats", "record");
        await folder.HhsAsync("member", "theatre", "stock", "counter");
        Assert.Equal(0, (await folder.HhsAsync("tables", "add", "people", "visits", "theatre", "--to", file, "--write")).Code);
        Read(file, "insert into theatre_seats values ('12', 'ann')");
        Assert.Contains("what its objects hold", (await folder.HhsAsync("tables", "check", file)).Output, StringComparison.Ordinal);

        // As if the triggers had been away.
        Read(file, "insert into hhs_own values (1); update people set name = 'Eve' where key = 'a'; delete from people where key = 'b'; "
            + "insert into people (key) values ('c'); delete from theatre_seats; update hhs_values set value = 7; delete from hhs_own");
        for (int i = 0; i < 2; i++)
        {
            var wrong = await folder.HhsAsync("tables", "check", file);
            Assert.Equal(6, wrong.Code);
            Assert.Contains("people (3), theatre_seats (1), theatre_stock (1), visits (1)", string.Join(", ", wrong.Errors.Split(": ")[^1].Split(". ")[0].Split(", ").Order()), StringComparison.Ordinal);
        }
        Assert.Equal(0, (await folder.HhsAsync("tables", "check", file, "--repair")).Code);
        Assert.Equal(0, (await folder.HhsAsync("tables", "check", file)).Code);
        Assert.Equal(["a Ann", "b Bob", "ann", "0"], Read(file, "select key || ' ' || name from people union all select value from theatre_seats "
            + "union all select cast(max(value) as text) from hhs_values"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_full_text_index_that_the_user_added_to_a_table_follows_changes_of_the_object()
    {
        string[] sql = Procedure.Read("samples/search.sql").Split("\n\n");
        using var folder = new DataFolder();
        string file = Path.Combine(folder.Path, "shop.db");
        await folder.HhsAsync("import", folder.Write("people.csv", "key,name,city\na,Ann,Genk\nb,Bob,Genk\nc,Cid,Gent\n"));
        await folder.HhsAsync("tables", "add", "people", "--to", file, "--write");
        Read(file, sql[0]);
        Assert.Equal(["b", "c"], Read(file, sql[1]).Order());
        await folder.HhsAsync("import", folder.Write("more.csv", "key,name,city\nb,Bob,Hasselt\nd,Dan,Genk\n"), "--into", "people");
        Read(file, "update people set city = 'Genk' where key = 'c'; insert into people (key, name, city) values ('e', 'Eve', 'Gent')");
        Assert.Equal(0, (await folder.HhsAsync("tables")).Code);
        Assert.Equal(["c", "d", "e"], Read(file, sql[1]).Order());
        Read(file, "delete from people where key = 'd'");
        Assert.Equal(["c", "e"], Read(file, sql[1]).Order());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Tables_commands_keep_pending_edits_and_user_tables_and_report_when_another_store_has_taken_over()
    {
        using var folder = new DataFolder();
        using var other = new DataFolder();
        string file = Path.Combine(folder.Path, "shop.db");
        await folder.HhsAsync("import", folder.Write("people.csv", "key,name\na,Ann\n"));
        await folder.HhsAsync("create", "set", "tags");
        await folder.HhsAsync("create", "counter", "visits");
        await folder.HhsAsync("tables", "add", "people", "visits", "--to", file, "--write");

        Assert.Equal(2, (await folder.HhsAsync("tables", "add", "people", "tags", "--to", file, "--refers", "people.none=tags")).Code);
        Assert.Equal(["people", "visits"], Read(file, "update people set name = 'Eve'; select name from hhs_tables order by 1"));

        await other.HhsAsync("create", "set", "mine");
        Assert.Contains("edits wait for it", (await other.HhsAsync("tables", "add", "mine", "--to", file)).Errors, StringComparison.Ordinal);

        Read(file, "drop table hhs_tables; create table visits (day)");
        await folder.HhsAsync("import", folder.Write("more.csv", "key,name\nb,Bob\n"), "--into", "people");
        Assert.Contains("is up to date", (await folder.HhsAsync("tables", "rebuild", file)).Output, StringComparison.Ordinal);
        Assert.Equal(["Eve", "Bob"], Read(file, "select name from people order by key"));
        Assert.Equal(0, (await folder.HhsAsync("tables", "drop", "visits", "--from", file)).Code);
        Assert.Empty(Read(file, "select * from visits union all select name from hhs_values"));

        Read(file, "update people set name = 'Ann'");
        Assert.Equal(0, (await other.HhsAsync("tables", "add", "mine", "--to", file, "--yes")).Code);
        Assert.Contains("keeps these tables", (await folder.HhsAsync("tables")).Output, StringComparison.Ordinal);
        Assert.Contains("2 edits wait", (await other.HhsAsync("tables")).Output, StringComparison.Ordinal);
    }

    private static string[] Read(string file, string sql = "select value from shopping order by 1")
    {
        using var database = new SqliteConnection($"Data Source={file};Pooling=false");
        database.Open();
        using var command = database.CreateCommand();
        command.CommandText = sql;
        using var rows = command.ExecuteReader();
        var read = new List<string>();
        while (rows.Read()) read.Add(rows.GetString(0));
        return [.. read];
    }
}
