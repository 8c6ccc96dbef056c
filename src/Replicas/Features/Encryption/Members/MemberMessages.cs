using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Command that changes the members of a private object. The entries that it writes depend on the members' rights at that time.</summary>
internal interface IMemberCommand : IObjectCommand
{
    /// <summary>Returns the payloads to write. Each must be written before the next is enumerated.</summary>
    /// <param name="members">The writing member's view of the object.</param>
    /// <param name="on">Returns the version that the next entry is based on.</param>
    /// <param name="why">The reason if the command is refused.</param>
    /// <returns>The payloads, an empty sequence if nothing needs to change, or null if the command is refused.</returns>
    IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why);

    Literal? IObjectCommand.Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
        CommandHelpers.Refuse(MemberMessages.NotPrivate, out why);
}

/// <summary>Commands and queries for the members of a private object and their rights.</summary>
internal static class MemberMessages
{
    /// <summary>Command that writes the given membership changes.</summary>
    /// <param name="All">The changes, in their payload form.</param>
    public sealed record Decide(Literal.Array All) : IMemberCommand
    {
        public Decide(params ReadOnlySpan<AccessChange> changes) : this(new Literal.Array([.. changes.ToArray().Select(change => (Literal)change.ToLiteral())]))
        {
        }

        /// <summary>The key that signs the changes, such as a user's own key, or null for this device's key. It is never sent to another process.</summary>
        public MemberSecret? By { get; init; }

        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            AccessChange[] read = [.. All.Items.ToArray().Select(change => AccessChange.Read(change, isVerified: true)).OfType<AccessChange>()];
            why = read.Length == All.Items.Length ? default : new(RejectCode.InvalidOperation, "a membership change is malformed");
            if (why != default) return null;
            if (By is null) return members.Entries(null, read, on);
            // The key travels with the card. Otherwise the upkeep of other members would send it too.
            if (read is [AccessChange.AddDevice(var card)] && card.Device.KeyId == PaperDevice.Of(By).Signing.KeyId)
                return members.Entries(null, [], on).Prepend(PaperDevice.Entry(members.Outer, By, card, on()));
            return new MemberView(members.Outer, By).Entries(null, read, on);
        }
    }

    /// <summary>Command that adds a member with one device. A member who already has a higher right keeps it.</summary>
    /// <param name="Card">The certificate that ties the device to the member.</param>
    /// <param name="Right">The minimum right that the member gets.</param>
    public sealed record LetIn(Card Card, Right Right) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            string person = Card.Person.KeyId.ToString();
            if (Right is < Right.Read or > Right.Manage) return Refuse("a user can be added as a reader, a writer or a manager", out why);
            if (!new MemberRoster(members.Outer, on()).IsDeviceRevoked(Card)) return Add(members, on, person, [Card], Right, out why);
            return Refuse($"nobody is added: the card is of the device {Card.Device.KeyId}, which {person} has removed. Ask for a new card", out why);
        }
    }

    /// <summary>Command that makes an invited guest or a former member a regular member, using the device certificates that are already in the log.</summary>
    /// <param name="Key">The key id of the person, or of one of the person's devices.</param>
    /// <param name="Right">
    /// The minimum right that the person gets. With <c>Right.None</c>, a guest gets the right of the invitation, and anybody else gets the right to write.
    /// </param>
    public sealed record LetInKnown(string Key, Right Right) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            var (obj, at) = (members.Outer, on());
            var roster = new MemberRoster(obj, at);
            if (roster.PersonOf(Key) is not { } person) return Refuse($"nobody is added: {roster.Describe(Key)}. Ask for a card", out why);
            AccessChange.Joins[] joins = [.. roster.JoinsOf(Key).Where(join => join.Card.Person.KeyId.ToString() == person)];
            var right = Right > Right.None ? Right : joins.Select(join => join.Right).DefaultIfEmpty(Right.Write).Max();
            // Suppose that Ann is a member, and another of her devices tried to join by a closed invitation. That device could be stolen.
            // So it is added only if Key is that device's key, and not if Key is Ann's.
            var judge = obj.JudgeFrom(at);
            bool isExplicit = person != Key || !roster.IsAdded(person);
            var cards = joins.Select(join => join.Card).Where(card => isExplicit || judge.DeviceOf(card.Device.KeyId.ToString(), at) is not null);
            return Add(members, on, person, [.. cards.DistinctBy(card => card.Device.KeyId)], right, out why);
        }
    }

    /// <summary>Command that copies device revocations from other objects into this one. It writes only the missing revocations.</summary>
    /// <param name="Strikes">The revocations, in their payload form.</param>
    /// <param name="Device">
    /// Normally only revocations of devices that this object knows are copied. This is the key id of one more device to include, or an empty string.
    /// </param>
    public sealed record BringAlong(Literal.Array Strikes, string Device) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            why = default;
            var (obj, at) = (members.Outer, on());
            var known = Strikes.Items.ToArray().Select(revocation => DeviceRevocation.Read(revocation, isVerified: true)).OfType<DeviceRevocation>();
            AccessChange[] missing = [.. known.Where(IsMissing).DistinctBy(revocation => revocation.Device)
                .Select(revocation => new AccessChange.Strikes(revocation))];
            return missing.Length == 0 ? [] : members.Entries(null, missing, on);

            bool IsMissing(DeviceRevocation revocation) => revocation.Device != members.WritingKey.Id
                && (revocation.Device == Device || obj.CardsOf(revocation.Device, at).Any(card => card.Person.Equals(revocation.Person)))
                && obj.EntriesTagged(at, PrivateTags.RevokedDevice,
                    PrivateTags.RevokedDeviceValue(revocation.Device, revocation.Person.KeyId.ToString())).Count == 0;
        }

        /// <summary>Creates the command for the given revocations.</summary>
        public static BringAlong Of(IEnumerable<DeviceRevocation> strikes, string device = "") =>
            new(new([.. strikes.Select(revocation => (Literal)revocation.Map)]), device);
    }

    /// <summary>
    /// Command that restores the edits that are ignored because their authors were removed. It does not change any member's current right.
    /// See <see cref="LateTextRecovery"/>.
    /// </summary>
    /// <param name="Removals">The entries of the removals.</param>
    public sealed record RestoreTexts(IReadOnlyList<ContentHash> Removals) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            var (obj, at) = (members.Outer, on());
            if (obj.JudgeFrom(at).Of(members.WritingKey.Id, at) < Right.Own) return Refuse("only an owner can restore late changes: ask an owner", out why);
            if (new LateTextRecovery(obj, at).Plan(Removals, out string? reason) is not { } plan) return Refuse(reason!, out why);
            why = default;
            return plan.SelectMany(changes => members.Entries(null, changes, on));
        }
    }

    /// <summary>Query for the members and their rights. The response is <see cref="MemberList"/>.</summary>
    public sealed record GetMembers : IObjectQuery
    {
        /// <summary>The key id of the only person to list, or null to list all.</summary>
        public string? Only { get; init; }

        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => target is PrivateObject obj ? MemberList.Of(obj, at, Only) : NotPrivate;
    }

    /// <summary>
    /// Query for the decrypted operations of log entries.
    /// The response is a list of <see cref="Literal"/>, with null for each entry that has no readable operation.
    /// </summary>
    /// <param name="Entries">The entries.</param>
    public sealed record GetOperations(IReadOnlyList<ContentHash> Entries) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => (IReadOnlyList<Literal?>)
            [.. Entries.Select(hash =>
                target.Scope.Log.TryIndex(hash, out int entry) && target.Scope.PayloadOf(entry) is { Count: > 0 } payload ? payload : null)];
    }

    /// <summary>Rejection of a member command or query on an object that is not private.</summary>
    public static readonly Reject NotPrivate = new(RejectCode.InvalidOperation,
        $"the object is not private, so it has no members: anybody with its id can read it. {MessageHints.CreatePrivate}");

    /// <summary>Sets the reason for refusing a command, and returns null.</summary>
    public static IEnumerable<Literal.Map>? Refuse(string detail, out Reject why)
    {
        why = new(RejectCode.InvalidOperation, detail);
        return null;
    }

    private static IEnumerable<Literal.Map> Add(MemberView members, Func<DagVersion> on, string person, Card[] cards, Right right, out Reject why)
    {
        why = default;
        var (obj, at) = (members.Outer, on());
        var judge = obj.JudgeFrom(at);
        var changes = new List<AccessChange>();
        // If the person has only joined by invitation, a manager also grants the right explicitly.
        // A right that comes only from an invitation is lost if that invitation turns out to have been closed concurrently.
        bool isGuest = judge.Of(members.WritingKey.Id, at) >= Right.Manage && !obj.Owners.ContainsKey(person) && !new MemberRoster(obj, at).IsAdded(person);
        var policy = judge.KeyPolicy;
        var present = judge.OfPerson(person, at);
        bool isRoleDisputed = (right, present) is (Right.Manage, Right.Manage) && !policy.Decisions.IsAppointed(person);
        if (isGuest || present < right || isRoleDisputed || policy.Disputes.IsShutOut(person)) changes.Add(new AccessChange.GrantRight(person, right));
        // Add only the device certificates (cards) that are not registered yet.
        // A former member's devices are still registered, but the devices of a guest who joined by invitation are not.
        var missing = cards.Where(card => judge.DeviceOf(card.Device.KeyId.ToString(), at) != (person, Right.Own));
        return members.Entries(null, [.. changes, .. missing.Select(card => new AccessChange.AddDevice(card))], on);
    }
}

