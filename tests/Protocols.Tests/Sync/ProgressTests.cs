using Hhs.Protocols.Sync;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Tests.Sync;

public class ProgressTests
{
    [Fact]
    public void Is_synced_when_all_that_was_announced_is_here_and_not_while_anything_is_on_its_way()
    {
        var (host, peer, copy) = PeerCopy.Told(20);
        Assert.Equal((1, 0, 1, true), (At(host).Peers, At(host).Unheard, At(host).Behind, At(host).IsUnderWay));
        string id = host.Sent<SyncMessage.HeaderRequest>(peer).RequestId;
        host.ServeHeaders(peer, copy, id, auto: true);
        host.Hear(peer, new SyncMessage.PayloadResponseMeta(id, 20));
        host.ServePayloads(peer, copy, id, copy.Entries.Skip(1).Take(12));
        Assert.Equal((0, 8), (At(host).Behind, At(host).Waiting));   // its headers are here
        host.Pass(TimeSpan.FromSeconds(10));   // however quiet it is
        Assert.False(At(host).IsSynced);
        int sequence = 12;
        foreach (var hash in copy.Entries.Skip(13)) host.Hear(peer, copy.Payload(id, sequence++, hash));
        Assert.Equal(new SyncProgress(Peers: 1, Unheard: 0, Behind: 0, Waiting: 0, IsUnderWay: false), At(host));
        Assert.True(At(host).IsSynced);
    }

    [Fact]
    public void A_peer_that_has_said_nothing_is_waited_for_but_not_for_ever()
    {
        var host = new Host();
        Assert.False(At(host).IsSynced);
        var peer = host.Join("speaks");
        host.Hear(peer, host.Replica.Frontier());
        Assert.True(At(host).IsSynced);
        host.Join("is silent");
        Assert.Equal((1, 1, false), (At(host).Peers, At(host).Unheard, At(host).IsSynced));
        host.Pass(TimeSpan.FromSeconds(6));
        Assert.True(At(host).IsSynced);
        host.Leave(peer);
        Assert.False(At(host).IsSynced);
    }

    [Fact]
    public void What_is_put_off_and_what_is_announced_in_parts_is_not_all()
    {
        var (host, peer, copy) = PeerCopy.Told(3);
        host.Judge = entry => new SyncInput.EntryDeferred(entry.Hash, host.Now);
        host.Answer(peer, copy);
        Assert.Equal(3, At(host).Waiting);

        (host, peer, copy) = PeerCopy.Told(20, SyncSettings.Default with { NativeStageEntries = 10 });
        host.Answer(peer, copy);
        Assert.False(At(host).IsSynced);   // it may tell of the next stage once it has heard that this one is here
        host.Pass(TimeSpan.FromSeconds(4));
        Assert.True(At(host).IsSynced);
    }

    [Fact]
    public void What_is_written_here_is_taken_once_a_peer_says_that_it_has_it()
    {
        var host = new Host();
        var peer = host.Join("peer");
        host.Hear(peer, host.Replica.Frontier());
        Assert.Equal(0, At(host).Untaken);
        host.Write("news");
        Assert.Equal((true, 1), (At(host).IsSynced, At(host).Untaken));
        host.Hear(peer, host.Replica.Frontier());
        Assert.Equal(0, At(host).Untaken);
    }

    [Fact]
    public void Whoever_gave_something_hears_soon_that_it_is_here()
    {
        var (host, peer, copy) = PeerCopy.Told(1);
        host.Answer(peer, copy);
        host.Sent(peer);
        host.Pass(Gossip.ReceiptDelay);
        Assert.Equal(copy.Entries.Last(), Assert.Single(host.Sent<SyncMessage.NewFrontier>(peer).Frontier));
        host.Pass(10 * Gossip.ReceiptDelay);
        Assert.Empty(host.Sent(peer));
    }

    [Fact]
    public void A_frontier_that_was_read_just_before_an_entry_was_stored_is_no_receipt_for_it()
    {
        var (host, peer, copy) = PeerCopy.Told(2);
        host.Judge = _ => null;
        host.Answer(peer, copy);
        host.Admit(host.Offered[0]);
        var entry = host.Offered[1];
        host.Replica.EarlierFrontier = host.Replica.Frontier;
        host.Replica.Add(entry.Header, entry.Payload);
        host.Sent(peer);
        host.Pass(Gossip.ReceiptDelay);
        Assert.Equal(host.Replica.EarlierFrontier, host.Sent<SyncMessage.NewFrontier>(peer).Frontier);
        host.Replica.EarlierFrontier = null;
        host.Do(new SyncInput.EntriesAdmitted([entry.Hash], host.Now));
        host.Pass(Gossip.ReceiptDelay);
        Assert.Equal(copy.Frontier, host.Sent<SyncMessage.NewFrontier>(peer).Frontier);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void A_peer_that_offers_an_attachment_hears_soon_that_it_is_here_though_it_is_owed_no_receipt(bool isAttachment, int receipts)
    {
        var (host, peer, copy) = PeerCopy.Told(1);
        host.Replica.IsAttachment = isAttachment;
        var other = host.Join("other");
        host.Hear(other, copy.Frontier());
        host.Answer(peer, copy);
        host.Pass(Gossip.ReceiptDelay);
        Assert.Equal(receipts, host.Sent(other).OfType<SyncMessage.NewFrontier>().Count(told => told.Frontier.Equals(copy.Frontier)));
    }

    private static SyncProgress At(Host host) => host.Sync.ProgressAt(host.Now);
}
