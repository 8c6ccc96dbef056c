using System.Text.RegularExpressions;
using static Hhs.Node.Tests.Commands.PrivateTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>The recovery phrase as people meet it in commands: shown, typed, backed up, and warned of.</summary>
public sealed partial class PhraseTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_running_node_warns_of_an_unsaved_recovery_phrase_and_accepts_typed_words_through_commands()
    {
        using var laptop = new DataFolder();
        await Done(laptop, "create", "text", "diary", "--private");
        string card;
        using (var bob = new DataFolder()) card = (await Done(bob, "id", "--card")).Output.Trim();
        await Done(laptop, "members", "diary", "add", card);
        string[] words = (await Done(laptop, "id", "--words", "--json")).Json[0].GetProperty("words").GetString()!.Split(' ');
        string entry = (await Done(laptop, "members", "diary", "undo", "--json")).Json[^1].GetProperty("entry").GetString()!;
        await using var serving = laptop.Start("serve", "--listen", "ws://127.0.0.1:0");
        await serving.ErrorWithAsync("recovery phrase is still on this device");
        await serving.LineWithAsync("listening");

        await using (var undoing = laptop.Start("members", "diary", "undo", entry, "--words", "--yes"))
        {
            await undoing.Input.WriteLineAsync(string.Join(' ', words[..^1].Select((word, i) => $"{i + 1}.{word}")));
            await undoing.ErrorWithAsync("23 of 24 words");
            await undoing.Input.WriteLineAsync($"24: {words[^1]}");
            Assert.Equal(0, await undoing.EndAsync());
        }

        await using var showing = laptop.Start("id", "--words");
        await showing.ErrorWithAsync("type the words");
        var asked = Number().Matches(showing.Errors).Select(number => words[int.Parse(number.ValueSpan, null) - 1]);
        await showing.Input.WriteLineAsync(string.Join(", ", asked));
        await showing.LineWithAsync("not on this device any more");
        Assert.False(File.Exists(Path.Combine(laptop.Path, "recovery.key")));
        Assert.Equal("", (await Done(laptop, "backup", Path.Combine(laptop.Path, "copy.db"))).Errors);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Backup_and_restore_warn_that_the_backup_does_not_contain_the_recovery_phrase()
    {
        using DataFolder laptop = new(), disk = new();
        string copy = Path.Combine(laptop.Path, "copy.db");
        await Done(laptop, "create", "text", "diary", "--private");
        await Done(laptop, "insert", "diary", "0", "zebras");
        Assert.Contains("you have not saved yours", (await Done(laptop, "backup", copy)).Errors, StringComparison.Ordinal);

        File.Copy(Path.Combine(laptop.Path, "identity.json"), Path.Combine(disk.Path, "identity.json"));
        Assert.Contains("only half of your recovery phrase", (await Done(disk, "restore", copy)).Errors, StringComparison.Ordinal);
        var refused = await disk.HhsAsync("id", "--words");
        Assert.NotEqual(0, refused.Code);
        Assert.Contains("recovery.key is missing", refused.Errors, StringComparison.Ordinal);
        Assert.Contains("zebras", (await Done(disk, "show", "diary")).Output, StringComparison.Ordinal);

        Assert.Contains("still on this device", (await Done(laptop, "restore", copy, "--replace")).Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_replaced_identity_file_gives_a_new_identity_card_and_can_create_encrypted_objects()
    {
        using var copy = new DataFolder();
        string before = (await Done(copy, "id", "--card")).Output;
        File.Move(Path.Combine(copy.Path, "identity.json"), Path.Combine(copy.Path, "identity.json.old"));
        Assert.NotEqual(before, (await Done(copy, "id", "--card")).Output);
        await Done(copy, "create", "text", "diary", "--private");
        await Done(copy, "insert", "diary", "0", "zebras");
        Assert.Contains("zebras", (await Done(copy, "show", "diary")).Output, StringComparison.Ordinal);
    }

    [GeneratedRegex(@"\d+")]
    private static partial Regex Number();
}
