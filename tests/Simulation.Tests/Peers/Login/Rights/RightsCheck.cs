using Hhs.Actors.Collections;
using Hhs.Hosting;
using Hhs.Login;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A signing key that the server has allowed to write.</summary>
/// <param name="Socket">The socket on which the server has said so.</param>
/// <param name="Name">The collection's name.</param>
/// <param name="Permissions">The collection's permissions, which last until it is deleted.</param>
/// <param name="Writer">The key.</param>
internal sealed record KeyGrant(SimulatedTransport Socket, string Name, ContentHash Permissions, KeyId Writer)
{
    /// <summary>The object for which the device may hold a deferred grant, or null if the server has written the grant itself.</summary>
    public ContentHash? DeferredIn { get; init; }
}

/// <summary>Compares the server's messages and permissions with the app's database: reading, writing, replaying and the number of devices.</summary>
/// <remarks>
/// A change in the database binds the server once the app's call has completed. During a recovery, keys keep their permission until the end.
/// A restore takes this class back to the backup too, and <see cref="DecisionCheck"/> repeats the revocations.
/// </remarks>
internal sealed class RightsCheck(ServerWorld world)
{
    private readonly Dictionary<string, string> _namesByTopic = [];
    private List<KeyGrant> _grants = [];
    private HashSet<(ContentHash Permissions, KeyId Writer)> _forfeited = [];
    private Dictionary<(KeyId Device, string Name), (AppLogin Login, KeyGrant? Grant)> _answers = [];

    /// <summary>Call it at the time of a backup, and invoke the result at its restore.</summary>
    public Action MarkBackup()
    {
        var (grants, forfeited, answers) = (_grants.ToList(), _forfeited.ToHashSet(), _answers.ToDictionary());
        return () => (_grants, _forfeited, _answers) = ([.. grants], [.. forfeited], new(answers));
    }

    public List<KeyGrant> GrantsOf(AppUser user) => _grants.FindAll(grant => grant.Socket.Login.User == user);

    /// <summary>Returns the key that a device may write with, according to the last answer to its present login. Returns null if there is none.</summary>
    public KeyGrant? PresentGrantOf(SimulatedDevice device, string name) =>
        _answers.TryGetValue((device.Key, name), out var answer) && answer.Login == device.Login ? answer.Grant : null;

    /// <summary>Returns true if the server's collection accepts new writes by a key.</summary>
    public bool MayWrite(KeyGrant grant)
    {
        if (world.Server.Find(grant.Name) is not { Id: { } id } collection || collection.Permissions != grant.Permissions) return false;
        if (world.Server.Ask(id, new WriterMessages.MayWrite(grant.Writer))) return true;
        // The device can upload a deferred grant at any time, so only a revoke that the collection has applied stops it.
        return grant.DeferredIn == id && !world.Server.Ask(id, new WriterMessages.IsRetired(grant.Writer));
    }

    public void OnSyncing(SimulatedTransport socket, string topic)
    {
        if (_namesByTopic.TryGetValue(topic, out string? name)) RequireAccess(socket, name, Access.Read);
    }

    public void OnSent(SimulatedTransport socket, LoginMessage message)
    {
        if (message is LoginMessage.Opened opened) OnOpened(socket, opened);
        if (message is not LoginMessage.Retired { MayReplay: true } retired || world.Server.Find(retired.Name)?.Permissions is not { } permissions) return;
        if (_forfeited.Contains((permissions, retired.Writer)))
            Fail("replay", $"{socket.Device.Name} may repeat writes to '{retired.Name}' that were unsaved when it lost the right");
    }

    /// <summary>Checks all devices of a user, including those that are offline. The server can judge only the logins that it has seen.</summary>
    public void OnRefreshed(AppUser user)
    {
        foreach (var ((key, name), (login, _)) in _answers)
        {
            var device = user.Devices.Find(one => one.Key == key && one.Login == login);
            if (device is not null && login.AccessTo(name) != Access.Write) OnLowered(device, key, name);
        }
    }

    public void OnSignedOut(SimulatedTransport socket) => world.Recovery.Afterwards(() =>
    {
        if (_grants.Exists(grant => grant.Socket.Key == socket.Key && MayWrite(grant))) Fail("write", $"{socket.Device.Name} may write after its sign-out");
    });

    /// <summary>Checks that keys have lost their permission. From now on, they must neither get it back, nor have their writes repeated.</summary>
    public void Forfeit(List<KeyGrant> grants) => world.Recovery.Afterwards(() =>
    {
        foreach (var grant in grants)
        {
            _forfeited.Add((grant.Permissions, grant.Writer));
            if (MayWrite(grant)) Fail("write", $"{grant.Socket.Device.Name} has lost the right, but its key may still write to '{grant.Name}'");
        }
    });

    public void Fail(string checker, string message)
    {
        if (world.Server.IsUp) world.Fail(checker, message);
    }

    private void OnOpened(SimulatedTransport socket, LoginMessage.Opened opened)
    {
        var (name, open) = (opened.Name, socket.Socket.Collections.ByName[opened.Name]);
        foreach (var id in opened.Objects) _namesByTopic[$"{id}"] = name;
        RequireAccess(socket, name, opened.Access);
        RequireDeviceLimit(socket.Login.User);
        var grant = opened.Access == Access.Write ? new KeyGrant(socket, name, opened.Objects[^1], open.Request.Writer?.KeyId ?? socket.Key) : null;
        if (grant?.Writer == socket.Key && opened.Objects is [var collection, _]) grant = grant with { DeferredIn = collection };
        _answers[(socket.Key, name)] = (socket.Login, grant);
        if (open.Allowed != Access.Write) OnLowered(socket.Device, socket.Key, name);
        if (grant is null) return;
        _grants.Add(grant);
        if (_forfeited.Contains((grant.Permissions, grant.Writer))) Fail("write", $"a revoked key of {socket.Device.Name} may write to '{name}' again");
    }

    private void OnLowered(SimulatedDevice device, KeyId key, string name)
    {
        // The server asks the callback again after a recovery, so the user may have the right back by then.
        if (!world.Recovery.IsOver) return;
        Forfeit(_grants.FindAll(grant => grant.Socket.Key == key && grant.Name == name));
        if (name == ServerWorld.CollectionName) world.Siblings.OnLowered(device);
    }

    private void RequireAccess(SimulatedTransport socket, string name, Access given)
    {
        var allowed = socket.Login.IsRevoked ? Access.None : socket.Login.AccessTo(name);
        if (given <= allowed || !world.App.IsSettled(socket.Login.User)) return;
        Fail(allowed == Access.None ? "read" : "write", $"{socket.Device.Name} gets {given} access to '{name}', but the app allows {allowed}");
    }

    private void RequireDeviceLimit(AppUser user)
    {
        int count = new LoginRecords(world.Server.Peer.Journal).DevicesOf(user.Id).Count;
        if (count > world.Options.DevicesMax) Fail("devices", $"{user.Name} has {count} devices");
    }
}
