using System.Collections.Immutable;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>An open link: the line that opened it, its terms, its guests so far, and the people who know its secret.</summary>
internal sealed record OpenLink(Line Opening, LinkTerms Terms, int Guests, ImmutableList<KeyId> People);

/// <summary>The roster after one seal, as the laws see it. It is immutable, and follows from the requests without the product's rules.</summary>
/// <remarks>Only the items of a <c>take</c> that apply come from the product. <see cref="RosterAudit"/> checks them like any other change.</remarks>
internal sealed class Line
{
    private Roster? _roster;

    public Line(GroupEntry create, JudgedSeal founding)
    {
        (Request, JudgedSeal, Chapter, Reign, Seals) = (create, founding, this, this, [this]);
        var body = (Request.Create)create.Body;
        (Sealer, Term) = (body.Sealer, (0, Id));
        Raise(body.Cards[0].Card.Person.KeyId, Right.Own);
        Admit(body.Cards);
    }

    public ContentHash Id => JudgedSeal.Id;

    public int Number => Seals.Count - 1;

    /// <summary>The lines up to this one, by their numbers.</summary>
    public ImmutableList<Line> Seals { get; private set; }

    public Line Before => Seals[^2];

    public Block? Block { get; private set; }

    public LineSeal? Seal => Block?.Seal.Body as LineSeal;

    public GroupEntry Request { get; private set; }

    public JudgedSeal JudgedSeal { get; private set; }

    /// <summary>The product's roster of the same line.</summary>
    public Roster Roster => _roster ??= Replay();

    /// <summary>The line that began the present chapter.</summary>
    public Line Chapter { get; private set; }

    /// <summary>The line of the latest takeover, or of the first entry.</summary>
    public Line Reign { get; private set; }

    public KeyId Sealer { get; private set; }

    public (long Number, ContentHash Id) Term { get; private set; }

    public ImmutableSortedDictionary<KeyId, Right> Rights { get; private set; } = ImmutableSortedDictionary<KeyId, Right>.Empty;

    /// <summary>The requests that last admitted and last raised each person.</summary>
    public ImmutableDictionary<KeyId, (ContentHash Admitted, ContentHash Raised)> Since { get; private set; } = [];

    public ImmutableList<KeyId> Readers { get; private set; } = [];

    /// <summary>The first role of each key that the line has ever had, and its person.</summary>
    public ImmutableDictionary<KeyId, (ReaderKind Kind, KeyId Person)> Roles { get; private set; } = [];

    public ImmutableSortedDictionary<KeyId, OpenLink> Links { get; private set; } = ImmutableSortedDictionary<KeyId, OpenLink>.Empty;

    public ImmutableHashSet<(KeyId Person, KeyId Device)> Struck { get; private set; } = [];

    /// <summary>The readers that this seal has removed, without the links that only ran out.</summary>
    public KeyId[] Removed { get; private set; } = [];

    public IEnumerable<KeyId> Devices => Readers.Where(IsDevice);

    public IEnumerable<KeyId> Everybody => Rights.Keys.Union(Readers);

    public IEnumerable<Line> Chapters => Seals.Where(line => line.Chapter == line);

    public IEnumerable<Line> Bases => Seals.Where(line => line.Request.Body is Request.Base);

    public bool Has(Line other) => other.Number <= Number && Seals[other.Number] == other;

    public bool IsDevice(KeyId key) => Readers.Contains(key) && Roles[key].Kind == ReaderKind.Device;

    public KeyId PersonOf(KeyId key) => IsDevice(key) ? Roles[key].Person : key;

    public Right RightOf(KeyId person) => Rights.GetValueOrDefault(person);

    public Right PowerOf(KeyId key) => RightOf(PersonOf(key));

    /// <summary>Returns the line that ended one of this line's chapters, or null for the present one.</summary>
    public Line? EndOf(Line chapter) => Chapters.FirstOrDefault(later => later.Number > chapter.Number);

    /// <summary>Returns the links that a person has opened or joined by, also those that have run out or were closed.</summary>
    public IEnumerable<KeyId> LinksKnownTo(KeyId person) => Seals.SelectMany(line => line.LinksOf(person)).Distinct();

    /// <summary>Returns the readers that a removal puts out, if it takes from these people.</summary>
    public KeyId[] ReadersHitBy(Removal removal, IEnumerable<KeyId> people) => removal switch
    {
        Removal.Close close => [close.Link],
        Removal.Strike strike => [.. LinksOf(strike.Person.KeyId), .. ReadersOf(strike.Person.KeyId).Where(key => key == strike.Device)],
        _ =>
        [
            .. people.SelectMany(LinksOf).Distinct(),
            .. ((Removal.Take)removal).Items.Where(item => item.Right == Right.None && people.Contains(item.Person)).SelectMany(item => ReadersOf(item.Person)),
        ],
    };

