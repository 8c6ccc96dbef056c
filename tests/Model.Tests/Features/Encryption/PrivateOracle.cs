using System.Security.Cryptography;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>docs/protocol/private.md read literally: who may do what in a private object. Each question walks the whole log again, and uses none of the product's judges.</summary>
/// <remarks>Signatures and forms are taken for good: there are vectors and tables for those.</remarks>
internal sealed class PrivateOracle
{
    private readonly List<Entry> _entries = [];
    private readonly Dictionary<ContentHash, int> _numbers = [];
    private readonly HashSet<string> _owners;

    public PrivateOracle(ContentHash id, Literal.Map create)
    {
        _owners = [.. ((Literal.Array)create["owners"]!).Items.ToArray().Select(owner => IdOf((Literal.Map)owner, "person"))];
        Add(id, create, []);
    }

    public int Count => _entries.Count;

    public IReadOnlySet<string> Owners => _owners;

    /// <summary>Adds an entry whose predecessors are there.</summary>
    public void Add(ContentHash name, Literal.Map payload, IEnumerable<ContentHash> prev)
    {
        if (!_numbers.TryAdd(name, _entries.Count)) return;
        var entry = Read(payload, prev);
        entry.History.Add(_entries.Count);
        _entries.Add(entry);
    }

    /// <summary>Who wrote an entry.</summary>
    public string AuthorOf(int entry) => _entries[entry].Author;

    /// <summary>Whether an entry has another one in its history.</summary>
    public bool IsBefore(int one, int other) => one != other && _entries[other].History.Contains(one);

    /// <summary>What is seen from all that is here.</summary>
    public View FromAll() => new(this, [.. Enumerable.Range(0, Count)]);

    /// <summary>What is seen from some entries, with all that they rest on.</summary>
    public View From(HashSet<int> known) => new(this, known);

    /// <summary>What an entry rests on, with it.</summary>
    public IReadOnlySet<int> HistoryOf(int entry) => _entries[entry].History;

    /// <summary>What the product's judge sees in another way: who may do what now, or what authors could do at their entries. Null if nothing.</summary>
    public string? Difference(PrivateObject obj)
    {
        var (log, now) = (obj.Scope.Log, FromAll());
        var at = log.MinimalVersionOf(_numbers.Keys.Select(name => log.TryIndex(name, out int there) ? there : throw new InvalidOperationException("an entry is not there")));
        var judge = obj.JudgeFrom(at);
        var changes = _entries.SelectMany(entry => entry.Changes).ToArray();
        foreach (string person in changes.Select(change => change.Person).Where(person => person != "").Distinct())
            if (judge.OfPerson(person, at) is var right && right != now.OfPerson(person)) return $"a person has {right}, and {now.OfPerson(person)} by the oracle";
        foreach (string device in changes.Where(change => change.HasCard).Select(change => change.Device).Distinct())
            if (judge.Of(device, at) is var right && right != now.Of(device)) return $"a device has {right}, and {now.Of(device)} by the oracle";
        foreach (var (name, entry) in _numbers)
            if (log.TryIndex(name, out int there) && judge.Of(AuthorOf(entry), log.VersionOf(there)) is var right && right != now.OfAuthor(entry))
                return $"entry {entry}: its author had {right}, and {now.OfAuthor(entry)} by the oracle";
        return null;
    }

