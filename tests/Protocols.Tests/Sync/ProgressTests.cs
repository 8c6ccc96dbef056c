using Hhs.Protocols.Sync;

namespace Hhs.Protocols.Tests.Sync;

public class ProgressTests
{
    [Fact]
    public void IsSynced_is_true_only_after_all_announced_entries_have_arrived()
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
    public void IsSynced_waits_for_a_silent_peer_only_for_a_few_seconds()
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
    public void Sync_progress_counts_entries_that_need_another_object_as_waiting_and_a_history_sent_in_stages_delays_IsSynced()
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
    public void Deferred_entries_that_a_restored_peer_has_lost_do_not_keep_the_sync_waiting()
    {
        var (host, peer, copy) = PeerCopy.Told(3);
        host.Judge = entry => new SyncInput.EntryDeferred(entry.Hash, host.Now);
        host.Answer(peer, copy);
        host.Leave(peer);
        var restored = host.Join("restored");
        Assert.Equal(3, At(host).Waiting);

        host.Hear(restored, host.Replica.Frontier());
        Assert.Equal((0, true), (At(host).Waiting, At(host).IsSynced));
    }

    [Fact]
    public void A_local_write_counts_as_unconfirmed_until_a_peer_announces_it()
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
    public void A_peer_that_delivered_an_entry_soon_gets_one_confirmation()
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
    public void An_entry_stored_just_after_the_heads_were_read_is_confirmed_in_a_later_announcement()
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
    public void A_finished_attachment_download_is_also_confirmed_to_peers_that_only_offered_it(bool isAttachment, int receipts)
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
