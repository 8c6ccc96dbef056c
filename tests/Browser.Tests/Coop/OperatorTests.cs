using System.Net;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The operator's link of a group's app, and the routes behind it.</summary>
[Trait("Category", "Long")]
public sealed class OperatorTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-operator").FullName;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string SecretFile => Path.Join(_folder, "operator-secret");

    private string Secret => File.ReadAllText(SecretFile).Trim();

    [Fact(Timeout = Hang.Test)]
    public async Task Only_the_link_founds_a_group_a_guest_needs_none_and_it_brings_a_dropped_group_back()
    {
        await using var app = Start(("Hhs:transport:trusted-proxies:0", "127.0.0.1"));
        var bob = await Neighbour.VisitAsync(await chromium.StartAsync(), app.Address);
        await bob.SeesAsync("ask the person who runs this site");
        await bob.Page.EvaluateExpressionAsync("location.hash = '#found=outdated'");
        await bob.SeesAsync("This setup link does not work");
        await bob.NoLongerSeesAsync("Found a group");

        var ann = await Neighbour.VisitAsync(await chromium.StartAsync(), $"{app.Address}/#found={Secret}");
        await ann.SeesAsync("Found a group");
        Assert.Equal("", await ann.Page.EvaluateExpressionAsync<string>("location.hash"));
        await ann.Page.ReloadAsync();
        await ann.FoundAsync("Ann");
        await ann.OpenAsync("Members");
        string invitation = await ann.InviteAsync();
        await bob.GoToAsync(invitation);
        await bob.JoinAsync("Bob");
        await ann.SeesAsync("Bob");
        string kept = await ann.Page.EvaluateExpressionAsync<string>("JSON.stringify([sessionStorage, localStorage, document.body.innerHTML])");
        Assert.DoesNotContain(Secret, kept, StringComparison.Ordinal);
        var relay = app.Services.GetRequiredService<HhsNode>();
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync(Cancel)).Count(one => one.Bytes > 0) == 3, "the group and both homes are stored");

        string listed = (await PostAsync(app, "list", Secret)).Text;
        Assert.Matches(@"^\S{44}  group, members: 2, size: \d+ KiB, last use: [\d-]{10}\n$", listed);
        Assert.Equal(HttpStatusCode.NoContent, (await PostAsync(app, "drop", Secret, listed[..44])).Status);
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync(Cancel)).Count == 0, "the relay is empty");
        await bob.RunAsync<object>("await space.transact({ do: [['People', 'put', me, { name: 'Robert' }]] });");
        await bob.SeesAsync("The server does not carry this group");
        await bob.SpeaksPlainlyAsync();

        await bob.GoToAsync($"{app.Address}/#found={Secret}");
        await bob.SeesAsync("The server is checking for lost changes");   // The relay has lost its seals, and a link is open.
        await bob.SeesAsync("The person who runs the site can end the wait.");
        var cy = await Neighbour.VisitAsync(await chromium.StartAsync(), invitation);
        await cy.JoinAsync("Cy");
        await cy.SeesAsync("You come in when that is done");
        await relay.Peers.ResumeSealingAsync(Cancel);
        await cy.SeesAllSavedAsync();
        await bob.SeesAllSavedAsync();
        await ann.SeesAsync("Robert");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(null, null, null, true)]
    [InlineData("Hhs:announce:0", "wss://club.example/relay", null, false)]
    [InlineData("Hhs:announce:0", "wss://127.0.0.1/relay", null, false)]
    [InlineData("Hhs:transport:trusted-proxies:0", "127.0.0.1", null, false)]
    [InlineData(null, null, "X-Forwarded-For", false), InlineData(null, null, "Forwarded", false), InlineData(null, null, "Host", false)]
    public async Task Founding_needs_no_link_only_on_loopback_without_a_proxy(string? setting, string? value, string? header, bool isAllowed)
    {
        await using var app = setting is null ? Start() : Start((setting, value!));

        Assert.Equal(isAllowed ? HttpStatusCode.NoContent : HttpStatusCode.Forbidden, (await PostAsync(app, "admit", "", header: header)).Status);
        Assert.Equal(HttpStatusCode.NoContent, (await PostAsync(app, "admit", Secret, header: header)).Status);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_secret_survives_a_restart_replaces_a_short_file_and_guards_all_routes()
    {
        await File.WriteAllTextAsync(SecretFile, "\n", Cancel);
        await Start().DisposeAsync();
        string secret = Secret;
        await using var app = Start();

        Assert.Equal(32, secret.Length);
        Assert.Equal((HttpStatusCode.OK, ""), await PostAsync(app, "list", secret));
        Assert.Equal(HttpStatusCode.NotFound, (await PostAsync(app, "drop", secret, "no id")).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await PostAsync(app, "admit", secret, new('x', 1000))).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await PostAsync(app, "list", "")).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await PostAsync(app, "drop", secret[..^1])).Status);
        // A page of another site can send a request, but not this header.
        Assert.Equal(HttpStatusCode.Forbidden, (await PostAsync(app, "admit", secret: null)).Status);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private CoopApp Start(params (string Key, string Value)[] settings)
    {
        var app = new CoopApp { Settings = [("Hhs:data-directory", _folder), .. settings] };
        app.Start();
        return app;
    }

    private static async Task<(HttpStatusCode Status, string Text)> PostAsync(
        CoopApp app, string route, string? secret, string body = "", string? header = null)
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{app.Address}/operator/{route}") { Content = new StringContent(body) };
        if (secret is not null) request.Headers.TryAddWithoutValidation("Authorization", $"Bearer {secret}");
        if (header is not null) request.Headers.TryAddWithoutValidation(header, "club.example");
        using var response = await client.SendAsync(request, Cancel);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(Cancel));
    }
}
