using System.Text;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Json;

/// <summary>Long strings are searched by other code than short ones, with the same results.</summary>
public class LongStringTests
{
    public static TheoryData<int> Lengths => [Long - 2, Long - 1, Long, Long + 1, (2 * Long) - 1, 2 * Long, (2 * Long) + 1, (3 * Long) + 7];

    [Theory, MemberData(nameof(Lengths))]
    public void A_special_character_after_a_long_run_is_written_as_after_a_short_one(int length)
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
    public void It_is_read_back_as_itself(int length)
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
    public void A_long_string_with_a_bare_control_character_or_without_an_end_is_refused(int length)
    {
        string run = new('x', length);
        Assert.False(LiteralReader.TryRead(Encoding.UTF8.GetBytes($"\"{run}\u001f\""), out _, out _));
        Assert.False(LiteralReader.TryRead(Encoding.UTF8.GetBytes($"\"{run}"), out _, out _));
    }

    private static Literal Around(string special, int length) => new string('x', length) + special + new string('x', length);

    private const int Long = JsonText.LongString;
    private static readonly string[] Specials = ["", "\"", "\\", "\0", "\n", "\u001f", " ", "\u20ac", "\ud83d\ude00", "\ud800", "\udfff"];
}
