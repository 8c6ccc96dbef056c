namespace Hhs.Model;

/// <summary>
/// Computes who may read, write and manage a private object.
/// It considers all entries up to the version <c>from</c>, so a removal there also cancels concurrent changes.
/// </summary>
/// <remarks>
/// Only owners appoint managers, and managers appoint only readers and writers. So two people can never cancel each other's changes.
/// Checking a right needs at most two further checks: of the manager who granted it, and of the owner who appointed that manager.
/// That also bounds the depth of the calls. Each question about an entry is answered once.
/// Source: docs/protocol/private.md#rights.
/// </remarks>
internal sealed class RightsJudge
{
    private readonly PrivateObject _obj;
    private readonly DagLog _log;
    private readonly int[] _latestRevocations;
    private readonly Dictionary<int, DagVersion> _undosByStrike = [];
    private readonly Dictionary<(string Key, string Value), ChangeSearch> _searches = [];
    private readonly Dictionary<AnswerKey, bool> _answers = [];
    // The right of each device at the versions that have its whole history.
    private readonly Dictionary<DeviceHistory, Right> _rights = [];
    // The answers of a judge with fewer revocations. They still hold for the entries of that judge's version.
    private readonly (DagVersion Version, Dictionary<AnswerKey, bool> Answers) _inherited = (DagVersion.Empty, []);

    /// <summary>Creates a judge. Only a revocation changes an answer about an entry, so judges with the same revocations share their answers.</summary>
    /// <param name="obj">The private object.</param>
    /// <param name="from">The latest entries about rights and keys.</param>
    /// <param name="others">Existing judges of the object.</param>
    public RightsJudge(PrivateObject obj, DagVersion from, IEnumerable<RightsJudge> others)
    {
        (_obj, _log, From) = (obj, obj.Scope.Log, from);
        _latestRevocations = [.. RevocationTags.SelectMany(key => _log.Cover(from, TagFilter.OfKeys(obj.Scope.Tag(key, "").Key)))];
        if (others.FirstOrDefault(other => other._latestRevocations.SequenceEqual(_latestRevocations)) is { } same)
            (_answers, _rights, _inherited) = (same._answers, same._rights, same._inherited);
        else if (others.LastOrDefault(KeepsAnswersOf) is { } earlier)
            _inherited = (earlier.From, earlier._answers);
    }

    /// <summary>The version that this instance knows. A removal in this version also cancels the changes that are concurrent with that removal.</summary>
    public DagVersion From { get; }

    /// <summary>
    /// True if the version has any entry that takes a right away, revokes a device, closes an invitation link or undoes an entry.
    /// If it is false, no entry in the log is ignored.
    /// </summary>
    public bool HasRevocations => _latestRevocations.Length > 0;

    /// <summary>The decisions about who may get a key at <see cref="From"/>.</summary>
    public KeyPolicy KeyPolicy => field ??= new(_obj, this);

    /// <summary>Returns the right that a device, or an owner's own key, has at a version.</summary>
    public Right Of(string key, DagVersion at)
    {
        if (_obj.Owners.ContainsKey(key)) return Right.Own;
        if (_obj.Devices.Within(at, key) is not { } history) return SearchRightOf(key, at);
        return _rights.TryGetValue(history, out var known) ? known : _rights[history] = SearchRightOf(key, at);
    }

    /// <summary>Computes the right of a device from the log. <see cref="Of"/> caches the results.</summary>
    public Right SearchRightOf(string key, DagVersion at)
    {
        if (DeviceOf(key, at) is not var (person, limit)) return Right.None;
        var right = OfPerson(person, at);
        return right < limit ? right : limit;
    }

    /// <summary>
    /// Returns true if the entry takes effect, because its author had the needed right at the entry's version.
    /// An entry that only adds devices, revokes devices or distributes keys always takes effect.
    /// </summary>
    public bool Counts(int entry)
    {
        if (entry == 0) return true;
        if (_obj.Claims.JoinIn(entry) is { } join) return IsJoinValid(join);
        return Once(Question.Counts, entry, () => _obj.EntryAt(entry) switch
        {
            { Content: not null, Author: var author } => Of(author, _log.VersionOf(entry)) >= Right.Write,
            { Changes: var changes } => changes.All(change => change is AccessChange.AddDevice or AccessChange.Strikes) || IsByManager(entry),
        });
    }

    /// <summary>Returns the right that a person has at a version.</summary>
    public Right OfPerson(string person, DagVersion at)
    {
        if (_obj.Owners.ContainsKey(person)) return Right.Own;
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
        DeviceClaim[] claims = [.. _obj.Claims.CardsOf(device, at)];
        if (claims.Length == 0) claims = [.. _obj.Claims.JoinsOf(device, at).Where(IsLinkOpenAt)];
        if (OnlyPersonIn(claims) is not { } person || IsDeviceRevoked(device, person, at)) return null;
        return (person, claims.Max(claim => claim.Limit));
    }