    /// <summary>Whether an entry can be written on top of some others: its history decides that alone.</summary>
    public bool Admits(Literal.Map payload, IEnumerable<ContentHash> prev)
    {
        var entry = Read(payload, prev);
        var history = new View(this, entry.History);
        Said[] known = [.. entry.History.SelectMany(each => _entries[each].Changes)];
        string author = entry.Author;
        var right = history.Of(author);
        if (!_owners.Contains(author) && !known.Concat(entry.Changes).Any(each => each.HasCard && (each.Device == author || each.Person == author))) return false;
        if (entry.Changes.Exists(each => each.Kind == "join")) return entry is { Changes: [var join], SaysMore: false, HasContent: false } && AdmitsJoin(join, author, known, history);
        if (entry.HasContent && (entry.Changes.Count > 0 || right < Right.Write)) return false;
        string? person = _owners.Contains(author) ? author : history.PersonOf(author);
        if (right == Right.None)
        {
            // A person's own key.
            if (history.OfPerson(author) < Right.Read || entry.HasKeys || entry.SaysMore || entry.Changes.Count == 0 || entry.Changes.Exists(each => each.Kind is not ("card" or "strike"))) return false;
            person = author;
        }
        if (entry.Changes.Count > 1 && entry.Changes.Exists(each => each.Kind == "strike" && each.Device == author)) return false;
        for (int i = 0; i < entry.Changes.Count; i++)
        {
            var (change, before) = (entry.Changes[i], entry.Changes[..i]);
            if (before.Exists(each => each.Subject == change.Subject) || !Admits(change, before)) return false;
        }
        return true;

        bool Admits(Said change, List<Said> before) => change.Kind switch
        {
            "card" => (right >= Right.Manage || (change.Person == person && !history.IsGuest(author))) && AdmitsCard(change, before, right, known),
            "strike" => !known.Any(each => each.Kind == "strike" && each.Device == change.Device && each.Person == change.Person),
            "gives" => !_owners.Contains(change.Person) && right >= (change.Right == Right.Manage ? Right.Own : Right.Manage),
            "takes" => !_owners.Contains(change.Person) && right >= (change.Right == Right.Manage || history.OfPerson(change.Person) == Right.Manage ? Right.Own : Right.Manage),
            "link" => right >= Right.Manage && !IsKnown(change.Link, known),
            "close" => right >= Right.Manage && known.Any(each => each.Kind == "link" && each.Link == change.Link),
            _ => right == Right.Own && change.Entry != default && _numbers.TryGetValue(change.Entry, out int undone) && undone > 0 && entry.History.Contains(undone),
        };
    }

    private bool AdmitsCard(Said card, List<Said> before, Right right, Said[] known)
    {
        bool isGuest = !known.Any(each => each.Kind == "card" && each.Device == card.Device) && known.Any(each => each.Kind == "join" && each.Device == card.Device && each.Person == card.Person);
        if (IsKnown(card.Device, known) && !isGuest) return false;
        if (known.Any(each => each.Kind == "strike" && each.Device == card.Device && each.Person == card.Person)) return false;
        return known.Concat(before).Where(each => each.Kind == "card" && each.Person == card.Person).Select(each => each.Device).Distinct().Count() < (right >= Right.Manage ? 256 : 16);
    }

    private bool AdmitsJoin(Said join, string author, Said[] known, View history) =>
        join.Device == author && !_owners.Contains(join.Person) && history.OfPerson(join.Person) == Right.None && history.Of(author) == Right.None
        && !known.Any(each => (each.Kind == "takes" && each.Person == join.Person && each.Right == Right.Read) || (each.Kind == "card" && each.Device == author)
            || (each.Kind == "strike" && each.Device == author && each.Person == join.Person))
        && history.Open(join.Link) is { } each && each.Right == join.Right
        && known.Count(other => other.Kind == "join" && other.Link == join.Link) < each.Uses;

    private bool IsKnown(string key, Said[] known) =>
        _owners.Contains(key) || known.Any(each => (each.HasCard && (each.Device == key || each.Person == key)) || (each.Kind == "link" && each.Link == key));

    private Entry Read(Literal.Map payload, IEnumerable<ContentHash> prev) => new(payload.Text("author")!,
        [.. prev.SelectMany(each => _entries[_numbers[each]].History)],
        [.. (payload["change"] as Literal.Array)?.Items.ToArray().Select(change => Read((Literal.Map)change)) ?? []],
        payload.Has("keys"), payload.Has("need"), payload.Has("content"));

    private static Said Read(Literal.Map change)
    {
        if (change["card"] is Literal.Map card)
        {
            var said = new Said("card") { Person = IdOf(card, "person"), Device = IdOf(card, "device") };
            return change.Text("join") is { } by ? said with { Kind = "join", Link = by, Right = RightIn(change, "right") } : said;
        }
        if (change["strike"] is Literal.Map strike) return new("strike") { Person = IdOf(strike, "person"), Device = strike.Text("device")! };
        if (change.Text("close") is { } closed) return new("close") { Link = closed };
        if (change.Text("undo") is { } undone) return new("undo") { Entry = ContentHash.Parse(undone) };
        if (change.Has("link")) return new("link") { Link = IdOf(change, "link"), Right = RightIn(change, "right"), Uses = (int)((Literal.Number)change["uses"]!).Value };
        string kind = change.Has("gives") ? "gives" : "takes";
        return new(kind) { Person = change.Text("person")!, Right = RightIn(change, kind) };
    }

