using System.Diagnostics;
using Hhs.Peer.Sessions;
using Hhs.Protocols;

namespace Hhs.Loop;

/// <summary>Runs the <see cref="PresenceMachine"/>, which tracks who has each object open, on the event loop.</summary>
/// <remarks>The machine's "links" are the sessions with other peers.</remarks>
internal sealed class LoopPresence(Connections connections) : ConnectionFeature
{
    private readonly EventLoop _loop = connections.Loop;
    private PresenceMachine? _machine;   // Null until this peer or a remote peer uses presence.
    private IDisposable? _timer;
    private EffectPump<PresenceEffect>? _pump;
    private PresenceRouter? _router;

    public void OnRequest(PresenceRequest request) => (_router ??= CreateRouter()).Route(request);

    public override void OnEffect(SessionDriver session, SessionEffect effect)
    {
        if (effect is SessionEffect.Presence(var frame, _)) Apply(() => Machine.Receive(session, frame, _loop.Now));
    }

    public override void OnJoined(SessionDriver session, ContentHash id)
    {
        if (_machine is not null && session.TakesPresence) Apply(() => Machine.Joined(session, id, _loop.Now));
    }

    public override void OnLeft(SessionDriver session, ContentHash id)
    {
        if (_machine is not null) Apply(() => Machine.Left(session, id, _loop.Now));
    }

    private PresenceMachine Machine => _machine ??= new(connections.Objects.Random, _loop.UtcNow - _loop.Now);

    private PresenceRouter CreateRouter()
    {
        var redirects = connections.Objects.Redirects;
        var router = new PresenceRouter(redirects.Resolve, request => Apply(() => Machine.HandleRequest(request, _loop.Now)));
        redirects.Changed += router.FollowMoves;
        return router;
    }

    private void Apply(Action input) => (_pump ??= new(() => Machine.TryTake(out var effect) ? effect : null, Execute)).Apply(input);

    private void Execute(PresenceEffect effect)
    {
        switch (effect)
        {
            case PresenceEffect.ArmTimer(var after):
                _timer?.Dispose();
                _timer = _loop.Schedule(after, () => Apply(() => Machine.TimerFired(_loop.Now)));
                break;
            case PresenceEffect.Charge(SessionDriver session, var why): session.Penalize(why, PresenceLimits.PenaltyPoints); break;
            case PresenceEffect.Closed: break;
            case PresenceEffect.Opened(var id):
                foreach (var joined in connections.Sessions.Where(session => session.HasJoined(id.ToString())).ToArray()) OnJoined(joined, id);
                break;
            case PresenceEffect.Send(SessionDriver session, var frames): session.Send(frames, () => Apply(() => Machine.Drained(session, _loop.Now))); break;
            case PresenceEffect.Show(var watcher, var people): watcher.Show(people); break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }
}
