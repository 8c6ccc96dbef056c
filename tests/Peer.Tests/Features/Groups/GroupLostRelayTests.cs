using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;

namespace Hhs.Peer.Tests.Groups;

/// <summary>A group's relay comes back with another key, or a user forgets it. Bob knows the relay only from an invitation.</summary>
public sealed class GroupLostRelayTests : Clubs
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_new_invitation_replaces_a_reinstalled_relay_that_does_not_seal()
    {
        var relay = await RelayAsync();
        var (ann, bob) = (Start("ann", relay), Start("bob"));
        var ofAnn = await ann.Groups.OpenAsync<Club>("club", Rules, sealer: $"{ann.KeyId}", cancel: Cancel);
        var other = await ReinstallAsync(relay, ann, bob, ofAnn);

        ofAnn = await OpenAsync(Start("ann", other).Groups);
        await using (bob = Start("bob"))
        {
            var joined = await JoinAsync(bob.Groups, await ofAnn.InviteAsync(MemberRight.Write, cancel: Cancel));
            await FinalAsync(PostAsync(joined, "one"));
        }
        bob = Start("bob");
        await FinalAsync(PostAsync(await OpenAsync(bob.Groups), "two"));

        await ShowsAsync(ofAnn, "before", "one", "two");
        await Eventually.Holds(() => bob.Connections is [{ IsConnected: true, Trouble: null }], "only the new relay is listed");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_with_another_key_passes_writes_on_but_only_the_true_sealer_makes_them_final()
    {
        var sealer = await StoringRelayAsync();
        var (ann, bob) = (Start("ann", sealer), Start("bob"));
        var other = await ReinstallAsync(sealer, ann, bob, await OpenAsync(ann.Groups));

        await using (bob = Start("bob"))
        {
            await PostAsync(await OpenAsync(bob.Groups), "waiting");
            await Eventually.Holds(() => bob.Connections is [{ Trouble: { } why }] && why.Contains("answers for", StringComparison.Ordinal), "Bob is told");
        }
        (ann, bob) = (Start("ann", other), Start("bob", other));
        var (ofAnn, ofBob) = (await OpenAsync(ann.Groups), await OpenAsync(bob.Groups));
        await ShowsAsync(ofAnn, "before", "waiting");
        var status = await WhenAsync(ofBob, status => status.Unsent == 0);
        Assert.Equal(($"{sealer.KeyId}", 1), (status.Sealer, status.Unsealed));
        Assert.Equal(["before"], (await ofAnn.ReadFinalAsync(all => all.Posts, Cancel)).Keys);
        await Eventually.Holds(() => bob.Connections is [{ IsConnected: true, Trouble: null }], "only the new relay is listed");

        bob.Opened.AddPeer((await StoringRelayAsync()).Address());
        await Eventually.Holds(() => ofAnn.IsFinalAsync(all => all.Posts, "waiting", Cancel), "the restored sealer has made the write final");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_user_who_forgets_the_sealer_keeps_the_group_and_her_writes_become_final_after_a_new_invitation()
    {
        var relay = await RelayAsync();
        var ofAnn = await OpenAsync(Start("ann", relay).Groups);
        await using (var first = Start("bob"))
        {
            await FinalAsync(PostAsync(await AdmitAsync(ofAnn, first.Groups), "before"));
            await first.ForgetPeerAsync(Assert.Single(first.Connections).Address, Cancel);
            Assert.Empty(first.Connections);
        }
        var bob = Start("bob");
        var ofBob = await OpenAsync(bob.Groups);
        var waiting = await PostAsync(ofBob, "waiting");
        Assert.Empty(bob.Connections);
        Assert.Equal(["before", "waiting"], await TextsAsync(ofBob));
        Assert.True(await ofBob.StatusAsync(Cancel) is { Access: MemberAccess.Write, Unsent: 1, Unsealed: 1 });

        await JoinAsync(bob.Groups, await ofAnn.InviteAsync(MemberRight.Write, cancel: Cancel));
        Assert.True(await waiting.WhenFinalAsync(Cancel));
        await ShowsAsync(ofAnn, "before", "waiting");
    }

    // Bob joins and writes. Then all three stop, and an empty relay starts at the same address.
    private async Task<HhsNode> ReinstallAsync(HhsNode relay, HhsPeer ann, HhsPeer bob, IGroup<Club> ofAnn)
    {
        await FinalAsync(PostAsync(await AdmitAsync(ofAnn, bob.Groups), "before"));
        await Eventually.Holds(async () => (await ofAnn.ReadFinalAsync(all => all.Posts, Cancel)).Count == 1, "Ann has the seal");
        var address = relay.Peers.Listening[0];
        await ann.DisposeAsync();
        await bob.DisposeAsync();
        await relay.DisposeAsync();
        return Ended(await HhsNode.StartAsync(new() { Listen = [address], Relay = new() { Enabled = true } }));
    }
}
