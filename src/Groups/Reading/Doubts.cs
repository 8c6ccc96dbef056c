using Hhs.Model.Types.Sealed;

namespace Hhs.Groups;

/// <summary>A key that a device can doubt: as a reader or person, or only as an owner.</summary>
internal readonly record struct Suspect(KeyId Key, bool AsOwner = false)
{
    /// <summary>The text by which a user's call names this doubt.</summary>
    public string Id => AsOwner ? $"{Key}:own" : $"{Key}";
}

/// <summary>The members that this device does not encrypt for, although the line has them. A takeover must not bring a removed person back unseen.</summary>
/// <remarks>A doubt lasts until its subject is removed, or the user ends it. Source: docs/protocol/groups.md#doubts.</remarks>
internal sealed class Doubts
{
    private readonly GroupLogs _logs;
    private readonly OwnKeys _own;
    private readonly HashSet<Suspect> _doubted = [];
    private readonly HashSet<Suspect> _gone = [];   // Those that another line has removed, or that left while doubted. The present line has the others.
    private readonly HashSet<DecisionDetail.Struck> _struck = [];   // The strikes that the line may lack. They last for ever, and so does a card.

    public Doubts(GroupLogs logs, OwnKeys own)
    {
        (_logs, _own) = (logs, own);
        logs.Extending += OnExtending;
        logs.Switched += OnSwitched;
        if (!logs.Diary.Has(Note.Suspects)) return;
        var stored = new FieldWriter();
        foreach (var (_, part) in logs.Diary.All(Note.Suspects)) stored.Fixed(part.Span);
        var reader = new FieldReader(stored.ToArray());
        foreach (var set in new[] { _doubted, _gone }) set.UnionWith(reader.List(() => new Suspect(reader.KeyId(), reader.Flag())));
        _struck.UnionWith(reader.List(() => new DecisionDetail.Struck(reader.KeyId(), reader.KeyId())));
    }

    public IReadOnlyCollection<Suspect> Doubted => _doubted;

    /// <summary>The ids of <see cref="Doubted"/>, in order.</summary>
    public string[] Ids => [.. _doubted.Select(suspect => suspect.Id).Order(StringComparer.Ordinal)];

    /// <summary>True while the device must encrypt nothing: it doubts somebody, or knows a removal that its line has not sealed.</summary>
    public bool HoldsBack => _doubted.Count > 0 || _logs.Requests.Removals.Any() || KnowsRemovalInFork;

    /// <summary>Returns true if the device follows no takeover by this key.</summary>
    public bool Suspects(KeyId author) => _doubted.Contains(new(author)) || _doubted.Contains(new(_logs.Roster.PersonOf(author), AsOwner: true));

    /// <summary>Doubts a member whom this device has seen removed before the group began, and all whom she has brought in.</summary>
    public void Add(Member member) => Doubt([new(member.Id), .. member.Readers.Select(reader => new Suspect(reader.Key))], from: 1);

    /// <summary>Takes note of the removals on the other branch of a fork. Call it after asking again for those that count on this one.</summary>
    /// <param name="other">The line of the other branch.</param>
    /// <param name="from">The number of its first own seal.</param>
    public void OnOtherBranch(Roster other, int from)
    {
        Decision[] removals = [.. other.Line.Skip(from).Where(decision => decision is { IsRemoval: true, EndsChapter: true })];
        if (!IsWatching || removals.Length == 0) return;
        NoteRemovalInFork();
        Doubt(SubjectsOf(removals.Where(IsAuthorizedTake), other), from);
    }

    /// <summary>Ends the doubts that a former owner's line may have caused, once a new device has reached the line that it waits for.</summary>
    /// <param name="left">The line that the device has left. Its strikes and authorized takes still count.</param>
    /// <param name="own">The seals that only that line has.</param>
    public void OnPinReached(Roster left, Decision[] own)
    {
        bool isOfFormerOwner = own.Any(decision => decision.Kind == EntryKind.Takeover && _logs.Roster.PowerOf(decision.Author) < Right.Own);
        if (own.Length > 0 && !isOfFormerOwner) return;
        var kept = SubjectsOf(own.Where(decision => decision.Kind == EntryKind.Strike || IsAuthorizedTake(decision)), left);
        if (own.Length > 0) AddArrivalsBy(kept, own[0].Number);
        End([.. _doubted.Except(kept).Select(suspect => suspect.Id)]);
    }

    /// <summary>Ends the doubts with these ids, on the user's word. A doubt that has arisen since she looked stays.</summary>
    public void End(IEnumerable<string> seen)
    {
        var accepted = _doubted.IntersectBy(seen, suspect => suspect.Id).ToHashSet();
        _gone.ExceptWith(accepted);
        _struck.RemoveWhere(strike => accepted.Contains(new(strike.Device)));
        _doubted.ExceptWith(accepted);
        Save();
    }

    // A takeover may have undone this device's own admission. It must not overlook the seals until its return.
    private bool IsWatching => _own.Device is not null || _logs.Diary.Has(Note.Suspects);

