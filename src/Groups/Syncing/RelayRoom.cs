namespace Hhs.Groups;

/// <summary>Decides what a relay still takes once a group has used up its quota: removals, and the few entries with which the group can free room.</summary>
internal sealed class RelayRoom(GroupLogs logs, GroupEnvironment environment)
{
    private long _downloaded;

    public bool Takes(GroupEntry entry)
    {
        if (!environment.IsFull()) return true;
        var present = logs.Chapters.Of(Roster.Present);
        return entry.Body switch
        {
            Removal or Request.Contest => true,
            Request.End => present.TransactionBytes > 0,
            Request.Base request => Roster.Present.Bases.Count < BasesMax && request.Pieces.Length <= PiecesMax(),
            ChapterEntry.Key => present.KeyBlocks.Count + logs.Entries.List.Count < KeysMax,
            ChapterEntry.Welcome welcome => present.WelcomesFor(welcome.ReaderId).Count + logs.Entries.List.Count == 0,
            _ => false,
        };
    }

    /// <summary>True if the relay may download more blocks. A full one takes only a few, so that it still learns of a takeover.</summary>
    public bool MayDownload => !environment.IsFull() || _downloaded < DownloadBytesMax;

    public void OnDownloaded(int bytes) => _downloaded = environment.IsFull() ? _downloaded + bytes : 0;

    private Roster Roster => logs.Roster;

    // A true base is not larger than the previous one and the transactions since.
    private long PiecesMax()
    {
        var previous = Roster.Bases is [.., var newest] ? newest : null;
        long bytes = Roster.Chapters.Skip(Roster.ChapterAt(previous?.Number ?? 0).Index).Sum(chapter => logs.Chapters.Of(chapter).TransactionBytes);
        int pieces = previous?.Detail is DecisionDetail.Based(var file, _) ? logs.Files.CountOf(file) : 1;
        return pieces + ((bytes + GroupLimits.PieceBytes - 1) / GroupLimits.PieceBytes);
    }

    private const int BasesMax = 2, KeysMax = 4, DownloadBytesMax = 64 << 10;
}
