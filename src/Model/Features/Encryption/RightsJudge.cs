namespace Hhs.Model.Types.Sealed;

/// <summary>Judge of who may do what in a private object, from one version.</summary>
/// <remarks>
/// Rights go one way: who manages is decided by owners alone, who reads and writes by those who manage. So no two people can void one another, and an
/// answer rests on two others at most. Source: docs/protocol/private.md#rights.
/// </remarks>
internal sealed class RightsJudge(SealedObject obj, DagVersion from)
{
    private readonly DagLog _log = obj.Scope.Log;
    private readonly Dictionary<(int Entry, Right Right), bool> _counts = [];

    /// <summary>The version that is judged from.</summary>
    public DagVersion From { get; } = from;

    /// <summary>Whether anything was taken from anybody: else all counts that was admitted.</summary>
    public bool IsDecided { get; } = Takings.Any(key => obj.Scope.Log.EntriesBetween(DagVersion.Empty, from, TagFilter.OfKeys(obj.Scope.Tag(key, "").Key))
        .Count > 0);

    /// <summary>What a key may do at a version: a device, or an owner's own.</summary>
    public Right Of(string key, DagVersion at)
    {
        if (obj.Owners.ContainsKey(key)) return Right.Own;
        if (DeviceOf(key, at) is not var (person, limit)) return Right.None;
        var right = OfPerson(person, at);
        return right < limit ? right : limit;
    }

    /// <summary>Whether an entry's author could say at its place what it says. Cards, strikes and keys always count.</summary>
    public bool Counts(int entry) => entry == 0 || obj.EntryAt(entry) switch
    {
        { Content: not null } said => Of(said.Author, _log.VersionOf(entry)) >= Right.Write,
        { Changes: [Change.Joins join] } => IsLetIn(entry, join),
        { Changes: var changes } => changes.All(change => change is Change.Brings or Change.Strikes) || IsByManager(entry),
    };

    /// <summary>What a person may do at a version.</summary>
    public Right OfPerson(string person, DagVersion at)
    {
        if (obj.Owners.ContainsKey(person)) return Right.Own;
        for (var right = Right.Manage; right > Right.None; right--) if (Has(person, right, at)) return right;
        return Right.None;
    }

    /// <summary>Whose a device is at a version, and how much it may at most: as much as the person, or what the link gave by which it came. Null if it is
    /// nobody's.</summary>
    public (string Person, Right Limit)? DeviceOf(string device, DagVersion at)
    {
        string[] persons = [.. obj.Within(at, SealedTags.Device, device).SelectMany(obj.CardsIn).Where(card => card.Device.KeyId.ToString() == device)
            .Select(card => card.Person.KeyId.ToString()).Distinct()];
        if (persons.Length > 0) return persons is [var person] && !IsStruck(device, person, at) ? (person, Right.Own)
            : null;   // of two persons' device nobody knows whose it is
        var joins = obj.Within(at, SealedTags.Guest, device).Where(entry => IsOpen(obj.JoinIn(entry)!.Link, _log.VersionOf(entry)))
            .Select(entry => obj.JoinIn(entry)!).ToLookup(join => join.Card.Person.KeyId.ToString());
        if (joins.Count != 1) return null;
        var only = joins.First();
        return IsStruck(device, only.Key, at) ? null : (only.Key, only.Max(join => join.Right));
    }

    // Anybody can bring an old strike to an old place. What was written beside it is void only if the person's own key has brought it, and no owner has sent
    // him away there.
    private bool IsStruck(string device, string person, DagVersion at)
    {
        string struck = SealedTags.StruckBy(device, person);
        return obj.Within(at, SealedTags.Struck, struck).Count > 0 || Beside(at, SealedTags.Struck, struck, IsByPerson);

        // Words typed into a device that was months behind would take these months: an owner's own key can undo that, for what has come by then.
        // Whoever has the lost device may go on writing.
        bool IsByPerson(int entry) => obj.AuthorOf(entry) == person
            && !UndoingOf(entry).Any(undo => obj.Owners.ContainsKey(obj.AuthorOf(undo)) && _log.Includes(_log.VersionOf(undo), at))
            && !Beside(_log.VersionOf(entry), SealedTags.TakenOf(Right.Manage), person, taking => IsByOwner(taking) && !IsUndone(taking));
    }

