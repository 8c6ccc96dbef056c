using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Protocols.Presence;

/// <summary>Request of a page or handle of this node to its <see cref="PresenceMachine"/>.</summary>
internal abstract record PresenceRequest
{
    private PresenceRequest() { }   // closed: a request is one of those below

    /// <summary>The speaker is gone.</summary>
    public sealed record Leave(ContentHash Object, PresenceSession Speaker) : PresenceRequest;

    /// <summary>The keys of a private object may have changed.</summary>
    public sealed record Rekey(ContentHash Object, PresenceKeys Keys) : PresenceRequest;

    /// <summary>Show a speaker with this value from now on.</summary>
    /// <param name="Object">Where.</param>
    /// <param name="Speaker">Names the speaker here. It is the speaker's session, too, until somebody else speaks in that.</param>
    /// <param name="Value">All that it says.</param>
    /// <param name="Keys">Null for an open object.</param>
    public sealed record Say(ContentHash Object, PresenceSession Speaker, Literal.Map Value, PresenceKeys? Keys) : PresenceRequest;

    /// <summary>Ends a <see cref="Watch"/>.</summary>
    public sealed record Unwatch(ContentHash Object, IPresenceWatcher Watcher) : PresenceRequest;

    /// <summary>Show who is there, now and after each change. The keys are null for an open object.</summary>
    public sealed record Watch(ContentHash Object, IPresenceWatcher Watcher, PresenceKeys? Keys) : PresenceRequest;
}

/// <summary>Watcher of an object's presence. Drivers call it, on their own thread.</summary>
internal interface IPresenceWatcher
{
    /// <summary>These are there now, in the order of their coming. One whose value has not changed is the same object as before.</summary>
    void Show(IReadOnlyList<Present> people);
}

/// <summary>A session that is shown.</summary>
/// <param name="Session">The session.</param>
/// <param name="Speaker">Whose it is, if it is of this node.</param>
/// <param name="Value">What it says.</param>
internal sealed record Present(PresenceSession Session, PresenceSession? Speaker, Literal.Map Value);
