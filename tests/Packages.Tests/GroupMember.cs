using System.Text.Json;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Packages.Tests;

/// <summary>Uses the page of hhs-group by its labels. Each call waits until its control is visible and idle.</summary>
internal sealed class GroupMember(Visitor visitor) : IAsyncDisposable
{
    public static async Task<GroupMember> VisitAsync(SharedChromium chromium, string address)
    {
        var visitor = await Visitor.StartAsync(chromium);
        await visitor.Page.GoToAsync(address);
        return new(visitor);
    }

    /// <summary>Waits until the selected elements have exactly these texts.</summary>
    public Task SeesAsync(string selector, params string[] texts) =>
        visitor.UntilAsync($"[...document.querySelectorAll('{selector}')].map(one => one.textContent).join() === '{string.Join(',', texts)}'");

    /// <summary>Presses the first control with this label, after filling in its form.</summary>
    public Task PressAsync(string label, object? values = null) => visitor.UntilAsync($$"""
        (() => {
          const control = [...document.querySelectorAll('a, button, summary')].find(one => one.textContent === '{{label}}' && one.checkVisibility());
          if (!control || control.closest('[aria-busy], [inert]')) return false;
          for (const [name, value] of Object.entries({{JsonSerializer.Serialize(values)}} ?? {})) control.form.elements[name].value = value;
          window.confirm = () => true;
          control.click();
          return true;
        })()
        """);

    public async Task<string> InviteAsync()
    {
        const string Link = "document.querySelector('[aria-label=\"Invitation link\"]')";
        await PressAsync("Members");
        await PressAsync("Invite");
        await visitor.UntilAsync($"Boolean(window.shownLink = {Link}?.value)");
        return await visitor.Page.EvaluateExpressionAsync<string>("shownLink");
    }

    public async Task HasRuleAsync(string reason)
    {
        await PressAsync("Settings");
        await visitor.ShowsAsync(reason);
    }

    /// <summary>Waits until the app is kept for offline use.</summary>
    public Task WhenKeptAsync() => visitor.UntilAsync("""
        Promise.all(['/_framework/dotnet.js', '/app/main.js'].map(file => caches.match(file))).then(files => files.every(Boolean) && !!navigator.serviceWorker.controller)
        """);

    /// <summary>Reloads until the page has this text. A service worker answers with its kept copy if the site is slow.</summary>
    public Task ReloadUntilAsync(string text) => Eventually.Holds(async () =>
    {
        await visitor.Page.ReloadAsync();
        await visitor.UntilAsync("document.querySelector('header [role=status]')?.textContent.includes('Online') ?? false");   // a stored screen is "Updating…"
        return await visitor.Page.EvaluateFunctionAsync<bool>("text => document.documentElement.outerHTML.includes(text)", text);
    }, text);

    public Task WhenUpgradedAsync() => visitor.UntilAsync("""
        (async () => {
          const hhs = await (window.store ??= import('/hhs.js').then(library => library.open({ store: 'group' })));
          return (await hhs.open(localStorage.getItem('group'))).type === 'group';
        })()
        """);

    public ValueTask DisposeAsync() => visitor.DisposeAsync();
}
