using Hhs.Protocols.Sync;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>The members of a group write at about the same time, and a relay passes each write to all of them.</summary>
public sealed class BurstTests
{
    private readonly Star _star = new() { IsRelay = true };
    private readonly SeededRandom _random = new(7);

    [Theory]
    [InlineData(15, 1), InlineData(60, 3), InlineData(60, 30)]
    public void Concurrent_posts_upload_at_most_twice_their_bytes(int count, int arrivingTogether)
    {
        var members = _star.Join(count);

        PostConcurrently(members, arrivingTogether);
        _star.Pass(TimeSpan.FromSeconds(3));
        AssertSyncedCheaply(members);

        PassUntilRest(members);
        AssertSyncedCheaply(members);
    }

    [Fact]
    public void Posts_that_follow_each_other_upload_at_most_twice_their_bytes()
    {
        var members = _star.Join(30);

        foreach (var member in members)
        {
            Post(member);
            _star.Pass(Gossip.ReceiptDelay);
        }
        _star.Pass(TimeSpan.FromSeconds(1));

        AssertSyncedCheaply(members);
        Assert.All(members, member => Assert.NotNull(_star.Server.Sync.AgreedWith(member.Id)));
    }

    [Fact]
    public void A_relay_that_ignores_the_hash_of_a_frontier_gets_the_heads()
    {
        var members = _star.Join(8);
        PostConcurrently(members, arrivingTogether: 1);
        foreach (var member in members) member.Up.Stop();
        _star.Pass(_star.Settings.KeepAliveEvery / 2);

        foreach (var member in members)
        {
            Assert.True(member.Up.Messages[^1].Span.StartsWith("{\"type\":\"same-frontier\",\"hash\":"u8));
            member.Up.Lose();
            member.Up.Resume();
        }

        PassUntilRest(members);
    }

    [Fact]
    public void A_relay_that_has_answered_the_hash_gets_no_heads_when_it_loads_the_object_again()
    {
        var members = _star.Join(8);
        PostConcurrently(members, arrivingTogether: 1);
        PassUntilRest(members);
        members[0].ClearMessages();

        members[0].Host.Hear(Star.ServerId, _star.Server.Replica.Frontier());

        Assert.Empty(members[0].Up.Messages);
    }

    [Fact]
    public void The_hash_of_an_earlier_frontier_confirms_no_later_entry()
    {
        var member = _star.Join(1)[0];
        var relay = _star.Server;
        member.Down.Stop();
        relay.Write("later");

        relay.Hear(member.Id, SyncMessage.SameFrontier.Of(member.Heads));
        Assert.Equal(1, relay.Sync.ProgressAt(relay.Now).Untaken);

        relay.Hear(member.Id, SyncMessage.SameFrontier.Of(relay.Replica.Frontier));
        Assert.Equal(0, relay.Sync.ProgressAt(relay.Now).Untaken);
    }

    [Fact]
    public void A_member_that_stores_slowly_uploads_only_her_own_post()
    {
        var members = _star.Join(2);
        var (ann, bob) = (members[0], members[1]);
        bob.Host.Judge = _ => null;
        for (int i = 0; i < 50; i++)
        {
            Post(ann);
            _star.Deliver();
        }

        foreach (var entry in bob.Host.Offered[..40]) bob.Host.Admit(entry);
        Post(bob);
        _star.Deliver();

        Assert.True(_star.Server.Replica.Contains(bob.Heads[0]));
        Assert.Equal((1, 1), (bob.Up.Messages.Count, bob.Up.EntryCount));
    }

    [Fact]
    public void A_relay_with_more_than_64_slots_requests_the_offline_posts_of_every_member()
    {
        var star = new Star(SyncSettings.Default with { PeersMax = 100 }) { IsRelay = true };
        foreach (var member in star.Join(70)) Post(member);
        star.Deliver();
        var backlog = PeerCopy.Linear(300);
        var last = backlog.Frontier[0];

        star.Join(backlog);
        star.Pass(Gossip.ReceiptDelay);

        Assert.True(star.Server.Replica.Contains(last));
    }

    private void PassUntilRest(Star.Device[] members)
    {
        _star.Pass(2 * _star.Settings.KeepAliveEvery);
        Assert.All(members, member => Assert.NotNull(_star.Server.Sync.AgreedWith(member.Id)));
        int messages = CountMessages();
        _star.Pass(2 * _star.Settings.KeepAliveEvery);
        Assert.Equal(messages, CountMessages());

        int CountMessages() => members.Sum(member => member.Up.Messages.Count + member.Down.Messages.Count);
    }

    private void PostConcurrently(Star.Device[] members, int arrivingTogether)
    {
        foreach (var member in members)
        {
            member.Up.Stop();
            Post(member);
        }
        foreach (var group in members.Chunk(arrivingTogether))
        {
            foreach (var member in group) member.Up.Resume();
            _star.Pass(Gossip.ReceiptDelay / 2);
        }
    }

    // Like an encrypted post, it cannot be compressed.
    private void Post(Star.Device member)
    {
        byte[] text = new byte[PostBytes];
        _random.Fill(text);
        member.Host.Write(Convert.ToBase64String(text));
    }

    private static void AssertSyncedCheaply(Star.Device[] members)
    {
        foreach (var host in members.Select(member => member.Host))
        {
            Assert.Equal(1 + members.Length, host.Replica.Count);
            Assert.True(host.Sync.ProgressAt(host.Now) is { IsSynced: true, Untaken: 0 });
        }
        int uploaded = members.SelectMany(member => member.Up.Messages).Sum(message => message.Length + FrameBytes);
        Assert.InRange(uploaded, members.Length * PostBytes, 2 * members.Length * PostBytes);
    }

    private const int PostBytes = 480, FrameBytes = 70;
}
