using System.Text.Json;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Sql.Tests;

/// <summary>Cells as programs write them, and the values that objects get: as JSON, 'absent' for NULL, or null for a refusal.</summary>
public sealed class CellValueTests
{
    public enum Size { Small, Large }

    [Flags]
    public enum Days { Mon = 1, Tue = 2, Wed = 4 }

    public sealed record Money(decimal Amount, string Currency);

    [Theory]
    [InlineData(typeof(int), "12", "12")]   // DB Browser, .import
    [InlineData(typeof(int), " +012.0 ", "12")]
    [InlineData(typeof(int), 12.0, "12")]   // pandas
    [InlineData(typeof(int), "", "absent")]
    [InlineData(typeof(int), 2.5, null)]
    [InlineData(typeof(int), "many", null)]
    [InlineData(typeof(int), "1e-40", null)]
    [InlineData(typeof(int), 3_000_000_000L, null)]
    [InlineData(typeof(byte), -1L, null)]
    [InlineData(typeof(long), long.MaxValue, "\"9223372036854775807\"")]
    [InlineData(typeof(decimal), "1.1", "1.1")]   // EF Core, Dapper
    [InlineData(typeof(decimal), "12.50", "\"12.50\"")]
    [InlineData(typeof(decimal), "0.3333333333333333333333333333", "\"0.3333333333333333333333333333\"")]
    [InlineData(typeof(decimal), 1e-7, "\"0.0000001\"")]
    [InlineData(typeof(decimal), "1,5", null)]
    [InlineData(typeof(decimal), 1e30, null)]
    [InlineData(typeof(double), "12.50", "12.5")]
    [InlineData(typeof(double), "NaN", "\"NaN\"")]
    [InlineData(typeof(float), 1e39, null)]
    [InlineData(typeof(bool), 1L, "true")]
    [InlineData(typeof(bool), "0", "false")]
    [InlineData(typeof(bool), "True", "true")]
    [InlineData(typeof(bool), 2L, null)]
    [InlineData(typeof(string), 471L, "\"471\"")]
    [InlineData(typeof(string), "", "\"\"")]
    [InlineData(typeof(string), " 2026-01-03 03:04:05", "\" 2026-01-03 03:04:05\"")]
    [InlineData(typeof(char), "ab", null)]
    [InlineData(typeof(DateTime), "2026-01-03 03:04:05", "\"2026-01-03T03:04:05\"")]   // datetime()
    [InlineData(typeof(DateTime), "2026-01-03 03:04:05.120000", "\"2026-01-03T03:04:05.12\"")]   // Python
    [InlineData(typeof(DateTime), "2026-01-03T03:04:05.120Z", "\"2026-01-03T03:04:05.120Z\"")]
    [InlineData(typeof(DateTime), "2026-01-03", "\"2026-01-03T00:00:00\"")]
    [InlineData(typeof(DateTime), "2026-02-30 03:04:05", null)]
    [InlineData(typeof(DateTime), 1767409445L, null)]
    [InlineData(typeof(DateTimeOffset), "2026-01-03 03:04:05+02:00", "\"2026-01-03T03:04:05+02:00\"")]   // EF Core
    [InlineData(typeof(DateTimeOffset), "2026-01-03 03:04:05.5-05", "\"2026-01-03T03:04:05.5-05:00\"")]   // PostgreSQL
    [InlineData(typeof(DateTimeOffset), "2026-01-03 03:04", "\"2026-01-03T03:04:00+00:00\"")]
    [InlineData(typeof(DateTimeOffset), "2026-01-03 03:04+15:00", null)]
    [InlineData(typeof(DateOnly), "2026-12-31 00:00:00", "\"2026-12-31\"")]
    [InlineData(typeof(DateOnly), "2026-12-31 18:30:00", null)]
    [InlineData(typeof(DateOnly), "31.12.2026", null)]
    [InlineData(typeof(TimeOnly), "18:30:00.0000000", "\"18:30:00\"")]
    [InlineData(typeof(TimeOnly), "8:30", "\"08:30:00\"")]
    [InlineData(typeof(TimeSpan), "0.01:30:00.0000000", "\"01:30:00\"")]   // Dapper
    [InlineData(typeof(TimeSpan), "24:00:00", null)]
    [InlineData(typeof(TimeSpan), 5L, null)]
    [InlineData(typeof(Guid), "0F8FAD5B-D9CB-469F-A165-70867728950E", "\"0f8fad5b-d9cb-469f-a165-70867728950e\"")]
    [InlineData(typeof(Guid), "none", null)]
    [InlineData(typeof(Size), 1L, "\"Large\"")]
    [InlineData(typeof(Size), "small", "\"Small\"")]
    [InlineData(typeof(Size), 7L, null)]
    [InlineData(typeof(Days), 5L, "\"Mon, Wed\"")]
    [InlineData(typeof(Days), 0L, "0")]
    [InlineData(typeof(Days), 9L, null)]
    [InlineData(typeof(string[]), "[\"a\"]", "[\"a\"]")]
    [InlineData(typeof(string[]), "{}", null)]
    [InlineData(typeof(string[]), "a, b", null)]
    [InlineData(typeof(Money), "{\"Currency\": \"EUR\", \"Amount\": 1.10}", "{\"Amount\":\"1.10\",\"Currency\":\"EUR\"}")]
    public void An_edited_SQL_cell_is_converted_to_the_type_of_its_property_or_refused(Type type, object cell, string? stored)
    {
        // As a node has it that reads the note of the table, without the app.
        var column = JsonSerializer.Deserialize<TableColumn>(JsonSerializer.Serialize(new TableColumn("p", "name") { Type = CellType.Of(type) }))!;
        if (Check(column, cell, stored) is { } value) JsonSerializer.Deserialize(value.ToString(), type, CellType.Json);
    }

