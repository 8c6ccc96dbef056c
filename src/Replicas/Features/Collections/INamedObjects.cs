using Hhs.Actors.Node;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Finds the objects that store collections, by local name or by invitation.</summary>
internal interface INamedObjects
{
    /// <summary>Runs the calls that open or join an object.</summary>
    CallScope Scope => CallScope.Direct;

    /// <summary>Returns the object that has a name. If there is none, creates an object and gives it the name.</summary>
    /// <param name="name">The local name.</param>
    /// <param name="create">Builds the payload of a new object's create entry from a seed.</param>
    /// <param name="isPrivate">True to make a new object end-to-end encrypted.</param>
    /// <param name="cancel">Cancels the wait.</param>
    Task<NameBinding> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel);

    /// <summary>Throws if the object that has a name lacks the permissions that the app has asked for.</summary>
    Task CheckAsync(string name, ObjectHandle found, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Returns true if this is an app's server, and its logged-in users can open the name.</summary>
    bool IsServed(string name) => false;

    /// <summary>Starts to sync the object of an invitation. The data arrives when a peer that has the object is connected.</summary>
    /// <param name="invitation">The invitation. A partial copy trusts the snapshots of its peers.</param>
    /// <param name="name">The local name for the object, or null. If another object has the name, all collections opened by the name switch over.</param>
    /// <param name="part">The selection for a partial copy, or null for a full copy.</param>
    /// <param name="cancel">Cancels the wait.</param>
    Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel);

    /// <summary>
    /// Joins the object of an invitation, and waits until it has arrived.
    /// Then copies the items of the local object <paramref name="name"/> into the joined object, which takes over the name.
    /// </summary>
    Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel);
}
