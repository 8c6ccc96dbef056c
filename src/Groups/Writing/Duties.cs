namespace Hhs.Groups;

/// <summary>Decides when a member's device writes by itself: a key, welcomes, a base, contests, and the closing of links.</summary>
/// <remarks>
/// A device acts at once where it has caused the need, or is waiting itself. Work that any member could do waits for a random moment,
/// so that mostly one device does it. The searches run only after the roster or the chapter's seed has changed.
/// </remarks>
internal sealed class Duties(
    GroupLogs logs, OwnKeys own, ChapterSeeds seeds, GroupReader reader, Welcomer welcomer, BaseWriter baseWriter, GroupEnvironment environment)
{
    private (ContentHash Head, string Copy, ContentHash? Seed, bool IsCurrent, bool IsLate) _doneFor;
    private (ContentHash Head, TimeSpan At) _late;
    private ContentHash _linksCheckedAt, _exposureCheckedAt;

    /// <summary>Does the work that is due. The caller has checked that the device may encrypt.</summary>
    /// <param name="hasWrites">True if the outbox needs a key.</param>
    /// <param name="isLevel">True if the device has all that the sealer has.</param>
    public void Run(bool hasWrites, bool isLevel)
    {
        if (_late.Head != Roster.Head.Id) _late = (Roster.Head.Id, _late.At > environment.Elapsed() ? _late.At : environment.Soon());
        bool isLate = environment.HasCome(_late.At);
        var seed = seeds.Of(Roster.Present);
        if (seed is { Key: null } && (isLate || hasWrites || HasCausedNeed())) WriteKey();

        var situation = (Roster.Head.Id, logs.Chapters.Of(Roster.Present).Name, seed?.Entry, reader.IsCurrent, isLate);
        if (situation != _doneFor)
        {
            _doneFor = situation;
            Search(isLate);
        }

        // On an older roster, the device would later doubt the guests who have joined in time.
        if (isLate && isLevel && own.Right >= Right.Manage) CloseExpiredLinks();
    }

    /// <summary>Asks to close the links that a removal has exposed. Call it before encrypting, because the device then holds back until they are out.</summary>
    public void CloseExposedLinks()
    {
        if (own.Right < Right.Manage || _exposureCheckedAt == Roster.Head.Id) return;
        _exposureCheckedAt = Roster.Head.Id;
        foreach (var link in Roster.OpenLinks.Where(link => link.IsExposed)) Close(link);
    }

    /// <summary>Asks for the end of a chapter whose key a reader has whom another branch has removed. A pending removal ends it too.</summary>
    public void EndSharedChapter(Doubts doubts)
    {
        if (own.Right >= Right.Manage && doubts.SharesChapter && !logs.Requests.Removals.Any()) baseWriter.EndChapter();
    }

    private Roster Roster => logs.Roster;

    private void Search(bool isLate)
    {
        foreach (var due in welcomer.Due(includesOthers: isLate))
        {
            // The next seal makes room.
            if (!welcomer.TryWelcome(due) && !logs.Entries.HasRoomFor(own.Reader!.Key)) _doneFor = default;
        }
        if (reader.PresentSeed?.Key is { } key && (isLate || HasCausedNeed()) && baseWriter.IsDue) baseWriter.Write(reader.Final!.Start, key);
        if (reader.IsCurrent) baseWriter.Contest();
    }

    private bool HasCausedNeed() => IsOwn(Roster.Line[Roster.Present.Start]) || IsOwn(Roster.Head);

    private bool IsOwn(JudgedSeal decision) => decision.Author == own.Reader!.Key || decision.Author == own.Person;

    private void WriteKey()
    {
        bool hasCandidate = logs.Entries.Claims.HasKeyOf(own.Person!.Value);
        if (!hasCandidate && seeds.TryCreateKey(Roster.Present, own.Device!) is { } key) logs.TryAddPending(key, null);
    }

    // The sealer checks a link's end only by its own clock, which it may misstate.
    private void CloseExpiredLinks()
    {
        if (_linksCheckedAt == Roster.Head.Id) return;
        _linksCheckedAt = Roster.Head.Id;
        foreach (var link in Roster.OpenLinks.Where(link => link.UsesLeft > 0 && link.Terms!.Ends <= environment.Seconds()).Take(1)) Close(link);
    }

    private void Close(Reader link) => logs.TryAddPending(GroupEntry.Sign(logs.Group, new Removal.Close(link.Key), own.Device!.Signing), null);
}
