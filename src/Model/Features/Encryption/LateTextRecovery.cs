namespace Hhs.Model.Types.Sealed;

/// <summary>
/// Plans the changes that restore late texts, and leave all rights as they are. A late text is a content written concurrently with a removal.
/// </summary>
/// <remarks>
/// The removal is undone and repeated, now after those texts. Both steps are in one entry, so no version lets the removed member read,
/// and nobody hands out a key. Everything else that the removal made void is cancelled in the same step. Source: docs/sharing.md#late-texts.
/// </remarks>
/// <param name="obj">The private object.</param>
/// <param name="at">The version that the changes are based on.</param>
internal sealed class LateTextRecovery(SealedObject obj, DagVersion at)
{
    private readonly RightsJudge _judge = obj.JudgeFrom(at);
    private readonly DagLog _log = obj.Scope.Log;

    /// <summary>Returns the changes of each entry to write, or null if the texts cannot be restored.</summary>
    /// <remarks>The last entry undoes the removals. Earlier entries hold the changes that do not fit into it.</remarks>
    /// <param name="removals">The entries that removed members or closed links.</param>
    /// <param name="why">The reason, if the result is null.</param>
    public IReadOnlyList<Change[]>? Plan(IReadOnlyList<ContentHash> removals, out string? why)
    {
        why = removals.Count is 0 or > RemovalsMax
            ? $"name 1 to {RemovalsMax} removals"
            : removals.Select(ValidateRemoval).FirstOrDefault(reason => reason is not null);
        if (why is not null) return null;
        int[] entries = [.. removals.Distinct().Select(NumberOf).OfType<int>()];
        Change[] removalChanges = [.. entries.SelectMany(entry => obj.EntryAt(entry).Changes)];
        string[] persons = [.. removalChanges.OfType<Change.Takes>().Select(taking => taking.Person).Distinct()];
        Change.Closes[] closings = [.. removalChanges.OfType<Change.Closes>().Distinct()];
        Card[] guests = [.. closings.SelectMany(closing => VoidJoins(closing.Link))];
        int[] decisions = [.. persons.SelectMany(VoidDecisions).Distinct().Order()];
        why = guests.Select(ValidateLateGuest).Concat(decisions.Select(ValidateUndo)).Concat(entries.Select(ValidateNoTextLost))
            .FirstOrDefault(reason => reason is not null);
        if (why is not null) return null;

        var guestPersons = guests.Select(card => card.Person.KeyId.ToString()).Where(person => !obj.Owners.ContainsKey(person));
        Change[] all =
        [
            .. entries.Select(UndoOf), .. persons.SelectMany(KeepPresentRight), .. closings,
            .. guestPersons.Except(persons).Where(person => _judge.OfPerson(person, at) < Right.Write).SelectMany(KeepPresentRight),
            .. decisions.Select(UndoOf),
        ];
        return [.. all.Chunk(SealedEntry.ChangesMax).Reverse()];
    }

    private string? ValidateRemoval(ContentHash removal)
    {
        if (NumberOf(removal) is not { } entry) return $"there is no entry {removal} in this object";
        var changes = obj.EntryAt(entry).Changes;
        bool isRemoval = changes.Any(change => change is Change.Takes or Change.Closes)
            && !changes.Any(change => change is Change.GrantRight or Change.OpenLink);
        if (!isRemoval) return $"entry {removal} is neither the removal of a member nor the closing of an invitation";
        if (_judge.IsUndone(entry)) return $"entry {removal} is undone already: name the entry that has taken its place";
        return _judge.Counts(entry) ? null : $"entry {removal} is void, so it hides no text";
    }

    // Returns the change that limits a person to their present right, whichever rights the undone removal had taken.
    private IEnumerable<Change> KeepPresentRight(string person) =>
        _judge.OfPerson(person, at) is < Right.Manage and var right ? [new Change.Takes(person, right + 1)] : [];

    private IEnumerable<Card> VoidJoins(string link) =>
        obj.EntriesTagged(at, SealedTags.Joined, link).Where(entry => !_judge.Counts(entry)).Select(entry => obj.JoinIn(entry)!.Card);

    // Returns a person's void changes of rights. A removed manager may have admitted anybody concurrently with the removal.
    private IEnumerable<int> VoidDecisions(string person) => obj.EntriesTagged(at, SealedTags.CardPerson, person).SelectMany(obj.CardsIn)
        .Where(card => card.Person.KeyId.ToString() == person).Select(card => card.Device.KeyId.ToString()).Distinct()
        .SelectMany(device => obj.EntriesTagged(at, SealedTags.Author, device)).Intersect(obj.EntriesTagged(at, SealedTags.Plain.Key, SealedTags.Plain.Value))
        .Where(entry => obj.EntryAt(entry).Content is null && obj.JoinIn(entry) is null && !_judge.Counts(entry) && !_judge.IsUndone(entry));

    // Rights are taken from people, not from devices. So if a current reader's device joined too late, undoing the removal would admit that device.
    private string? ValidateLateGuest(Card card)
    {
        string person = card.Person.KeyId.ToString(), device = card.Device.KeyId.ToString();
        if (_judge.OfPerson(person, at) < Right.Read || new MemberRoster(obj, at).IsDeviceRevoked(card)) return null;
        if (obj.EntriesTagged(at, SealedTags.Device, device).Count > 0) return null;   // If the device has a card, its join has no effect.
        return $"the device {device} of the member {person} came too late by an invitation, and would read from then on: add that device first";
    }

    // Undoing a void removal would let the removed person receive keys again, so the plan is refused.
    private string? ValidateUndo(int decision) => obj.EntryAt(decision).Changes.OfType<Change.Takes>()
        .Where(taking => _judge.OfPerson(taking.Person, at) >= Right.Read && KeyRecipient.IsRemovalVoid(obj, taking.Person, at))
        .Select(taking => $"{taking.Person} gets no new keys, because a former manager removed them: add or remove that person first").FirstOrDefault();

    // A device revocation by its person voids the device's concurrent texts, unless it is concurrent with that person's removal.
    // So a removed member could backdate a revocation, which would take effect once the removal is undone.
    private string? ValidateNoTextLost(int removal)
    {
        var persons = obj.EntryAt(removal).Changes.OfType<Change.Takes>().Select(taking => taking.Person);
        foreach (int entry in persons.SelectMany(person => obj.EntriesTagged(at, SealedTags.Author, person)).Where(entry => AreConcurrent(entry, removal)))
        {
            var devices = obj.EntryAt(entry).Changes.OfType<Change.Strikes>().Select(change => change.Strike.Device);
            if (devices.FirstOrDefault(device => HasConcurrentText(device, entry)) is { } struck)
                return $"{obj.AuthorOf(entry)} has removed the device {struck} meanwhile. Restoring the late texts would hide texts of that device";
        }
        return null;
    }

    private bool HasConcurrentText(string device, int strike) => obj.EntriesTagged(at, SealedTags.Author, device)
        .Any(entry => AreConcurrent(entry, strike) && obj.EntryAt(entry).Content is not null && _judge.Counts(entry));

    private bool AreConcurrent(int one, int other) => !_log.Includes(_log.VersionOf(one), other) && !_log.Includes(_log.VersionOf(other), one);

    private Change UndoOf(int entry) => new Change.UndoEntry(_log.HashOf(entry));

    private int? NumberOf(ContentHash hash) => _log.TryIndex(hash, out int entry) && _log.Includes(at, entry) ? entry : null;

    private const int RemovalsMax = 16;
}
