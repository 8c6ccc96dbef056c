using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The members of a group see who has it open.</summary>
public sealed class GroupPresenceTests : Clubs
{
    [Fact(Timeout = Hang.Test)]
    public async Task Members_see_each_other_through_a_relay_and_a_removal_changes_the_key()
    {
        var relay = await RelayAsync();
        var (ann, eve) = (Start("ann", relay), Start("eve", relay));
        var ofAnn = await OpenAsync(ann.Groups);
        var (ofBob, ofEve) = (await AdmitAsync(ofAnn, (await NodeAsync("bob", relay)).Groups), await AdmitAsync(ofAnn, eve.Groups));
        foreach (var (club, name) in new[] { (ofAnn, "Ann"), (ofBob, "Bob"), (ofEve, "Eve") }) await SayAsync(club, name);
        await SeesAsync(ofAnn, "Ann", "Bob", "Eve");
        await SeesAsync(ofBob, "Ann", "Bob", "Eve");
        var (onAnn, onEve) = (await ann.FollowAsync(ofAnn.Id, Cancel), await eve.FollowAsync(ofAnn.Id, Cancel));
        byte[] before = Assert.Single(await KeysAsync(onEve));
        Assert.Empty(await KeysAsync(new(relay.Runtime.Client, ofAnn.Id)));

        // Ann holds back while her removal waits for the sealer.
        ann.Opened.SetOnline(false);
        await onAnn.ApplyAsync(new GroupMessages.SetRight(ofEve.Me, Right.None), Cancel);
        Assert.Empty(await KeysAsync(onAnn));

        ann.Opened.SetOnline(true);
        await WhenAsync(ofEve, status => status.Access == MemberAccess.Ended);
        await SayAsync(ofBob, "Robert");
        await SeesAsync(ofAnn, "Ann", "Robert");
        await SeesAsync(ofBob, "Ann", "Robert");
        Assert.NotEqual(before, Assert.Single(await KeysAsync(onAnn)));
        Assert.Empty(await KeysAsync(onEve));
    }

    private static Task SayAsync(IGroup<Club> club, string name) => club.Presence.SetAsync(Literal.Map.Of(("name", name)), Cancel);

    private static async Task SeesAsync(IGroup<Club> club, params string[] names) =>
        await club.Presence.ChangesAsync(Cancel).FirstAsync(people => people.Select(person => person.Name).Order().SequenceEqual(names), Cancel);

    private static async Task<IEnumerable<byte[]>> KeysAsync(ObjectHandle group) =>
        (await group.AskAsync<PresenceKeys>(new PresenceMessages.GetKeys())).Epochs.Select(epoch => epoch.Key);
}