    public Line Extend(Block block, JudgedSeal decision)
    {
        var next = (Line)MemberwiseClone();
        (next.Block, next.Request, next.JudgedSeal, next.Seals, next.Removed, next._roster) = (block, block.Request, decision, Seals.Add(next), [], null);
        next.Apply(block.Request.Body);
        return next;
    }

    private IEnumerable<KeyId> LinksOf(KeyId person) => Links.Where(link => link.Value.People.Contains(person)).Select(link => link.Key);

    private IEnumerable<KeyId> ReadersOf(KeyId person) => Readers.Where(key => Roles[key].Kind != ReaderKind.Link && Roles[key].Person == person);

    private void Apply(EntryBody body)
    {
        switch (body)
        {
            case Request.Give give: Raise(give.Person, give.Right); break;
            case Request.Open open: Open(open); break;
            case Request.Join join: Join(join); break;
            case Groups.Request.End: BeginChapter(); break;
            case Removal removal: Remove(removal); break;
            case Takeover takeover:
                (Reign, Sealer, Term) = (this, takeover.Sealer, takeover.IsRepair ? Term : (takeover.Term, Id));
                BeginChapter();
                break;
        }

        if (body is Request request) Admit(request.Admissions);
    }

    private void Raise(KeyId person, Right right)
    {
        SetRole(person, ReaderKind.Phrase, person);
        Since = Since.SetItem(person, (Rights.ContainsKey(person) ? Since[person].Admitted : Request.Id, Request.Id));
        Rights = Rights.SetItem(person, right);
    }

    private void Admit(Admission[] admissions)
    {
        foreach (var (card, _) in admissions)
        {
            SetRole(card.ReaderId, card.Device is null ? ReaderKind.Phrase : ReaderKind.Device, card.Person.KeyId);
            if (!Readers.Contains(card.ReaderId)) Readers = Readers.Add(card.ReaderId);
        }
    }

    private void SetRole(KeyId key, ReaderKind kind, KeyId person)
    {
        Law.Require(Roles.GetValueOrDefault(key, (kind, person)) == (kind, person), "authority", "a key has changed its role");
        Roles = Roles.SetItem(key, (kind, person));
    }

    private void Open(Request.Open open)
    {
        var key = open.Link.KeyId;
        Law.Require(!Roles.ContainsKey(key), "authority", "a link's key was in use");
        SetRole(key, ReaderKind.Link, key);
        (Readers, Links) = (Readers.Add(key), Links.Add(key, new(this, open.Terms, 0, [PersonOf(Request.Author)])));
    }

    private void Join(Request.Join join)
    {
        Law.Require(Links.TryGetValue(join.Link.KeyId, out var link), "authority", "a closed link has admitted");
        var person = join.Cards[0].Card.Person.KeyId;
        Links = Links.SetItem(join.Link.KeyId, link with { Guests = link.Guests + 1, People = link.People.Add(person) });
        Raise(person, link.Terms.Right);
    }

    private void Remove(Removal removal)
    {
        KeyId[] people = [.. JudgedSeal.Rights.Select(change => change.Person)];
        Removed = ReadersHitBy(removal, people);
        (Readers, Links) = (Readers.RemoveRange(Removed), Links.RemoveRange(Removed));
        if (removal is Removal.Strike strike) Struck = Struck.Add((strike.Person.KeyId, strike.Device));
        foreach (var item in (removal as Removal.Take)?.Items.Where(item => people.Contains(item.Person)) ?? [])
            Rights = item.Right == Right.None ? Rights.Remove(item.Person) : Rights.SetItem(item.Person, item.Right);
        if (removal is not Removal.Strike || Removed.Length > 0) BeginChapter();
    }

    private void BeginChapter()
    {
        KeyId[] spent = [.. Links.Where(link => link.Value.Guests >= link.Value.Terms.Uses || Seal!.Time >= link.Value.Terms.Ends).Select(link => link.Key)];
        (Chapter, Readers, Links) = (this, Readers.RemoveRange(spent), Links.RemoveRange(spent));
    }

    private Roster Replay()
    {
        var roster = new Roster();
        foreach (var line in Seals) roster.Apply(line.JudgedSeal);
        return roster;
    }
}
