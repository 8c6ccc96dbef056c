using Hhs.Protocols.Sync;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>Who is asked for payloads, who instead of whom, and what becomes of what a peer had begun.</summary>
public class ManySourcesTests
{
    [Fact]
    public void Payloads_are_fetched_from_another_peer_without_refetching_entry_headers_when_the_first_peer_leaves()
    {
        var (host, peer, copy) = PeerCopy.Told(10);
        host.ServeHeaders(peer, copy, host.Sent<SyncMessage.HeaderRequest>(peer).RequestId, auto: true);
        var other = host.Join("z");
        host.Hear(other, copy.Frontier());
        host.Sent(other);
        host.Leave(peer);
        Assert.Equal(10, host.Sync.PendingEntries);
        var asked = host.Sent(other);
        Assert.DoesNotContain(asked, m => m is SyncMessage.HeaderRequest);
        foreach (var request in asked.OfType<SyncMessage.PayloadRequest>()) host.Answer(other, copy, request);
        host.Answer(other, copy);
        Assert.Equal(copy.Count, host.Replica.Count);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(90, false)]
    public void Entry_headers_from_a_broken_connection_are_kept_for_a_while_so_that_the_fetch_can_resume(int seconds, bool kept)
    {
        var (host, peer, copy) = PeerCopy.Told(10);
        host.Join("keeps the clock going");
        string walk = host.Sent<SyncMessage.HeaderRequest>(peer).RequestId;
        host.Hear(peer, new SyncMessage.HeaderResponseMeta(walk, HeaderCount: 10, Complete: true, PayloadCount: 10));
        host.Hear(peer, new SyncMessage.HeaderBatch(walk, 0, copy.Headers()[..6]));
        host.Leave(peer);
        host.Pass(TimeSpan.FromSeconds(seconds));
        Assert.Equal(kept ? 6 : 0, host.Sync.PendingEntries);

        var again = host.Join("a again");
        host.Sent(again);
        host.Hear(again, copy.Frontier());
        var asked = host.Sent(again).OfType<SyncMessage.HeaderRequest>().Single();
        Assert.Equal(kept ? copy.Headers()[6].Hash : copy.Frontier[0], Assert.Single(asked.Start));
        host.Hear(again, new SyncMessage.HeaderResponseMeta(asked.RequestId, kept ? 4 : 10, Complete: true, PayloadCount: 0));
        host.Hear(again, new SyncMessage.HeaderBatch(asked.RequestId, 0, copy.Headers()[(kept ? 6 : 0)..]));
        host.Answer(again, copy);
        Assert.Equal(copy.Count, host.Replica.Count);
        Assert.Empty(host.Charges);
    }

    [Fact]
    public void Pending_entry_headers_that_only_a_cheating_peer_had_are_dropped()
    {
        var (host, liar, copy) = PeerCopy.Told(10);
        string walk = host.Sent<SyncMessage.HeaderRequest>(liar).RequestId;
        var other = host.Join("z");
        host.Hear(other, new SyncMessage.NewFrontier(copy.Id, [copy.HeaderAt(4).Hash]));
        host.ServeHeaders(liar, copy, walk, auto: true);
        host.Hear(liar, new SyncMessage.PayloadResponseMeta(walk, 10));
        host.Hear(liar, new SyncMessage.PayloadMsg(walk, 0, copy.HeaderAt(1).Hash, "lie"));
        Assert.Equal(4, host.Sync.PendingEntries);
        host.Answer(other, copy);
        Assert.Equal(5, host.Replica.Count);
        Assert.Equal(0, host.ChargeOf(other));
    }

    [Fact]
    public void Payload_requests_are_spread_over_the_peers_that_have_the_entries()
    {
        var (host, first, copy) = PeerCopy.Told(300);
        PeerId second = host.Join("b"), behind = host.Join("c");
        host.Sent(second);
        host.Sent(behind);
        host.Hear(second, copy.Frontier());
        host.Hear(behind, new SyncMessage.NewFrontier(copy.Id, [copy.HeaderAt(100).Hash]));
        host.Sent(behind);
        Begin(host, first, copy);
        var ofSecond = host.Sent(second).OfType<SyncMessage.PayloadRequest>().SelectMany(r => r.Hashes).ToHashSet();
        var ofBehind = host.Sent(behind).OfType<SyncMessage.PayloadRequest>().SelectMany(r => r.Hashes).ToHashSet();
        Assert.NotEmpty(ofSecond);
        Assert.All(ofBehind, hash => Assert.True(copy.TryIndex(hash, out int index) && index <= 100));
        Assert.Empty(ofSecond.Intersect(ofBehind));
        Assert.Empty(host.Charges);
    }

