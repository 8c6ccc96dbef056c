using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;

namespace Hhs.Cluster.Compatibility;

/// <summary>Receives the broadcasts of nodes of earlier releases, which use Akka's DistributedPubSub.</summary>
/// <remarks>Today's nodes send to each other directly, because that extension is the app's, and also talks to members without Hhs.</remarks>
internal static class FormerBroadcasts
{
    public static void Subscribe(ActorSystem system, IActorRef topics, IActorRef sharedSettings)
    {
        var mediator = DistributedPubSub.Get(system).Mediator;
        mediator.Tell(new Subscribe("hhs-objects", topics), topics);
        mediator.Tell(new Subscribe("hhs-settings", sharedSettings), sharedSettings);
    }
}
