namespace Hhs.Groups;

/// <summary>Decides what a relay still takes once a group has used up its quota: removals, and the few entries with which the group can free room.</summary>
/// <remarks>
/// A relay cannot tell which transactions delete. So a device that says it deletes may write into a reserve, and a new base frees that again.
/// Each higher right has a larger reserve, so a member who uses hers up cannot stop a manager's deletions.
/// </remarks>
internal sealed class RelayQuota(GroupLogs logs, RestoreWait wait, GroupEnvironment environment)
{
    private long _downloaded;

    /// <summary>Notes the group's size when the relay becomes full. The reserves count from there, however many bases follow.</summary>
    public void Advance()
    {
        if (!environment.IsFull()) logs.Diary.Remove(Note.FullAt);
        else if (!logs.Diary.Has(Note.FullAt) && !environment.IsDiskFull()) logs.Diary.Put(Note.FullAt, default, new FieldWriter().Long(Bytes).ToArray());
    }

    public bool Takes(GroupEntry entry, GroupPeer from)
    {
        if (!environment.IsFull()) return true;
        var present = logs.Chapters.Of(Roster.Present);
        return entry.Body switch
        {
            Removal or Request.Contest => true,
            Request.Card card => IsOwnersCard(card.Admission.Card),
            Request.End => present.TransactionBytes > 0,
            Request.Base request => HasRoomForBase(request) && request.Pieces.Length <= PiecesMax(),

            // The relay cannot tell a false key, and a few aliases can fill all places. A person writes only one key into a chapter.
            ChapterEntry.Key => Roster.PowerOf(entry.Author) >= Right.Manage || present.KeyBlocks.Count + logs.Entries.List.Count < KeysMax,
            ChapterEntry.Welcome welcome => present.WelcomesFor(welcome.ReaderId).Count + logs.Entries.List.Count == 0,
            ChapterEntry.Transaction => from.Status!.WantsToFreeRoom && from.Keys.Contains(entry.Author) && HasReserveFor(entry.Author),
            _ => false,
        };
    }

    /// <summary>Returns true if the relay may download more blocks. A full one takes only a few, so that it still learns of a takeover.</summary>
    /// <remarks>A waiting sealer also takes its lost seals, for which it once had room.</remarks>
    public bool MayDownloadFrom(GroupPeer peer) =>
        !environment.IsFull() || _downloaded + (peer.Side?.Bytes ?? 0) < DownloadBytesMax || (wait.IsWaiting && IsOnSealersLine(peer));

    /// <summary>Returns true if the relay may download another piece of a base. It may have learned of the base before it became full.</summary>
    public bool MayDownload(Request.Base request) => !environment.IsFull() || HasRoomForPieceOf(request);

    /// <summary>Counts a download that the relay has kept. Other blocks do not count, because any stranger can send them.</summary>
    public void OnStored(long bytes) => _downloaded = environment.IsFull() ? _downloaded + bytes : 0;

    /// <summary>Returns the pieces of the largest base that a full relay takes: those of the newest one, and the transactions since.</summary>
    /// <remarks>Kept history and the ids of texts can make a true base larger, but that would free no room.</remarks>
    public long PiecesMaxAfter(int newestPieces) => newestPieces + ((BytesSinceBase + GroupLimits.PieceBytes - 1) / GroupLimits.PieceBytes);

    private Roster Roster => logs.Roster;

    private JudgedSeal? NewestBase => Roster.Bases is [.., var newest] ? newest : null;

    private long BytesSinceBase =>
        Roster.Chapters.Skip(Roster.ChapterAt(NewestBase?.Number ?? 0).Index).Sum(chapter => logs.Chapters.Of(chapter).TransactionBytes);

    // The size that the next base can have at most.
    private long Bytes => BytesSinceBase + (NewestBase?.Detail is SealDetail.Based { File: var file } ? logs.Files.BytesOf(file) : 0);

    // The transactions of all chapters that the relay still has.
    private long StoredBytes =>
        logs.Chapters.Stored.Distinct().Select(Roster.FindChapter).OfType<Chapter>().Sum(chapter => logs.Chapters.Of(chapter).TransactionBytes);

    // Null while the disk is full, so that no reserve has room.
    private long? FullAt => logs.Diary.Find(Note.FullAt) is { } note ? new FieldReader(note).Long() : null;

    private bool IsOnSealersLine(GroupPeer peer) =>
        Roster.Has(peer.Status!.Progress.Head) || (peer.Status.HeadSeal is { Body: RosterSeal } seal && seal.Author == Roster.Sealer && seal.IsSigned);

    private bool HasReserveFor(KeyId device) => Bytes + logs.Entries.List.Bytes < FullAt + ReserveOf(Roster.PowerAt(device, Roster.Head.Number));

    private static long ReserveOf(Right right) => ReserveBytes * (long)(right - Right.Read);

    // An owner needs a device to free room. The roster lasts, so she must not grow it without end.
    private bool IsOwnersCard(ReaderCard card) => Roster.FindMember(card.Person.KeyId) is { Right: Right.Own, Readers.Count: < GroupLimits.OwnCardsMax };

    // Other bases must not stop an owner's erasure.
    private bool HasRoomForBase(Request.Base request) => Roster.Present.Bases.Count < BasesMax
        || (request.IsNow && !Roster.Present.Bases.Exists(each => each.Detail is SealDetail.Based { IsNow: true }));

    private bool HasRoomForPieceOf(Request.Base request)
    {
        // A true base is not larger than the group. The relay has deleted the previous one, so it cannot compare with that.
        if (NewestBase?.Detail is SealDetail.Based { File: var newest } && newest == request.File)
            return logs.Files.BytesOf(newest) < FullAt + StoredBytes + ReserveOf(Right.Own);

        // Honest managers ask for the same file. The owners have a place of their own, so that no manager stops an erasure.
        long piecesMax = PiecesMax();
        var fitting = logs.Requests.List.Entries.Where(entry => entry.Body is Request.Base waiting && waiting.Pieces.Length <= piecesMax);
        return fitting.DistinctBy(entry => Roster.PowerOf(entry.Author)).Any(first => ((Request.Base)first.Body).File == request.File);
    }

    private long PiecesMax() => PiecesMaxAfter(NewestBase?.Detail is SealDetail.Based { File: var file } ? logs.Files.CountOf(file) : 1);

    // It is more than the largest transaction, which may cross a reserve's end.
    private const int ReserveBytes = 1 << 20;
    private const int BasesMax = 2, KeysMax = 4, DownloadBytesMax = 64 << 10;
}