    private static string IdOf(Literal.Map map, string field) => Convert.ToBase64String(SHA256.HashData(Convert.FromBase64String(map.Text(field)!)));

    private static Right RightIn(Literal.Map map, string field) => map.Text(field) switch { "read" => Right.Read, "write" => Right.Write, _ => Right.Manage };

    /// <summary>What a version knows.</summary>
    /// <param name="log">The log.</param>
    /// <param name="from">The entries of the version.</param>
    internal sealed class View(PrivateOracle log, HashSet<int> from)
    {
        private const int All = -1;   // at the version itself, where nothing is beside
        private readonly Dictionary<(string, Right, int), bool> _held = [];
        private readonly Dictionary<(string, int), (string? Person, Right Most)> _devices = [];

        /// <summary>What a key may do: a device, or an owner's own.</summary>
        public Right Of(string key) => Of(key, All);

        /// <summary>What an author could do at his entry, as known here.</summary>
        public Right OfAuthor(int entry) => Of(log.AuthorOf(entry), entry);

        public Right OfPerson(string person) => OfPerson(person, All);

        /// <summary>The invitations by which a person has validly joined in the history of an entry.</summary>
        public IEnumerable<string> LinksOf(string person, int entry) => Said()
            .Where(each => each.Change.Kind == "join" && each.Change.Person == person && IsAt(each.Entry, entry) && Counts(each.Entry, each.Change, Right.Read))
            .Select(each => each.Change.Link);

        /// <summary>Whose a device is; null if nobody's.</summary>
        public string? PersonOf(string device) => DeviceOf(device, All).Person;

        /// <summary>Whether a device came by a link, and has no card.</summary>
        public bool IsGuest(string device) => DeviceOf(device, All) is (not null, < Right.Own);

        /// <summary>The opening on whose terms a link is open; null if it is not.</summary>
        public Said? Open(string link) => !IsOpen(link, All) ? null
            : Said().Single(each => each.Change.Kind == "link" && each.Change.Link == link && IsAt(each.Entry, All) && IsManaged(each.Entry)).Change;

        /// <summary>Returns true if a link may get keys: it is open and has a use left, its opener still manages, and its guests still read.</summary>
        public bool IsUsable(string link)
        {
            if (Open(link) is not { } terms) return false;
            var entries = Said().Where(each => each.Change.Link == link).ToLookup(each => each.Change.Kind, each => each.Entry);
            if (entries["join"].Count() >= terms.Uses || entries["join"].Any(join => Of(log.AuthorOf(join)) < Right.Read)) return false;
            return Of(log.AuthorOf(entries["link"].Single(IsManaged))) >= Right.Manage;
        }

        /// <summary>The devices that may read.</summary>
        public IEnumerable<string> Readers => Said().Where(each => each.Change.HasCard).Select(each => each.Change.Device).Distinct().Where(device => Of(device) >= Right.Read);

        private Right Of(string key, int at)
        {
            if (log._owners.Contains(key)) return Right.Own;
            var (person, most) = DeviceOf(key, at);
            return person is null ? Right.None : (Right)Math.Min((int)OfPerson(person, at), (int)most);
        }

        // The same as a question about one right: who owns rests on nobody who manages, and who manages on nobody who writes. So it never goes round in a circle.
        private bool Has(string key, Right right, int at) => log._owners.Contains(key) || (DeviceOf(key, at) is (not null and var person, var most) && most >= right
            && (log._owners.Contains(person) || (right < Right.Own && Holds(person, right, at))));

        private bool IsBy(Right right, int entry) => Has(log.AuthorOf(entry), right, entry);

        private Right OfPerson(string person, int at) => log._owners.Contains(person) ? Right.Own
            : new[] { Right.Manage, Right.Write, Right.Read }.FirstOrDefault(right => Holds(person, right, at));

        // A right is held if one behind it is, or by the latest that was said of it.
        private bool Holds(string person, Right right, int at)
        {
            if (_held.TryGetValue((person, right, at), out bool known)) return known;
            return _held[(person, right, at)] = (right < Right.Manage && Holds(person, right + 1, at)) || IsGiven();

            bool IsGiven()
            {
                var said = Said().Where(each => each.Change.Person == person && each.Change.Decides(right) && Counts(each.Entry, each.Change, right)).ToList();
                var there = said.Where(each => IsAt(each.Entry, at)).ToList();
                var latest = there.Where(each => !there.Exists(other => log.IsBefore(each.Entry, other.Entry)));
                return !IsTakenBeside(at) && latest.Any(each => each.Change.Kind != "takes" && !IsTakenBeside(each.Entry));

                bool IsTakenBeside(int version) => said.Exists(each => each.Change.Kind == "takes" && IsBeside(each.Entry, version));
            }
        }

