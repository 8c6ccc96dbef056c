using System.IO.Compression;
using System.Text.RegularExpressions;
using Hhs.Browser.Tests;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Packages.Tests;

/// <summary>An app that the released template hhs-group has made. Released/hhs-group.zip has its server and its page, as of commit 07391fb28.</summary>
[Collection(Packed.Collection)]
[Trait("Category", "Long")]
public sealed class ReleasedGroupTemplateTests(Packed packed, SharedChromium chromium)
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_released_app_works_with_todays_packages_and_keeps_its_members_and_posts_when_it_moves_as_the_manual_says()
    {
        Visitor.SkipWithoutBrowser();
        await packed.NewAsync("hhs-group", New);
        MakeReleasedProject();

        await using var released = Run(Old);
        await using var ann = await GroupMember.VisitAsync(chromium, await released.ReadBehindAsync("Now listening on: "));
        await ann.PressAsync("Found a group", new { name = "Ann" });
        await using var bob = await GroupMember.VisitAsync(chromium, await ann.InviteAsync());
        await bob.PressAsync("I am new here");
        await bob.PressAsync("Join the group", new { name = "Bob" });
        await bob.PressAsync("Post", new { text = "Before" });
        await ann.PressAsync("Forum");
        await ann.SeesAsync(".message .text", "Before");
        await bob.SeesAsync(".message .badge", "final");
        await Task.WhenAll(ann.WhenKeptAsync(), bob.WhenKeptAsync());
        await released.KillAsync();

        Move();
        await using var moved = Run(New);
        await moved.ReadBehindAsync("Now listening on: ");
        await Task.WhenAll(ann.ReloadUntilAsync("group-app.js"), bob.ReloadUntilAsync("group-app.js"));
        await ann.PressAsync("Upgrade");
        await Task.WhenAll(ann.WhenUpgradedAsync(), bob.WhenUpgradedAsync());
        await bob.PressAsync("Post", new { text = "After" });
        await ann.SeesAsync(".message .text", "After", "Before");
        await ann.SeesAsync(".message b", "Bob", "Bob");
    }

    // Both projects get the same ports, as on one server.
    private void MakeReleasedProject()
    {
        ZipFile.ExtractToDirectory(Checkout.At("tests/Packages.Tests/Released/hhs-group.zip"), At(Old));
        foreach (string file in (string[])["Directory.Build.props", "Properties/launchSettings.json"]) Copy($"{New}/{file}", $"{Old}/{file}");
        Copy($"{New}/{New}.csproj", $"{Old}/{Old}.csproj");
        string[] ports = [.. Regex.Matches(File.ReadAllText(At($"{New}/appsettings.json")), @"(?<=127\.0\.0\.1):\d+").Select(port => port.Value)];
        Replace($"{Old}/appsettings.json", ":5091", ports[0]);
        Replace($"{Old}/appsettings.json", ":5090", ports[1]);
    }

    private void Move()
    {
        var data = Directory.GetFiles(At($"{Old}/relay.hhs-data"), "*.*").Where(file => Path.GetExtension(file) != ".sock");
        foreach (string file in data.Select(file => $"relay.hhs-data/{Path.GetFileName(file)}").Concat(["wwwroot/rules.json", Screen]))
            Copy($"{Old}/{file}", $"{New}/{file}");
        Replace($"{New}/{Screen}", "group/index.js", "group-app.js");
        Replace($"{New}/{Screen}", "title: 'Our forum',", "");
    }

    private SampleApp Run(string project) => new(packed.Outside.Start(Outside.Dotnet, At(project), "run"));

    private void Copy(string from, string to)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(At(to))!);
        File.Copy(At(from), At(to), overwrite: true);
    }

    private void Replace(string file, string text, string replacement) =>
        File.WriteAllText(At(file), File.ReadAllText(At(file)).Replace(text, replacement, StringComparison.Ordinal));

    private string At(string path) => packed.Outside.At(path);

    private const string Old = "ReleasedClub", New = "MovedClub", Screen = "wwwroot/app/main.js";
}
