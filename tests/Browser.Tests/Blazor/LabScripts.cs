using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>Runs scripts in the app's page. They have <see cref="PageAsserts"/>, <c>call(method, ...)</c> and <c>addMany(prefix, count, report)</c>.</summary>
internal static class LabScripts
{
    public static Task RunAsync(this LabPage page, string script) => page.Page.EvaluateFunctionAsync($$"""
        async () => {
          ({{PageAsserts.Define}})({{(int)Hang.Wait.TotalMilliseconds}});
          const call = {{LabPage.Call}};
          const addMany = (prefix, count, report = () => {}) => call('AddMany', 'todos/a', prefix, count, DotNet.createJSObjectReference({ report }));
          {{script}}
        }
        """);

    /// <summary>Makes this tab the visible one of its window.</summary>
    public static async Task SwitchToAsync(this LabPage page, LabPage from)
    {
        await page.Page.BringToFrontAsync();
        await page.RunAsync("await until(() => !document.hidden);");
        await from.RunAsync("await until(() => document.hidden);");
    }

    /// <summary>The texts that <c>addMany</c> writes.</summary>
    public static IEnumerable<string> Numbered(string prefix, int count) => Enumerable.Range(0, count).Select(i => $"{prefix}{i}");

    /// <summary>Joins texts as the call <c>Texts</c> does.</summary>
    public static string Joined(IEnumerable<string> texts) => string.Join(',', texts.Order(StringComparer.Ordinal));
}
