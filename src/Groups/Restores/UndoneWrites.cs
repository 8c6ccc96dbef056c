namespace Hhs.Groups;

/// <summary>Finds out what a change of line has undone, and puts that on the <see cref="UndoneList"/>. It sends nothing again.</summary>
/// <remarks>
/// The commit in which the device leaves a branch stores the state that it has shown there. Once it has read the new line, it compares both.
/// It drops no chapter in between. Source: docs/protocol/groups.md#undone-writes.
/// </remarks>
internal sealed class UndoneWrites
{
    private readonly GroupLogs _logs;
    private readonly OwnKeys _own;
    private readonly ChapterSeeds _seeds;
    private readonly BaseLoader _loader;
    private readonly GroupReader _reader;
    private readonly Review _review;
    private readonly List<LeftBranch> _left;
    private LeftBranch? _beforeReading;

    public UndoneWrites(GroupLogs logs, OwnKeys own, ChapterSeeds seeds, BaseLoader loader, GroupReader reader, Review review, IWriteObserver observer)
    {
        (_logs, _own, _seeds, _loader, _reader, _review) = (logs, own, seeds, loader, reader, review);
        (List, _left) = (new(logs, own, observer), [.. LeftBranch.In(logs)]);
        logs.Switched += (old, seals) => OnSwitched(old, seals[0].Number);
        logs.Leaving += () => OnLineChanged(wasApart: true);
        logs.Extending += decision =>
        {
            if (decision.Kind == EntryKind.Takeover) OnLineChanged();
        };
    }

    /// <summary>Raised when items are listed.</summary>
    public event Action? Listed;

    public UndoneList List { get; }

    /// <summary>True if the device has not read the new line since a takeover or a change of line.</summary>
    public bool IsUnchecked => _logs.Diary.Has(Note.TakenOver);

    /// <summary>The files of the stored states.</summary>
    public IEnumerable<ContentHash> Files => _left.Select(left => left.File).OfType<ContentHash>();

    public void BeforeReading() => _beforeReading = Shown;

    /// <summary>Call it when the reader replaces its state. Even a skip to a base can leave a branch.</summary>
    public void OnWentBack() => Leave(_beforeReading);

    /// <summary>Lists what is undone, or stores the branches until the device can tell.</summary>
    public void AfterReading(IRandomSource random)
    {
        // A removed device reads no further.
        bool hasRead = _reader.IsCurrent || (_own.WasRemoved && _reader.Final is { } final && _left.TrueForAll(left => left.Place != final.Place));
        if (hasRead) Check(_reader.Final!.State);
        foreach (var left in _left.Where(left => left.File is null)) left.Save(_logs, random);
        if (_reader.Final is { } shown) List.Show(shown.State.Items, _reader.IsCurrent);
        _beforeReading = null;
    }

    private Roster Roster => _logs.Roster;

    private LeftBranch? Shown => _reader.Final is { } final ? new(final.State, final.Place, _reader.At, _loader.Origin!.Chapter) : null;

    private void Leave(LeftBranch? branch)
    {
        if (branch is not null && !_left.Exists(left => left.Place == branch.Place)) _left.Add(branch);
    }

    private void OnLineChanged(bool wasApart = false)
    {
        if (!IsUnchecked) _logs.Diary.Put(Note.TakenOver, default, HasLeftBranch);
        Leave(Shown is { } shown ? shown with { WasApart = wasApart } : null);
    }

    private void OnSwitched(Roster old, int parted)
    {
        OnLineChanged();
        if (_loader.Origin is null) return;
        var people = old.Line.Skip(parted).SelectMany(seal => seal.Rights).Select(change => change.Person).Distinct();
        List.Add(people.Where(person => old.RightOf(person) != Roster.RightOf(person)).Select(person => UndoneEntry.OfRight(person, old.RightOf(person))));
        if (old.ForgottenAt is { } erasure && !Roster.Has(erasure.Id)) List.Add([UndoneEntry.Notice("an erasure. An owner must delete and erase again")]);
    }

    private void Check(GroupState current)
    {
        if (_logs.Diary.Find(Note.TakenOver) is { IsEmpty: true } || _logs.Diary.Has(Note.UndoneWrite)) CheckWithoutBranch(current);
        _logs.Diary.Remove(Note.TakenOver);
        if (_left.Count == 0) return;
        foreach (var left in _left) Compare(left, current);
        foreach (var file in Files) _logs.Files.Drop(file);
        foreach (var (tip, _) in _logs.Diary.All(Note.LeftState)) _logs.Diary.Remove(Note.LeftState, tip);
        _left.Clear();
    }

