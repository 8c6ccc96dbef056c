namespace Hhs.Model.Types.Sealed;

/// <summary>The readers at one version, the epoch to write under, and who has its key.</summary>
/// <remarks>
/// Working that out looks at every member. While people are only let in, it can be carried forward entry by entry, so the thousandth costs what the first did.
/// Anything that could shut somebody out, or needs a second look, ends that: <see cref="KeyKeeper"/> then works it out anew.
/// </remarks>
internal sealed class KeyHolders
{
    private readonly SealedObject _obj;
    private readonly HashSet<ContentHash> _knowers;
    private readonly HashSet<ContentHash> _readers;

    /// <param name="obj">The object.</param>
    /// <param name="from">The plain entries that this is true of.</param>
    /// <param name="epoch">The epoch; null where a new one has to be made.</param>
    /// <param name="readers">The readers.</param>
    /// <param name="knowers">Everybody who can have the epoch's key.</param>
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

    /// <summary>Whether all who lack the key have just come in, so that they have no earlier one either.</summary>
    public bool AreMissingNew { get; private set; }

    /// <summary>Carries it forward to a later version. After false it is of no use any more.</summary>
    /// <param name="from">The plain entries of that version.</param>
    /// <param name="at">The version.</param>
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

    // A second card can make a device nobody's.
    private bool IsFirstCard(string device, DagVersion at) =>
        _obj.Within(at, SealedTags.Device, device).SelectMany(_obj.CardsIn).Count(card => card.Device.KeyId.ToString() == device) == 1
        && _obj.Within(at, SealedTags.Guest, device).Count == 0;

    private bool TryAddDevicesOf(string person, List<Reader> newcomers, DagVersion at)
    {
        // A person's removals of devices begin to count when the person reads.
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
            // Boxes that somebody wrote without the key count once that author has it.
            if (!_readers.Contains(id) || _obj.Within(at, SealedTags.Author, id.ToString()).Count > 0) return false;
            _knowers.Add(id);
        }
        return true;
    }
}
