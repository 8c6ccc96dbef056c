using Hhs.Actors.Objects;
using Hhs.Model.Types.Groups;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Groups;

/// <summary>The state machine of a group. So far it holds nothing, and leaves all requests to the group's object.</summary>
internal sealed class GroupMachine(IGroupHost host) : IGroupMachine
{
    public bool MustStayLoaded => false;

    public ObjectProtocol.Status Status => new(host.Create.Hash, GroupType.Id, Entries: 1, Position.Of([host.Create.Hash]));

    public SyncProgress Progress => default;

    public bool TrySubmit(object message, object caller) => false;

    public void RemoveCaller(object caller) { }

    public void PeerJoined(PeerId peer, KeyId key) { }

    public void PeerIsTooOld(PeerId peer, KeyId key) { }

    public void PeerLeft(PeerId peer) { }

    public void Receive(PeerId peer, ReadOnlyMemory<byte> message) { }

    public void TimerFired() { }

    public void End(Reject why, Reject forSubscribers) { }
}
