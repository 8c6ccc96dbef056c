namespace Hhs.Node.Tests.Commands;

public sealed class QueryTests
{
    [Fact]
    public async Task A_query_joins_imported_files_and_prints_the_result_as_a_table_JSON_or_CSV()
    {
        using var folder = new DataFolder();
        await folder.HhsAsync("import", folder.Write("people.csv", "key,name\nann,Ann\nbob,=1+1\n"));
        await folder.HhsAsync("import", folder.Write("orders.csv", "key,person,total\n1,ann,1.10\n2,ann,20.50\n3,bob,3\n"));
        const string Join = "select p.name, sum(o.total) as total from people p join orders o on o.person = p.key group by 1 order by 2";
        string table = (await folder.HhsAsync("query", Join)).Output;
        Assert.Equal(["name  total", "=1+1  3", "Ann   21.6"], table.Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal(21.6, (await folder.HhsAsync("query", Join, "--json")).Json[1].GetProperty("total").GetDouble());
        Assert.Contains("'=1+1,3", (await folder.HhsAsync("query", Join, "--csv")).Output, StringComparison.Ordinal);   // no formula in a spreadsheet
        var joined = (await folder.HhsAsync("query", "select * from people p join orders o on person = p.key where total = 3", "--json")).Json[0];
        Assert.Equal(("bob", "3"), (joined.GetProperty("key").GetString(), joined.GetProperty("key_2").GetString()));   // neither hides the other
        Assert.Contains("00FF", (await folder.HhsAsync("query", "select x'00ff'")).Output, StringComparison.Ordinal);
        string other = Path.Combine(folder.Path, "other.db");
        Assert.Contains("cannot attach other files", (await folder.HhsAsync("query", $"attach '{other}' as other")).Errors, StringComparison.Ordinal);
        Assert.False(File.Exists(other));
        Assert.Contains("Write with 'hhs set'", (await folder.HhsAsync("query", "delete from people")).Errors, StringComparison.Ordinal);
        var refused = await folder.HhsAsync("query", "select * from person");
        Assert.Equal((2, true), (refused.Code, refused.Errors.Contains("there are orders, people", StringComparison.Ordinal)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_encrypted_object_without_access_is_left_out_of_the_hhs_values_table()
    {
        using DataFolder ann = new(), bob = new();
        string archive = Path.Combine(ann.Path, "diary.hhs");
        await PrivateTests.Done(ann, "create", "text", "diary", "--private");
        await PrivateTests.Done(ann, "export", "diary", "--archive", archive);
        await PrivateTests.Done(bob, "create", "counter", "visits");
        await PrivateTests.Done(bob, "import", archive);
        Assert.Contains("diary", (await PrivateTests.Done(bob, "list")).Output, StringComparison.Ordinal);
        var values = await PrivateTests.Done(bob, "query", "select name from hhs_values", "--json");
        Assert.Equal(["visits"], values.Json.Select(row => row.GetProperty("name").GetString()));
        Assert.Contains("no member", (await bob.HhsAsync("query", "select * from diary")).Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_endless_query_streams_its_rows_until_it_is_interrupted()
    {
        using var folder = new DataFolder();
        await folder.HhsAsync("create", "counter", "visits");
        // After 30,000 rows it computes for ever, and finds no other.
        await using var asking = folder.StartHere("query",
            "with recursive n(i) as (select 1 union all select i + 1 from n) select i, 'row' as what from n where i <= 30000");
        Assert.Equal("i      what", (await asking.LineWithAsync("what")).TrimEnd());
        Assert.Equal("20000  row", (await asking.LineWithAsync("20000")).TrimEnd());
        Assert.Equal(ExitCode.Interrupted, await asking.StopAsync());
    }

    [Theory]
    [InlineData("select 1 where 2 = ?", "has no value")]
    [InlineData("select :name", "has no value")]
    [InlineData("select 1; select ?", "a second query")]
    public async Task A_parameter_without_a_value_is_bad_input(string sql, string says)
    {
        using var folder = new DataFolder();
        await folder.HhsAsync("create", "counter", "visits");
        var asked = await folder.HhsAsync("query", sql);
        Assert.Equal(ExitCode.BadInput, asked.Code);
        Assert.Contains(says, asked.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("31.12.2019", "hhs: dates are compared as they are stored: '31.12.2019' is '2019-12-31' there\n")]
    [InlineData("2/1/2019", "hhs: dates are compared as they are stored: '2/1/2019' is '2019-01-02' or '2019-02-01' there\n")]
    [InlineData("2019-12-31", "")]
    [InlineData("2019-12-31 10:00:00", "")]
    [InlineData("version 1.2", "")]
    [InlineData("1.10.0", "")]
    public async Task A_query_warns_of_a_date_literal_that_is_not_in_the_stored_format(string date, string says)
    {
        using var folder = new DataFolder();
        await folder.HhsAsync("import", folder.Write("people.csv", "key,since\nann,2020-01-01\n"));
        var asked = await folder.HhsAsync("query", $"select key from people where datetime(since) > '{date}'");
        Assert.Equal((0, says), (asked.Code, asked.Errors.ReplaceLineEndings("\n")));
    }
}
