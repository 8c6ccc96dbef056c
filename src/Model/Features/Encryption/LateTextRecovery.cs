namespace Hhs.Model;

/// <summary>
/// Plans the changes that make late texts visible again, without changing anybody's rights.
/// A late text is content that a member wrote concurrently with their own removal, and that is therefore ignored.
/// </summary>
/// <remarks>
/// The plan undoes the removal, and repeats it in a new entry that comes after the late texts.
/// Both steps are in one entry, so the removed member has access at no version, and nobody sends them a key.
/// The plan also cancels the other changes that were ignored because of the removal, which would otherwise take effect.
/// Source: docs/protocol/security.md#invitations-and-removals.
/// </remarks>
/// <param name="obj">The private object.</param>
/// <param name="at">The version that the changes are based on.</param>
internal sealed class LateTextRecovery(PrivateObject obj, DagVersion at)
{
    private readonly RightsJudge _judge = obj.JudgeFrom(at);
    private readonly DagLog _log = obj.Scope.Log;

    /// <summary>
    /// Plans the entries that make late texts visible again.
    /// A late text is content that is ignored, because it was written concurrently with one of the removals.
    /// Returns one array of changes for each entry to write, or null if restoring is not possible.
    /// </summary>
    /// <remarks>The last entry undoes the removals. Earlier entries hold the changes that do not fit into it.</remarks>
    /// <param name="removals">The entries that removed members or closed links.</param>
    /// <param name="why">The reason, if the result is null.</param>
    public IReadOnlyList<AccessChange[]>? Plan(IReadOnlyList<ContentHash> removals, out string? why)
    {
        why = removals.Count is 0 or > RemovalsMax
            ? $"name 1 to {RemovalsMax} removals"
            : removals.Select(ValidateRemoval).FirstOrDefault(reason => reason is not null);
        if (why is not null) return null;
        int[] entries = [.. removals.Distinct().Select(NumberOf).OfType<int>()];
        AccessChange[] removalChanges = [.. entries.SelectMany(entry => obj.EntryAt(entry).Changes)];
        string[] persons = [.. removalChanges.OfType<AccessChange.Takes>().Select(taking => taking.Person).Distinct()];
        AccessChange.Closes[] closings = [.. removalChanges.OfType<AccessChange.Closes>().Distinct()];
        Card[] guests = [.. closings.SelectMany(closing => VoidJoins(closing.Link))];
        int[] decisions = [.. persons.SelectMany(VoidDecisions).Distinct().Order()];
        why = guests.Select(ValidateLateGuest).Append(ValidateNoDispute()).Concat(entries.Select(ValidateNoTextLost))
            .Concat(decisions.Select(decision => ValidateNoLinkReopened(decision, closings)))
            .FirstOrDefault(reason => reason is not null);
        if (why is not null) return null;

        var guestPersons = guests.Select(card => card.Person.KeyId.ToString()).Where(person => !obj.Owners.ContainsKey(person));
        AccessChange[] all =
        [
            .. entries.Select(UndoOf), .. persons.SelectMany(KeepPresentRight), .. closings,
            .. guestPersons.Except(persons).Where(person => _judge.OfPerson(person, at) < Right.Write).SelectMany(KeepPresentRight),
            .. decisions.Select(UndoOf),
        ];
        return [.. AccessChangeRules.SplitIntoEntries(all).Reverse()];
    }

    private string? ValidateRemoval(ContentHash removal)
    {
        if (NumberOf(removal) is not { } entry) return $"there is no entry {removal} in this object";
        var changes = obj.EntryAt(entry).Changes;
        bool isRemoval = changes.Any(change => change is AccessChange.Takes or AccessChange.Closes)
            && !changes.Any(change => change is AccessChange.GrantRight or AccessChange.OpenLink);
        if (!isRemoval) return $"entry {removal} is neither the removal of a member nor the closing of an invitation";
        if (_judge.IsUndone(entry)) return $"entry {removal} is undone already: name the entry that has taken its place";
        return _judge.Counts(entry) ? null : $"entry {removal} is void, so it hides no text";
    }

    // Undoing a removal would give the person's old rights back.
    // This method returns the change that prevents that: it takes away every right that the person does not have now.
    private IEnumerable<AccessChange> KeepPresentRight(string person) =>
        _judge.OfPerson(person, at) is < Right.Manage and var right ? [new AccessChange.Takes(person, right + 1)] : [];

    private IEnumerable<Card> VoidJoins(string link) =>
        obj.EntriesTagged(at, PrivateTags.Joined, link).Where(entry => !_judge.Counts(entry)).Select(entry => obj.JoinIn(entry)!.Card);

