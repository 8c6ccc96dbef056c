namespace Hhs.Model;

/// <summary>Tracks who may read a private object at one version, which encryption key to use, and who already has that key.</summary>
/// <remarks>
/// Computing this from scratch examines every member.
/// So an instance is updated entry by entry as long as members are only added, and adding the thousandth member costs as much as adding the
/// first. After any other change, such as a removal, <see cref="KeyRotation"/> computes a new instance from scratch.
/// </remarks>
internal sealed class KeyHolders
{
    private readonly PrivateObject _obj;
    private readonly HashSet<ContentHash> _holders;
    private readonly HashSet<ContentHash> _readers;

    /// <summary>Records the readers of a private object, and finds those that lack the current encryption key.</summary>
    /// <param name="obj">The private object.</param>
    /// <param name="from">The version that this instance describes, reduced to its latest entries about rights and keys.</param>
    /// <param name="epoch">The name of the key to encrypt with, or null if a new key must be created.</param>
    /// <param name="readers">All who may read at that version.</param>
    /// <param name="holders">The key ids of all who may already have that key.</param>
    public KeyHolders(PrivateObject obj, DagVersion from, ContentHash? epoch, IReadOnlyList<KeyRecipient> readers, HashSet<ContentHash> holders)
    {
        (_obj, From, Epoch, _holders) = (obj, from, epoch, holders);
        _readers = [.. readers.Select(reader => reader.Id)];
        Missing = [.. readers.Where(reader => !holders.Contains(reader.Id))];
    }

    public DagVersion From { get; private set; }

    public ContentHash? Epoch { get; }

    /// <summary>Key ids of the readers.</summary>
    public IReadOnlySet<ContentHash> Readers => _readers;

    /// <summary>The readers who lack the key.</summary>
    public IReadOnlyList<KeyRecipient> Missing { get; private set; }

    /// <summary>True if all readers that lack the key were just added, so that they have no earlier key either.</summary>
    public bool AreMissingNew { get; private set; }

    /// <summary>Updates this instance to a later version. Returns false if that is not possible, and the instance must then be discarded.</summary>
    /// <param name="from">The latest entries about rights and keys in the later version.</param>
    /// <param name="at">The later version.</param>
    public bool TryAdvance(DagVersion from, DagVersion at)
    {
        var log = _obj.Scope.Log;
        if (Epoch is null || !log.Includes(from, From)) return false;
        var newcomers = new List<KeyRecipient>();
        foreach (int entry in log.EntriesBetween(From, from, _obj.PlainEntries))
        {
            if (!log.Includes(log.VersionOf(entry), From)) return false;
            var parsed = _obj.EntryAt(entry);
            if (parsed.Needs.Count > 0) return false;   // A request can use an invitation link.
            if (!parsed.Changes.All(change => TryApplyAddition(change, newcomers, at))) return false;
            if (parsed.Keys is not null && !TryApplyKeyBoxes(_obj.Boxes.DeliveryIn(entry))) return false;
        }
        var stillMissing = Missing.Where(reader => !_holders.Contains(reader.Id)).ToList();
        AreMissingNew |= stillMissing.Count == 0;
        Missing = [.. stillMissing, .. newcomers.Where(reader => !_holders.Contains(reader.Id))];
        From = from;
        return true;
    }

    private bool TryApplyAddition(AccessChange change, List<KeyRecipient> newcomers, DagVersion at) => change switch
    {
        // A further grant can use up a link, or end a dispute about other people too.
        AccessChange.GrantRight(var person, _) => _obj.GrantsTo(person, Right.Read, at).Count() == 1 && TryAddDevicesOf(person, newcomers, at),
        AccessChange.AddDevice(var card) => IsFirstCard(card.Device.KeyId.ToString(), at) && TryAddDevicesOf(card.Person.KeyId.ToString(), newcomers, at),
        _ => false,
    };

    // Returns true if the device has exactly one card, and never joined by an invitation link.
    // A card is a signed statement of which person the device belongs to.
    // A second card could name another person, and would then take the device's access away. The incremental update cannot handle a loss of access.
    private bool IsFirstCard(string device, DagVersion at) => _obj.Claims.Of(device, at).Count() == 1;

    private bool TryAddDevicesOf(string person, List<KeyRecipient> newcomers, DagVersion at)
    {
        // Give up the incremental update if this person has ever revoked a device.
        // Once the person can read, such a revocation may require a new key. Only the computation from scratch checks that.
        if (_obj.Scope.TagsWithKey(PrivateTags.RevokedDevice).Any(tag => tag.Value.EndsWith(person, StringComparison.Ordinal))) return false;
        foreach (string device in _obj.DevicesNamedBy(person, at))
        {
            var id = ContentHash.Parse(device);
            var reader = _obj.KeyPolicyAt(at).RecipientOf(device);
            if (reader is null && _readers.Contains(id)) return false;
            if (reader is not null && _readers.Add(id)) newcomers.Add(reader);
        }
        return true;
    }

    private bool TryApplyKeyBoxes(KeyDelivery delivery)
    {
        if (delivery.Epoch != Epoch || !_readers.Contains(delivery.Author)) return false;
        ContentHash[] recipients = [.. _obj.Boxes.RecipientsOf(delivery)];
        _holders.UnionWith(recipients);
        return _readers.IsSupersetOf(recipients);
    }
}
