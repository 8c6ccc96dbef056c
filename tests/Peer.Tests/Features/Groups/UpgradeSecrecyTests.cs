using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>Bob has seen a removal in the space that the owner's upgrade has missed, and its author does not follow to the group.</summary>
public sealed class UpgradeSecrecyTests : Towns
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_member_who_has_seen_a_persons_removal_in_the_space_shares_nothing_until_she_is_removed_from_the_group()
    {
        var relay = await OpenTownAsync();
        var (ann, bob, mia) = (StartStored("ann", relay), StartStored("bob", relay), StartStored("mia", relay));
        string manager = await InviteAsync(ann, mia), eve = await InviteAsync(ann, StartStored("eve", relay));
        await (await SpaceOfAsync(ann)).ApplyAsync(new MemberMessages.LetInKnown(manager, Right.Manage), Cancel);
        await SyncAllAsync(ann, mia, bob);
        foreach (var member in new[] { bob, mia }) member.Opened.SetOnline(false);

        await (await SpaceOfAsync(mia)).RemoveMemberAsync(KeyId.Parse(eve), Cancel);
        var group = await FollowWithEntriesOfAsync(mia, ann, bob);

        var doubts = Assert.Single((await group.StatusAsync(Cancel)).Troubles, trouble => trouble.Kind == GroupTroubleKind.Doubts);
        Assert.Equal([eve], doubts.People);
        var write = PostAsync(group, "secret");
        await (await GroupAsync(ann.Groups)).RemoveAsync(eve, cancel: Cancel);
        await FinalAsync(write);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_who_has_seen_a_devices_removal_in_the_space_removes_it_from_the_group_before_she_writes()
    {
        var relay = await OpenTownAsync();
        var (ann, bob, mia, tablet) = (StartStored("ann", relay), StartStored("bob", relay), StartStored("mia", relay), StartStored("tablet", relay));
        await InviteAsync(ann, mia);
        string words = (await mia.Devices.WordsAsync(Cancel))!;
        await mia.Opened.PrivateIndex.Home.UpdateAsync();
        await SyncAllAsync(mia);
        await tablet.Devices.AddAsync(words, Cancel);
        await SyncAllAsync(tablet, ann, mia, bob);
        foreach (var member in new[] { bob, mia, tablet }) member.Opened.SetOnline(false);

        await mia.Devices.RemoveAsync(words, tablet.KeyId, Cancel);
        var group = await FollowWithEntriesOfAsync(mia, ann, bob);
        await FinalAsync(PostAsync(group, "secret"));

        var devices = (await group.MembersAsync(Cancel)).SelectMany(member => member.Devices).ToList();
        Assert.Contains($"{mia.KeyId}", devices);
        Assert.DoesNotContain($"{tablet.KeyId}", devices);
    }

    private async Task<IGroup<Town>> FollowWithEntriesOfAsync(HhsPeer remover, HhsPeer owner, HhsPeer member)
    {
        var space = await SpaceOfAsync(remover);
        await ((IPersonHost)member.Opened).ImportAsync(space.Id, await space.LogAsync(Cancel).ToListAsync(Cancel));
        var id = await UpgradeAsync(owner);
        member.Opened.SetOnline(true);
        await Eventually.Holds(async () => await member.IdOfAsync("town", Cancel) == id, "the member has followed");
        return await GroupAsync(member.Groups);
    }
}
