using Hhs.Actors.Objects;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>
/// Base class for attachment transfers, shared by the actor host and the event-loop host.
/// It starts a <see cref="Visit"/> (a temporary sync of one attachment with one peer), and polls until the transfer ends.
/// </summary>
/// <remarks>
/// The normal sync of the attachment's object moves the pieces.
/// Only the pauses between polls count towards the timeout, so time in which this device is busy or suspended is not blamed on the peer.
/// Unlike events, polling still works if the object restarts, or moves to another node of a cluster.
/// </remarks>
/// <param name="objects">The device's objects.</param>
/// <param name="time">The clock for the pauses.</param>
internal abstract class AttachmentTransfers(IObjectHost objects, TimeProvider time) : IAttachmentPeers
{
    public abstract event Action<KeyId>? PeerJoined;

    public async Task<IReadOnlyList<KeyId>> SyncingPeersAsync(ContentHash id, CancellationToken cancel) =>
        NearestFirst(await PeersAsync(id, cancel).ConfigureAwait(false));

    public async Task<IReadOnlyList<KeyId>> PersistentPeersAsync(CancellationToken cancel) =>
        NearestFirst(await PeersAsync(null, cancel).ConfigureAwait(false));

    public abstract Task<IReadOnlyList<NearPeer>> PeersAsync(ContentHash? takingPartIn, CancellationToken cancel);

    public Task<Transfer> FetchAsync(ContentHash attachment, int piecesMax, KeyId from, CancellationToken cancel) =>
        FetchAsync(attachment, piecesMax, from, IdleTimeout, cancel);

    public Task<Transfer> FetchAvailableAsync(ContentHash attachment, int piecesMax, KeyId from, CancellationToken cancel) =>
        FetchAsync(attachment, piecesMax, from, PartialCopyTimeout, cancel);

    public async Task<Transfer> OfferAsync(ContentHash attachment, KeyId to, CancellationToken cancel)
    {
        if (await StoredStateAsync(attachment, null, cancel).ConfigureAwait(false) is not { IsComplete: true } stored) return new(TransferOutcome.No);
        // Sent bytes restart the timeout only up to three times the file's size.
        // Otherwise a peer could keep the upload open forever by requesting the same pieces again and again.
        long progressBytesMax = 3L * stored.Entries * PieceCodec.EncryptedBytes;
        try
        {
            for (var poll = new PollTimer(time); ; await poll.PauseAsync(cancel).ConfigureAwait(false))
            {
                var visit = await VisitAsync(attachment, to, VisitKind.Transfer, cancel).ConfigureAwait(false);
                bool isRefused = visit?.Answer is VisitAnswer.NoRoom or VisitAnswer.NotAdmitted;
                if (!isRefused && stored.IsCompleteAtPeer(visit)) return new(TransferOutcome.Whole, PeerHasAll: true);
                if (OutcomeOf(visit) is { } outcome) return new(outcome);
                if (poll.HasTimedOut(Math.Min(visit!.SentBytes, progressBytesMax) / (PieceCodec.Bytes / 2))) return new(TransferOutcome.Silent);
            }
        }
        finally
        {
            EndVisit(attachment, to, VisitKind.Transfer);
        }
    }

    // A relay that lacks the attachment waits a while for the file.
    // It allows each device only a limited number of such waits, and normal syncing needs some too.
    // So this call returns only when the relay's wait is over, which keeps reminders from using up the limit.
    public async Task<bool> RemindAsync(ContentHash attachment, KeyId peer, CancellationToken cancel)
    {
        try
        {
            for (var poll = new PollTimer(time); ; await poll.PauseAsync(cancel).ConfigureAwait(false))
            {
                if (await VisitAsync(attachment, peer, VisitKind.Reminder, cancel).ConfigureAwait(false) is not { } visit) return false;
                if (visit.Told is not null || OutcomeOf(visit) is not null) return true;
                if (poll.HasTimedOut(0)) return visit.Answer == VisitAnswer.Accepted;
            }
        }
        finally
        {
            EndVisit(attachment, peer, VisitKind.Reminder);
        }
    }

    /// <summary>
    /// Starts a visit (a temporary sync of one attachment with one peer), or returns its current state.
    /// Returns null if the peer is not connected. See <see cref="SessionTopics.Visit"/>.
    /// </summary>
    protected abstract Task<Visit?> VisitAsync(ContentHash id, KeyId peer, VisitKind kind, CancellationToken cancel);

    /// <summary>Ends a visit (a temporary sync of one attachment with one peer), as <see cref="SessionTopics.EndVisit"/> does. Never throws.</summary>
    protected abstract void EndVisit(ContentHash id, KeyId peer, VisitKind kind);

    /// <summary>
    /// Opens an attachment's object without announcing it to peers, and returns the response, which may be a refusal.
    /// See <see cref="ObjectProtocol.Open.PiecesMax"/>.
    /// </summary>
    protected abstract Task<object> OpenQuietlyAsync(ContentHash id, int piecesMax, CancellationToken cancel);

