using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Node;

/// <summary>Knowledge of this device about members and links that is not in an object's own log.</summary>
internal interface IOwnNotes
{
    /// <summary>The removals of devices that any private object of this store has, home included.</summary>
    Task<IReadOnlyList<DeviceRevocation>> StrikesAsync();

    /// <summary>Your names for the people of an object; null for a person without one.</summary>
    Task<Func<KeyId, string?>> NamesAsync(ObjectHandle obj);

    /// <summary>Why a text cannot be a person's name; null if it can.</summary>
    string? WhyNoName(string name);

    /// <summary>Keeps, for all your devices, whom a link is for and after what time it ends.</summary>
    /// <exception cref="HhsException">The name could not be kept.</exception>
    Task KeepAsync(ContentHash id, KeyId link, string? name, TimeSpan? expires);
}
