using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Protocols.Tests.Sync;

public class ObjectSyncTests
{
    private readonly ObjectSync _sync = new(Id);
    private readonly List<SyncInput> _heard = [];

    [Fact]
    public void Peers_that_connected_while_an_object_was_being_fetched_are_handed_over_with_their_latest_heads_when_sync_starts()
    {
        _sync.Seek(timeout: null, default);
        Join(A);
        Join(B);
        Say(A, Frontier(1));
        Say(A, Frontier(2));
        Say(A, Bytes(new SyncMessage.InitRequest(Id)));
        var found = Say(A, Bytes(new SyncMessage.InitResponse(Id, MemoryReplica.CreatePayload)));
        Assert.Single(found.OfType<SyncEffect.Found>());
        Say(B, Frontier(3));   // while the create entry is on its way to the disk

        Start();
        Assert.Equal([A, B], _heard.Take(2).Cast<SyncInput.PeerJoined>().Select(joined => joined.Peer));
        Assert.Equal([Frontier(2), Frontier(3)], _heard.Skip(2).Cast<SyncInput.MessageArrived>().Select(arrived => arrived.Message.ToArray()));
        Assert.All(_heard, input => Assert.Equal(Later, input.Now));
    }

    [Fact]
    public void A_peer_that_left_or_never_joined_while_an_object_was_being_fetched_is_not_handed_over_when_sync_starts()
    {
        _sync.Seek(timeout: null, default);
        Join(A);
        Say(A, Frontier(1));
        Say(B, Frontier(2));
        _sync.Advance(new SyncInput.PeerLeft(A, default));
        Start();
        Assert.Empty(_heard);
    }

    [Fact]
    public void An_announcement_kept_until_sync_starts_survives_the_reuse_of_its_receive_buffer()
    {
        Join(A);
        byte[] buffer = Frontier(1);
        Say(A, buffer);
        Array.Clear(buffer);
        Start();
        Assert.Equal(Frontier(1), Assert.Single(_heard.OfType<SyncInput.MessageArrived>()).Message.ToArray());
    }

    [Fact]
    public void When_sync_of_an_object_starts_it_gets_all_waiting_peers_but_the_announced_heads_of_at_most_64()
    {
        for (int i = 0; i < 100; i++)
        {
            Join(new($"{i}"));
            Say(new($"{i}"), Frontier(1));
        }
        Say(new("0"), Frontier(2));
        Start();
        Assert.Equal(100, _heard.OfType<SyncInput.PeerJoined>().Count());
        Assert.Equal(64, _heard.OfType<SyncInput.MessageArrived>().Count());
        Assert.Equal(Frontier(2), _heard.OfType<SyncInput.MessageArrived>().First().Message.ToArray());
    }

    [Fact]
    public void Starting_to_sync_an_object_cancels_the_search_for_its_first_entry()
    {
        var armed = _sync.Seek(timeout: null, default).OfType<SyncEffect.ArmTimer>().Last();
        Assert.Equal([new SyncEffect.CancelTimer(armed.Timer)], Start());
        Assert.Empty(_sync.Seek(timeout: null, Later));
        Assert.Empty(Join(A));
        Assert.IsType<SyncInput.PeerJoined>(Assert.Single(_heard));
    }

    [Fact]
    public void Only_one_search_for_an_object_runs_at_a_time_and_a_new_search_asks_the_same_peers_again()
    {
        Join(A);
        Assert.Equal(A, Assert.Single(_sync.Seek(Later, default).OfType<SyncEffect.Send>()).Peer);
        Assert.Empty(_sync.Seek(Later, default));
        Assert.IsType<SyncEffect.GaveUp>(Assert.Single(Fire(Later)));
        Assert.Equal(A, Assert.Single(_sync.Seek(Later, Later).OfType<SyncEffect.Send>()).Peer);
    }

    [Fact]
    public void A_search_for_a_missing_object_without_a_timeout_still_sends_requests_after_a_year()
    {
        Join(A);
        _sync.Seek(timeout: null, Later);
        Assert.Single(Fire(TimeSpan.FromDays(365)).OfType<SyncEffect.Send>());
    }

    private IReadOnlyList<SyncEffect> Start() => _sync.Start(input =>
    {
        _heard.Add(input);
        return [];
    }, Later);

    private IReadOnlyList<SyncEffect> Join(PeerId peer) => _sync.Advance(new SyncInput.PeerJoined(peer, PeerKind.Native, default));

    private IReadOnlyList<SyncEffect> Say(PeerId peer, byte[] message) => _sync.Advance(new SyncInput.MessageArrived(peer, message, default));

    private IReadOnlyList<SyncEffect> Fire(TimeSpan now) => _sync.Advance(new SyncInput.TimerFired(new(SyncTimerKind.Fetch), now));

    private static byte[] Frontier(byte tip) => Bytes(new SyncMessage.NewFrontier(Id, Position.Of(ContentHash.Of([tip]))));

    private static byte[] Bytes(SyncMessage message)
    {
        var buffer = new JsonBuffer();
        message.Write(buffer);
        return buffer.Written.ToArray();
    }

    private static ContentHash Id => MemoryReplica.CreateHeader.Hash;

    private static readonly PeerId A = new("a"), B = new("b");
    private static readonly TimeSpan Later = TimeSpan.FromSeconds(10);
}
