using static Hhs.Files.Tests.Reading.Reads;

namespace Hhs.Files.Tests.Reading;

/// <summary>What is too large for any object is refused by name, before it takes much memory, and is not repeated.</summary>
public sealed class BoundsTests
{
    private static readonly string Cell = new('a', Hhs.Files.Cell.UnitsMax), Line = new('a', SheetRow.BytesMax + (1 << 20));

    public static TheoryData<string, string, string> TooLarge => new()
    {
        { "a.csv", $"id,x\n1,{Cell}b\n", "a cell has more than 1048576 characters" },
        { "a.csv", $"id,x\n1,{Line}{Line}\n", "line 2 has more than 16 MiB" },
        { "a.csv", $"{Line}{Line}\n", "line 1 has more than 16 MiB" },
        { "a.csv", $"id,x\n1,\"{Line}{Line}", "line 2 has more than 16 MiB" },
        { "a.csv", new string(',', SheetRow.CellsMax) + "x\n", "line 1 has more than 16384 cells" },
        { "a.json", $$"""[{"id":1},{"id":2,"x":"{{Line}}"}]""", "a value in it has more than 16 MiB" },
        { "a.json", $$"""{"rows":["{{Line}}"]}""", "a value in it has more than 16 MiB" },
    };

    [Theory, Trait("Category", "Long")]
    [MemberData(nameof(TooLarge), DisableDiscoveryEnumeration = true)]
    public void An_oversized_cell_line_or_JSON_value_is_refused_with_the_exceeded_limit(string name, string text, string cause) =>
        Assert.StartsWith(cause, Refused(File(text, name)).Cause, StringComparison.Ordinal);

    [Fact]
    [Trait("Category", "Long")]
    public void The_size_limits_apply_to_each_cell_and_line_and_not_to_the_whole_file()
    {
        string half = Cell[1..];
        Assert.Single(Rows($"id,x,y,z\n1,{half},{half},{half}\n"));
        Assert.Equal(20, Rows(File($"[{string.Join(",", Enumerable.Repeat($"\"{half}\\\"[\"", 20))}]", "a.json"), valueName: "record").Length);
        Assert.StartsWith("line 1: it has more than 16 MiB", Rows(File($"{{\"x\":\"{Line}\"}}\n{{\"id\":2}}\n", "a.jsonl"))[0], StringComparison.Ordinal);
    }

    [Fact]
    public void Import_messages_stay_short_for_very_long_values()
    {
        string odd = new('1', 100_000);
        foreach (string text in (string[])[$"id,'{odd}\n1,2\n2,3\n", $"{odd}.5,{odd}\n1,2\n", $"id,x\n1,5\n2,6\n3,{odd}x\n"])
        {
            try
            {
                var source = File(text).Scan(new() { Text = ["nothing"] }, valueName: null, CancellationToken.None);
                Assert.All(source.Notes, note => Assert.InRange(note.Length, 0, 500));
            }
            catch (ImportException refused)
            {
                Assert.InRange(refused.Message.Length, 0, 500);
            }
        }
    }
}
