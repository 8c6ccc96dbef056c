using Hhs.Actors.Collections;
using Hhs.Hosting;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Checks the keys of a user's other devices when one login loses the right to write: older logins lose theirs, and newer ones keep theirs.</summary>
/// <remarks>The outcome is certain only if all the user's devices were writers before, and nothing else changes their rights meanwhile.</remarks>
internal sealed class SiblingCheck(ServerWorld world)
{
    private readonly Dictionary<SimulatedDevice, Expectation> _expected = [];

    /// <summary>Lowers the access of a device's login, and notes the keys to check when the server has acted.</summary>
    public void Watch(SimulatedDevice device, Action lower)
    {
        var user = device.User;
        var grants = user.Devices.Where(other => other != world.Visitor).Select(WritingKeyOf).ToList();
        bool isVisited = world.Visitor is { } visitor && world.WiresOf(visitor).Length > 0;
        bool isCertain = world.App.IsSettled(user) && world.Recovery.IsOver && !isVisited && !grants.Contains(null);
        lower();
        if (!isCertain) return;
        _expected[device] = new([.. grants.OfType<KeyGrant>().Where(grant => grant.Socket.Device != device)], CircumstancesOf(user));
    }

    public void OnLowered(SimulatedDevice device)
    {
        if (!_expected.Remove(device, out var expected) || expected.Circumstances != CircumstancesOf(device.User)) return;
        foreach (var grant in expected.Others)
        {
            bool isNewer = grant.Socket.Login.Issued > device.Login.Issued;
            if (world.Rights.MayWrite(grant) == isNewer) continue;
            string outcome = isNewer ? "a newer login, but has lost its key" : "an older login, but keeps its key";
            world.Rights.Fail("siblings", $"{device.Name} has lost the right to write. {grant.Socket.Device.Name} has {outcome}");
        }
    }

    private KeyGrant? WritingKeyOf(SimulatedDevice device)
    {
        if (device.Access != Access.Write || device.IsSigningOut) return null;
        return world.Rights.PresentGrantOf(device, ServerWorld.CollectionName) is { } grant && world.Rights.MayWrite(grant) ? grant : null;
    }

    private Circumstances CircumstancesOf(AppUser user) =>
        new(user.Changes, world.Server.Host, world.Server.Host.Recovery.Current, world.Server.Find(ServerWorld.CollectionName));

    private sealed record Circumstances(int Changes, SimulatedHost Host, RecoveryState Recovery, ServedCollection? Collection);

    private sealed record Expectation(KeyGrant[] Others, Circumstances Circumstances);
}
