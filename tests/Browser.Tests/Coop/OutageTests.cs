using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The browser, the network or the storage fails while a member of the co-op writes.</summary>
[Trait("Category", "Long")]
public sealed class OutageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    private const string Editor = "Write to your neighbours";
    private const string Posts = "[...document.querySelectorAll('.message .text')].map(textOf).join()";

    [Fact(Timeout = Hang.Test)]
    public async Task A_killed_browser_starts_offline_with_her_draft_her_photo_and_her_unsent_post_and_the_post_arrives_once()
    {
        using var profile = new ProfileFolder();
        await using var app = new CoopApp();
        var bob = (await app.GatherAsync(chromium, "Bob")).Single();
        string link = await bob.Page.EvaluateExpressionAsync<string>("fieldOf('Invitation link').value");
        await UntilKilledAsync(profile, link, async ann =>
        {
            await ann.JoinAsync("Ann");
            await ann.SeesAllSavedAsync();
            await ann.WhenAppIsKeptAsync();
            await ann.Page.EvaluateExpressionAsync("import('/group-app/draft-database.js').then(database => { window.drafts = database; })");
            app.Disconnect();
            await ann.SubmitAsync("Post", new { text = "Who has a ladder?" });
            await ann.SeesWaitingAsync("Who has a ladder?");
            await ann.TextInAsync(Editor);
            await ann.TypeAsync(Editor, "Our garden");
            await (await ann.Page.QuerySelectorAsync("[type=file]")).UploadFileAsync(Checkout.At("tests/Browser.Tests/Coop/Club/position.png"));
            await ann.UntilAsync(IsDraftStored);
        });

        await UntilKilledAsync(profile, app.Address, async ann =>
        {
            await ann.SeesAsync("1 not sent");
            await ann.SeesWaitingAsync("Who has a ladder?");
            await ann.UntilAsync("() => fieldOf('Photo').files[0]?.name === 'position.png'");
            Assert.Equal("Our garden", await ann.TextInAsync(Editor));
            app.Connect();
            await ann.ReconnectAsync();
            await ann.ClickAsync("Post");

            await bob.ReconnectAsync();
            await bob.OpenAsync("Forum");
            await bob.SeesPhotoAsync();
            Assert.Equal("Our garden,Who has a ladder?", await bob.Page.EvaluateExpressionAsync<string>(Posts));
        });
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_photo_whose_upload_is_cut_twice_is_marked_as_unsent_and_then_reaches_another_member_whole()
    {
        const int BytesBeforeCut = 500_000;
        await using var app = new CoopApp();
        var members = await app.GatherAsync(chromium, "Bob", "Ann");
        var (bob, ann) = (members[0], members[1]);
        await ann.TypeAsync(Editor, "Our garden");
        await ann.ChoosePhotoAsync(side: 600);
        var cut = app.ConnectForAsync(BytesBeforeCut);
        await ann.ClickAsync("Post");
        await SeesCutAsync(cut);
        await SeesCutAsync(app.ConnectForAsync(BytesBeforeCut));
        Assert.True(await ann.RunAsync<long>($"{ReadPhoto} return photo.size + photo.preview.size;") > 2 * BytesBeforeCut);

        await ann.Page.GoToAsync("about:blank");
        app.Connect();
        await ann.Page.GoToAsync(app.Address);
        await ann.SeesAllSavedAsync();
        await ann.SeesPhotoAsync();
        await ann.NoLongerSeesAsync("not sent yet");
        await bob.ReconnectAsync();
        await bob.OpenAsync("Forum");
        await bob.SeesPhotoAsync();
        Assert.Equal(await ann.RunAsync<string>(HashOfPhoto), await bob.RunAsync<string>(HashOfPhoto));
        Assert.Equal("Our garden", await bob.Page.EvaluateExpressionAsync<string>(Posts));

        async Task SeesCutAsync(Task upload)
        {
            await ann.Page.EvaluateExpressionAsync("dispatchEvent(new Event('online'))");
            await upload;
            await ann.SeesAsync("Offline");
            await ann.SeesAsync("not sent yet", within: "Our garden");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task With_a_full_storage_she_learns_the_cause_keeps_her_words_and_her_photo_and_posts_once_there_is_room()
    {
        var browser = await chromium.StartAsync();
        await using var app = new CoopApp();
        app.Start();
        var ann = await Neighbour.VisitAsync(browser, $"{app.Address}/rules.json");
        await SetQuotaAsync(ann.Page, app, QuotaBytes);
        await ann.Page.EvaluateExpressionAsync(FillLocalStorage);
        await ann.Page.GoToAsync(app.Address);
        await ann.FoundAsync("Ann");
        await ann.SubmitAsync("Post", new { text = "Welcome" });
        await ann.SeesFinalAsync("Welcome");
        await SetQuotaAsync(ann.Page, app, 1);
        Assert.Equal("QuotaExceededError", await ann.Page.EvaluateFunctionAsync<string>(ExceedQuota, QuotaBytes));
        await ann.Page.ReloadAsync();   // an open file has reserved some room
        await ann.SeesAsync("Save your recovery phrase");

        await ann.TypeAsync(Editor, "Our garden");
        await ann.SeesAsync("This browser has no room to keep your text for later.");
        await ann.ClickAsync("Post");
        await ann.SeesAsync("Free some space");
        Assert.Equal("Our garden", await ann.TextInAsync(Editor));
        await ann.ChoosePhotoAsync();
        await ann.SeesAsync("This browser has no room to keep the file that you chose for later.");
        await ann.OpenAsync("Polls");
        await ann.OpenAsync("Forum");
        await ann.UntilAsync("() => fieldOf('Photo').files.length === 1");
        await ann.ClickAsync("Post");
        await ann.SeesAsync("This device could not save the change. Free some space");

        await SetQuotaAsync(ann.Page, app, QuotaBytes);
        await ann.ClickAsync("Post");
        await ann.SeesPhotoAsync();
        await ann.SeesFinalAsync("Our garden");
        await ann.NoLongerSeesAsync("Free some space");
        Assert.Equal("Our garden,Welcome", await ann.Page.EvaluateExpressionAsync<string>(Posts));
    }

    private async Task UntilKilledAsync(ProfileFolder profile, string address, Func<Neighbour, Task> work)
    {
        await using var browser = await chromium.StartAsync(profile.Path);
        await work(await Neighbour.VisitAsync(browser.DefaultContext, address));
        browser.Process.Kill(entireProcessTree: true);
        await browser.Process.WaitForExitAsync();
    }

    private static async Task SetQuotaAsync(IPage page, CoopApp app, int quotaSize) =>
        await page.Client.SendAsync("Storage.overrideQuotaForOrigin", new { origin = app.Address, quotaSize });

    private const int QuotaBytes = 32 << 20;

    private const string ReadPhoto = "const [{ photo }] = (await space.map('Posts').all()).values();";

    private const string HashOfPhoto = ReadPhoto + """
        return new Uint8Array(await crypto.subtle.digest('SHA-256', await (await hhs.blob(photo)).arrayBuffer())).join();
        """;

    // The page stores a draft within milliseconds, and shows no sign of that.
    private const string IsDraftStored = """
        async () => {
          const [id, draft] = Object.entries((await drafts.getRecord('texts'))?.texts ?? {}).find(([, text]) => text.includes('Our garden')) ?? [];
          return draft?.includes('position.png') && Boolean(await drafts.getRecord(id));
        }
        """;

    // It has a quota of its own.
    private const string FillLocalStorage = """
        for (let size = 1 << 23; size >= 1; size /= 2) {
          try { localStorage.filler = (localStorage.filler ?? '') + 'x'.repeat(size); } catch {}
        }
        """;

    // IndexedDB remembers how much room it had, and asks again only when a write exceeds that.
    private const string ExceedQuota = """
        async size => (await import('/group-app/draft-database.js')).putRecord('filler', new Blob([new Uint8Array(size)])).catch(failure => failure.name)
        """;
}
