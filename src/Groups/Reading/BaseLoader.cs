namespace Hhs.Groups;

/// <summary>Gives a device the state from which it reads: its <see cref="Origin"/>, or else the newest base. Source: docs/protocol/groups.md#bases.</summary>
internal sealed class BaseLoader(GroupLogs logs, OwnKeys own, ChapterSeeds seeds)
{
    private readonly HashSet<(ContentHash File, ContentHash Key)> _unreadable = [];
    private (ContentHash Seal, Request.Base? Request) _newest;
    private (ContentHash Seal, GroupState? State) _lacking;

    public Origin? Origin { get; private set; } = Origin.In(logs.Diary);

    /// <summary>True if the device gives up its own history for the newest base, because it cannot get or read the chapters in between.</summary>
    public bool MustSkip { get; set; }

    /// <summary>The chapter of <see cref="Origin"/>, or null if the device needs a base.</summary>
    public Chapter? FirstChapter => Origin is null || MustSkip ? null : logs.Roster.FindChapter(Origin.Chapter);

    /// <summary>The request of the line's newest base, or null if there is none.</summary>
    public Request.Base? Newest
    {
        get
        {
            if (logs.Roster.Bases is not [.., var seal]) return null;
            if (_newest.Seal != seal.Id) _newest = (seal.Id, (Request.Base)logs.RosterLog.RequestAt(seal.Number).Body);
            return _newest.Request;
        }
    }

    public void SetOrigin(Origin origin)
    {
        origin.Save(logs.Diary);
        (Origin, MustSkip) = (origin, false);
    }

    /// <summary>True if this device's own contest of the loaded base came from a state that it has since given up as contested.</summary>
    public bool IsOwnContestWithdrawn => logs.Diary.Find(Note.WithdrawnContest) is { } note && ContentHash.FromDigest(note.Span) == Origin?.Seal;

    public void WithdrawOwnContest() => logs.Diary.Put(Note.WithdrawnContest, default, Origin!.Seal.ToBytes());

    /// <summary>Returns the state of the origin, or null if its file is damaged. The device then needs a base.</summary>
    public FinalState? TryLoadOrigin()
    {
        if (Origin!.TryLoad(logs.Files) is { } state) return new(Origin.Chapter, state);
        MustSkip = true;
        return null;
    }

    /// <summary>Returns true if <see cref="TryLoadNewest"/> has found that the newest base lacks writes of a state.</summary>
    public bool LacksWritesOf(GroupState state) =>
        ReferenceEquals(_lacking.State, state) && logs.Roster.Bases is [.., var newest] && newest.Id == _lacking.Seal;

    /// <summary>Makes the newest base the origin. Returns null while its file or its chapter's key is missing, or if it is malformed.</summary>
    /// <param name="kept">A state whose writes the base must have, or null. Dropped chapters prove no fork, but a lower number does.</param>
    public FinalState? TryLoadNewest(GroupState? kept)
    {
        if (kept is not null && LacksWritesOf(kept)) return null;
        if (Newest is not { } request || !logs.Files.IsComplete(request)) return null;
        var chapter = logs.Roster.ChapterAt(logs.Roster.Bases[^1].Number);
        if (chapter.Format > GroupLimits.Format || seeds.Of(chapter) is not { Key: { } key } seed) return null;

        // Only the devices that have this place would contest a false base. Its author needs no witness.
        bool isTrusted = logs.Chapters.Reaches(chapter, request.KeyPlace) || own.Find(logs.Roster.Bases[^1].Author) is not null;
        if (!isTrusted || _unreadable.Contains((request.File, seed.Entry))) return null;
        var origin = new Origin(chapter.Id, request.File, request.Digest, key, _newest.Seal);
        if (origin.TryLoad(logs.Files) is not { } state || state.Items.Format > chapter.Format)
        {
            _unreadable.Add((request.File, seed.Entry));
            return null;
        }
        if (kept?.Numbers.Any(device => device.Value > state.Numbers[device.Key]) == true)
        {
            _lacking = (_newest.Seal, kept);
            return null;
        }
        SetOrigin(origin);
        return new(chapter.Id, state);
    }
}
