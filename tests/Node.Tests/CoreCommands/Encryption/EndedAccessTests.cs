using static Hhs.Node.Tests.Commands.PrivateTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>Commands of somebody who was removed while offline, and had written something.</summary>
public sealed class EndedAccessTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Commands_tell_a_removed_member_of_the_removal_and_show_the_last_version_with_the_offline_writes()
    {
        using DataFolder ann = new(), bob = new();
        await Done(ann, "create", "set", "chat", "--private");
        await Done(ann, "add", "chat", "hello");
        await Done(ann, "members", "chat", "add", (await Done(bob, "id", "--card", "--json")).Json[0].GetProperty("card").GetString()!);
        await CarryAsync(ann, bob);
        await Done(bob, "add", "chat", "my-poem");
        string hers = await PersonAsync(ann, isYou: true);
        await Done(ann, "members", "chat", "remove", await PersonAsync(ann, isYou: false));
        await Done(ann, "add", "chat", "secret");
        await CarryAsync(ann, bob);

        string removed = $"you were removed, by {hers[..8]}";
        string[] shown = (await Done(bob, "show", "chat")).Output.Split('\n');
        Assert.Contains(shown, line => line.StartsWith(removed, StringComparison.Ordinal));
        Assert.EndsWith("only here", shown.Single(line => line.Contains("my-poem", StringComparison.Ordinal)).TrimEnd(), StringComparison.Ordinal);
        Assert.DoesNotContain("only here", shown.Single(line => line.Contains("hello", StringComparison.Ordinal)), StringComparison.Ordinal);
        Assert.Contains(removed, (await Done(bob, "list")).Output, StringComparison.Ordinal);
        Assert.DoesNotContain("removed", (await Done(ann, "list")).Output, StringComparison.Ordinal);
        Assert.Equal(hers, (await Done(bob, "list", "--json")).Json.Single().GetProperty("ended").GetProperty("by").GetString());
        Assert.Contains(removed, (await Done(bob, "members", "chat")).Errors, StringComparison.Ordinal);
        foreach (string[] command in (string[][])[["export", "chat"], ["query", "select value from chat"]])
        {
            var put = await Done(bob, command);
            Assert.Contains("my-poem", put.Output, StringComparison.Ordinal);
            Assert.Contains(removed, put.Errors, StringComparison.Ordinal);
        }
        Assert.Contains(removed, (await Done(bob, "create", "set", "mine", "--from", "chat")).Errors, StringComparison.Ordinal);
        var copied = await Done(bob, "query", "select value from mine order by 1", "--json");
        Assert.Equal(["hello", "my-poem"], copied.Json.Select(row => row.GetProperty("value").GetString()));
        var refused = await bob.HhsAsync("add", "chat", "more");
        Assert.Equal((1, true), (refused.Code, refused.Errors.Contains(removed, StringComparison.Ordinal)));

        await using var serving = new InProcess.Ongoing("serve", "--listen", "ws://127.0.0.1:0", "--json", "--data", ann.Path);
        string address = System.Text.Json.JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        var joined = await Done(bob, "join", "chat", "--peer", address, "--until-synced", "--timeout", $"{(int)Hang.Wait.TotalSeconds}");
        Assert.Contains(removed, joined.Output, StringComparison.Ordinal);
        using var eve = new DataFolder();
        string id = (await Done(ann, "list", "--json")).Json.Single().GetProperty("id").GetString()!;
        var stored = await Done(eve, "join", id, "--peer", address, "--until-synced", "--timeout", $"{(int)Hang.Wait.TotalSeconds}");
        Assert.Contains("you have no access", stored.Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_SQL_table_keeps_the_offline_write_of_a_removed_member_until_access_is_restored()
    {
        using DataFolder ann = new(), bob = new();
        string card = (await Done(bob, "id", "--card", "--json")).Json[0].GetProperty("card").GetString()!, file = Path.Combine(bob.Path, "chat.db");
        await Done(ann, "create", "set", "chat", "--private");
        await Done(ann, "members", "chat", "add", card);
        await CarryAsync(ann, bob);
        await Done(bob, "add", "chat", "my-poem");
        await Done(ann, "members", "chat", "remove", await PersonAsync(ann, isYou: false));
        await Done(ann, "add", "chat", "meanwhile");
        await CarryAsync(ann, bob);
        await Done(bob, "tables", "add", "chat", "--to", file, "--yes");
        Assert.Equal("my-poem", await ValuesAsync());

        await Done(ann, "members", "chat", "add", card);
        await CarryAsync(ann, bob);
        await Done(bob, "tables");
        Assert.Equal("meanwhile", await ValuesAsync());

        async Task<object?> ValuesAsync()
        {
            await using var database = new Microsoft.Data.Sqlite.SqliteConnection($"Data Source={file};Pooling=false");
            await database.OpenAsync();
            await using var question = new Microsoft.Data.Sqlite.SqliteCommand("select group_concat(value) from chat", database);
            return await question.ExecuteScalarAsync();
        }
    }

    private static async Task<string> PersonAsync(DataFolder data, bool isYou) => (await Done(data, "members", "chat", "--json")).Json
        .Single(one => one.GetProperty("you").GetBoolean() == isYou).GetProperty("person").GetString()!;

    private static async Task CarryAsync(DataFolder from, DataFolder to)
    {
        string archive = Path.Combine(from.Path, "chat.hhs");
        await Done(from, "export", "chat", "--archive", archive);
        await Done(to, "import", archive);
    }
}
