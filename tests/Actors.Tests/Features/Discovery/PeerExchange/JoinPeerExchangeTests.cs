using Akka.Actor;

namespace Hhs.Actors.Tests.PeerExchange;

public sealed class JoinPeerExchangeTests
{
    [Fact]
    public void Joining_waits_for_each_peer_to_send_its_known_peer_addresses_and_times_out_for_a_silent_peer()
    {
        var words = new PendingIntroductions();
        words.Expect(new("silent"), TimeSpan.Zero);
        words.Expect(new("inviter"), TimeSpan.FromSeconds(1));
        Assert.Null(words.Poll(TimeSpan.FromSeconds(1)));
        words.Await(ActorRefs.Nobody, TimeSpan.FromSeconds(1));
        Assert.Equal(TimeSpan.FromSeconds(4), words.Poll(TimeSpan.FromSeconds(2)));
        words.Done(new("inviter"));
        Assert.Equal(TimeSpan.FromSeconds(3), words.Poll(TimeSpan.FromSeconds(2)));
        Assert.Null(words.Poll(TimeSpan.FromSeconds(3)));
    }
}
