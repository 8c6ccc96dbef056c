using System.Diagnostics;
using Hhs.Protocols;

namespace Hhs.Loop;

/// <summary>
/// A connection that a <see cref="Dialler"/> controls: either a sync session with a peer, or the connection on which a relay announces incoming callers.
/// </summary>
internal interface IDialledConnection
{
    void Probe();

    void Close(Reject why);
}

/// <summary>Drives a <see cref="Dialler"/> on the event loop, by executing its effects.</summary>
/// <param name="loop">The event loop.</param>
/// <param name="machine">The dialler.</param>
/// <param name="dial">Starts a connection attempt.</param>
/// <param name="find">Finds a connection by its id; returns null if the connection has closed.</param>
internal sealed class LoopDialler(EventLoop loop, Dialler machine, Action<Destination> dial, Func<PeerId, IDialledConnection?> find)
{
    private IDisposable? _timer;
    private EffectPump<DialEffect>? _pump;

    /// <summary>The dialler, for reading its state only. Pass inputs through <see cref="Do"/>.</summary>
    public Dialler Machine => machine;

    /// <summary>
    /// Gives the dialler an input with the current time, and executes the effects. The effects of a nested input run after those already queued.
    /// </summary>
    public void Do(Action<Dialler, TimeSpan> input) =>
        (_pump ??= new(() => machine.TryTake(out var effect) ? effect : null, Execute)).Apply(() => input(machine, loop.Now));

    private void Execute(DialEffect effect)
    {
        switch (effect)
        {
            case DialEffect.Admit(var id): (find(id) as SessionDriver)?.Admit(); break;
            case DialEffect.ArmTimer(var after):
                _timer?.Dispose();
                _timer = loop.Schedule(after, () => Do((dialler, now) => dialler.TimerFired(now)));
                break;
            case DialEffect.Close(var id, var why): find(id)?.Close(why); break;
            case DialEffect.Dial(var where): dial(where); break;
            case DialEffect.Offer(var id, var topics): (find(id) as SessionDriver)?.RequestTopics(topics); break;
            case DialEffect.Probe(var id): find(id)?.Probe(); break;
            // These effects are ignored. This peer runs no discovery service that needs to know who is reachable, and dial errors already
            // appear in the connection states.
            case DialEffect.Reachable or DialEffect.ReportFailure or DialEffect.TopicUnreachable: break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }
}
