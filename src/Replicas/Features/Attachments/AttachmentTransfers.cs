using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types.Attachments;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>Transfers of attachments, for both drivers: begins a <see cref="Visit"/>, and looks at it and at the object until the outcome is clear.</summary>
/// <remarks>
/// The object's own sync moves the pieces. Only the pauses between looks count as silence, so a device that was busy or suspended blames nobody.
/// Looks survive what events would not: an object that starts over, or moves to another node of a cluster.
/// </remarks>
/// <param name="objects">The device's objects.</param>
/// <param name="time">Times the pauses.</param>
internal abstract class AttachmentTransfers(IObjectHost objects, TimeProvider time) : IAttachmentPeers
{
    public abstract event Action<KeyId>? PeerJoined;

    public async Task<IReadOnlyList<KeyId>> TakingPartAsync(ContentHash id, CancellationToken cancel) =>
        NearestFirst(await PeersAsync(id, cancel).ConfigureAwait(false));

    public async Task<IReadOnlyList<KeyId>> KeptAsync(CancellationToken cancel) => NearestFirst(await PeersAsync(null, cancel).ConfigureAwait(false));

    public abstract Task<IReadOnlyList<NearPeer>> PeersAsync(ContentHash? takingPartIn, CancellationToken cancel);

    public async Task<Transfer> FetchAsync(ContentHash attachment, int piecesMax, KeyId from, CancellationToken cancel)
    {
        var held = await HeldAsync(attachment, null, cancel).ConfigureAwait(false);
        if (held is not null && !held.Fits(piecesMax)) return new(TransferOutcome.No);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        Task<object>? seek = null;
        try
        {
            for (var looks = new Looks(time); ; await looks.PauseAsync(cancel).ConfigureAwait(false))
            {
                if (seek is { IsCompleted: true } && IsNoAttachment(await seek.ConfigureAwait(false))) return new(TransferOutcome.No);
                if (held is null && seek is not { IsCompleted: false }) seek = SeekAsync(attachment, piecesMax, over.Token);
                var visit = await VisitAsync(attachment, from, VisitKind.Transfer, cancel).ConfigureAwait(false);
                held = await HeldAsync(attachment, held, cancel).ConfigureAwait(false);   // second, since a peer may leave after the last piece
                if (held is not null && !held.Fits(piecesMax)) return new(TransferOutcome.No);
                var end = EndOf(visit) ?? (looks.IsSilent(held?.Entries ?? 0) ? TransferOutcome.Silent : null);
                if (held is { IsWhole: true } && (end is not null || visit!.Told is not null)) return new(TransferOutcome.Whole, held.IsAllAt(visit));
                if (end is { } outcome) return new(outcome);
            }
        }
        finally
        {
            EndVisit(attachment, from, VisitKind.Transfer);
            over.Cancel();
        }
    }

    public async Task<Transfer> OfferAsync(ContentHash attachment, KeyId to, CancellationToken cancel)
    {
        if (await HeldAsync(attachment, null, cancel).ConfigureAwait(false) is not { IsWhole: true } held) return new(TransferOutcome.No);
        long enough = 3L * held.Entries * Pieces.SealedBytes;   // a peer that asks for the same again and again gets no more time
        try
        {
            for (var looks = new Looks(time); ; await looks.PauseAsync(cancel).ConfigureAwait(false))
            {
                var visit = await VisitAsync(attachment, to, VisitKind.Transfer, cancel).ConfigureAwait(false);
                if (visit?.Answer != VisitAnswer.NoRoom && held.IsAllAt(visit)) return new(TransferOutcome.Whole, PeerHasAll: true);
                if (EndOf(visit) is { } outcome) return new(outcome);
                if (looks.IsSilent(Math.Min(visit!.SentBytes, enough) / (Pieces.Bytes / 2))) return new(TransferOutcome.Silent);
            }
        }
        finally
        {
            EndVisit(attachment, to, VisitKind.Transfer);
        }
    }