    private void Compare(LeftBranch left, GroupState current)
    {
        var writes = WritesLeft(left, current);
        var (before, now) = (left.State.Items, current.Items);
        bool hasDropped = !Roster.Has(left.FirstChapter);
        if (hasDropped) _logs.Diary.Archive.Remove(Note.DroppedVerdicts);

        // A base can have an own write that a peer has passed on.
        bool hasSkipped = left.FirstChapter != _loader.Origin!.Chapter;
        foreach (var write in writes.Where(write => IsOwn(write) && (!hasSkipped || write.Number > current.Numbers[write.Device])))
            _review.AddUndone(write, now, isShown: false);

        var branch = _logs.RosterLog.LineTo(left.At) ?? Roster;
        var effects = writes.TrueForAll(IsOwn) ? null : new BranchEffects(_logs, _seeds, branch).Find(left, _loader.Origin);
        writes.RemoveAll(write => !IsOwn(write) && effects?.ContainsKey(write.Id) == false);

        // Own items come first, because the list is bounded, and the rules often let only their author put them back.
        var operations = writes.OrderByDescending(IsOwn).SelectMany(write => GroupTransactions.OperationsOf(write.Transaction)
            .Where(each => IsOwn(write) || effects?[write.Id].Contains((each.Map, each.Key)) != false)).ToList();
        var raised = operations.Where(each => each.Action == "increment").Select(each => (each.Map, each.Key)).ToHashSet();
        var keys = operations.Select(each => (each.Map, each.Key)).Concat(hasDropped ? KeysDiffering(before, now) : []).Distinct();
        var items = keys.Select(item => new UndoneEntry(UndoneKind.Item, item.Map, item.Key, before[item.Map]?[item.Key]) { IsCounted = raised.Contains(item) })
            .Where(entry => !entry.IsMetBy(entry.ValueIn(now, Roster)))
            .ToList();
        bool hasRules = before.Rules.Text != now.Rules.Text && (hasDropped || writes.Exists(write => GroupTransactions.IsAmendment(write.Transaction)));
        List.Add(hasRules ? [new(UndoneKind.Rules, "", "", before.Rules.Text), .. items] : items);

        // An erasure of a history changes no item, so no comparison shows it.
        List.Add(HistoriesErasedBy(writes, branch).Select(item => UndoneEntry.Notice($"the erasure of the history of {item}. {EraseAgain}")));
        if (hasDropped)
            List.Add(HistoriesMissingIn(before, branch, now).Select(item => UndoneEntry.Notice($"any erasure of the history of {item}. {EraseAgain}")));
        if (items.Count > 0) Listed?.Invoke();
    }

    // The writes may include refused ones, by which any writer could have an owner asked to erase a history.
    private static IEnumerable<string> HistoriesErasedBy(List<OpenedWrite> writes, Roster branch)
    {
        var owners = branch.Line.SelectMany(seal => seal.Rights).Where(change => change.After == Right.Own).Select(change => change.Person).ToHashSet();
        return from write in writes
               where branch.FindReader(write.Device) is { } device && owners.Contains(device.Person)
               from operation in GroupTransactions.OperationsOf(write.Transaction)
               where operation.Action == HistoryRecorder.EraseAction
               select $"{operation.Map} '{operation.Key}'";
    }

    // The erasure of a removed item leaves nothing. Its only trace is an entry from before the lines parted, which the branch lacks.
    private IEnumerable<string> HistoriesMissingIn(GroupItems before, Roster branch, GroupItems now)
    {
        long partedAt = Roster.Line.FirstOrDefault(seal => !branch.Has(seal.Id))?.Time ?? long.MaxValue;
        return from map in now.Maps.Select(each => each.Name)
               where before.Rules.Maps.GetValueOrDefault(map)?.KeepsHistory == true
               from key in now[map]!.Hidden(HiddenMaps.History).ToSorted().Select(history => history.Key)
               let oldest = KeptHistory.Of(now[map]!, key).NewestFirst.LastOrDefault()
               where oldest is not null && oldest.At <= partedAt && KeptHistory.Of(before[map]!, key).NewestFirst.All(entry => entry.Write != oldest.Write)
               select $"{map} '{key}'";
    }

    // A write counts on the new line too if its device has not seen it final, and has sent it again.
    private List<OpenedWrite> WritesLeft(LeftBranch left, GroupState current)
    {
        var writes = _seeds.Open(left.BlocksLeft(_logs, current).SelectMany(block => block.Entries)).DistinctBy(write => write.Id).ToList();
        if (writes.Count == 0) return [];
        var inLine = _reader.History().ToLookup(each => each.Verdict.IsLive, each => each.Write.Id);
        var (live, refused) = (inLine[true].ToHashSet(), inLine[false].ToHashSet());
        return writes.FindAll(write => !live.Contains(write.Id) && (!_review.WasRefused(write.Id) || IsSilentlyRefused(write)));

        // The line can refuse a write that was final on the branch. If its author wants no review of refusals, only its items tell her.
        bool IsSilentlyRefused(OpenedWrite write) => refused.Contains(write.Id) && !GroupTransactions.IsReviewed(write.Transaction);
    }

    // A stored group may have notes of a takeover without the state that it has left. Its own undone writes then go to the review as they are.
    private void CheckWithoutBranch(GroupState current)
    {
        var stored = _logs.Chapters.Stored.Distinct().SelectMany(_logs.Chapters.CopiesOf).SelectMany(copy => copy.AllEntries());
        foreach (var write in _seeds.Open(stored).Where(write => IsOwn(write) && write.Number > current.Numbers[write.Device]).ToList())
            _review.AddUndone(write, current.Items, isShown: true);
        bool hasLost = _logs.Diary.Has(Note.UndoneWrite)
            || _logs.Diary.All(Note.DroppedWrite).Exists(last => new FieldReader(last.Value).Long() > current.Numbers[new(last.Key)]);
        if (hasLost) List.Add([UndoneEntry.Notice("older writes of yours, which this device no longer has")]);
        _logs.Diary.Remove(Note.UndoneWrite);
    }

    private bool IsOwn(OpenedWrite write) => _own.Find(write.Device) is not null;

    private static IEnumerable<(string Map, string Key)> KeysDiffering(GroupItems one, GroupItems other) =>
        one.Maps.SelectMany(map => one[map.Name]!.KeysDifferingFrom(other[map.Name] ?? ItemMap.Empty).Select(key => (map.Name, key)));

    private const string EraseAgain = "An owner must erase it again";

    private static readonly byte[] HasLeftBranch = [1];
}
