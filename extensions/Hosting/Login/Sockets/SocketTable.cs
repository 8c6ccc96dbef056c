using System.Collections.Immutable;

namespace Hhs.Hosting;

/// <summary>The sockets of one instance, by user and by device. Any thread may call this class, and each result is a snapshot.</summary>
internal sealed class SocketTable
{
    private ImmutableSortedDictionary<ContentHash, LoginSocket[]> _byUser = Empty, _byDevice = Empty;

    public IReadOnlyList<LoginSocket> All => [.. _byUser.Values.SelectMany(sockets => sockets)];

    public bool IsEmpty => _byUser.IsEmpty;

    public IReadOnlyList<LoginSocket> OfUser(ContentHash user) => _byUser.GetValueOrDefault(user, []);

    public IReadOnlyList<LoginSocket> OfDevice(KeyId device) => _byDevice.GetValueOrDefault(device.Hash, []);

    public void Add(LoginSocket socket) => Change(ref _byUser, socket.Link.User, sockets => [.. sockets, socket]);

    /// <summary>Notes the key that a socket's handshake has proved. The socket may have been removed already. Call it on the socket's loop.</summary>
    public void SetDevice(LoginSocket socket, KeyId device)
    {
        if (OfUser(socket.Link.User).Contains(socket)) Change(ref _byDevice, device.Hash, sockets => [.. sockets, socket]);
    }

    /// <summary>Call it on the socket's loop.</summary>
    public void Remove(LoginSocket socket)
    {
        Change(ref _byUser, socket.Link.User, Others);
        if (socket.Link.Key is { } device) Change(ref _byDevice, device.Hash, Others);

        LoginSocket[] Others(LoginSocket[] sockets) => Array.FindAll(sockets, other => other != socket);
    }

    private static void Change(ref ImmutableSortedDictionary<ContentHash, LoginSocket[]> table, ContentHash key, Func<LoginSocket[], LoginSocket[]> change) =>
        ImmutableInterlocked.Update(ref table, old => change(old.GetValueOrDefault(key, [])) is [_, ..] left ? old.SetItem(key, left) : old.Remove(key));

    private static readonly ImmutableSortedDictionary<ContentHash, LoginSocket[]> Empty = ImmutableSortedDictionary<ContentHash, LoginSocket[]>.Empty;
}
