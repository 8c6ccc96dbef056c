using System.Globalization;

namespace Hhs.EntityFrameworkCore.Tests.Values;

public sealed class RoundingTests
{
    [Theory]
    [InlineData("1.234", "1.23", 2, true)]
    [InlineData("1.225", "1.23", 2, true)]
    [InlineData("1.24", "1.23", 2, false)]
    [InlineData("10.4", "10", 0, true)]
    [InlineData("10.4", "10", null, false)]
    [InlineData("10.004", "10", null, true)]
    [InlineData("52.5209", "52.5201", null, false)]
    public void A_number_counts_as_rounded_only_beyond_the_columns_decimal_places(string written, string stored, int? scale, bool expected)
    {
        var rounding = new Rounding("NUMERIC", scale);
        Assert.Equal(expected, rounding.Explains(decimal.Parse(written, CultureInfo.InvariantCulture), decimal.Parse(stored, CultureInfo.InvariantCulture)));
        Assert.Equal(expected, rounding.Explains(double.Parse(written, CultureInfo.InvariantCulture), double.Parse(stored, CultureInfo.InvariantCulture)));
        Assert.Equal(expected, rounding.Explains(float.Parse(written, CultureInfo.InvariantCulture), float.Parse(stored, CultureInfo.InvariantCulture)));
    }

    [Theory]
    [InlineData(16_777_216, true, true)]
    [InlineData(16_777_300, true, false)]
    [InlineData(16_777_216, false, false)]
    public void A_number_counts_as_rounded_to_six_digits_only_in_a_column_that_has_no_more(double written, bool hasSixDigits, bool expected)
    {
        var rounding = new Rounding("FLOAT", null) { HasSixDigits = hasSixDigits };
        Assert.Equal(expected, rounding.Explains(written, 16_777_200d));
        Assert.Equal(expected, rounding.Explains((float)written, 16_777_200f));
    }

    [Theory]
    [InlineData("TEXT", " tea", "TEA ", true)]
    [InlineData("TEXT", "", null, true)]
    [InlineData("TEXT", "tea", null, false)]
    [InlineData("TEXT", null, "tea", false)]
    [InlineData("TEXT", "te a", "tea", false)]
    [InlineData("JSONB", """{"b":2,"a":1}""", """{"a": 1, "b": 2}""", true)]
    [InlineData("JSONB", """{"a":"x"}""", """{"a": "X"}""", false)]
    [InlineData("JSONB", "{", "{}", false)]
    [InlineData("INTEGER", 2, 1, false)]
    [InlineData("INTEGER", null, 1, false)]
    public void A_text_counts_as_rounded_if_only_its_form_differs_and_an_integer_never_does(string type, object? written, object? stored, bool expected) =>
        Assert.Equal(expected, new Rounding(type, null).Explains(written, stored));

    [Theory]
    [InlineData("TIMESTAMP", 0.4, true)]
    [InlineData("TIMESTAMP", 1, false)]
    [InlineData("SMALLDATETIME", 29, true)]
    [InlineData("DATE", 80_000, true)]
    [InlineData("DATE", -1, false)]
    public void A_time_counts_as_rounded_below_the_columns_resolution(string type, double seconds, bool expected)
    {
        var stored = new DateTime(2027, 1, 4);
        Assert.Equal(expected, new Rounding(type, null).Explains(stored.AddSeconds(seconds), stored));
    }
}
