namespace Hhs.Model.Types.Sealed;

/// <summary>Validates a new entry of a private object against the rights at the version that the entry is based on.</summary>
/// <remarks>Only the history counts: the changes in the entry itself have no effect yet. Source: docs/protocol/private.md#payloads.</remarks>
internal sealed class ChangeRules(SealedObject obj, DagVersion at)
{
    private readonly RightsJudge _judge = obj.JudgeFrom(at);

    /// <summary>Returns the reason why the entry is not allowed at this version, or null if it is allowed.</summary>
    public string? WhyNot(SealedEntry entry)
    {
        var right = _judge.Of(entry.Author, at);
        if (entry.Changes is [Change.Joins join] && entry is { Content: null, Needs.Count: 0 }) return right == Right.None ? WhyNotIn(join, entry.Author)
            : "a device that already has access cannot join by a link";
        if (entry.Content is not null && entry.Changes.Count > 0) return "an entry that changes rights cannot also have content";
        if (entry.Content is not null && right < Right.Write) return "the author may not write";
        bool goes = entry.Changes.Any(change => change is Change.Strikes(var strike) && strike.Device == entry.Author);
        // The revocation would make the other changes void.
        if (goes && entry.Changes.Count > 1) return "a device that revokes itself cannot make other changes in the same entry";
        // A person's own key may only add and revoke devices.
        var device = _judge.DeviceOf(entry.Author, at);
        string person = device?.Person ?? entry.Author;
        bool isOwn = right == Right.None && entry is { Keys: null, Needs.Count: 0, Changes.Count: > 0 }
            && entry.Changes.All(change => change is Change.Brings or Change.Strikes);
        if (_judge.OfPerson(person, at) < Right.Read || (right == Right.None && !isOwn)) return "the author may not read";
        // A device that joined by a link may be stolen. So it may not add cards, which would give it all the rights of its person.
        string? brings = device is (_, < Right.Manage) ? null : person;
        var about = new HashSet<string>(StringComparer.Ordinal);
        for (int i = 0; i < entry.Changes.Count; i++)
        {
            if ((about.Add(SubjectOf(entry.Changes[i])) ? WhyNot(entry.Changes[i], right, brings, [.. entry.Changes.Take(i)])
                : "an earlier change in this entry has the same subject") is { } why) return $"change {i + 1}: {why}";
        }
        return null;
    }

    private string? WhyNot(Change change, Right right, string? own, Change[] before) => change switch
    {
        Change.Brings(var card) => WhyNotBrought(card, right, own, before),
        Change.Closes(var link) => right < Right.Manage ? "only a manager can close a link"
            : obj.Within(at, SealedTags.Link, link).Count == 0 ? "there is no such link" : null,
        Change.Gives(var person, var what) => WhyNotDecided(person, what, right),
        Change.Opens opens => WhyNotOpened(opens, right),
        Change.Strikes(var strike) => Has(SealedTags.Struck, SealedTags.StruckBy(strike.Device, strike.Person.KeyId.ToString()))
            ? "the device is already revoked" : null,   // An unknown device can be revoked too, because its card may arrive later.
        Change.Undoes(var undone) => WhyNotUndone(undone, right),
        // A right can also be taken from a person who already lacks it, because the entry that took it first may become void.
        Change.Takes(var person, var what) => WhyNotDecided(person, (Right)Math.Max((int)what, (int)_judge.OfPerson(person, at)), right),
        _ => "an entry that joins by a link cannot do anything else",
    };

    private string? WhyNotOpened(Change.Opens opens, Right right)
    {
        if (right < Right.Manage) return "only a manager can open a link";
        if (IsKnown(opens.Id)) return "the link's key is already used in this object";
        bool isSigned = Statement.IsSigned(Change.OpeningText(obj.Id, opens.Right, opens.Uses), Change.OpeningProtocol, opens.ByLink, opens.Link);
        return isSigned ? null : "the link has not signed this";
    }

    private string? WhyNotUndone(ContentHash undone, Right right)
    {
        if (right < Right.Own) return "only an owner can undo an entry";
        bool isBefore = obj.Scope.Log.TryIndex(undone, out int number) && number > 0 && obj.Scope.Log.Includes(at, number);
        return isBefore ? null : "there is no such entry before this one";
    }

    // Only owners give or take the right to manage, and only they change a manager's rights. Managers decide about all other people.
    private string? WhyNotDecided(string person, Right about, Right right)
    {
        if (obj.Owners.ContainsKey(person)) return "an owner has every right";
        var needed = about == Right.Manage ? Right.Own : Right.Manage;
        return right < needed ? "only a manager can give or take rights, and only an owner can appoint or demote a manager" : null;
    }

    private string? WhyNotBrought(Card card, Right right, string? own, Change[] others)
    {
        string person = card.Person.KeyId.ToString(), device = card.Device.KeyId.ToString();
        if (right < Right.Manage && own != person) return "only its person or a manager can add a device";
        if (IsKnown(device) && !(Has(SealedTags.Guest, device) && !Has(SealedTags.Device, device)
            && obj.CardOf(device, at)!.Person.Equals(card.Person))) return "the device's key is already used in this object";
        if (Has(SealedTags.Struck, SealedTags.StruckBy(device, person))) return "the person has revoked the device";
        int before = obj.Within(at, SealedTags.Brought, person).SelectMany(obj.CardsIn).Concat(others.OfType<Change.Brings>().Select(other => other.Card))
            .Where(other => other.Person.Equals(card.Person)).Select(other => other.Device).Distinct().Count();
        return before >= (right < Right.Manage ? DevicesMax : DevicesEverMax)
            ? $"the person has added {before} devices: a manager can add more, up to {DevicesEverMax}" : null;
    }

    private string? WhyNotIn(Change.Joins join, string author)
    {
        string person = join.Card.Person.KeyId.ToString();
        if (join.Card.Device.KeyId.ToString() != author) return "the joining device must write the join itself";
        if (_judge.OfPerson(person, at) > Right.None) return "a member cannot join again by a link: add this device with the member's recovery phrase";
        if (Has(SealedTags.TakenOf(Right.Read), person) || Has(SealedTags.Device, author) || Has(SealedTags.Struck, SealedTags.StruckBy(author, person)))
            return "a removed person or device cannot join again by a link: a manager must add them";
        if (_judge.Open(join.Link, at) is not { } link || link.Right != join.Right) return "the link is not open any more";
        if (obj.Within(at, SealedTags.Joined, join.Link).Count >= link.Uses) return $"the link is not open any more: it was for {link.Uses}";
        return Statement.IsSigned(Change.JoinText(author, obj.Id, obj.Scope.Log.PositionOf(at)), Change.JoinProtocol, join.ByLink, link.Link) ? null
            : "the link has not signed this";
    }

    // A key has only one role in an object: owner, person, device or link.
    private bool IsKnown(string key) => obj.Owners.ContainsKey(key)
        || new[] { SealedTags.Device, SealedTags.Guest, SealedTags.Link, SealedTags.Person }.Any(tag => Has(tag, key));

    private bool Has(string tag, string value) => obj.Within(at, tag, value).Count > 0;

    private static string SubjectOf(Change change) => change switch
    {
        Change.Brings(var card) => card.Device.KeyId.ToString(),
        Change.Closes(var link) => link,
        Change.Gives(var person, _) => person,
        Change.Opens opens => opens.Id,
        Change.Strikes(var strike) => strike.Device,
        Change.Takes(var person, _) => person,
        Change.Undoes(var entry) => entry.ToString(),
        _ => "",
    };

    private const int DevicesMax = 16;
    private const int DevicesEverMax = 256;
}
