using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Coop;

/// <summary>Runs other screens and rules than the co-op's on its site.</summary>
internal static class ClubApp
{
    public static string Screens => File.ReadAllText(Checkout.At("tests/Browser.Tests/Coop/Club/main.js"));

    public static string Rules => File.ReadAllText(Checkout.At("tests/Browser.Tests/Coop/Club/rules.json"));

    public static void Deploy(this CoopApp app, string screens, string rules) => (app.Edits["/app/main.js"], app.Edits["/rules.json"]) = (screens, rules);

    /// <summary>A file of the template hhs-group. Its store gets the co-op's name, which <see cref="Neighbour"/> opens.</summary>
    public static string Template(string path) =>
        File.ReadAllText(Checkout.At($"samples/Templates/Group/wwwroot/{path}")).Replace("name: 'group'", "name: 'coop'", StringComparison.Ordinal);

    /// <summary>Gives each person a browser. The first founds the group, and the others join it.</summary>
    public static async Task<Neighbour[]> GatherAsync(this CoopApp app, ChromiumFixture chromium, params string[] names)
    {
        List<IBrowserContext> browsers = [];
        foreach (string _ in names) browsers.Add(await chromium.StartAsync());
        app.Start();
        var founder = await Neighbour.VisitAsync(browsers[0], app.Address);
        await founder.FoundAsync(names[0]);
        await founder.OpenAsync("Members");
        string link = await founder.InviteAsync();
        List<Neighbour> members = [founder];
        foreach (var (name, browser) in names.Zip(browsers).Skip(1))
        {
            members.Add(await Neighbour.VisitAsync(browser, link));
            await members[^1].JoinAsync(name);
            await founder.SeesAsync($"{name} member");
        }
        return [.. members];
    }

    /// <summary>Lets one member work offline and close her page. The others are online again afterwards.</summary>
    public static async Task WorkOfflineAsync(this CoopApp app, Neighbour member, Func<Task> work, params Neighbour[] others)
    {
        foreach (var one in others.Append(member)) await one.SeesAllSavedAsync();
        app.Disconnect();
        foreach (var one in others.Append(member)) await one.SeesAsync("Offline");
        await work();
        await member.Page.GoToAsync("about:blank");
        app.Connect();
        foreach (var other in others) await other.ReconnectAsync();
    }
}
