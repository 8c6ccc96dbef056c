using Hhs.Actors.Node;

namespace Hhs.Files.Tests.Writing;

/// <summary>Columns with similar names never overwrite one another.</summary>
public sealed class ColumnNameTests : Scratch
{
    public static TheoryData<string, string> Similar => new()
    {
        { "Change", "Change %" }, { "Price €", "Price $" }, { "C", "C++" }, { "C", "C#" }, { "A", "A-" }, { "Q1.1", "Q11" }, { "ano", "año" },
        { "दिन", "दान" }, { "ข้าว", "ขาว" }, { "கல்", "கால்" }, { "שָׂם", "שֵׁם" }, { "عَلَم", "عِلْم" }, { "ハス", "バス" }, { "Likes 👍", "Likes 👎" },
    };

    [Theory(Timeout = Hang.Test)]
    [MemberData(nameof(Similar))]
    [InlineData("name", "Name")]
    [InlineData("first name", "first_name")]
    public async Task Two_columns_with_similar_names_stay_separate_when_the_file_is_imported_again(string one, string other)
    {
        var map = await Node.MapAsync<Dictionary<string, int>>("shares");
        string file = Write("a.csv", $"key,{one},{other}\nacme,1,2\n");
        await map.ImportAsync(file);
        Assert.Equal(1, (await map.ImportAsync(file)).Unchanged);
        Assert.Equal(new Dictionary<string, int> { [one] = 1, [other] = 2 }, await map.GetAsync("acme"));
    }

    [Theory(Timeout = Hang.Test)]
    [MemberData(nameof(Similar))]
    public async Task A_newly_imported_column_does_not_overwrite_a_property_with_a_similar_name(string one, string other)
    {
        var map = await Node.MapAsync<Dictionary<string, int>>("members");
        await map.ImportAsync(Write("a.csv", $"key,{one}\nann,1\n"));
        await map.ImportAsync(Write("b.csv", $"key,{other}\nann,2\n"));
        Assert.Equal(new Dictionary<string, int> { [one] = 1, [other] = 2 }, await map.GetAsync("ann"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("E-Mail", "email")]
    [InlineData("Paid?", "paid")]
    [InlineData("First name", "FirstName")]
    [InlineData("ЦЕНА", "Цена")]
    public async Task An_imported_column_matches_a_property_despite_differences_in_case_spaces_and_punctuation(string column, string property)
    {
        var map = await Node.MapAsync<Dictionary<string, int>>("members");
        await map.PutAsync("ann", new() { [property] = 1 });
        Assert.Empty((await map.ImportAsync(Write("a.csv", $"key,{column}\nann,2\n"))).Notes);
        Assert.Equal(new Dictionary<string, int> { [property] = 2 }, await map.GetAsync("ann"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_imported_column_is_merged_into_a_similarly_named_property_only_if_their_values_match()
    {
        var map = await Node.MapAsync<Dictionary<string, int>>("stock");
        await map.PutAsync("jam", new() { ["Price"] = 3 });
        var same = await map.ImportAsync(Write("a.csv", "key,Price €\njam,3\n"));
        Assert.Equal((1, "'Price €' is taken for 'Price'"), (same.Unchanged, Assert.Single(same.Notes)));
        var other = await map.ImportAsync(Write("a.csv", "key,Price €\njam,4\n"));
        Assert.StartsWith("'Price €' is a new column beside 'Price'", Assert.Single(other.Notes), StringComparison.Ordinal);
    }

    internal sealed record Share(int Change, int Price);

    [Fact(Timeout = Hang.Test)]
    public async Task An_imported_column_name_with_a_symbol_maps_to_a_class_property_if_no_column_matches_exactly()
    {
        string file = Write("a.csv", "key,Change,Change %,Price €\nacme,1,2,3\n");
        var (map, log) = (await Node.MapAsync<Share>("shares"), await Node.LogAsync<Share>("days"));
        Assert.Equal(["'Price €' is taken for 'Price'"], (await map.ImportAsync(file)).Notes);
        Assert.Equal(["'Price €' is taken for 'Price'"], (await log.ImportAsync(file)).Notes);
        Assert.Equal((new Share(1, 3), new Share(1, 3)), (await map.GetAsync("acme"), (await log.ReadAsync())[0].Item));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_imported_columns_that_map_to_the_same_property_are_refused()
    {
        var map = await Node.Objects.CreateAsync<RecordHandle>();
        var refused = await Assert.ThrowsAsync<ImportException>(() => map.Object.ImportAsync(Write("a.csv", "key,in/out,in-out\na,1,2\n")));
        Assert.StartsWith("'in/out' and 'in-out' would be one property", refused.Cause, StringComparison.Ordinal);
    }
}
