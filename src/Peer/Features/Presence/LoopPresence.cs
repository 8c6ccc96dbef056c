using System.Diagnostics;
using Hhs.Model.Hashing;
using Hhs.Protocols.Presence;

namespace Hhs.Peer.Sessions;

/// <summary>
/// Runs the <see cref="PresenceMachine"/>, which tracks who has each object open, on the event loop. It is created when presence is first used.
/// </summary>
/// <remarks>The machine's "links" are the sessions with other peers.</remarks>
internal sealed class LoopPresence(Connections connections)
{
    private readonly EventLoop _loop = connections.Loop;
    private readonly PresenceMachine _machine = new(connections.Objects.Random, connections.Loop.UtcNow - connections.Loop.Now);
    private IDisposable? _timer;
    private EffectPump<PresenceEffect>? _pump;
    private PresenceRouter? _router;

    public void OnRequest(PresenceRequest request) => (_router ??= CreateRouter()).Route(request);

    public void OnFrame(SessionDriver session, PresenceFrame frame) => Apply(() => _machine.Receive(session, frame, _loop.Now));

    public void OnJoined(SessionDriver session, ContentHash id)
    {
        if (session.TakesPresence) Apply(() => _machine.Joined(session, id, _loop.Now));
    }

    public void OnLeft(SessionDriver session, ContentHash id) => Apply(() => _machine.Left(session, id, _loop.Now));

    private PresenceRouter CreateRouter()
    {
        var redirects = connections.Objects.Redirects;
        var router = new PresenceRouter(redirects.Resolve, request => Apply(() => _machine.HandleRequest(request, _loop.Now)));
        redirects.Changed += router.FollowMoves;
        return router;
    }

    private void Apply(Action input) => (_pump ??= new(() => _machine.TryTake(out var effect) ? effect : null, Execute)).Apply(input);

    private void Execute(PresenceEffect effect)
    {
        switch (effect)
        {
            case PresenceEffect.ArmTimer(var after):
                _timer?.Dispose();
                _timer = _loop.Schedule(after, () => Apply(() => _machine.TimerFired(_loop.Now)));
                break;
            case PresenceEffect.Charge(SessionDriver session, var why): session.Penalize(why, PresenceLimits.PenaltyPoints); break;
            case PresenceEffect.Closed: break;
            case PresenceEffect.Opened(var id):
                foreach (var joined in connections.Sessions.Where(session => session.HasJoined(id.ToString())).ToArray()) OnJoined(joined, id);
                break;
            case PresenceEffect.Send(SessionDriver session, var frames): session.Send(frames, () => Apply(() => _machine.Drained(session, _loop.Now))); break;
            case PresenceEffect.Show(var watcher, var people): watcher.Show(people); break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }
}
