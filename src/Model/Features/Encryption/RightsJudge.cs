namespace Hhs.Model.Types.Sealed;

/// <summary>Evaluates the rights in a private object, as judged from one version.</summary>
/// <remarks>
/// Rights flow in one direction: only owners appoint managers, and managers appoint readers and writers. So two people can never void each other's changes,
/// and an answer depends on at most two further levels. Source: docs/protocol/private.md#rights.
/// </remarks>
internal sealed class RightsJudge(SealedObject obj, DagVersion from)
{
    private readonly DagLog _log = obj.Scope.Log;
    private readonly Dictionary<(int Entry, Right Right), bool> _counts = [];

    /// <summary>The version from which rights are judged.</summary>
    public DagVersion From { get; } = from;

    /// <summary>
    /// True if the version has any entry that takes a right, revokes a device, closes a link or undoes an entry. Otherwise every admitted entry counts.
    /// </summary>
    public bool HasRevocations { get; } = RevocationTags.Any(key =>
        obj.Scope.Log.EntriesBetween(DagVersion.Empty, from, TagFilter.OfKeys(obj.Scope.Tag(key, "").Key))
        .Count > 0);

    /// <summary>Returns the right that a device, or an owner's own key, has at a version.</summary>
    public Right Of(string key, DagVersion at)
    {
        if (obj.Owners.ContainsKey(key)) return Right.Own;
        if (DeviceOf(key, at) is not var (person, limit)) return Right.None;
        var right = OfPerson(person, at);
        return right < limit ? right : limit;
    }

    /// <summary>
    /// Returns true if the entry is not void: its author had the needed right at the entry's version. Cards, device revocations and keys always count.
    /// </summary>
    public bool Counts(int entry) => entry == 0 || obj.EntryAt(entry) switch
    {
        { Content: not null } change => Of(change.Author, _log.VersionOf(entry)) >= Right.Write,
        { Changes: [Change.Joins join] } => IsJoinValid(entry, join),
        { Changes: var changes } => changes.All(change => change is Change.AddDevice or Change.Strikes) || IsByManager(entry),
    };

    /// <summary>Returns the right that a person has at a version.</summary>
    public Right OfPerson(string person, DagVersion at)
    {
        if (obj.Owners.ContainsKey(person)) return Right.Own;
        for (var right = Right.Manage; right > Right.None; right--) if (Has(person, right, at)) return right;
        return Right.None;
    }

    /// <summary>
    /// Returns the person that a device belongs to at a version, and the upper limit of the device's right. Returns null if it belongs to nobody.
    /// </summary>
    /// <remarks>A device with a card has all rights of its person. A device that only joined by a link has at most the link's right.</remarks>
    public (string Person, Right Limit)? DeviceOf(string device, DagVersion at)
    {
        string[] persons = [.. obj.EntriesTagged(at, SealedTags.Device, device).SelectMany(obj.CardsIn).Where(card => card.Device.KeyId.ToString() == device)
            .Select(card => card.Person.KeyId.ToString()).Distinct()];
        if (persons.Length > 0) return persons is [var person] && !IsDeviceRevoked(device, person, at) ? (person, Right.Own)
            : null;   // A device that two people claim belongs to nobody.
        var joins = obj.EntriesTagged(at, SealedTags.Guest, device).Where(entry => IsOpen(obj.JoinIn(entry)!.Link, _log.VersionOf(entry)))
            .Select(entry => obj.JoinIn(entry)!).ToLookup(join => join.Card.Person.KeyId.ToString());
        if (joins.Count != 1) return null;
        var only = joins.First();
        return IsDeviceRevoked(device, only.Key, at) ? null : (only.Key, only.Max(join => join.Right));
    }

    // Anybody can replay an old revocation at an old version.
    // So a revocation voids concurrent entries only if the person's own key wrote its entry, and no owner took a right from that person concurrently.
    private bool IsDeviceRevoked(string device, string person, DagVersion at)
    {
        string struck = SealedTags.RevokedDeviceValue(device, person);
        return obj.EntriesTagged(at, SealedTags.RevokedDevice, struck).Count > 0 || HasConcurrent(at, SealedTags.RevokedDevice, struck, IsByPerson);

        // A recovery phrase typed into a device that is months behind would void those months.
        // So an owner's own key can undo that effect, but only for the entries in the undo's history, because the finder of the lost device
        // may keep writing.
        bool IsByPerson(int entry) => obj.AuthorOf(entry) == person
            && !UndoEntriesOf(entry).Any(undo => obj.Owners.ContainsKey(obj.AuthorOf(undo)) && _log.Includes(_log.VersionOf(undo), at))
            && !HasConcurrent(_log.VersionOf(entry), SealedTags.TakenOf(Right.Manage), person, taking => IsByOwner(taking) && !IsUndone(taking));
    }

