using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>The part of an <see cref="ObjectActor"/> that runs a group: it connects the <see cref="GroupHost"/> to the gossip and journal actors.</summary>
/// <remarks>It runs on the thread of the object's actor.</remarks>
internal sealed class ActiveGroup(ContentHash id, ObjectMachine machine, ObjectServices services, IActorRef self, IActorRef gossip, ActorNote note)
{
    private readonly Dictionary<PeerId, MeshProtocol.PeerJoined> _peers = [];
    private List<ObjectEffect.SendToGroupPeer> _unsent = [];
    private IReadOnlyList<ObjectBatch> _batches = [];
    private bool _isPaused;

    /// <summary>The tag of the running commit, or null.</summary>
    public object? CommitTag { get; private set; }

    private GroupHost Host => machine.Group!;

    /// <summary>Makes the group's machine.</summary>
    /// <param name="isPaused">True to take nothing from the peers until <see cref="Resume"/>, because the store has just refused what they sent.</param>
    public void Start(bool isPaused)
    {
        _isPaused = isPaused;
        services.Groups.OnLoaded(id, self);
        machine.StartGroup();
        if (machine.Group is { } host) host.IsWaitingForSpace = isPaused && host.Setup.IsDiskFull();
        Describe();
    }

    public void Resume()
    {
        if (!_isPaused) return;
        _isPaused = false;
        if (machine.Group is { } host) host.IsWaitingForSpace = false;
        foreach (var joined in _peers.Values.ToArray()) OnPeerJoined(joined);
    }

    public void OnPeerJoined(MeshProtocol.PeerJoined joined)
    {
        if (joined.Kind != PeerKind.Native) return;   // A TypeScript peer knows no groups.
        _peers[joined.Peer] = joined;
        if (!_isPaused || Host.IsWaitingForSpace) Host.OnPeerJoined(joined.Peer, joined.KeyId);
    }

    public void OnPeerLeft(PeerId peer)
    {
        _peers.Remove(peer);
        Host.OnPeerLeft(peer);
    }

    public void OnPeersLost()
    {
        foreach (var peer in _peers.Keys.ToArray()) OnPeerLeft(peer);
    }

    public void Send(ObjectEffect.SendToGroupPeer message) => _unsent.Add(message);

    /// <summary>Passes the collected messages on together, so that a cluster can send them as one batch.</summary>
    public void Flush()
    {
        if (_unsent.Count == 0) return;
        gossip.Tell(new GossipActor.SendToGroupPeers(_unsent), self);
        _unsent = [];
    }

    /// <summary>Begins the group's commit. The actor then gets the same responses as for its own entries.</summary>
    /// <param name="hasNoBacklog">True if no message waits for the actor, so that a write on its own thread delays nothing.</param>
    public void BeginCommit(bool hasNoBacklog)
    {
        CommitTag = new();
        Flush();   // Listing a new log waits for the disk.
        try
        {
            _batches = Host.PrepareCommit();
        }
        catch (JournalException failure)
        {
            self.Tell(new JournalProtocol.AppendFailed(CommitTag, failure.Fault, failure.Message) { IsTransient = failure.IsTransient });
            return;
        }
        if (hasNoBacklog && TryAppendInline()) self.Tell(new JournalProtocol.Appended(CommitTag));
        else Append();
    }

    public void Append()
    {
        if (_batches.Count == 0) self.Tell(new JournalProtocol.Appended(CommitTag!));
        else services.JournalActor.Tell(new JournalProtocol.Append(_batches[0], CommitTag!) { More = [.. _batches.Skip(1)] }, self);
    }

    public void OnStored()
    {
        (CommitTag, _batches) = (null, []);
        Host.OnStored();
        Flush();
        Describe();
        ReportSize();
    }

    /// <summary>Tells the relay how much the group stores.</summary>
    public void ReportSize()
    {
        if (services.Relay.IsNobody() || machine.Group?.Store is not { } store) return;
        services.Relay.Tell(new JournalProtocol.ObjectGrew(id, GroupLogs.BytesOf(services.Journal, id, store.Listed)));
    }

    public void OnStopped()
    {
        services.Groups.OnUnloaded(id);
        // A running commit still needs its epochs.
        if (CommitTag is not null || machine.Group is null || services.Journal.Server is not { } server) return;
        foreach (var log in Host.Store.Listed) server.Release(log.Id);
    }

    // Unlike other objects, a group may do this on a relay too, because it reports its size itself.
    private bool TryAppendInline() => _batches is [{ Entries.Count: 1 } only] && services.Journal.Sqlite?.TryAppendInline(only) == true;

    private void Describe()
    {
        if (machine.Group?.Store is not { } store) return;
        note.About = "a group";
        note.Logs = [.. store.Logs.Select(log => new ActorLog(log, store.IdOf(log), store.CountOf(log)))];
    }
}
