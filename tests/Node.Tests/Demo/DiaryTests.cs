using System.Text.Json;
using Hhs.Node.Demo;

namespace Hhs.Node.Tests.Demo;

public sealed class DiaryTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task In_the_diary_demo_a_lost_phone_reads_no_page_written_after_its_removal_and_the_relay_reads_no_encrypted_page()
    {
        var demo = await HhsProcess.RunAsync("demo", "--scenario", "diary", "--json");
        Assert.True(demo.Code == 0, demo.Errors + demo.Output);
        var pages = demo.Json[0].GetProperty("pages").EnumerateArray()
            .Select(page => (Text: page.GetProperty("text").GetString()!, Readers: Readers(page))).ToList();
        Assert.All(pages, page => Assert.Equal(["Ann's laptop", "Bob's laptop", "Bob's tablet"], page.Readers.Except(["Ann's phone", "relay"])));
        Assert.Equal(["b", "1", "2", "3", "4"], pages.Where(page => page.Readers.Contains("Ann's phone")).Select(page => page.Text[..1]));
        Assert.Equal(["buy marmalade"], pages.Where(page => page.Readers.Contains("relay")).Select(page => page.Text));

        static string[] Readers(JsonElement page) => [.. page.GetProperty("readers").EnumerateArray().Select(name => name.GetString()!)];
    }

    [Theory]
    [InlineData(false, true, "laptop,phone")]
    [InlineData(false, false, "laptop,phone,relay")]   // the relay reads it
    [InlineData(false, false, "phone")]                // a member does not
    [InlineData(true, true, "laptop")]
    [InlineData(true, false, "laptop,phone")]          // the lost one still does
    public void The_diary_verdict_is_good_only_if_exactly_the_expected_devices_can_read_each_page(bool isAfterLoss, bool isGood, string readers)
    {
        var page = new DiaryPage("a page", IsOpen: false, isAfterLoss, readers.Split(','));
        var verdict = new DiaryVerdict(["laptop", "phone", "relay"], [page], Lost: "phone", Relay: "relay", Refusal: "refused");
        Assert.Equal(isGood, verdict.Good);
        Assert.False((verdict with { Refusal = null }).Good);
    }
}
