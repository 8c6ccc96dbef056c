namespace Hhs.Model.Types.Sealed;

/// <summary>Changes that bring back the texts written beside a removal, and leave all rights as they are.</summary>
/// <remarks>
/// The removal is undone and said again, now after those texts. Both are in one entry, so no version lets the removed member read, and nobody hands out a key.
/// Everything else that the removal has made void is ruled out in the same step. Source: docs/sharing.md#late-texts.
/// </remarks>
/// <param name="obj">The object.</param>
/// <param name="at">The version that the changes stand on.</param>
internal sealed class LateTexts(SealedObject obj, DagVersion at)
{
    private readonly RightsJudge _judge = obj.JudgeFrom(at);
    private readonly DagLog _log = obj.Scope.Log;

    /// <summary>The changes of each entry to write. The last entry undoes the removals; earlier ones have what does not fit into it.</summary>
    /// <param name="removals">Entries that have removed members or closed links.</param>
    /// <param name="why">The reason, if the answer is null.</param>
    public IReadOnlyList<Change[]>? Plan(IReadOnlyList<ContentHash> removals, out string? why)
    {
        why = removals.Count is 0 or > RemovalsMax ? $"name 1 to {RemovalsMax} removals" : removals.Select(WhyNoRemoval).FirstOrDefault(not => not is not null);
        if (why is not null) return null;
        int[] entries = [.. removals.Distinct().Select(NumberOf).OfType<int>()];
        Change[] said = [.. entries.SelectMany(entry => obj.EntryAt(entry).Changes)];
        string[] persons = [.. said.OfType<Change.Takes>().Select(taking => taking.Person).Distinct()];
        Change.Closes[] closings = [.. said.OfType<Change.Closes>().Distinct()];
        Card[] guests = [.. closings.SelectMany(closing => VoidJoins(closing.Link))];
        int[] decisions = [.. persons.SelectMany(VoidDecisions).Distinct().Order()];
        why = guests.Select(WhyNotKeptOut).Concat(decisions.Select(WhyNotUndone)).Concat(entries.Select(WhyTextsWouldGo))
            .FirstOrDefault(not => not is not null);
        if (why is not null) return null;

        var outside = guests.Select(card => card.Person.KeyId.ToString()).Where(person => !obj.Owners.ContainsKey(person));
        Change[] all =
        [
            .. entries.Select(Undoing), .. persons.SelectMany(Keeping), .. closings,
            .. outside.Except(persons).Where(person => _judge.OfPerson(person, at) < Right.Write).SelectMany(Keeping), .. decisions.Select(Undoing),
        ];
        return [.. all.Chunk(SealedEntry.ChangesMax).Reverse()];
    }

    private string? WhyNoRemoval(ContentHash removal)
    {
        if (NumberOf(removal) is not { } entry) return $"there is no entry {removal} in this object";
        var changes = obj.EntryAt(entry).Changes;
        bool isRemoval = changes.Any(change => change is Change.Takes or Change.Closes) && !changes.Any(change => change is Change.Gives or Change.Opens);
        if (!isRemoval) return $"entry {removal} is neither the removal of a member nor the closing of an invitation";
        if (_judge.IsUndone(entry)) return $"entry {removal} is undone already: name the entry that has taken its place";
        return _judge.Counts(entry) ? null : $"entry {removal} does not count, so it keeps no text out";
    }

    // The person keeps the present right, whatever the undone removal had covered.
    private IEnumerable<Change> Keeping(string person) =>
        _judge.OfPerson(person, at) is < Right.Manage and var right ? [new Change.Takes(person, right + 1)] : [];

    private IEnumerable<Card> VoidJoins(string link) =>
        obj.Within(at, SealedTags.Joined, link).Where(entry => !_judge.Counts(entry)).Select(entry => obj.JoinIn(entry)!.Card);

    // A removed manager can have let in anybody beside the removal.
    private IEnumerable<int> VoidDecisions(string person) => obj.Within(at, SealedTags.Brought, person).SelectMany(obj.CardsIn)
        .Where(card => card.Person.KeyId.ToString() == person).Select(card => card.Device.KeyId.ToString()).Distinct()
        .SelectMany(device => obj.Within(at, SealedTags.Author, device)).Intersect(obj.Within(at, SealedTags.Plain.Key, SealedTags.Plain.Value))
        .Where(entry => obj.EntryAt(entry).Content is null && obj.JoinIn(entry) is null && !_judge.Counts(entry) && !_judge.IsUndone(entry));

    // Rights are taken from people, so the late device of somebody who reads would come back.
    private string? WhyNotKeptOut(Card card)
    {
        string person = card.Person.KeyId.ToString(), device = card.Device.KeyId.ToString();
        if (_judge.OfPerson(person, at) < Right.Read || new Roster(obj, at).IsStruck(card)) return null;
        if (obj.Within(at, SealedTags.Device, device).Count > 0) return null;   // its card decides, and no join
        return $"the device {device} of the member {person} came too late by an invitation, and would read from then on: add that device first";
    }

    // An owner who undoes a void removal lets that person have keys again.
    private string? WhyNotUndone(int decision) => obj.EntryAt(decision).Changes.OfType<Change.Takes>()
        .Where(taking => _judge.OfPerson(taking.Person, at) >= Right.Read && Reader.IsBackByChance(obj, taking.Person, at))
        .Select(taking => $"{taking.Person} gets nothing new since a removed manager has removed them: add or remove that person first").FirstOrDefault();

    // A person's strike voids the texts beside it, except beside that person's removal. So a removed member could date one back, and wait for the undo.
    private string? WhyTextsWouldGo(int removal)
    {
        var persons = obj.EntryAt(removal).Changes.OfType<Change.Takes>().Select(taking => taking.Person);
        foreach (int entry in persons.SelectMany(person => obj.Within(at, SealedTags.Author, person)).Where(entry => AreApart(entry, removal)))
        {
            var devices = obj.EntryAt(entry).Changes.OfType<Change.Strikes>().Select(change => change.Strike.Device);
            if (devices.FirstOrDefault(device => HasTextBeside(device, entry)) is { } struck)
                return $"{obj.AuthorOf(entry)} has removed the device {struck} meanwhile. Texts of that device would go if the late ones came back";
        }
        return null;
    }

    private bool HasTextBeside(string device, int strike) => obj.Within(at, SealedTags.Author, device)
        .Any(entry => AreApart(entry, strike) && obj.EntryAt(entry).Content is not null && _judge.Counts(entry));

    private bool AreApart(int one, int other) => !_log.Includes(_log.VersionOf(one), other) && !_log.Includes(_log.VersionOf(other), one);

    private Change Undoing(int entry) => new Change.Undoes(_log.HashOf(entry));

    private int? NumberOf(ContentHash hash) => _log.TryIndex(hash, out int entry) && _log.Includes(at, entry) ? entry : null;

    private const int RemovalsMax = 16;
}
