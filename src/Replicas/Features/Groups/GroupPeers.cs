using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>The peers on a group's topic. It holds a <see cref="GroupLink"/> for each, and tells the group's machine of them.</summary>
/// <param name="random">The source of the links' tokens.</param>
/// <param name="carryOut">Sends the messages.</param>
internal sealed class GroupPeers(IRandomSource random, Action<ObjectEffect> carryOut)
{
    private readonly Dictionary<PeerId, GroupLink> _links = [];
    private byte[] _lastSent = GroupLink.Wrap([]);

    public bool IsEmpty => _links.Count == 0;

    public void OnJoined(IGroupMachine machine, PeerId peer, KeyId key)
    {
        OnLeft(machine, peer);
        var link = _links[peer] = new(key, random);
        carryOut(new ObjectEffect.SendToGroupPeer(peer, link.Greeting()));
    }

    public void OnLeft(IGroupMachine machine, PeerId peer)
    {
        if (_links.Remove(peer, out var link) && link.HasBegun) machine.PeerLeft(peer);
    }

    public void OnMessage(IGroupMachine machine, PeerId peer, ReadOnlyMemory<byte> message, bool dropsData)
    {
        if (!_links.TryGetValue(peer, out var link)) return;
        switch (link.Read(message.Span))
        {
            case GroupLink.Step.Begin:
                carryOut(new ObjectEffect.SendToGroupPeer(peer, link.Greeting()));
                machine.PeerJoined(peer, link.Key);
                break;
            case GroupLink.Step.Deliver when !dropsData: machine.Receive(peer, message[GroupLink.HeaderBytes..]); break;
        }
    }

    public void Send(PeerId peer, ReadOnlySpan<byte> data)
    {
        if (!_links.TryGetValue(peer, out var link) || !link.HasBegun) return;
        // A relay sends the same data to many peers. They share one array, which a cluster also sends only once to each node.
        if (!data.SequenceEqual(_lastSent.AsSpan(GroupLink.HeaderBytes))) _lastSent = GroupLink.Wrap(data);
        carryOut(new ObjectEffect.SendToGroupPeer(peer, _lastSent));
    }
}
