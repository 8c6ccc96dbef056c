using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Many peers of one owner: each takes part in all topics, tells of what nobody has, or wants to be told of claims, and says nothing else.</summary>
internal sealed class Crowd : HostilePeer
{
    private readonly bool _isFirst;
    private readonly bool _isFollowing;
    private readonly Crowd[] _others;

    public Crowd(PeerWorld world, string name, int seed, Team team) : this(world, name, seed, team, isFirst: true, isFollowing: seed % 4 == 0)
    {
    }

    private Crowd(PeerWorld world, string name, int seed, Team team, bool isFirst, bool isFollowing) : base(world, name, seed, team)
    {
        (_isFirst, _isFollowing) = (isFirst, isFollowing);
        _others = isFirst ? [.. Enumerable.Range(0, 20).Select(i => new Crowd(world, $"{name}.{i}", seed + i + 1, team, isFirst: false, isFollowing))] : [];
    }

    protected override double TurnMs => 5000;

    public override void Enter()
    {
        base.Enter();
        if (_isFirst) foreach (var other in _others) other.Enter();
    }

    public override void Leave()
    {
        base.Leave();
        foreach (var other in _others) other.Leave();
    }

    protected override void Speak(Line line) => line.Say(_isFollowing ? Bytes(new PartMessage.Follow()) : News(Model.Dag.Position.Of(Invented())));
}
