using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Groups;

namespace Hhs.Peer.Tests.Groups;

/// <summary>So many devices write to one group that its relay collects their writes in batches.</summary>
public sealed class GroupCrowdTests : Clubs
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Ten_devices_that_write_at_once_get_each_verdict_and_only_one_gets_the_tool()
    {
        var relay = await StoringRelayAsync();
        List<IGroup<Club>> clubs = [await OpenAsync(Start("device0", relay).Groups)];
        string invitation = await clubs[0].InviteAsync(MemberRight.Write, uses: 9, cancel: Cancel);
        while (clubs.Count < 10) clubs.Add(await JoinAsync(Start($"device{clubs.Count}").Groups, invitation));

        bool[] loans = await Task.WhenAll(clubs.Select(PostAndBorrowAsync));

        Assert.Single(loans, counts => counts);
        string[] texts = [.. Enumerable.Range(0, clubs.Count).SelectMany(TextsOf)];
        foreach (var club in clubs) await ShowsAsync(club, texts);
    }

    private static async Task<bool> PostAndBorrowAsync(IGroup<Club> club, int device)
    {
        foreach (string text in TextsOf(device)) await FinalAsync(PostAsync(club, text));
        try
        {
            return await (await BorrowAsync(club, "saw")).WhenFinalAsync(Cancel);
        }
        catch (TransactionRefusedException)   // The device has already seen another's loan.
        {
            return false;
        }
    }

    private static IEnumerable<string> TextsOf(int device) => Enumerable.Range(0, 3).Select(post => $"{device}-{post}");
}