    /// <summary>Whether a link is open at a version: whoever has it may come in, and reads.</summary>
    public bool IsOpen(string link, DagVersion at) => OpeningOf(link, at) is not null;

    /// <summary>A link as it is open at a version; null if it is not. Who was sent away can have said other terms.</summary>
    public Change.Opens? Open(string link, DagVersion at) => OpeningOf(link, at) is { } entry ? obj.OpeningIn(entry, link) : null;

    /// <summary>The entry by which it is open.</summary>
    public int? OpeningOf(string link, DagVersion at)
    {
        // Opened twice, apart, nobody knows on which terms.
        if (obj.Within(at, SealedTags.Link, link).Where(IsByManager).Take(2).ToArray() is not [var opening]) return null;
        bool isClosed = obj.Within(at, SealedTags.Closed, link).Any(IsByManager) || Beside(at, SealedTags.Closed, link, IsByManager);
        return isClosed ? null : opening;
    }

    // An entry is judged at its own version: what is beside it is beside that, however many predecessors it has.
    private bool IsByManager(int entry) => Manages(obj.AuthorOf(entry), _log.VersionOf(entry)) && !IsUndone(entry);

    private bool IsLetIn(int entry, Change.Joins join) => IsOpen(join.Link, _log.VersionOf(entry)) && !IsUndone(entry);

    /// <summary>Whether an owner has said that what an entry changed was never said.</summary>
    public bool IsUndone(int entry) => UndoingOf(entry).Any(IsByOwner);

    private IReadOnlyList<int> UndoingOf(int entry) => obj.Within(From, SealedTags.Undone, _log.HashOf(entry).ToString());

    // Asked of authors: rests on what owners and persons have signed, and on nothing else.
    private bool Manages(string key, DagVersion at)
    {
        if (obj.Owners.ContainsKey(key)) return true;
        if (DeviceOfCard(key, at) is not { } person) return false;
        return obj.Owners.ContainsKey(person) || Has(person, Right.Manage, at);
    }

    private string? DeviceOfCard(string key, DagVersion at) => obj.Within(at, SealedTags.Device, key).Count > 0 ? DeviceOf(key, at)?.Person : null;

    // docs/protocol/private.md#rights: the steps.
    private bool Has(string person, Right right, DagVersion at)
    {
        var said = Filter(SealedTags.RightOf(right), person);
        var taken = Filter(SealedTags.TakenOf(right), person);
        var latest = _log.Cover(at, said, Counts);
        if (latest.Count == 0 || IsTakenBeside(at)) return false;
        foreach (int entry in latest) if (!IsTaking(entry) && !IsTakenBeside(_log.VersionOf(entry))) return true;
        return false;

        bool IsTakenBeside(DagVersion version) => _log.ConcurrentCover(From, version, taken, Counts).Count > 0;

        bool IsTaking(int entry) => obj.Scope.TagsOf(entry, SealedTags.TakenOf(right)).Any(tag => tag.Value == person);

        bool Counts(int entry)
        {
            if (_counts.TryGetValue((entry, right), out bool known)) return known;
            bool counts;
            if (obj.JoinIn(entry) is { } join) counts = IsLetIn(entry, join);
            else if (right == Right.Manage) counts = IsByOwner(entry) && !IsUndone(entry);
            else counts = IsByManager(entry);
            return _counts[(entry, right)] = counts;
        }
    }

    private bool IsByOwner(int entry)
    {
        string author = obj.AuthorOf(entry);
        if (obj.Owners.ContainsKey(author)) return true;
        return DeviceOfCard(author, _log.VersionOf(entry)) is { } person && obj.Owners.ContainsKey(person);
    }

    private bool Beside(DagVersion at, string key, string value, Func<int, bool>? counts) =>
        _log.ConcurrentCover(From, at, Filter(key, value), counts).Count > 0;

    private TagFilter Filter(string key, string value) => TagFilter.Of(obj.Scope.Tag(key, value));

    /// <summary>Tag keys of the entries by which something can become void.</summary>
    public static readonly string[] Takings = [SealedTags.Closed, SealedTags.Struck, SealedTags.Undone, SealedTags.TakenOf(Right.Read),
        SealedTags.TakenOf(Right.Write), SealedTags.TakenOf(Right.Manage)];
}
