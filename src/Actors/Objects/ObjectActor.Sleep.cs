using System.Diagnostics;
using Akka.Actor;
using Hhs.Actors.Gossip;
using Hhs.Actors.Passivation;
using Hhs.Model;

namespace Hhs.Actors.Objects;

/// <summary>Passivation of an object: when the registry asks, nobody needs it, and its gossip channel has left its peers to another.</summary>
public sealed partial class ObjectActor
{
    private long _lastUsed = Stopwatch.GetTimestamp();
    private bool _toldGrown, _releasing;

    /// <summary>Go to sleep if you have been idle for so long.</summary>
    /// <remarks>Answered by <see cref="ObjectsProtocol.FellAsleep"/> and the end of the actor, or by <see cref="ObjectsProtocol.StaysAwake"/>.</remarks>
    internal sealed record Passivate(TimeSpan IdleFor);

    /// <summary>End, if nothing is known of you and nobody has asked again or brought entries.</summary>
    /// <remarks>Answered by the end of the actor, or by <see cref="ObjectsProtocol.StaysAwake"/>.</remarks>
    internal sealed record EndUnknown
    {
        public static readonly EndUnknown Instance = new();
    }

    /// <summary>Stop when all that was admitted is stored, and admit nothing more: the object is to be another node's.</summary>
    internal sealed record Release
    {
        public static readonly Release Instance = new();
    }

    private void ReceiveSleep()
    {
        Receive<EndUnknown>(_ =>
        {
            if (Replica.Log.Count > 0 || _machine.HasWaiting || !_intake.IsEmpty) StayAwake();
            else Context.Stop(Self);
        });
        Receive<Release>(_ =>
        {
            _machine.TendIfDue();   // the next node lets the object sleep
            _machine.Close();
            (_releasing, _stopped) = (true, new(RejectCode.Declined, "the object moves to another node"));
            StopIfReleased();
        });
        Receive<Passivate>(passivate =>
        {
            if (IsNeeded || Stopwatch.GetElapsedTime(_lastUsed) < passivate.IdleFor) StayAwake();
            else _gossip.Tell(new GossipActor.Leave(passivate.IdleFor));
        });
        Receive<GossipActor.Stays>(_ => StayAwake());
        // The registry passes nothing on since it asked, so nothing can have happened here meanwhile.
        Receive<GossipActor.Left>(_ =>
        {
            Context.Parent.Tell(new ObjectsProtocol.FellAsleep(new(_id, Durable.Count, Durable.Frontier)));
            Context.Stop(Self);
        });
    }

    // A follower is another object's actor.
    private bool IsNeeded => _machine.IsNeeded || _followers.Count > 0 || !_intake.IsEmpty || _intake.IsPaused;

    private void StopIfReleased()
    {
        if (_releasing && (_readOnly is not null || IsAllStored)) Context.Stop(Self);
    }

    private void StayAwake() => Context.Parent.Tell(new ObjectsProtocol.StaysAwake(_id));

    private void TellGrown()
    {
        if (_toldGrown) return;
        _toldGrown = true;
        _services.Sleepers.Tell(new PassivationProtocol.Grew(_id));
    }
}
