using Hhs.Model.Hashing;

namespace Hhs.Cluster.Tests;

public sealed class TopicSubscribersTests
{
    [Fact]
    public void Removing_a_peer_connection_searches_only_the_objects_that_it_subscribed_to()
    {
        var members = new TopicSubscribers<Session>();
        Session stays = new(), ends = new();
        for (int i = 0; i < 1000; i++) members.Add(Topic(i), stays);
        foreach (int i in (int[])[1, 2, 1000]) members.Add(Topic(i), ends);
        members.RemoveTopic(Topic(2));
        ends.LookedFor = 0;
        members.RemoveSubscriber(ends);
        Assert.InRange(ends.LookedFor, 1, 3);
        Assert.Equal([stays], members.Of(Topic(1)));
        Assert.Empty(members.Of(Topic(2)));
        Assert.Empty(members.Of(Topic(1000)));
    }

    private static ContentHash Topic(int number) => ContentHash.Of(BitConverter.GetBytes(number));

    private sealed class Session
    {
        public int LookedFor { get; set; }

        public override bool Equals(object? obj) => ReferenceEquals(this, obj);

        public override int GetHashCode()
        {
            LookedFor++;
            return 0;
        }
    }
}