    // Only a takeover ends a fork, and it begins a new chapter.
    private bool KnowsRemovalInFork => _logs.Diary.Find(Note.RemovalInFork) is { } note && ContentHash.FromDigest(note.Span) == _logs.Roster.Reigns[^1].Id;

    // A person whom only the other branch has admitted may have the key of this branch's present chapter.
    private void NoteRemovalInFork() => _logs.Diary.Put(Note.RemovalInFork, default, _logs.Roster.Reigns[^1].Id.ToBytes());

    // With a hostile sealer, a former owner can write any removal on a branch from before her own.
    private bool IsAuthorizedTake(Decision removal) =>
        removal.Kind == EntryKind.Take
        && removal.Rights.All(change => Authority.WhyNot(_logs.Roster, removal.Author, _logs.Roster.RightOf(change.Person)) is null);

    private HashSet<Suspect> SubjectsOf(IEnumerable<Decision> removals, Roster other)
    {
        var lost = removals.ExceptBy(_logs.Roster.Line.Select(decision => decision.Request), removal => removal.Request);
        return [.. lost.SelectMany(removal => ExcludedBy(removal, other)).Where(suspect => !IsPresent(suspect, other))];
    }

    // Adds those whom the suspects have brought in from a seal on.
    private void AddArrivalsBy(HashSet<Suspect> suspects, int from)
    {
        var roster = _logs.Roster;
        foreach (var seal in roster.Line.Skip(from).Where(seal => suspects.Overlaps(SponsorsOf(seal, roster)))) suspects.UnionWith(ArrivalsOf(seal));
    }

    // Those whose removal is under way need no doubt.
    private void Doubt(HashSet<Suspect> suspects, int from)
    {
        AddArrivalsBy(suspects, from);
        suspects.ExceptWith(_logs.Requests.Removals.SelectMany(DeparturesOf));
        _doubted.UnionWith(suspects.Where(suspect => IsPresent(suspect, _logs.Roster)));
        Save();
    }

    private void OnExtending(Decision decision)
    {
        if (!IsWatching) return;
        var (roster, before) = (_logs.Roster, (_doubted.Count, _gone.Count, _struck.Count));
        if (decision.IsRemoval) KeepStrikesVoidedBy(decision);
        _doubted.UnionWith(decision.Admitted.Where(IsStruck).Select(reader => new Suspect(reader.Key)));
        Suspect[] arrivals = [.. ArrivalsOf(decision)];
        if (arrivals.Length > 0 && IsSuspicious(SponsorsOf(decision, roster))) _doubted.UnionWith(arrivals);
        else _gone.ExceptWith(arrivals);
        _gone.UnionWith(DeparturesOf(decision).Concat(decision.Spent.Select(link => new Suspect(link))).Where(_doubted.Remove).ToList());
        if (before != (_doubted.Count, _gone.Count, _struck.Count)) Save();
    }

    // A strike has its person's signature, so it must outlast its author. A stolen device can also void it by making that person leave.
    private void KeepStrikesVoidedBy(Decision removal)
    {
        var leaving = DeparturesOf(removal).ToHashSet();
        foreach (var asked in UnsealedRemovalsAt(_logs.Roster).Where(asked => asked.Request != removal.Request))
        {
            if (asked.Detail is not DecisionDetail.Struck strike || !leaving.Overlaps([new(asked.Author), new(strike.Person)])) continue;
            _struck.Add(strike);
            _doubted.UnionWith(DeparturesOf(asked).Except(leaving));
        }
    }

    // A person who learns of her coming removal could quickly bring in another key of her own.
    private bool IsSuspicious(Suspect[] sponsors) =>
        _doubted.Overlaps(sponsors)
        || _logs.Requests.Removals.SelectMany(removal => RemovalRules.SubjectsOf(_logs.Roster, removal)).Any(key => sponsors.Contains(new(key)));

