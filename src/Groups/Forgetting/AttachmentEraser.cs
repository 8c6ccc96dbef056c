namespace Hhs.Groups;

/// <summary>Has the attachments of deleted items deleted, after this node has dropped chapters. Source: docs/protocol/groups.md#attachments.</summary>
/// <remarks>The drop's commit has a note that lasts until the attachments are gone, so the work goes on after a crash.</remarks>
internal sealed class AttachmentEraser(
    GroupLogs logs, OwnKeys own, GroupReader reader, Dropper dropper, SeenAttachments seen, NamedAttachments named, ActiveDevices active,
    GroupEnvironment environment)
{
    private int _drops;
    private Queue<(ContentHash[] Files, bool AreHosted)>? _waiting;   // The batches that are not handed over yet. Null until the search.
    private (TimeSpan At, TimeSpan Pause) _poll;

    /// <summary>True if this relay's latest erasure since its start has left attachments that it may not delete.</summary>
    public bool HasSpared { get; private set; }

    /// <summary>Call it after <see cref="Dropper.Advance"/>.</summary>
    public void Advance()
    {
        if (environment.Attachments is not { } keeper) return;
        if (_drops != dropper.Count) OnDropped(keeper);
        if (!logs.Diary.Has(Note.AttachmentsDue) || !(IsRelay ? named.IsListed : reader.IsCurrent) || !environment.HasCome(_poll.At)) return;

        // An upgraded space refers to the same attachments until it is erased.
        if (dropper.HasAttachmentsToErase && logs.Diary.Has(Note.OldSpace)) return;
        if (keeper.IsDeleting()) PollLater();
        else if ((_waiting ??= new(FindBatches(keeper))).TryDequeue(out var batch)) Delete(keeper, batch.Files, batch.AreHosted);
        else Finish(keeper);
    }

    private bool IsRelay => own.Device is null;

    private int ForgottenBefore => dropper.ForgottenAt is { } now ? logs.Roster.ChapterAt(now.Number).Index : 0;

    private void OnDropped(IAttachmentKeeper keeper)
    {
        (_drops, _waiting, _poll) = (dropper.Count, null, default);

        // An owner's list may name attachments that nobody has told the relay of.
        bool isErasing = dropper.NeedsScrub || dropper.HasAttachmentsToErase;
        if (keeper.HasAny || (IsRelay && isErasing)) logs.Diary.Put(Note.AttachmentsDue, default, new FieldWriter().Flag(isErasing).ToArray());
    }

    private List<(ContentHash[] Files, bool AreHosted)> FindBatches(IAttachmentKeeper keeper)
    {
        if (IsRelay) return Batches(named.FindUnused(ForgottenBefore), areHosted: true);
        var unused = seen.All.Except(seen.FindLive()).ToList();

        // The attachment manager also knows attachments that no transaction has shown here, so it needs one batch in any case.
        var batches = unused.Count > 0 ? Batches(unused, areHosted: false) : [([], false)];
        if (!dropper.HasAttachmentsToErase) return batches;

        // A member's device may be a relay too.
        var devices = active.FindAll();
        return [.. batches, .. Batches(unused.Where(file => keeper.PayerOf(file) is { } payer && devices.Contains(payer)), areHosted: true)];
    }

    private static List<(ContentHash[] Files, bool AreHosted)> Batches(IEnumerable<ContentHash> files, bool areHosted) =>
        [.. files.Chunk(BatchMax).Select(batch => (batch, areHosted))];

    private void Delete(IAttachmentKeeper keeper, ContentHash[] files, bool areHosted)
    {
        bool isTaken = keeper.TryDelete(files, areHosted);
        if (isTaken && IsRelay) named.Remove(files);
        else if (isTaken) seen.OnDeleted(files);

        // A relay searches again for each batch, because a member may name an attachment meanwhile, and only that name protects it.
        if (!isTaken || IsRelay) _waiting = null;
        PollLater();
    }

    private void Finish(IAttachmentKeeper keeper)
    {
        HasSpared = IsRelay && named.HasAnyBefore(ForgottenBefore);
        if (keeper.HasAny && dropper.HasAttachmentsToErase) dropper.ScrubAgain();
        logs.Diary.Remove(Note.AttachmentsDue);
        (_drops, _waiting, _poll) = (dropper.Count, null, default);
    }

    // The attachments may be deleted on another node of a cluster, so no event tells of the end.
    private void PollLater()
    {
        var pause = TimeSpan.FromTicks(Math.Clamp(_poll.Pause.Ticks * 3 / 2, PauseMin.Ticks, PauseMax.Ticks));
        _poll = (environment.Elapsed() + pause, pause);
        environment.HasCome(_poll.At);
    }

    private const int BatchMax = 4_096;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(10), PauseMax = TimeSpan.FromMinutes(1);
}
