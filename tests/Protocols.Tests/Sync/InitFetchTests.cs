using Hhs.Model.Dag;
using Hhs.Model.Json;

namespace Hhs.Protocols.Tests.Sync;

public class InitFetchTests
{
    [Fact]
    public void The_first_entry_of_a_missing_object_is_requested_from_a_peer_and_a_matching_response_is_accepted()
    {
        var fetch = Fetch();
        var effects = fetch.Advance(new SyncInput.PeerJoined(A, PeerKind.Native, TimeSpan.Zero));
        Assert.Single(effects.OfType<SyncEffect.Send>());
        var found = Assert.Single(fetch.Advance(Answer(A, MemoryReplica.CreatePayload)).OfType<SyncEffect.Found>());
        Assert.Equal(MemoryReplica.CreateHeader.Hash, found.Create.Hash);
        Assert.Equal(MemoryReplica.CreatePayload, found.Create.Payload);
        Assert.Empty(fetch.Advance(Answer(A, MemoryReplica.CreatePayload)));
    }

    [Fact]
    public void A_peer_that_sends_a_wrong_first_entry_of_an_object_is_penalized_and_the_search_continues_with_other_peers()
    {
        var fetch = Fetch();
        fetch.Advance(new SyncInput.PeerJoined(A, PeerKind.Native, TimeSpan.Zero));
        fetch.Advance(new SyncInput.PeerJoined(B, PeerKind.Native, TimeSpan.Zero));
        Assert.Equal(50, Assert.IsType<SyncEffect.Misbehaved>(Assert.Single(fetch.Advance(Answer(A, "lie")))).Charge);
        Assert.Equal(10, Assert.IsType<SyncEffect.Misbehaved>(Assert.Single(fetch.Advance(new SyncInput.MessageArrived(B, "{"u8.ToArray(), TimeSpan.Zero)))).Charge);
        Assert.Empty(fetch.Advance(Answer(A, MemoryReplica.CreatePayload)));   // it had its chance
        fetch.Advance(new SyncInput.PeerJoined(new("c"), PeerKind.Original, TimeSpan.Zero));
        Assert.Single(fetch.Advance(Answer(new("c"), MemoryReplica.CreatePayload)).OfType<SyncEffect.Found>());
    }

    [Fact]
    public void The_first_entry_of_a_missing_object_is_requested_again_with_backoff_until_the_timeout()
    {
        var fetch = Fetch();
        var effects = fetch.Advance(new SyncInput.PeerJoined(A, PeerKind.Native, TimeSpan.Zero));
        int asked = 1;
        var now = TimeSpan.Zero;
        while (effects.OfType<SyncEffect.ArmTimer>().SingleOrDefault() is { } timer)
        {
            now += timer.After;
            effects = fetch.Advance(new SyncInput.TimerFired(timer.Timer, now));
            asked += effects.OfType<SyncEffect.Send>().Count();
        }
        Assert.IsType<SyncEffect.GaveUp>(Assert.Single(effects));
        Assert.Equal(TimeSpan.FromSeconds(10), now);
        Assert.Equal(5, asked);   // at once, after 0.5, 1.5, 3.5 and 7.5 seconds
    }

    [Fact]
    public void The_first_entry_of_a_missing_object_is_requested_from_every_peer_in_turn_even_if_many_are_silent()
    {
        var fetch = new InitFetch(MemoryReplica.CreateHeader.Hash, TimeSpan.FromMilliseconds(500), TimeSpan.FromMinutes(1));
        var asked = new HashSet<PeerId>();
        PeerId[] peers = [.. Enumerable.Range(0, 200).Select(i => new PeerId($"{i}"))];
        IReadOnlyList<SyncEffect> effects = [];
        foreach (var peer in peers) Look(fetch.Advance(new SyncInput.PeerJoined(peer, PeerKind.Native, TimeSpan.Zero)));
        var now = TimeSpan.Zero;
        for (int round = 0; round < 4; round++)
        {
            var timer = effects.OfType<SyncEffect.ArmTimer>().Last();
            now += timer.After;
            Look(fetch.Advance(new SyncInput.TimerFired(timer.Timer, now)));
        }
        Assert.Equal(peers.Length, asked.Count);

        void Look(IReadOnlyList<SyncEffect> next)
        {
            Assert.InRange(next.OfType<SyncEffect.Send>().Count(), 0, 64);
            asked.UnionWith(next.OfType<SyncEffect.Send>().Select(sent => sent.Peer));
            if (next.OfType<SyncEffect.ArmTimer>().Any()) effects = next;
        }
    }

