using Microsoft.Data.Sqlite;

namespace Hhs.Node.Tests.Commands.Tables;

/// <summary>Databases that release 3dc5460f has made, with edits that wait. <c>Released/make.sh</c> says which.</summary>
public sealed class ReleasedTablesTests
{
    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData("sqlite"), InlineData("postgres")]
    public async Task Tables_created_by_an_earlier_release_keep_working_and_each_pending_edit_is_applied_once(string kind)
    {
        using var folder = new DataFolder();
        using var target = new SqlTarget(folder, kind);
        target.Ask(Procedure.Read($"tests/Node.Tests/ExtensionCommands/Sql/Released/{kind}.sql"));
        using (var store = new SqliteConnection($"Data Source={folder.Store};Pooling=false"))
        {
            store.Open();
            SqlTarget.Ask(store, Procedure.Read($"tests/Node.Tests/ExtensionCommands/Sql/Released/{kind}-store.sql").Replace("TARGET", target.Address, StringComparison.Ordinal));
        }
        target.Ask("alter table steps add column note text; insert into later (value) values ('last')");

        var tables = await folder.HhsAsync("tables", "--json");
        Assert.True(tables.Json.Count == 9 && tables.Json.All(table => table.GetProperty("current").GetBoolean()), tables.Output + tables.Errors);
        const string All = "select 'products', cast(stock as text) || ' ' || replace(cast(more as text), '\"', '') from products "
            + "union all select 'settings', value from settings union all select 'steps', place || ' ' || value from steps "
            + "union all select 'notes', value from notes union all select 'notes', value from later union all select 'tags', value from tags "
            + "union all select 'queue', place || ' ' || value from theatre_queue "
            + "union all select name, cast(value as text) from hhs_values where name <> 'steps' order by 1, 2";
        string[] expected =
        [
            "notes chosen", "notes last", "notes taken", "notes waits", "products 89 blue", "queue 1 bob", "queue 2 Cid", "settings light", "sold 25",
            "steps 1 b", "steps 2 C", "steps 3 d", "tags taken", "theatre_seats 7",
        ];
        Assert.Equal(expected, target.Ask(All));
        Assert.Equal(expected, await SqlTarget.HeldAsync(folder, All));
        Assert.Empty(target.Ask("select reason from hhs_refused union all select key from steps where length(key) < 40"));

        target.Ask("update settings set value = 'grey'; update products set more = '\"red\"'; update steps set note = 'mine'; delete from steps where value = 'b'");
        Assert.Equal(0, (await folder.HhsAsync("tables", "check", target.Address)).Code);
        Assert.Contains("\"item\":{\"value\":\"grey\"}", (await folder.HhsAsync("show", "settings", "--json")).Output, StringComparison.Ordinal);
        Assert.Contains("red", (await folder.HhsAsync("show", "products")).Output, StringComparison.Ordinal);
        Assert.Equal(["1 C mine", "2 d mine"], target.Ask("select place, value, note from steps order by 1"));
    }
}
