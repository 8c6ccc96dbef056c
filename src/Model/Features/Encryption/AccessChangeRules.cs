namespace Hhs.Model;

/// <summary>Checks that the author of a new entry in an end-to-end encrypted object has the rights that the entry needs.</summary>
/// <remarks>
/// The rights are those at the version that the entry is based on. Changes of rights in the entry itself do not count yet.
/// Source: docs/protocol/private.md#payloads.
/// </remarks>
internal sealed class AccessChangeRules(PrivateObject obj, DagVersion at)
{
    private readonly RightsJudge _judge = obj.JudgeFrom(at);

    /// <summary>Returns the reason why the entry is not allowed at this version, or null if it is allowed.</summary>
    public string? Validate(PrivateEntry entry)
    {
        var right = _judge.Of(entry.Author, at);
        if (entry.Changes is [AccessChange.Joins join] && entry is { Content: null, Needs.Count: 0 })
            return right == Right.None ? ValidateJoin(join, entry.Author) : "a device that already has access cannot join by a link";
        if (entry.Content is not null && entry.Changes.Count > 0) return "an entry that changes rights cannot also have content";
        if (entry.Content is not null && right < Right.Write) return "the author may not write";
        // A device has no right that its person lacks, so the remaining rules cannot refuse a device's content.
        if (entry.Content is not null && !obj.Owners.ContainsKey(entry.Author)) return null;
        bool revokesItself = entry.Changes.Any(change => change is AccessChange.Strikes(var strike) && strike.Device == entry.Author);
        // The revocation would cancel the other changes in the same entry, because their author is the revoked device.
        if (revokesItself && entry.Changes.Count > 1) return "a device that revokes itself cannot make other changes in the same entry";
        // The author is either a device key or a member's personal key, which comes from the recovery phrase. A personal key may only add and revoke devices.
        var device = _judge.DeviceOf(entry.Author, at);
        string person = device?.Person ?? entry.Author;
        bool isByPersonKey = right == Right.None && entry is { Keys: null, Needs.Count: 0, Changes.Count: > 0 }
            && entry.Changes.All(change => change is AccessChange.AddDevice or AccessChange.Strikes);
        if (_judge.OfPerson(person, at) < Right.Read || (right == Right.None && !isByPersonKey)) return "the author may not read";
        // A device that joined through an invitation link has only the link's right.
        // If it could add a device for its member, the new device would get all of the member's rights.
        // A thief could exploit that, so it is forbidden.
        string? ownPerson = device is (_, < Right.Manage) ? null : person;
        var subjects = new HashSet<string>(StringComparer.Ordinal);
        for (int i = 0; i < entry.Changes.Count; i++)
        {
            if ((subjects.Add(SubjectOf(entry.Changes[i])) ? Validate(entry.Changes[i], right, ownPerson, [.. entry.Changes.Take(i)])
                : "an earlier change in this entry has the same subject") is { } why) return $"change {i + 1}: {why}";
        }
        return null;
    }

    /// <summary>Splits changes into as few entries as the rules allow, in the same order.</summary>
    /// <remarks>Two changes can have the same subject by a guest's choice: she can use her invitation's key as her personal key.</remarks>
    public static IEnumerable<AccessChange[]> SplitIntoEntries(IEnumerable<AccessChange> changes)
    {
        List<AccessChange> entry = [];
        foreach (var change in changes)
        {
            if (entry.Count == PrivateEntry.ChangesMax || entry.Exists(other => SubjectOf(other) == SubjectOf(change)))
            {
                yield return [.. entry];
                entry.Clear();
            }
            entry.Add(change);
        }
        if (entry.Count > 0) yield return [.. entry];
    }

    private string? Validate(AccessChange change, Right right, string? ownPerson, AccessChange[] earlierChanges) => change switch
    {
        AccessChange.AddDevice(var card) => ValidateAddDevice(card, right, ownPerson, earlierChanges),
        AccessChange.Closes(var link) => right < Right.Manage ? "only a manager can close a link"
            : obj.EntriesTagged(at, PrivateTags.Link, link).Count == 0 ? "there is no such link" : null,
        AccessChange.GrantRight(var person, var changedRight) => ValidateRightChange(person, changedRight, right),
        AccessChange.OpenLink opens => ValidateOpenLink(opens, right),
        AccessChange.Strikes(var strike) => HasTag(PrivateTags.RevokedDevice, PrivateTags.RevokedDeviceValue(strike.Device, strike.Person.KeyId.ToString()))
            // A device that is not known yet can be revoked too, because the entry that adds it may arrive later.
            ? "the device is already revoked" : null,
        AccessChange.UndoEntry(var undone) => ValidateUndo(undone, right),
        // Removing a right a second time is allowed, because the first removal may be cancelled later.
        // For example, its author may turn out not to have been a manager.
        AccessChange.Takes(var person, var changedRight) =>
            ValidateRightChange(person, (Right)Math.Max((int)changedRight, (int)_judge.OfPerson(person, at)), right),
        _ => "an entry that joins by a link cannot do anything else",
    };

