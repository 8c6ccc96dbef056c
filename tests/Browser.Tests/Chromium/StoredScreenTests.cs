using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using PuppeteerSharp;
using static Hhs.Browser.Tests.Chromium.CheckedSite;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A member's page stores screens of a group, whose owner is a node.</summary>
[Trait("Category", "Long")]
public sealed class StoredScreenTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IDisposable
{
    private const string Secret = "Eve lives at 12 Elm Street";
    private const string Rules = """{ "amend": {}, "maps": { "Posts": { "fields": { "text": "string", "at": "int" }, "add": {}, "remove": {} } } }""";

    // `store` returns when the screen is on the disk. `storeLate` draws now, and returns a function that lets the screen arrive.
    private const string Helpers = """
        const stored = key => hhs.storedScreen('club', key);
        const store = (key, value) => until(async () => await club.storeScreen(key, () => value) ?? await stored(key) === value);
        const storeLate = key => new Promise(begun => {
          const saved = club.storeScreen(key, () => new Promise(drawn => begun(value => { drawn(value); return saved; })));
        });
        """;

    // The worker stops for good, as if it were killed, just before it empties the file of the screens.
    private const string StopsBeforeErasing = """
        const stops = new BroadcastChannel('stop'), { createSyncAccessHandle } = FileSystemFileHandle.prototype;
        let isArmed = false;
        stops.onmessage = () => stops.postMessage(isArmed = true);
        FileSystemFileHandle.prototype.createSyncAccessHandle = async function () {
          const file = await createSyncAccessHandle.call(this), { truncate } = file;
          if (this.name.includes('.results@')) file.truncate = size => {
            if (isArmed) for (stops.postMessage('stopped'); ;);
            truncate.call(file, size);
          };
          return file;
        };

        """;

