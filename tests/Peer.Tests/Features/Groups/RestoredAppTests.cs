using Hhs.Actors.Node;
using Hhs.Groups;

namespace Hhs.Peer.Tests.Groups;

/// <summary>An app that seals a group notices a copy of its folder.</summary>
public sealed class RestoredAppTests : TroubledClubs
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_restarted_app_seals_at_once_and_a_restored_one_when_its_user_resumes()
    {
        var relay = await StoringRelayAsync();
        await using (var founder = Start("ann", relay))
        {
            var club = await OpenAsync(founder.Groups);
            await TakeOverAsync(founder, club, sealer: null);
            await club.InviteAsync(MemberRight.Write, cancel: Cancel);   // An open invitation keeps the wait from ending early.
        }
        CopyFolder("ann", "backup");
        await using (var restarted = Start("ann")) await FinalAsync(PostAsync(await OpenAsync(restarted.Groups), "first"));

        // The wait ends for a takeover of the same second.
        long second = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        await Actors.Tests.Eventually.Holds(() => DateTimeOffset.UtcNow.ToUnixTimeSeconds() > second, "the takeover is past");
        CopyFolder("backup", "ann");
        await using (var restored = Start("ann")) await PostAsync(await OpenAsync(restored.Groups), "waiting");
        var ofAnn = await OpenAsync(Start("ann").Groups);
        await TroubleAsync(ofAnn, GroupTroubleKind.Waiting);
        Assert.Equal(1, (await ofAnn.StatusAsync(Cancel)).Unsealed);

        await ofAnn.ResumeAsync(Cancel);
        await ShowsFinalAsync(ofAnn, "waiting");
        Assert.Single(Directory.GetFiles(FolderOf("ann"), "device.db.stamp-*"));
    }
}