    [Theory]
    [InlineData("[5, 200]", "12", "12")]
    [InlineData("[5, 200]", "12.0", "12")]
    [InlineData("[5, 200]", "1e3", "1000")]
    [InlineData("[5, 200]", 2.5, "2.5")]
    [InlineData("[5, 200]", "9007199254740993", "\"9007199254740993\"")]
    [InlineData("[5, 200]", "", "absent")]
    [InlineData("[5, 200]", "many", null)]
    [InlineData("[5, 200]", "0471", null)]
    [InlineData("[1.10, 7.25]", "12.50", "\"12.50\"")]
    [InlineData("[1.10, 7.25]", "12.5", "12.5")]
    [InlineData("[true]", "1", "true")]
    [InlineData("[true]", "maybe", null)]
    [InlineData("[\"Ann\", \"1.10\"]", 471L, "\"471\"")]
    [InlineData("[\"1.10.0\"]", "2.0", "\"2.0\"")]
    [InlineData("[\"2024-05-01T08:00:00\"]", "2024-05-01 12:15:00", "\"2024-05-01T12:15:00\"")]
    [InlineData("[\"2024-05-01T08:00:00Z\"]", "2024-05-01 12:15:00", "\"2024-05-01T12:15:00Z\"")]
    [InlineData("[\"2024-05-01T08:00:00\"]", "noon", null)]
    [InlineData("[\"2024-05-01T08:00:00\", \"2024-05-02\"]", "2024-05-03", "\"2024-05-03\"")]
    [InlineData("[\"2024-05-01T08:00:00\", \"soon\"]", "2024-05-01 12:15", "\"2024-05-01 12:15\"")]
    [InlineData("[\"2024-05-01\"]", "2024-05-03 00:00:00", "\"2024-05-03\"")]
    [InlineData("[\"2024-05-01\"]", "3.5.2024", null)]
    [InlineData("[[1]]", "{\"a\": null}", "{\"a\":{\"null\":true}}")]
    [InlineData("[[1]]", "[1,", null)]
    [InlineData("[5, \"n/a\"]", "12", "\"12\"")]
    [InlineData("[]", "12", "\"12\"")]
    public void An_edited_SQL_cell_is_converted_to_the_type_inferred_from_its_column_or_refused(string values, object cell, string? stored) =>
        Check(ColumnOf(values, value => new("name", value)), cell, stored);

    [Theory]
    [InlineData("[5]", "12", "12")]
    [InlineData("[5]", "red", "\"red\"")]
    [InlineData("[5]", "", "\"\"")]
    [InlineData("[\"red\"]", 12L, "12")]
    public void SQL_edits_to_the_fields_of_a_record_accept_values_of_any_type(string values, object cell, string stored) =>
        Check(ColumnOf(values, value => new("name", value, ColumnRole.Item, IsField: true)), cell, stored);

    [Theory]
    [InlineData("true", "0", "false")]
    [InlineData("5", "\"12\"", "12")]
    [InlineData("5", "\"many\"", "\"many\"")]
    [InlineData("5", "\"[1]\"", "[1]")]
    [InlineData("\"a\"", "\"12\"", "\"12\"")]
    [InlineData("\"2024-05-01T08:00:00Z\"", "\"2024-05-01 12:15:00\"", "\"2024-05-01T12:15:00Z\"")]
    public void A_register_edited_by_SQL_keeps_the_type_of_its_value_if_the_cell_can_be_converted(string before, string cell, string stored) =>
        Assert.Equal(stored, CellValue.ConvertLike(Read(before), Read(cell)).ToString());

    [Fact]
    public void The_error_for_an_invalid_SQL_cell_names_the_column_and_the_expected_type()
    {
        var column = ColumnOf("[5]", value => new("qty", value));
        Assert.Equal("qty takes a number such as 12.5, and 'many' is none", SqliteCells.Read(column, "many").Error);
        Assert.InRange(SqliteCells.Read(column, new string('x', 100_000)).Error!.Length, 1, 200);
        Assert.StartsWith("qty is bytes", SqliteCells.Read(column, new byte[1]).Error, StringComparison.Ordinal);
    }

    private static Literal? Check(TableColumn column, object cell, string? stored)
    {
        CellValue[] both = [SqliteCells.Read(column, cell), PostgresCells.Read(column, JsonSerializer.Serialize(cell))];
        foreach (var (value, whyNot) in both)
        {
            Assert.Equal(stored, ItemJson.Absent.Equals(value) ? "absent" : value?.ToString());
            Assert.Equal(stored is null, whyNot is not null);
        }
        return stored is "absent" ? null : both[0].Value;
    }

    private static TableColumn ColumnOf(string values, Func<Literal, Cell> cellOf)
    {
        var columns = new TableColumns(name => name, []);
        var empty = cellOf(true);
        if (empty.Role == ColumnRole.Property) columns.Declare([(empty.Name, null)]);
        foreach (var value in ((Literal.Array)Read(values)).Items) columns.Place([cellOf(value)]);
        columns.Close();
        return columns.All[0];
    }

    private static Literal Read(string json) => ItemJson.Read(JsonElement.Parse(json), "a test");
}
