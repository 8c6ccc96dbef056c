using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>What an original loses, and how it shows that it did (seen on the wire of original pullers).</summary>
public class GossipWithOriginalsTests
{
    [Fact]
    public void The_first_announcement_of_a_TypeScript_peer_is_answered_even_if_history_heads_were_sent_on_joining()
    {
        var host = new Host(PeerCopy.Linear(3));
        var peer = host.Join("original", PeerKind.Original);
        host.Sent<SyncMessage.NewFrontier>(peer);   // dropped: it is still fetching the create entry
        host.Pass(TimeSpan.FromMilliseconds(5));
        host.Hear(peer, MemoryReplica.Fresh().Frontier());
        Assert.Equal(host.Replica.Frontier, host.Sent<SyncMessage.NewFrontier>(peer).Frontier);
    }

    [Fact]
    public void A_TypeScript_peer_that_catches_up_entry_by_entry_is_answered_only_once()
    {
        var host = new Host(PeerCopy.Linear(50));
        var peer = host.Join("original", PeerKind.Original);
        host.Sent(peer);
        for (int i = 0; i < 50; i++) host.Hear(peer, PeerCopy.Linear(i).Frontier());
        host.Sent<SyncMessage.NewFrontier>(peer);
    }

    [Fact]
    public void A_TypeScript_peer_that_repeats_its_history_heads_is_answered_at_most_once_a_second()
    {
        var host = new Host(PeerCopy.Linear(3));
        var peer = host.Join("original", PeerKind.Original);
        var behind = PeerCopy.Linear(1).Frontier();
        host.Hear(peer, behind);
        host.Sent(peer);
        host.Hear(peer, behind);
        Assert.Empty(host.Sent(peer));
        host.Pass(SyncSettings.Default.RetellEvery);
        host.Hear(peer, behind);
        host.Sent<SyncMessage.NewFrontier>(peer);
    }

    [Fact]
    public void A_TypeScript_peer_that_announces_older_history_heads_than_before_is_answered()
    {
        var host = new Host(PeerCopy.Linear(3));
        var peer = host.Join("original", PeerKind.Original);
        host.Hear(peer, PeerCopy.Linear(2).Frontier());
        host.Sent(peer);
        host.Pass(SyncSettings.Default.RetellEvery);
        host.Hear(peer, MemoryReplica.Fresh().Frontier());
        host.Sent<SyncMessage.NewFrontier>(peer);
    }

    [Fact]
    public void Repeated_diverged_history_heads_from_a_TypeScript_peer_cause_no_announcement_loop()
    {
        var host = new Host(PeerCopy.Linear(3));
        var peer = host.Join("original", PeerKind.Original);
        var other = MemoryReplica.Fresh();
        other.Write("theirs");
        host.Hear(peer, other.Frontier());
        host.Sent(peer);
        host.Pass(SyncSettings.Default.RetellEvery);
        host.Hear(peer, other.Frontier());
        Assert.Empty(host.Sent(peer).OfType<SyncMessage.NewFrontier>());
    }

    [Fact]
    public void A_TypeScript_peer_gets_one_announcement_per_stage_of_a_long_history_however_often_it_reports_progress()
    {
        var host = new Host(PeerCopy.Linear(100), SyncSettings.Default with { OriginalStageEntries = 40 });
        var peer = host.Join("original", PeerKind.Original);
        host.Sent(peer);
        host.Hear(peer, MemoryReplica.Fresh().Frontier());
        host.Sent<SyncMessage.NewFrontier>(peer);
        for (int i = 1; i < 39; i++) host.Hear(peer, PeerCopy.Linear(i).Frontier());
        Assert.Empty(host.Sent(peer));
    }

