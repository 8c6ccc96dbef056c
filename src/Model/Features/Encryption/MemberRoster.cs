namespace Hhs.Model;

/// <summary>Lists the people, devices and invitation links of a private object at one version, and the guests that need a manager's decision.</summary>
/// <remarks>
/// A guest is a person who joined by a link. Entry validation does not depend on this class. Source: docs/peer-to-peer/sharing.md#invitations.
/// </remarks>
/// <param name="obj">The private object.</param>
/// <param name="at">The version.</param>
internal sealed class MemberRoster(PrivateObject obj, DagVersion at)
{
    private readonly RightsJudge _judge = obj.JudgeFrom(at);

    /// <summary>All invitation links that were ever opened, in the order of their key ids.</summary>
    public IEnumerable<Link> Links => TagValues(PrivateTags.Link).Select(LinkOf).OfType<Link>();

    /// <summary>Returns the invitation link with the given key id, or null if there is no such link.</summary>
    public Link? LinkOf(string key)
    {
        if (obj.EntriesTagged(at, PrivateTags.Link, key) is not [_, ..] openings) return null;
        int? open = _judge.OpeningOf(key, at);
        int opening = open ?? openings.MinBy(obj.Scope.Log.HashOf);   // The order of arrival must not choose among concurrent openings.
        var terms = obj.OpeningIn(opening, key)!;
        var joins = obj.EntriesTagged(at, PrivateTags.Joined, key);
        var requests = obj.WriteRequests.SignedBy(terms, at);
        int promotions = requests.Select(obj.AuthorOf).Distinct().Count(device => _judge.Of(device, at) >= Right.Write);
        return new(terms, obj.AuthorOf(opening), obj.PersonOf(opening), open is not null, joins, requests, joins.Count + promotions);
    }

    /// <summary>
    /// The invitation links that are still open but must no longer be used, for example because they are used up.
    /// A manager's device closes them automatically.
    /// </summary>
    public IEnumerable<Link> SpentLinks => UnclosedLinks.Where(link => !_judge.KeyPolicy.IsUsable(link.Id));

    /// <summary>The invitation links by which a guest can still join. A link that was opened twice is not open, but works on an earlier version.</summary>
    public IEnumerable<Link> UnclosedLinks => TagValues(PrivateTags.Link)
        .Where(id => WasOpen(id) && !obj.EntriesTagged(at, PrivateTags.Closed, id).Any(_judge.Counts)).Select(id => LinkOf(id)!);

    /// <summary>Returns true if a link is neither closed nor ended.</summary>
    public bool AdmitsGuests(Link link) => link.IsOpen && !_judge.KeyPolicy.Decisions.EndingsOf(link.Id).Any();

    /// <summary>Returns the people who have a link's secret, because they have made or used it.</summary>
    public IEnumerable<string> HoldersOf(Link link) => link.Entries.Select(obj.PersonOf).Append(link.Creator).Distinct();

    /// <summary>
    /// Returns the people who joined by the invitation link. Joins that are ignored, for example because the link was closed concurrently, are left out.
    /// </summary>
    public IReadOnlyList<string> GuestsOf(Link link) => [.. link.Joins.Where(_judge.Counts).Select(obj.PersonOf).Distinct()];

    /// <summary>
    /// The members who joined by an invitation link that more people used than it allows.
    /// Each is listed until a manager explicitly adds or removes that member.
    /// </summary>
    /// <remarks>All who used such a link are listed. The log cannot show who joined first, because anybody can base an entry on an earlier version.</remarks>
    public IReadOnlySet<string> ExcessGuests => Links.Where(link => link.Joins.Count > link.Terms.Uses).SelectMany(GuestsIfOverused)
        .Where(person => Reads(person) && !IsAdded(person)).ToHashSet();

    /// <summary>
    /// The attempts to join by an invitation link that are ignored because the link was closed concurrently.
    /// Each is listed until a manager explicitly adds or removes the person.
    /// </summary>
    public IEnumerable<AccessChange.Joins> LateJoins => Links.Where(link => !link.IsOpen && WasOpen(link.Id)).SelectMany(link => link.Joins)
        .Where(entry => !_judge.Counts(entry)).Select(entry => obj.JoinIn(entry)!).Where(join => IsUndecided(join.Card));

    /// <summary>The members who get no new keys, because their access is disputed. Each is listed until a manager adds or removes that member.</summary>
    public IEnumerable<string> ShutOutMembers =>
        TagValues(PrivateTags.RightOf(Right.Read)).Where(person => _judge.KeyPolicy.Disputes.IsShutOut(person) && Reads(person));

    /// <summary>Returns true if a manager has given the person a right directly, not through an invitation link.</summary>
    public bool IsAdded(string person) => GrantsTo(person).Any(entry => obj.Claims.JoinIn(entry) is null && _judge.Counts(entry));

