using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using Hhs.Browser.Tests.Coop;

namespace Hhs.Browser.Tests.Engines;

/// <summary>A member uses a group's app in WebKit, beside one in Chromium. The app has the co-op's forum and the template's agenda.</summary>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class WebKitAppTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
{
    private const string Editor = "Write to your neighbours";
    private const string IsAllSaved = "textOf(document.querySelector('header [role=status]')) === 'Online'";

    private readonly WebKit _webKit = new();

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_joins_posts_a_photo_reloads_works_offline_and_types_in_the_shared_text()
    {
        await _webKit.StartAsync();
        await using var app = new CoopApp();
        string screens = ClubApp.Template("app/main.js").Replace("Forum: forum", "Forum: photos", StringComparison.Ordinal);
        string rules = ClubApp.Template("rules.json").Replace("\"replyTo\":", "\"photo\": \"map?\", \"replyTo\":", StringComparison.Ordinal);
        app.Deploy(screens + "import { forum as photos } from './forum.js';", rules);
        var bob = (await app.GatherAsync(chromium, "Bob")).Single();
        await _webKit.GoToAsync(new(await bob.Page.EvaluateExpressionAsync<string>("fieldOf('Invitation link').value")));
        await TypeAsync("Your name", "Ann");
        await ClickAsync("Join the group");
        await bob.OpenAsync("Forum");

        await PostAPhotoAsync(bob);
        await WorkOfflineAsync(app, bob);
        await TypeTogetherAsync(bob);
    }

    public ValueTask DisposeAsync() => _webKit.DisposeAsync();

    private async Task PostAPhotoAsync(Neighbour bob)
    {
        await TypeAsync(Editor, "Our garden");
        await UntilAsync("await choosePhoto(340)");
        await ClickAsync("Post");
        await bob.SeesPhotoAsync();
        await UntilAsync($"fieldOf('{Editor}').value === ''");

        await TypeAsync(Editor, "Who has a ladder?");
        await _webKit.ReloadAsync();
        await UntilAsync($"{IsAllSaved} && document.querySelector('article img')?.naturalWidth === 340");
        await UntilAsync($"fieldOf('{Editor}').value === 'Who has a ladder?'");
    }

    private async Task WorkOfflineAsync(CoopApp app, Neighbour bob)
    {
        const string IsUnsent = "textOf(document.querySelector('header')).includes('1 not sent') && part('a ladder')?.querySelector('.badge.pending')";
        await UntilAsync("navigator.serviceWorker.controller");
        app.Disconnect();
        await ClickAsync("Post");
        await UntilAsync($"{IsUnsent} && fieldOf('{Editor}').value === ''");
        await _webKit.ReloadAsync();
        await UntilAsync(IsUnsent);

        app.Connect();
        await UntilAsync("dispatchEvent(new Event('online'))");
        await bob.ReconnectAsync();
        await bob.UntilAsync("() => [...document.querySelectorAll('.message .text')].map(textOf).join() === 'Who has a ladder?,Our garden'");
        await UntilAsync(IsAllSaved);
    }

    private async Task TypeTogetherAsync(Neighbour bob)
    {
        const string Notes = "Notes, which all can type in", HasBothWords = $"['leaks', 'roofer'].every(word => fieldOf('{Notes}').value.includes(word))";
        await bob.OpenAsync("Agenda");
        await bob.SubmitAsync("Add", new { title = "Roof" });
        await UntilAsync("location.hash = '#agenda'");
        await bob.UntilAsync($"() => fieldOf('{Notes}')?.readOnly === false");
        await TypeAsync(Notes, "leaks");
        await bob.UntilAsync($"() => fieldOf('{Notes}').value === 'leaks'");
        await bob.Page.TypeAsync("article textarea", "roofer");
        await UntilAsync(HasBothWords);
        await bob.UntilAsync($"() => {HasBothWords}");
    }

    private async Task TypeAsync(string label, string text)
    {
        await UntilAsync($"fieldOf('{label}')?.readOnly === false && (fieldOf('{label}').focus(), fieldOf('{label}') === document.activeElement)");
        await _webKit.TypeAsync(text);
        await UntilAsync($"fieldOf('{label}').value === '{text}'");
    }

    private Task ClickAsync(string label) => UntilAsync($"idleControl('{label}') && (idleControl('{label}').click(), true)");

    private Task UntilAsync(string condition) => Eventually.Holds(
        async () => await _webKit.RunAsync($"async () => {{ {Neighbour.Helpers} return String(Boolean({condition})); }}") == "true", condition);
}
