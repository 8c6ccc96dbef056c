using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tests.Wire;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>What a peer can make the machine hold, and for how long.</summary>
public class FetcherBoundsTests
{
    [Fact]
    public void A_bounded_set_evicts_its_oldest_items()
    {
        var set = new BoundedSet<int>(3);
        for (int i = 0; i < 5; i++) set.Add(i);
        Assert.Equal([false, false, true, true, true], Enumerable.Range(0, 5).Select(set.Contains));
    }

    [Fact]
    public void An_endless_chain_of_entry_headers_is_dropped_and_its_sender_is_penalized()
    {
        var host = new Host(settings: SyncSettings.Default with { PendingEntriesPerPeerMax = 500, HeadersPerResponseMax = 100 });
        var peer = host.Join("a");
        var chain = PeerCopy.Linear(2_000).Headers();
        host.Hear(peer, new SyncMessage.NewFrontier(host.Replica.Id, [chain[0].Hash]));
        for (int at = 0; at < 2_000 && host.ChargeOf(peer) == 0; at += 100)
        {
            Assert.InRange(host.Sync.PendingEntries, 0, 600);
            var request = host.Sent(peer).OfType<SyncMessage.HeaderRequest>().Single();
            host.Hear(peer, new SyncMessage.HeaderResponseMeta(request.RequestId, HeaderCount: 100, Complete: false, PayloadCount: 0));
            host.Hear(peer, new SyncMessage.HeaderBatch(request.RequestId, 0, chain[at..(at + 100)]));
        }
        Assert.Equal(50, host.ChargeOf(peer));
        Assert.Equal(0, host.Sync.PendingEntries);
    }

    [Fact]
    public void Incomplete_chains_of_entry_headers_that_fill_the_sync_buffer_do_not_block_an_honest_peer()
    {
        var host = new Host(settings: SyncSettings.Default with { PendingEntriesMax = 300, PendingEntriesPerPeerMax = 250 });
        var strangers = new[] { "a", "b" }.Select(name => (Peer: host.Join(name), Copy: MemoryReplica.Fresh())).ToArray();
        foreach (var (peer, copy) in strangers)
        {
            for (int i = 0; i < 1_000; i++) copy.Write($"{peer} {i}");
            host.Hear(peer, copy.Frontier());
        }
        foreach (var (peer, copy) in strangers)
        {
            string id = host.Sent(peer).OfType<SyncMessage.HeaderRequest>().First().RequestId;
            host.Hear(peer, new SyncMessage.HeaderResponseMeta(id, HeaderCount: 200, Complete: false, PayloadCount: 0));
            host.Hear(peer, new SyncMessage.HeaderBatch(id, 0, copy.Headers()[..200]));
        }
        var honest = host.Join("honest");
        var good = PeerCopy.Linear(20);
        host.Hear(honest, good.Frontier());
        for (int seconds = 0; seconds < 20 && host.Replica.Count < good.Count; seconds++)
        {
            host.Answer(honest, good);
            host.Pass(TimeSpan.FromSeconds(1));
        }
        Assert.Equal(good.Count, host.Replica.Count);
        Assert.Equal(0, host.ChargeOf(honest));
    }

    [Fact]
    public void The_buffer_cost_of_a_pending_entry_header_grows_with_its_number_of_predecessors()
    {
        var (host, peer, _) = PeerCopy.Told(3);
        host.Sent(peer);
        var wide = new Header(ContentHash.Of("any"u8), Position.Of([.. Enumerable.Range(0, 1_000).Select(i => ContentHash.Of(BitConverter.GetBytes(i)))]));
        var pending = new PendingEntries(host.Replica, SyncSettings.Default, new(0));
        pending.Add(wide, pending.ShareOf(peer));
        Assert.Equal(1, pending.Count);
        Assert.InRange(pending.Weight, 200, 1_000);
        pending.Drop(pending.ShareOf(peer));
        Assert.Equal((0, 0, 0), (pending.Count, pending.Weight, pending.MissingHeaders.Count));
    }

    [Fact]
    public void A_sync_request_asks_for_no_more_entry_headers_than_fit_the_buffer()
    {
        var (host, peer, _) = PeerCopy.Told(50, SyncSettings.Default with { PendingEntriesMax = 40 });
        Assert.Equal(40, host.Sent<SyncMessage.HeaderRequest>(peer).MaxHeaders);
    }

