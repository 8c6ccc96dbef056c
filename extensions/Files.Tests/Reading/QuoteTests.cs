using static Hhs.Files.Tests.Reading.Reads;

namespace Hhs.Files.Tests.Reading;

/// <summary>Quotes in values, as programs write them that do not double them.</summary>
public sealed class QuoteTests
{
    [Theory]
    [InlineData(""" "Vinyl 12\"" """, "Vinyl 12\"")]
    [InlineData(""" "The \"blue\", old house" """, "The \"blue\", old house")]
    [InlineData(""" "\"C:\\files\\\"" """, "\"C:\\files\\\"")]
    [InlineData(""" "C:\files\" """, "C:\\files\\")]
    [InlineData(""" "\\server\files\" """, "\\\\server\\files\\")]
    [InlineData("\"say \\\"\"hi\\\"\"\"", "say \\\"hi\\\"")]
    public void A_backslash_escapes_a_quote_only_if_the_file_is_otherwise_invalid_CSV(string cell, string value)
    {
        foreach (char mark in ",;\t")
        {
            string file = $"\"id\"{mark}\"title\"{mark}\"price\"\n\"1\"{mark}{cell.Trim()}{mark}\"3.25\"\n\"2\"{mark}\"Nail\"{mark}\"1.75\"\n";
            Assert.Equal([Json(("id", 1), ("price", 3.25), ("title", value)), Json(("id", 2), ("price", 1.75), ("title", "Nail"))], Rows(file));
            Assert.Equal([Json(("id", 1), ("title", value))], Rows($"id{mark}title\n1{mark}{cell.Trim()}"));
        }
    }

    [Fact]
    public void A_missing_CSV_quote_that_joins_two_lines_produces_a_warning()
    {
        var source = File("id,title\n1,Nail\n2,\"Vinyl\n3,\"Glue\"\n").Scan(new(), valueName: null, CancellationToken.None);
        Assert.StartsWith("line 3 has text behind a closing quote", Assert.Single(source.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public void A_CSV_quote_that_is_never_closed_is_refused() =>
        Assert.Equal("line 2 has a quote that is never closed", Refused(File("id,a\n1,\"x\n2,y\n")).Cause);
}