    private readonly ProfileFolder _profile = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task The_sample_shows_stored_posts_first_and_an_erasure_a_removal_a_drop_and_a_sign_out_leave_no_byte_of_a_screen()
    {
        await using var browser = await chromium.StartAsync(_profile.Path);
        await using var owner = await StartOwnerAsync(chromium.Origin);
        var group = await new DeviceGroups(owner.Device).FoundOrOpenAsync("club", Rules, cancel: Cancel);
        var page = await chromium.OpenAsync(browser.DefaultContext);
        await JoinAsync(page, await group.InviteAsync(MemberRight.Write, cancel: Cancel));
        await RunSampleAsync(page);
        await EraseWithoutOpenGroupAsync(page, () => GroupErasure.ForgetAsync(group, Cancel));

        await InPageAsync(page, """
            window.club = await device.group('club');
            await club.whenFinal((await club.transact({ do: [['Posts', 'put', '2', { text: 'A new chapter', at: 2 }]] })).entry);
            """);
        await GoesAsync(page, "an erasure", () => GroupErasure.ForgetAsync(group, Cancel));
        await InPageAsync(page, """
            await store('large', 'x'.repeat(200_000));
            await club.storeScreen('large', () => 'x'.repeat(300_000));
            await until(async () => await stored('large') === undefined);
            """);
        string member = await page.EvaluateExpressionAsync<string>("club.me");
        await GoesAsync(page, "a removal", () => new GroupHandle(group).RemoveAsync(member, null, Cancel));
        await InPageAsync(page, "await club.storeScreen('posts', generation => same(generation, null));");

        await InPageAsync(page, $"window.club = await device.group('own', {{ rules: {Rules} }});");
        await GoesAsync(page, "a drop", () => InPageAsync(page, "await club.map('Posts').place.space.drop();"));   // A page's group has no such call.
        await InPageAsync(page, $"window.club = await device.group('last', {{ rules: {Rules} }});");
        await GoesAsync(page, "a sign-out", () => InPageAsync(page, "await device.signOut({ lose: true });"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_that_is_killed_before_it_has_deleted_its_screen_has_not_stored_its_removal_either()
    {
        await using var site = await Site.StartAsync(StopsBeforeErasing);
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await page.GoToAsync($"{site.Origin}/blank.html");
        await using (var owner = await StartOwnerAsync(site.Origin))
        {
            var group = await new DeviceGroups(owner.Device).FoundOrOpenAsync("club", Rules, cancel: Cancel);
            await JoinAsync(page, await group.InviteAsync(MemberRight.Write, cancel: Cancel));
            await InPageAsync(page, """
                await store('posts', 'shown');
                window.stops = Object.assign(new BroadcastChannel('stop'), { onmessage: ({ data }) => { window.state = data; } });
                stops.postMessage('');
                await until(() => window.state);
                """);
            await new GroupHandle(group).RemoveAsync(await page.EvaluateExpressionAsync<string>("club.me"), null, Cancel);
            await InPageAsync(page, "await until(() => state === 'stopped');");
        }

        await page.ReloadAsync();

        await InPageAsync(page, """
            same(await stored('posts'), 'shown');
            const club = await (await hhs.open({ store: 'club' })).group('club');
            same((await club.status()).access, 'write');
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_that_delays_its_sync_reads_and_writes_meanwhile_and_syncs_even_if_its_promise_fails_or_never_settles()
    {
        await using var owner = await StartOwnerAsync(chromium.Origin);
        var group = await new DeviceGroups(owner.Device).FoundOrOpenAsync("club", Rules, cancel: Cancel);
        var page = await chromium.OpenAsync(await chromium.StartAsync());
        await JoinAsync(page, await group.InviteAsync(MemberRight.Write, cancel: Cancel));
        await InPageAsync(page, """
            await device.namePerson((await club.members()).find(member => member.right === 'own').person, 'Ann');
            for (const [key, end] of [['resolved', 'resolve'], ['rejected', 'reject'], ['pending', null]]) {
              await device.close();
              const delay = Promise.withResolvers();
              window.device = await hhs.open({ store: 'club', syncAfter: delay.promise });
              window.club = await device.group('club');
              const { entry } = await club.transact({ do: [['Posts', 'put', key, { text: key, at: 1 }]] });
              same((await club.members({ names: false })).map(member => member.name), [null, null]);
              if (end) delay[end]();
              await club.whenFinal(entry);
            }
            same((await club.members()).some(member => member.name === 'Ann'), true);
            """);
    }

    public void Dispose() => _profile.Dispose();

    private static Task<HhsNode> StartOwnerAsync(string origin) =>
        HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [origin] } });

    private static Task InPageAsync(IPage page, string script) => RunAsync(page, $"{{ {Helpers} {{ {script} }} }}");

    private static Task JoinAsync(IPage page, string invitation) => InPageAsync(page, $$"""
        window.device = await hhs.open({ store: 'club' });
        window.club = await device.group('club', { invitation: '{{invitation}}' });
        """);

    private static async Task RunSampleAsync(IPage page)
    {
        string sample = Checkout.Samples("docs/platforms/browser.md", "jsx").Single(one => one.Contains("storedScreen", StringComparison.Ordinal));
        string run = $$"""
            const { open, storedScreen } = hhs, shown = [];
            const show = (posts, { isStale }) => shown.push(posts.map(post => post.text) + (isStale ? '?' : ''));
            (async () => { {{sample[sample.IndexOf("show(", StringComparison.Ordinal)..]}} })();
            """;
        await InPageAsync(page, $$"""
            await club.map('Posts').put('1', { text: '{{Secret}}', at: 1 });
            {{run}}
            await until(async () => (await stored('posts'))?.length === 1);
            """);
        await page.ReloadAsync();
        await InPageAsync(page, $$"""
            {{run}}
            await until(() => shown.length > 1);
            same(shown.slice(0, 2), ['{{Secret}}?', '{{Secret}}']);
            """);
    }

    private async Task EraseWithoutOpenGroupAsync(IPage page, Func<Task> erase)
    {
        await page.ReloadAsync();
        await InPageAsync(page, """
            const club = await (await hhs.open({ store: 'club' })).group('club');
            await club.whenFinal((await club.transact({ do: [['Posts', 'delete', '1']] })).entry);
            """);
        await page.ReloadAsync();
        await InPageAsync(page, "window.device = await hhs.open({ store: 'club' });");
        Assert.True(_profile.Contains(Secret));
        await erase();
        await Eventually.Holds(() => !_profile.Contains(Secret), "the page has erased the screen of a group that it has not opened");
    }

    // One screen is on the disk before the event, and another arrives after it.
    private async Task GoesAsync(IPage page, string cause, Func<Task> happen)
    {
        string text = $"The screen before {cause}";
        await InPageAsync(page, $"await store('posts', '{text}'); window.arrive = await storeLate('late');");
        Assert.True(_profile.Contains(text));
        await happen();
        await Eventually.Holds(() => !_profile.Contains(text), $"the screen is gone after {cause}");

        // The worker writes all screens together, so the late one would be on the disk no later than that of another group.
        await InPageAsync(page, $$"""
            await arrive('{{text}}');
            const second = await hhs.open({ store: 'club' }), other = await second.group('other', { rules: {{Rules}} });
            await other.storeScreen('other', () => '{{cause}}');
            await until(async () => await stored('other') === '{{cause}}');
            await second.close();
            """);
        Assert.False(_profile.Contains(text));
    }
}
