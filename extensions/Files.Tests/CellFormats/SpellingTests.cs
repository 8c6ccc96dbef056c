namespace Hhs.Files.Tests.Spelling;

public sealed class SpellingTests
{
    [Theory]
    [InlineData("12", 12d, 12d)]
    [InlineData("-12.5", -12.5, null)]
    [InlineData("1,5", null, 1.5)]
    [InlineData("1.234", 1.234, 1234d)]
    [InlineData("1,234.50", 1234.5, null)]
    [InlineData("1.234,50", null, 1234.5)]
    [InlineData("1'234.5", 1234.5, null)]
    [InlineData("1 234,5", null, 1234.5)]
    [InlineData("1\u00a0234", 1234d, 1234d)]
    [InlineData("(12.5)", -12.5, null)]
    [InlineData("12.5-", -12.5, null)]
    [InlineData("−3", -3d, -3d)]
    [InlineData("１２", 12d, 12d)]
    [InlineData("1.25E+01", 12.5, null)]
    [InlineData("12.0", 12d, null)]
    [InlineData(".5", 0.5, null)]
    [InlineData("0.30000000000000004", 0.30000000000000004, null)]
    // Codes, telephones, addresses and versions are texts.
    [InlineData("007", null, null)]
    [InlineData("4111111111111111", null, null)]
    [InlineData("+49 171 123", null, null)]
    [InlineData("555 123 456", null, null)]
    [InlineData("1.2.3", null, null)]
    [InlineData("1,23,4", null, null)]
    [InlineData("12 kg", null, null)]
    [InlineData("5.", null, null)]
    [InlineData("1e999", null, null)]
    [InlineData("-", null, null)]
    [InlineData("--5", null, null)]
    [InlineData("", null, null)]
    public void An_imported_number_is_parsed_according_to_the_given_decimal_mark(string text, double? withPoint, double? withComma)
    {
        Assert.Equal(withPoint, NumberSpelling.TryRead(text, '.', out double point) ? point : null);
        Assert.Equal(withComma, NumberSpelling.TryRead(text, ',', out double comma) ? comma : null);
    }

    [Theory]
    [InlineData(1.234)]
    [InlineData(1234567.891)]
    [InlineData(0.1)]
    [InlineData(-5)]
    [InlineData(1e300)]
    [InlineData(5e-324)]
    [InlineData(1234567890123456)]
    [InlineData(9007199254740991)]
    [InlineData(123456789012345)]
    [InlineData(1.5e18)]
    [InlineData(1e21)]
    public void An_exported_number_parses_to_the_same_value_and_is_never_ambiguous(double number)
    {
        foreach (char mark in ".,")
        {
            string text = NumberSpelling.Write(number, mark);
            Assert.True(NumberSpelling.TryRead(text, mark, out double same), text);
            Assert.Equal(number, same);
            Assert.False(RoundedCode.Is(text), text);
            if (NumberSpelling.TryRead(text, mark == '.' ? ',' : '.', out double other)) Assert.Equal(number, other);
        }
    }

    [Theory]
    [InlineData("2024-12-31", "2024-12-31", "2024-12-31")]
    [InlineData("2024/1/5", "2024-01-05", "2024-01-05")]
    [InlineData("31.12.2024", "2024-12-31", "2024-12-31")]
    [InlineData("1.2.24", "2024-02-01", "2024-02-01")]
    [InlineData("01/02/2024", "2024-02-01", "2024-01-02")]
    [InlineData("31/12/2024", "2024-12-31", null)]
    [InlineData("12/31/24 2:30 PM", null, "2024-12-31T14:30:00")]
    [InlineData("31 Dec 2024", "2024-12-31", "2024-12-31")]
    [InlineData("31-Dec-99", "1999-12-31", "1999-12-31")]
    [InlineData("December 31, 2024", "2024-12-31", "2024-12-31")]
    [InlineData("2024-12-31 14:30", "2024-12-31T14:30:00", "2024-12-31T14:30:00")]
    [InlineData("2024-12-31T14:30:00.123+01:00", "2024-12-31T14:30:00.123+01:00", "2024-12-31T14:30:00.123+01:00")]
    [InlineData("2023-02-29", null, null)]
    [InlineData("24-01-31", null, null)]
    [InlineData("31.12", null, null)]
    [InlineData("1.2.3.4", null, null)]
    [InlineData("12 Main Street", null, null)]
    [InlineData("２０24-12-31", "2024-12-31", "2024-12-31")]
    public void An_imported_date_is_parsed_according_to_the_given_order_of_day_and_month(string text, string? dayFirst, string? monthFirst)
    {
        Assert.Equal(dayFirst, DateSpelling.Read(text, dayFirst: true));
        Assert.Equal(monthFirst, DateSpelling.Read(text, dayFirst: false));
    }

    [Theory]
    [InlineData("=1+1")]
    [InlineData("+49 171")]
    [InlineData("-item")]
    [InlineData("@home")]
    [InlineData("\tx")]
    [InlineData("007")]
    [InlineData("4111111111111111")]
    [InlineData("3-4")]
    [InlineData("SEPT2")]
    [InlineData("12 A")]
    [InlineData("8:30 pm")]
    [InlineData("12E1")]
    [InlineData("12")]
    [InlineData("true")]
    [InlineData("01/02/2024")]
    [InlineData("")]
    [InlineData(" x ")]
    [InlineData("n/a")]
    [InlineData("[1]")]
    [InlineData("'12")]
    [InlineData("''=1")]
    public void Text_that_a_spreadsheet_would_reinterpret_is_exported_with_a_leading_apostrophe(string text)
    {
        Assert.Equal("'" + text, CellText.Write(text));
        Assert.Equal(text, CellText.Read(CellText.Write(text)));
    }

    [Theory]
    [InlineData("Ann")]
    [InlineData("'t Hooft")]
    [InlineData("'90s")]
    [InlineData("2024-12-31")]
    [InlineData("12 kg")]
    [InlineData("a=b")]
    public void Ordinary_text_is_exported_without_a_leading_apostrophe(string text)
    {
        Assert.Equal(text, CellText.Write(text));
        Assert.Equal(text, CellText.Read(text));
    }

    [Theory]
    [InlineData("-$12.50", "-12.50")]
    [InlineData("60,00 €", "60,00")]
    [InlineData("CHF (12)", "-12")]
    [InlineData(".5 kg", ".5")]
    [InlineData("", "")]
    [InlineData("€", "€")]
    [InlineData("10-20 kg", "10-20 kg")]
    [InlineData("1.2.3.4 €", "1.2.3.4 €")]
    [InlineData("1,,2 \0\ud800", "1,,2 \0\ud800")]
    public void On_import_a_currency_or_unit_is_stripped_only_from_a_valid_number(string text, string number) =>
        Assert.Equal(number, NumberSpelling.WithoutUnit(text));
}
