using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Node;

/// <summary>Host of a person's objects on one device: a node, or a tab.</summary>
internal interface IPersonHost
{
    /// <summary>The store.</summary>
    IJournal Journal { get; }

    /// <summary>Key of the device.</summary>
    SecretKey Identity { get; }

    /// <summary>The name that this device has until the person gives it one.</summary>
    string DeviceName { get; }

    /// <summary>How long peers are asked for an object.</summary>
    TimeSpan Patience { get; }

    /// <summary>Whether there are peers that could be asked.</summary>
    Task<bool> HasPeersAsync();

    /// <summary>Whether one of them is connected.</summary>
    Task<bool> IsConnectedAsync();

    /// <summary>An object that is here, or is looked for from now on.</summary>
    Task<ObjectHandle> FollowAsync(ContentHash id);

    /// <summary>Looks no longer for an object that has not come.</summary>
    void Unfollow(ContentHash id);

    /// <summary>Takes entries that no peer has sent, and judges them as if one had.</summary>
    Task TakeAsync(ContentHash id, IReadOnlyList<Entry> entries);

    /// <summary>Gives an object that is here a name, whichever had it before.</summary>
    Task NameAsync(string name, ContentHash id);

    /// <summary>Deletes an object from this device.</summary>
    Task DropAsync(ContentHash id);

    /// <summary>Connects to those who are named in an invitation.</summary>
    void Dial(ObjectInvitation invitation);
}
