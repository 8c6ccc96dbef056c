namespace Hhs.Groups;

/// <summary>Finds the peers that are on another branch of a fork. Often only one side can see that, so it tells the other in its status.</summary>
/// <remarks>The roster names the right branch of an ended chapter, so only the present one is compared. Source: docs/protocol/groups.md#forks.</remarks>
internal sealed class BranchComparer(GroupLogs logs)
{
    /// <summary>Returns the peer's progress if it has a seal that this node's line cannot take, or null.</summary>
    public Progress? FindRefused(GroupPeer peer) =>
        peer.Status?.Progress is { } shown && ((peer.Declined == shown.Head && !Roster.Has(shown.Head)) || HasOtherBlocks(peer)) ? shown : null;

    /// <summary>Returns true if this node has a seal that the peer's line cannot take.</summary>
    public bool Contradicts(GroupPeer peer) => HasOtherBlocks(peer) || HasRefusedThisNode(peer);

    /// <summary>Handles a peer's block that the present chapter has not taken.</summary>
    public void OnMisfit(GroupPeer peer, Block block)
    {
        if (!Present.IsContradictedBy(block) || !IsOfSealer(block.Seal)) return;
        if (peer.Status!.ChapterSeal is { } shown) peer.Compared = (shown.Id, Present.Name, IsOther: true);
    }

    private Roster Roster => logs.Roster;

    private ChapterLog Present => logs.Chapters.Of(Roster.Present);

    private bool HasRefusedThisNode(GroupPeer peer) => peer.Status?.Refused is var (head, place) && head == Roster.Head.Id
        && (peer.Known!.Head != head || (place?.ChapterId == Roster.Present.Id && Present.Reaches(place)));

    // The result is kept, because comparing reads a block.
    private bool HasOtherBlocks(GroupPeer peer)
    {
        if (peer.Status?.ChapterSeal is not { Body: ChapterSeal seal } shown || seal.After.ChapterId != Roster.Present.Id) return false;
        var log = Present;
        if (peer.Compared.Seal == shown.Id && peer.Compared.Copy == log.Name) return peer.Compared.IsOther;
        if (seal.Number > log.Count) return false;
        peer.Compared = (shown.Id, log.Name, log.SealAt(seal.Number).Id != shown.Id && IsOfSealer(shown));
        return peer.Compared.IsOther;
    }

    private bool IsOfSealer(GroupEntry seal) => seal.Author == Roster.Sealer && seal.IsSigned;
}
