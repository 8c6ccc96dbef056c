using Hhs.Model.Hashing;
using Hhs.Protocols.Tests.Session;

namespace Hhs.Protocols.Tests.Presence;

public sealed class PresenceSessionTests
{
    private static readonly string Shared = SessionPair.Topic(1), Unshared = SessionPair.Topic(2);

    [Theory]
    [InlineData(PeerKind.Native), InlineData(PeerKind.Original)]
    public void A_node_without_presence_or_a_TypeScript_peer_is_never_sent_presence(PeerKind kind)
    {
        var pair = new SessionPair([Shared], [Shared], kind);
        pair.Pass(1);
        int sent = pair.Dialler.All<SessionEffect.Send>().Count();
        Assert.Contains(Shared, pair.Dialler.Joined);
        Assert.False(pair.Dialler.Session.TrySend([Frame(Shared)], this));
        pair.Settle();
        Assert.Equal(sent, pair.Dialler.All<SessionEffect.Send>().Count());

        pair.Listener.Session.Send(new MuxFrame.Presence(Frame(Shared).Write()));
        pair.Settle();
        Assert.Empty(pair.Dialler.All<SessionEffect.Presence>());
    }

    [Fact]
    public void Presence_is_exchanged_only_for_objects_that_both_peers_sync()
    {
        var pair = new SessionPair([Shared], [Shared, Unshared], listenerIsNew: true);
        Assert.False(pair.Listener.Session.TrySend([Frame(Unshared)], this));
        Assert.True(pair.Listener.Session.TrySend([Frame(Shared), Frame(Unshared)], this));
        pair.Dialler.Session.Send(new MuxFrame.Presence(Frame(Unshared).Write()));
        pair.Settle();
        Assert.Equal(Shared, Assert.Single(pair.Dialler.All<SessionEffect.Presence>()).Frame.Object.ToString());
        Assert.Single(pair.Listener.All<SessionEffect.Send>(), send => send.From == this);
        Assert.Empty(pair.Listener.All<SessionEffect.Presence>());
        Assert.Equal([Shared], pair.Listener.Joined);
    }

    [Fact]
    public void Ten_malformed_presence_frames_end_the_connection()
    {
        var pair = new SessionPair([Shared], [Shared], listenerIsNew: true);
        for (int i = 0; i < 10; i++)
        {
            Assert.Null(pair.Listener.Ending);
            pair.Dialler.Session.Send(new MuxFrame.Presence(Frame(Shared).Write().AsMemory(..^1)));
            pair.Settle();
        }
        Assert.NotNull(pair.Listener.Ending);
    }

    private static PresenceFrame Frame(string topic) => new(ContentHash.Parse(topic), [new(Session: default, When: 1, Age: 0, "{}"u8.ToArray())]);
}