    // If two people say that a device is theirs, it belongs to nobody.
    private static string? OnlyPersonIn(IEnumerable<DeviceClaim> claims) =>
        claims.Select(claim => claim.Person).Distinct().Take(2).ToArray() is [var person] ? person : null;

    // Returns true if the person has revoked the device as of `at`. A revocation in the history of `at` always applies.
    // A concurrent revocation is riskier: anybody could copy it into an entry on an old version, and so cancel the device's earlier writes.
    // It therefore applies only if the person's own key wrote its entry. It does not apply if an owner concurrently took a right from the person.
    private bool IsDeviceRevoked(string device, string person, DagVersion at)
    {
        string struck = PrivateTags.RevokedDeviceValue(device, person);
        if (_obj.EntriesTagged(at, PrivateTags.RevokedDevice, struck).Count > 0) return true;
        return Search(PrivateTags.RevokedDevice, struck, IsByPerson)?.FindBeside(at, From, strike => !IsStrikeUndoneFor(strike, at)) is not null;

        bool IsByPerson(int strike) => _obj.AuthorOf(strike) == person && !IsBesideDemotion(strike, person);
    }

    /// <summary>Returns true if an owner's personal key has undone a device's revocation, and so restored the writes of the given version.</summary>
    /// <remarks>
    /// A revocation from a device that was months out of date cancels months of honest writes.
    /// The undo restores only the writes in its own history, because the others may come from a thief.
    /// </remarks>
    public bool IsStrikeUndoneFor(int strike, DagVersion at)
    {
        if (!_undosByStrike.TryGetValue(strike, out var undos))
            _undosByStrike[strike] = undos = _log.VersionOf([.. UndoEntriesOf(strike).Where(undo => _obj.Owners.ContainsKey(_obj.AuthorOf(undo)))]);
        if (at.Tips is [int entry]) return _log.Includes(undos, entry);
        return undos.Tips.ToArray().Any(undo => _log.Includes(_log.VersionOf(undo), at));
    }

    private bool IsBesideDemotion(int strike, string author) =>
        !_obj.Owners.ContainsKey(author) && IsTakenBeside(strike, author, Right.Manage);

    /// <summary>Returns true if an invitation link is open at a version, so that its holders may join and read.</summary>
    public bool IsOpen(string link, DagVersion at) => OpeningOf(link, at) is not null;

    /// <summary>
    /// Returns the change that opened an invitation link, or null if the link is not open at the version.
    /// The change holds the link's settings. A concurrently removed manager may have opened the same link with other settings.
    /// That change is never returned.
    /// </summary>
    public AccessChange.OpenLink? OpenLinkAt(string link, DagVersion at) => OpeningOf(link, at) is { } entry ? _obj.OpeningIn(entry, link) : null;

    /// <summary>Returns the entry that opened an invitation link, or null if the link is not open at the version.</summary>
    public int? OpeningOf(string link, DagVersion at)
    {
        var openings = Search(PrivateTags.Link, link, IsByManager);
        if (openings?.FindIn(at) is not { } opening) return null;
        // An invitation link that two concurrent entries opened is treated as closed, because it is unclear which entry's settings apply.
        if (openings.FindIn(at, other => other != opening) is not null) return null;
        if (Search(PrivateTags.Closed, link, IsByManager) is not { } closings) return opening;
        bool isClosed = closings.FindIn(at) is not null || closings.FindBeside(at, From) is not null;
        return isClosed ? null : opening;
    }

    /// <summary>Returns true if a manager wrote the entry and no owner has undone it.</summary>
    /// <remarks>
    /// The right is checked at the entry's own version, not at its predecessors.
    /// So the number of predecessors does not matter: a removal of the manager applies if it is before the entry or concurrent with it.
    /// </remarks>
    public bool IsByManager(int entry) =>
        Once(Question.IsByManager, entry, () => !IsUndone(entry) && Manages(_obj.AuthorOf(entry), _log.VersionOf(entry)));

    private bool IsJoinValid(DeviceClaim join) => IsLinkOpenAt(join) && !IsUndone(join.Entry);

    private bool IsLinkOpenAt(DeviceClaim join) => Once(Question.IsLinkOpen, join.Entry, () => IsOpen(join.Link!, _log.VersionOf(join.Entry)));

    /// <summary>Returns true if an owner has undone the entry's changes.</summary>
    public bool IsUndone(int entry) => Once(Question.IsUndone, entry, () => UndoEntriesOf(entry).Any(IsByOwner));

    /// <summary>Returns the entries that undo an entry, including void ones.</summary>
    public IReadOnlyList<int> UndoEntriesOf(int entry) => _obj.EntriesTagged(From, PrivateTags.Undone, _log.HashOf(entry).ToString());

