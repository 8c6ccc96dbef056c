using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Collections;

/// <summary>Directory of the objects under collections: by the names that they have here, and by invitations.</summary>
internal interface INamedObjects
{
    /// <summary>The object with a name; if there is none, one that is made of a create payload and has the name from then on.</summary>
    /// <param name="name">The name.</param>
    /// <param name="create">The payload, by a seed.</param>
    /// <param name="isPrivate">Whether only members are to read one that is made.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<NamedTarget> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel);

    /// <summary>Takes part in the object of an invitation. It comes when a peer that has it is connected.</summary>
    /// <param name="invitation">The invitation, whose peers are believed.</param>
    /// <param name="name">The name that the object gets, whichever had it before; null for none. All that was opened by the name follows.</param>
    /// <param name="part">What of the object; null for all of it.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel);

    /// <summary>The same, but it waits for the object, and first copies into it the items of the object that has the name.</summary>
    Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel);
}
