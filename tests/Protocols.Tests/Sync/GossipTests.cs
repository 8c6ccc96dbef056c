using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols.Tests.Sync;

public class GossipTests
{
    [Fact]
    public void A_joining_peer_is_sent_the_current_history_heads()
    {
        var host = new Host();
        var peer = host.Join("a");
        Assert.Equal(host.Replica.Frontier, host.Sent<SyncMessage.NewFrontier>(peer).Frontier);
    }

    [Fact]
    public void A_peer_beyond_the_peer_limit_starts_syncing_when_another_peer_leaves()
    {
        var host = new Host(settings: SyncSettings.Default with { PeersMax = 2 });
        PeerId first = host.Join("1"), second = host.Join("2"), third = host.Join("3"), fourth = host.Join("4"), fifth = host.Join("5");
        Assert.Empty(host.Sent(third));
        host.Leave(third);
        host.Leave(first);
        Assert.Equal(host.Replica.Frontier, host.Sent<SyncMessage.NewFrontier>(fourth).Frontier);
        Assert.Equal(2, host.Sync.Peers);
        host.Leave(second);
        Assert.Equal(host.Replica.Frontier, host.Sent<SyncMessage.NewFrontier>(fifth).Frontier);
        Assert.Equal(2, host.Sync.Peers);
    }

    [Fact]
    public void At_the_peer_limit_an_active_waiting_peer_replaces_a_peer_that_has_long_sent_nothing_new()
    {
        var host = new Host(settings: SyncSettings.Default with { PeersMax = 1 });
        PeerId useful = host.Join("useful"), late = host.Join("late");
        var copy = PeerCopy.Linear(1);
        host.Pass(TimeSpan.FromSeconds(1));
        host.Hear(useful, copy.Frontier());
        host.Answer(useful, copy);
        host.Pass(SyncSettings.Default.KeepAliveEvery - TimeSpan.FromSeconds(1));
        copy.Write("more");
        host.Hear(late, copy.Frontier());
        Assert.Empty(host.Sent(late));
        host.Pass(TimeSpan.FromSeconds(1));
        host.Hear(late, copy.Frontier());
        host.Answer(late, copy);
        Assert.Equal(copy.Count, host.Replica.Count);
        Assert.Equal(1, host.Sync.Peers);
    }

    [Fact]
    public void At_the_peer_limit_peers_that_deliver_no_entries_make_room_for_another_peer_within_seconds()
    {
        var host = new Host(settings: SyncSettings.Default with { PeersMax = 4 });
        PeerId[] crowd = [.. Enumerable.Range(0, 20).Select(i => host.Join($"{i}"))];
        var honest = host.Join("honest");
        for (int second = 0; second < 30; second++)
        {
            foreach (var one in crowd) host.Hear(one, new SyncMessage.NewFrontier(host.Replica.Id, [ContentHash.Of(Encoding.UTF8.GetBytes($"{one} {second}"))]));
            host.Pass(TimeSpan.FromSeconds(1));
        }
        Assert.NotEmpty(host.Sent(honest));
    }

    [Fact, Trait("Category", "Long")]
    public void Many_peers_that_announce_but_never_answer_cannot_starve_an_honest_peer()
    {
        var host = new Host(settings: SyncSettings.Default with { PeersMax = 32 });
        PeerId[] crowd = [.. Enumerable.Range(0, 40).Select(i => host.Join($"{i}"))];
        var honest = host.Join("honest");
        var copy = PeerCopy.Linear(1);
        for (int second = 0; second < 240; second++)
        {
            foreach (var one in crowd) host.Hear(one, new SyncMessage.NewFrontier(host.Replica.Id, [ContentHash.Of(Encoding.UTF8.GetBytes($"{one} {second / 10}"))]));
            if (second % 20 == 0) copy.Write($"{second}");
            host.Hear(honest, copy.Frontier());
            host.Answer(honest, copy);
            if (second % 20 == 19 && second > 60) Assert.Equal(copy.Count, host.Replica.Count);   // by then each of the crowd was asked in vain
            host.Pass(TimeSpan.FromSeconds(1));
        }
    }

    [Fact]
    public void A_stream_of_new_unresponsive_peers_cannot_starve_a_peer_that_failed_once()
    {
        var host = new Host();
        var honest = host.Join("honest");
        var copy = PeerCopy.Linear(1);
        host.Hear(honest, copy.Frontier());
        host.Sent(honest);   // what it was asked for is lost
        var crowd = new Queue<PeerId>();
        for (int second = 0; second < 240; second++)
        {
            for (int i = 0; i < 4; i++)
            {
                crowd.Enqueue(host.Join($"{second} {i}"));
                host.Hear(crowd.Last(), new SyncMessage.NewFrontier(host.Replica.Id, [ContentHash.Of(Encoding.UTF8.GetBytes($"{crowd.Last()}"))]));
                if (crowd.Count > 40) host.Leave(crowd.Dequeue());
            }
            if (second % 40 == 0) copy.Write($"{second}");
            host.Hear(honest, copy.Frontier());
            host.Answer(honest, copy);
            if (second % 40 == 39) Assert.Equal(copy.Count, host.Replica.Count);
            host.Pass(TimeSpan.FromSeconds(1));
        }
    }

