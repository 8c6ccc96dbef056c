using Hhs.Actors.Node;
using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The scripts of docs/data/editing.md, letter for letter, as one app under the manual's policy. An import map stands in for the bundler.</summary>
[Trait("Category", "Long")]
public sealed class EditingPageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_editing_sample_shows_the_same_text_and_each_others_cursor_in_two_browsers()
    {
        var (ann, bob) = (await PersonAsync("Ann"), await PersonAsync("Bob"));
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        string script = string.Concat(Checkout.Samples("docs/data/editing.md", "js")), html = "", policy = "";
        await using var site = await Site.StartAsync(before: async context =>
        {
            context.Response.Headers.ContentSecurityPolicy = policy;
            if (context.Request.Path != "/") return false;
            context.Response.ContentType = "text/html; charset=utf-8";
            await context.Response.WriteAsync(html);
            return true;
        });
        await using var relay = await HhsNode.StartAsync(new()
        {
            Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [site.Origin] }, Relay = new() { Enabled = true },
        });
        string imports = await File.ReadAllTextAsync(Path.Combine(Site.Libraries, "imports.json"));
        string main = script.Replace("KEYID@ws://127.0.0.1:4000", $"{relay.Address()}", StringComparison.Ordinal);
        const string Script = $"script nonce={Site.Nonce}";
        html = $"<!DOCTYPE html><{Script} type=importmap>{imports}</script><{Script} type=module>{main}\nwindow.isDone = true;</script>";
        policy = Site.Policy(relay.Address().Endpoint);

        await VisitAsync(ann, site.Origin);
        await ann.TypeAsync(".cm-content", "Hello");
        await VisitAsync(bob, await ann.EvaluateExpressionAsync<string>("location.href"));
        await UntilAsync(bob, "text('.cm-line') === 'Hello' && text('.cm-hhs-name') === 'Ann'");
        await bob.TypeAsync(".cm-content", "Oh, ");
        await UntilAsync(ann, "text('.cm-line') === 'Oh, Hello' && text('.cm-hhs-name') === 'Bob' && document.querySelector('textarea').value === 'Oh, Hello'");
        Assert.Equal("absolute", await ann.EvaluateExpressionAsync<string>("getComputedStyle(document.querySelector('.cm-hhs-name')).position"));
        string[] printed = [.. script.Split("// prints: ").Skip(1).Select(rest => rest.Split('\n')[0])];
        Assert.Equal(printed, await ann.EvaluateExpressionAsync<string[]>("printed"));
    }

    private async Task<IPage> PersonAsync(string name)
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await page.KeepFocusAsync();
        await page.EvaluateFunctionOnNewDocumentAsync("""
            name => {
              Object.assign(window, { prompt: () => name, printed: [], text: selector => document.querySelector(selector)?.textContent });
              console.log = (...values) => printed.push(values.join(' '));
              console.error = onerror = trouble => { window.failure = `${trouble}`; };
              addEventListener('securitypolicyviolation', ({ violatedDirective }) => console.error(violatedDirective));
            }
            """, name);
        return page;
    }

    private static async Task VisitAsync(IPage page, string address)
    {
        await page.GoToAsync(address);
        await UntilAsync(page, "window.isDone && document.querySelector('.cm-content:not([aria-readonly])')");
    }

    private static async Task UntilAsync(IPage page, string holds)
    {
        await page.WaitForExpressionAsync($"!!(window.failure || ({holds}))", new() { PollingInterval = 20 });
        Assert.Null(await page.EvaluateExpressionAsync<string?>("window.failure"));
    }
}
