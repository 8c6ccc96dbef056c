using static Hhs.Files.Tests.Reading.Reads;

namespace Hhs.Files.Tests.Reading;

/// <summary>Whatever a file or somebody names as its separator, the table is read, or there is a reason.</summary>
public sealed class SeparatorTests
{
    [Fact]
    public void The_sep_line_of_a_CSV_file_can_declare_any_valid_character_as_the_separator()
    {
        Assert.StartsWith("line 1 has NUL characters", Refused(File("sep=\0\nid;name\n"u8.ToArray())).Cause, StringComparison.Ordinal);
        for (char mark = '\u0001'; mark < 0x100; mark++)
        {
            // No letter of the table.
            if (char.IsAsciiLetterOrDigit(mark) || mark is ' ') continue;
            string[] rows = Rows(CanBe(mark) ? $"sep={mark}\nid{mark}name\n1{mark}Ann\n2{mark}Bob\n" : $"sep={mark}\nid;name\n1;Ann\n2;Bob\n");
            Assert.True(rows is ["""{"id":1,"name":"Ann"}""", """{"id":2,"name":"Bob"}"""], $"{(int)mark}: {string.Join('\n', rows)}");
        }
    }

    [Fact]
    public void CSV_import_refuses_an_invalid_Separator_option()
    {
        for (char mark = '\0'; mark < 0x100; mark++)
        {
            if (!CanBe(mark)) Assert.Equal(($"'{mark}' cannot be a separator", nameof(ImportOptions.Separator)), Refused(File("id;name\n1;Ann\n"), new() { Separator = mark }));
        }
    }

    [Theory]
    [InlineData(';', "call the bank", "milk; eggs", "paint; brushes")]
    [InlineData(';', "call the bank", "milk;eggs", "paint;brushes")]
    [InlineData(';', "milk; eggs", "paint; brushes", "nails; glue")]
    [InlineData(',', "call the bank", "milk, eggs, salt", "paint, brushes, tape", "nails, glue, wood")]
    [InlineData('|', "a|b", "call the bank", "c|d", "e|f")]
    public void A_single_CSV_column_containing_separators_needs_the_Header_option_and_then_loses_no_line(char mark, params string[] lines)
    {
        string text = $"todo\n{string.Join('\n', lines)}\n";
        var (cause, option) = Refused(File(text));
        Assert.Contains($"'{mark}'", cause, StringComparison.Ordinal);
        Assert.Equal(nameof(ImportOptions.Header), option);
        Assert.Equal(lines.Select(line => $"\"{line}\""), Rows(text, new() { Header = 1 }));
        Assert.Equal(lines.Prepend("todo").Select(line => $"\"{line}\""), Rows(text, new() { Header = 0 }));
    }

    [Theory]
    [InlineData("People\nid;name\n1;Ann\n", null, null)]
    [InlineData("People\n\nid; name\n1; Ann\n", null, null)]
    [InlineData("People\nid; name\n1; Ann\n", 2, null)]
    [InlineData("People\nid; name\n1; Ann\n", null, ';')]
    public void CSV_import_skips_a_title_line_above_the_table(string text, int? header, char? separator) =>
        Assert.Equal([Json(("id", 1), ("name", "Ann"))], Rows(text, new() { Header = header, Separator = separator }));

    private static bool CanBe(char mark) => mark is > '\0' and < '\x80' and not ('"' or '\r' or '\n');
}
