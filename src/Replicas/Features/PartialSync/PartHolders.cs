using Hhs.Protocols;
using Hhs.Protocols.Parts;

namespace Hhs.Actors.Objects;

/// <summary>
/// Serves a full copy to the peers that hold partial copies. It runs a <see cref="PartServer"/> on the durable state, and measures the time spent.
/// </summary>
internal sealed class PartHolders(LocalObject local, ReplicaSetup setup, Action<ObjectEffect> carryOut)
{
    private readonly PartServer _server = new(setup.Identity);

    /// <summary>The number of peers that receive each new signed snapshot.</summary>
    public int Followers => _server.Followers;

    public void Asked(PeerId peer, PartMessage message)
    {
        if (local.Durable.Count == 0) return;
        var began = setup.Now();
        var told = _server.Asked(local.Replica.Object!, local.Durable.Version, peer, message, began);
        Tell(told, setup.Now() - began);
    }

    public void Left(PeerId peer) => _server.Left(peer);

    public void Grew()
    {
        _server.Grew(setup.Now());
        Tell([]);
    }

    public void TimePassed()
    {
        var began = setup.Now();
        var told = _server.TimePassed(local.Replica.Object!, local.Durable.Version, began);
        var now = setup.Now();
        _server.Took(now - began, now);
        Tell(told);
    }

    private void Tell(IReadOnlyList<(PeerId To, PartMessage Message)> told, TimeSpan took = default)
    {
        foreach (var (to, message) in told) carryOut(new ObjectEffect.TellPart(to, message, took));
        if (_server.NextAt is not { } next) return;
        var left = next - setup.Now();
        carryOut(new ObjectEffect.ArmTimer(ObjectTimer.Claim, left > TimeSpan.Zero ? left : TimeSpan.Zero));
    }
}
