namespace Hhs.Model.Types.Sealed;

/// <summary>The readers at one version, the epoch to encrypt with, and the holders of that epoch's key.</summary>
/// <remarks>
/// Computing these from scratch visits every member. While members are only added, the result is updated entry by entry,
/// so adding the thousandth member costs as much as adding the first. After any change that could exclude a reader or needs a full check,
/// <see cref="KeyKeeper"/> computes the result from scratch.
/// </remarks>
internal sealed class KeyHolders
{
    private readonly SealedObject _obj;
    private readonly HashSet<ContentHash> _knowers;
    private readonly HashSet<ContentHash> _readers;

    /// <param name="obj">The private object.</param>
    /// <param name="from">The latest entries about rights and keys that the result reflects.</param>
    /// <param name="epoch">The epoch to encrypt with, or null if a new epoch is needed.</param>
    /// <param name="readers">The readers.</param>
    /// <param name="knowers">The key ids of all possible holders of the epoch's key.</param>
    public KeyHolders(SealedObject obj, DagVersion from, ContentHash? epoch, IReadOnlyList<Reader> readers, HashSet<ContentHash> knowers)
    {
        (_obj, From, Epoch, _knowers) = (obj, from, epoch, knowers);
        _readers = [.. readers.Select(reader => reader.Id)];
        Missing = [.. readers.Where(reader => !knowers.Contains(reader.Id))];
    }

    public DagVersion From { get; private set; }

    public ContentHash? Epoch { get; }

    /// <summary>Key ids of the readers.</summary>
    public IReadOnlySet<ContentHash> Readers => _readers;

    /// <summary>The readers who lack the key.</summary>
    public IReadOnlyList<Reader> Missing { get; private set; }

    /// <summary>True if all readers that lack the key were just added, so that they have no earlier key either.</summary>
    public bool AreMissingNew { get; private set; }

    /// <summary>Updates this instance to a later version. Returns false if that is not possible, and the instance must then be discarded.</summary>
    /// <param name="from">The latest entries about rights and keys in the later version.</param>
    /// <param name="at">The later version.</param>
    public bool TryFollow(DagVersion from, DagVersion at)
    {
        var log = _obj.Scope.Log;
        if (Epoch is null || !log.Includes(from, From)) return false;
        var newcomers = new List<Reader>();
        foreach (int entry in log.EntriesBetween(From, from, TagFilter.Of(_obj.Scope.Tag(SealedTags.Plain.Key, SealedTags.Plain.Value))))
        {
            if (!log.Includes(log.VersionOf(entry), From)) return false;
            var said = _obj.EntryAt(entry);
            if (!said.Changes.All(change => TryLetIn(change, newcomers, at))) return false;
            if (said.Keys is { } keys && !TryHandOut(keys, ContentHash.Parse(said.Author), at)) return false;
        }
        var stillMissing = Missing.Where(reader => !_knowers.Contains(reader.Id)).ToList();
        AreMissingNew |= stillMissing.Count == 0;
        Missing = [.. stillMissing, .. newcomers.Where(reader => !_knowers.Contains(reader.Id))];
        From = from;
        return true;
    }

    private bool TryLetIn(Change change, List<Reader> newcomers, DagVersion at) => change switch
    {
        Change.Gives(var person, _) => TryAddDevicesOf(person, newcomers, at),
        Change.Brings(var card) => IsFirstCard(card.Device.KeyId.ToString(), at) && TryAddDevicesOf(card.Person.KeyId.ToString(), newcomers, at),
        _ => false,
    };

    // A second card can name another person, and the device then belongs to nobody.
    private bool IsFirstCard(string device, DagVersion at) =>
        _obj.Within(at, SealedTags.Device, device).SelectMany(_obj.CardsIn).Count(card => card.Device.KeyId.ToString() == device) == 1
        && _obj.Within(at, SealedTags.Guest, device).Count == 0;

    private bool TryAddDevicesOf(string person, List<Reader> newcomers, DagVersion at)
    {
        // A person's device revocations take effect once the person has read access, so they need a full check.
        if (_obj.Scope.TagsWithKey(SealedTags.Struck).Any(tag => tag.Value.EndsWith(person, StringComparison.Ordinal))) return false;
        foreach (string device in _obj.DevicesNamedBy(person, at))
        {
            var id = ContentHash.Parse(device);
            var reader = Reader.OfDevice(_obj, device, at);
            if (reader is null && _readers.Contains(id)) return false;
            if (reader is not null && _readers.Add(id)) newcomers.Add(reader);
        }
        return true;
    }

    private bool TryHandOut(EpochKeys keys, ContentHash author, DagVersion at)
    {
        if (keys.Carries is not null) return false;
        if (keys.Epoch != Epoch) return true;
        if (!_knowers.Contains(author)) return false;
        foreach (var id in keys.Boxes.SelectMany(box => _obj.NamedBy(box.Hint)).Where(id => !_knowers.Contains(id)))
        {
            // A full check is also needed if the recipient has written entries: its earlier boxes begin to count once it has the key.
            if (!_readers.Contains(id) || _obj.Within(at, SealedTags.Author, id.ToString()).Count > 0) return false;
            _knowers.Add(id);
        }
        return true;
    }
}
