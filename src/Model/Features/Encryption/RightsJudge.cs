namespace Hhs.Model.Types.Sealed;

/// <summary>
/// Computes who may read, write and manage a private object.
/// It considers all entries up to the version <c>from</c>, so a removal there also cancels concurrent changes.
/// </summary>
/// <remarks>
/// Only owners appoint managers, and managers appoint only readers and writers. So two people can never cancel each other's changes.
/// Checking a right needs at most two further checks: of the manager who granted it, and of the owner who appointed that manager.
/// Source: docs/protocol/private.md#rights.
/// </remarks>
internal sealed class RightsJudge(SealedObject obj, DagVersion from)
{
    private readonly DagLog _log = obj.Scope.Log;
    private readonly Dictionary<(int Entry, Right Right), bool> _counts = [];

    /// <summary>The version that this instance knows. A removal in this version also cancels the changes that are concurrent with that removal.</summary>
    public DagVersion From { get; } = from;

    /// <summary>
    /// True if the version has any entry that takes a right away, revokes a device, closes an invitation link or undoes an entry.
    /// If it is false, no entry in the log is ignored.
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
    /// Returns true if the entry takes effect, because its author had the needed right at the entry's version.
    /// An entry that only adds devices, revokes devices or distributes keys always takes effect.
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
    /// Returns the person that a device belongs to at a version, and the highest right that the device can have. Returns null if it belongs to nobody.
    /// </summary>
    /// <remarks>
    /// A device that was added directly has all rights of its person.
    /// A device that only joined by an invitation link has at most the right that the link gives.
    /// </remarks>
    public (string Person, Right Limit)? DeviceOf(string device, DagVersion at)
    {
        string[] persons = [.. obj.EntriesTagged(at, SealedTags.Device, device).SelectMany(obj.CardsIn).Where(card => card.Device.KeyId.ToString() == device)
            .Select(card => card.Person.KeyId.ToString()).Distinct()];
        if (persons.Length > 0) return persons is [var person] && !IsDeviceRevoked(device, person, at) ? (person, Right.Own)
            : null;   // The device is revoked, or two different people say that it is theirs. In both cases it belongs to nobody.
        var joins = obj.EntriesTagged(at, SealedTags.Guest, device).Where(entry => IsOpen(obj.JoinIn(entry)!.Link, _log.VersionOf(entry)))
            .Select(entry => obj.JoinIn(entry)!).ToLookup(join => join.Card.Person.KeyId.ToString());
        if (joins.Count != 1) return null;
        var only = joins.First();
        return IsDeviceRevoked(device, only.Key, at) ? null : (only.Key, only.Max(join => join.Right));
    }

    // Returns true if the person has revoked the device as of `at`. A revocation in the history of `at` always applies.
    // A concurrent revocation is riskier: anybody could copy it into an entry on an old version, and so cancel the device's earlier writes.
    // It therefore applies only if the person's own key wrote its entry. It does not apply if an owner concurrently took a right from the person.
    private bool IsDeviceRevoked(string device, string person, DagVersion at)
    {
        string struck = SealedTags.RevokedDeviceValue(device, person);
        return obj.EntriesTagged(at, SealedTags.RevokedDevice, struck).Count > 0 || HasConcurrent(at, SealedTags.RevokedDevice, struck, IsByPerson);

        // Returns true if this revocation cancels the concurrent writes of the revoked device.
        // If the revoking device was months out of date, months of honest writes are cancelled.
        // So an owner's personal key can undo the revocation's entry. The undo restores only the writes in the undo's history.
        // Other writes stay cancelled, because they may come from a thief.
        bool IsByPerson(int entry) => obj.AuthorOf(entry) == person
            && !UndoEntriesOf(entry).Any(undo => obj.Owners.ContainsKey(obj.AuthorOf(undo)) && _log.Includes(_log.VersionOf(undo), at))
            && !HasConcurrent(_log.VersionOf(entry), SealedTags.TakenOf(Right.Manage), person, taking => IsByOwner(taking) && !IsUndone(taking));
    }

    /// <summary>Returns true if an invitation link is open at a version, so that its holders may join and read.</summary>
    public bool IsOpen(string link, DagVersion at) => OpeningOf(link, at) is not null;

    /// <summary>
    /// Returns the change that opened an invitation link, or null if the link is not open at the version.
    /// The change holds the link's settings. A concurrently removed manager may have opened the same link with other settings.
    /// That change is never returned.
    /// </summary>
    public Change.OpenLink? OpenLinkAt(string link, DagVersion at) => OpeningOf(link, at) is { } entry ? obj.OpeningIn(entry, link) : null;

    /// <summary>Returns the entry that opened an invitation link, or null if the link is not open at the version.</summary>
    public int? OpeningOf(string link, DagVersion at)
    {
        // An invitation link that two concurrent entries opened is treated as closed, because it is unclear which entry's settings apply.
        if (obj.EntriesTagged(at, SealedTags.Link, link).Where(IsByManager).Take(2).ToArray() is not [var opening]) return null;
        bool isClosed = obj.EntriesTagged(at, SealedTags.Closed, link).Any(IsByManager) || HasConcurrent(at, SealedTags.Closed, link, IsByManager);
        return isClosed ? null : opening;
    }

    // Returns true if a manager wrote the entry and no owner has undone it.
    // The right is checked at the entry's own version, not at its predecessors.
    // So the number of predecessors does not matter: a removal of the manager applies if it is before the entry or concurrent with it.
    private bool IsByManager(int entry) => Manages(obj.AuthorOf(entry), _log.VersionOf(entry)) && !IsUndone(entry);

    private bool IsJoinValid(int entry, Change.Joins join) => IsOpen(join.Link, _log.VersionOf(entry)) && !IsUndone(entry);

    /// <summary>Returns true if an owner has undone the entry's changes.</summary>
    public bool IsUndone(int entry) => UndoEntriesOf(entry).Any(IsByOwner);

    private IReadOnlyList<int> UndoEntriesOf(int entry) => obj.EntriesTagged(From, SealedTags.Undone, _log.HashOf(entry).ToString());

    // Returns true if the key may manage at a version.
    // The answer depends only on what owners have granted and on which devices people have added or revoked, never on another manager's decision.
    private bool Manages(string key, DagVersion at)
    {
        if (obj.Owners.ContainsKey(key)) return true;
        if (PersonByCard(key, at) is not { } person) return false;
        return obj.Owners.ContainsKey(person) || Has(person, Right.Manage, at);
    }

    private string? PersonByCard(string key, DagVersion at) => obj.EntriesTagged(at, SealedTags.Device, key).Count > 0 ? DeviceOf(key, at)?.Person : null;

    // Returns true if the person has the right at a version. Follows the steps in docs/protocol/private.md#rights.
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

    /// <summary>The index tag keys that mark entries which take access away, and which can therefore cause other entries to be ignored.</summary>
    public static readonly string[] RevocationTags = [SealedTags.Closed, SealedTags.RevokedDevice, SealedTags.Undone, SealedTags.TakenOf(Right.Read),
        SealedTags.TakenOf(Right.Write), SealedTags.TakenOf(Right.Manage)];
}
