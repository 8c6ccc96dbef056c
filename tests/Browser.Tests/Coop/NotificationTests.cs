using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Engines;
using Hhs.Groups;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The whole path of a notification: Ann's node, the co-op's relay, the test's push service, and Bob's Firefox.</summary>
[Trait("Category", "Long")]
public sealed class NotificationTests : IAsyncLifetime
{
    private readonly Stack<IAsyncDisposable> _started = [];
    private FirefoxPushService _service = null!;
    private Firefox _bob = null!;
    private int _writes;

    public async ValueTask InitializeAsync()
    {
        _started.Push(_service = await FirefoxPushService.StartAsync());
        _started.Push(_bob = new Firefox { MorePreferences = _service.Preferences });
    }

    public async ValueTask DisposeAsync()
    {
        while (_started.TryPop(out var started)) await started.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_is_notified_while_her_app_is_closed_until_she_turns_that_off_or_signs_out()
    {
        await _bob.StartAsync();
        var (app, group) = await JoinAsync(offersPush: true);
        await SwitchAsync(to: true);
        string first = Assert.Single(_service.Subscriptions.Keys);

        // A tab in the background is still connected. A click brings it to the front.
        await _bob.ExecuteInBrowserAsync("gBrowser.selectedTab = gBrowser.addTrustedTab('about:blank');");
        await UntilAsync("() => document.hidden");
        string title = await RunAsync("() => document.title");
        await WriteAsync(group);
        await Eventually.Holds(async () => await RunAsync(Shown) == $"{title}: There is something new.", "Firefox shows the notification");
        await ClickNotificationAsync();
        await UntilAsync("() => !document.hidden");

        // With the app closed, a click opens it.
        await _bob.GoToAsync(new($"{app.Address}/blank.html"));
        await WriteAsync(group);
        await ClickNotificationAsync();
        await Eventually.Holds(async () => await _bob.ExecuteInBrowserAsync("return gBrowser.currentURI.spec;") == $"{app.Address}/", "the app opens");
        await _bob.ExecuteInBrowserAsync("gBrowser.removeCurrentTab(); gBrowser.selectTabAtIndex(0);");

        // The service ends the subscription, and the next visit replaces it without a click.
        _service.Subscriptions.Clear();
        await WriteAsync(group);
        await Eventually.Holds(() => _service.Refused > 0, "the relay has learned of the end");
        await _bob.GoToAsync(new(app.Address));
        await Eventually.Holds(() => _service.Subscriptions.Keys.Any(channel => channel != first), "Bob has subscribed again");
        await OpenSettingsAsync();
        await SeesAsync("This device tells you");
        await _bob.GoToAsync(new($"{app.Address}/blank.html"));
        int delivered = _service.Delivered;
        await WriteAsync(group);
        await Eventually.Holds(() => _service.Delivered > delivered, "the new subscription works");

        await _bob.GoToAsync(new(app.Address));
        await OpenSettingsAsync();
        await SwitchAsync(to: false);
        await HasNoSubscriptionAsync();

        await SwitchAsync(to: true);
        await RunAsync("() => { window.confirm = () => true; buttonOf('Sign out').click(); }");
        await Eventually.Holds(() => _service.Subscriptions.IsEmpty, "the sign-out has ended the subscription");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_page_says_why_a_server_or_a_browser_cannot_notify()
    {
        await _bob.StartAsync();
        await JoinAsync(offersPush: false);
        await SeesAsync("server sends no notifications");
        await UntilAsync("() => document.querySelector('[role=switch]').disabled");

        await PretendAsync("Object.defineProperty(Notification, 'permission', { value: 'denied' })");
        await SeesAsync("Notifications are blocked");
        await PretendAsync("delete window.PushManager");
        await SeesAsync("This browser cannot show notifications");
        await PretendAsync("navigator.standalone = false");
        await SeesAsync("Add to Home Screen");

        Task PretendAsync(string statement) => RunAsync($"() => {{ {statement}; window.dispatchEvent(new Event('focus')); }}");
    }

    // Ann founds a group on a new site. Bob joins it, and opens the settings.
    private async Task<(CoopApp App, IGroup<Maps> Group)> JoinAsync(bool offersPush)
    {
        (string, string)[] push = offersPush
            ? [("Hhs:relay:push:services:0", _service.Origin), ("Hhs:relay:push:delay", "10ms"), ("Hhs:relay:push:quiet-time", "100ms")]
            : [("Hhs:relay:push:enabled", "false")];
        var app = new CoopApp { Settings = [.. push, ("Hhs:relay:members-only", "false")] };
        _started.Push(app);
        app.Start();
        var ann = await HhsNode.StartAsync(new() { Peers = [app.Services.GetRequiredService<HhsNode>().Address()] });
        _started.Push(ann);
        var group = await ann.Groups.OpenAsync<Maps>("coop", await File.ReadAllTextAsync(Checkout.At("samples/Coop/wwwroot/rules.json")));

        await _bob.GoToAsync(new($"{app.Address}/#join={await group.InviteAsync(MemberRight.Write)}"));
        await UntilAsync("""
            () => {
              const button = buttonOf('Join the group');
              if (button) Object.assign(button.form.elements.name, { value: 'Bob' }).form.requestSubmit(button);
              return Boolean(button);
            }
            """);
        await OpenSettingsAsync();
        return (app, group);
    }

    private async Task WriteAsync(IGroup<Maps> group) =>
        Assert.True(await (await group.TransactAsync((maps, tx) => tx.Put(maps.People, group.Me, new($"Ann {++_writes}")))).WhenFinalAsync());

    private Task OpenSettingsAsync() => UntilAsync("""
        () => {
          const link = [...document.querySelectorAll('nav a')].find(link => link.innerText === 'Settings');
          if (link && link.hash !== location.hash) link.click();
          return document.querySelector('[role=switch]') !== null;
        }
        """);

    private async Task SwitchAsync(bool to)
    {
        await SeesAsync(to ? "Get a notification on this device" : "This device tells you");
        await RunAsync("() => document.querySelector('[role=switch]').click()");
        await SeesAsync(to ? "This device tells you" : "Get a notification on this device");
        Assert.Equal(to ? "true" : "false", await RunAsync("() => document.querySelector('[role=switch]').ariaChecked"));
    }

    private Task ClickNotificationAsync() => Eventually.Holds(async () => await _bob.ExecuteInBrowserAsync("""
        const alert = [...Services.wm.getEnumerator('alert:alert')].find(each => each.gAlertListener && !each.isClicked);
        if (alert) Object.assign(alert, { isClicked: true }).onAlertClick();
        return String(Boolean(alert));
        """) == "true", "a notification is there to click");

    private async Task HasNoSubscriptionAsync()
    {
        await Eventually.Holds(() => _service.Subscriptions.IsEmpty, "the subscription has ended");
        await UntilAsync("async () => (await pushWorkers()).length === 0");
    }

    private Task SeesAsync(string text) => UntilAsync($"() => document.body.innerText.includes('{text}')");

    private Task UntilAsync(string condition) => Eventually.Holds(async () => await RunAsync(condition) == "true", condition);

    private Task<string> RunAsync(string function) => _bob.ExecuteAsync($$"""
        const pushWorkers = async () => [...await navigator.serviceWorker.getRegistrations()].filter(({ scope }) => scope.includes('/hhs-push/'));
        const buttonOf = label => [...document.querySelectorAll('button')].find(button => button.innerText === label);
        return (async () => String(await ({{function}})()))();
        """);

    private const string Shown = "async () => [...await (await pushWorkers())[0].getNotifications()].map(({ title, body }) => `${title}: ${body}`).join()";

    private sealed record Person(string Name);

    private sealed record Maps(MapMember<Person> People);
}
