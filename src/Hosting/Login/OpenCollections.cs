using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Protocols.Login;

namespace Hhs.Hosting;

/// <summary>A collection that a device has opened, with the device's request and the server's last response.</summary>
internal sealed record OpenCollection(LoginMessage.Open Request, LoginMessage.Opened Response)
{
    public IEnumerable<string> Topics => Response.Objects.Select(id => id.ToString());
}

/// <summary>The collections that are open on one socket. It keeps the allow list of the socket's sync session equal to their objects.</summary>
/// <remarks>Any thread may call this class. The allow list starts empty, and stays empty after <see cref="CloseAll"/>.</remarks>
internal sealed class OpenCollections
{
    private readonly Lock _lock = new();
    private volatile ImmutableDictionary<string, OpenCollection> _byName = ImmutableDictionary.Create<string, OpenCollection>(StringComparer.Ordinal);
    private volatile ImmutableHashSet<string> _topics = [];
    private bool _isClosed;

    /// <summary>The actor of the sync session, which is known after the handshake.</summary>
    public IActorRef Session { get; set; } = ActorRefs.Nobody;

    /// <summary>A snapshot of the open collections. It includes the names to which the device has no access.</summary>
    public IReadOnlyDictionary<string, OpenCollection> ByName => _byName;

    /// <summary>The ids of the objects that the device may sync.</summary>
    public IReadOnlySet<string> Topics => _topics;

    public void Set(OpenCollection collection) => Change(byName => byName.SetItem(collection.Request.Name, collection));

    public void Remove(string name) => Change(byName => byName.Remove(name));

    public void CloseAll()
    {
        lock (_lock)
        {
            Change(byName => byName.Clear());
            _isClosed = true;
        }
    }

    private void Change(Func<ImmutableDictionary<string, OpenCollection>, ImmutableDictionary<string, OpenCollection>> change)
    {
        lock (_lock)
        {
            if (_isClosed) return;
            _byName = change(_byName);
            _topics = [.. _byName.Values.SelectMany(collection => collection.Topics)];
            Session.Tell(new AllowList(_topics), ActorRefs.NoSender);
        }
    }
}
