using System.Diagnostics;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>An app from the first template, which has its own screens, with today's runtime, relay and <c>hhs sealer</c>.</summary>
[Trait("Category", "Long")]
[Trait("Category", "Compatibility")]
public sealed class ReleasedTemplateTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-sealer-");
    private Process? _machine;

    [Fact(Timeout = Hang.Test)]
    public async Task An_owner_confirms_the_machine_that_shows_the_same_code_takes_over_when_it_has_died_and_invites_a_guest()
    {
        ReleasedCoop.SkipWithoutRelease();
        var browser = await chromium.StartAsync();
        await using var app = new CoopApp();
        await using var released = new ReleasedCoop();
        await released.StartAsync(app, Site.Folder!);
        var ann = await Neighbour.VisitAsync(browser, app.Address);
        await ann.SubmitAsync("Found a group", new { name = "Ann" });
        await ann.OpenAsync("Members");
        await ann.ClickAsync("Set up an always-on sealer");
        await ann.SeesAsync("Run this on the machine");
        string command = await ann.Page.EvaluateExpressionAsync<string>("part('Run this on the machine').querySelector('input').value");
        Assert.Matches("^hhs sealer '[^']+' --install$", command);

        _machine = StartSealer(link: command.Split('\'')[1]);
        string code = (await ReadLineAsync("waiting")).Split("the code ")[1];
        await ann.SeesAsync("Always-on sealer", within: code);
        await ann.SeesButtonsAsync(within: code, "Confirm the sealer", "This is a person", "Remove");
        await ann.NoLongerSeesAsync("Run this on the machine");
        await ann.NoLongerSeesAsync("Make manager");
        await ann.ClickAsync("Confirm the sealer", within: code);
        await ReadLineAsync("sealing");
        await ann.SeesAsync("The always-on sealer makes changes final");
        await ann.OpenAsync("Time");
        await ann.SeesButtonsAsync("Time bank", "Open account");
        await ann.OpenAsync("Forum");
        await ann.SubmitAsync("Post", new { text = "Sealed at home" });
        await ann.SeesFinalAsync("Sealed at home");

        _machine.Kill();
        await ann.OpenAsync("Settings");
        await ann.ClickAsync("Make changes final on this device");
        await ann.ClickAsync("Take over");
        await ann.SeesAsync("This device makes changes final");
        await ann.OpenAsync("Members");
        await ann.ClickAsync("Remove", within: code);
        await ann.NoLongerSeesAsync(code);

        var bob = await Neighbour.VisitAsync(await chromium.StartAsync(), await ann.InviteAsync());
        await bob.ClickAsync("I am new here");
        await bob.JoinAsync("Bob");
        await bob.SeesFinalAsync("Sealed at home");
        await bob.SubmitAsync("Post", new { text = "Sealed by Ann" });
        await bob.SeesFinalAsync("Sealed by Ann");
        await ann.OpenAsync("Forum");
        await ann.SeesFinalAsync("Sealed at home");
    }

    public void Dispose()
    {
        _machine?.Kill();
        _machine?.WaitForExit();
        _machine?.Dispose();
        _folder.Delete(recursive: true);
    }

    private Process StartSealer(string link)
    {
        var built = new DirectoryInfo(AppContext.BaseDirectory);
        string program = Checkout.At($"src/Node/bin/{built.Parent!.Name}/{built.Name}/hhs");
        string[] arguments = ["sealer", link, "--data", _folder.FullName, "--timeout", $"{Hang.Wait.TotalSeconds}"];
        return Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
    }

    private async Task<string> ReadLineAsync(string state)
    {
        while (await _machine!.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken) is { } line)
        {
            if (line.StartsWith(state, StringComparison.Ordinal)) return line;
        }
        throw new InvalidOperationException($"the sealer has ended before '{state}'");
    }
}
