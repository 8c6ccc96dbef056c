using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The requests with which a browser loads sound and video.</summary>
internal static class RangeRequests
{
    public const string Content = "0123456789";

    /// <summary>Asserts that a file with <see cref="Content"/> arrives in ranges, as Safari demands.</summary>
    /// <param name="page">The page that asks.</param>
    /// <param name="get">A JavaScript function that takes the headers, and returns the response.</param>
    public static async Task AssertAnsweredAsync(IPage page, string get) => Assert.Equal(
        ["206 bytes 0-1/10 01", "206 bytes 7-9/10 789", "206 bytes 8-9/10 89", "206 bytes 9-9/10 9", "416 bytes */10 ", $"200 null {Content}"],
        await page.EvaluateFunctionAsync<string[]>($$"""
            () => Promise.all(['0-1', '7-', '-2', '9-99', '10-', '0-1,3-4'].map(async range => {
              const answer = await ({{get}})({ range: `bytes=${range}` });
              return `${answer.status} ${answer.headers.get('content-range')} ${await answer.text()}`;
            }))
            """));
}