    // Returns true if the key may manage at a version.
    // The answer depends only on what owners have granted and on which devices people have added or revoked, never on another manager's decision.
    private bool Manages(string key, DagVersion at)
    {
        if (_obj.Owners.ContainsKey(key)) return true;
        if (OnlyPersonIn(_obj.Claims.CardsOf(key, at)) is not { } person || IsDeviceRevoked(key, person, at)) return false;
        return _obj.Owners.ContainsKey(person) || Has(person, Right.Manage, at);
    }

    // Returns true if the person has the right at a version. Follows the steps in docs/protocol/private.md#rights.
    private bool Has(string person, Right right, DagVersion at)
    {
        if (Search(PrivateTags.RightOf(right), person, entry => DecidesRight(entry, right)) is not { } changes) return false;
        var takings = TakingsOf(person, right);
        if (takings?.FindBeside(at, From) is not null) return false;
        // If the right is taken only after an entry, each grant in the entry's history holds. So the latest need not be found.
        if (at.Tips.Length == 1 && takings?.FindIn(at) is null) return changes.FindIn(at) is not null;
        // The latest changes are concurrent, so one taking among them overrules all grants. A grant without a concurrent taking decides too.
        int? deciding = changes.FindLatest(at, entry => IsTaking(entry) || !IsTakenBeside(entry, person, right));
        return deciding is { } change && !IsTaking(change);

        bool IsTaking(int entry) => _obj.Scope.TagsOf(entry, PrivateTags.TakenOf(right)).Any(tag => tag.Value == person);
    }

    private bool IsTakenBeside(int entry, string person, Right right) =>
        Once(Question.IsTakenBeside, entry, () => TakingsOf(person, right)?.FindBeside(_log.VersionOf(entry), From) is not null, person, right);

    private ChangeSearch? TakingsOf(string person, Right right) => Search(PrivateTags.TakenOf(right), person, entry => DecidesRight(entry, right));

    // Returns true if an entry that gives or takes the right takes effect.
    private bool DecidesRight(int entry, Right right)
    {
        if (right == Right.Manage) return IsByOwner(entry) && !IsUndone(entry);
        return Once(Question.DecidesRight, entry, () => _obj.Claims.JoinIn(entry) is { } join ? IsJoinValid(join) : IsByManager(entry));
    }

    /// <summary>Returns true if an owner's personal key wrote the entry, or an owner's device that was not revoked there.</summary>
    public bool IsByOwner(int entry) => Once(Question.IsByOwner, entry, () => Owns(_obj.AuthorOf(entry), _log.VersionOf(entry)));

    private bool Owns(string key, DagVersion at)
    {
        if (_obj.Owners.ContainsKey(key)) return true;
        if (OnlyPersonIn(_obj.Claims.CardsOf(key, at)) is not { } person) return false;
        // The order matters. Judging the revocation of another person's device would ask this question again, possibly without end.
        return _obj.Owners.ContainsKey(person) && !IsDeviceRevoked(key, person, at);
    }

    // Except for an undo, a revocation changes nothing about a version that it has in its history.
    private bool KeepsAnswersOf(RightsJudge earlier)
    {
        if (!_log.Includes(From, earlier.From) || _obj.EntriesWithKey(earlier.From, From, PrivateTags.Undone).Count > 0) return false;
        var added = RevocationTags.SelectMany(key => _obj.EntriesWithKey(earlier.From, From, key));
        return added.All(entry => _log.DescendsFrom(entry, earlier.From, ofAllTips: true));
    }

    private bool Once(Question question, int entry, Func<bool> decide, string? person = null, Right right = Right.None)
    {
        AnswerKey key = new(question, entry, person, right);
        if (_answers.TryGetValue(key, out bool known)) return known;
        bool isInherited = _inherited.Answers.TryGetValue(key, out known) && _log.Includes(_inherited.Version, entry);
        return _answers[key] = isInherited ? known : decide();
    }

    // Returns null if no entry has the tag. All calls for one tag must pass the same condition.
    private ChangeSearch? Search(string key, string value, Func<int, bool> counts)
    {
        if (!_log.TryFindPostings(TagFilter.Of(_obj.Scope.Tag(key, value)), out var terms)) return null;
        if (_searches.TryGetValue((key, value), out var known) && known.TaggedCount == terms[0].Count) return known;
        var search = new ChangeSearch(_log, terms[0], counts);
        // Most members have one grant. Keeping its search would only take memory.
        if (search.TaggedCount > 1) _searches[(key, value)] = search;
        return search;
    }

    /// <summary>The index tag keys that mark entries which take access away, and which can therefore cause other entries to be ignored.</summary>
    /// <remarks>An entry that takes any right also takes the right to manage.</remarks>
    public static readonly string[] RevocationTags = [PrivateTags.Closed, PrivateTags.RevokedDevice, PrivateTags.Undone, PrivateTags.TakenOf(Right.Manage)];

    private readonly record struct AnswerKey(Question Question, int Entry, string? Person, Right Right);

    private enum Question { Counts, DecidesRight, IsByManager, IsByOwner, IsLinkOpen, IsTakenBeside, IsUndone }
}
