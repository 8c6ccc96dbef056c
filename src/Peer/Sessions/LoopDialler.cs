using System.Diagnostics;
using Hhs.Model;
using Hhs.Protocols;
using Hhs.Protocols.Pool;

namespace Hhs.Peer.Sessions;

/// <summary>Connection that a <see cref="Dialler"/> knows: a session with a peer, or a standby at a relay.</summary>
internal interface ILink
{
    void Probe();

    void Close(Reject why);
}

/// <summary>Driver of a <see cref="Dialler"/>: carries out on the event loop what it decides.</summary>
/// <param name="loop">Where it lives.</param>
/// <param name="machine">The dialler.</param>
/// <param name="dial">Begins a dial.</param>
/// <param name="find">Finds a connection; null if it is over.</param>
internal sealed class LoopDialler(EventLoop loop, Dialler machine, Action<Destination> dial, Func<PeerId, ILink?> find)
{
    private IDisposable? _timer;
    private EffectPump<DialEffect>? _pump;

    /// <summary>To be read. Inputs go through <see cref="Do"/>.</summary>
    public Dialler Machine => machine;

    /// <summary>Gives an input, with the time. An input that an effect causes has its effects after those that wait.</summary>
    public void Do(Action<Dialler, TimeSpan> input) =>
        (_pump ??= new(() => machine.TryTake(out var effect) ? effect : null, CarryOut)).Do(() => input(machine, loop.Now));

    private void CarryOut(DialEffect effect)
    {
        switch (effect)
        {
            case DialEffect.Admit(var id): (find(id) as Session)?.Admit(); break;
            case DialEffect.ArmTimer(var after):
                _timer?.Dispose();
                _timer = loop.After(after, () => Do((dialler, now) => dialler.TimerFired(now)));
                break;
            case DialEffect.Close(var id, var why): find(id)?.Close(why); break;
            case DialEffect.Dial(var where): dial(where); break;
            case DialEffect.Offer(var id, var topics): (find(id) as Session)?.Want(topics); break;
            case DialEffect.Probe(var id): find(id)?.Probe(); break;
            case DialEffect.Reachable or DialEffect.Trouble or DialEffect.Unreached: break;   // a page has no discovery, and its status shows trouble
            default: throw new UnreachableException(effect.GetType().Name);   // a new effect must be carried out here
        }
    }
}
