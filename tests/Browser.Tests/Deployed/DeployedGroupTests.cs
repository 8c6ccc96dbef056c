using System.Text.RegularExpressions;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using Hhs.Browser.Tests.Coop;
using static Hhs.Browser.Tests.Deployed.GroupServer;

namespace Hhs.Browser.Tests.Deployed;

/// <summary>Follows docs/peer-to-peer/deploy.md, with real nginx and the files of deploy/.</summary>
[Trait("Category", "Long")]
public sealed class DeployedGroupTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task A_deployed_group_is_sealed_by_its_relay_heals_after_a_restore_and_moves_after_a_loss_without_a_backup()
    {
        await using var server = await GroupServer.CreateAsync();
        string link = LinkIn(server, await server.RunAsync(Command("deploy")));
        Assert.Equal(link, LinkIn(server, await server.RunAsync(Command("link"))));
        await using var browser = await server.LaunchBrowserAsync();
        var ann = await Neighbour.VisitAsync(browser.DefaultContext, link);
        await ann.FoundAsync("Ann");
        string words = await ann.WriteDownPhraseAsync();
        await ann.WhenAppIsKeptAsync();
        AssertFirstVisitIsSmall(server);
        await AssertLaterVisitIsCheapAsync(server, ann);
        await AssertCompressedAsync(server);

        var bob = await Neighbour.VisitAsync(await browser.CreateBrowserContextAsync(), server.Address);
        await AssertStrangerCannotFoundAsync(server, bob);
        await RestoreOldBackupAsync(server, ann, bob);
        string newLink = await MoveToEmptyServerAsync(server, ann, words, bob);

        Assert.NotEqual(link, newLink);
        string logs = await server.RunAsync("cat ~/*.log ~/sent");
        Assert.All([link, newLink], each => Assert.DoesNotContain(each.Split("#found=")[1], logs, StringComparison.Ordinal));
        await AssertGroupIsDroppedAsync(server);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_static_site_sends_the_runtime_of_the_npm_package_compressed()
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);   // then there may be no npm
        await using var server = await GroupServer.CreateAsync();
        await server.RunAsync("""
            node "$CLONE/src/Tab/npm/pack.mjs" ../runtime 0.0.1 .
            tar -xzf hhs-actors-0.0.1.tgz
            apt-get install nginx
            certbot certonly --webroot-path "$DISK/var/www/app" --cert-name app.example
            cp -r package/runtime/. package/*.js "$DISK/var/www/app"
            echo '<!DOCTYPE html>' >"$DISK/var/www/app/index.html"
            cp sites/nginx-static.conf "$DISK/etc/nginx/conf.d"
            systemctl reload-or-restart nginx
            """);
        await Eventually.Holds(() => File.Exists(server.At("pid")), "nginx listens");   // it binds before it writes the file
        await using var browser = await server.LaunchBrowserAsync();
        var page = await ChromiumFixture.NewPageAsync(browser.DefaultContext);
        await page.GoToAsync(server.Address);

        await page.EvaluateFunctionAsync("""
            async () => {
              const { open, keepOffline } = await import('/hhs.js');
              const hhs = await open({ store: 'static', runtime: '/' });
              await (await hhs.map('todos')).add({ text: 'bread' });
              await keepOffline();
            }
            """);

        await AssertCompressedAsync(server);
        await server.AssertRevalidatedAsync("hhs.js");
    }

    private static string LinkIn(GroupServer server, string output) =>
        server.Address + Assert.Single(Regex.Matches(output, @"^https://127\.0\.0\.1(/#found=\S{20,})$", RegexOptions.Multiline)).Groups[1].Value;

    private static async Task<string[]> GroupsAsync(GroupServer server) =>
        [.. Regex.Matches(await server.RunAsync(Command("groups")), @"^\S{43}=", RegexOptions.Multiline).Select(id => id.Value)];

    // The browser's own checks of the service worker and the icon come at any time. So each address counts once, and may get one full answer.
    private static async Task AssertLaterVisitIsCheapAsync(GroupServer server, Neighbour member)
    {
        var before = server.Answers;
        await member.GoToAsync(server.Address);
        await PostAsync(member, "Before the backup");

        var answers = server.Answers[before.Length..];
        TestContext.Current.TestOutputHelper?.WriteLine($"later visit: {string.Join(", ", answers)}");
        Assert.InRange(answers.DistinctBy(answer => answer.Path).Count(), 0, 5);
        Assert.DoesNotContain(answers, answer => answer.Status != "304" && before.Any(earlier => earlier.Path == answer.Path));
    }

    private static void AssertFirstVisitIsSmall(GroupServer server)
    {
        long sent = server.Answers.Sum(answer => answer.Bytes);
        TestContext.Current.TestOutputHelper?.WriteLine($"first visit: {sent} bytes");
        Assert.InRange(sent, 2_000_000, 3_400_000);
    }

    // The page offers her no form, and the relay refuses a group that she founds without the page.
    private static async Task AssertStrangerCannotFoundAsync(GroupServer server, Neighbour stranger)
    {
        await stranger.SeesAsync("To start a new group, ask");
        await stranger.NoLongerSeesAsync("Found a group");
        await server.RunAsync($"hhs create group own --rules wwwroot/rules.json --sealer {await server.RelayAsync()} --data ~/eve");
        Assert.Contains("only its operator's groups", await server.RunAsync("hhs sync own --data ~/eve", exitCode: 3), StringComparison.Ordinal);
        Assert.Single(await GroupsAsync(server));
    }

    // Ann's invitation is open, so the relay waits until its operator resumes.
    private static async Task RestoreOldBackupAsync(GroupServer server, Neighbour ann, Neighbour bob)
    {
        await ann.OpenAsync("Members");
        string invitation = await ann.InviteAsync();
        await server.RunAsync(Command("backup"));
        await ann.ReconnectAsync();
        await PostAsync(ann, "After the backup");
        await ann.Page.GoToAsync("about:blank");

        await server.LoseDiskAsync();
        Assert.Contains("Use 'restore'", await server.RunAsync(Command("deploy"), exitCode: 1), StringComparison.Ordinal);
        await server.RunAsync(server.RestoreCommand);
        Assert.Contains("the device", await server.RunAsync(Command("status")), StringComparison.Ordinal);
        await ann.GoToAsync(server.Address);
        await Eventually.Holds(async () => !(await server.RunAsync(Command("status"))).Contains("the device", StringComparison.Ordinal), "Ann was there");
        Assert.Contains("a guest of the invitation", await server.RunAsync(Command("status")), StringComparison.Ordinal);
        await ann.Page.GoToAsync("about:blank");

        await server.RunAsync(Command("resume"));
        await bob.GoToAsync(invitation);
        await bob.JoinAsync("Bob");
        await bob.SeesFinalAsync("Before the backup");
        await bob.SeesFinalAsync("After the backup");
        await PostAsync(bob, "After the restore");
        await ann.GoToAsync(server.Address);
        await ann.SeesFinalAsync("After the restore");
    }

    private static async Task<string> MoveToEmptyServerAsync(GroupServer server, Neighbour ann, string words, Neighbour bob)
    {
        await Task.WhenAll(ann.Page.GoToAsync("about:blank"), bob.Page.GoToAsync("about:blank"));
        await server.LoseDiskAsync();
        string link = LinkIn(server, await server.RunAsync($"rm -r ~/hhs-backups; {Command("deploy")}"));

        await ann.GoToAsync(link);
        await ann.SubmitAsync("Move the group", new { words });
        await PostAsync(ann, "After the move");
        await bob.GoToAsync(server.Address);
        await bob.SeesFinalAsync("After the move");
        await PostAsync(bob, "On the new server");
        await ann.SeesFinalAsync("On the new server");
        return link;
    }

    private static async Task AssertGroupIsDroppedAsync(GroupServer server)
    {
        string drop = Command("drop").Replace("GROUP", Assert.Single(await GroupsAsync(server)), StringComparison.Ordinal);
        await server.RunAsync(drop);
        Assert.Empty(await GroupsAsync(server));
        Assert.Contains("No group was dropped", await server.RunAsync(drop, exitCode: 1), StringComparison.Ordinal);
    }

    private static async Task PostAsync(Neighbour member, string text)
    {
        await member.OpenAsync("Forum");
        await member.SubmitAsync("Post", new { text });
        await member.SeesFinalAsync(text);
    }

    private static async Task AssertCompressedAsync(GroupServer server)
    {
        string file = Directory.GetFiles(server.At("runtime/_framework"), "Hhs.Tab.*.wasm")[0];
        foreach (var (accepted, expected) in new[] { ("gzip, br", "br"), ("gzip, br;q=0", "gzip"), ("identity", null) })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"_framework/{Path.GetFileName(file)}");
            request.Headers.Add("Accept-Encoding", accepted);
            using var answer = await server.Http.SendAsync(request, Cancel);
            Assert.Equal(expected, answer.Content.Headers.ContentEncoding.SingleOrDefault());
            Assert.Equal("application/wasm", answer.Content.Headers.ContentType?.MediaType);
            Assert.Contains("Accept-Encoding", answer.Headers.Vary);
            Assert.Equal(TimeSpan.FromDays(365), answer.Headers.CacheControl?.MaxAge);
        }
        foreach (string unversioned in new[] { "/", "hhs.js", "_framework/dotnet.js" })
        {
            using var answer = await server.Http.GetAsync(unversioned, Cancel);
            Assert.True(answer.Headers.CacheControl?.NoCache, unversioned);
        }
    }
}
