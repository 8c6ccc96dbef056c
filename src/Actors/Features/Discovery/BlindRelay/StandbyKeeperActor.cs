using Akka.Actor;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Keeps this node connected to one blind relay, through which peers can reach the node.
/// Starts a new <see cref="StandbyActor"/> after each failure, with back-off from its <see cref="Dialler"/>.
/// </summary>
internal sealed class StandbyKeeperActor : HandlerActor, IWithTimers
{
    private readonly StandbySetup _setup;
    private readonly Dialler _dialler;
    private readonly NetworkMonitor _network;
    private TimeSpan? _registeredSince;

    public static Props Props(StandbySetup setup, DialSettings settings) => Akka.Actor.Props.Create(() => new StandbyKeeperActor(setup, settings));

    public StandbyKeeperActor(StandbySetup setup, DialSettings settings)
    {
        ActorNote.Begin(Context, "connects to a relay again and again, to stand by there");
        (_setup, _dialler) = (setup, new(setup.Handshake.Own.KeyId, default, settings, setup.Random));
        _network = new(Self);
        Receive<Tick>(_ => _dialler.TimerFired(Now));
        Receive<Registered>(_ => _registeredSince = Now);
        Receive<Terminated>(_ => _dialler.Ended(Connection, new(null, Now - _registeredSince), Now));
        Receive<NetworkMonitor.Changed>(_ => _dialler.Woken(Now));
    }

    /// <summary>Sent by the child actor when the relay has registered this node, so that callers can reach it.</summary>
    internal sealed record Registered;

    private sealed record Tick;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _dialler.AddPersistent(_setup.Relay.ToDestination(), Now);
        ExecuteEffects();
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        bool handled = base.AroundReceive(receive, message);
        ExecuteEffects();
        return handled;
    }

    protected override void PostStop() => _network.Dispose();

    protected override SupervisorStrategy SupervisorStrategy() => LogAndStop("The connection to a relay failed");

    // Executes the dialler's requests to set a timer or to dial.
    // Its other requests are ignored, because the child StandbyActor watches the network and reports errors itself.
    private void ExecuteEffects()
    {
        while (_dialler.TryTake(out var effect))
        {
            if (effect is DialEffect.ArmTimer(var after)) Timers.StartSingleTimer(nameof(Tick), new Tick(), after);
            if (effect is not DialEffect.Dial(var relay)) continue;
            _registeredSince = null;
            _dialler.Connected(relay, Connection, Now);
            Context.Watch(Context.StartActor(StandbyActor.Props(_setup), Connection.Text));
        }
    }

    private static readonly PeerId Connection = new("connection");
}
