using System.Diagnostics;
using Hhs.Model.Hashing;
using Hhs.Protocols.Presence;

namespace Hhs.Peer.Sessions;

/// <summary>Drives the peer's <see cref="PresenceMachine"/> on the event loop. It is created when presence is first used.</summary>
/// <remarks>Each session is one link of the machine.</remarks>
internal sealed class LoopPresence(Connections connections)
{
    private readonly EventLoop _loop = connections.Loop;
    private readonly PresenceMachine _machine = new(connections.Objects.Random, connections.Loop.Date - connections.Loop.Now);
    private IDisposable? _timer;
    private EffectPump<PresenceEffect>? _pump;

    public void Asked(PresenceRequest request) => Do(() => _machine.Asked(request, _loop.Now));

    public void Heard(Session session, PresenceFrame frame) => Do(() => _machine.Heard(session, frame, _loop.Now));

    public void Joined(Session session, ContentHash id)
    {
        if (session.TakesPresence) Do(() => _machine.Joined(session, id, _loop.Now));
    }

    public void Left(Session session, ContentHash id) => Do(() => _machine.Left(session, id, _loop.Now));

    private void Do(Action input) => (_pump ??= new(() => _machine.TryTake(out var effect) ? effect : null, CarryOut)).Do(input);

    private void CarryOut(PresenceEffect effect)
    {
        switch (effect)
        {
            case PresenceEffect.ArmTimer(var after):
                _timer?.Dispose();
                _timer = _loop.After(after, () => Do(() => _machine.TimerFired(_loop.Now)));
                break;
            case PresenceEffect.Charge(Session session, var why): session.Charge(why, PresenceLimits.Charge); break;
            case PresenceEffect.Closed: break;
            case PresenceEffect.Opened(var id):
                foreach (var each in connections.Sessions.Where(session => session.Has(id.ToString())).ToArray()) Joined(each, id);
                break;
            case PresenceEffect.Send(Session session, var frames): session.Send(frames, () => Do(() => _machine.Drained(session, _loop.Now))); break;
            case PresenceEffect.Show(var watcher, var people): watcher.Show(people); break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }
}
