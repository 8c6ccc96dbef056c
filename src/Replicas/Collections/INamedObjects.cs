using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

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

    Task<string> InviteAsync(ContentHash id, CancellationToken cancel);

    /// <summary>The object that an invitation is to, and its type as far as it says that.</summary>
    /// <exception cref="HhsException">It is no invitation.</exception>
    (ContentHash Id, string TypeId) Read(string invitation);

    /// <summary>Gives the name to the object of an invitation. All that was opened by the name follows.</summary>
    /// <remarks>The object comes when a peer that has it is connected.</remarks>
    /// <param name="name">The name.</param>
    /// <param name="invitation">The invitation, whose peers are believed.</param>
    /// <param name="part">What of the object; null for all of it.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task JoinAsync(string name, string invitation, string? part, CancellationToken cancel);
}
