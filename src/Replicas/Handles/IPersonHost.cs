using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Host of a user's objects on one device: a node or a browser tab.</summary>
internal interface IPersonHost
{
    /// <summary>The store.</summary>
    IJournal Journal { get; }

    /// <summary>Runs work that calls the store. It leaves the caller's thread only if such a call can wait for a database server.</summary>
    Task<T> EnterStoreAsync<T>(Func<Task<T>> work) => work();

    /// <summary>The device's key.</summary>
    SecretKey Identity { get; }

    /// <summary>The default name of this device, until the user gives it one.</summary>
    string DeviceName { get; }

    /// <summary>How long to wait for peers to deliver an object.</summary>
    TimeSpan PeerTimeout { get; }

    /// <summary>Returns whether this device knows any peers that it could ask.</summary>
    Task<bool> HasPeersAsync();

    /// <summary>Returns whether any peer is connected.</summary>
    Task<bool> IsConnectedAsync();

    /// <summary>Returns an object's handle. If the object is not stored locally, it is requested from peers from now on.</summary>
    Task<ObjectHandle> FollowAsync(ContentHash id);

    /// <summary>Stops requesting an object that has not arrived.</summary>
    void Unfollow(ContentHash id);

    /// <summary>Stores locally made entries, and validates them as if a peer had sent them.</summary>
    Task ImportAsync(ContentHash id, IReadOnlyList<Entry> entries);

    /// <summary>Gives a local object a name. Any other object that had this name loses it.</summary>
    Task NameAsync(string name, ContentHash id);

    /// <summary>Deletes an object from this device.</summary>
    Task DropAsync(ContentHash id);

    /// <summary>Connects to the peers that an invitation lists.</summary>
    void Dial(ObjectInvitation invitation);
}
