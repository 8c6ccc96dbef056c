using Akka.Actor;
using Hhs.Actors;

namespace Hhs.Cluster;

/// <summary>Propagates changes of the block list and of the objects' allow lists to all nodes.</summary>
/// <remarks>The store holds the lists. A broadcast makes each node reload the changed one. Each node also polls, because a broadcast can be lost.</remarks>
internal sealed class SharedSettingsActor : ReceiveActor, IWithTimers
{
    private readonly ClusterSettings _settings;

    public static Props Props(IActorRef node, ClusterSettings settings) => Akka.Actor.Props.Create(() => new SharedSettingsActor(node, settings));

    public SharedSettingsActor(IActorRef node, ClusterSettings settings)
    {
        ActorNote.Begin(Context, "has all nodes know who is blocked, and who is offered what");
        _settings = settings;
        Receive<SharedSettings.Changed>(_ => TellAllNodes(SettingsChanged.Instance));
        Receive<SettingsChanged>(_ => node.Tell(SharedSettings.Reload.Instance));
        Receive<SharedSettings.AllowListSet>(set => TellAllNodes(new AllowListChanged(set.Object)));
        Receive<AllowListChanged>(changed => node.Tell(new SharedSettings.ReloadAllowList(changed.Id)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(SharedSettings.Changed));
        Context.System.EventStream.Subscribe(Self, typeof(SharedSettings.AllowListSet));
        Timers.StartPeriodicTimer(nameof(SettingsChanged), SettingsChanged.Instance, _settings.PollInterval);
    }

    private void TellAllNodes(IRelayMessage message)
    {
        Self.Tell(message);
        NodeDirectory.Of(Context.System).Broadcast(Self, message);
    }
}
