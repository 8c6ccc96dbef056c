using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>This device's information about members and invitations that is not in an object's own log.</summary>
internal interface IOwnNotes
{
    /// <summary>The time by which invitations expire.</summary>
    DateTimeOffset Now { get; }

    /// <summary>The node or browser tab.</summary>
    IPersonHost Host { get; }

    /// <summary>Waits until an object has the new entries of the connected peers. It gives up if no peer syncs the object.</summary>
    Task CatchUpAsync(ContentHash id, CancellationToken cancel);

    /// <summary>Returns true if a key is one with which this device reads and writes private objects.</summary>
    bool IsOwnKey(KeyId key);

    /// <summary>Returns the cards of the user's devices that are not revoked, as far as this device knows.</summary>
    Task<IReadOnlyList<Card>> DeviceCardsAsync();

    /// <summary>Returns the device revocations from all private objects in the store, including the internal object that lists the user's devices.</summary>
    Task<IReadOnlyList<DeviceRevocation>> RevocationsAsync();

    /// <summary>Returns a function that gives the user's name for a member of an object, or null if the member has no name.</summary>
    Task<Func<KeyId, string?>> NamesAsync(ObjectHandle obj);

    /// <summary>Returns the reason why a text is not a valid name for a person, or null if it is valid.</summary>
    string? ValidateName(string name);

    /// <summary>Stores an invitation's guest name and expiry time, for all of the user's devices.</summary>
    /// <exception cref="HhsException">The name could not be stored.</exception>
    Task SaveInvitationAsync(ContentHash id, KeyId link, string? name, TimeSpan? expires);
}
