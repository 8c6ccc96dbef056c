using static Hhs.Node.Tests.Commands.PrivateTests;
using static Hhs.Node.Tests.Commands.WrongKeyResultTests;

namespace Hhs.Node.Tests.Commands;

/// <summary><c>hhs undo</c> says what came of it.</summary>
public sealed class UndoCommandTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData]
    [InlineData("--private")]
    public async Task The_undo_command_reverts_a_change_once_and_prints_the_entry_that_restores_it(params string[] options)
    {
        using var data = new DataFolder();
        await Done(data, ["create", "text", "notes", .. options]);
        string first = await OfAsync(data, "entry", "insert", "notes", "0", "Hello");
        string last = await OfAsync(data, "entry", "insert", "notes", "5", " world");

        string[] lines = (await Done(data, "undo", "notes", first[..6])).Output.ReplaceLineEndings("\n").TrimEnd().Split('\n');
        Assert.Equal($"took back change {first[..8]}. To reverse this, run it with --to {last[..8]}", lines[0]);
        Assert.Matches("^0 +\"?Hello\"?$", lines[^1].Trim());
        Assert.Equal(" world", await OfAsync(data, "text", "show", "notes"));
        Assert.StartsWith("nothing changed", (await Done(data, "undo", "notes", first)).Output, StringComparison.Ordinal);

        var restored = Assert.Single((await Done(data, "undo", "notes", "--to", last[..8], "--json")).Json);
        Assert.Equal("Hello", Assert.Single(restored.GetProperty("differences").EnumerateArray()).GetProperty("added").GetString());
        Assert.Equal("Hello world", await OfAsync(data, "text", "show", "notes"));
        Assert.StartsWith("nothing changed", (await Done(data, "undo", "notes", "--to", last)).Output, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_undo_command_refuses_a_missing_extra_or_unknown_entry_and_a_type_without_undo()
    {
        using var data = new DataFolder();
        await Done(data, "create", "log", "events");
        string entry = await OfAsync(data, "entry", "do", "events", "append", "1");
        await FailsAsync(data, 2, "give ENTRY", "undo", "events");
        await FailsAsync(data, 2, "give ENTRY", "undo", "events", entry, "--to", entry);
        await FailsAsync(data, 1, "nowhere", "undo", "events", "nowhere");
        await FailsAsync(data, 1, "a log has no undo", "undo", "events", entry);
    }
}
