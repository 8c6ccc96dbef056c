using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Hosting;

/// <summary>The sockets of one instance, by user and by device. Any thread may call this class, and each result is a snapshot.</summary>
internal sealed class SocketTable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ContentHash, LoginSocket[]> _byUser = [], _byDevice = [];

    public IReadOnlyList<LoginSocket> All
    {
        get
        {
            lock (_lock) return [.. _byUser.Values.SelectMany(sockets => sockets)];
        }
    }

    public bool IsEmpty
    {
        get
        {
            lock (_lock) return _byUser.Count == 0;
        }
    }

    public IReadOnlyList<LoginSocket> OfUser(ContentHash user)
    {
        lock (_lock) return _byUser.GetValueOrDefault(user, []);
    }

    public IReadOnlyList<LoginSocket> OfDevice(KeyId device)
    {
        lock (_lock) return _byDevice.GetValueOrDefault(device.Hash, []);
    }

    public void Add(LoginSocket socket)
    {
        lock (_lock) _byUser[socket.User] = [.. OfUser(socket.User), socket];
    }

    /// <summary>Notes the key that a socket's handshake has proved. The socket may have been removed already.</summary>
    public void SetDevice(LoginSocket socket, KeyId device)
    {
        lock (_lock)
        {
            if (OfUser(socket.User).Contains(socket)) _byDevice[device.Hash] = [.. OfDevice(device), socket];
        }
    }

    public void Remove(LoginSocket socket)
    {
        lock (_lock)
        {
            Remove(_byUser, socket.User, socket);
            if (socket.Session.Key is { } device) Remove(_byDevice, device.Hash, socket);
        }
    }

    private static void Remove(Dictionary<ContentHash, LoginSocket[]> table, ContentHash key, LoginSocket socket)
    {
        var others = Array.FindAll(table.GetValueOrDefault(key, []), other => other != socket);
        if (others.Length == 0) table.Remove(key);
        else table[key] = others;
    }
}
