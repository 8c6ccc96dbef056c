using Hhs.Model.Settling;

namespace Hhs.Groups;

/// <summary>This device's writes that are finally not in effect. Each stays until the user dismisses it, and none is ever sent again.</summary>
internal sealed class Review(GroupLogs logs, IWriteObserver observer)
{
    /// <summary>Shows the stored review. Call it once, after a start.</summary>
    public void Load()
    {
        foreach (var (write, reason) in Stored()) Show(write, reason);
    }

    /// <summary>Returns true if a write has been refused, even if the user has dismissed it since.</summary>
    public bool WasRefused(ContentHash write) => logs.Diary.Has(Note.Refused, write);

    /// <summary>Records a refusal. A write that was read again, and refused again, does not come back to the review.</summary>
    public void Add(OpenedWrite write, SettledReason reason, Chapter chapter, bool isShown)
    {
        if (WasRefused(write.Id)) return;
        logs.Diary.Put(Note.Refused, write.Id, chapter.Id.ToBytes());
        if (!isShown) return;

        // A failed condition quotes the values that it has seen, and the note must fit into one record.
        if (ReasonCodec.Write(reason).Length > ReasonBytesMax) reason = ReasonQuotes.ConditionFails;
        Save(write, reason);
        Show(write, reason);
    }

    /// <summary>Records a refusal from the space before an upgrade. It counts as one of the first chapter.</summary>
    public void Adopt(OpenedWrite write, SettledReason reason, bool isShown) => Add(write, reason, logs.Roster.Chapters[0], isShown);

    /// <summary>Records that a final write does not count any more, so that it never returns to the outbox.</summary>
    /// <param name="write">The write.</param>
    /// <param name="items">The final items.</param>
    /// <param name="isShown">False if the <see cref="UndoneList"/> has its items.</param>
    public void AddUndone(OpenedWrite write, GroupItems items, bool isShown)
    {
        if (WasRefused(write.Id) || logs.Diary.Has(Note.OutboxWrite, write.Id)) return;
        var reason = EntryJudge.Refusal($"{EntryJudge.WentBack} this write.");
        Add(write, reason, logs.Roster.Present, isShown);
        if (!isShown) observer.AddFinal(write.At(logs.Roster, logs.Roster.Head.Number, isOwn: true), new(Fate.Void, reason), items);
    }

    public void Dismiss(ContentHash write)
    {
        if (!logs.Diary.Has(Note.ReviewItem, write)) return;
        logs.Diary.Remove(Note.ReviewItem, write);
        observer.RemoveFromReview(write);

        // The write may have the last copy of an erased text.
        if (logs.Roster.ForgottenAt is not null) logs.Diary.Compact();
    }

    /// <summary>Forgets a refusal, because a takeover has chosen a branch on which the write counts.</summary>
    public void Withdraw(ContentHash write)
    {
        Dismiss(write);
        logs.Diary.Remove(Note.Refused, write);
    }

    /// <summary>Takes back the reasons that may be wrong. The group may have judged the same write otherwise, before its base.</summary>
    /// <param name="start">The state of the base.</param>
    /// <param name="areVerdictsUncertain">True if the state that the device gives up may be false, or from an undone branch.</param>
    public void OnBaseLoaded(FinalState start, bool areVerdictsUncertain)
    {
        foreach (var (write, _) in Stored())
        {
            bool isUndone = logs.Diary.Find(Note.Refused, write.Id) is { } chapter && !logs.Roster.Has(ContentHash.FromDigest(chapter.Span));
            if (!isUndone && !areVerdictsUncertain) continue;
            if (write.Number > start.NumberOf(write.Device)) continue;
            Withdraw(write.Id);
            Add(write, Outbox.OutcomeUnknown, logs.Roster.Present, isShown: true);
        }
    }

    /// <summary>Forgets the dismissed refusals of all other chapters, and the values that their reasons quote, which may be erased.</summary>
    public void KeepOnly(Predicate<ContentHash> isKept)
    {
        var items = logs.Diary.All(Note.ReviewItem);
        var old = RefusalsIn(chapter => !isKept(chapter));

        // A write that was refused on another line may have been sealed again on this one.
        var settled = old.Keys.Where(write => logs.Roster.FindChapter(old[write]) is not null);
        foreach (var write in settled.Except(items.Select(item => item.Key))) logs.Diary.Remove(Note.Refused, write);
        RemoveQuotes(write => old.ContainsKey(write.Id));
    }

    /// <summary>Forgets the values that the adopted reasons quote. They may have come after the last drop, or the first chapter may be kept.</summary>
    public void OnOldSpaceDeleted()
    {
        var adopted = RefusalsIn(chapter => chapter == logs.Roster.Chapters[0].Id);
        RemoveQuotes(write => adopted.ContainsKey(write.Id));
        logs.Diary.Compact();
    }

    /// <summary>Forgets the quotes of values that the items no longer have. Their writes may be older than an erasure, and a retry would send them.</summary>
    public void RemoveStaleQuotes(GroupItems items)
    {
        var stale = Stored().Where(each => each.Write.Transaction.FindStaleQuote(items) is not null).Select(each => each.Write.Id).ToHashSet();
        if (stale.Count == 0) return;
        RemoveQuotes(write => stale.Contains(write.Id));
        logs.Diary.Compact();
    }

    private Dictionary<ContentHash, ContentHash> RefusalsIn(Predicate<ContentHash> isWanted) => logs.Diary.All(Note.Refused)
        .Select(note => (Write: note.Key, Chapter: ContentHash.FromDigest(note.Value.Span)))
        .Where(each => isWanted(each.Chapter))
        .ToDictionary();

    // All items are put again, so that they keep their order.
    private void RemoveQuotes(Predicate<OpenedWrite> isOld)
    {
        foreach (var (write, reason) in Stored())
        {
            var (keptWrite, keptReason) = isOld(write) ? (write.WithoutQuotes(), reason.WithoutQuotes()) : (write, reason);
            Save(keptWrite, keptReason);
            if (keptReason != reason || !keptWrite.Transaction.Equals(write.Transaction)) Show(keptWrite, keptReason);
        }
    }

    // The id is the note's key, because the text may have lost its quotes.
    private IEnumerable<(OpenedWrite Write, SettledReason Reason)> Stored() =>
        from note in logs.Diary.All(Note.ReviewItem)
        let reader = new FieldReader(note.Value)
        select (OpenedWrite.Read(logs.Group, reader) with { Id = note.Key }, ReasonCodec.Read(reader.Bytes().Span));

    private void Save(OpenedWrite write, SettledReason reason) =>
        logs.Diary.Put(Note.ReviewItem, write.Id, write.Write(new()).Bytes(ReasonCodec.Write(reason)).ToArray());

    private void Show(OpenedWrite write, SettledReason reason) => observer.AddToReview(write.At(logs.Roster, logs.Roster.Head.Number, isOwn: true), reason);

    private const int ReasonBytesMax = 16 << 10;
}
