using Hhs.Protocols;

namespace Hhs.Loop;

/// <summary>Stands in for an object while its whole log from a server is validated and stored. It buffers the server's further messages.</summary>
/// <remarks>The object's sync meets the server only afterwards. Otherwise it would request the entries that are already here.</remarks>
internal sealed class ArrivingLog : ISyncTarget
{
    private readonly FullCopyDriver _driver;
    private readonly OpenObjects _objects;
    private readonly ReadOnlyMemory<byte> _message;
    private readonly Entry[] _entries;
    private readonly Position _heads;
    private readonly List<byte[]> _laterMessages = [];
    private ISyncConnection? _server, _left;
    private int _laterBytes;

    private ArrivingLog(FullCopyDriver driver, OpenObjects objects, ReadOnlyMemory<byte> message, Entry[] entries, Position heads) =>
        (_driver, _objects, _message, _entries, _heads) = (driver, objects, message, entries, heads);

    public ContentHash Id => _driver.Id;

    /// <summary>Whether the entries need another object, such as their permissions, for validation.</summary>
    public bool HasDependencies => _driver.References.Any();

    /// <summary>Creates an empty object from the first entry of a message. Returns null if the object is not empty, or the message is no whole log.</summary>
    public static ArrivingLog? TryBegin(FullCopyDriver driver, ReadOnlyMemory<byte> message, OpenObjects objects)
    {
        if (driver.Object is not null || !EntriesMessage.IsAnnouncement(message.Span)) return null;
        if (!EntriesMessage.TryOpen(message, out var packed, out _) || !packed.TryRead(out var entries, out var heads, out _)) return null;
        if (entries is not [var (create, _), ..] || create.Hash != driver.Id || !driver.TryBeginImport(create)) return null;
        return new(driver, objects, message, [.. entries.Select(read => read.Entry)], heads);
    }

    /// <inheritdoc cref="FullCopyDriver.Import"/>
    public void Import(Action then) => _driver.Import(_entries, _server, then);

    public void OnPeerJoined(ISyncConnection connection) => (_server, _left) = (connection, null);

    public void OnPeerLeft(PeerId peer)
    {
        (_left, _server, _laterBytes) = (_server, null, 0);
        _laterMessages.Clear();
    }

    /// <summary>Returns true if this connection has left the topic during the import, and the object is still the same.</summary>
    public bool WaitsFor(ISyncConnection connection) => connection == _left && _objects.Find(Id) == _driver;

    public void OnMessage(PeerId peer, ReadOnlyMemory<byte> message)
    {
        _laterMessages.Add(message.ToArray());
        _laterBytes += message.Length;
        if (_laterMessages.Count > MessagesMax || _laterBytes > BufferBytesMax) HandOver();
    }

    /// <summary>Passes the server and its messages to the object.</summary>
    public void HandOver()
    {
        if (_server is not { } server || _objects.Find(Id) is not { } driver) return;
        _server = null;
        server.Redirect(driver);
        driver.OnPeerJoined(server);
        // An entry may be invalid, or need permissions that are still on their way. The sync then gets all entries, and refuses or defers it.
        bool isComplete = driver.Local is { } local && _heads.All(local.Durable.Contains);
        driver.OnMessage(server.Peer, isComplete ? EntriesWriter.EncodeAnnouncement(_heads, []) : _message);
        foreach (byte[] message in _laterMessages) driver.OnMessage(server.Peer, message);
    }

    // When the buffer is full, the object takes over at once.
    private const int MessagesMax = 16, BufferBytesMax = 64 << 10;
}
