using System.Text.Json;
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
          if (!control || control.closest('[aria-busy]')) return false;
          for (const [name, value] of Object.entries({{JsonSerializer.Serialize(values)}} ?? {})) control.form.elements[name].value = value;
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

    /// <summary>Reloads from the site, once the app is kept for offline use. The service worker would answer with that copy if the site is slow.</summary>
    public async Task ReloadAsync()
    {
        await visitor.UntilAsync("caches.match('/_framework/dotnet.js').then(Boolean)");
        await visitor.Page.SetBypassServiceWorkerAsync(true);
        await visitor.Page.ReloadAsync();
    }

    public ValueTask DisposeAsync() => visitor.DisposeAsync();
}