    [Fact]
    public void A_TypeScript_peer_that_never_fetches_gets_a_bounded_number_of_announcements_and_no_penalty()
    {
        var host = new Host(PeerCopy.Linear(5));
        var peer = host.Join("original", PeerKind.Original);
        host.Hear(peer, PeerCopy.Linear(2).Frontier());
        host.Pass(TimeSpan.FromMinutes(2));
        host.Sent(peer);
        host.Pass(TimeSpan.FromMinutes(10));
        Assert.InRange(host.Sent(peer).Count, 20, 400);
        Assert.Equal(0, host.ChargeOf(peer));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_database_is_pushed_and_served_to_a_native_peer_only_if_the_operator_has_allowed_it(bool isAllowed)
    {
        var host = new Host(PeerCopy.Linear(3)) { Replica = { NeedsAllowList = true } };
        var peer = new PeerId("native");
        var sent = new List<byte[]>();
        host.Wire = (_, message) => sent.Add(message.ToArray());
        host.Do(new SyncInput.PeerJoined(peer, PeerKind.Native, host.Now) { TakesEntries = true, IsAllowed = isAllowed });
        host.Hear(peer, host.Replica.Frontier());
        Assert.Equal(isAllowed, SendsData(() => host.Write("pushed")));
        Assert.Equal(isAllowed, SendsData(() => host.Hear(peer, new SyncMessage.InitRequest(host.Replica.Id))));
        Assert.Equal(isAllowed, SendsData(() => host.Hear(peer, new SyncMessage.PayloadRequest("p", host.Replica.Id, host.Replica.Frontier))));
        Assert.Equal(isAllowed, SendsData(() => host.Hear(peer, new SyncMessage.HeaderRequest("h", host.Replica.Id, host.Replica.Frontier, [], 10, false))));

        bool SendsData(Action cause)
        {
            sent.Clear();
            cause();
            host.Pass(TimeSpan.FromSeconds(1));
            return sent.Exists(bytes => !IsBareAnnouncement(bytes));
        }

        static bool IsBareAnnouncement(byte[] bytes) =>
            EntriesMessage.IsAnnouncement(bytes) && EntriesMessage.TryOpen(bytes, out var message, out _)
            && message.TryRead(out var entries, out _, out _) && entries.Count == 0;
    }

    /// <summary>It would not ask for it again before it hears a frontier.</summary>
    [Fact]
    public void A_TypeScript_peer_that_requested_a_missing_entry_is_sent_the_heads_again_when_the_entry_arrives()
    {
        var host = new Host(PeerCopy.Linear(2_000));   // told in stages, so that growth at the end changes nothing for it
        var peer = host.Join("original", PeerKind.Original);
        host.Hear(peer, PeerCopy.Linear(2).Frontier());
        var told = host.Sent(peer).OfType<SyncMessage.NewFrontier>().Last().Frontier;
        var elsewhere = PeerCopy.Linear(2_000);
        var header = elsewhere.Write("elsewhere");
        host.Hear(peer, new SyncMessage.HeaderRequest("r", host.Replica.Id, [header.Hash], [], MaxHeaders: 1_024, AutoPayload: false));
        Assert.Equal(0, host.Sent<SyncMessage.HeaderResponseMeta>(peer).HeaderCount);
        host.Write("something else");
        host.Pass(TimeSpan.FromMilliseconds(100));
        Assert.Empty(host.Sent(peer));
        Assert.True(Entry.TryMake(header, Literal.Map.Of(("action", "add"), ("element", "elsewhere")), out var entry, out _));
        host.Admit(entry);
        host.Pass(TimeSpan.FromMilliseconds(100));
        Assert.Equal(told, host.Sent<SyncMessage.NewFrontier>(peer).Frontier);
    }

    [Fact]
    public void A_request_timeout_of_a_TypeScript_peer_is_not_penalized()
    {
        var (host, peer, _) = PeerCopy.Told(3, kind: PeerKind.Original);
        host.Sent<SyncMessage.HeaderRequest>(peer);
        host.Pass(TimeSpan.FromSeconds(31));
        host.Sent<SyncMessage.CancelRequest>(peer);
        Assert.Equal(0, host.ChargeOf(peer));
    }

    [Fact]
    public void A_TypeScript_peer_gets_no_new_request_for_entry_headers_while_payloads_are_outstanding()
    {
        var copy = PeerCopy.Linear(3);
        var host = new Host();
        var peer = host.Join("original", PeerKind.Original);
        host.Hear(peer, copy.Frontier());
        string walk = host.Sent<SyncMessage.HeaderRequest>(peer).RequestId;
        host.ServeHeaders(peer, copy, walk, auto: true);
        copy.Write("meanwhile");
        host.Hear(peer, copy.Frontier());
        Assert.Empty(host.Sent(peer).OfType<SyncMessage.HeaderRequest>());

        host.Hear(peer, new SyncMessage.PayloadResponseMeta(walk, 3));
        host.ServePayloads(peer, copy, walk, copy.Entries.Skip(1).Take(3));
        Assert.Equal(copy.Frontier, host.Sent<SyncMessage.HeaderRequest>(peer).Start);
    }

    [Theory]
    [InlineData(PeerKind.Native)]
    [InlineData(PeerKind.Original)]
    public void A_response_of_entry_headers_stops_at_the_earlier_heads_of_a_peer_whose_current_heads_are_unknown(PeerKind kind)
    {
        var host = new Host(PeerCopy.Linear(100));
        var peer = host.Join("other", kind);
        host.Hear(peer, host.Replica.Frontier());
        var theirs = PeerCopy.Linear(100).Write("theirs");
        var ours = host.Write("ours");
        host.Hear(peer, new SyncMessage.NewFrontier(host.Replica.Id, [theirs.Hash]));
        host.Sent(peer);
        host.Hear(peer, new SyncMessage.HeaderRequest("r", host.Replica.Id, [ours.Hash], [theirs.Hash], MaxHeaders: 1_024, AutoPayload: false));
        Assert.Equal(new SyncMessage.HeaderResponseMeta("r", HeaderCount: 1, Complete: true, PayloadCount: 0), host.Sent<SyncMessage.HeaderResponseMeta>(peer));
    }

    [Fact]
    public void A_peer_gets_the_entry_headers_that_it_requests_even_if_it_announced_them_itself()
    {
        var host = new Host(PeerCopy.Linear(3));
        var peer = host.Join("other", PeerKind.Original);
        host.Hear(peer, host.Replica.Frontier());
        host.Sent(peer);
        host.Hear(peer, new SyncMessage.HeaderRequest("r", host.Replica.Id, host.Replica.Frontier, [], MaxHeaders: 1_024, AutoPayload: false));
        Assert.Equal(new SyncMessage.HeaderResponseMeta("r", HeaderCount: 4, Complete: true, PayloadCount: 0), host.Sent<SyncMessage.HeaderResponseMeta>(peer));
    }

    [Fact]
    public void After_a_local_write_a_request_for_entry_headers_also_lists_the_last_shared_heads_as_places_to_stop()
    {
        var host = new Host(PeerCopy.Linear(5));
        var peer = host.Join("other", PeerKind.Original);
        var shared = host.Replica.Frontier;
        host.Hear(peer, host.Replica.Frontier());
        var ours = host.Write("ours");
        host.Sent(peer);
        host.Hear(peer, new SyncMessage.NewFrontier(host.Replica.Id, [PeerCopy.Linear(5).Write("theirs").Hash]));
        Assert.Equal([shared[0], ours.Hash], host.Sent<SyncMessage.HeaderRequest>(peer).Limits);
    }
}