    // A relay that lacks the attachment waits for it, in one of the places that this device's lists need, too. So the call lasts as long.
    public async Task<bool> RemindAsync(ContentHash attachment, KeyId peer, CancellationToken cancel)
    {
        try
        {
            for (var looks = new Looks(time); ; await looks.PauseAsync(cancel).ConfigureAwait(false))
            {
                if (await VisitAsync(attachment, peer, VisitKind.Reminder, cancel).ConfigureAwait(false) is not { } visit) return false;
                if (visit.Told is not null || EndOf(visit) is not null) return true;
                if (looks.IsSilent(0)) return visit.Answer == VisitAnswer.Accepted;
            }
        }
        finally
        {
            EndVisit(attachment, peer, VisitKind.Reminder);
        }
    }

    /// <summary>See <see cref="SessionTopics.Visit"/>; null if no such peer is connected.</summary>
    protected abstract Task<Visit?> VisitAsync(ContentHash id, KeyId peer, VisitKind kind, CancellationToken cancel);

    /// <summary>See <see cref="SessionTopics.EndVisit"/>. Never throws.</summary>
    protected abstract void EndVisit(ContentHash id, KeyId peer, VisitKind kind);

    /// <summary>Opens an object quietly, see <see cref="ObjectProtocol.Open.PiecesMax"/>; gives its answer, also a refusal.</summary>
    protected abstract Task<object> SeekAsync(ContentHash id, int piecesMax, CancellationToken cancel);

    private static bool IsNoAttachment(object answer) => answer is ObjectProtocol.Refused(var why) && why == QuietObjects.NoAttachment;

    private static TransferOutcome? EndOf(Visit? visit) => visit?.Answer switch
    {
        null => TransferOutcome.Silent,
        VisitAnswer.Rejected => TransferOutcome.No,
        VisitAnswer.NoRoom => TransferOutcome.Declined,
        _ => null,
    };

    private static KeyId[] NearestFirst(IEnumerable<NearPeer> peers) =>
        [.. peers.OrderBy(peer => peer.IsThroughDoor).ThenBy(peer => peer.RoundTrip).Select(peer => peer.Key).Distinct()];

    // Null while nothing of the object is here.
    private async Task<Held?> HeldAsync(ContentHash id, Held? before, CancellationToken cancel)
    {
        object answer = await objects.AskAsync<object>(id, ObjectProtocol.GetStatus.Instance, cancel).ConfigureAwait(false);
        if (answer is not ObjectProtocol.Status { Entries: > 0 } status) return null;
        if (status.TypeId != AttachmentType.Id) return new(null, status.Entries, status.Frontier);
        if (before is not null) return new(before.Pieces, status.Entries, status.Frontier);
        answer = await objects.AskAsync<object>(id, new ObjectProtocol.Ask(new AttachmentMessages.GetPiece(-1)), cancel).ConfigureAwait(false);
        return answer is ObjectProtocol.Answered(AttachmentMessages.Held counts) ? new(counts.Pieces, status.Entries, status.Frontier) : null;
    }

    /// <summary>Durable state of an object; only an attachment has a number of pieces.</summary>
    private sealed record Held(int? Pieces, int Entries, Position Frontier)
    {
        public bool IsWhole => Entries > Pieces;

        public bool Fits(int piecesMax) => Pieces <= piecesMax;

        public bool IsAllAt(Visit? visit) => IsWhole && Frontier.Equals(visit?.Told);
    }

    /// <summary>Pace of looks: a transfer ends at most an eighth later than it could.</summary>
    private sealed class Looks(TimeProvider time)
    {
        private TimeSpan _paused, _movedAt;
        private long _progress;

        public Task PauseAsync(CancellationToken cancel)
        {
            var pause = TimeSpan.FromMilliseconds(Math.Clamp((int)(_paused.TotalMilliseconds / 8), 5, 500));
            _paused += pause;
            // A cancelled delay goes on in the thread pool, and a simulator's seed would not replay.
            return Task.Delay(pause, time, CancellationToken.None).WaitAsync(cancel);
        }

        public bool IsSilent(long progress)
        {
            if (progress > _progress) (_progress, _movedAt) = (progress, _paused);
            return _paused - _movedAt >= SilentAfter;
        }
    }

    private static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(30);
}
