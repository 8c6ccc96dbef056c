namespace Hhs.Node.Tests.Commands;

/// <summary>Rows of an imported list are changed one by one, as <c>hhs show</c> names them.</summary>
public sealed class MapItemTests
{
    [Fact]
    public async Task The_set_and_remove_commands_change_create_and_remove_map_items_by_their_keys()
    {
        using var data = new DataFolder();
        await ImportAsync(data);
        await TypeCommandsTests.Do(data, "set", "people", "ann/paid", "yes");    // the column is called Paid
        await TypeCommandsTests.Do(data, "set", "people", "cid/Name", "Cid");
        await TypeCommandsTests.Do(data, "remove", "people", "bob");
        await TypeCommandsTests.Do(data, "remove", "people", "cid/Name");
        Assert.Equal("key,Name,Paid\nann,Ann,yes\ncid,,\n", await ExportAsync(data));
        await TypeCommandsTests.Do(data, "set", "people", "bob/Name", "Eve");
        Assert.Equal("key,Name,Paid\nann,Ann,yes\nbob,Eve,\ncid,,\n", await ExportAsync(data));
        await TypeCommandsTests.Do(data, "set", "people", "bob", """{"Name": "Eve", "Paid": "no"}""", "--json-value");
        Assert.Equal("key,Name,Paid\nann,Ann,yes\nbob,Eve,no\ncid,,\n", await ExportAsync(data));
    }

    [Fact]
    public async Task Removing_an_unknown_key_or_setting_a_map_row_without_a_column_is_refused()
    {
        using var data = new DataFolder();
        await ImportAsync(data);
        await TypeCommandsTests.Fails(data, ExitCode.Refused, "not removed: bo: the record has no such field", "remove", "people", "bo");
        await TypeCommandsTests.Fails(data, ExitCode.BadInput, "name a property, too, such as 'ann/Name'", "set", "people", "ann", "Ann");
        Assert.Equal("key,Name,Paid\nann,Ann,no\nbob,Bob,no\n", await ExportAsync(data));
    }

    [Fact]
    public async Task An_empty_key_or_column_is_refused_and_the_map_stays_a_map()
    {
        using var data = new DataFolder();
        await ImportAsync(data);
        await TypeCommandsTests.Fails(data, ExitCode.BadInput, "'' cannot be a key", "set", "people", "", "Paid", "yes");
        await TypeCommandsTests.Fails(data, ExitCode.BadInput, "the name of the column is empty", "set", "people", "ann", "", "yes");
        foreach (string name in (string[])["", "/Paid", "ann/", "cid"])
            await TypeCommandsTests.Fails(data, ExitCode.BadInput, "is not a cell of this map", "set", "people", name, "yes");
        await TypeCommandsTests.Do(data, "set", "people", "cid", """{"Name": "Cid"}""", "--json-value");
        await TypeCommandsTests.Do(data, "set", "people", "cid", "Paid", "yes");
        Assert.Equal("key,Name,Paid\nann,Ann,no\nbob,Bob,no\ncid,Cid,yes\n", await ExportAsync(data));

        // Older releases wrote such fields.
        await TypeCommandsTests.Do(data, "do", "people", "set", "/n=5");
        await TypeCommandsTests.Fails(data, ExitCode.BadInput, "the field '/n' is in no row", "set", "people", "cid", "Paid", "no");
        await TypeCommandsTests.Do(data, "remove", "people", "/n");
        await TypeCommandsTests.Do(data, "set", "people", "cid", "Paid", "no");
    }

    [Fact]
    public async Task A_cell_value_is_converted_to_the_type_of_its_column_and_an_ambiguous_number_or_date_is_refused()
    {
        using var data = new DataFolder();
        await TypeCommandsTests.Do(data, "import", data.Write("people.csv", "key,Fee,Since,Paid,Code\nann,45.5,2021-03-01,true,007\nbob,30,2019-07-15,false,12\n"));
        await TypeCommandsTests.Do(data, "set", "people", "bob", "fee", "31,5");
        await TypeCommandsTests.Do(data, "set", "people", "cid/Fee", "none");
        await TypeCommandsTests.Do(data, "set", "people", "dan/Fee", "100 €");
        await TypeCommandsTests.Do(data, "set", "people", "dan/Since", "13/2/2020");
        await TypeCommandsTests.Do(data, "set", "people", "dan/Paid", "1");
        await TypeCommandsTests.Do(data, "set", "people", "dan/Code", "13");
        await TypeCommandsTests.Fails(data, ExitCode.BadInput, "'1.250' can be 1.25 or 1250", "set", "people", "bob/Fee", "1.250");
        await TypeCommandsTests.Fails(data, ExitCode.BadInput, "'2/3/2020' can be 2020-03-02 or 2020-02-03", "set", "people", "bob/Since", "2/3/2020");
        var asked = await data.HhsAsync("query", "select key, fee, since, paid, typeof(code) from people where typeof(fee) <> 'text' and fee < 101 order by fee", "--csv");
        Assert.Equal("key,Fee,Since,Paid,typeof(code)\nbob,31.5,2019-07-15,0,text\nann,45.5,2021-03-01,1,text\ndan,100,2020-02-13,1,text\n", asked.Output.ReplaceLineEndings("\n"));
    }