    [Fact]
    public void Fetching_pauses_at_the_payload_buffer_limit_and_resumes_as_entries_are_admitted()
    {
        var (host, peer, copy) = PeerCopy.Told(200, SyncSettings.Default with { PendingPayloadBytesMax = 10_000 });
        var waiting = new Queue<Entry>();
        host.Judge = e => { waiting.Enqueue(e); return null; };
        host.Serve(peer, copy, host.Sent<SyncMessage.HeaderRequest>(peer).RequestId);
        Assert.InRange(host.Sync.PendingPayloadBytes, 5_000, 10_000);
        for (int rounds = 0; rounds < 100 && host.Replica.Count < copy.Count; rounds++)
        {
            while (waiting.TryDequeue(out var entry)) host.Admit(entry);
            foreach (var asked in host.Sent(peer).OfType<SyncMessage.PayloadRequest>())
            {
                host.Hear(peer, new SyncMessage.PayloadResponseMeta(asked.RequestId, asked.Hashes.Count));
                host.ServePayloads(peer, copy, asked.RequestId, asked.Hashes);
            }
            Assert.InRange(host.Sync.PendingPayloadBytes, 0, 10_000);
        }
        Assert.Equal(copy.Count, host.Replica.Count);
        Assert.Empty(host.Charges);
    }

    [Fact]
    public void An_entry_payload_larger_than_the_sync_buffer_is_still_fetched()
    {
        var host = new Host(settings: SyncSettings.Default with { PendingPayloadBytesMax = 10_000 });
        var peer = host.Join("a");
        var copy = MemoryReplica.Fresh();
        foreach (int length in (int[])[10, 20_000, 10, 20_000, 10]) copy.Write(new string('x', length));
        host.Hear(peer, copy.Frontier());
        host.Answer(peer, copy);
        Assert.Equal(copy.Count, host.Replica.Count);
    }

    [Fact]
    public void Too_many_entry_payloads_that_arrive_before_their_predecessors_are_dropped_and_their_sender_is_penalized()
    {
        var (host, peer, copy) = PeerCopy.Told(200, SyncSettings.Default with { PendingPayloadBytesMax = 10_000 });
        var id = host.Sent<SyncMessage.HeaderRequest>(peer).RequestId;
        host.ServeHeaders(peer, copy, id, auto: true);
        host.Hear(peer, new SyncMessage.PayloadResponseMeta(id, 200));
        host.ServePayloads(peer, copy, id, copy.Entries.Skip(1).Reverse());
        Assert.InRange(host.ChargeOf(peer), 25, 35);
        Assert.Equal(0, host.Sync.PendingPayloadBytes);
    }

    [Fact]
    public void Entry_payloads_that_arrive_before_their_predecessors_share_one_memory_limit_across_objects()
    {
        var copy = MemoryReplica.Fresh();
        for (int i = 0; i < 200; i++) copy.Write($"{i} {new string('x', 1_000)}");
        var room = new WaitingEntriesBudget(200_000);
        Host[] hosts = [.. Enumerable.Range(0, 10).Select(_ => new Host(settings: SyncSettings.Default with { PendingPayloadBytesMax = 400_000 }, waitingRoom: room))];
        foreach (var host in hosts)
        {
            var liar = host.Join("liar", takesEntries: true);
            host.Hear(liar, EntriesMessageTests.News(copy.Frontier, []));
            host.Hear(liar, EntriesMessageTests.Answer(host.Sent<SyncMessage.HeaderRequest>(liar).RequestId, 1, EntriesMessageTests.TextsOf(copy, 2)));   // all but the first
        }
        Assert.InRange(hosts.Sum(host => host.Sync.PendingPayloadBytes), 200_000, 350_000);
        foreach (var host in hosts)
        {
            var honest = host.Join("honest");
            host.Hear(honest, new SyncMessage.NewFrontier(copy.Id, copy.Frontier));
            for (int seconds = 0; seconds < 60 && host.Replica.Count < copy.Count; seconds++)
            {
                host.Answer(honest, copy);
                host.Pass(TimeSpan.FromSeconds(1));
            }
            Assert.Equal(copy.Count, host.Replica.Count);
            Assert.Equal(0, host.ChargeOf(honest));
        }
        Assert.False(room.IsHeldOverLimit);
    }

