using System.IO.Compression;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Groups;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The stores of a group open whole and go on syncing. <see cref="StoredClubs"/> describes them.</summary>
/// <remarks>With <c>HHS_GROUP_ARCHIVE=PATH</c>, the second test saves today's stores as a new archive. Never replace that of a release.</remarks>
[Trait("Category", "Long")]
public sealed class ReleasedGroupStoreTests : StoredClubs
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("club-format-1.zip", 1, 1), InlineData("club-format-1.zip", 1, 3_650)]
    [InlineData("club-3fb3bdd93.zip", 1, 1), InlineData("club-3fb3bdd93.zip", 1, 3_650)]
    [InlineData("club-format-2.zip", 2, 1), InlineData("club-format-2.zip", 2, 3_650)]
    public async Task The_stores_of_a_release_open_whole_and_sync_on_the_next_day_and_after_ten_years(string archive, int format, int days)
    {
        await StoreArchive.ExtractAsync($"tests/Peer.Tests/Features/Groups/Released/{archive}", FolderOf(""));
        PassDays(days);

        await RequireWholeAsync(hasBills: format >= 2);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_stores_of_today_open_whole_and_sync()
    {
        await WriteStoresAsync();
        Directory.Delete(FolderOf("eve"), recursive: true);
        foreach (string file in Directory.GetFiles(FolderOf(""), "*", SearchOption.AllDirectories))
        {
            // The next start makes these again, and the reserve has 2 MiB.
            if (Path.GetExtension(file) is ".reserve" or ".holder" or ".lock" or ".gitignore") File.Delete(file);
        }
        if (Environment.GetEnvironmentVariable("HHS_GROUP_ARCHIVE") is { Length: > 0 } path)
            await ZipFile.CreateFromDirectoryAsync(FolderOf(""), path, CompressionLevel.SmallestSize, includeBaseDirectory: false, Cancel);

        await RequireWholeAsync(hasBills: true);
    }

    private async Task RequireWholeAsync(bool hasBills)
    {
        foreach (string name in Members) await RequireWholeOfflineAsync(name, hasBills);

        // No member is online yet, so the guest gets everything from the relay's store.
        var relay = await StartRelayAsync();
        await relay.Peers.ResumeSealingAsync(Cancel);   // an unpacked store is a copy, whose sealer would wait
        var guest = StartDevice("gus", relay);
        var ofGuest = await guest.Groups.JoinAsync<Club>("club", await File.ReadAllTextAsync(FolderOf("invitation.txt"), Cancel), Cancel);
        await HasFinalAsync(ofGuest, "hello", "plan");
        await RequireItemsAsync(guest, ofGuest, hasBills);
        await PostAsync(ofGuest, "later");

        var ann = StartDevice("ann", relay);
        var ofAnn = await OpenAsync(ann);
        await ofAnn.RaiseFormatAsync(cancel: Cancel);
        Assert.Equal(2, (await ofAnn.StatusAsync(Cancel)).Format);
        var ofBob = await OpenAsync(StartDevice("bob", relay));
        string[] all = ["hello", "plan", "later", "unsent of ann", "unsent of bob"];
        foreach (var club in new[] { ofAnn, ofBob, ofGuest }) await HasFinalAsync(club, all);
        if (hasBills) await (await StoredBills.OpenAsync(guest)).HasOfflineTypingAsync();

        var laptop = StartDevice("laptop", relay);
        Assert.Equal([ofAnn.Id], await laptop.Devices.AddAsync((await ann.Devices.WordsAsync(Cancel))!, Cancel));
        await HasFinalAsync(await OpenAsync(laptop), all);
    }

    private async Task RequireWholeOfflineAsync(string name, bool hasBills)
    {
        await using var device = StartDevice(name, relay: null);
        var club = await OpenAsync(device);
        await RequireItemsAsync(device, club, hasBills);
        Assert.Equal(["hello", "plan", $"unsent of {name}"], (await club.ReadAsync(all => all.Posts, Cancel)).Keys.Order());
        Assert.Equal(hasBills ? 2 : 1, (await club.StatusAsync(Cancel)).Unsent);
        Assert.Equal(await File.ReadAllTextAsync(FolderOf($"{name}-refused.txt"), Cancel), $"{Assert.Single(await club.ReviewAsync(cancel: Cancel)).Entry}");
        Assert.Equal([MemberRight.Write, MemberRight.Own], (await club.MembersAsync(Cancel)).Select(member => member.Right).Order());
        Assert.Equal(0, Assert.Single(await club.LinksAsync(Cancel)).Used);
        Assert.Empty(device.Opened.Journal.Quarantine);
    }

    private static async Task RequireItemsAsync(HhsPeer device, IGroup<Club> club, bool hasBills)
    {
        if (hasBills) await (await StoredBills.OpenAsync(device)).RequireWholeAsync();
        var posts = await club.ReadFinalAsync(all => all.Posts, Cancel);
        Assert.Equal(posts["hello"].By, (await club.ReadFinalAsync(all => all.Loans, Cancel))["drill"].By);
        Assert.Equal("Post in your own name.", await club.WhyRefusedAsync((all, tx) => tx.Put(all.Posts, "forged", new("other")), Cancel));
        using var file = new StreamReader(await device.Attachments.OpenAsync(posts["plan"].File!, Cancel));
        Assert.Equal(Plan, await file.ReadToEndAsync(Cancel));
    }
}
