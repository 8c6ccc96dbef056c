using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tests.Wire;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>What passes between two of our nodes that both read packed entries.</summary>
public class PackedEntriesTests
{
    [Fact]
    public void New_entries_are_pushed_at_once_to_an_up_to_date_peer_that_supports_compressed_entry_batches()
    {
        var host = new Host(PeerCopy.Linear(3));
        PeerId peer = host.Join("a", takesEntries: true), older = host.Join("older");
        host.Hear(peer, host.Replica.Frontier());
        host.Hear(older, host.Replica.Frontier());
        host.SentEntries(peer);
        host.Sent(older);
        Header first = host.Write("1"), second = host.Write("2");
        Assert.Equal([[first.Hash], [second.Hash]], host.SentEntries(peer).Select(NamesIn));   // without a pause
        Assert.Equal([first.Hash], host.Sent<SyncMessage.NewFrontier>(older).Frontier);
        host.Pass(SyncSettings.Default.AnnounceEvery);
        Assert.Empty(host.SentEntries(peer));
        Assert.Equal([second.Hash], host.Sent<SyncMessage.NewFrontier>(older).Frontier);
    }

    [Fact]
    public void No_announcement_is_scheduled_if_all_peers_were_already_sent_the_entries()
    {
        var host = new Host(PeerCopy.Linear(3));
        var peer = host.Join("a", takesEntries: true);
        host.Hear(peer, host.Replica.Frontier());
        host.Write("1");
        host.Write("2");
        Assert.False(host.IsArmed(SyncTimerKind.Announce));
        host.Join("older");
        host.Write("3");
        Assert.True(host.IsArmed(SyncTimerKind.Announce));
    }

    [Fact]
    public void A_peer_that_is_far_behind_is_sent_only_heads_until_it_has_fetched_the_history()
    {
        var host = new Host(PeerCopy.Linear(1_000));
        var peer = host.Join("a", takesEntries: true);
        host.Hear(peer, MemoryReplica.Fresh().Frontier());
        host.SentEntries(peer);
        host.Write("more");
        var (entries, frontier) = Read(Assert.Single(host.SentEntries(peer)));
        Assert.Empty(entries);
        Assert.Equal(host.Replica.Frontier, frontier);
        host.Hear(peer, new SyncMessage.HeaderRequest("0123456789abcdef", host.Replica.Id, frontier, [host.Replica.Id],
            MaxHeaders: 10_000, AutoPayload: true) { Packed = true });
        var answer = host.SentEntries(peer);
        Assert.Equal(host.Replica.Entries.Skip(1), answer.SelectMany(NamesIn));
        Assert.Equal(0, answer[^1].Number);
        var next = host.Write("next");   // now it has all before this
        Assert.Equal([next.Hash], NamesIn(Assert.Single(host.SentEntries(peer))));
    }

    [Fact]
    public void The_next_stage_of_a_long_history_is_announced_halfway_through_the_current_stage_and_sent_without_overlap()
    {
        var host = new Host(PeerCopy.Linear(1_000), SyncSettings.Default with { NativeStageEntries = 100 });
        var peer = host.Join("a", takesEntries: true);
        var stage = Read(Assert.Single(host.SentEntries(peer))).Frontier;
        Assert.Equal([host.Replica.HeaderAt(99).Hash], stage);
        Position stored = [host.Replica.Id];
        Assert.Equal(Enumerable.Range(1, 99), Ask(stage));

        stored = [host.Replica.HeaderAt(40).Hash];
        Assert.Equal(stage, Tell());
        stored = [host.Replica.HeaderAt(60).Hash];
        var next = Tell();
        Assert.Equal([host.Replica.HeaderAt(160).Hash], next);
        Assert.Equal(Enumerable.Range(100, 61), Ask(next));
        Assert.Equal(Enumerable.Range(61, 39), Ask(stage));   // it has dropped them

        IEnumerable<int> Ask(Position start)
        {
            host.Hear(peer,
                new SyncMessage.HeaderRequest("0123456789abcdef", host.Replica.Id, start, stored, MaxHeaders: 10_000, AutoPayload: true) { Packed = true });
            return host.SentEntries(peer).SelectMany(NamesIn).Select(name => host.Replica.TryIndex(name, out int index) ? index : -1);
        }

        Position Tell()
        {
            host.Pass(SyncSettings.Default.PushBackEvery);
            host.SentEntries(peer);
            host.Hear(peer, EntriesMessageTests.News(stored, []));
            return Read(host.SentEntries(peer)[^1]).Frontier;
        }
    }

