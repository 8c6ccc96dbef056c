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
    public void Heads_that_nobody_merges_are_confirmed_only_after_a_quiet_keep_alive_interval()
    {
        var members = _star.Join(8);

        PostConcurrently(members, arrivingTogether: 1);
        _star.Pass(_star.Settings.KeepAliveEvery);
        Assert.All(members, member => Assert.Single(member.Up.Messages));

        _star.Pass(_star.Settings.KeepAliveEvery);
        Assert.All(members, member => Assert.NotNull(_star.Server.Sync.AgreedWith(member.Id)));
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
