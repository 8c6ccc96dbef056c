using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Sql;
using Npgsql;

namespace Hhs.Node.Tests.Commands;

/// <summary>Addresses of PostgreSQL, and the types of columns there.</summary>
public sealed class PostgresColumnTests
{
    private sealed record Todo(string Text);

    private sealed record NextTodo(string Text, decimal Price);

    [Theory]
    [InlineData("tables", "ADDRESS")]
    [InlineData("tables", "add", "ADDRESS", "--to", "postgresql://127.0.0.1:1/shop")]
    [InlineData("tables", "check", "ADDRESS")]
    [InlineData("show", "ADDRESS", "--json")]
    public async Task Errors_about_a_misplaced_PostgreSQL_address_do_not_show_its_password(params string[] arguments)
    {
        using var folder = new DataFolder();
        await folder.HhsAsync("create", "counter", "visits");
        foreach (string password in (string[])["Sec^ret{7}", "Secret" + new string('7', 100)])
        {
            var refused = await folder.HhsAsync([.. arguments.Select(word => word == "ADDRESS" ? $"postgresql://me:{password}@127.0.0.1:1/shop" : word)]);
            Assert.NotEqual(0, refused.Code);
            Assert.DoesNotContain("Sec", refused.Errors + refused.Output, StringComparison.Ordinal);
        }
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_PostgreSQL_column_keeps_its_type_when_a_rebuild_finds_other_values()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var server = PostgresServer.Start();
        using var folder = new DataFolder();
        var address = new NpgsqlConnectionStringBuilder(server.ConnectionString);
        string target = $"postgresql://{address.Username}:Sec^ret@{address.Host}:{address.Port}/{address.Database}?connect_timeout=300&application_name=shop";
        await DoneAsync("import", folder.Write("people.jsonl", """
            {"key":"ann","age":30,"member":true,"version":"1.10.0","seen":"2024-05-01T08:00:00Z","owes":{"amount":"1.10"}}
            """));
        Assert.DoesNotContain("ret@", await DoneAsync("tables", "add", "people", "--to", target, "--write"), StringComparison.Ordinal);
        Ask("create view ages as select sum(age) from people");
        await DoneAsync("import", folder.Write("people.jsonl", """{"key":"cem","age":"unknown","member":"maybe","city":"Genk"}"""));
        await DoneAsync("tables", "rebuild", target);
        Assert.Equal("Genk unknown maybe", Ask("select concat_ws(' ', city, more->>'age', more->>'member') from people where key = 'cem'"));
        Assert.Equal("1.10.0 number", Ask("select version || ' ' || jsonb_typeof(owes->'amount') from people where key = 'ann'"));

        Ask("update people set age = age * 1.0 + 1, seen = timestamp '2024-05-02 09:30' where key = 'ann'");
        Assert.DoesNotContain("refused", await DoneAsync("tables"), StringComparison.Ordinal);
        string item = await DoneAsync("export", "people", "--format", "jsonl");
        Assert.Contains("\"age\":31,", item, StringComparison.Ordinal);
        Assert.Contains("2024-05-02T09:30:00Z", item, StringComparison.Ordinal);
        await DoneAsync("tables", "check", target);

        // The next version of an app, in the same database.
        await using var node = await HhsNode.StartAsync(new());
        Ask("create schema app");
        string own = $"{target}&options=-c%20search_path%3Dapp";
        await (await node.MapAsync<Todo>("todos")).PutAsync("a", new("milk"));
        await (await node.TablesAsync(own, [TableChoice.Of<Todo>("todos")])).DisposeAsync();
        await using var tables = await node.TablesAsync(own, [TableChoice.Of<NextTodo>("todos")]);
        Assert.Equal("milk numeric", Ask("select text || ' ' || pg_typeof(price) from app.todos"));

        async Task<string> DoneAsync(params string[] arguments) => (await PrivateTests.Done(folder, arguments)).Output;

        string? Ask(string sql)
        {
            using var database = new NpgsqlConnection(server.ConnectionString);
            database.Open();
            using var command = new NpgsqlCommand(sql, database);
            return command.ExecuteScalar() as string;
        }
    }
}
