using Hhs.Actors.Objects;
using Hhs.Model.Identity;

namespace Hhs.Actors.Node;

/// <summary>Host of the objects that handles speak to. Errors are <see cref="HhsException"/>.</summary>
internal interface IObjectHost : IPresenceHost
{
    /// <summary>The notes of this device about members and links.</summary>
    IOwnNotes Notes { get; }

    /// <summary>The clock that its sync runs on.</summary>
    TimeProvider Time { get; }

    /// <summary>Says something of <see cref="ObjectProtocol"/> to an object, and answers what comes back.</summary>
    Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel = default);

    /// <summary>Waits until something of an object is here, however long it takes.</summary>
    Task<ObjectProtocol.Status> WhenHereAsync(ContentHash id, CancellationToken cancel);

    /// <summary>An invitation to an object, for others to find it.</summary>
    /// <param name="id">The object.</param>
    /// <param name="link">Key of a link that lets them in; null for none.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel);

    /// <summary>Waits until a peer that an invitation names has the opening of its link. A host that stays connected need not wait.</summary>
    Task DeliverAsync(string invitation, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>An object's changes from now on; with a question, its answer is among them, at its place.</summary>
    IAsyncEnumerable<object> ChangesAsync(ContentHash id, IObjectDelta delta, IObjectQuery? first, CancellationToken cancel);
}
