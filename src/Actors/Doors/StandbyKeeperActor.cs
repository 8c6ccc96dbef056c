using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Transport;
using Hhs.Protocols;

namespace Hhs.Actors.Doors;

/// <summary>Keeps a node standing by at one relay: starts a new <see cref="StandbyActor"/> with back-off, and at once when the network changes.</summary>
internal sealed class StandbyKeeperActor : HandlerActor, IWithTimers
{
    private readonly StandbySetup _setup;
    private readonly TimeSpan _pauseMin, _pauseMax;
    private readonly NetworkWatch _network;
    private TimeSpan _pause;
    private bool _isRunning;

    public static Props Props(StandbySetup setup, TimeSpan pauseMin, TimeSpan pauseMax) =>
        Akka.Actor.Props.Create(() => new StandbyKeeperActor(setup, pauseMin, pauseMax));

    public StandbyKeeperActor(StandbySetup setup, TimeSpan pauseMin, TimeSpan pauseMax)
    {
        ActorNote.Begin(Context, "connects to a relay again and again, to stand by there");
        (_setup, _pauseMin, _pauseMax, _pause) = (setup, pauseMin, pauseMax, pauseMin);
        var self = Self;
        _network = new(() => self.Tell(NetworkChanged.Instance));
        Receive<Again>(_ => Connect());
        Receive<Lasted>(_ => _pause = _pauseMin);
        Receive<Terminated>(_ => OnEnded());
        Receive<NetworkChanged>(_ =>
        {
            _pause = _pauseMin;
            Connect();
        });
    }

    private sealed record NetworkChanged
    {
        public static readonly NetworkChanged Instance = new();
    }

    private sealed record Again;

    private sealed record Lasted;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Connect();

    protected override void PostStop() => _network.Dispose();

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
    {
        Context.GetLogger().Error(failure, "The connection to a relay failed");
        return Directive.Stop;
    });

    private void Connect()
    {
        if (_isRunning) return;
        _isRunning = true;
        Context.Watch(Context.ActorOf(StandbyActor.Props(_setup), "connection"));
        Timers.StartSingleTimer(Timer, new Lasted(), _pauseMax);
    }

    private void OnEnded()
    {
        _isRunning = false;
        Timers.StartSingleTimer(Timer, new Again(), Backoff.Spread(_pause, _setup.Random) / 1.5);   // at random, and never longer than the pause
        _pause = Backoff.Next(_pause, _pauseMax);
    }

    private const string Timer = "next";
}
