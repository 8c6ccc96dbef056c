using System.Text;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Json;

/// <summary>Long strings are searched by other code than short ones, with the same results.</summary>
public class LongStringTests
{
    public static TheoryData<int> Lengths => [Long - 2, Long - 1, Long, Long + 1, (2 * Long) - 1, 2 * Long, (2 * Long) + 1, (3 * Long) + 7];

    [Theory, MemberData(nameof(Lengths))]
    public void Special_characters_are_escaped_the_same_in_long_and_short_JSON_strings(int length)
    {
        foreach (string special in Specials)
        {
            foreach (var write in (Func<Literal, byte[]>[])[JsonText.Write, CanonicalJson.Write])
            {
                string expected = Encoding.UTF8.GetString(write($"_{special}_")).Replace("_", new string('x', length), StringComparison.Ordinal);
                Assert.Equal(Encoding.UTF8.GetBytes(expected), write(Around(special, length)));
            }
        }
    }

    [Theory, MemberData(nameof(Lengths))]
    public void A_long_JSON_string_with_special_characters_round_trips(int length)
    {
        foreach (string special in Specials)
        {
            Literal both = new Literal.Array(Around(special, length), "next");
            Assert.True(LiteralReader.TryRead(JsonText.Write(both), out var read, out var why), why.Detail);
            Assert.Equal(both, read);
        }
        Assert.True(LiteralReader.TryReadCanonical(CanonicalJson.Write(Around("\n", length)), out var canonical, out _));
        Assert.Equal(Around("\n", length), canonical);
    }

    [Theory, MemberData(nameof(Lengths))]
    public void Parsing_refuses_a_long_JSON_string_with_an_unescaped_control_character_or_no_closing_quote(int length)
    {
        string run = new('x', length);
        Assert.False(LiteralReader.TryRead(Encoding.UTF8.GetBytes($"\"{run}\u001f\""), out _, out _));
        Assert.False(LiteralReader.TryRead(Encoding.UTF8.GetBytes($"\"{run}"), out _, out _));
    }

    private static Literal Around(string special, int length) => new string('x', length) + special + new string('x', length);

    private const int Long = JsonText.LongString;
    private static readonly string[] Specials = ["", "\"", "\\", "\0", "\n", "\u001f", " ", "\u20ac", "\ud83d\ude00", "\ud800", "\udfff"];
}
