using Hhs.Actors.Mesh;
using Hhs.Loop;
using Hhs.Protocols;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>A TypeScript original that honest peers dial: it has none of their objects, or refuses what it is given of them, and falls silent or asks again.</summary>
internal sealed class Refuser(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team), IListener
{
    private readonly bool _hasNothing = seed % 3 == 0, _isStubborn = seed % 3 == 1;

    public bool IsUp { get; private set; }

    protected override double TurnMs => _isStubborn ? 300 : 5000;

    private PeerAddress Address => new(Key.KeyId.Hash, new($"ws://{Name}"));

    public override void Enter()
    {
        IsUp = true;
        World.Listen(Name, this);
        foreach (var victim in World.All) if (victim.IsUp) victim.Tab.AddPeer(Address);
        Turn();
    }

    public override void Leave()
    {
        base.Leave();
        IsUp = false;
        foreach (var victim in World.All) if (victim.IsUp) victim.Tab.RemovePeer(Address);
    }

    public void Take(IFrameTransport frames) => Begin(frames, new ResponderHandshake(new(Key, [KeyAgreement.Original]), new SeededRandom(Random.Next())), () => { });

    protected override bool Shares(string topic) => !_hasNothing;

    protected override void Speak(Line line)
    {
        if (Peek(line.Object) is not { } replica) return;
        line.Say(new SyncMessage.NewFrontier(line.Object, [line.Object]));
        line.Say(new SyncMessage.HeaderRequest($"{Random.NextInt64():x16}", line.Object, replica.Log.Frontier, [], MaxHeaders: 1000, AutoPayload: true));
    }
}
