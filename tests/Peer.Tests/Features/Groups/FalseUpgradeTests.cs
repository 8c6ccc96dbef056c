using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>A stolen device still has its owner's card, so it can found a group in her name.</summary>
public sealed class FalseUpgradeTests : Towns
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_invitation_replaces_no_space_by_the_group_of_a_device_that_the_space_has_revoked()
    {
        await ExtractNodesAsync();
        var (stolen, bob) = (await NodeAsync("ann"), await NodeAsync("bob"));
        var space = (await bob.Objects.IdOfAsync("town", Cancel))!.Value;

        // This stands for the entry that the owner's new device would send to Bob.
        var identity = stolen.Device.Host.Identity;
        var phrase = new MemberSecret(new DeviceUser(stolen.Journal, identity).Secret!);
        var revocation = new AccessChange.Strikes(DeviceRevocation.Create(phrase, $"{identity.KeyId}"));
        await (await bob.OpenAsync(space, Cancel)).ApplyAsync(new MemberMessages.Decide(revocation) { By = phrase }, Cancel);

        await new DeviceGroups(stolen.Device).UpgradeAsync("town", null, Cancel);
        (UpgradeRecord.Of(stolen.Journal, space)! with { DeleteAt = 1 }).Save(stolen.Journal);
        await Eventually.Holds(() => Task.FromResult(UpgradeRecord.Of(stolen.Journal, space)!.IsDeleted), "the notice is gone");
        string invitation = await (await GroupAsync(stolen.Groups)).InviteAsync(MemberRight.Write, cancel: Cancel);

        await RefusedAsync("joining would hide", () => bob.Groups.JoinAsync<Town>("town", invitation, Cancel));
        Assert.Equal(space, await bob.Objects.IdOfAsync("town", Cancel));
    }
}