    [Fact]
    public void A_few_unrequested_sync_responses_just_after_joining_are_tolerated_and_further_ones_are_penalized()
    {
        var (host, peer, copy) = PeerCopy.Told(20);
        for (int i = 0; i < 8; i++) Answer($"asked before {i}");
        Assert.Empty(host.Charges);
        host.Hear(peer, new SyncMessage.PayloadResponseMeta("one too many", 10));
        Assert.Equal(10, host.ChargeOf(peer));
        Answer("asked before 3");   // the rest of it, or all once more
        Assert.Equal(10, host.ChargeOf(peer));
        host.Serve(peer, copy, host.Sent<SyncMessage.HeaderRequest>(peer).RequestId);
        Assert.Equal(copy.Count, host.Replica.Count);

        void Answer(string id)
        {
            host.Hear(peer, new SyncMessage.PayloadResponseMeta(id, 10));
            host.ServePayloads(peer, copy, id, copy.Entries.Skip(1).Take(10));
        }
    }

    [Fact]
    public void An_unrequested_sync_response_long_after_joining_is_penalized()
    {
        var host = new Host();
        var peer = host.Join("a");
        host.Pass(SyncSettings.Default.RequestTimeout);
        for (int i = 1; i <= 3; i++)
        {
            host.Hear(peer, new SyncMessage.HeaderResponseMeta("nobody asked", HeaderCount: 1, Complete: false, PayloadCount: 0));
            Assert.Equal(10 * i, host.ChargeOf(peer));
        }
    }

    [Fact]
    public void A_peer_at_the_penalty_limit_is_neither_asked_nor_answered()
    {
        var (host, peer, copy) = PeerCopy.Told(3, SyncSettings.Default with { ChargeMax = 10 });
        host.Sent(peer);
        host.Hear(peer, "rubbish"u8.ToArray());
        host.Sent(peer);
        host.Hear(peer, copy.Frontier());
        host.Hear(peer, new SyncMessage.HeaderRequest("r", host.Replica.Id, host.Replica.Frontier, [], MaxHeaders: 10, AutoPayload: true));
        host.Pass(TimeSpan.FromMinutes(2));
        host.Write("more");
        Assert.Empty(host.Sent(peer));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(0, false)]
    public void Sync_penalty_points_decay_over_time(int forgiven, bool answered)
    {
        var host = new Host(settings: SyncSettings.Default with { ChargeMax = 20 });
        var peer = host.Join("a");
        host.Hear(peer, "rubbish"u8.ToArray());
        host.Pass(forgiven * SyncSettings.Default.KeepAliveEvery);
        host.Hear(peer, "rubbish"u8.ToArray());
        host.Sent(peer);
        host.Hear(peer, new SyncMessage.InitRequest(host.Replica.Id));
        Assert.Equal(answered, host.Sent(peer).Count > 0);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Fetching_stays_bounded_and_recovers_after_corrupted_and_lost_messages(int seed)
    {
        var random = new Random(seed);
        var host = new Host(settings: SyncSettings.Default with { ChargeMax = int.MaxValue });
        var peer = host.Join("a");
        var copy = PeerCopy.Linear(30);
        for (int round = 0; round < 300; round++)
        {
            host.Hear(peer, copy.Frontier());
            var id = host.Sent(peer).OfType<SyncMessage.HeaderRequest>().LastOrDefault()?.RequestId ?? "none";
            foreach (var message in Answer(copy, id))
            {
                var buffer = new Model.Json.JsonBuffer();
                message.Write(buffer);
                var bytes = buffer.Written.ToArray();
                if (random.Next(8) == 0) bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
                if (random.Next(40) == 0) continue;
                host.Hear(peer, bytes);
                if (random.Next(10) == 0) host.Pass(TimeSpan.FromMilliseconds(random.Next(3_000)));
            }
            Assert.InRange(host.Sync.PendingEntries, 0, 40);
        }
        host.Pass(TimeSpan.FromMinutes(10));
        host.Hear(peer, copy.Frontier());
        host.Pass(TimeSpan.FromMinutes(2));
        if (host.Replica.Count < copy.Count) host.Serve(peer, copy, host.Sent(peer).OfType<SyncMessage.HeaderRequest>().Last().RequestId);
        Assert.True(host.Replica.Contains(copy.HeaderAt(1).Hash), $"seed {seed}");
    }

    private static IEnumerable<SyncMessage> Answer(MemoryReplica copy, string id)
    {
        yield return new SyncMessage.HeaderResponseMeta(id, copy.Count - 1, Complete: true, copy.Count - 1);
        yield return new SyncMessage.HeaderBatch(id, 0, copy.Headers());
        yield return new SyncMessage.PayloadResponseMeta(id, copy.Count - 1);
        int sequence = 0;
        foreach (var hash in copy.Entries.Skip(1)) yield return copy.Payload(id, sequence++, hash);
    }
}
