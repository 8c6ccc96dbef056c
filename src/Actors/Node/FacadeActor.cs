using Akka.Actor;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors;

/// <summary>Sends an app's actor the <see cref="HhsNode"/> of a supervised node, and ends that facade when the node stops, fails or restarts.</summary>
internal sealed class FacadeActor : HandlerActor
{
    private readonly NodeClient _client;

    public static Props Props(NodeProtocol.Ready ready, HhsSettings settings, IActorRef receiver) =>
        Akka.Actor.Props.Create(() => new FacadeActor(ready, settings, receiver)).OnStoreThreads(ready.Journal);

    public FacadeActor(NodeProtocol.Ready ready, HhsSettings settings, IActorRef receiver)
    {
        ActorNote.Begin(Context, "ends the app's calls when the node stops");
        _client = NodeClient.Of(Context.System, Context.Parent, settings);
        ShutdownWait.Add(_client);
        // The app gets a borrowed reference, because only the supervisor may stop the node.
        receiver.Tell(NodeRuntime.Start(_client, ready, settings).Borrow(), Context.Parent);
    }

    protected override void PostStop() => _client.Disconnect();
}
