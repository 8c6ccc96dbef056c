using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

public sealed class RecoveryPhraseParsingTests
{
    private static readonly SecretKey Person = SecretKey.FromSeed([.. Enumerable.Range(0, 32).Select(i => (byte)i)]);
    private static readonly string[] Words = [.. RecoveryPhraseWords.Write(Person)];

    [Theory]
    [InlineData("{0}.{1}", " ")]
    [InlineData("{0}: {1}", "\r\n")]
    [InlineData("{0,2} {1}", "  ")]
    [InlineData("{0:00}) {1}", ", ")]
    [InlineData("#{0}\u00a0{1}", "\u202f")]
    [InlineData("| {0} | {1} |", "\n")]
    [InlineData("{0}{1}", "\t")]
    [InlineData("{1} ({0})", "; ")]
    [InlineData("\u2022 {1}", "\n\n")]
    [InlineData("{1}", "-")]
    public void A_recovery_phrase_is_parsed_with_any_numbering_and_separators(string form, string between)
    {
        string text = string.Join(between, Words.Select((word, i) => string.Format(null, form, i + 1, word)));
        AssertRead(text);
        AssertRead(text.ToUpperInvariant());
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(6)]
    public void A_recovery_phrase_in_columns_is_parsed_with_or_without_numbers(int columns)
    {
        var rowByRow = Words.Index().OrderBy(word => word.Index % (24 / columns)).ToArray();
        AssertRead(string.Join(' ', rowByRow.Select(word => $"{word.Index + 1}. {word.Item}")));
        AssertRead(string.Join(' ', rowByRow.Select(word => word.Item)));
    }

    [Fact]
    public void A_recovery_phrase_is_parsed_from_the_JSON_output_for_scripts() => AssertRead($$"""{"words":"{{string.Join(' ', Words)}}"}""");

    [Fact]
    public void An_invalid_recovery_phrase_is_refused_with_a_message_that_names_the_mistake()
    {
        Assert.Equal("word 2 is mistyped: 'b0ba' is not a recovery phrase word", Why(string.Join(' ', [Words[0], "b0ba", .. Words[2..]])));
        Assert.Equal("these are 23 words, and a recovery phrase has 24", Why(string.Join(' ', Words[1..])));
        Assert.Equal("these are 25 words, and a recovery phrase has 24", Why(string.Join(' ', [.. Words, Words[0]])));
        Assert.Equal("this text is too long: a recovery phrase has 24 words", Why(new string('a', 5000)));

        static string Why(string text) => RecoveryPhraseWords.TryRead(text, out _, out var why) ? "" : why.Detail;
    }

    [Theory]
    [InlineData(1, 0, 0)]
    [InlineData(1, 6, 1)]
    [InlineData(1, 23, 3)]
    [InlineData(2, 11, 2)]
    public void A_wrong_letter_that_gives_another_valid_word_is_reported_with_that_word(int columns, int place, int letter)
    {
        string[] typed = [.. Words.Index().OrderBy(word => word.Index % (24 / columns)).Select(word => word.Item)];
        char[] letters = typed[place].ToCharArray();
        letters[letter] = (letter % 2 == 0 ? "bd" : "ai").First(other => other != letters[letter]);
        typed[place] = new(letters);

        Assert.False(RecoveryPhraseWords.TryRead(string.Join(' ', typed), out _, out var why));
        Assert.StartsWith($"word {place + 1} is mistyped: '{typed[place]}'", why.Detail, StringComparison.Ordinal);
    }

    private static void AssertRead(string text)
    {
        Assert.True(RecoveryPhraseWords.TryRead(text, out var read, out var why), why.Detail);
        Assert.Equal(Person.PublicKey, read.PublicKey);
    }
}
