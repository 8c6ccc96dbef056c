using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Protocols.Tests.Parts;

/// <summary>A sync machine on a whole copy, and peers that hold parts.</summary>
public sealed class PartRequestQueueTests
{
    private readonly Host _host = new();

    [Fact]
    public void Partial_sync_requests_are_passed_to_the_object_and_its_responses_to_the_peer()
    {
        var peer = _host.Join("part", takesEntries: true, takesParts: true);
        _host.Hear(peer, new PartMessage.Follow());
        _host.Hear(peer, Ask(1));
        Assert.Equal([typeof(PartMessage.Follow), typeof(PartMessage.Ask)], _host.PartsAsked.Select(asked => asked.GetType()));
        Assert.False(_host.Sync.IsIdle);
        _host.Do(new SyncInput.PartResponse(peer, new PartMessage.Decline(1, DeclineReason.NotKept), _host.Now));
        Assert.Equal([new PartMessage.Decline(1, DeclineReason.NotKept)], _host.PartsSent);
        Assert.Equal(0, _host.ChargeOf(peer));
        _host.Leave(peer);
        Assert.True(_host.Sync.IsIdle);
    }

    [Fact]
    public void A_peer_is_penalized_for_too_many_pending_range_requests_and_for_unrequested_responses()
    {
        var peer = _host.Join("part", takesEntries: true, takesParts: true);
        for (int i = 0; i < 8; i++) _host.Hear(peer, Ask(i));
        Assert.Equal(0, _host.ChargeOf(peer));
        _host.Hear(peer, Ask(8));
        Assert.Equal(25, _host.ChargeOf(peer));
        _host.Hear(peer, new PartMessage.Decline(1, DeclineReason.NotKept));
        Assert.Equal(35, _host.ChargeOf(peer));
    }

    [Fact]
    public void A_peer_whose_range_requests_are_expensive_waits_for_the_next_response()
    {
        var peer = _host.Join("part", takesEntries: true, takesParts: true);
        for (int i = 0; i < 4; i++) _host.Hear(peer, Ask(i));
        for (int i = 0; i < 2; i++) _host.Do(new SyncInput.PartResponse(peer, new PartMessage.Decline(i, DeclineReason.TooLong), _host.Now) { Duration = TimeSpan.FromMilliseconds(200) });
        Assert.Equal(2, _host.PartsAsked.Count);
        _host.Pass(TimeSpan.FromSeconds(5));
        Assert.Equal(3, _host.PartsAsked.Count);
    }

    [Fact]
    public void A_peer_that_does_not_read_gets_no_more_responses_and_later_only_the_newest_snapshot()
    {
        var peer = _host.Join("part", takesEntries: true, takesParts: true);
        _host.Drains = false;
        _host.Hear(peer, Ask(0));
        byte[] noise = new byte[1 << 20];
        new Random(1).NextBytes(noise);
        Tell(new PartMessage.Answer(0, noise));
        _host.Hear(peer, Ask(1));
        Tell(Claim(1));
        Tell(Claim(2));
        Assert.Single(_host.PartsAsked);
        Assert.Single(_host.PartsSent);
        _host.Drain(peer);
        Assert.Equal(2, _host.PartsAsked.Count);
        Assert.Equal(2, Assert.IsType<PartMessage.Claim>(_host.PartsSent[^1]).Snapshot.Head.Entries);
        Assert.Equal(2, _host.PartsSent.Count);

        void Tell(PartMessage message) => _host.Do(new SyncInput.PartResponse(peer, message, _host.Now));
    }

    [Fact]
    public void Small_responses_to_a_peer_that_does_not_read_are_limited_too()
    {
        var peer = _host.Join("part", takesEntries: true, takesParts: true);
        _host.Drains = false;
        for (int i = 0; i < 10_000 && _host.PartsAsked.Count == i; i++)
        {
            _host.Hear(peer, Ask(i));
            if (_host.PartsAsked.Count > i) _host.Do(new SyncInput.PartResponse(peer, new PartMessage.Decline(i, DeclineReason.NotKept), _host.Now));
        }
        Assert.InRange(_host.PartsSent.Count, 1_000, 5_000);
        int asked = _host.PartsAsked.Count;
        _host.Drain(peer);
        Assert.Equal(asked + 1, _host.PartsAsked.Count);
    }

    [Fact]
    public void Queued_range_requests_are_answered_one_at_a_time_as_the_peer_reads()
    {
        var peer = _host.Join("part", takesEntries: true, takesParts: true);
        _host.Drains = false;
        for (int i = 0; i < 5; i++) _host.Hear(peer, Ask(i));
        byte[] noise = new byte[1 << 20];
        new Random(1).NextBytes(noise);
        for (int answered = 0; answered < _host.PartsAsked.Count; answered++) _host.Do(new SyncInput.PartResponse(peer, new PartMessage.Answer(answered, noise), _host.Now));
        Assert.Single(_host.PartsSent);
        for (int i = 1; i < 5; i++)
        {
            _host.Drain(peer);
            Assert.Equal(i + 1, _host.PartsAsked.Count);
            _host.Do(new SyncInput.PartResponse(peer, new PartMessage.Answer(i, noise), _host.Now));
        }
    }