    [Fact]
    public void Silent_peers_do_not_delay_announcements_to_the_other_peers()
    {
        var host = new Host();
        PeerId[] peers = [.. Enumerable.Range(0, SyncSettings.Default.PeersMax).Select(i => host.Join($"{i}"))];
        foreach (var peer in peers)
        {
            host.Hear(peer, host.Replica.Frontier());
            host.Hear(peer, new SyncMessage.Prune());
        }
        host.Pass(2 * SyncSettings.Default.KeepAliveEvery);
        host.Hear(peers[30], host.Replica.Frontier());
        foreach (var peer in peers) host.Sent(peer);
        host.Write("news");
        host.Pass(TimeSpan.FromSeconds(1));
        Assert.All(peers, peer => Assert.Equal(host.Replica.Frontier, host.Sent<SyncMessage.NewFrontier>(peer).Frontier));
    }

    [Fact]
    public void Every_peer_beyond_the_peer_limit_is_eventually_sent_the_history_heads()
    {
        var host = new Host(settings: SyncSettings.Default with { PeersMax = 4 });
        PeerId[] peers = [.. Enumerable.Range(0, 20).Select(i => host.Join($"{i}"))];
        host.Pass(20 * SyncSettings.Default.KeepAliveEvery);
        Assert.All(peers, peer => Assert.NotEmpty(host.Sent(peer)));
    }

    [Fact]
    public void History_heads_that_do_not_fit_one_message_are_announced_over_several_messages()
    {
        var replica = MemoryReplica.Fresh();
        for (int i = 0; i < 10_000; i++) replica.Write($"{i}", Position.Of(replica.Id));
        var host = new Host(replica);
        var peer = host.Join("a");
        host.Hear(peer, MemoryReplica.Fresh().Frontier());
        host.Pass(TimeSpan.FromSeconds(20));
        var told = host.Sent(peer).OfType<SyncMessage.NewFrontier>().ToArray();
        Assert.InRange(told.Length, 3, 8);
        Assert.Equal(replica.Frontier, Position.Of([.. told.SelectMany(m => m.Frontier)]));
    }

    [Fact]
    public void A_peer_that_is_catching_up_is_told_of_a_new_write_at_once()
    {
        var history = PeerCopy.Linear(20);
        var host = new Host(history);
        var peers = Enumerable.Range(0, SyncSettings.Default.FloodPeersMax + 5).Select(i => host.Join($"peer {i}")).ToList();
        var hashes = history.Entries.ToList();
        foreach (var peer in peers) host.Hear(peer, new SyncMessage.NewFrontier(history.Id, Position.Of([hashes[10]])));   // half of it has come
        foreach (var peer in peers) host.Sent(peer);
        host.Write("news");
        host.Pass(TimeSpan.FromMilliseconds(100));
        Assert.All(peers, peer => Assert.Equal(host.Replica.Frontier, host.Sent<SyncMessage.NewFrontier>(peer).Frontier));
    }

    [Fact]
    public void A_peer_that_announces_the_same_history_heads_as_ours_gets_no_reply()
    {
        var host = new Host();
        var peer = host.Join("a");
        host.Sent(peer);
        host.Pass(TimeSpan.FromMinutes(2));
        host.Sent(peer);
        host.Hear(peer, host.Replica.Frontier());
        Assert.Empty(host.Sent(peer));
    }