    /// <summary>Returns true if an invitation link is open at a version, so that its holders may join and read.</summary>
    public bool IsOpen(string link, DagVersion at) => OpeningOf(link, at) is not null;

    /// <summary>
    /// Returns the terms of a link at a version, or null if it is not open. Void openings are skipped, because a removed manager may have set other terms.
    /// </summary>
    public Change.OpenLink? OpenLinkAt(string link, DagVersion at) => OpeningOf(link, at) is { } entry ? obj.OpeningIn(entry, link) : null;

    /// <summary>Returns the entry that opened a link, or null if the link is not open at the version.</summary>
    public int? OpeningOf(string link, DagVersion at)
    {
        // A link that was opened twice concurrently counts as closed, because its terms are ambiguous.
        if (obj.EntriesTagged(at, SealedTags.Link, link).Where(IsByManager).Take(2).ToArray() is not [var opening]) return null;
        bool isClosed = obj.EntriesTagged(at, SealedTags.Closed, link).Any(IsByManager) || HasConcurrent(at, SealedTags.Closed, link, IsByManager);
        return isClosed ? null : opening;
    }

    // Judge the entry at its own version, not at its predecessors, so that "concurrent" means the same for any number of predecessors.
    private bool IsByManager(int entry) => Manages(obj.AuthorOf(entry), _log.VersionOf(entry)) && !IsUndone(entry);

    private bool IsJoinValid(int entry, Change.Joins join) => IsOpen(join.Link, _log.VersionOf(entry)) && !IsUndone(entry);

    /// <summary>Returns true if an owner has undone the entry's changes.</summary>
    public bool IsUndone(int entry) => UndoEntriesOf(entry).Any(IsByOwner);

    private IReadOnlyList<int> UndoEntriesOf(int entry) => obj.EntriesTagged(From, SealedTags.Undone, _log.HashOf(entry).ToString());

    // Checks an author's right to manage. The answer depends only on statements that owners and persons have signed.
    private bool Manages(string key, DagVersion at)
    {
        if (obj.Owners.ContainsKey(key)) return true;
        if (PersonByCard(key, at) is not { } person) return false;
        return obj.Owners.ContainsKey(person) || Has(person, Right.Manage, at);
    }

    private string? PersonByCard(string key, DagVersion at) => obj.EntriesTagged(at, SealedTags.Device, key).Count > 0 ? DeviceOf(key, at)?.Person : null;

    // Follows the steps in docs/protocol/private.md#rights.
    private bool Has(string person, Right right, DagVersion at)
    {
        var changes = Filter(SealedTags.RightOf(right), person);
        var taken = Filter(SealedTags.TakenOf(right), person);
        var latest = _log.Cover(at, changes, Counts);
        if (latest.Count == 0 || IsTakenConcurrently(at)) return false;
        foreach (int entry in latest) if (!IsTaking(entry) && !IsTakenConcurrently(_log.VersionOf(entry))) return true;
        return false;

        bool IsTakenConcurrently(DagVersion version) => _log.ConcurrentCover(From, version, taken, Counts).Count > 0;

        bool IsTaking(int entry) => obj.Scope.TagsOf(entry, SealedTags.TakenOf(right)).Any(tag => tag.Value == person);

        bool Counts(int entry)
        {
            if (_counts.TryGetValue((entry, right), out bool known)) return known;
            bool counts;
            if (obj.JoinIn(entry) is { } join) counts = IsJoinValid(entry, join);
            else if (right == Right.Manage) counts = IsByOwner(entry) && !IsUndone(entry);
            else counts = IsByManager(entry);
            return _counts[(entry, right)] = counts;
        }
    }

    private bool IsByOwner(int entry)
    {
        string author = obj.AuthorOf(entry);
        if (obj.Owners.ContainsKey(author)) return true;
        return PersonByCard(author, _log.VersionOf(entry)) is { } person && obj.Owners.ContainsKey(person);
    }

    private bool HasConcurrent(DagVersion at, string key, string value, Func<int, bool>? counts) =>
        _log.ConcurrentCover(From, at, Filter(key, value), counts).Count > 0;

    private TagFilter Filter(string key, string value) => TagFilter.Of(obj.Scope.Tag(key, value));

    /// <summary>The tag keys of the entries that can make other entries void.</summary>
    public static readonly string[] RevocationTags = [SealedTags.Closed, SealedTags.RevokedDevice, SealedTags.Undone, SealedTags.TakenOf(Right.Read),
        SealedTags.TakenOf(Right.Write), SealedTags.TakenOf(Right.Manage)];
}
