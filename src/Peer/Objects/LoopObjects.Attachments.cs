using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Attachments;

namespace Hhs.Peer.Objects;

// Attachments are stored apart from other objects, and closed when nobody uses them: a page can have thousands.
internal sealed partial class LoopObjects
{
    private readonly HashSet<CallWrites> _pieceWriters = [];
    private bool _isClosingSoon;

    /// <summary>The journal has refused pieces. Other objects and connections go on.</summary>
    public event Action? RefusedPieces;

    /// <summary>See <see cref="CutOff"/>.</summary>
    public event Action<ContentHash>? LostPieces;

    /// <inheritdoc cref="PeerEnvironment.PieceWithin"/>
    public TimeSpan PieceWithin => AreAlone ? TimeSpan.Zero : environment.PieceWithin;

    /// <summary>The journal has lost the last pieces of an attachment.</summary>
    public void CutOff(ContentHash id)
    {
        LostPieces?.Invoke(id);
        if (!_open.TryGetValue(id, out var open)) return;
        if (open is LoopObject grown) _toStore.Remove(grown);   // these build on what is lost
        ReadAgain(open, new(RejectCode.NotStored, "a piece of the attachment is damaged"));
    }

    // False if none has grown.
    private bool CommitAttachments()
    {
        if (!_toStore.Any(IsAttachment)) return false;
        LoopObject[] stored = [.. _toStore.Where(IsAttachment)];
        CallWrites[] writers = [.. _pieceWriters];
        _toStore.ExceptWith(stored);
        _pieceWriters.Clear();
        if (Store(stored, writers) is not null) RefusedPieces?.Invoke();
        return true;
    }

    private void CloseIdleSoon()
    {
        if (_isClosingSoon || _open.Values.Count(IsAttachment) <= OpenAttachmentsMax) return;
        _isClosingSoon = true;
        Loop.After(IdleAfter, () =>
        {
            foreach (var one in _open.Values.OfType<LoopObject>().Where(IsAttachment).ToArray())
            {
                if (IsIdle(one)) ReadAgain(one, new(RejectCode.Declined, "nobody uses the attachment"));
                one.WasUsed = false;
            }
            _isClosingSoon = false;
            CloseIdleSoon();
        });
    }

    private bool IsIdle(LoopObject one) =>
        one is { IsHere: true, WasUsed: false, HasPeers: false, Machine: { HasWaiting: false, HasSubscribers: false } }
        && !_toStore.Contains(one) && !_observers.ContainsKey(one.Id);

    private static bool IsAttachment(LoopReplica one) => one is LoopObject { Object: AttachmentObject };

    private const int OpenAttachmentsMax = 16;   // so many may stay open unused
    private static readonly TimeSpan IdleAfter = TimeSpan.FromSeconds(2);
}
