namespace Hhs.Protocols;

/// <summary>A request from a local web page or object handle to the node's <see cref="PresenceMachine"/>.</summary>
internal closed record PresenceRequest
{
    /// <summary>Ends the presence of a local web page or object handle in an object.</summary>
    public sealed record Leave(ContentHash Object, PresenceSession Speaker) : PresenceRequest;

    /// <summary>Supplies the current encryption keys for the presence values of an end-to-end encrypted object.</summary>
    public sealed record Rekey(ContentHash Object, PresenceKeys Keys) : PresenceRequest;

    /// <summary>Publishes the presence value of a local web page or object handle.</summary>
    /// <param name="Object">The object's id.</param>
    /// <param name="Speaker">The local id of the publisher. Peers see it as the session id, unless another node has published under the same id.</param>
    /// <param name="Value">The complete value, which replaces the previous one.</param>
    /// <param name="Keys">The encryption keys, or null for an unencrypted object.</param>
    public sealed record Publish(ContentHash Object, PresenceSession Speaker, Literal.Map Value, PresenceKeys? Keys) : PresenceRequest;

    /// <summary>Ends a <see cref="Watch"/>.</summary>
    public sealed record Unwatch(ContentHash Object, IPresenceWatcher Watcher) : PresenceRequest;

    /// <summary>
    /// Subscribes a watcher to an object's presence. The watcher gets the list of present sessions now and after each change.
    /// The keys are null for an unencrypted object.
    /// </summary>
    public sealed record Watch(ContentHash Object, IPresenceWatcher Watcher, PresenceKeys? Keys) : PresenceRequest;
}

/// <summary>Subscriber to an object's presence. It is called on the thread that runs the presence state machine.</summary>
internal interface IPresenceWatcher
{
    /// <summary>
    /// Receives the present sessions, in order of arrival. A session whose value is unchanged is the same instance as in the previous call.
    /// </summary>
    void Show(IReadOnlyList<PresentSession> people);
}

/// <summary>A present session, as watchers see it.</summary>
/// <param name="Session">The session's id.</param>
/// <param name="Speaker">The local id of the page or handle that owns the session, or null for a remote session.</param>
/// <param name="Value">The session's presence value.</param>
internal sealed record PresentSession(PresenceSession Session, PresenceSession? Speaker, Literal.Map Value);