    private async Task<Transfer> FetchAsync(ContentHash attachment, int piecesMax, KeyId from, TimeSpan partialCopyTimeout, CancellationToken cancel)
    {
        var stored = await StoredStateAsync(attachment, null, cancel).ConfigureAwait(false);
        if (stored is not null && !stored.Fits(piecesMax)) return new(TransferOutcome.No);
        using var finished = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        Task<object>? opening = null;
        try
        {
            for (var poll = new PollTimer(time); ; await poll.PauseAsync(cancel).ConfigureAwait(false))
            {
                if (opening is { IsCompleted: true } && IsNotAnAttachment(await opening.ConfigureAwait(false))) return new(TransferOutcome.No);
                if (stored is null && opening is not { IsCompleted: false }) opening = OpenQuietlyAsync(attachment, piecesMax, finished.Token);
                var visit = await VisitAsync(attachment, from, VisitKind.Transfer, cancel).ConfigureAwait(false);
                // Check the stored pieces after checking the connection, not before.
                // Otherwise a peer that disconnects right after sending the last piece would look like a failed transfer.
                stored = await StoredStateAsync(attachment, stored, cancel).ConfigureAwait(false);
                if (stored is not null && !stored.Fits(piecesMax)) return new(TransferOutcome.No);
                var timeout = stored?.HasAllOf(visit) == true ? partialCopyTimeout : IdleTimeout;
                var end = OutcomeOf(visit) ?? (poll.HasTimedOut(stored?.Entries ?? 0, timeout) ? TransferOutcome.Silent : null);
                if (stored is { IsComplete: true } && (end is not null || visit!.Told is not null))
                    return new(TransferOutcome.Whole, stored.IsCompleteAtPeer(visit));
                if (end is { } outcome) return new(outcome);
            }
        }
        finally
        {
            EndVisit(attachment, from, VisitKind.Transfer);
            finished.Cancel();
        }
    }

    private static bool IsNotAnAttachment(object answer) => answer is ObjectProtocol.Refused(var why) && why == AttachmentIndex.NotTheAttachment;

    private static TransferOutcome? OutcomeOf(Visit? visit) => visit?.Answer switch
    {
        null => TransferOutcome.Silent,
        VisitAnswer.Rejected => TransferOutcome.No,
        VisitAnswer.NoRoom => TransferOutcome.Declined,
        // A relay that is still downloading a group takes its members for strangers. A refusal would be remembered for a day.
        VisitAnswer.NotAdmitted => TransferOutcome.Silent,
        _ => null,
    };

    private static KeyId[] NearestFirst(IEnumerable<NearPeer> peers) =>
        [.. peers.OrderBy(peer => peer.IsThroughDoor).ThenBy(peer => peer.RoundTrip).Select(peer => peer.Key).Distinct()];

    // Returns the stored state of the object, or null if none of its entries is stored.
    private async Task<StoredState?> StoredStateAsync(ContentHash id, StoredState? before, CancellationToken cancel)
    {
        object answer = await objects.AskAsync<object>(id, ObjectProtocol.GetStatus.Instance, cancel).ConfigureAwait(false);
        if (answer is not ObjectProtocol.Status { Entries: > 0 } status) return null;
        if (status.TypeId != AttachmentType.Id) return new(null, status.Entries, status.Frontier);
        if (before is not null) return new(before.Pieces, status.Entries, status.Frontier);
        answer = await objects.AskAsync<object>(id, new ObjectProtocol.Ask(new AttachmentMessages.GetPiece(-1)), cancel).ConfigureAwait(false);
        return answer is ObjectProtocol.Answered(AttachmentMessages.Held counts) ? new(counts.Pieces, status.Entries, status.Frontier) : null;
    }

    /// <summary>Stored state of an object. The piece count is null if the object is not an attachment.</summary>
    private sealed record StoredState(int? Pieces, int Entries, Position Frontier)
    {
        public bool IsComplete => Entries > Pieces;

        public bool Fits(int piecesMax) => Pieces <= piecesMax;

        public bool IsCompleteAtPeer(Visit? visit) => IsComplete && HasAllOf(visit);

        public bool HasAllOf(Visit? visit) => Frontier.Equals(visit?.Told);
    }

    /// <summary>Polling timer of one transfer. Each pause is an eighth of the time waited so far, but between 5 and 500 ms.</summary>
    private sealed class PollTimer(TimeProvider time)
    {
        private TimeSpan _paused, _lastProgressAt;
        private long _progress;

        public Task PauseAsync(CancellationToken cancel)
        {
            var pause = TimeSpan.FromMilliseconds(Math.Clamp((int)(_paused.TotalMilliseconds / 8), 5, 500));
            _paused += pause;
            // Cancel through WaitAsync, not through Task.Delay.
            // A cancelled Task.Delay continues on the thread pool, which would make a simulation nondeterministic.
            return Task.Delay(pause, time, CancellationToken.None).WaitAsync(cancel);
        }

        public bool HasTimedOut(long progress) => HasTimedOut(progress, IdleTimeout);

        public bool HasTimedOut(long progress, TimeSpan timeout)
        {
            if (progress > _progress) (_progress, _lastProgressAt) = (progress, _paused);
            return _paused - _lastProgressAt >= timeout;
        }
    }

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30), PartialCopyTimeout = TimeSpan.FromSeconds(5);
}
