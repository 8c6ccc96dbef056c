using System.Text.RegularExpressions;
using Hhs.Browser.Tests;
using Hhs.Browser.Tests.Chromium;
using static Hhs.Repository.Tests.Repository;

namespace Hhs.Packages.Tests;

/// <summary>The template hhs-group, used as docs/peer-to-peer/first-app.md describes. The co-op's tests cover the common screens.</summary>
[Collection(Packed.Collection)]
[Trait("Category", "Long")]
public sealed class GroupTemplateTests(Packed packed, SharedChromium chromium)
{
    [Theory]
    [InlineData("samples/Coop/", "", @"^(README\.md|.*\.csproj|rules\.cases\.json|wwwroot/rules\.json|wwwroot/app/.*)$")]
    [InlineData("samples/Templates/Group/", "", @"^template\.json$")]
    [InlineData("deploy/group/", "deploy/", @"\.(sh|conf|service)$")]
    public void The_template_has_the_unchanged_files_of_its_sources(string source, string target, string leftOut)
    {
        var files = Files.Where(file => file.StartsWith(source, StringComparison.Ordinal)).Select(file => file[source.Length..]);
        string[] shared = [.. files.Where(file => !Regex.IsMatch(file, leftOut))];
        Assert.NotEmpty(shared);
        Assert.All(shared, file => Assert.Equal(Read(source + file), packed.Packages["Hhs.Templates"].Read($"content/Group/{target}{file}")));
    }

    [Fact]
    public void The_screen_has_fewer_than_60_lines() => Assert.InRange(Lines($"samples/Templates/Group/{Screen}").Count(), 1, 59);

    [Fact]
    public void A_new_project_has_fewer_than_100_lines_beside_its_rules_and_its_screen()
    {
        const string Folder = "content/Group/";
        var package = packed.Packages["Hhs.Templates"];
        var files = package.Files.Where(file => file.StartsWith(Folder, StringComparison.Ordinal)).Select(file => file[Folder.Length..]);
        string[] others = [.. files.Except([Rules, Screen, ".template.config/template.json"])];
        Assert.Contains("Program.cs", others);
        Assert.InRange(others.Sum(file => package.Read(Folder + file).TrimEnd().Split('\n').Length), 1, 99);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_project_runs_the_forum_shows_the_manuals_edits_after_a_reload_and_publishes_without_its_key()
    {
        Visitor.SkipWithoutBrowser();
        await packed.NewAsync("hhs-group", Project);
        await using var app = new SampleApp(packed.Outside.Start(Outside.Dotnet, At(""), "run"));
        string site = await app.ReadBehindAsync("Now listening on: ");
        Assert.DoesNotMatch(":509[01]", File.ReadAllText(At("appsettings.json")));   // the co-op's ports

        await using var ann = await GroupMember.VisitAsync(chromium, site);
        await ann.SeesAsync("title, h1", "Our forum", "Our forum");
        await ann.PressAsync("Found a group", new { name = "Ann" });
        await using var bob = await GroupMember.VisitAsync(chromium, await ann.InviteAsync());
        await bob.PressAsync("Join the group", new { name = "Bob" });

        await UseForumAsync(ann, bob);
        AddRoom();
        await UseRoomAsync(ann, bob);
        await CheckPublishingAsync();
        await CheckEditorFilesAsync();
    }

    private static async Task UseForumAsync(GroupMember ann, GroupMember bob)
    {
        await ann.PressAsync("Forum");
        await ann.PressAsync("Post", new { text = "Who has a ladder?" });
        await bob.SeesAsync(".message .text", "Who has a ladder?");
        await bob.SeesAsync(".message button");
        await bob.PressAsync("Reply");
        await bob.PressAsync("Send", new { text = "I do" });
        await bob.PressAsync("Edit");
        await bob.PressAsync("Save", new { text = "I have <b>two</b>" });
        await ann.SeesAsync(".replies .text", "I have <b>two</b>");
        await ann.SeesAsync(".replies button", "Remove");
        await bob.SeesAsync(".message .badge");
        await bob.PressAsync("Remove");
        await ann.SeesAsync(".message .text", "Who has a ladder?");
    }

    private void AddRoom()
    {
        const string Screens = "screens: { Forum: forum, Agenda: agenda, Room: room }";
        Assert.Contains(Screens, Read(Manual), StringComparison.Ordinal);
        Replace(Rules, "\"maps\": {", "\"maps\": {" + Checkout.Samples(Manual, "json").Single());
        Replace(Screen, "screens: { Forum: forum, Agenda: agenda }", Screens);
        File.AppendAllText(At(Screen), Checkout.Samples(Manual, "js").Single());
    }

    private static async Task UseRoomAsync(GroupMember ann, GroupMember bob)
    {
        await Task.WhenAll(ann.ReloadUntilAsync("#room"), bob.ReloadUntilAsync("#room"));
        await ann.PressAsync("Adopt these rules");
        await bob.HasRuleAsync("That day is taken.");
        await bob.PressAsync("Room");
        await ann.PressAsync("Room");
        await ann.PressAsync("Book", new { day = "2030-05-01" });
        await bob.SeesAsync("section h2", "2030-05-01");
        await bob.PressAsync("Book", new { day = "2030-05-01" });
        await bob.SeesAsync("#error p", "That day is taken.");
    }

    private async Task CheckPublishingAsync()
    {
        string folder = packed.Outside.At("club-app");
        await packed.Outside.DotnetAsync(Project, "publish", "--no-build", "-c", "Debug", "-o", folder);
        Assert.All([Rules, Screen, "hhs-web/group-app.js", "hhs-web/group-app/style.css", "hhs-web/hhs.js"], file => Assert.True(File.Exists(Path.Combine(folder, file)), file));
        Assert.True(File.Exists(At("relay.hhs-data/identity.json")));
        Assert.Empty(Directory.GetFiles(folder, "identity.json", SearchOption.AllDirectories));
    }

    // The compiler reads jsconfig.json as an editor does.
    private async Task CheckEditorFilesAsync()
    {
        string schema = Regex.Match(File.ReadAllText(At(Rules)), """(?<="\$schema": ")[^"]+""").Value;
        Assert.Equal(Read("src/Tab/wwwroot/rules.schema.json"), File.ReadAllText(At($"wwwroot/{schema}")));
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        string compiler = Checkout.At("artifacts/libraries/node_modules/typescript/bin/tsc");
        await packed.Outside.RunAsync("node", At(""), compiler, "--project", "jsconfig.json", "--skipLibCheck", "false", "--skipDefaultLibCheck");
    }

    private void Replace(string file, string text, string replacement) =>
        File.WriteAllText(At(file), File.ReadAllText(At(file)).Replace(text, replacement, StringComparison.Ordinal));

    private string At(string file) => packed.Outside.At($"{Project}/{file}");

    private const string Project = "Zoë's 1st book-club";   // not valid as the name of an assembly or a namespace
    private const string Manual = "docs/peer-to-peer/first-app.md", Rules = "wwwroot/rules.json", Screen = "wwwroot/app/main.js";
}
