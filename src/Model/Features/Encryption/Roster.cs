namespace Hhs.Model.Types.Sealed;

/// <summary>People, devices and links of a private object at one version: the meaning of a key, and the guests that a manager has to look at.</summary>
/// <remarks>No verdict on an entry depends on it. Source: docs/sharing.md#invitations.</remarks>
/// <param name="obj">The object.</param>
/// <param name="at">The version.</param>
internal sealed class Roster(SealedObject obj, DagVersion at)
{
    private readonly RightsJudge _judge = obj.JudgeFrom(at);

    /// <summary>All links that were ever opened, in the order of their key ids.</summary>
    public IEnumerable<Link> Links => Named(SealedTags.Link).Select(LinkOf).OfType<Link>();

    /// <summary>A link; null if the key is none.</summary>
    public Link? LinkOf(string key)
    {
        if (obj.Within(at, SealedTags.Link, key) is not [var first, ..]) return null;
        int? open = _judge.OpeningOf(key, at);
        int opening = open ?? first;
        return new(obj.OpeningIn(opening, key)!, obj.AuthorOf(opening), open is not null, obj.Within(at, SealedTags.Joined, key));
    }

    /// <summary>The open links that a manager's device closes by itself.</summary>
    public IEnumerable<Link> Spent => Links.Where(link => link.IsOpen && IsSpent(link));

    /// <summary>The people whom a link has let in.</summary>
    public IReadOnlyList<string> GuestsOf(Link link) => [.. link.Joins.Where(_judge.Counts).Select(PersonIn).Distinct()];

    /// <summary>The members who came by a link that let in more people than it was for, until a manager adds or removes each.</summary>
    /// <remarks>The log cannot tell who was first: anybody can claim an earlier place.</remarks>
    public IReadOnlySet<string> Extras => Links.Where(link => link.Joins.Count > link.Terms.Uses).SelectMany(TooMany)
        .Where(person => Reads(person) && !IsAdded(person)).ToHashSet();

    /// <summary>The joins of guests who are out because their link was closed elsewhere meanwhile, until a manager adds or removes each.</summary>
    public IEnumerable<Change.Joins> Late => Links.Where(link => !link.IsOpen && WasOpen(link)).SelectMany(link => link.Joins)
        .Where(entry => !_judge.Counts(entry)).Select(entry => obj.JoinIn(entry)!).Where(join => IsUndecided(join.Card));

    /// <summary>Whether a manager has given a person a right, apart from any link.</summary>
    public bool IsAdded(string person) => Givings(person).Any(entry => obj.JoinIn(entry) is null && _judge.Counts(entry));

    /// <summary>Whether the person on a card has removed its device.</summary>
    public bool IsStruck(Card card) => Has(SealedTags.Struck, SealedTags.StruckBy(card.Device.KeyId.ToString(), card.Person.KeyId.ToString()));

    /// <summary>The joins by which a person, or one device, has come. Those of removed devices are left out.</summary>
    public IEnumerable<Change.Joins> JoinsOf(string key) => obj.Within(at, SealedTags.Person, key).Concat(obj.Within(at, SealedTags.Guest, key))
        .Select(obj.JoinIn).OfType<Change.Joins>().Where(join => !IsStruck(join.Card));

    /// <summary>The person whom a key stands for: a member, a former member or a guest, or the owner of such a device. Null for any other key.</summary>
    public string? PersonOf(string key)
    {
        if (Reads(key)) return key;
        if (_judge.DeviceOf(key, at) is var (person, _)) return person;
        // A taking proves nothing: it can name any key.
        if (Has(SealedTags.Person, key) || Givings(key).Any()) return key;
        if (Has(SealedTags.Device, key)) return null;
        return JoinsOf(key).Select(join => join.Card.Person.KeyId.ToString()).Distinct().ToArray() is [var guest] ? guest : null;
    }

    /// <summary>A sentence that says whose a key is.</summary>
    public string Describe(string key)
    {
        if (PersonOf(key) is { } person) return person == key ? $"{key} is a person" : $"{key} is a device of {person}";
        if (Has(SealedTags.Link, key)) return $"{key} is an invitation";
        if (obj.CardOf(key, at) is not { } card) return $"{key} is no person, device or invitation of this object, as far as this device has heard";
        return IsStruck(card) ? $"{key} is a device that {card.Person.KeyId} has removed" : $"{key} is a device that two people claim, so it reads nothing";
    }

    // A link's key reads, and lets in whoever has seen it: a thief, a removed guest, or somebody who claims to have come first.
    private bool IsSpent(Link link) => link.Joins.Count >= link.Terms.Uses
        || _judge.Of(link.Maker, at) < Right.Manage
        || link.Joins.Any(entry => _judge.Of(obj.AuthorOf(entry), at) < Right.Read);

    private IReadOnlyList<string> TooMany(Link link) => GuestsOf(link) is var guests && guests.Count > link.Terms.Uses ? guests : [];

    // A link of a removed manager, or one that an owner has undone, was never meant to let anybody in.
    private bool WasOpen(Link link) => obj.Within(at, SealedTags.Link, link.Id).Any(_judge.Counts);

    private bool IsUndecided(Card card)
    {
        string person = card.Person.KeyId.ToString();
        return !Reads(person) && !IsStruck(card) && !obj.Within(at, SealedTags.TakenOf(Right.Read), person).Any(_judge.Counts);
    }

    private IEnumerable<int> Givings(string person) =>
        obj.Within(at, SealedTags.RightOf(Right.Read), person).Except(obj.Within(at, SealedTags.TakenOf(Right.Read), person));

    private string PersonIn(int join) => obj.JoinIn(join)!.Card.Person.KeyId.ToString();

    private bool Reads(string person) => _judge.OfPerson(person, at) >= Right.Read;

    private bool Has(string tag, string value) => obj.Within(at, tag, value).Count > 0;

    private IEnumerable<string> Named(string key) => obj.Scope.TagsWithKey(key).Select(tag => tag.Value).Distinct().Order(StringComparer.Ordinal);

    /// <summary>A link that was opened.</summary>
    /// <param name="Terms">Its opening.</param>
    /// <param name="Maker">The device that has opened it.</param>
    /// <param name="IsOpen">False once it is closed, or its opening is void.</param>
    /// <param name="Joins">The entries by which somebody came, void ones included.</param>
    public sealed record Link(Change.Opens Terms, string Maker, bool IsOpen, IReadOnlyList<int> Joins)
    {
        /// <summary>Its key id.</summary>
        public string Id => Terms.Id;
    }
}
