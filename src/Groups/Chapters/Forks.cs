namespace Hhs.Groups;

/// <summary>The proofs that the present sealer has contradicted itself. Nodes pass them on, so that an owner's device can repair the group.</summary>
internal sealed class Forks(Diary diary, RosterLog roster)
{
    private readonly List<Fork> _open = [];

    /// <summary>The forks that no takeover has ended yet.</summary>
    public IReadOnlyList<Fork> Open => _open;

    /// <summary>Rises with each new fork.</summary>
    public int Version { get; private set; }

    public void Load()
    {
        if (diary.Find(Note.Fork) is not { } note) return;
        var reader = new FieldReader(note);
        _open.AddRange(reader.List(() => Fork.Read(reader, roster.Group)).OfType<Fork>());
        CheckAgain();
    }

    /// <summary>Keeps two seals if they are a fork, and are signed. Of forks in one place it keeps the earliest, which allows the most repairs.</summary>
    public void Compare(GroupEntry? one, GroupEntry? other)
    {
        if (one is null || other is null || Fork.Of(one, other) is not { } fork || !TakeoverRules.IsOpen(roster.Roster, fork)) return;
        var known = _open.Find(open => (open.Start, open.IsInChapter) == (fork.Start, fork.IsInChapter));
        if (known is null ? _open.Count == CountMax : known.Agreed <= fork.Agreed) return;
        if (!fork.IsSigned) return;
        _open.Remove(known!);
        _open.Add(fork);
        Version++;
        Save();
    }

    /// <summary>Forgets the forks that a takeover has ended.</summary>
    public void CheckAgain()
    {
        if (_open.RemoveAll(fork => !TakeoverRules.IsOpen(roster.Roster, fork)) > 0) Save();
    }

    private void Save()
    {
        var writer = new FieldWriter();
        diary.Put(Note.Fork, default, writer.List(_open, fork => fork.Write(writer)).ToArray());
    }

    public const int CountMax = 4;
}
