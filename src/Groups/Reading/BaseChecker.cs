namespace Hhs.Groups;

/// <summary>Computes each base again from this device's own state, and remembers those that differ. The device keeps its state either way.</summary>
internal sealed class BaseChecker(GroupLogs logs, BaseLoader loader)
{
    private (GroupState? State, byte[]? Key, EncryptedBase? Base) _computed;

    /// <summary>The bases of the line that differ from this device's state.</summary>
    /// <remarks>A base whose key the chapter lacks is not among them. Nobody can load it, and a restored sealer can cause that for an honest one.</remarks>
    public IEnumerable<JudgedSeal> Disputed =>
        logs.Diary.All(Note.CheckedBase).Select(note => logs.Roster.Find(note.Key)).OfType<JudgedSeal>()
            .Where(each => Find(each.Id)!.Verdict == Verdict.False);

    /// <summary>Returns true if a base is false or has no key, so that newcomers need another.</summary>
    public bool IsDisputed(JudgedSeal sealedBase) => Find(sealedBase.Id) is { Verdict: not Verdict.True };

    /// <summary>Returns true if the chapter lacks the key of a base.</summary>
    public bool HasNoKey(JudgedSeal sealedBase) => Find(sealedBase.Id) is { Verdict: Verdict.NoKey };

    /// <summary>Rises with each check.</summary>
    public int Version { get; private set; }

    /// <summary>Checks the new bases of the chapter that the device is reading.</summary>
    public void Check(Chapter chapter, GroupState start, byte[]? key)
    {
        // The loaded base is this device's state, but others cannot load it without its place.
        var doubtful = chapter.Bases.Where(each => each.Id != loader.Origin?.Seal || !HasKeyPlace(each, chapter));
        foreach (var sealedBase in doubtful.Where(each => NeedsCheck(each, chapter, key)))
        {
            if (key is null && chapter.End is null) return;
            var own = key is null ? null : Compute(start, key);
            bool isTrue = own?.File == ((SealDetail.Based)sealedBase.Detail!).File;
            var verdict = own is null || !HasKeyPlace(sealedBase, chapter) ? Verdict.NoKey : isTrue ? Verdict.True : Verdict.False;
            Save(sealedBase.Id, new(verdict, key ?? [], own?.File ?? default, own?.Digest ?? default));
            Version++;

            // The device can later begin with this state. If the base is true, it can also serve it without ever downloading it.
            if (own is not null) logs.Files.Add(own);
        }
        if (chapter.Bases.Count > 0) _computed = default;
    }

    /// <summary>Returns this device's own state at a base, or null if it has not computed or kept that.</summary>
    public Origin? OwnStateAt(JudgedSeal sealedBase) => Find(sealedBase.Id) is { } result && logs.Files.CountOf(result.File) > 0
        ? new(logs.Roster.ChapterAt(sealedBase.Number).Id, result.File, result.Digest, result.Key, Seal: default)
        : null;

    /// <summary>Forgets the results from a chapter on, because the device reads again, and may come to another state.</summary>
    public void CheckAgainFrom(Chapter chapter)
    {
        foreach (var sealedBase in logs.Roster.Bases.Where(each => each.Number >= chapter.Start)) logs.Diary.Remove(Note.CheckedBase, sealedBase.Id);
    }

    /// <summary>Deletes the keys of all other chapters. A dispute stays without its key, because its contest may not be sealed yet.</summary>
    public void KeepOnly(Predicate<ContentHash> isKept)
    {
        foreach (var (seal, _) in logs.Diary.All(Note.CheckedBase))
        {
            var sealedBase = logs.Roster.Find(seal);
            if (sealedBase is not null && isKept(logs.Roster.ChapterAt(sealedBase.Number).Id)) continue;
            if (sealedBase is not null && IsDisputed(sealedBase)) Save(seal, new(Find(seal)!.Verdict, [], default, default));
            else logs.Diary.Remove(Note.CheckedBase, seal);
        }
    }

    public EncryptedBase Compute(GroupState start, byte[] key)
    {
        if (!ReferenceEquals(_computed.State, start) || _computed.Key != key) _computed = (start, key, BaseCipher.Encrypt(BaseCodec.Write(start), key));
        return _computed.Base!;
    }

    // After a fork, the device may have compared with the key of a branch that a takeover has undone. A liar can name a place that arrives later.
    private bool NeedsCheck(JudgedSeal sealedBase, Chapter chapter, byte[]? key) =>
        Find(sealedBase.Id) is not { } result || !result.Key.AsSpan().SequenceEqual(key)
        || (result.Verdict == Verdict.NoKey && key is not null && HasKeyPlace(sealedBase, chapter));

    // With the same blocks, an honest author has found the same key.
    private bool HasKeyPlace(JudgedSeal sealedBase, Chapter chapter) => logs.Chapters.Reaches(chapter, ((SealDetail.Based)sealedBase.Detail!).KeyPlace);

    private Result? Find(ContentHash seal)
    {
        if (logs.Diary.Find(Note.CheckedBase, seal) is not { } note) return null;
        var reader = new FieldReader(note);
        return new((Verdict)reader.Byte(), reader.Bytes().ToArray(), reader.Hash(), reader.Hash());
    }

    private void Save(ContentHash seal, Result result)
    {
        var note = new FieldWriter().Byte((int)result.Verdict).Bytes(result.Key).Hash(result.File).Hash(result.Digest);
        logs.Diary.Put(Note.CheckedBase, seal, note.ToArray());
    }

    private enum Verdict { False, True, NoKey }

    /// <summary>The result of one check. The file and the digest are those of this device's own state.</summary>
    private sealed record Result(Verdict Verdict, byte[] Key, ContentHash File, ContentHash Digest);
}
