using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>
/// Commands and queries for the invitations to a private object, and for the automatic maintenance that distributes keys and closes used-up invitations.
/// </summary>
internal static class LinkMessages
{
    /// <summary>
    /// Command that makes this device a member of the object by using an invitation.
    /// It writes nothing if the device already has the access level that the invitation grants.
    /// </summary>
    /// <param name="Link">The invitation's 32 secret bytes.</param>
    /// <param name="Card">The certificate that ties the device to its user.</param>
    public sealed record ComeIn(byte[] Link, Card Card) : IMemberCommand
    {
        /// <summary>The Unix time in milliseconds, or 0. It shows that the join is older than a removal which this device has not received.</summary>
        public long Time { get; init; }

        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            var (obj, at, link) = (members.Outer, on(), new MemberSecret(SecretKey.FromSeed(Link)));
            string device = Card.Device.KeyId.ToString();
            var judge = obj.JudgeFrom(at);
            var right = judge.Of(device, at);
            // Look among closed invitations too. A join with a closed invitation then fails with the accurate error "closed".
            // Otherwise the error would say that the invitation has not arrived yet.
            var opened = judge.OpenLinkAt(link.Id, at)
                ?? obj.EntriesTagged(at, PrivateTags.Link, link.Id).Select(entry => obj.OpeningIn(entry, link.Id)).FirstOrDefault();
            why = opened is null && right == Right.None ? NotOpened : default;
            if (opened is null || right >= opened.Right) return why == default ? [] : null;
            if (judge.KeyPolicy.Decisions.EndingsOf(link.Id).Any()) return MemberMessages.Refuse("the link is not open any more", out why);
            var statement = AccessChange.JoinStatement(device, obj.Id, obj.Scope.Log.PositionOf(at));
            string byLink = SignedStatement.Sign(statement, AccessChange.JoinProtocol, link.Signing);
            return members.WithInvitation(link).Entries(null, [new AccessChange.Joins(link.Id, Card, byLink, opened.Right)], on, Time);
        }
    }

    /// <summary>Like <see cref="ComeIn"/>, but without the entries that hand out keys. Those must not be based on an earlier version.</summary>
    public sealed record WriteJoin(byte[] Link, Card Card, long Time) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why) =>
            new ComeIn(Link, Card) { Time = Time }.Entries(members, on, out why)?.Take(1);
    }

    /// <summary>Command with which a reader asks the managers for the right of an invitation to write. See <see cref="WriteRequests"/>.</summary>
    /// <param name="Link">The invitation's 32 secret bytes.</param>
    public sealed record AskToWrite(byte[] Link) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            why = default;
            return WriteRequests.Request(members, SecretKey.FromSeed(Link), on())
                ?? MemberMessages.Refuse("the invitation has ended, or is older than the change that made you a reader: ask for a new one", out why);
        }
    }

    /// <summary>Command that hands the keys which an invitation can decrypt to the readers who lack them, such as this device.</summary>
    /// <param name="Link">The invitation's 32 secret bytes.</param>
    public sealed record PassOnKeys(byte[] Link) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            why = default;
            return members.WithInvitation(new(SecretKey.FromSeed(Link))).Entries(null, [], on);
        }
    }

    /// <summary>Command that removes a member, who then cannot read future changes. It revokes the invitations that the member created or used.</summary>
    /// <remarks>With the key of this device or of its person, it writes a request to leave instead. See <see cref="Departures"/>.</remarks>
    /// <param name="Key">The key id of the member, or of one of the member's devices.</param>
    public sealed record SendAway(string Key) : IMemberCommand
    {
        /// <summary>True to refuse with <see cref="WaitsForSync"/> instead of closing an invitation that has a use left.</summary>
        public bool SparesUsableLinks { get; init; }

        /// <summary>True to revoke all invitations for several people too, because the member may have seen them.</summary>
        public bool RevokesSharedLinks { get; init; }

        /// <summary>True if this device may lack the joins of guests. See <see cref="UnseenGuests"/>.</summary>
        public bool IsUnsynced { get; init; }

        /// <summary>The Unix time in milliseconds up to which such guests get keys. With 0, a manager must add them first.</summary>
        public long Time { get; init; }

        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            var (obj, at) = (members.Outer, on());
            var roster = new MemberRoster(obj, at);
            if (roster.PersonOf(Key) is not { } person) return MemberMessages.Refuse($"nobody is removed: {roster.Describe(Key)}", out why);
            if (obj.Owners.ContainsKey(person)) return MemberMessages.Refuse(OwnerMessage(person), out why);
            why = default;
            string own = members.WritingKey.Id;
            bool isLeaving = Key == own || Key == obj.JudgeFrom(at).DeviceOf(own, at)?.Person;
            if (isLeaving) return Departures.Request(members, person, at);
            MemberRoster.Link[] links = [.. roster.UnclosedLinks.Where(MayBeKnown)];
            if (SparesUsableLinks && members.MayManage && links.Any(UnseenGuests.MayHaveUsed))
            {
                why = WaitsForSync;
                return null;
            }
            var revocations = links.Select(link => UnseenGuests.Revocation(link, IsUnsynced));
            return members.Entries(null, [new AccessChange.Takes(person, Right.Read), .. revocations], on, IsUnsynced ? Time : 0);

            bool MayBeKnown(MemberRoster.Link link) => (RevokesSharedLinks && link.Terms.Uses > 1) || roster.HoldersOf(link).Contains(person);
        }

        private string OwnerMessage(string owner) => owner == Key ? $"nobody is removed: {Key} is an owner, and an owner stays for good"
            : $"nobody is removed: {Key} is a device of the owner {owner}. {MessageHints.OwnerRemovesDevice}";
    }

    /// <summary>Command that closes an invitation, so that nobody else can join with it.</summary>
    /// <param name="Key">The invitation's key id.</param>
    public sealed record Close(string Key) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            var roster = new MemberRoster(members.Outer, on());
            if (roster.LinkOf(Key) is null) return MemberMessages.Refuse($"no invitation is closed: {roster.Describe(Key)}", out why);
            why = default;
            return members.Entries(null, [new AccessChange.Closes(Key)], on);
        }
    }

    /// <summary>Command that revokes the invitations which must no longer be used, on a device that may lack the joins of guests.</summary>
    /// <remarks>It follows the revocation of a device. A thief may be among those guests, so they get no keys until a manager adds them.</remarks>
    public sealed record EndSpentLinks : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            why = default;
            var spent = members.MayManage ? new MemberRoster(members.Outer, on()).SpentLinks : [];
            return members.Entries(null, [.. spent.Select(link => UnseenGuests.Revocation(link, isUnsynced: true))], on);
        }
    }

    /// <summary>
    /// Command that runs a private object's automatic maintenance, which removes the members who leave, distributes missing keys,
    /// and closes used-up invitations. It usually writes nothing. See <see cref="EncryptionMaintenance"/>.
    /// </summary>
    public sealed record Tend : IMemberCommand
    {
        /// <inheritdoc cref="UpkeepScope"/>
        public UpkeepScope Scope { get; init; }

        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            why = default;
            if (Scope == UpkeepScope.All || !AutomaticDecisions.ArePending(members, on())) return Payloads(members, on);
            if (Scope == UpkeepScope.Keys) why = WaitsForSync;
            var task = Scope == UpkeepScope.Keys ? members.KeyEntries(on) : members.UpkeepEntries(on);
            return WhileValid(task, members, on).Concat(VouchingEntry.IfNeeded(members, on));
        }

        /// <summary>Returns whether the automatic maintenance, such as distributing missing keys, has entries to write. It does not write them.</summary>
        public static bool IsPending(LocalObject local) => local.HasJoined && Payloads(local.Members!, () => local.Replica.Log.FrontierVersion).Any();

        private static IEnumerable<Literal.Map> Payloads(MemberView members, Func<DagVersion> on)
        {
            var payloads = AutomaticDecisions.AboutMembers(members, on).Append(members.UpkeepEntries(on)).SelectMany(task => WhileValid(task, members, on));
            return members.SkipFinishedUpkeep(payloads, on()).Concat(VouchingEntry.IfNeeded(members, on));
        }

        // A member can make a request that the rules do not allow. That ends only its own task.
        private static IEnumerable<Literal.Map> WhileValid(IEnumerable<Literal.Map> task, MemberView members, Func<DagVersion> on) =>
            task.TakeWhile(payload => members.Outer.Check(payload, on()) == Verdict.Valid);
    }

    /// <summary>Query for all invitations that were ever created. The response is <see cref="LinkList"/>.</summary>
    public sealed record GetLinks : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (target is not PrivateObject obj) return MemberMessages.NotPrivate;
            var roster = new MemberRoster(obj, at);
            return new LinkList([.. roster.Links.Select(Listed)]);

            LinkList.Listed Listed(MemberRoster.Link link) =>
                new(link.Id, link.Terms.Right, link.Terms.Uses, link.Used, link.Creator, roster.AdmitsGuests(link), [.. roster.GuestsOf(link)]);
        }
    }

    /// <summary>Rejection of a command that leaves a removal or closing until the caller has synced. See <see cref="AutomaticDecisions"/>.</summary>
    public static readonly Reject WaitsForSync = new(RejectCode.InvalidOperation, "a decision about members waits until the object has synced with a peer");

    /// <summary>Rejection for an invitation that is not in the local log. Its entry may still arrive.</summary>
    public static readonly Reject NotOpened = new(RejectCode.InvalidOperation,
        "the invitation for this device has not arrived yet: the member who shared it has to sync the object with a peer");
}

/// <summary>Access invitations of a private object.</summary>
/// <param name="Links">The invitations, sorted by key id.</param>
internal sealed record LinkList(LinkList.Listed[] Links)
{
    /// <summary>Returns an invitation, or null if the entry that created it has not arrived.</summary>
    public Listed? Find(KeyId link) => Array.Find(Links, one => one.Link == link.ToString());

    /// <summary>Access invitation, open or closed.</summary>
    /// <param name="Link">The invitation's key id.</param>
    /// <param name="Right">The right that it grants.</param>
    /// <param name="Uses">The number of people that it is for.</param>
    /// <param name="Used">The number of times that it was used.</param>
    /// <param name="By">The key id of the member who created it.</param>
    /// <param name="IsOpen">False once it is revoked. A used-up invitation stays open until a manager's device learns that it is used up.</param>
    /// <param name="Guests">The people who joined with it.</param>
    public sealed record Listed(string Link, Right Right, int Uses, int Used, string By, bool IsOpen, string[] Guests);
}
