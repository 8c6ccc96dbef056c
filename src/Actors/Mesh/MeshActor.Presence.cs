using System.Collections.Immutable;
using Akka.Actor;
using Hhs.Protocols.Presence;

namespace Hhs.Actors.Mesh;

// Presence costs nothing until it is used: there is no actor, and sessions report only the objects that have it.
public sealed partial class MeshActor
{
    private IActorRef? _presence;
    private ImmutableHashSet<string>? _rooms;

    /// <summary>To sessions: these topics have presence now, one of them only just, or no more.</summary>
    internal sealed record RoomsChanged(ImmutableHashSet<string> Rooms, string Changed);

    private bool TryPresence(object message)
    {
        switch (message)
        {
            case PresenceActor.FromSession or PresenceRequest:
                _presence ??= Context.ActorOf(PresenceActor.Props(_setup.Random), "presence");
                _presence.Forward(message);
                return true;
            case PresenceActor.RoomChanged(var id, var isOpen):
                string topic = id.ToString();
                _rooms ??= ImmutableHashSet.Create<string>(StringComparer.Ordinal);
                _rooms = isOpen ? _rooms.Add(topic) : _rooms.Remove(topic);
                TellSessions(new RoomsChanged(_rooms, topic));
                return true;
            default: return false;
        }
    }
}
