using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Model.Hashing;
using Hhs.Protocols.Presence;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Mesh;

// The session as a link of the presence actor.
internal sealed partial class PeerSessionActor
{
    private ImmutableHashSet<string>? _rooms;
    private HashSet<ContentHash>? _seats;   // the objects in which the presence actor may know this link

    private bool TryPresence(object message)
    {
        switch (message)
        {
            case PresenceEffect.Send send:
                if (!_session.TrySend(send.Frames, Sender)) Sender.Tell(new MeshProtocol.TopicDrained(_self, 0));
                return true;
            case MeshActor.RoomsChanged(var rooms, var topic):
                _rooms = rooms;
                if (_session.Topics.IsJoined(topic)) JoinPresence(topic);
                return true;
            default: return false;
        }
    }

    private void JoinPresence(string topic)
    {
        if (_rooms?.Contains(topic) != true || !_session.Abilities.TakesPresence) return;
        var id = ContentHash.Parse(topic);
        (_seats ??= []).Add(id);
        _setup.Mesh.Tell(new PresenceActor.Joined(id), Self);
    }

    private void PassOn(SessionEffect.Presence heard)
    {
        (_seats ??= []).Add(heard.Frame.Object);
        var connection = _connection;
        _setup.Mesh.Tell(new PresenceActor.Heard(heard.Frame, () => connection.Consumed(heard.FrameBytes)), Self);
    }

    private void LeavePresence(string topic)
    {
        if (_seats is null) return;
        var id = ContentHash.Parse(topic);
        if (_seats.Remove(id)) _setup.Mesh.Tell(new PresenceActor.Left(id), Self);
    }

    private void LeaveAllPresence()
    {
        if (_seats is null) return;
        foreach (var id in _seats) _setup.Mesh.Tell(new PresenceActor.Left(id), Self);
    }
}
