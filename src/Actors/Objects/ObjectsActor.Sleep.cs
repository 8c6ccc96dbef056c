using Akka.Actor;
using Hhs.Actors.Passivation;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Objects;

/// <summary>Passivation: when an object is unloaded, and when there is room for peers to wake one.</summary>
/// <remarks>
/// An object is asked to sleep after <see cref="ObjectSettings.PassivateAfter"/> without use, or sooner beyond <see cref="ObjectSettings.ActiveMax"/>.
/// It can decline: see <see cref="ObjectMachine.IsNeeded"/>.
/// </remarks>
public sealed partial class ObjectsActor
{
    private readonly Queue<PassivationProtocol.Wake> _wakes = new();

    private sealed record Tick
    {
        public static readonly Tick Instance = new();
    }

    private sealed record RoomTick
    {
        public static readonly RoomTick Instance = new();
    }

    private void ReceiveSleep()
    {
        Receive<PassivationProtocol.Wake>(OnWake);
        Receive<ObjectsProtocol.GaveUp>(gaveUp => OnGaveUp(gaveUp.Id));
        Receive<ObjectsProtocol.StaysAwake>(stays => OnStaysAwake(stays.Id));
        Receive<ObjectsProtocol.FellAsleep>(fell => { if (_active.Find(fell.Summary.ObjectId) is { } o) o.Slept = fell.Summary; });
        Receive<Tick>(_ => OnTick());
        Receive<RoomTick>(_ => OnRoomTick());
    }

    private void BeginToTick()
    {
        long every = Math.Clamp((_services.Settings.PassivateAfter / 4).Ticks, TickEveryMin.Ticks, TickEvery.Ticks);
        Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, new TimeSpan(every));
    }

    private void OnWake(PassivationProtocol.Wake wake)
    {
        if (!_asleep.Contains(wake.Id)) return;
        if (_active.Count < MostFor(wake.Cause)) Activate(wake.Id);
        else _wakes.Enqueue(wake);
        MakeRoom();
    }

    // A part is kept for those who ask: or nodes that all wait for one another's answers would wait until they give up.
    private int MostFor(WakeCause cause) =>
        cause == WakeCause.Asked ? _services.Settings.ActiveMax : Math.Max(1, _services.Settings.ActiveMax - (_services.Settings.ActiveMax / 4));

    private void ServeWakes()
    {
        for (int i = _wakes.Count; i > 0 && _active.Count < _services.Settings.ActiveMax; i--) OnWake(_wakes.Dequeue());
    }

    private void OnTick()
    {
        var now = Now;
        foreach (var idle in _active.Unused(now - _services.Settings.PassivateAfter, PassivateAtOnce)) AskToSleep(idle, _services.Settings.PassivateAfter);
        LetGoOfUnused();
    }

    private void OnRoomTick()
    {
        MakeRoom();
        ServeWakes();
    }

    // An object that was just used, or is needed, may sleep a little later: it is tried again as long as there are too many.
    private void MakeRoom()
    {
        int most = _wakes.Count > 0 ? MostFor(WakeCause.Announced) : _services.Settings.ActiveMax;
        int tooMany = _active.Count + _wakes.Count - most;
        if (tooMany <= 0) return;
        if (!Timers.IsTimerActive(nameof(RoomTick))) Timers.StartSingleTimer(nameof(RoomTick), RoomTick.Instance, JustUsed);
        int excess = tooMany - _active.FallingAsleep;
        if (excess > 0) foreach (var idle in _active.Unused(Now - JustUsed, excess)) AskToSleep(idle, JustUsed);
    }

    // A forwarded message is used there a little later. An object whose time is up must not count as just used for that.
    private void AskToSleep(ActiveObject o, TimeSpan idleFor)
    {
        _active.BeginToSleep(o);
        o.Actor.Tell(new ObjectActor.Passivate(idleFor - (idleFor / 4 < PassedOnWithin ? idleFor / 4 : PassedOnWithin)));
    }

    // A question from now on is for a successor, which asks peers anew.
    private void OnGaveUp(ContentHash id)
    {
        if (_active.Find(id) is not { Waiting: null } o) return;   // it is being asked to sleep, and stays awake
        _active.BeginToSleep(o);
        o.GaveUp = true;
        o.Actor.Tell(ObjectActor.EndUnknown.Instance);
    }

    private void OnStaysAwake(ContentHash id)
    {
        if (_active.Find(id) is not { Waiting: { } waiting } o) return;
        _active.StayAwake(o, Now);
        foreach (var (message, sender) in waiting) o.Actor.Tell(message, sender);
    }

    private const int PassivateAtOnce = 256;
    private static readonly TimeSpan PassedOnWithin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan JustUsed = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TickEvery = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan TickEveryMin = TimeSpan.FromMilliseconds(10);   // or they would pile up on a slow machine
}
