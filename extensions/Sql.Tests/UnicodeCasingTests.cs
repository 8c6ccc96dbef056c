using Microsoft.Data.Sqlite;

namespace Hhs.Sql.Tests;

/// <summary>Letters whose case depends on their place or language, or that become several.</summary>
public sealed class UnicodeCasingTests
{
    [Theory]
    [InlineData("lower('ΟΔΟΣ ΣΟΦΟΣ.')", "οδος σοφος.")]
    [InlineData("lower('Σ ΑΣ''Α')", "σ ασ'α")]
    [InlineData("lower('İSTANBUL')", "istanbul")]
    [InlineData("lower('STRAẞE')", "straße")]
    [InlineData("upper('οδος')", "ΟΔΟΣ")]
    [InlineData("upper('Diyarbakır')", "DIYARBAKIR")]
    [InlineData("upper('Straße ﬁn և')", "STRASSE FIN ԵՒ")]
    [InlineData("upper('ǰ')", "J\u030C")]
    [InlineData("upper('𞤢')", "𞤀")]
    [InlineData("lower(null) is null and upper(null) is null", "1")]
    public void SQL_lower_and_upper_follow_Unicode_casing_rules(string expression, string expected) => Assert.Equal(expected, Ask(expression));

    [Theory]
    [InlineData("ΟΔΟΣ", "οδος")]
    [InlineData("İSTANBUL", "istanbul")]
    [InlineData("ISPARTA", "ısparta")]
    [InlineData("STRASSE", "Straße")]
    [InlineData("STRAẞE", "strasse")]
    [InlineData("𞤀", "𞤢")]
    public void LIKE_and_NOCASE_match_words_that_differ_only_in_Unicode_case(string one, string other) =>
        Assert.Equal("111", Ask($"('{one}' like '{other}') || ('a {other} b' like '% {one} %') || ('{one}' = '{other}' collate nocase)"));

    [Theory]
    [InlineData("'Straße' like 'stra_e'", true)]
    [InlineData("'Straße' like 'stra__e'", false)]
    [InlineData("'İzmir' like '_zmir'", true)]
    [InlineData("'ΟΔΟΣΤΡΩΜΑ' like 'ΟΔΟΣ%'", true)]
    [InlineData("'ß_' like 'ßx_' escape 'x'", true)]
    [InlineData("'ßa' like 'ßx_' escape 'x'", false)]
    [InlineData("'é' like 'E'", false)]
    public void A_LIKE_wildcard_matches_one_letter_even_if_case_folding_expands_that_letter(string expression, bool isLike) =>
        Assert.Equal(isLike ? "1" : "0", Ask(expression));

    private static string Ask(string expression)
    {
        using var database = new SqliteConnection("Data Source=:memory:");
        database.Open();
        UnicodeCasing.Register(database);
        using var command = database.CreateCommand();
        command.CommandText = $"select {expression}";
        return $"{command.ExecuteScalar()}";
    }
}