/// <summary>Members of a private object.</summary>
/// <param name="Persons">The members with their rights and devices, sorted by key id.</param>
internal sealed record MemberList(MemberList.Listed[] Persons)
{
    /// <summary>Returns the key ids of all members' devices.</summary>
    public IReadOnlySet<KeyId> Keys() => Persons.SelectMany(person => person.Devices).Select(device => KeyId.Parse(device)).ToHashSet();

    /// <summary>
    /// The people who joined by an invitation while it was concurrently being closed, and so have no access.
    /// Each is listed with the right that the invitation would have granted.
    /// </summary>
    public Listed[] Late { get; init; } = [];

    /// <summary>
    /// The former members: people whose devices are still registered in the object, but who no longer have any right.
    /// The people in <c>Late</c> are not included.
    /// </summary>
    public Listed[] Former { get; init; } = [];

    /// <summary>Returns the member who has the given user or device key, or null.</summary>
    public Listed? Member(string key) => Find(Persons, key);

    /// <summary>
    /// Returns the person with the given user or device key, or null.
    /// It searches the members, the former members, and the guests whose invitation was closed as they joined.
    /// </summary>
    public Listed? AnyKnown(string key) => Find(Persons, key) ?? Find([.. Late, .. Former], key);

    public static MemberList Of(PrivateObject obj, DagVersion at, string? only = null)
    {
        var (judge, roster) = (obj.JudgeFrom(at), new MemberRoster(obj, at));
        string[] Named(string key) => [.. obj.Scope.TagsWithKey(key).Select(tag => tag.Value).Distinct()];
        var named = only is null ? Named(PrivateTags.Device).Concat(Named(PrivateTags.Guest)).Distinct() : obj.DevicesNamedBy(only, at);
        var devices = named.ToLookup(id => judge.DeviceOf(id, at)?.Person);
        var persons = only is null ? obj.Owners.Keys.Concat(Named(PrivateTags.RightOf(Right.Read))).Distinct() : [only];
        var extras = roster.ExcessGuests;
        Listed[] all = [.. persons.Order(StringComparer.Ordinal).Select(ListedOf)];
        Listed[] late = [.. roster.LateJoins.GroupBy(join => join.Card.Person.KeyId.ToString()).OrderBy(of => of.Key, StringComparer.Ordinal).Select(LateOf)];
        var former = all.Where(one => one.Right == Right.None && obj.EntriesTagged(at, PrivateTags.Person, one.Person).Count > 0);
        return new([.. all.Where(one => one.Right > Right.None)])
        {
            Late = late, Former = [.. former.ExceptBy(late.Select(one => one.Person), one => one.Person)],
        };

        Listed ListedOf(string person) => new(person, judge.OfPerson(person, at), DevicesOf(person))
        {
            IsShutOut = KeyRecipient.IsRemovalVoid(obj, person, at), IsExtra = extras.Contains(person),
        };

        string[] DevicesOf(string person) => PaperDevice.Without(obj, at, person, [.. devices[person].Order(StringComparer.Ordinal)]);

        static Listed LateOf(IGrouping<string, AccessChange.Joins> joins) => new(joins.Key, joins.Max(join => join.Right),
            [.. joins.Select(join => join.Card.Device.KeyId.ToString()).Distinct().Order(StringComparer.Ordinal)]);
    }

    private static Listed? Find(Listed[] among, string key) =>
        Array.Find(among, one => one.Person == key) ?? Array.Find(among, one => one.Devices.Contains(key));

    /// <summary>Person with a right and a list of devices.</summary>
    public sealed record Listed(string Person, Right Right, string[] Devices)
    {
        /// <summary>
        /// Whether the member gets no new encryption keys, because of a removal that later became invalid. See <see cref="KeyRecipient.IsRemovalVoid"/>.
        /// </summary>
        public bool IsShutOut { get; init; }

        /// <summary>
        /// Whether the member joined by an invitation that was used by more people than its limit allows. See <see cref="MemberRoster.ExcessGuests"/>.
        /// </summary>
        public bool IsExtra { get; init; }
    }
}
