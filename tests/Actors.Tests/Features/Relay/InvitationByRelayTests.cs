using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Relay;

/// <summary>An app that nobody can dial invites by the peers that have its objects.</summary>
public sealed class InvitationByRelayTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Guests_join_through_the_relay_after_the_inviting_app_has_stopped()
    {
        await using var relay = await HhsNode.StartAsync(Patient with { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } });
        string toList, toDiary;
        await using (var phone = await HhsNode.StartAsync(Patient with { Peers = [relay.Address()] }))
        {
            var list = await phone.MapAsync<string>("list");
            await list.PutAsync("1", "bread");
            toList = await list.InviteAsync();
            var diary = await phone.Objects.CreateAsync<TextHandle>(isPrivate: true);
            await diary.InsertAsync(0, "zebras");
            toDiary = await diary.Object.InviteAsync(MemberRight.Write);
            var entries = (await diary.Object.StatusAsync()).Frontier;
            Assert.All(entries, entry => Assert.True(relay.Journal.Contains(diary.Id, entry), "the relay has the opening"));
        }

        await using var friend = await HhsNode.StartAsync(Patient);
        Assert.Equal("zebras", await new TextHandle(await friend.JoinAsync(toDiary)).TextAsync());
        var record = await friend.JoinAsync(toList);
        await record.WhenSyncedAsync();
        Assert.Equal("bread", await new RecordHandle(record).ValueAsync("1/"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_invitation_names_only_peers_that_have_the_object()
    {
        await using var other = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var phone = await HhsNode.StartAsync(new() { Objects = new() { FetchTimeout = TimeSpan.FromMilliseconds(200) } }, "akka.loglevel = OFF");
        phone.Peers.Add(other.Address());
        await Eventually.Holds(async () => (await phone.Peers.ListAsync()).Count > 0, "they are connected");
        var set = await phone.Objects.CreateAsync<SetHandle>();

        var refused = await Assert.ThrowsAsync<HhsException>(() => set.Object.InviteAsync());

        Assert.Contains("no peer of this node has the object", refused.Message, StringComparison.Ordinal);
        await (await other.FollowAsync<SetHandle>(set.Id)).WhenHereAsync();
        await Eventually.Holds(async () => (await set.Object.ProgressAsync()).Peers > 0, "the peer takes part");
        Assert.True(ObjectInvitations.TryRead(await set.Object.InviteAsync(), out var invitation, out _));
        Assert.Equal([other.Address()], ObjectInvitations.PeersOf(invitation));
    }

    private static readonly HhsSettings Patient = new() { Objects = new() { FetchTimeout = Hang.Wait } };
}
