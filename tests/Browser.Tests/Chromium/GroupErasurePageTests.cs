using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Peer.Tests.Groups;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>An owner's node lets a group forget, and the test searches the folder of a member's browser.</summary>
[Trait("Category", "Long")]
public sealed class GroupErasurePageTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IDisposable
{
    private const string Secret = "Eve lives at 12 Elm Street";
    private const string Rules = """{ "amend": {}, "maps": { "Notes": { "fields": { "text": "string" }, "add": {}, "remove": {} } } }""";

    private readonly string _profile = Directory.CreateTempSubdirectory("hhs-forget").FullName;
    private readonly GroupTraces _traces = new(Secret);

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_keeps_no_old_ciphertext_after_its_group_has_forgotten()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var browser = await chromium.StartAsync(_profile);
        await using var owner = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [chromium.Origin] } });
        var group = await new DeviceGroups(owner.Device).FoundOrOpenAsync("club", Rules, cancel: cancel);
        var page = await chromium.OpenAsync(browser.DefaultContext);
        await page.EvaluateFunctionAsync($$"""
            async invitation => {
              window.club = await (await hhs.open()).group('club', { invitation });
              await club.map('Notes').put('1', { text: '{{Secret}}' });
              await club.map('Notes').remove('1');
              await club.whenFinal((await club.transact({ do: [['Notes', 'put', '2', { text: 'kept' }]] })).entry);
            }
            """, await group.InviteAsync(MemberRight.Write, cancel: cancel));
        _traces.RecordLogs(owner.Journal, group.Id);
        await Eventually.Holds(() => Search() is ["base", "chapter"], "the browser has stored the group");

        await GroupErasure.ForgetAsync(group, cancel);

        await Eventually.Holds(() => Search() is [], "the page has scrubbed its store");
        Assert.Equal(["2"], await page.EvaluateFunctionAsync<string[]>("async () => Object.keys((await club.read()).Notes)"));
    }

    public void Dispose() => Directory.Delete(_profile, recursive: true);

    private string[] Search() =>
        [.. Directory.GetFiles(_profile, "*", SearchOption.AllDirectories).Select(Read).SelectMany(_traces.In).Distinct().Order(StringComparer.Ordinal)];

    private static byte[] Read(string file)
    {
        try
        {
            return File.ReadAllBytes(file);
        }
        catch (IOException)
        {
            return [];   // The browser has deleted the file meanwhile, or it is a socket or a lock.
        }
    }
}
