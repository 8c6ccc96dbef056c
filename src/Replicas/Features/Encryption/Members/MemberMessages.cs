using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>Command about the members of a private object: what it writes follows from who may do what by then.</summary>
internal interface IMemberCommand : IObjectCommand
{
    /// <summary>The entries that it writes, each before the next is made: none where all is so already. Null, and the reason, where it cannot be.</summary>
    /// <param name="members">Who writes.</param>
    /// <param name="on">The version that the next entry stands on.</param>
    /// <param name="why">The reason.</param>
    IEnumerable<Literal.Map>? Entries(MemberSide members, Func<DagVersion> on, out Reject why);

    Literal? IObjectCommand.Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
        ObjectTypes.Refuse(MemberMessages.Open, out why);
}

/// <summary>Commands and questions about who may do what in a private object.</summary>
internal static class MemberMessages
{
    /// <summary>Changes that somebody has decided on.</summary>
    /// <param name="All">The changes, as payloads have them.</param>
    public sealed record Decide(Literal.Array All) : IMemberCommand
    {
        public Decide(params ReadOnlySpan<Change> changes) : this(new Literal.Array([.. changes.ToArray().Select(change => (Literal)change.ToLiteral())]))
        {
        }

        /// <summary>Who says so, if it is not this device: a person's own key. It leaves no process.</summary>
        public MemberSecret? By { get; init; }

        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberSide members, Func<DagVersion> on, out Reject why)
        {
            Change[] read = [.. All.Items.ToArray().Select(change => Change.Read(change, isJudged: true)).OfType<Change>()];
            why = read.Length == All.Items.Length ? default : new(RejectCode.InvalidOperation, "a change is none");
            return why == default ? (By is null ? members : new(members.Sealed, By)).Entries(null, read, on) : null;
        }
    }

    /// <summary>Somebody is let in, with a device. Who may more already keeps that.</summary>
    /// <param name="Card">Whose device it is.</param>
    /// <param name="Right">The least that the person may do.</param>
    public sealed record LetIn(Card Card, Right Right) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberSide members, Func<DagVersion> on, out Reject why)
        {
            string person = Card.Person.KeyId.ToString();
            if (Right is < Right.Read or > Right.Manage) return Refuse("a user can be added as a reader, a writer or a manager", out why);
            if (!new Roster(members.Sealed, on()).IsStruck(Card)) return Add(members, on, person, [Card], Right, out why);
            return Refuse($"nobody is added: the card is of the device {Card.Device.KeyId}, which {person} has removed. Ask for a new card", out why);
        }
    }

    /// <summary>A guest or a former member is let in by the cards that the log has.</summary>
    /// <param name="Key">Key id of the person, or of one of the person's devices.</param>
    /// <param name="Right">The least that the person may do. With none it is the right of the guest's link, and else to write.</param>
    public sealed record LetInKnown(string Key, Right Right) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberSide members, Func<DagVersion> on, out Reject why)
        {
            var (obj, at) = (members.Sealed, on());
            var roster = new Roster(obj, at);
            if (roster.PersonOf(Key) is not { } person) return Refuse($"nobody is added: {roster.Describe(Key)}. Ask for a card", out why);
            Change.Joins[] joins = [.. roster.JoinsOf(Key).Where(join => join.Card.Person.KeyId.ToString() == person)];
            var right = Right > Right.None ? Right : joins.Select(join => join.Right).DefaultIfEmpty(Right.Write).Max();
            // A member's further device that came too late may be a stolen one: it has to be named by its own key.
            var judge = obj.JudgeFrom(at);
            bool isMeant = person != Key || !roster.IsAdded(person);
            var cards = joins.Select(join => join.Card).Where(card => isMeant || judge.DeviceOf(card.Device.KeyId.ToString(), at) is not null);
            return Add(members, on, person, [.. cards.DistinctBy(card => card.Device.KeyId)], right, out why);
        }
    }

    /// <summary>Removals of devices that are known from other objects are said here, too. It writes those that are missing.</summary>
    /// <param name="Strikes">The removals, as payloads have them.</param>
    /// <param name="Device">A device whose removal matters although its card is not here; empty for none.</param>
    public sealed record BringAlong(Literal.Array Strikes, string Device) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberSide members, Func<DagVersion> on, out Reject why)
        {
            why = default;
            var (obj, at) = (members.Sealed, on());
            var known = Strikes.Items.ToArray().Select(strike => DeviceRevocation.Read(strike, isJudged: true)).OfType<DeviceRevocation>();
            Change[] missing = [.. known.Where(IsMissing).DistinctBy(strike => strike.Device).Select(strike => new Change.Strikes(strike))];
            return missing.Length == 0 ? [] : members.Entries(null, missing, on);

            bool IsMissing(DeviceRevocation strike) => strike.Device != members.Own.Id
                && (strike.Device == Device || obj.CardOf(strike.Device, at)?.Person.Equals(strike.Person) == true)
                && obj.Within(at, SealedTags.Struck, SealedTags.StruckBy(strike.Device, strike.Person.KeyId.ToString())).Count == 0;
        }

        /// <summary>The command for some removals.</summary>
        public static BringAlong Of(IEnumerable<DeviceRevocation> strikes, string device = "") =>
            new(new([.. strikes.Select(strike => (Literal)strike.Map)]), device);
    }

    /// <summary>The texts that removals have kept out count again, and everybody keeps the present right: see <see cref="LateTexts"/>.</summary>
    /// <param name="Removals">The entries of the removals.</param>
    public sealed record RestoreTexts(IReadOnlyList<ContentHash> Removals) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberSide members, Func<DagVersion> on, out Reject why)
        {
            var (obj, at) = (members.Sealed, on());
            if (obj.JudgeFrom(at).Of(members.Own.Id, at) < Right.Own) return Refuse("only an owner brings back late texts: ask one", out why);
            if (new LateTexts(obj, at).Plan(Removals, out string? not) is not { } plan) return Refuse(not!, out why);
            why = default;
            return plan.SelectMany(changes => members.Entries(null, changes, on));
        }
    }

    /// <summary>Who may do what; answers <see cref="MemberList"/>.</summary>
    public sealed record GetMembers : IObjectQuery
    {
        /// <summary>Key id of the one person to be listed; null for all.</summary>
        public string? Only { get; init; }

        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => target is SealedObject obj ? MemberList.Of(obj, at, Only) : Open;
    }

    /// <summary>Payloads of entries as readers have them; answers a list of <see cref="Literal"/>, null for what they do not see.</summary>
    /// <param name="Entries">The entries.</param>
    public sealed record GetOperations(IReadOnlyList<ContentHash> Entries) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => (IReadOnlyList<Literal?>)
            [.. Entries.Select(hash => target.Scope.Log.TryIndex(hash, out int entry) && target.Scope.PayloadOf(entry) is { Count: > 0 } said ? said : null)];
    }

    /// <summary>Refusal of who asks an open object for its members.</summary>
    public static readonly Reject Open = new(RejectCode.InvalidOperation,
        $"the object is open, so it has no members: anybody with its id can read it. {Advice.CreatePrivate}");

    /// <summary>The answer of a command that writes nothing, with its reason.</summary>
    public static IEnumerable<Literal.Map>? Refuse(string detail, out Reject why)
    {
        why = new(RejectCode.InvalidOperation, detail);
        return null;
    }

    private static IEnumerable<Literal.Map> Add(MemberSide members, Func<DagVersion> on, string person, Card[] cards, Right right, out Reject why)
    {
        why = default;
        var (obj, at) = (members.Sealed, on());
        var judge = obj.JudgeFrom(at);
        var changes = new List<Change>();
        // A guest's right ends if the link turns out to be closed. From now on it rests on this decision.
        bool isGuest = judge.Of(members.Own.Id, at) >= Right.Manage && !obj.Owners.ContainsKey(person) && !new Roster(obj, at).IsAdded(person);
        if (isGuest || judge.OfPerson(person, at) < right || Reader.IsBackByChance(obj, person, at)) changes.Add(new Change.Gives(person, right));
        // A former member's card is here still; a guest has none.
        var missing = cards.Where(card => judge.DeviceOf(card.Device.KeyId.ToString(), at) != (person, Right.Own));
        return members.Entries(null, [.. changes, .. missing.Select(card => new Change.Brings(card))], on);
    }
}

