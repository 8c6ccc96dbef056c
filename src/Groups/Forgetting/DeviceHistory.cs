namespace Hhs.Groups;

/// <summary>All that a device keeps about its chapters apart from their blocks: states, seeds and verdicts. <see cref="Dropper"/> shortens it.</summary>
internal sealed class DeviceHistory(
    GroupLogs logs, ChapterSeeds seeds, BaseLoader loader, BaseChecker bases, GroupReader reader, Review review, UndoneWrites undone,
    OwnVerdicts verdicts)
{
    private (ContentHash Head, Origin? Origin, int Checks, long Requests, int RequestCount) _filesCheckedFor;

    public OwnVerdicts Verdicts => verdicts;

    public bool HasState => loader.Origin is not null;

    /// <summary>True if the device has read up to the present, and has listed the writes that a takeover has undone.</summary>
    public bool IsSettled => reader.IsCurrent && loader.FirstChapter is not null && !undone.IsUnchecked;

    /// <summary>Returns true if the device has its own state at a base, or begins at a later one.</summary>
    public bool CanBeginAt(JudgedSeal sealedBase) => BeginsAtOrAfter(sealedBase) || bases.OwnStateAt(sealedBase) is not null;

    /// <summary>Makes the own state at a base the origin, unless the origin is later. Returns false if that state's file is damaged.</summary>
    public bool TryBeginAt(JudgedSeal sealedBase)
    {
        if (BeginsAtOrAfter(sealedBase)) return true;
        var own = bases.OwnStateAt(sealedBase)!;
        if (own.TryLoad(logs.Files) is null)
        {
            logs.Files.Drop(own.File);
            return false;
        }

        // A device that began with a loaded base still relies on a manager's word, so it must still hear of contests.
        var loaded = loader.Origin!.Seal;
        loader.SetOrigin(own with { Seal = loaded == default || bases.IsDisputed(sealedBase) ? loaded : sealedBase.Id });
        return true;
    }

    /// <summary>Deletes the notes about all other chapters.</summary>
    public void KeepOnly(Predicate<ContentHash> isKept)
    {
        seeds.KeepOnly(isKept);
        bases.KeepOnly(isKept);
        reader.KeepOnly(isKept);
        review.KeepOnly(isKept);
    }

    public void OnOldSpaceDeleted() => review.OnOldSpaceDeleted();

    /// <summary>Drops all files but the origin, the newest base, the pending bases, left branches, and the own states at the given bases.</summary>
    public void DropUnusedFiles(JudgedSeal?[] wanted)
    {
        var (roster, requests) = (logs.Roster, logs.Requests.List);
        var situation = (roster.Head.Id, loader.Origin, bases.Version, requests.LastNumber, requests.Count);
        if (situation == _filesCheckedFor) return;
        _filesCheckedFor = situation;

        var named = requests.Entries.Select(entry => entry.Body).Append(loader.Newest).OfType<Request.Base>().Select(request => request.File);
        var coming = wanted.Append(roster.Bases is [.., var newest] ? newest : null).OfType<JudgedSeal>().Where(each => !BeginsAtOrAfter(each));
        var states = coming.Select(bases.OwnStateAt).Append(loader.Origin).OfType<Origin>();
        logs.Files.KeepOnly(named.Concat(states.Select(state => state.File)).Concat(undone.Files));
    }

    private bool BeginsAtOrAfter(JudgedSeal sealedBase) => loader.FirstChapter?.Index >= logs.Roster.ChapterAt(sealedBase.Number).Index;
}
