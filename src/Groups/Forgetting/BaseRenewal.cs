namespace Hhs.Groups;

/// <summary>Lets a manager's device end the chapter and write a new base, so that newcomers read little, and nodes can drop the past.</summary>
/// <remarks>Several managers may do so at once. Only one request counts, and their files are equal. Source: docs/protocol/groups.md#forgetting.</remarks>
internal sealed class BaseRenewal(GroupLogs logs, OwnKeys own, GroupReader reader, BaseLoader loader, BaseWriter writer, GroupEnvironment environment)
{
    private (ContentHash Head, Backlog Ended) _known;
    private TimeSpan _notBefore;

    /// <summary>Asks for the next step, if a base is due. The caller has checked that the device may encrypt, and has all that the sealer has.</summary>
    /// <param name="isRelayFull">True if the relay needs a base to free room.</param>
    public void Run(bool isRelayFull)
    {
        if (own.Right < Right.Manage || !reader.IsCurrent || Roster.Bases is not [.., var newest]) return;
        if (_known.Head != Roster.Head.Id) _known = (Roster.Head.Id, EndedSince(newest));
        bool isUrgent = isRelayFull || IsOld(newest);

        // A base describes a chapter's beginning, so the present chapter's transactions need its end first.
        var present = logs.Chapters.Of(Roster.Present);
        if (IsDue(_known.Ended, isUrgent)) WriteBase();
        else if (IsDue(_known.Ended.With(present, work: 0), isUrgent) && environment.HasCome(_notBefore)) writer.EndChapter();
    }

    /// <summary>Returns the work for which a base of so many items is written before its time.</summary>
    public static int WorkFor(int items) => Math.Max(WorkMin, items / ItemsPerTransaction);

    private Roster Roster => logs.Roster;

    private void WriteBase()
    {
        if (reader.PresentSeed?.Key is not { } key || writer.IsPending) return;
        writer.Write(reader.Final!.Start, key);
        _notBefore = environment.Elapsed() + Pause;
    }

    private Backlog EndedSince(JudgedSeal newest) => Roster.Chapters.Skip(Roster.ChapterAt(newest.Number).Index).SkipLast(1)
        .Aggregate(default(Backlog), (backlog, chapter) => backlog.With(logs.Chapters.Of(chapter), KeyWork));

    // A newcomer checks each chapter's key, with one X25519 for each reader.
    private int KeyWork => Math.Max(KeyWorkMin, Roster.ReaderCount / ReadersPerTransaction);

    private bool IsDue(Backlog backlog, bool isUrgent)
    {
        if (isUrgent) return backlog != default;
        if (backlog.Bytes > BytesMin && backlog.Bytes > (long)loader.Newest!.Pieces.Length * GroupLimits.PieceBytes) return true;
        var items = reader.Final!.Start.Items;
        return backlog.Work >= WorkMin && backlog.Work >= WorkFor(items.Maps.Sum(map => items[map.Name]!.Count));
    }

    // It uses only this device's clock. If that differed much from the sealer's, each transaction would cause a base.
    private bool IsOld(JudgedSeal newest)
    {
        long now = environment.Seconds();
        var note = new FieldReader(logs.Diary.Find(Note.BaseSeen) ?? default);
        var (seen, seenAt) = (note.Hash(), note.Long());
        if (seen == newest.Id && seenAt <= now + Retention.Period) return now - seenAt >= Retention.Period;
        logs.Diary.Put(Note.BaseSeen, default, new FieldWriter().Hash(newest.Id).Long(now).ToArray());
        return false;
    }

    /// <summary>The least work for which a base is written before its time. A newcomer's page needs about half a second for it.</summary>
    public const int WorkMin = 600;

    /// <summary>The quiet transactions that count as one. An editor writes each second, and would otherwise cause a base every ten minutes.</summary>
    public const int QuietPerTransaction = 8;

    // A base costs its author one upload of all items. This bounds that cost for each transaction.
    private const int ItemsPerTransaction = 32;
    private const int KeyWorkMin = 16, ReadersPerTransaction = 6, BytesMin = 1 << 20;

    // An import would otherwise cause one base after the other.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    /// <summary>The chapters that a newcomer must read after the base. <c>Work</c> is measured in transactions.</summary>
    private readonly record struct Backlog(long Work, long Bytes)
    {
        public Backlog With(ChapterLog log, int work) =>
            new(Work + work + log.Transactions - log.QuietTransactions + (log.QuietTransactions / QuietPerTransaction), Bytes + log.TransactionBytes);
    }
}