    [Fact]
    public void A_peer_with_older_history_heads_gets_at_most_one_reply_in_15_seconds_unless_there_is_a_new_write()
    {
        var host = new Host(PeerCopy.Linear(3));
        var peer = host.Join("a");
        host.Sent(peer);
        var behind = MemoryReplica.Fresh().Frontier();
        host.Pass(TimeSpan.FromSeconds(16));
        host.Hear(peer, behind);
        host.Sent<SyncMessage.NewFrontier>(peer);
        host.Hear(peer, behind);
        host.Pass(TimeSpan.FromSeconds(13));
        host.Hear(peer, behind);
        Assert.Empty(host.Sent(peer));
        host.Write("more");
        host.Sent<SyncMessage.NewFrontier>(peer);
        host.Pass(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void The_first_write_of_a_burst_is_announced_at_once_and_the_rest_together()
    {
        var host = new Host();
        var peer = host.Join("a");
        host.Sent(peer);
        for (int i = 0; i < 100; i++) host.Write($"{i}");
        Assert.Single(host.Sent(peer));
        host.Pass(SyncSettings.Default.AnnounceEvery);
        Assert.Equal(host.Replica.Frontier, host.Sent<SyncMessage.NewFrontier>(peer).Frontier);
    }

    [Fact]
    public void History_heads_are_announced_again_periodically_only_to_peers_that_have_not_confirmed_them()
    {
        var host = new Host(PeerCopy.Linear(2));
        PeerId silent = host.Join("silent"), agreeing = host.Join("agreeing");
        host.Hear(agreeing, host.Replica.Frontier());
        host.Sent(silent);
        host.Sent(agreeing);
        host.Pass(SyncSettings.Default.KeepAliveEvery);
        Assert.Single(host.Sent(silent));
        Assert.Empty(host.Sent(agreeing));
    }

    // A relay cannot judge, so it may hold hundreds of tips that no peer ever takes.
    [Theory]
    [InlineData(60, 120, 241)]
    [InlineData(640, 12, 30)]
    public void Many_history_heads_that_a_peer_never_fetches_are_announced_less_and_less_often(int tips, int least, int most)
    {
        var replica = MemoryReplica.Fresh();
        var behind = replica.Frontier();
        for (int i = 0; i < tips; i++) replica.Write($"{i}", behind.Frontier);
        var host = new Host(replica);
        var peer = host.Join("refuses");
        for (int round = 0; round < 120; round++)
        {
            host.Hear(peer, behind);
            host.Pass(SyncSettings.Default.KeepAliveEvery);
        }
        Assert.InRange(host.Sent(peer).Count, least, most);

        // The peer moves on, and is answered as soon as ever.
        host.Hear(peer, new SyncMessage.NewFrontier(replica.Id, Position.Of(replica.Frontier.First())));
        host.Pass(SyncSettings.Default.KeepAliveEvery * 2);
        Assert.NotEmpty(host.Sent(peer));
    }

    [Fact]
    public void A_long_history_is_announced_to_a_TypeScript_peer_in_stages()
    {
        var host = new Host(PeerCopy.Linear(1_200), SyncSettings.Default with { OriginalStageEntries = 500 });
        var peer = host.Join("original", PeerKind.Original);
        foreach (int expected in new[] { 499, 999, 1_200 })
        {
            var frontier = host.Sent<SyncMessage.NewFrontier>(peer).Frontier;
            Assert.Equal([host.Replica.HeaderAt(expected).Hash], frontier);
            host.Hear(peer, new SyncMessage.NewFrontier(host.Replica.Id, frontier));
        }
        Assert.Empty(host.Sent(peer));
    }

    [Fact]
    public void A_TypeScript_peer_that_makes_no_progress_is_eventually_sent_the_latest_history_heads()
    {
        var host = new Host(PeerCopy.Linear(1_200));
        var peer = host.Join("original", PeerKind.Original);
        host.Pass(TimeSpan.FromMinutes(2));
        Assert.Equal(host.Replica.Frontier, Assert.IsType<SyncMessage.NewFrontier>(host.Sent(peer)[^1]).Frontier);
    }

    [Fact]
    public void One_sync_announcement_carries_at_most_the_maximum_number_of_history_heads()
    {
        var replica = MemoryReplica.Fresh();
        for (int i = 0; i < WireLimits.HashesMax + 50; i++) replica.Write($"{i}", [replica.Id]);
        var host = new Host(replica);
        Assert.Equal(WireLimits.HashesMax, host.Sent<SyncMessage.NewFrontier>(host.Join("a")).Frontier.Count);
    }

    [Fact]
    public void Announcements_pause_for_a_peer_that_does_not_read_and_resume_with_the_latest_heads()
    {
        var host = new Host(settings: SyncSettings.Default with { InFlightBytesPerPeerMax = 1_000 }) { Drains = false };
        var peer = host.Join("a");
        for (int i = 0; i < 50; i++) { host.Write($"{i}"); host.Pass(TimeSpan.FromMilliseconds(30)); }
        int sent = host.Sent(peer).Count;
        Assert.InRange(sent, 2, 10);
        host.Do(new SyncInput.Drained(peer, 1_000, host.Now));
        Assert.Equal(host.Replica.Frontier, host.Sent<SyncMessage.NewFrontier>(peer).Frontier);
    }

    [Fact]
    public void A_sync_announcement_for_another_object_is_ignored_without_a_penalty()
    {
        var host = new Host();
        var peer = host.Join("a");
        host.Sent(peer);
        host.Hear(peer, new SyncMessage.NewFrontier(ContentHash.Of("other"u8), [ContentHash.Of("tip"u8)]));
        Assert.Empty(host.Sent(peer));
        Assert.Equal(0, host.ChargeOf(peer));
    }

    [Fact]
    public void A_peer_beyond_the_peer_limit_is_sent_nothing()
    {
        var host = new Host(settings: SyncSettings.Default with { PeersMax = 2 });
        host.Join("a");
        host.Join("b");
        Assert.Empty(host.Sent(host.Join("c")));
        Assert.Equal(2, host.Sync.Peers);
    }
}
