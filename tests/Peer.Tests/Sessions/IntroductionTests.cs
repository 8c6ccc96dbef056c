using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Sessions;

/// <summary>Pages of people who know the same third.</summary>
public sealed class IntroductionTests : IAsyncLifetime
{
    private HhsNode _relay = null!;
    private PeerAddress _door = null!;

    public async ValueTask InitializeAsync()
    {
        _relay = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Blind = true } });
        _door = new(_relay.KeyId.Hash, new("wss://relay.example"));
    }

    public ValueTask DisposeAsync() => _relay.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Two_guests_keep_syncing_and_find_each_other_again_after_the_inviter_has_closed_the_page()
    {
        using var cidsFile = new MemoryJournal();
        await using var bob = NewTab(new MemoryJournal());
        SetHandle his, others;
        await using (var cid = NewTab(cidsFile))
        {
            await using (var ann = NewTab(new MemoryJournal()))
            {
                var list = new SetHandle(await ann.CreateAsync(SetPayloads.Create(new() { Seed = "shopping" }, forOriginals: false)));
                await list.AddAsync("bread");
                await ann.GetBlindRelaysAsync();
                string invitation = await list.Object.InviteAsync();
                (his, others) = (await JoinAsync(bob, invitation), await JoinAsync(cid, invitation));
                await Eventually.Holds(() => bob.Sessions.Count == 2 && cid.Sessions.Count == 2, "Bob and Cid are connected, too");
                // Who calls is not told what else is here.
                Assert.All(ann.Sessions, session => Assert.Empty(session.Origin.RequestedTopics!));
            }
            await his.AddAsync("milk");
            await Eventually.Holds(() => others.ContainsAsync("milk"), "Cid has what Bob has written without Ann");
        }
        await his.AddAsync("salt");
        await using var again = NewTab(cidsFile);
        var copy = new SetHandle(await again.FollowAsync(his.Id));
        await Eventually.Holds(() => copy.ContainsAsync("salt"), "Cid finds Bob again");
    }

    private static async Task<SetHandle> JoinAsync(LoopPeer tab, string invitation)
    {
        var joined = new SetHandle(await tab.Names.JoinAsync(invitation, "shopping"));
        await joined.WhenHereAsync().WaitAsync(Hang.Wait);
        return joined;
    }

    private LoopPeer NewTab(IJournal file)
    {
        // The addresses of this machine are told to nobody, so the relay has a name.
        var tab = new LoopPeer(file, address => WebSocketFrames.ConnectAsync(new(_relay.Peers.Listening[0], address.AbsolutePath)));
        tab.AddBlindRelay(_door);
        return tab;
    }
}
