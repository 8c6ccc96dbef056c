namespace Hhs.Groups;

/// <summary>Decides which peers get chapters, bases and unsealed entries. <see cref="RosterAccess"/> decides about the roster.</summary>
internal sealed class PeerAccess(GroupLogs logs, ActiveDevices active, GroupEnvironment environment)
{
    /// <summary>Returns true for the sealer, a device that is in, and a relay that this node has chosen.</summary>
    public bool IsTrusted(GroupPeer peer) => IsSealer(peer) || RightOf(peer) > Right.None || IsChosenRelay(peer);

    public bool IsSealer(GroupPeer peer) => peer.Node == Roster.Sealer;

    /// <summary>Returns the sealer, or while that is not connected a chosen relay, because a relay follows the sealer's line. Otherwise null.</summary>
    /// <remarks>
    /// A chosen device that the line lacks passes for a relay. So a guest, who shows a pass, comes last, and one with this node's roster first.
    /// The key breaks a tie, because the order of the peers changes with each message.
    /// </remarks>
    public GroupPeer? SealerAmong(IReadOnlyList<GroupPeer> peers) => peers.FirstOrDefault(IsSealer)
        ?? peers.Where(IsChosenRelay).MaxBy(peer => (peer.Status is { Passes: [] }, peer.Known?.Head == Roster.Head.Id, peer.Node));

    /// <summary>A removed member's node is no relay, even if an old invitation names it, and it no longer proves its member key.</summary>
    public bool IsChosenRelay(GroupPeer peer) => !IsDevice(peer) && environment.IsChosenPeer(peer.Node) && !active.Has(peer.Node);

    public bool IsDevice(GroupPeer peer) => peer.Keys.Exists(key => Roster.FindReader(key) is not null);

    /// <summary>Returns the peer's key that is in the group, or null.</summary>
    public KeyId? DeviceOf(GroupPeer peer) => peer.Keys.FindIndex(key => Roster.PowerAt(key, Roster.Head.Number) > Right.None) is >= 0 and var index
        ? peer.Keys[index]
        : null;

    public Right RightOf(GroupPeer peer)
    {
        var right = Right.None;
        foreach (var key in peer.Keys) right = (Right)Math.Max((int)right, (int)Roster.PowerAt(key, Roster.Head.Number));
        return right;
    }

    private Roster Roster => logs.Roster;
}
