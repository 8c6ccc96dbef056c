using System.Text;
using System.Text.Json;
using Hhs.Node.Output;
using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands.Spaces;

[Trait("Category", "Long")]
public sealed class RuledSpaceCommandsTests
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
        string shown = (await ann.HhsAsync("show", "town")).Output;
        Assert.Matches("""Accounts +\S+ +\{"minutes":100\} +not final""", shown);
        await Do(ann, "seal", "town");
        Assert.DoesNotContain("not final", (await ann.HhsAsync("show", "town")).Output, StringComparison.Ordinal);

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
    public async Task A_file_with_comments_creates_and_amends_a_space_and_rules_test_prints_its_stored_text()
    {
        using var ann = new DataFolder();
        string file = ann.Write("rules.json", """{"$schema":"a",/* b */"amend":{"Same text.":"after == before"},"maps":{},}""");
        await Do(ann, "create", "space", "town", "--rules", file);
        await Do(ann, "rules", "town", "--set", file);

        const string stored = """{"amend":{"Same text.":"after == before"},"maps":{}}""";
        Assert.Equal(stored, (await ann.HhsAsync("rules", "town")).Output.TrimEnd());
        Assert.Equal(stored, (await ann.HhsAsync("rules", "test", file, "--json")).Json[0].GetProperty("rules").GetString());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_command_that_does_not_apply_to_a_space_with_rules_says_so()
    {
        using var ann = new DataFolder();
        await CreateAsync(ann);
        await Do(ann, "create", "space", "plain");
        await Fails(ann, ExitCode.BadInput, "has no rules", "rules", "plain");
        await Fails(ann, ExitCode.BadInput, "is for a group", "export", "plain", "--map", "Posts");
        await Fails(ann, ExitCode.BadInput, "with --map: the rules have Accounts, Posts", "export", "town");
        await Fails(ann, ExitCode.BadInput, "the rules declare the maps", "member", "town", "stock", "counter");
        await Fails(ann, ExitCode.BadInput, "Use 'hhs tx'", "set", "town", "key", "text", "a");
        await Fails(ann, ExitCode.BadInput, "is a space with rules", "grant", "town", await KeyId(ann), "write");
        await Fails(ann, ExitCode.BadInput, "expected put KEY", "tx", "town", "--do", "Posts set p=1");
        await Fails(ann, ExitCode.BadInput, "expected present KEY", "tx", "town", "--require", "Posts atLeast 1", "--do", "Posts delete p");
        await Fails(ann, ExitCode.NotFound, "they have Accounts, Posts", "tx", "town", "--do", "Notes delete p");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_that_a_sealed_one_has_overtaken_is_reviewed_explained_and_dismissed_with_the_reason_of_its_rule()
    {
        using DataFolder ann = new(), bob = new(), relay = new();
        await using var relaying = relay.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await relaying.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        string patient = ann.Write("patient.conf", $"hhs.objects.fetch-timeout = {Hang.Wait.TotalSeconds}s");
        string annId = await CreateAsync(ann);
        var shared = await ann.HhsAsync("share", "town", "--write", "--peer", address, "--config", patient);
        await Do(bob, "join", shared.Output.Trim(), "--name", "town", "--until-synced");
        string bobId = (await Show(bob, "town")).GetProperty("author").GetString()!;

        // Ann's seal does not cover Bob's post, so hers comes first whatever the hashes are.
        var posted = await bob.HhsAsync("tx", "town", "--do", Post("p", bobId), "--on-conflict", "review", "--json");
        string lost = posted.Json[0].GetProperty("entry").GetString()!;
        await Do(ann, "tx", "town", "--do", Post("p", annId));
        await Do(ann, "seal", "town", "--config", patient);
        await Do(ann, "join", "town", "--until-synced");
        await Do(bob, "join", "town", "--until-synced");

        var review = Assert.Single((await bob.HhsAsync("review", "town", "--json")).Json);
        Assert.Equal((lost, "Edit only your own text."), (review.GetProperty("entry").GetString(), review.GetProperty("rule").GetProperty("reason").GetString()));
        Assert.Contains("rolled back: Edit only your own text. (Posts 'p')",
            (await bob.HhsAsync("explain", "town", lost[..8])).Output, StringComparison.Ordinal);
        var log = (await bob.HhsAsync("log", "town", "--json")).Json;
        Assert.Equal(lost, Assert.Single(log, entry => !entry.GetProperty("counts").GetBoolean()).GetProperty("entry").GetString());
        Assert.Contains(annId, (await bob.HhsAsync("history", "town", "--json")).Output, StringComparison.Ordinal);
        await Fails(bob, ExitCode.Refused, "Edit only your own text.", "resolve", "town", lost, "retry");
        await Do(bob, "resolve", "town", lost, "dismiss");
        Assert.Empty((await bob.HhsAsync("review", "town", "--json")).Json);
    }

    // Returns the creator's `author`. The file is UTF-16, as Windows PowerShell writes it.
    private static async Task<string> CreateAsync(DataFolder data)
    {
        string path = Path.Combine(data.Path, "rules.json");
        await File.WriteAllTextAsync(path, Rules.ReplaceLineEndings("\r\n"), Encoding.Unicode, TestContext.Current.CancellationToken);
        await Do(data, "create", "space", "town", "--rules", path);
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