    [Fact]
    public void A_peer_with_a_partial_copy_is_sent_new_entries_but_is_never_asked_for_history()
    {
        var peer = _host.Join("part", takesEntries: true, takesParts: true);
        _host.Hear(peer, new PartMessage.Stands(_host.Replica.Frontier));
        _host.SentEntries(peer);
        _host.Write("ours");
        Assert.True(Assert.Single(_host.SentEntries(peer)).TryRead(out var entries, out _, out _));
        Assert.Single(entries);

        // It writes on top of that and of something that has not come here: its entry waits, and nobody is asked who may not have the rest.
        var copy = MemoryReplica.Fresh();
        copy.Write("ours");
        var between = copy.Write("another's");
        var own = copy.Write("own");
        var news = new JsonBuffer();
        Assert.True(copy.TryReadPayload(own.Hash, out var json));
        EntriesWriter.WriteAnnouncement(copy.Frontier, [new(own, json)], news);
        _host.Hear(peer, news.Written.ToArray());
        _host.Hear(peer, new PartMessage.Stands(copy.Frontier));
        Assert.Empty(_host.Sent(peer));

        var whole = _host.Join("whole");
        _host.Hear(whole, copy.Frontier());
        _host.Pass(TimeSpan.FromMinutes(2));
        Assert.Empty(_host.Sent(peer));
        Assert.Contains(_host.Sent(whole), message => message is SyncMessage.HeaderRequest);
        Assert.Equal(0, _host.ChargeOf(peer));
        Assert.False(_host.Replica.Contains(between.Hash));
    }

    [Fact]
    public void A_peer_that_subscribes_to_snapshots_is_sent_the_real_heads_instead_of_a_stage()
    {
        var host = new Host(settings: SyncSettings.Default with { NativeStageEntries = 8 });
        for (int i = 0; i < 40; i++) host.Write($"{i}");
        var peer = host.Join("part", takesEntries: true, takesParts: true);
        Assert.NotEqual(host.Replica.Frontier, AnnouncedTo(host, peer));
        host.Hear(peer, new PartMessage.Follow());
        Assert.Equal(host.Replica.Frontier, AnnouncedTo(host, peer));
    }

    [Fact]
    public void A_partial_copy_that_has_reached_heads_before_their_announcement_is_sent_them_once()
    {
        var host = new Host(settings: SyncSettings.Default with { NativeStageEntries = 8 });
        for (int i = 0; i < 40; i++) host.Write($"{i}");
        var peer = host.Join("part", takesEntries: true, takesParts: true);
        host.SentEntries(peer);
        for (int i = 0; i < 2; i++) host.Hear(peer, new PartMessage.Stands(host.Replica.Frontier));
        Assert.Equal(host.Replica.Frontier, AnnouncedTo(host, peer));
    }

    [Fact]
    public void A_peer_that_upgrades_to_a_full_copy_is_sent_the_heads_and_is_asked_for_history()
    {
        _host.Write("ours");
        var peer = _host.Join("part", takesEntries: true, takesParts: true);
        _host.Hear(peer, new PartMessage.Follow());
        _host.Hear(peer, new PartMessage.Stands(_host.Replica.Frontier));
        _host.Sent(peer);
        _host.SentEntries(peer);

        _host.Hear(peer, new PartMessage.Stands(Position.Empty));
        Assert.IsType<PartMessage.Stands>(_host.PartsAsked[^1]);
        Assert.True(Assert.Single(_host.SentEntries(peer)).TryRead(out _, out var told, out _));
        Assert.Equal(_host.Replica.Frontier, told);
        var copy = MemoryReplica.Fresh();
        copy.Write("theirs");
        _host.Hear(peer, copy.Frontier());
        Assert.Contains(_host.Sent(peer), message => message is SyncMessage.HeaderRequest);
    }

    [Fact]
    public void A_partial_sync_message_from_a_TypeScript_peer_is_ignored_and_penalized()
    {
        var peer = _host.Join("original", PeerKind.Original);
        _host.Hear(peer, new PartMessage.Follow());
        Assert.Empty(_host.PartsAsked);
        Assert.Equal(10, _host.ChargeOf(peer));
    }

    [Fact]
    public void Peers_with_partial_copies_take_turns_under_the_peer_limit_and_are_resubscribed_when_their_turn_returns()
    {
        var host = new Host(settings: SyncSettings.Default with { PeersMax = 2 });
        host.Write("ours");
        PeerId[] parts = [.. Enumerable.Range(0, 2).Select(i => host.Join($"part {i}", takesEntries: true, takesParts: true))];
        foreach (var part in parts)
        {
            host.Hear(part, new PartMessage.Follow());
            host.Hear(part, new PartMessage.Stands(host.Replica.Frontier));
        }
        var whole = host.Join("whole");
        host.Pass(TimeSpan.FromSeconds(35));
        Assert.NotEmpty(host.Sent(whole));

        host.PartsAsked.Clear();
        host.Pass(TimeSpan.FromSeconds(10));
        Assert.NotEmpty(host.PartsAsked);
        Assert.All(host.PartsAsked, asked => Assert.IsType<PartMessage.Follow>(asked));
        var copy = MemoryReplica.Fresh();
        copy.Write("theirs");
        foreach (var part in parts)
        {
            host.Hear(part, copy.Frontier());
            Assert.DoesNotContain(host.Sent(part), message => message is SyncMessage.HeaderRequest);
        }
    }

    private static Position AnnouncedTo(Host host, PeerId peer)
    {
        Assert.True(Assert.Single(host.SentEntries(peer)).TryRead(out _, out var heads, out _));
        return heads;
    }

    private static PartMessage.Ask Ask(int number) => new(number, MemoryReplica.CreateHeader.Hash, "notes", StateRange.All);

    private static PartMessage.Claim Claim(int entries) =>
        new(SignedSnapshot.Make(new(MemoryReplica.CreateHeader.Hash, "test", Position.Of(MemoryReplica.CreateHeader.Hash), entries, default(ContentHash)), SecretKey.FromSeed(new byte[SecretKey.SeedBytes])));
}
