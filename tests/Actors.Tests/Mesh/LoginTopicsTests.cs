using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Model.Hashing;
using Hhs.Protocols;

namespace Hhs.Actors.Tests.Mesh;

/// <summary>The mesh's tables on an app's server.</summary>
public sealed class LoginTopicsTests
{
    private static readonly ContentHash Id = ContentHash.Of([1]), Other = ContentHash.Of([2]);
    private readonly LoginTopics _logins = new();
    private readonly Recorder _source = new("source"), _stored = new("stored"), _gossip = new("gossip");
    private readonly MeshTopics _topics;

    public LoginTopicsTests()
    {
        _topics = new(_logins) { PolicySource = _source };
        _topics.SetStoredChannel(_stored);
    }

    [Fact]
    public void A_change_of_a_topic_reaches_only_the_sessions_whose_allow_lists_have_it()
    {
        Recorder ann = new("ann"), bob = new("bob"), gone = new("gone");
        Allow(ann, Id);
        Allow(bob, Other);
        Allow(gone, Id).UnsubscribeAll();
        Open(_gossip);
        Assert.Equal(_gossip, Assert.IsType<LoginTopics.Changed>(Assert.Single(ann.Messages)).Carried!.Channel);
        Assert.Empty(bob.Messages);
        Assert.Empty(gone.Messages);
    }

    [Fact]
    public void A_topic_is_offered_to_peers_only_after_its_allow_list_was_read()
    {
        Open(_gossip);
        Assert.Equal([Id], Assert.IsType<MeshProtocol.ReadPolicies>(Assert.Single(_source.Messages)).Topics);
        Assert.Equal(0, _topics.Offered.Count);
        SetPolicy(TopicPolicy.Everyone);
        Open(_stored);
        Assert.True(_topics.Offered.Contains($"{Id}"));
    }

    [Fact]
    public void A_hidden_topic_is_forgotten_when_its_object_is_unloaded_and_devices_still_find_it()
    {
        Open(_gossip);
        SetPolicy(null);
        Open(_stored);
        Assert.Equal(0, _topics.Offered.Count);
        Assert.True(Allow(new("ann"), Id).TryFind($"{Id}", out var carried));
        Assert.Equal(_stored, carried.Channel);
        Assert.Empty(_topics.SetStoredChannel(new Recorder("restarted")));
    }

    [Fact]
    public void A_device_finds_no_collection_outside_its_allow_list_even_if_it_has_subscribed()
    {
        var device = Allow(new("ann"), Other);
        Open(_gossip);
        SetPolicy(TopicPolicy.Everyone);
        device.Subscribe($"{Id}");
        Assert.False(device.TryFind($"{Id}", out _));
    }

    [Fact]
    public void A_change_that_was_sent_to_an_earlier_subscription_is_ignored()
    {
        var session = new Recorder("ann");
        var device = Allow(session, Id);
        Open(_gossip);
        device.SetAllowList(new([], [$"{Id}"]));
        Open(_stored);
        device.SetAllowList(new([$"{Id}"], [$"{Id}"]));
        Assert.False(device.TryApply((LoginTopics.Changed)Assert.Single(session.Messages)));
    }

    [Theory]
    [InlineData(1024, 10_000, false)]
    [InlineData(100, 100, true)]
    public void Logged_in_devices_count_against_SessionsMax_only_if_the_app_has_changed_it(int sessionsMax, int devices, bool isFull)
    {
        var sessions = new MeshSessions(_logins, new() { SessionsMax = sessionsMax });
        for (int i = 0; i < devices; i++) sessions.Add(new PeerId($"session-{i}"), new(ActorRefs.Nobody, isInbound: true, isLogin: true));
        Assert.Equal(isFull, sessions.ReachedLimit(isLogin: true) is not null);
        Assert.Equal(isFull, sessions.ReachedLimit(isLogin: false) is not null);
    }

    private TopicSubscriptions Allow(Recorder session, ContentHash id)
    {
        var subscriptions = new TopicSubscriptions(_logins, session);
        subscriptions.SetAllowList(new([$"{id}"], [$"{id}"]));
        return subscriptions;
    }

    private void Open(IActorRef channel)
    {
        _topics.Open([Id], channel, _ => false);
        _topics.Update([Id]);
    }

    private void SetPolicy(TopicPolicy? policy)
    {
        _topics.SetPolicy(Id, policy);
        _topics.Update([Id]);
    }

    private sealed class Recorder(string name) : MinimalActorRef
    {
        public List<object> Messages { get; } = [];

        public override ActorPath Path { get; } = new RootActorPath(new Address("akka", "test")) / name;

        public override IActorRefProvider Provider => throw new NotSupportedException();

        protected override void TellInternal(object message, IActorRef sender) => Messages.Add(message);
    }
}
