using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Checks that revocations, deletions and forgettings come back to a restored server, if a device has heard of them.</summary>
/// <remarks>A device must have heard of a decision if its connection and its disk have worked for a second afterwards.</remarks>
internal sealed class DecisionCheck(ServerWorld world)
{
    private readonly List<(KeyId Carrier, NameGeneration Generation)> _erasures = [];
    private readonly List<(KeyId Carrier, List<AppLogin> Logins)> _revocations = [];

    public void OnErased(NameGeneration generation) => FindCarriers(carrier => _erasures.Add((carrier, generation)));

    public void OnRevoked(List<AppLogin> logins) => FindCarriers(carrier => _revocations.Add((carrier, logins)));

    /// <summary>Makes the revocations that a device carries binding again. The server must have repeated them before it opens a collection.</summary>
    public void OnOpened(SimulatedTransport socket)
    {
        foreach (var (_, logins) in _revocations.Where(revocation => revocation.Carrier == socket.Key))
            world.Clock.After(TimeSpan.FromMilliseconds(100), UnlessRestored(() => Revoke(logins.FindAll(login => !login.IsRevoked))));
    }

    /// <summary>Describes an erasure that a device has heard of, and that the server lacks. Returns null if there is none.</summary>
    public string? FindMissingErasure()
    {
        var present = world.Server.Generation;
        foreach (var (carrier, erased) in _erasures.Where(erasure => world.ReturningDevices.Any(device => device.Key == erasure.Carrier)))
        {
            if (present.Number < erased.Number || present.Origin < erased.Origin) return $"it lacks the generation {erased.Number}, which {carrier} knows";
        }
        return null;
    }

    // A device that has logged in again meanwhile keeps its key.
    private void Revoke(List<AppLogin> logins)
    {
        if (logins.Count == 0) return;
        foreach (var login in logins) login.IsRevoked = true;
        var grants = world.Rights.GrantsOf(logins[0].User).FindAll(grant => logins.Contains(grant.Socket.Device.Login));
        world.Rights.Forfeit(grants);
    }

    private void FindCarriers(Action<KeyId> add)
    {
        var sockets = world.Server.Sockets.Where(CanCarry).ToList();
        world.Clock.After(TimeSpan.FromSeconds(1), () =>
        {
            foreach (var socket in sockets.Where(CanCarry)) add(socket.Key);
        });
    }

    private bool CanCarry(SimulatedTransport socket) =>
        socket is { IsWorking: true, Socket.Collections.ByName.Count: > 0, Device.Disk.Room: long.MaxValue } && world.Devices.Contains(socket.Device);

    private Action UnlessRestored(Action action)
    {
        int restores = world.Backups.RestoreCount;
        return () =>
        {
            if (restores == world.Backups.RestoreCount) action();
        };
    }
}