    [Fact]
    public void The_first_entry_of_a_missing_object_is_requested_again_soon_after_a_peer_announces_it()
    {
        var fetch = Fetch();
        var now = TimeSpan.Zero;
        var effects = fetch.Advance(new SyncInput.PeerJoined(A, PeerKind.Native, now));
        for (int i = 0; i < 3; i++)
        {
            var timer = effects.OfType<SyncEffect.ArmTimer>().Single();
            now += timer.After;
            effects = fetch.Advance(new SyncInput.TimerFired(timer.Timer, now));
        }
        Assert.Empty(Say(new SyncMessage.InitRequest(MemoryReplica.CreateHeader.Hash)));   // it looks for it as well
        var soon = Assert.IsType<SyncEffect.ArmTimer>(Assert.Single(Say(new SyncMessage.NewFrontier(MemoryReplica.CreateHeader.Hash, Position.Of(MemoryReplica.CreateHeader.Hash)))));
        Assert.Equal(TimeSpan.FromMilliseconds(500), soon.After);

        IReadOnlyList<SyncEffect> Say(SyncMessage message)
        {
            var buffer = new JsonBuffer();
            message.Write(buffer);
            return fetch.Advance(new SyncInput.MessageArrived(A, buffer.Written.ToArray(), now));
        }
    }

    [Fact]
    public void An_announcement_that_arrives_after_the_search_for_a_missing_object_has_timed_out_sets_no_timer()
    {
        var fetch = Fetch();
        fetch.Advance(new SyncInput.PeerJoined(A, PeerKind.Native, TimeSpan.Zero));
        fetch.Advance(new SyncInput.TimerFired(new(SyncTimerKind.Fetch), TimeSpan.FromSeconds(1)));
        var buffer = new JsonBuffer();
        new SyncMessage.NewFrontier(MemoryReplica.CreateHeader.Hash, Position.Of(MemoryReplica.CreateHeader.Hash)).Write(buffer);
        Assert.Empty(fetch.Advance(new SyncInput.MessageArrived(A, buffer.Written.ToArray(), TimeSpan.FromSeconds(11))));
    }

    [Fact]
    public void The_search_for_an_object_fails_if_its_first_entry_names_no_data_type()
    {
        var payload = Literal.Map.Of(("action", "create"));
        var fetch = new InitFetch(new Header(CanonicalJson.Hash(payload), Position.Empty).Hash, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));
        fetch.Advance(new SyncInput.PeerJoined(A, PeerKind.Native, TimeSpan.Zero));
        var buffer = new JsonBuffer();
        new SyncMessage.InitResponse(new Header(CanonicalJson.Hash(payload), Position.Empty).Hash, payload).Write(buffer);
        Assert.Single(fetch.Advance(new SyncInput.MessageArrived(A, buffer.Written.ToArray(), TimeSpan.Zero)).OfType<SyncEffect.GaveUp>());
    }

    private static InitFetch Fetch() => new(MemoryReplica.CreateHeader.Hash, TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(10));

    private static SyncInput.MessageArrived Answer(PeerId peer, Literal payload)
    {
        var buffer = new JsonBuffer();
        new SyncMessage.InitResponse(MemoryReplica.CreateHeader.Hash, payload).Write(buffer);
        return new(peer, buffer.Written.ToArray(), TimeSpan.Zero);
    }

    private static readonly PeerId A = new("a"), B = new("b");
}
