using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>
/// Answers the requests of peers that hold partial copies, using this node's full copy of the object.
/// It runs a <see cref="PartServer"/> on the data that is already on disk, and measures the time spent.
/// </summary>
internal sealed class PartialCopyServer(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> execute)
{
    private readonly PartServer _server = new(setup.Identity);

    /// <summary>The number of peers that receive each new signed snapshot.</summary>
    public int Followers => _server.Followers;

    public void OnRequest(PeerId peer, PartMessage message)
    {
        if (local.Durable.Count == 0) return;
        var started = setup.Now();
        var messages = _server.HandleRequest(local.Replica.Object!, local.Durable.Version, peer, message, started);
        Send(messages, setup.Now() - started);
    }

    public void OnPeerLeft(PeerId peer) => _server.Unsubscribe(peer);

    public void OnLogGrew()
    {
        _server.OnChanged(setup.Now());
        Send([]);
    }

    public void OnTimer()
    {
        var started = setup.Now();
        var messages = _server.BuildIfDue(local.Replica.Object!, local.Durable.Version, started);
        var now = setup.Now();
        _server.RecordDuration(now - started, now);
        Send(messages);
    }

    private void Send(IReadOnlyList<(PeerId To, PartMessage Message)> messages, TimeSpan elapsed = default)
    {
        foreach (var (to, message) in messages) execute(new ObjectEffect.SendToPartialCopy(to, message, elapsed));
        if (_server.NextAt is not { } next) return;
        var remaining = next - setup.Now();
        execute(new ObjectEffect.ArmTimer(ObjectTimer.Claim, remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero));
    }
}
