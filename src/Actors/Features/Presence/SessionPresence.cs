using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Model.Hashing;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Mesh;

/// <summary>Presence state of one session. Reports the peer's joins, frames and departures to the <see cref="PresenceActor"/>.</summary>
/// <remarks>Only the session's actor may call this class. Messages travel through the mesh, which starts the presence actor on first use.</remarks>
/// <param name="setup">The setup of the session, which names its mesh and its connection.</param>
/// <param name="session">The protocol state of the session.</param>
/// <param name="sessionActor">The sender of each message, by which the presence actor identifies the session.</param>
internal sealed class SessionPresence(SessionSetup setup, PeerSession session, IActorRef sessionActor)
{
    // The topics for which this node uses presence. Null if presence has never been used.
    private ImmutableHashSet<string>? _topics = setup.PresenceTopics;

    // The objects for which the presence actor may know this session, and so must be notified when the peer leaves.
    private HashSet<ContentHash>? _reported;

    /// <summary>Replaces the set of topics that use presence, and joins the changed topic if the session syncs it.</summary>
    public void TopicsChanged(ImmutableHashSet<string> topics, string changed)
    {
        _topics = topics;
        if (session.Topics.IsJoined(changed)) Join(changed);
    }

    /// <summary>Reports that the peer has joined a topic, if the topic uses presence and the peer supports presence.</summary>
    public void Join(string topic)
    {
        if (_topics?.Contains(topic) != true || !session.Abilities.TakesPresence) return;
        var id = ContentHash.Parse(topic);
        (_reported ??= []).Add(id);
        setup.Mesh.Tell(new PresenceActor.Joined(id), sessionActor);
    }

    /// <summary>Forwards a received presence frame. Its bytes count against the receive window until the presence actor has handled it.</summary>
    public void Forward(SessionEffect.Presence received)
    {
        (_reported ??= []).Add(received.Frame.Object);
        var connection = setup.Connection;
        setup.Mesh.Tell(new PresenceActor.PresenceFrameReceived(received.Frame, () => connection.Consumed(received.FrameBytes)), sessionActor);
    }

    /// <summary>Reports that the peer has left a topic, if the presence actor may know the session for that topic.</summary>
    public void Leave(string topic)
    {
        if (_reported is null) return;
        var id = ContentHash.Parse(topic);
        if (_reported.Remove(id)) setup.Mesh.Tell(new PresenceActor.Left(id), sessionActor);
    }

    /// <summary>Reports that the peer has left every topic. Called when the session ends.</summary>
    public void LeaveAll()
    {
        if (_reported is null) return;
        foreach (var id in _reported) setup.Mesh.Tell(new PresenceActor.Left(id), sessionActor);
    }
}