    [Fact]
    public void Overdue_requests_move_to_another_peer_and_the_third_timeout_drops_the_slow_peer()
    {
        var (host, slow, copy) = PeerCopy.Told(700);
        var good = host.Join("z");
        host.Sent(good);
        Begin(host, slow, copy);
        host.Hear(good, copy.Frontier());
        for (int seconds = 0; seconds < 12 && host.ChargeOf(slow) < 100; seconds++)
        {
            host.Pass(SyncSettings.Default.Patience / 2);
            foreach (var asked in host.Sent(good).OfType<SyncMessage.PayloadRequest>()) host.Answer(good, copy, asked);
        }
        Assert.Equal(104, host.ChargeOf(slow));   // 2, 2, and 100
        Assert.True(host.Replica.Count < copy.Count, "it was over before the third time");
        host.Answer(good, copy);
        Assert.Equal(copy.Count, host.Replica.Count);
        Assert.Equal(0, host.ChargeOf(good));
    }

    [Fact]
    public void A_slow_peer_that_delivers_one_large_entry_per_request_is_not_penalized()
    {
        var host = new Host();
        var copy = MemoryReplica.Fresh();
        for (int i = 0; i < 700; i++) copy.Write($"{i} {new string('x', 9_000)}");
        PeerId slow = host.Join("a"), good = host.Join("z");
        host.Hear(slow, copy.Frontier());
        host.Sent(good);
        Begin(host, slow, copy);
        host.Hear(good, copy.Frontier());
        int requests = 0;
        for (int seconds = 0; seconds < 20; seconds++)
        {
            foreach (var asked in host.Sent(slow).OfType<SyncMessage.PayloadRequest>())
            {
                requests++;
                host.Hear(slow, new SyncMessage.PayloadResponseMeta(asked.RequestId, asked.Hashes.Count));
                host.ServePayloads(slow, copy, asked.RequestId, asked.Hashes.Take(1));
            }
            host.Pass(SyncSettings.Default.Patience / 2);
            foreach (var asked in host.Sent(good).OfType<SyncMessage.PayloadRequest>()) host.Answer(good, copy, asked);
        }
        Assert.InRange(requests, 3, 20);
        Assert.Empty(host.Charges);
    }

    [Fact]
    public void A_peer_whose_first_attachment_piece_outlasts_three_requests_is_not_penalized()
    {
        var (host, slow, copy) = PeerCopy.Told(700);
        host.Replica.IsAttachment = true;
        var good = host.Join("z");
        host.Sent(good);
        Begin(host, slow, copy);
        host.Hear(good, copy.Frontier());
        int requests = 0;
        for (int seconds = 0; seconds < 12; seconds++)
        {
            requests += host.Sent(slow).OfType<SyncMessage.PayloadRequest>().Count();
            host.Pass(SyncSettings.Default.Patience / 2);
            foreach (var asked in host.Sent(good).OfType<SyncMessage.PayloadRequest>()) host.Answer(good, copy, asked);
        }
        Assert.InRange(requests, 3, 12);
        Assert.Empty(host.Charges);
    }

    [Fact]
    public void Attachment_pieces_are_requested_only_as_fast_as_they_are_stored()
    {
        var (host, copy) = (new Host(), MemoryReplica.Fresh());
        (host.Replica.IsAttachment, host.Judge) = (true, _ => null);
        for (int i = 0; i < 300; i++) copy.Write(new string('x', 65_536));
        var peer = host.Join("a");
        host.Hear(peer, copy.Frontier());
        host.Answer(peer, copy);
        Assert.InRange(host.Offered.Count, 64, 128);
        host.Judge = null;
        foreach (var entry in host.Offered.ToList()) host.Admit(entry);
        host.Answer(peer, copy);
        Assert.Equal(copy.Frontier, host.Replica.Frontier);
    }

    [Fact]
    public void A_peer_that_lacks_some_payloads_is_not_penalized_and_another_peer_supplies_them()
    {
        var (host, first, copy) = PeerCopy.Told(300);
        var other = host.Join("z");
        host.Hear(other, copy.Frontier());
        host.Sent(other);
        Begin(host, first, copy);
        var asked = host.Sent(first).OfType<SyncMessage.PayloadRequest>().First();
        host.Hear(first, new SyncMessage.PayloadResponseMeta(asked.RequestId, 1));
        host.ServePayloads(first, copy, asked.RequestId, asked.Hashes.Take(1));
        host.Answer(other, copy);
        host.Answer(first, copy);
        host.Answer(other, copy);
        Assert.Equal(copy.Count, host.Replica.Count);
        Assert.Empty(host.Charges);
    }

    // Serves the walks of a history too long for the first of them, and no payload.
    private static void Begin(Host host, PeerId peer, MemoryReplica copy)
    {
        var headers = copy.Headers();
        var first = host.Sent(peer).OfType<SyncMessage.HeaderRequest>().Single();
        host.Hear(peer, new SyncMessage.HeaderResponseMeta(first.RequestId, first.MaxHeaders, Complete: false, PayloadCount: 0));
        host.Hear(peer, new SyncMessage.HeaderBatch(first.RequestId, 0, headers[..first.MaxHeaders]));
        foreach (var rest in host.Sent(peer).OfType<SyncMessage.HeaderRequest>())
        {
            host.Hear(peer, new SyncMessage.HeaderResponseMeta(rest.RequestId, headers.Length - first.MaxHeaders, Complete: true, PayloadCount: 0));
            host.Hear(peer, new SyncMessage.HeaderBatch(rest.RequestId, 0, headers[first.MaxHeaders..]));
        }
    }
}