    /// <summary>
    /// Returns true if the device was revoked by the person it belongs to. <paramref name="card"/> is the signed statement that names both.
    /// </summary>
    public bool IsDeviceRevoked(Card card) =>
        HasTag(PrivateTags.RevokedDevice, PrivateTags.RevokedDeviceValue(card.Device.KeyId.ToString(), card.Person.KeyId.ToString()));

    /// <summary>
    /// Returns the changes in which a person or device joined by an invitation link. <paramref name="key"/> is the key id of either.
    /// Joins of revoked devices are left out.
    /// </summary>
    public IEnumerable<AccessChange.Joins> JoinsOf(string key) =>
        obj.EntriesTagged(at, PrivateTags.Person, key).Concat(obj.EntriesTagged(at, PrivateTags.Guest, key))
            .Select(obj.JoinIn).OfType<AccessChange.Joins>().Where(join => !IsDeviceRevoked(join.Card));

    /// <summary>
    /// Returns the key id of the person that <paramref name="key"/> belongs to.
    /// The key can be that of a present or former member, of a person who used an invitation link, or of one of their devices.
    /// Returns null for any other key.
    /// </summary>
    public string? PersonOf(string key)
    {
        if (Reads(key)) return key;
        if (_judge.DeviceOf(key, at) is var (person, _)) return person;
        // The key id belongs to a person if a device names it as its owner, or if it was granted a right.
        // A removal is no such evidence, because a removal can name any key id.
        if (HasTag(PrivateTags.Person, key) || GrantsTo(key).Any()) return key;
        if (HasTag(PrivateTags.Device, key)) return null;
        return JoinsOf(key).Select(join => join.Card.Person.KeyId.ToString()).Distinct().ToArray() is [var guest] ? guest : null;
    }

    /// <summary>Returns a sentence for users that says which person, device or invitation a key id belongs to.</summary>
    public string Describe(string key)
    {
        if (PersonOf(key) is { } person) return person == key ? $"{key} is a person" : $"{key} is a device of {person}";
        if (HasTag(PrivateTags.Link, key)) return $"{key} is an invitation";
        if (obj.CardsOf(key, at).OrderByDescending(IsDeviceRevoked).ThenBy(each => each.Person.KeyId.Hash).FirstOrDefault() is not { } card)
            return $"{key} is no person, device or invitation of this object, as far as this device knows";
        return IsDeviceRevoked(card)
            ? $"{key} is a device that {card.Person.KeyId} has removed"
            : $"{key} is a device that two people claim, so it reads nothing";
    }

    private IReadOnlyList<string> GuestsIfOverused(Link link) => GuestsOf(link) is var guests && guests.Count > link.Terms.Uses ? guests : [];

    // Returns true if the invitation link was ever validly opened.
    // An opening is invalid if its author was removed as a manager concurrently, or if an owner has undone it.
    private bool WasOpen(string link) => obj.EntriesTagged(at, PrivateTags.Link, link).Any(_judge.Counts);

    private bool IsUndecided(Card card)
    {
        string person = card.Person.KeyId.ToString();
        return !Reads(person) && !IsDeviceRevoked(card) && !obj.EntriesTagged(at, PrivateTags.TakenOf(Right.Read), person).Any(_judge.Counts);
    }

    private IEnumerable<int> GrantsTo(string person) => obj.GrantsTo(person, Right.Read, at);

    private bool Reads(string person) => _judge.OfPerson(person, at) >= Right.Read;

    private bool HasTag(string tag, string value) => obj.EntriesTagged(at, tag, value).Count > 0;

    private IEnumerable<string> TagValues(string key) => obj.Scope.TagsWithKey(key).Select(tag => tag.Value).Distinct().Order(StringComparer.Ordinal);

    /// <summary>An invitation link that was opened at some time, and may be closed by now.</summary>
    /// <param name="Terms">The change that opened the link.</param>
    /// <param name="Maker">The key id of the device that opened the link.</param>
    /// <param name="Creator">The key id of that device's person.</param>
    /// <param name="IsOpen">False if the link is closed, or if the entry that opened it is ignored.</param>
    /// <param name="Joins">The entries in which people joined by the link, including entries that are ignored.</param>
    /// <param name="Requests">The entries in which readers have used the link to ask for the right to write.</param>
    /// <param name="Used">The number of joins and granted requests.</param>
    public sealed record Link(
        AccessChange.OpenLink Terms, string Maker, string Creator, bool IsOpen, IReadOnlyList<int> Joins, IReadOnlyList<int> Requests, int Used)
    {
        /// <summary>All entries that use the link.</summary>
        public IEnumerable<int> Entries => Joins.Concat(Requests);

        /// <summary>The link's key id.</summary>
        public string Id => Terms.Id;
    }
}
