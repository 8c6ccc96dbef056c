using System.Text;
using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands.Spaces;

[Trait("Category", "Long")]
public sealed class ItemCommandsTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Items_are_put_updated_incremented_deleted_shown_and_exported()
    {
        using var ann = new DataFolder();
        string me = await CreateAsync(ann);
        await Do(ann, "tx", "town", "--do", Post("my post", me), "--do", Post("gone", me), "--do", $$"""Accounts put {{me}} {"minutes":120}""");
        await Do(ann, "tx", "town", "--do", "Posts delete gone", "--do", """Posts update my post {"text":"Edited","tags":null}""");
        string[] spend = ["tx", "town", "--require", $$"""Accounts is {{me}} {"minutes":120}""", "--do", $$"""Accounts increment {{me}} {"minutes":-20}"""];
        await Do(ann, [.. spend, "--require", "Posts present my post", "--require", "Posts absent gone"]);
        await Fails(ann, ExitCode.Refused, "does not hold", spend);
        await Fails(ann, ExitCode.Refused, $"Not enough time. (Accounts '{me}')", "tx", "town", "--do", $$"""Accounts increment {{me}} {"minutes":-101}""");
        await Fails(ann, ExitCode.Refused, "the property 'By' is not declared", "tx", "town", "--do", """Posts update my post {"By":"bob"}""");

        var items = (await Show(ann, "town")).GetProperty("items").EnumerateArray().Select(item => $"{item.GetProperty("key")} {item.GetProperty("item")}");
        Assert.Equal([$$"""{{me}} {"minutes":100}""", $$"""my post {"by":"{{me}}","text":"Edited"}"""], items);
        Assert.Matches("""Accounts +\S+ +\{"minutes":100\}""", (await ann.HhsAsync("show", "town")).Output);

        await Do(ann, "attachments", "town");
        var exported = await ann.HhsAsync("export", "town", "--map", "Posts");
        Assert.Matches("by.*text[^$]*Edited", exported.Output);
        Assert.Contains("my post", exported.Output, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_rules_are_shown_and_replaced_also_through_a_running_node()
    {
        using var ann = new DataFolder();
        await CreateAsync(ann);
        Assert.Equal(Rules.ReplaceLineEndings(), (await ann.HhsAsync("rules", "town")).Output.TrimEnd());
        string next = ann.Write("next.json", """{"maps":{"Notes":{"fields":{},"add":{}}}}""");
        await Fails(ann, ExitCode.Refused, "Name a motion.", "rules", "town", "--set", next);
        await Fails(ann, ExitCode.BadInput, "'maps' is missing", "rules", "town", "--set", ann.Write("empty.json", "{}"), "--key", "motion");

        await using var serving = ann.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        await serving.LineWithAsync("listening");
        await Do(ann, "rules", "town", "--set", next, "--key", "motion");
        Assert.Contains("Notes", (await ann.HhsAsync("rules", "town", "--json")).Json[0].GetProperty("rules").GetString(), StringComparison.Ordinal);
        await Do(ann, "tx", "town", "--do", "Notes put n {}");
        await Fails(ann, ExitCode.Refused, "no rule allows this", "rules", "town", "--set", next, "--key", "motion");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_file_with_comments_creates_and_amends_a_group_and_rules_test_prints_its_stored_text()
    {
        using var ann = new DataFolder();
        string file = ann.Write("rules.json", """{"$schema":"a",/* b */"amend":{"Same text.":"after == before"},"maps":{},}""");
        await Do(ann, "create", "group", "town", "--rules", file);
        await Do(ann, "rules", "town", "--set", file);

        const string stored = """{"amend":{"Same text.":"after == before"},"maps":{}}""";
        Assert.Equal(stored, (await ann.HhsAsync("rules", "town")).Output.TrimEnd());
        Assert.Equal(stored, (await ann.HhsAsync("rules", "test", file, "--json")).Json[0].GetProperty("rules").GetString());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_command_or_an_operation_that_does_not_fit_says_so()
    {
        using var ann = new DataFolder();
        await CreateAsync(ann);
        await Do(ann, "create", "space", "plain");
        await Fails(ann, ExitCode.BadInput, "has no rules", "rules", "plain");
        await Fails(ann, ExitCode.BadInput, "is for a group", "export", "plain", "--map", "Posts");
        await Fails(ann, ExitCode.BadInput, "with --map: the rules have Accounts, Posts", "export", "town");
        await Fails(ann, ExitCode.BadInput, "expected put KEY", "tx", "town", "--do", "Posts set p=1");
        await Fails(ann, ExitCode.BadInput, "expected present KEY", "tx", "town", "--require", "Posts atLeast 1", "--do", "Posts delete p");
        await Fails(ann, ExitCode.NotFound, "they have Accounts, Posts", "tx", "town", "--do", "Notes delete p");
    }

    // Returns the creator's `author`. The file is UTF-16, as Windows PowerShell writes it.
    private static async Task<string> CreateAsync(DataFolder data)
    {
        string path = Path.Combine(data.Path, "rules.json");
        await File.WriteAllTextAsync(path, Rules.ReplaceLineEndings("\r\n"), Encoding.Unicode, TestContext.Current.CancellationToken);
        await Do(data, "create", "group", "town", "--rules", path);
        return (await Show(data, "town")).GetProperty("author").GetString()!;
    }

    private static string Post(string key, string by) => $$"""Posts put {{key}} {"by":"{{by}}","text":"Hello","tags":["a",null]}""";

    private const string Rules = """
        { "amend": { "Name a motion.": "key == 'motion'" },
          "maps": {
            "Posts": { "fields": { "by": "string", "text": "string", "tags": "list?" }, "remove": {},
              "add": { "Post in your own name.": "after.by == author" }, "edit": { "Edit only your own text.": "before.by == author" } },
            "Accounts": { "fields": { "minutes": "int" }, "add": {}, "edit": {}, "check": { "Not enough time.": "after.minutes >= 0" } } } }
        """;
}
