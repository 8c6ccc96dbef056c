namespace Hhs.Groups;

/// <summary>Carries out an owner's call to forget: it waits for her earlier writes, ends the chapter, and writes a base with <c>now</c>.</summary>
/// <remarks>The request is in the diary, so it goes on after a restart. Source: docs/protocol/groups.md#forgetting.</remarks>
internal sealed class ForgetRequest
{
    private readonly GroupLogs _logs;
    private readonly OwnKeys _own;
    private readonly GroupReader _reader;
    private readonly Outbox _outbox;
    private readonly BaseWriter _writer;
    private Progress? _progress;
    private Wish _wish = new();
    private ContentHash _lastBase;

    public ForgetRequest(GroupLogs logs, OwnKeys own, GroupReader reader, Outbox outbox, BaseWriter writer)
    {
        (_logs, _own, _reader, _outbox, _writer) = (logs, own, reader, outbox, writer);
        if (logs.Diary.Find(Note.Forget) is not { } note) return;
        var fields = new FieldReader(note);
        _progress = new(fields.Long(), fields.Hash(), fields.Int());
    }

    public bool IsUnderWay => _progress is not null;

    /// <summary>After a request is done, true if a takeover has undone its base. The base of an earlier one does not cover the later writes.</summary>
    public bool IsUndone => !Roster.Has(_lastBase);

    /// <summary>Starts the request. A running one starts again, because it must now cover later writes too.</summary>
    public Wish Begin()
    {
        if (_own.Right < Right.Own) return Wish.Done(NoOwner);
        Save(new(_outbox.HighestNumber, Head: default, FirstSeal: 0));
        return _wish;
    }

    /// <summary>Fails the request, because the deletions that it is for may be among the undone writes.</summary>
    public void OnItemsUndone()
    {
        if (IsUnderWay) Finish(WentBack);
    }

    /// <summary>Ends the request if its base is sealed, or this device is no owner's any more.</summary>
    public void Check()
    {
        if (_progress is not { } progress) return;
        if (IsValid(progress) && Roster.Bases.FirstOrDefault(each => Fulfils(each, progress)) is { } sealedBase)
        {
            _lastBase = sealedBase.Id;
            Finish(null);
        }
        else if (_own.Right < Right.Own)
        {
            Finish(NoOwner);
        }
    }

    /// <summary>Asks for the next step. The caller has checked that the device may encrypt.</summary>
    /// <param name="isLevel">True if the device has all that the sealer has.</param>
    /// <param name="piecesMax">The largest base that a full sealer takes, or null.</param>
    public void Run(bool isLevel, long? piecesMax)
    {
        if (_progress is null || !_reader.IsCurrent || _outbox.HasAnyUpTo(_progress.LastWrite)) return;
        if (!IsValid(_progress)) Save(_progress with { Head = Roster.Head.Id, FirstSeal = Undecided });
        if (_progress!.FirstSeal == Undecided && AreEarlierWritesBehind(_progress, isLevel))
        {
            Save(_progress with { FirstSeal = Roster.Present.Start });
            Check();
            if (_progress is null) return;
        }

        if (Roster.Present.Start < _progress.FirstSeal) _writer.EndChapter();
        else if (_writer.PendingPieces > piecesMax) Finish(NoRoom);
        else if (_reader.PresentSeed?.Key is { } key && !_writer.IsPending && !_writer.Write(_reader.Final!.Start, key, isNow: true)) Finish(TooLarge);
    }

    private Roster Roster => _logs.Roster;

    // A takeover may have undone the chapter's end.
    private bool IsValid(Progress progress) => Roster.Find(progress.Head)?.Number >= Roster.Reigns[^1].Number;

    // The sealer may have deletions, and chapters, that this device has not seen. Only an own request is known to be sealed after those.
    private bool AreEarlierWritesBehind(Progress progress, bool isLevel) =>
        (isLevel && _logs.Chapters.Of(Roster.Present).Transactions == 0)
        || Roster.Line.Skip(Roster.Find(progress.Head)!.Number + 1).Any(seal => seal.Kind == EntryKind.End && _own.Find(seal.Author) is not null);

    private bool Fulfils(JudgedSeal sealedBase, Progress progress) =>
        sealedBase.Detail is SealDetail.Based { IsNow: true } && Roster.ChapterAt(sealedBase.Number).Start >= progress.FirstSeal;

    private void Save(Progress progress)
    {
        _progress = progress;
        _logs.Diary.Put(Note.Forget, default, new FieldWriter().Long(progress.LastWrite).Hash(progress.Head).Int(progress.FirstSeal).ToArray());
    }

    private void Finish(Reject? error)
    {
        _wish.Finish(error);
        (_progress, _wish) = (null, new());
        _logs.Diary.Remove(Note.Forget);
    }

    public static readonly Reject WentBack =
        Ruling.No("the group has gone back to an earlier state, so deleted items may be back: see the review, and erase again");

    private const int Undecided = int.MaxValue - 1;
    private const string Remedy = "delete items or set rules without \"history\", and erase again";
    private static readonly Reject NoRoom = Ruling.Over($"the relay has no room for the items with their kept history: raise its quota, {Remedy}");
    private static readonly Reject TooLarge = Ruling.Over($"the items with their kept history have more than 512 MiB: {Remedy}");
    private static readonly Reject NoOwner = Ruling.No("only an owner lets the group forget");

    /// <param name="LastWrite">The number of the last own write before the call.</param>
    /// <param name="Head">The roster's newest seal when those writes were final, or all zeros until then.</param>
    /// <param name="FirstSeal">The base's chapter must begin at this seal or later. It is <see cref="Undecided"/> until there is such a chapter.</param>
    private sealed record Progress(long LastWrite, ContentHash Head, int FirstSeal);
}