    // Returns this person's ignored changes of rights. They are ignored because the person was removed concurrently.
    // Undoing that removal would make them take effect, and they could give access to anybody. So they must be cancelled first.
    private IEnumerable<int> VoidDecisions(string person) => obj.EntriesTagged(at, PrivateTags.CardPerson, person).SelectMany(obj.CardsIn)
        .Where(card => card.Person.KeyId.ToString() == person).Select(card => card.Device.KeyId.ToString()).Distinct()
        .SelectMany(device => obj.EntriesTagged(at, PrivateTags.Author, device))
        .Intersect(obj.EntriesTagged(at, PrivateTags.Plain.Key, PrivateTags.Plain.Value))
        .Where(entry => obj.EntryAt(entry).Content is null && obj.JoinIn(entry) is null && !_judge.Counts(entry) && !_judge.IsUndone(entry));

    // Checks a device that joined too late: its invitation link was closed concurrently, so the join is ignored.
    // Undoing the closing makes the join valid. Normally the plan then takes the new rights away from the device's person.
    // That does not work if the person is already a reader, because the device would share the person's access. The method then returns an error.
    private string? ValidateLateGuest(Card card)
    {
        string person = card.Person.KeyId.ToString(), device = card.Device.KeyId.ToString();
        if (_judge.OfPerson(person, at) < Right.Read || new MemberRoster(obj, at).IsDeviceRevoked(card)) return null;
        // The device was also added directly, so its join by invitation link makes no difference to its access.
        if (obj.EntriesTagged(at, PrivateTags.Device, device).Count > 0) return null;
        return $"the device {device} of the member {person} came too late by an invitation, and would read from then on: add that device first";
    }

    // The plan undoes and repeats the entries that a dispute rests on. That could end it, and give keys to a person although nobody has decided so.
    private string? ValidateNoDispute() => new MemberRoster(obj, at).ShutOutMembers
        .Select(person => $"{person} is shut out, and could get new keys by this: add or remove that person first").FirstOrDefault();

    // A void closing keeps keys from its link only until it is undone.
    private string? ValidateNoLinkReopened(int decision, AccessChange.Closes[] repeated) => obj.EntryAt(decision).Changes.OfType<AccessChange.Closes>()
        .Except(repeated).Where(closing => _judge.IsOpen(closing.Link, at))
        .Select(closing => $"the invitation {closing.Link} would get keys again, although a former manager revoked it: revoke it first").FirstOrDefault();

    // Returns an error if undoing the removal would hide contents that are visible now.
    // For example, Bob is removed, and concurrently revokes his laptop.
    // Such a revocation normally hides the laptop's concurrent writes, but Bob's removal prevents that.
    // Once the removal is undone, those writes would disappear.
    // A removed member could cause this on purpose, by basing a revocation on an old version.
    private string? ValidateNoTextLost(int removal)
    {
        var persons = obj.EntryAt(removal).Changes.OfType<AccessChange.Takes>().Select(taking => taking.Person);
        foreach (int entry in persons.SelectMany(person => obj.EntriesTagged(at, PrivateTags.Author, person)).Where(entry => AreConcurrent(entry, removal)))
        {
            var devices = obj.EntryAt(entry).Changes.OfType<AccessChange.Strikes>().Select(change => change.Strike.Device);
            if (devices.FirstOrDefault(device => HasConcurrentText(device, entry)) is { } struck)
                return $"{obj.AuthorOf(entry)} has removed the device {struck} meanwhile. Restoring the late texts would hide texts of that device";
        }
        return null;
    }

    private bool HasConcurrentText(string device, int strike) => obj.EntriesTagged(at, PrivateTags.Author, device)
        .Any(entry => AreConcurrent(entry, strike) && CanBecomeVoid(obj.EntryAt(entry)) && _judge.Counts(entry));

    // A void grant would also hide the texts of the person whom it admits.
    private static bool CanBecomeVoid(PrivateEntry entry) =>
        entry.Content is not null || entry.Changes.Any(change => change is not (AccessChange.AddDevice or AccessChange.Strikes or AccessChange.Joins));

    private bool AreConcurrent(int one, int other) => !_log.Includes(_log.VersionOf(one), other) && !_log.Includes(_log.VersionOf(other), one);

    private AccessChange UndoOf(int entry) => new AccessChange.UndoEntry(_log.HashOf(entry));

    private int? NumberOf(ContentHash hash) => _log.TryIndex(hash, out int entry) && _log.Includes(at, entry) ? entry : null;

    private const int RemovalsMax = 16;
}
