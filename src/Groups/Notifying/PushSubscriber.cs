using Hhs.Replicas;
using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups;

/// <summary>A device's side of Web Push: it tells the sealer the browser's subscription, and the writes that the user has seen.</summary>
/// <remarks>It stores nothing, because the browser has the subscription. It repeats that on each connection, which heals a restored relay.</remarks>
internal sealed class PushSubscriber(GroupLogs logs, OwnKeys own, Holdings holdings, GroupSync sync)
{
    private bool _isUsed;
    private PushSubscription? _subscription;
    private (GroupPeer? Sealer, PushSubscription? Subscription, Reader? Stay, ContentHash Reign) _told;
    private int _unanswered;
    private PushReply? _reply;
    private ChapterPlace? _seen, _toldSeen;

    /// <summary>True if the sealer's reply is near.</summary>
    public bool IsWaiting => _isUsed && Reply is null && Sealer is not null;

    /// <summary>The connected sealer's verdict on the present subscription, or null.</summary>
    public PushReply? Reply
    {
        get
        {
            if (!_isUsed) return null;
            if (own.IsSealer) return PushReply.Unavailable;
            return _unanswered == 0 && Sealer is { } sealer && _told == WishFor(sealer) ? _reply : null;
        }
    }

    /// <summary>Sets the browser's subscription, or with null that it has none.</summary>
    public void Set(PushSubscription? subscription) => (_isUsed, _subscription) = (true, subscription);

    /// <summary>Notes that the user sees all writes that this device has.</summary>
    public void MarkSeen() => _seen = holdings.Progress.Next;

    public void Receive(GroupPeer peer, PushReply reply)
    {
        if (peer != _told.Sealer || _unanswered == 0) peer.Strikes++;
        else (_reply, _unanswered) = (reply, _unanswered - 1);
    }

    /// <summary>Sends all that is due. Call it after the sync's step, whose status proves this device's keys.</summary>
    public void Advance()
    {
        if (!_isUsed || !own.IsIn || Sealer is not { } sealer) return;

        // A sealer with another roster may not know this device yet.
        if (_told != WishFor(sealer) && sealer.Known?.Head == logs.Roster.Head.Id)
        {
            _unanswered = sealer == _told.Sealer ? _unanswered + 1 : 1;
            (_told, _toldSeen) = (WishFor(sealer), null);
            sealer.Send(MessageCodec.Write(new PushRequest(_subscription)));
        }
        if (_seen == _toldSeen || Reply?.Verdict != PushVerdict.On) return;
        _toldSeen = _seen;
        sealer.Send(MessageCodec.Write(new Seen(_seen!)));
    }

    // With two connections, the replies must come over the one that was asked.
    private GroupPeer? Sealer => sync.Peers.Where(peer => sync.Access.IsSealer(peer) && !peer.IsIgnored).MaxBy(peer => peer == _told.Sealer);

    // The sealer deletes a subscription when the device is out, and after a takeover.
    private (GroupPeer?, PushSubscription?, Reader?, ContentHash) WishFor(GroupPeer sealer) => (sealer, _subscription, own.Reader, logs.Roster.Reigns[^1].Id);
}