    private string? ValidateOpenLink(AccessChange.OpenLink opens, Right right)
    {
        if (right < Right.Manage) return "only a manager can open a link";
        if (IsKeyUsed(opens.Id)) return "the link's key is already used in this object";
        var statement = AccessChange.OpeningStatement(obj.Id, opens.Right, opens.Uses);
        bool isSigned = SignedStatement.IsSigned(statement, AccessChange.OpeningProtocol, opens.ByLink, opens.Link);
        return isSigned ? null : "the link has not signed this";
    }

    private string? ValidateUndo(ContentHash undone, Right right)
    {
        if (right < Right.Own) return "only an owner can undo an entry";
        bool isBefore = obj.Scope.Log.TryIndex(undone, out int number) && number > 0 && obj.Scope.Log.Includes(at, number);
        return isBefore ? null : "there is no such entry before this one";
    }

    // Returns the reason why an author with `right` may not give or remove `changedRight` for `person`, or null if that is allowed.
    // Only owners may appoint a manager or change a manager's rights. Managers may change the rights of all other members, except owners.
    private string? ValidateRightChange(string person, Right changedRight, Right right)
    {
        if (obj.Owners.ContainsKey(person)) return "an owner has every right";
        var needed = changedRight == Right.Manage ? Right.Own : Right.Manage;
        return right < needed ? "only a manager can give or take rights, and only an owner can appoint or demote a manager" : null;
    }

    private string? ValidateAddDevice(Card card, Right right, string? ownPerson, AccessChange[] earlierChanges)
    {
        string person = card.Person.KeyId.ToString(), device = card.Device.KeyId.ToString();
        if (right < Right.Manage && ownPerson != person) return "only its person or a manager can add a device";
        // A device can have joined as several people. Any of them counts, so that the order of arrival does not matter.
        bool isGuestsFirstCard = !HasTag(PrivateTags.Device, device) && obj.Claims.JoinsOf(device, at).Any(join => join.Person == person);
        if (IsKeyUsed(device) && !isGuestsFirstCard) return "the device's key is already used in this object";
        if (HasTag(PrivateTags.RevokedDevice, PrivateTags.RevokedDeviceValue(device, person))) return "the person has revoked the device";
        var addedEarlier = earlierChanges.OfType<AccessChange.AddDevice>().Select(other => other.Card).Where(other => other.Person.Equals(card.Person));
        int deviceCount = obj.Claims.DevicesAddedFor(person, at).Union(addedEarlier.Select(other => other.Device.KeyId.ToString())).Count();
        return deviceCount >= (right < Right.Manage ? DevicesMax : DevicesByManagerMax)
            ? $"the person has added {deviceCount} devices: a manager can add more, up to {DevicesByManagerMax}" : null;
    }

    private string? ValidateJoin(AccessChange.Joins join, string author)
    {
        string person = join.Card.Person.KeyId.ToString();
        if (join.Card.Device.KeyId.ToString() != author) return "the joining device must write the join itself";
        if (_judge.OfPerson(person, at) > Right.None) return "a member cannot join again by a link: add this device with the member's recovery phrase";
        if (HasTag(PrivateTags.TakenOf(Right.Read), person) || HasTag(PrivateTags.Device, author)
            || HasTag(PrivateTags.RevokedDevice, PrivateTags.RevokedDeviceValue(author, person)))
            return "a removed person or device cannot join again by a link: a manager must add them";
        if (_judge.OpenLinkAt(join.Link, at) is not { } link || link.Right != join.Right) return "the link is not open any more";
        if (obj.EntriesTagged(at, PrivateTags.Joined, join.Link).Count >= link.Uses) return $"the link is not open any more: it was for {link.Uses}";
        var statement = AccessChange.JoinStatement(author, obj.Id, obj.Scope.Log.PositionOf(at));
        return SignedStatement.IsSigned(statement, AccessChange.JoinProtocol, join.ByLink, link.Link) ? null : "the link has not signed this";
    }

    // Returns true if the key is already used in this object, as the key of an owner, a member, a device or an invitation link.
    // A key may have only one of these roles.
    private bool IsKeyUsed(string key) => obj.Owners.ContainsKey(key)
        || new[] { PrivateTags.Device, PrivateTags.Guest, PrivateTags.Link, PrivateTags.Person }.Any(tag => HasTag(tag, key));

    private bool HasTag(string tag, string value) => obj.EntriesTagged(at, tag, value).Count > 0;

    private static string SubjectOf(AccessChange change) => change switch
    {
        AccessChange.AddDevice(var card) => card.Device.KeyId.ToString(),
        AccessChange.Closes(var link) => link,
        AccessChange.GrantRight(var person, _) => person,
        AccessChange.OpenLink opens => opens.Id,
        AccessChange.Strikes(var strike) => strike.Device,
        AccessChange.Takes(var person, _) => person,
        AccessChange.UndoEntry(var entry) => entry.ToString(),
        _ => "",
    };

    private const int DevicesMax = 16;
    private const int DevicesByManagerMax = 256;
}