    [Fact]
    public async Task A_cell_beyond_the_first_thousand_rows_gets_the_type_of_its_column_and_keeps_the_other_cells_of_its_row()
    {
        using var data = new DataFolder();
        var rows = Enumerable.Range(0, 1_010).Select(i => $"p{i},{i}.5,{(i < 1_009 ? "" : "7")}");
        await TypeCommandsTests.Do(data, "import", data.Write("people.csv", $"key,Fee,Rank\n{string.Join('\n', rows)}\n"));
        await TypeCommandsTests.Do(data, "set", "people", "p1009", "fee", "31");
        await TypeCommandsTests.Do(data, "set", "people", "p1005/Rank", "8");
        var asked = await data.HhsAsync("query", "select key, fee, typeof(fee) as f, rank, typeof(rank) as r from people where rank > 0 order by key", "--csv");
        Assert.Equal("key,Fee,f,Rank,r\np1005,1005.5,real,8,integer\np1009,31,integer,7,integer\n", asked.Output.ReplaceLineEndings("\n"));
    }

    [Fact]
    public async Task Set_converts_a_value_to_the_type_that_the_schema_of_the_record_requires()
    {
        using var data = new DataFolder();
        await TypeCommandsTests.Do(data, "create", "record", "page", "--field", "title=string", "--field", "n=number", "--value", "title=7", "--value", "n=4");
        await TypeCommandsTests.Do(data, "set", "page", "n", "5");
        await TypeCommandsTests.Do(data, "set", "page", "title", "8");
        await TypeCommandsTests.Fails(data, ExitCode.Refused, "the value does not match the schema of field 'n'", "set", "page", "n", "five");
        await TypeCommandsTests.Fails(data, ExitCode.BadInput, "quote a value with spaces", "set", "page", "title", "my", "home");
        var fields = (await TypeCommandsTests.Show(data, "page")).GetProperty("fields").EnumerateArray();
        Assert.Equal(["5", "\"8\""], fields.Select(field => field.GetProperty("value").GetRawText()));
    }

    [Fact]
    public async Task Repeating_the_remove_command_with_the_same_import_name_succeeds_and_removes_the_map_item_once()
    {
        using var data = new DataFolder();
        await ImportAsync(data);
        for (int i = 0; i < 2; i++) await TypeCommandsTests.Do(data, "remove", "people", "ann", "--import", "left");
        Assert.Equal("key,Name,Paid\nbob,Bob,no\n", await ExportAsync(data));
    }

    [Fact]
    public async Task Field_names_with_a_slash_stay_ordinary_fields_in_a_record_that_is_not_a_map()
    {
        using var data = new DataFolder();
        await TypeCommandsTests.Do(data, "create", "record", "page");
        foreach (string field in (string[])["a/b", "a", "c/d"]) await TypeCommandsTests.Do(data, "set", "page", field, "1");
        await TypeCommandsTests.Do(data, "remove", "page", "a");
        var fields = (await TypeCommandsTests.Show(data, "page")).GetProperty("fields").EnumerateArray();
        Assert.Equal(["a/b", "c/d"], fields.Select(field => field.GetProperty("field").GetString()));
    }

    private static async Task ImportAsync(DataFolder data) =>
        await TypeCommandsTests.Do(data, "import", data.Write("people.csv", "key,Name,Paid\nann,Ann,no\nbob,Bob,no\n"));

    private static async Task<string> ExportAsync(DataFolder data) => (await data.HhsAsync("export", "people")).Output.ReplaceLineEndings("\n");
}
