using System.Xml.Linq;
using Hhs.Browser.Tests.Chromium;
using static Hhs.Repository.Tests.Repository;

namespace Hhs.Packages.Tests;

/// <summary>The package Hhs.Templates. <see cref="DesktopSampleTests"/> and <see cref="GroupTemplateTests"/> run the other templates.</summary>
[Collection(Packed.Collection)]
public sealed class TemplateTests(Packed packed, SharedChromium chromium)
{
    [Theory, Trait("Category", "Long")]
    [InlineData("Team", "Hhs.Hosting")]
    [InlineData("Desktop", "Hhs.Peer")]
    public void Each_template_equals_its_sample_and_references_the_packages_of_the_same_version(string sample, string library)
    {
        var templates = packed.Packages["Hhs.Templates"];
        string from = $"samples/{sample}/", to = $"content/{sample}/", project = $"Hhs.Samples.{sample}.csproj";
        string[] files = [.. Within(from, Files).Where(file => file != "wwwroot/app.js")];   // running the sample makes that one
        Assert.Equal(files.Append(".template.config/template.json").Order(StringComparer.Ordinal), Within(to, templates.Files).Order(StringComparer.Ordinal));
        Assert.All(files.Except([project]), file => Assert.Equal(Read(from + file), templates.Read(to + file)));

        string text = templates.Read(to + project);
        Assert.DoesNotContain("../", text, StringComparison.Ordinal);
        var versions = VersionsIn(Read("Directory.Packages.props"), "PackageVersion");
        versions[library] = templates.Text("version");
        var used = VersionsIn(text, "PackageReference");
        Assert.Contains(library, used);
        Assert.All(used, package => Assert.Equal(versions[package.Key], package.Value));
    }

    // It installs React and esbuild with npm.
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [Trait("Category", "Release")]
    public async Task An_app_created_from_the_team_template_runs_and_its_web_page_syncs_between_two_users()
    {
        Visitor.SkipWithoutBrowser();
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        await packed.NewAsync("hhs-team", "Crew");
        await using var app = new SampleApp(packed.Outside.Start(Outside.Dotnet, packed.Outside.At("Crew"), "run", "--urls", "http://127.0.0.1:0"));
        string site = await app.ReadBehindAsync("Now listening on: ");
        await using var ann = await LogInAsync(site, "ann");
        await using var vic = await LogInAsync(site, "vic");
        await ann.ShowsAsync("access: write");
        await ann.Page.TypeAsync("[name=title]", "bread\n");
        await vic.ShowsAsync("bread");
    }

    // It installs React and esbuild with npm, too.
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [Trait("Category", "Release")]
    public async Task A_published_team_app_is_compiled_ahead_stores_in_its_data_folder_and_does_not_start_without_its_settings()
    {
        Assert.SkipWhen(Site.Folder is null, "the tab's files are not built: dotnet publish src/Tab -c Release -o artifacts/tab");
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        var outside = packed.Outside;
        await packed.NewAsync("hhs-team", "Squad");
        await outside.DotnetAsync("Squad", "publish", "-o", outside.At("squad-app"));
        Assert.True(ReadyToRun.IsIn(outside.At("squad-app/Hhs.Hosting.dll")));
        string runtimeConfig = await File.ReadAllTextAsync(outside.At("squad-app/Squad.runtimeconfig.json"), TestContext.Current.CancellationToken);
        Assert.Contains("TieredPGO\": false", runtimeConfig, StringComparison.Ordinal);
        Assert.Contains("CallCountingDelayMs\": 5000", runtimeConfig, StringComparison.Ordinal);

        string[] arguments = [outside.At("squad-app/Squad.dll"), "--urls", "http://127.0.0.1:0"];
        await using (var app = new SampleApp(outside.Start(Outside.Dotnet, outside.At("squad-app"), arguments)))
        {
            await app.ReadBehindAsync("Now listening on: ");
            Assert.True(File.Exists(outside.At("squad-app/team.hhs-data/identity.json")));
        }

        var failure = await Assert.ThrowsAsync<Xunit.Sdk.TrueException>(() => outside.DotnetAsync("feed", arguments));
        Assert.Contains("Section 'Hhs' not found", failure.Message, StringComparison.Ordinal);
    }

    private async Task<Visitor> LogInAsync(string site, string name)
    {
        var visitor = await Visitor.StartAsync(chromium);
        await visitor.Page.GoToAsync(site);
        await visitor.ShowsAsync($"{name}, ");
        await visitor.Page.EvaluateExpressionAsync($"[...document.querySelectorAll('button')].find(button => button.textContent.startsWith('{name}')).click()");
        await visitor.ShowsAsync($"{name}: online");
        return visitor;
    }

    private static IEnumerable<string> Within(string folder, IEnumerable<string> files) =>
        files.Where(file => file.StartsWith(folder, StringComparison.Ordinal)).Select(file => file[folder.Length..]);

    private static Dictionary<string, string> VersionsIn(string xml, string element) =>
        XElement.Parse(xml).Descendants(element).Where(one => one.Attribute("Update") is null)
            .ToDictionary(e => (string)e.Attribute("Include")!, e => (string)e.Attribute("Version")!);
}