    [Fact]
    public void A_large_entry_is_announced_instead_of_pushed()
    {
        var host = new Host(PeerCopy.Linear(3));
        var peer = host.Join("a", takesEntries: true);
        host.Hear(peer, host.Replica.Frontier());
        host.SentEntries(peer);
        host.Write(new string('x', 100_000));
        Assert.Empty(NamesIn(Assert.Single(host.SentEntries(peer))));
    }

    [Fact]
    public void Entries_written_while_a_send_is_in_progress_are_pushed_in_one_message()
    {
        var host = new Host(PeerCopy.Linear(3)) { Drains = false };
        var peer = host.Join("a", takesEntries: true);
        host.Hear(peer, host.Replica.Frontier());
        host.SentEntries(peer);
        host.Drain(peer);
        host.Write("0");
        for (int i = 1; i <= 10; i++) host.Write($"{i}");
        Assert.Single(NamesIn(Assert.Single(host.SentEntries(peer))));
        host.Drain(peer);
        Assert.Equal(10, NamesIn(Assert.Single(host.SentEntries(peer))).Length);
    }

    [Fact]
    public void A_pushed_entry_is_admitted_without_a_request_and_is_confirmed_to_its_sender()
    {
        var (host, peer, copy) = Level();
        var entry = copy.Write("news");
        host.Hear(peer, EntriesMessageTests.News(copy.Frontier, EntriesMessageTests.TextsOf(copy, copy.Count - 1)));
        Assert.Equal(entry.Hash, Assert.Single(host.Offered).Hash);
        Assert.Empty(host.Sent(peer));
        host.Pass(Gossip.ReceiptDelay);
        Assert.Equal(copy.Frontier, Read(Assert.Single(host.SentEntries(peer))).Frontier);
        Assert.Equal(0, host.ChargeOf(peer));
    }

    [Fact]
    public void A_pushed_entry_with_missing_predecessors_is_fetched_together_with_them()
    {
        var (host, peer, copy) = Level();
        copy.Write("missed");
        copy.Write("news");
        host.Hear(peer, EntriesMessageTests.News(copy.Frontier, EntriesMessageTests.TextsOf(copy, copy.Count - 1)));
        Assert.Empty(host.Offered);
        Assert.Equal(0, host.Sync.PendingEntries);
        var asked = host.Sent<SyncMessage.HeaderRequest>(peer);
        Assert.True(asked.Packed);
        host.Hear(peer, EntriesMessageTests.Answer(asked.RequestId, 0, EntriesMessageTests.TextsOf(copy, copy.Count - 2)));
        Assert.Equal(copy.Entries.TakeLast(2), host.Offered.Select(e => e.Hash));
    }