    private void OnSwitched(Roster old, IReadOnlyList<Decision> path)
    {
        var now = _logs.Roster;
        if (!IsWatching && !_own.All.Any(key => old.FindReader(key.Signing.KeyId) is not null)) return;
        Decision[] asked = [.. UnsealedRemovalsAt(old).ExceptBy(path.Select(decision => decision.Request), removal => removal.Request)];
        var left = old.Line.Skip(path[0].Number).ToList();
        bool isInFork = path[0].Number > now.Reigns[^1].Number && left[0].Kind != EntryKind.Takeover;
        if (isInFork && left.Concat(asked).Any(decision => decision is { IsRemoval: true, EndsChapter: true })) NoteRemovalInFork();
        _gone.UnionWith(old.Line.SelectMany(decision => ExcludedBy(decision, old)).Where(suspect => !IsPresent(suspect, old)));
        _gone.UnionWith(asked.SelectMany(removal => ExcludedBy(removal, old)).Except(_logs.Requests.Removals.SelectMany(DeparturesOf)));
        _struck.UnionWith(StrikesIn(old.Line.Concat(asked)));
        var struck = path.SelectMany(decision => decision.Admitted).Where(IsStruck).Select(reader => new Suspect(reader.Key));
        HashSet<Suspect> suspects = [.. _gone, .. _doubted, .. struck];
        foreach (var decision in path.Where(decision => suspects.Overlaps(SponsorsOf(decision, now))))
            suspects.UnionWith(ArrivalsOf(decision).Where(arrival => !IsPresent(arrival, old)));
        _doubted.Clear();
        _doubted.UnionWith(suspects.Where(suspect => IsPresent(suspect, now)));
        _gone.UnionWith(suspects.Except(_doubted));

        // An invitation can lead to a line on which an old chapter goes on. A reader who was never on that line can have the chapter's key.
        var removed = left.Concat(asked).Where(decision => decision.IsRemoval).SelectMany(removal => removal.Removed).Select(key => old.FindReader(key)!);
        var informed = removed.Where(reader => reader.In >= path[0].Number && FirstWelcomedChapter(reader, old) <= now.Present.Index);
        if (!isInFork && now.Present.Start < path[0].Number) _doubted.UnionWith(informed.Select(reader => new Suspect(reader.Key)));
        _struck.RemoveWhere(strike => now.IsStruck(strike.Person, strike.Device));
        Save();
    }

    private static int FirstWelcomedChapter(Reader reader, Roster line) => line.ChapterAt(reader.In).Index - ChapterClaims.SeedsOwedTo(line, reader) + 1;

    private bool IsStruck(NewReader reader) => reader.Kind == ReaderKind.Device && _struck.Contains(new(reader.Person, reader.Key));

    private IEnumerable<Decision> UnsealedRemovalsAt(Roster line) =>
        _logs.Requests.List.Entries.Where(entry => entry.Body is Removal).Select(entry => RosterJudge.Judge(line, entry, time: 0).Decision)
            .OfType<Decision>().Select(removal => removal with { Number = line.Line.Count });

    private static IEnumerable<DecisionDetail.Struck> StrikesIn(IEnumerable<Decision> decisions) =>
        decisions.Select(decision => decision.Detail).OfType<DecisionDetail.Struck>();

    // A removal does not list the links of its person that had run out before. On another line they can be open.
    private static IEnumerable<Suspect> ExcludedBy(Decision decision, Roster line)
    {
        if (!decision.IsRemoval) return [];
        var people = decision.Detail is DecisionDetail.Struck strike ? [strike.Person] : decision.Rights.Select(change => change.Person);
        var links = people.SelectMany(person => line.FindMember(person)!.KnownLinks).Where(link => link.In < decision.Number);
        return DeparturesOf(decision).Concat(links.Select(link => new Suspect(link.Key)));
    }

    private static Suspect[] SponsorsOf(Decision decision, Roster roster)
    {
        if (decision.Kind == EntryKind.Join) return [new(decision.Links[0])];
        return [new(decision.Author), new(roster.FindReader(decision.Author)?.Person ?? decision.Author, AsOwner: true)];
    }

    private static IEnumerable<Suspect> ArrivalsOf(Decision decision) =>
    [
        .. decision.Admitted.Select(reader => new Suspect(reader.Key)),
        .. decision.Rights.Where(change => change.Before == Right.None).Select(change => new Suspect(change.Person)),
        .. decision.Rights.Where(change => change.After == Right.Own).Select(change => new Suspect(change.Person, AsOwner: true)),
    ];

    private static IEnumerable<Suspect> DeparturesOf(Decision decision) =>
    [
        .. decision.Removed.Select(key => new Suspect(key)),
        .. decision.Rights.Where(change => change.After == Right.None).Select(change => new Suspect(change.Person)),
        .. decision.Rights.Where(change => change.Before == Right.Own).Select(change => new Suspect(change.Person, AsOwner: true)),
    ];

    private static bool IsPresent(Suspect suspect, Roster roster)
    {
        var right = roster.RightOf(suspect.Key);
        return suspect.AsOwner ? right == Right.Own : right > Right.None || roster.FindReader(suspect.Key) is { IsIn: true };
    }

    private void Save()
    {
        var writer = new FieldWriter();
        foreach (var set in new[] { _doubted, _gone }) writer.List(set, suspect => writer.KeyId(suspect.Key).Flag(suspect.AsOwner));
        writer.List(_struck, strike => writer.KeyId(strike.Person).KeyId(strike.Device));

        // A note must fit into one record. The first part has the key of zeros.
        foreach (var (key, _) in _logs.Diary.All(Note.Suspects)) _logs.Diary.Remove(Note.Suspects, key);
        foreach (var (index, part) in writer.ToArray().Chunk(NoteBytesMax).Index())
            _logs.Diary.Put(Note.Suspects, index == 0 ? default : new FieldWriter().Int(index).ToHash(), part);
    }

    private const int NoteBytesMax = 512 << 10;
}
