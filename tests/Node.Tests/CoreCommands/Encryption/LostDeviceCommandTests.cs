using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using static Hhs.Node.Tests.Commands.PrivateTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>Lost devices and new recovery phrases, by the commands that people type.</summary>
public sealed partial class LostDeviceCommandTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task Removing_the_current_device_requires_confirmation_and_device_add_restores_its_access()
    {
        using var laptop = new DataFolder();
        await Done(laptop, "create", "text", "diary", "--private");
        string words = await WordsAsync(laptop);
        string key = (await Done(laptop, "device", "--json")).Json[0].GetProperty("device").GetString()!;
        await Done(laptop, "device", "name", key, "laptop");
        Assert.Contains("still on this device", (await Done(laptop, "device")).Output, StringComparison.Ordinal);

        Assert.Equal(2, (await TypeAsync(laptop, words, "device", "remove", "phone")).Code);
        Assert.Equal(1, (await TypeAsync(laptop, $"{words}\nno", "device", "remove", "laptop")).Code);
        await Done(laptop, "insert", "diary", "0", "zebras");
        var removed = await TypeAsync(laptop, $"{words}\ny", "device", "remove", "Laptop");
        Assert.Contains("the device is removed from diary", removed.Output, StringComparison.Ordinal);
        Assert.Contains("'hhs device add' gives it access again", (await Done(laptop, "device")).Output, StringComparison.Ordinal);

        Assert.Contains("this device reads diary", (await TypeAsync(laptop, words, "device", "add")).Output, StringComparison.Ordinal);
        await Done(laptop, "insert", "diary", "0", "two ");
        Assert.Contains("two zebras", (await Done(laptop, "show", "diary")).Output, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_new_recovery_phrase_changes_nothing_until_the_user_types_it_back()
    {
        using var laptop = new DataFolder();
        await Done(laptop, "create", "text", "diary", "--private");
        string card = (await Done(laptop, "id", "--card")).Output;
        Assert.Contains("is not lost", (await TypeAsync(laptop, "", "id", "--new-words")).Errors, StringComparison.Ordinal);
        Assert.Equal(1, (await TypeAsync(laptop, "one two three", "id", "--new-words", "--move")).Code);
        string words = (await Done(laptop, "id", "--new-words", "--json")).Json[0].GetProperty("words").GetString()!;
        Assert.Contains("is not lost", (await TypeAsync(laptop, words, "id", "--new-words", "--typed")).Errors, StringComparison.Ordinal);
        Assert.Equal(2, (await laptop.HhsAsync("id", "--move")).Code);
        Assert.Equal(card, (await Done(laptop, "id", "--card")).Output);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task A_new_recovery_phrase_moves_an_encrypted_text_to_a_copy_that_its_member_can_join()
    {
        using DataFolder ann = new(), bob = new(), fresh = new(), relay = new();
        await using var relaying = relay.Start("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await relaying.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        string id = (await Done(ann, "create", "text", "diary", "--private", "--json")).Json[0].GetProperty("id").GetString()!;
        await Done(ann, "insert", "diary", "0", "zebras");
        await Done(ann, "members", "diary", "add", (await Done(bob, "id", "--card")).Output.Trim());
        await Done(ann, "join", "diary", "--peer", address, "--until-synced");
        await Done(bob, "join", id, "--name", "diary", "--peer", address, "--until-synced");

        string words;
        await using (var changing = ann.Start("id", "--new-words", "--move"))
        {
            words = await TypeBackAsync(changing);
            await changing.ErrorWithAsync("Add this user to the copies");
            await changing.Input.WriteLineAsync("y");
            await changing.LineWithAsync("diary has moved to");
            Assert.True(await changing.EndAsync() == 0, changing.Errors);
        }
        await Done(ann, "insert", "diary", "0", "secret ");
        foreach (string name in (string[])["diary", "diary-old"]) await Done(ann, "join", name, "--until-synced");
        Assert.Equal(2, (await Done(ann, "list", "--json")).Json.Count);

        Assert.Contains("'hhs join diary --moved'", (await Done(bob, "join", "diary", "--until-synced")).Errors, StringComparison.Ordinal);
        Assert.Equal(1, (await bob.HhsAsync("insert", "diary", "0", "x")).Code);
        await Done(bob, "join", "diary", "--moved");
        Assert.Contains("secret zebras", (await Done(bob, "show", "diary")).Output, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", (await Done(bob, "show", "diary-old")).Output, StringComparison.Ordinal);

        Assert.Equal(0, (await TypeAsync(fresh, words, "device", "add", "--peer", address)).Code);
        Assert.Contains("secret zebras", (await Done(fresh, "show", "diary")).Output, StringComparison.Ordinal);
    }

    internal static async Task<string> WordsAsync(DataFolder data) => (await Done(data, "id", "--words", "--json")).Json[0].GetProperty("words").GetString()!;

    /// <summary>Runs a command, and types a text into it.</summary>
    internal static async Task<HhsProcess.Outcome> TypeAsync(DataFolder data, string typed, params string[] arguments)
    {
        await using var hhs = data.Start(arguments);
        try
        {
            await hhs.Input.WriteLineAsync(typed);
            hhs.Input.Close();
        }
        catch (IOException)   // it has ended without reading
        {
        }
        string output = await hhs.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
        return new(await hhs.EndAsync(), output, hhs.Errors);
    }

    /// <summary>Reads the phrase that a command shows, and types the three words that it asks for.</summary>
    internal static async Task<string> TypeBackAsync(HhsProcess hhs)
    {
        var words = new List<string>();
        while (words.Count < 24)
            words.AddRange((await hhs.LineWithAsync(" ")).Split(' ', StringSplitOptions.RemoveEmptyEntries).Where(word => !char.IsDigit(word[0])));
        await hhs.ErrorWithAsync("Then type the words");
        var numbers = Asked().Match(hhs.Errors).Groups.Values.Skip(1).Select(group => int.Parse(group.Value, CultureInfo.InvariantCulture));
        await hhs.Input.WriteLineAsync(string.Join(' ', numbers.Select(number => words[number - 1])));
        return string.Join(' ', words);
    }

    [GeneratedRegex(@"type the words (\d+), (\d+) and (\d+)")]
    private static partial Regex Asked();
}