    [Fact]
    public void A_peer_that_pushes_duplicate_entries_is_asked_once_to_stop_pushing_and_only_if_there_are_many_peers()
    {
        var (host, peer, copy) = Level();
        copy.Write("news");
        byte[] news = EntriesMessageTests.News(copy.Frontier, EntriesMessageTests.TextsOf(copy, copy.Count - 1));
        host.Hear(peer, news);
        host.Hear(peer, news);
        Assert.Empty(host.Sent(peer));
        for (int i = 0; i < SyncSettings.Default.FloodPeersMax; i++) host.Join($"other {i}", takesEntries: true);
        host.Hear(peer, news);
        Assert.Empty(host.Sent(peer));   // it has just brought something new
        host.Pass(TimeSpan.FromSeconds(2));
        host.Sent(peer);
        host.Hear(peer, news);
        host.Hear(peer, news);
        host.Sent<SyncMessage.Prune>(peer);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void A_peer_is_not_asked_to_stop_pushing_because_of_an_entry_that_first_came_from_a_partial_copy(bool isPart, int pruned)
    {
        var (host, peer, copy) = Level();
        for (int i = 0; i < SyncSettings.Default.FloodPeersMax; i++) host.Join($"other {i}", takesEntries: true);
        var writer = new PeerId("writer");
        host.Do(new SyncInput.PeerJoined(writer, PeerKind.Native, host.Now) { TakesEntries = true, IsPart = isPart });
        host.Pass(TimeSpan.FromSeconds(2));
        host.Sent(peer);
        copy.Write("news");
        byte[] news = EntriesMessageTests.News(copy.Frontier, EntriesMessageTests.TextsOf(copy, copy.Count - 1));
        host.Hear(writer, news);
        host.Hear(peer, news);
        Assert.Equal(pruned, host.Sent(peer).OfType<SyncMessage.Prune>().Count());
    }

    [Fact]
    public void A_peer_that_asked_to_stop_pushed_entries_gets_delayed_announcements_until_it_requests_entries()
    {
        var host = new Host(PeerCopy.Linear(3));
        PeerId[] peers = [.. Enumerable.Range(0, SyncSettings.Default.FloodPeersMax + 1).Select(i => host.Join($"{i}", takesEntries: true))];
        foreach (var peer in peers) host.Hear(peer, host.Replica.Frontier());
        host.Hear(peers[0], new SyncMessage.Prune());
        foreach (var peer in peers) host.SentEntries(peer);
        host.Write("1");
        Assert.Empty(host.SentEntries(peers[0]));
        Assert.Single(NamesIn(Assert.Single(host.SentEntries(peers[1]))));
        host.Pass(SyncSettings.Default.LazyAfter * 4);
        Assert.Empty(NamesIn(Assert.Single(host.SentEntries(peers[0]))));
        host.Hear(peers[0], new SyncMessage.HeaderRequest("0123456789abcdef", host.Replica.Id, host.Replica.Frontier, [host.Replica.Id],
            MaxHeaders: 100, AutoPayload: true) { Packed = true });
        host.SentEntries(peers[0]);
        host.Write("2");
        Assert.Single(NamesIn(Assert.Single(host.SentEntries(peers[0]))));
    }

    [Fact]
    public void A_peer_that_asked_to_stop_pushed_entries_gets_them_again_when_few_peers_remain()
    {
        var host = new Host(PeerCopy.Linear(3));
        PeerId[] peers = [.. Enumerable.Range(0, SyncSettings.Default.FloodPeersMax + 1).Select(i => host.Join($"{i}", takesEntries: true))];
        foreach (var peer in peers) host.Hear(peer, host.Replica.Frontier());
        host.Hear(peers[0], new SyncMessage.Prune());
        host.Leave(peers[1]);
        host.SentEntries(peers[0]);
        host.Write("1");
        host.Write("2");
        Assert.Equal(2, host.SentEntries(peers[0]).SelectMany(NamesIn).Count());
    }

    [Fact]
    public void A_delayed_announcement_is_still_sent_if_another_timer_was_due_first()
    {
        var settings = SyncSettings.Default;
        var host = new Host(PeerCopy.Linear(3), settings with { LazyAfter = settings.PruneAfter * 2 });
        PeerId[] peers = [.. Enumerable.Range(0, settings.FloodPeersMax + 1).Select(i => host.Join($"{i}", takesEntries: i == 0))];
        foreach (var peer in peers) host.Hear(peer, host.Replica.Frontier());
        host.Hear(peers[0], new SyncMessage.Prune());
        host.SentEntries(peers[0]);
        host.Write("news");   // the older peers are told, and may not ask: that is looked at first
        host.Pass(settings.PruneAfter * 3.5);
        Assert.Single(host.SentEntries(peers[0]));
    }

    [Fact]
    public void Entries_of_a_compressed_sync_response_are_admitted_as_each_message_arrives()
    {
        var (host, peer, copy) = Level();
        for (int i = 0; i < 500; i++) copy.Write($"more {i}");
        host.Hear(peer, copy.Frontier());
        var asked = host.Sent<SyncMessage.HeaderRequest>(peer);
        var texts = EntriesMessageTests.TextsOf(copy, 4);
        host.Hear(peer, EntriesMessageTests.Answer(asked.RequestId, 300, texts[..200]));
        Assert.Equal(200, host.Offered.Count);
        host.Hear(peer, EntriesMessageTests.Answer(asked.RequestId, 0, texts[200..]));
        Assert.Equal(copy.Frontier, host.Replica.Frontier);
        Assert.Empty(host.Sent(peer));
        Assert.True(host.Sync.IsIdle);
    }

    [Fact]
    public void A_history_too_long_for_one_compressed_response_is_fetched_by_requesting_entry_headers_instead()
    {
        var host = new Host(PeerCopy.Linear(100), SyncSettings.Default with { HeadersPerResponseMax = 50 });
        var peer = host.Join("a", takesEntries: true);
        host.SentEntries(peer);
        host.Hear(peer, new SyncMessage.HeaderRequest("0123456789abcdef", host.Replica.Id, host.Replica.Frontier, [host.Replica.Id],
            MaxHeaders: 1_000, AutoPayload: true) { Packed = true });
        var answer = Assert.Single(host.SentEntries(peer));
        Assert.Equal((50, 0), (answer.Number, NamesIn(answer).Length));

        var (asking, other, copy) = Level();
        for (int i = 0; i < 500; i++) copy.Write($"more {i}");
        asking.Hear(other, copy.Frontier());
        asking.Hear(other, EntriesMessageTests.Answer(asking.Sent<SyncMessage.HeaderRequest>(other).RequestId, 50, []));
        Assert.False(asking.Sent<SyncMessage.HeaderRequest>(other).Packed);
        Assert.Equal(0, asking.ChargeOf(other));
    }

    [Fact]
    public void A_peer_with_a_long_history_is_asked_for_it_although_many_other_peers_never_answer()
    {
        var (host, peer, copy) = Level();
        for (int i = 0; i < 500; i++) copy.Write($"more {i}");
        for (int i = 0; i < 40; i++)
        {
            host.Hear(host.Join($"silent {i}", takesEntries: true), new SyncMessage.NewFrontier(host.Replica.Id, [ContentHash.Of([(byte)i])]));
            if (i == 2)
            {
                host.Hear(peer, copy.Frontier());
                host.Hear(peer, EntriesMessageTests.Answer(host.Sent<SyncMessage.HeaderRequest>(peer).RequestId, 500, []));
            }
            host.Pass(TimeSpan.FromSeconds(1));
        }
        Assert.Contains(host.Sent(peer), asked => asked is SyncMessage.HeaderRequest { MaxHeaders: > 500 });
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(33, 300)]
    [InlineData(40, 1_000)]
    [InlineData(64, 700)]
    public void A_peer_with_a_long_history_is_asked_for_it_although_silent_peers_keep_taking_its_place_under_the_peer_limit(
        int strangers, int everyMilliseconds)
    {
        var host = new Host(settings: SyncSettings.Default with { PeersMax = 32 });
        PeerId[] crowd = [.. Enumerable.Range(0, strangers).Select(i => host.Join($"silent {i}", takesEntries: true))];
        var honest = host.Join("honest", takesEntries: true);
        var copy = PeerCopy.Linear(500);
        int mostAsked = 0;
        for (int at = 0; at < 240_000 && mostAsked < 500; at += everyMilliseconds)
        {
            foreach (var one in crowd) host.Hear(one, new SyncMessage.NewFrontier(host.Replica.Id, [ContentHash.Of(Encoding.UTF8.GetBytes($"{one} {at}"))]));
            host.Hear(honest, copy.Frontier());
            foreach (var asked in host.Sent(honest).OfType<SyncMessage.HeaderRequest>())
            {
                mostAsked = Math.Max(mostAsked, asked.MaxHeaders);
                if (asked.MaxHeaders < 500) host.Hear(honest, EntriesMessageTests.Answer(asked.RequestId, 500, []));   // too many for this request
            }
            host.Pass(TimeSpan.FromMilliseconds(everyMilliseconds));
        }
        Assert.InRange(mostAsked, 500, int.MaxValue);
    }

    [Fact, Trait("Category", "Long")]
    public void An_endless_compressed_sync_response_is_cut_off_and_penalized()
    {
        var (host, peer, copy) = Level();
        copy.Write("announced");
        host.Hear(peer, copy.Frontier());
        string id = host.Sent<SyncMessage.HeaderRequest>(peer).RequestId;
        var other = PeerCopy.Linear(3);
        for (int i = 0; i < 200 && host.ChargeOf(peer) == 0; i++)
        {
            for (int j = 0; j < 1_000; j++) other.Write($"{i} {j}");
            host.Hear(peer, EntriesMessageTests.Answer(id, 1_000_000, EntriesMessageTests.TextsOf(other, other.Count - 1_000)));
        }
        Assert.NotEqual(0, host.ChargeOf(peer));
        Assert.InRange(host.Offered.Count, 0, SyncSettings.Default.HeadersPerResponseMax);
    }

    [Fact]
    public void A_peer_that_responds_with_other_entries_than_it_announced_is_penalized()
    {
        var (host, peer, copy) = Level();
        copy.Write("announced");
        host.Hear(peer, copy.Frontier());
        var other = PeerCopy.Linear(3);
        other.Write("something else");
        host.Hear(peer, EntriesMessageTests.Answer(host.Sent<SyncMessage.HeaderRequest>(peer).RequestId, 0, EntriesMessageTests.TextsOf(other, 4)));
        Assert.NotEqual(0, host.ChargeOf(peer));
    }

    [Fact]
    public void Entries_that_do_not_fit_the_sync_buffer_are_requested_again_when_there_is_room()
    {
        var (host, peer, copy) = Level(SyncSettings.Default with { PendingPayloadBytesMax = 20_000 });
        host.Judge = _ => null;   // the object takes its time
        for (int i = 0; i < 20; i++) copy.Write($"{i} {new string('x', 2_000)}");
        host.Hear(peer, copy.Frontier());
        string id = host.Sent<SyncMessage.HeaderRequest>(peer).RequestId;
        host.Hear(peer, EntriesMessageTests.Answer(id, 0, EntriesMessageTests.TextsOf(copy, 4)));
        Assert.InRange(host.Offered.Count, 5, 15);
        Assert.Equal(id, host.Sent<SyncMessage.CancelRequest>(peer).RequestId);
        host.Judge = null;
        foreach (var entry in host.Offered.ToArray()) host.Admit(entry);
        var again = host.Sent<SyncMessage.HeaderRequest>(peer);
        Assert.True(again.Packed);
        Assert.Equal(0, host.ChargeOf(peer));
    }

    [Fact]
    public void A_compressed_entry_larger_than_the_sync_buffer_is_still_admitted()
    {
        var (host, peer, copy) = Level(SyncSettings.Default with { PendingPayloadBytesMax = 20_000 });
        copy.Write(new string('x', 30_000));
        copy.Write("after it");
        host.Hear(peer, copy.Frontier());
        foreach (int from in (int[])[4, 5])
        {
            string id = host.Sent<SyncMessage.HeaderRequest>(peer).RequestId;
            host.Hear(peer, EntriesMessageTests.Answer(id, 0, EntriesMessageTests.TextsOf(copy, from)));
        }
        Assert.Equal(copy.Count, host.Replica.Count);
    }

    private static (Host Host, PeerId Peer, MemoryReplica Copy) Level(SyncSettings? settings = null)
    {
        var host = new Host(PeerCopy.Linear(3), settings);
        var peer = host.Join("a", takesEntries: true);
        var copy = PeerCopy.Linear(3);
        host.Hear(peer, copy.Frontier());
        host.SentEntries(peer);
        return (host, peer, copy);
    }

    private static ContentHash[] NamesIn(EntriesMessage message) => [.. Read(message).Entries.Select(e => e.Hash)];

    private static (List<Entry> Entries, Position Frontier) Read(EntriesMessage message)
    {
        Assert.True(message.TryRead(out var entries, out var frontier, out var why), why.ToString());
        return ([.. entries.Select(e => e.Entry)], frontier);
    }
}