        // Void is what its author could not say there.
        private bool Counts(int entry, Said change, Right right) => !IsUndone(entry) && (change.Kind == "join" ? IsOpen(change.Link, entry)
            : IsBy(right == Right.Manage ? Right.Own : Right.Manage, entry));

        private bool IsUndone(int entry) => Said().Any(each => each.Change.Kind == "undo" && log._numbers[each.Change.Entry] == entry && IsBy(Right.Own, each.Entry));

        private bool IsOpen(string link, int at) =>
            Said().Count(each => each.Change.Kind == "link" && each.Change.Link == link && IsAt(each.Entry, at) && IsManaged(each.Entry)) == 1
            && !Said().Any(each => each.Change.Kind == "close" && each.Change.Link == link && (IsAt(each.Entry, at) || IsBeside(each.Entry, at)) && IsManaged(each.Entry));

        private bool IsManaged(int entry) => !IsUndone(entry) && IsBy(Right.Manage, entry);

        private (string? Person, Right Most) DeviceOf(string device, int at)
        {
            if (_devices.TryGetValue((device, at), out var known)) return known;
            return _devices[(device, at)] = Find();

            (string?, Right) Find()
            {
                var cards = Said().Where(each => each.Change.HasCard && each.Change.Device == device && IsAt(each.Entry, at)).ToList();
                bool hasCard = cards.Exists(each => each.Change.Kind == "card");
                cards = [.. cards.Where(each => hasCard ? each.Change.Kind == "card" : IsOpen(each.Change.Link, each.Entry))];
                if (cards.Select(each => each.Change.Person).Distinct().ToArray() is not [var person] || IsStruck(device, person, at)) return (null, Right.None);
                return (person, hasCard ? Right.Own : cards.Max(each => each.Change.Right));
            }
        }

        private bool IsStruck(string device, string person, int at) =>
            Said().Where(each => each.Change.Kind == "strike" && each.Change.Device == device && each.Change.Person == person)
                .Any(each => IsAt(each.Entry, at) || (IsBeside(each.Entry, at) && IsFromHimself(each.Entry, at)));

        // Others can bring an old strike to an old place.
        private bool IsFromHimself(int strike, int at)
        {
            string person = log.AuthorOf(strike);
            return log._entries[strike].Changes.Exists(each => each.Kind == "strike" && each.Person == person)
                && !Said().Any(each => each.Change.Kind == "takes" && each.Change.Person == person && IsBeside(each.Entry, strike) && IsBy(Right.Own, each.Entry) && !IsUndone(each.Entry))
                && !Said().Any(each => each.Change.Kind == "undo" && log._numbers[each.Change.Entry] == strike && log._owners.Contains(log.AuthorOf(each.Entry)) && log._entries[each.Entry].History.Contains(at));
        }

        private bool IsAt(int entry, int at) => at == All || log._entries[at].History.Contains(entry);

        private bool IsBeside(int entry, int at) => !IsAt(entry, at) && !log.IsBefore(at, entry);

        private IEnumerable<(int Entry, Said Change)> Said() => _said ??= [.. from.Order().SelectMany(entry => log._entries[entry].Changes.Select(change => (entry, change)))];

        private (int, Said)[]? _said;
    }

    private sealed record Entry(string Author, HashSet<int> History, List<Said> Changes, bool HasKeys, bool SaysMore, bool HasContent);

    /// <summary>A change, with as much of it as its kind has.</summary>
    internal sealed record Said(string Kind)
    {
        public string Person { get; init; } = "";

        public string Device { get; init; } = "";

        public string Link { get; init; } = "";

        public ContentHash Entry { get; init; }

        public Right Right { get; init; }

        public int Uses { get; init; }

        public bool HasCard => Kind is "card" or "join";

        public string Subject => Kind switch { "gives" or "takes" => $"person {Person}", "card" or "strike" => $"device {Device}", "undo" => $"entry {Entry}", _ => $"link {Link}" };

        // Who is given a right has those before it, and from whom one is taken lacks those behind it.
        public bool Decides(Right right) => Kind == "takes" ? right >= Right : Kind is "gives" or "join" && right <= Right;
    }
}
