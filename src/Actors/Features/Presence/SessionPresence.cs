using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Connects one session to the <see cref="PresenceActor"/>, which tracks who is online in each object.
/// Reports when the peer starts or stops syncing an object, and forwards the peer's presence frames.
/// </summary>
/// <remarks>
/// Only the session's actor may call this class. Messages travel through the mesh (the connection manager), which starts the presence actor on first use.
/// </remarks>
/// <param name="setup">The setup of the session, which names its mesh and its connection.</param>
/// <param name="session">The protocol state of the session.</param>
/// <param name="sessionActor">The sender of each message, by which the presence actor identifies the session.</param>
/// <param name="isExcluded">Returns true for a synced topic whose presence the peer may neither see nor change.</param>
internal sealed class SessionPresence(SessionSetup setup, PeerSession session, IActorRef sessionActor, Predicate<string> isExcluded)
{
    // The ids of the objects for which this node tracks presence (who is online). Null if presence has never been used.
    private ImmutableHashSet<string>? _topics = setup.PresenceTopics;

    // The objects for which this session has sent a message to the presence actor. That actor must be told when the peer stops syncing any of them.
    private HashSet<ContentHash>? _reported;

    /// <summary>
    /// Replaces the set of objects for which this node tracks presence (who is online).
    /// If the peer already syncs the object <paramref name="changed"/> and it is in the set, the presence actor is told so.
    /// </summary>
    public void TopicsChanged(ImmutableHashSet<string> topics, string changed)
    {
        _topics = topics;
        if (session.Topics.IsJoined(changed)) Join(changed);
    }

    /// <summary>
    /// Tells the presence actor that the peer has started to sync an object.
    /// Does nothing unless this node tracks presence for the object and the peer supports presence.
    /// </summary>
    public void Join(string topic)
    {
        // The session of a logged-in device is told only of its own topics, so its set may be outdated.
        var topics = setup.Logins?.PresenceTopics ?? _topics;
        if (topics?.Contains(topic) != true || !session.Abilities.TakesPresence || isExcluded(topic)) return;
        var id = ContentHash.Parse(topic);
        (_reported ??= []).Add(id);
        setup.Mesh.Tell(new PresenceActor.Joined(id), sessionActor);
    }

    /// <summary>Forwards a received presence frame. Its bytes count against the receive window until the presence actor has handled it.</summary>
    public void Forward(SessionEffect.Presence received)
    {
        var connection = setup.Connection;
        if (isExcluded(received.Frame.Object.ToString()))
        {
            connection.Consumed(received.FrameBytes);
            return;
        }
        (_reported ??= []).Add(received.Frame.Object);
        setup.Mesh.Tell(new PresenceActor.PresenceFrameReceived(received.Frame, () => connection.Consumed(received.FrameBytes)), sessionActor);
    }

    /// <summary>
    /// Tells the presence actor that the peer has stopped syncing an object. Does nothing if this session never sent that actor a message about the object.
    /// </summary>
    public void Leave(string topic)
    {
        if (_reported is null) return;
        var id = ContentHash.Parse(topic);
        if (_reported.Remove(id)) setup.Mesh.Tell(new PresenceActor.Left(id), sessionActor);
    }

    /// <summary>Tells the presence actor that the peer has stopped syncing all objects. Called when the session ends.</summary>
    public void LeaveAll()
    {
        if (_reported is null) return;
        foreach (var id in _reported) setup.Mesh.Tell(new PresenceActor.Left(id), sessionActor);
    }
}