/// <summary>Members of a private object.</summary>
/// <param name="Persons">Who may do what, and by which devices, in the order of their key ids.</param>
internal sealed record MemberList(MemberList.Listed[] Persons)
{
    /// <summary>The key ids of all their devices.</summary>
    public IReadOnlySet<KeyId> Keys() => Persons.SelectMany(person => person.Devices).Select(device => KeyId.Parse(device)).ToHashSet();

    /// <summary>Guests who are out because their link was closed meanwhile, each with the right of that link.</summary>
    public Listed[] Late { get; init; } = [];

    /// <summary>The other people who have cards here and no right.</summary>
    public Listed[] Former { get; init; } = [];

    /// <summary>The member whom a key stands for, as a person or a device; null for none.</summary>
    public Listed? Member(string key) => Find(Persons, key);

    /// <summary>The same among all who are or were here.</summary>
    public Listed? Anybody(string key) => Find(Persons, key) ?? Find([.. Late, .. Former], key);

    public static MemberList Of(SealedObject obj, DagVersion at, string? only = null)
    {
        var (judge, roster) = (obj.JudgeFrom(at), new Roster(obj, at));
        string[] Named(string key) => [.. obj.Scope.TagsWithKey(key).Select(tag => tag.Value).Distinct()];
        var named = only is null ? Named(SealedTags.Device).Concat(Named(SealedTags.Guest)).Distinct() : obj.DevicesNamedBy(only, at);
        var devices = named.ToLookup(id => judge.DeviceOf(id, at)?.Person);
        var persons = only is null ? obj.Owners.Keys.Concat(Named(SealedTags.RightOf(Right.Read))).Distinct() : [only];
        var extras = roster.Extras;
        Listed[] all = [.. persons.Order(StringComparer.Ordinal).Select(ListedOf)];
        Listed[] late = [.. roster.Late.GroupBy(join => join.Card.Person.KeyId.ToString()).OrderBy(of => of.Key, StringComparer.Ordinal).Select(LateOf)];
        var former = all.Where(one => one.Right == Right.None && obj.Within(at, SealedTags.Person, one.Person).Count > 0);
        return new([.. all.Where(one => one.Right > Right.None)])
        {
            Late = late, Former = [.. former.ExceptBy(late.Select(one => one.Person), one => one.Person)],
        };

        Listed ListedOf(string person) => new(person, judge.OfPerson(person, at), [.. devices[person].Order(StringComparer.Ordinal)])
        {
            IsShutOut = Reader.IsBackByChance(obj, person, at), IsExtra = extras.Contains(person),
        };

        static Listed LateOf(IGrouping<string, Change.Joins> joins) => new(joins.Key, joins.Max(join => join.Right),
            [.. joins.Select(join => join.Card.Device.KeyId.ToString()).Distinct().Order(StringComparer.Ordinal)]);
    }

    private static Listed? Find(Listed[] among, string key) =>
        Array.Find(among, one => one.Person == key) ?? Array.Find(among, one => one.Devices.Contains(key));

    /// <summary>A person who may do something.</summary>
    public sealed record Listed(string Person, Right Right, string[] Devices)
    {
        /// <summary>Whether he is given no new keys: see <see cref="Reader.IsBackByChance"/>.</summary>
        public bool IsShutOut { get; init; }

        /// <summary>See <see cref="Roster.Extras"/>.</summary>
        public bool IsExtra { get; init; }
    }
}
