using PuppeteerSharp;

namespace Hhs.Browser.Tests.Engines;

internal sealed class ChromiumTab(IPage page) : ITab
{
    public Task<string> RunAsync(string function, params string[] arguments) => page.EvaluateFunctionAsync<string>(function, [.. arguments]);

    public Task TypeAsync(string letters) => page.Keyboard.TypeAsync(letters);
}
