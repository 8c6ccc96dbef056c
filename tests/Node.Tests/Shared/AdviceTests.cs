using System.Text.RegularExpressions;
using Hhs.Actors.Node;
using Hhs.Node.Tests.Commands.Tables;
using Hhs.Sql;

namespace Hhs.Node.Tests.Commands;

/// <summary>Commands that messages advise work as they are written there.</summary>
public sealed partial class AdviceTests
{
    [Fact]
    public void Every_command_that_a_message_suggests_parses_without_errors()
    {
        var advised = ((string[])["src", "extensions/Files", "extensions/Sql"])
            .SelectMany(folder => Directory.EnumerateFiles(Procedure.PathOf(folder), "*.cs", SearchOption.AllDirectories)).SelectMany(File.ReadLines)
            .Where(line => !line.TrimStart().StartsWith("//", StringComparison.Ordinal))
            .SelectMany(line => Advice().Matches(line)).Select(found => found.Groups["words"].Value).Distinct().ToList();
        Assert.True(advised.Count > 50, "messages advise more commands than these");
        string[] mistakes = [.. advised.SelectMany(words => MistakesIn(words).Select(why => $"hhs {words}: {why}"))];
        Assert.True(mistakes.Length == 0, string.Join('\n', mistakes));
    }

    [Theory]
    [InlineData("tables drop {name}")]
    [InlineData("tables remove")]
    [InlineData("verify --repair")]
    public void The_check_of_suggested_commands_reports_an_incomplete_or_unknown_command(string words) => Assert.NotEmpty(MistakesIn(words));

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task The_suggested_command_frees_a_SQL_table_that_an_earlier_store_created(bool isWritten, bool isServed)
    {
        using DataFolder earlier = new(), now = new();
        string file = Path.Combine(now.Path, "my shop.db");
        string[] add = ["tables", "add", "people", "--to", file, .. isWritten ? (string[])["--write"] : []];
        await earlier.HhsAsync("import", earlier.Write("people.csv", "key,name\na,Ann\n"));
        Assert.Equal(0, (await earlier.HhsAsync(add)).Code);
        await now.HhsAsync("import", now.Write("people.csv", "key,name\nb,Bob\n"));
        await using var serving = isServed ? now.StartHere("serve", "--listen", "ws://127.0.0.1:0") : null;
        if (serving is not null) await serving.LineWithAsync("listening");

        await FollowAsync(now, (await now.HhsAsync(add)).Errors);

        Assert.Equal(0, (await now.HhsAsync(add)).Code);
        Assert.Equal(["Bob"], Ask(file, "select name from people"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Failed_hhs_tables_commands_leave_a_database_that_the_store_does_not_know_unchanged()
    {
        using DataFolder earlier = new(), now = new();
        using var own = new SqlTarget(now, "sqlite");
        string file = Path.Combine(now.Path, "theirs.db");
        await earlier.HhsAsync("import", earlier.Write("people.csv", "key,name\na,Ann\n"));
        await earlier.HhsAsync("tables", "add", "people", "--to", file);
        await now.CreateSetAsync("s");

        Assert.Contains("its object is not here", (await now.HhsAsync("tables", "rebuild", file)).Errors, StringComparison.Ordinal);
        Assert.Equal(3, (await now.HhsAsync("tables", "drop", "others", "--from", file)).Code);
        Assert.Equal(["Ann"], Ask(file, "select name from people"));

        Assert.Equal(3, (await now.HhsAsync("tables", "drop", "people", "--from", own.Address)).Code);
        Assert.False(File.Exists(own.Address));
        own.Ask("create table people (name)");
        Assert.Equal(3, (await now.HhsAsync("tables", "drop", "people", "--from", own.Address)).Code);
        Assert.Equal(["people", "delete"], own.Ask("select name from sqlite_master; pragma journal_mode"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SQL_tables_that_an_app_created_can_be_rebuilt_and_dropped_by_commands()
    {
        using var folder = new DataFolder();
        using var target = new SqlTarget(folder, "sqlite");
        await folder.HhsAsync("import", folder.Write("people.csv", "key,name\na,Ann\n"));
        await using (var app = await HhsNode.StartAsync(new() { DataDirectory = folder.Path }))
            await (await app.TablesAsync(target.Address, ["people"], cancel: TestContext.Current.CancellationToken)).DisposeAsync();
        await folder.HhsAsync("import", folder.Write("more.csv", "key,name,city\nb,Bob,Genk\n"), "--into", "people");

        Assert.Equal(0, (await folder.HhsAsync("tables", "rebuild", target.Address)).Code);
        Assert.Equal(["Genk"], target.Ask("select city from people where key = 'b'"));
        Assert.Equal(0, (await folder.HhsAsync("tables", "drop", "people", "--from", target.Address)).Code);
        Assert.Empty(target.Ask("select name from sqlite_master"));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task The_suggested_command_removes_the_PostgreSQL_table_of_a_dropped_object_whose_address_had_a_password()
    {
        using var folder = new DataFolder();
        using var target = new SqlTarget(folder, "postgres");
        await folder.HhsAsync("import", folder.Write("people.csv", "key,name\na,Ann\n"));
        await folder.HhsAsync("tables", "add", "people", "--to", target.Address.Replace("postgres@", "postgres:secret@", StringComparison.Ordinal));

        await FollowAsync(folder, (await folder.HhsAsync("drop", "people", "--whole", "--lose-changes")).Errors);

        Assert.Empty((await folder.HhsAsync("tables", "--json")).Json);
        Assert.Empty(target.Ask("select tablename from pg_tables where schemaname = 'public'"));
    }

    private static async Task FollowAsync(DataFolder folder, string message)
    {
        Assert.Matches(Advice(), message);
        var done = await folder.HhsAsync(Split(Advice().Match(message).Groups["words"].Value));
        Assert.True(done.Code == 0, $"{message}{done.Errors}");
    }

    // A command's name alone, or with "...", only points to the command. A placeholder stands for any value.
    private static IEnumerable<string> MistakesIn(string words)
    {
        if (words.StartsWith('{') || words.StartsWith("create {", StringComparison.Ordinal) || words.StartsWith("create ...", StringComparison.Ordinal)) return [];
        bool isWhole = Placeholder().IsMatch(words) && !words.Contains("...", StringComparison.Ordinal);
        return CommandCall.Of(Split(Placeholder().Replace(words, "X"))).Parsed.Errors.Select(error => error.Message)
            .Where(why => isWhole || !why.Contains("required", StringComparison.OrdinalIgnoreCase));
    }

    private static string[] Split(string words) => [.. Word().Matches(words).Select(word => word.Value.Trim('"'))];

    private static List<string> Ask(string file, string sql)
    {
        using var database = new Microsoft.Data.Sqlite.SqliteConnection($"Data Source={file};Pooling=false");
        database.Open();
        return SqlTarget.Ask(database, sql);
    }

    [GeneratedRegex("'hhs (?<words>[^']+)'")]
    private static partial Regex Advice();

    [GeneratedRegex(@"\{[^}]*\}|\b[A-Z]{2,}\b")]
    private static partial Regex Placeholder();

    [GeneratedRegex("\"[^\"]*\"|\\S+")]
    private static partial Regex Word();
}
