namespace Hhs.Protocols.Tests.Sync;

public class UnsentByPeerTests
{
    [Fact]
    public void Beyond_the_capacity_the_count_that_was_unchanged_for_longest_is_dropped()
    {
        PeerId ann = new("ann"), bob = new("bob"), eve = new("eve");
        var unsent = new UnsentByPeer(capacity: 2);

        foreach (var peer in (PeerId[])[ann, bob, ann, eve]) unsent.OnSent(peer, bytes: 10);

        Assert.Equal((20, 0, 10), (unsent.Of(ann).Bytes, unsent.Of(bob).Bytes, unsent.Of(eve).Bytes));
    }
}
