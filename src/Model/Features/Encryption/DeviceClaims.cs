namespace Hhs.Model;

/// <summary>Says which person each card of a private object names. Cards are large, so it prefers the tags, and parses an entry at most once.</summary>
internal sealed class DeviceClaims(PrivateObject obj)
{
    private readonly Dictionary<(int Entry, string Device), DeviceClaim> _claims = [];
    private readonly Dictionary<DeviceClaim, BoxKeys> _boxKeys = [];

    /// <summary>Returns the cards and joins of a device in the history of a version.</summary>
    public IEnumerable<DeviceClaim> Of(string device, DagVersion at) => CardsOf(device, at).Concat(JoinsOf(device, at));

    /// <summary>Returns the cards that add a device directly.</summary>
    public IEnumerable<DeviceClaim> CardsOf(string device, DagVersion at) =>
        obj.EntriesTagged(at, PrivateTags.Device, device).Select(entry => In(entry, device));

    /// <summary>Returns the joins of a device, including void ones.</summary>
    public IEnumerable<DeviceClaim> JoinsOf(string device, DagVersion at) =>
        obj.EntriesTagged(at, PrivateTags.Guest, device).Select(entry => In(entry, device));

    /// <summary>Returns the devices that were added directly for a person. A device can occur several times.</summary>
    public IEnumerable<string> DevicesAddedFor(string person, DagVersion at) => obj.EntriesTagged(at, PrivateTags.CardPerson, person)
        .SelectMany(entry => obj.Scope.TagsOf(entry, PrivateTags.Device), (entry, tag) => In(entry, tag.Value))
        .Where(claim => claim.Person == person).Select(claim => claim.Device);

    /// <summary>Returns the join in an entry, or null if the entry is no join.</summary>
    public DeviceClaim? JoinIn(int entry) => ValueOf(entry, PrivateTags.Guest) is { } device ? In(entry, device) : null;

    /// <summary>Returns the public keys on a card, with which others encrypt keys for the device.</summary>
    public BoxKeys BoxKeysOf(DeviceClaim claim)
    {
        if (_boxKeys.TryGetValue(claim, out var known)) return known;
        return _boxKeys[claim] = obj.CardsIn(claim.Entry).First(card => card.Device.KeyId.ToString() == claim.Device).Boxes;
    }

    private DeviceClaim In(int entry, string device)
    {
        if (_claims.TryGetValue((entry, device), out var known)) return known;
        if (ValueOf(entry, PrivateTags.Joined) is { } link) return _claims[(entry, device)] = JoinFromTags(entry, device, link);
        // The tags do not say which card is whose, so they suffice only for the cards of one person.
        string[] persons = [.. obj.Scope.TagsOf(entry, PrivateTags.CardPerson).Select(tag => tag.Value).Distinct()];
        if (persons is [var person]) return _claims[(entry, device)] = new(entry, device, person, Link: null, Right.Own);
        foreach (var card in obj.CardsIn(entry))
        {
            DeviceClaim claim = new(entry, card.Device.KeyId.ToString(), card.Person.KeyId.ToString(), Link: null, Right.Own);
            _claims[(entry, claim.Device)] = claim;
        }
        return _claims[(entry, device)];
    }

    // A join is the only change of its entry, so the tags say everything. Reading the payload could unpack a whole block of the store.
    private DeviceClaim JoinFromTags(int entry, string device, string link)
    {
        var limit = ValueOf(entry, PrivateTags.RightOf(Right.Write)) is null ? Right.Read : Right.Write;
        return new(entry, device, ValueOf(entry, PrivateTags.Person)!, link, limit);
    }

    private string? ValueOf(int entry, string key) => obj.Scope.TagsOf(entry, key).Select(tag => tag.Value).FirstOrDefault();
}

/// <summary>The statement of a card that a device belongs to a person.</summary>
/// <param name="Entry">The entry with the card.</param>
/// <param name="Device">The device's key id.</param>
/// <param name="Person">The person's key id.</param>
/// <param name="Link">The invitation link by which the device joins, or null if the device is added directly.</param>
/// <param name="Limit">The highest right that this card can give the device.</param>
internal sealed record DeviceClaim(int Entry, string Device, string Person, string? Link, Right Limit);
