namespace Hhs.Model;

/// <summary>Says for whom the key boxes of an entry are. A box names its recipient only by a hint: the first four bytes of the key id.</summary>
internal sealed class BoxIndex(PrivateObject obj)
{
    private readonly DagLog _log = obj.Scope.Log;
    private readonly Dictionary<int, KeyDelivery> _deliveries = [];
    private readonly Dictionary<uint, HashSet<ContentHash>> _keyIdsByHint = [];
    private (int Count, DagVersion Version) _indexed = (0, DagVersion.Empty);

    /// <summary>Returns the summary of an entry that has keys.</summary>
    public KeyDelivery DeliveryIn(int entry)
    {
        if (_deliveries.TryGetValue(entry, out var known)) return known;
        var keys = obj.EntryAt(entry).Keys!;
        var hints = keys.Boxes.ToLookup(box => box.IsShort, box => box.Hint);
        var author = ContentHash.Parse(obj.AuthorOf(entry));
        return _deliveries[entry] = new(entry, author, keys.Epoch, [.. keys.Carries?.Keys ?? []], keys.After, [.. hints[true]], [.. hints[false]]);
    }

    /// <summary>Returns the key ids for which an entry has a box.</summary>
    public IEnumerable<ContentHash> RecipientsOf(KeyDelivery delivery) => RecipientsOf(delivery, delivery.LongHints.Concat(delivery.ShortHints));

    /// <summary>Returns the key ids that some of an entry's hints stand for.</summary>
    public IEnumerable<ContentHash> RecipientsOf(KeyDelivery delivery, IEnumerable<uint> hints)
    {
        if (_indexed.Count != _log.Count) IndexNewKeyIds();
        return hints.SelectMany(hint => Resolve(hint, delivery.Entry));
    }

    // A removed member can invent a device with a reader's hint. The box is then for the device that could read when the box was written.
    private HashSet<ContentHash> Resolve(uint hint, int entry)
    {
        var ids = _keyIdsByHint.GetValueOrDefault(hint) ?? [];
        if (ids.Count < 2) return ids;
        var policy = obj.KeyPolicyAt(_log.VersionOf(entry));
        var readers = ids.Where(id => policy.RecipientOf(id.ToString()) is not null).ToHashSet();
        return readers.Count > 0 ? readers : ids;
    }

    private void IndexNewKeyIds()
    {
        var ids = PrivateTags.OfRecipients.SelectMany(NewValuesOf).Concat(obj.Owners.Keys);
        foreach (var id in ids.Select(id => ContentHash.Parse(id)))
        {
            uint hint = KeyBox.HintIn(id.ToBytes());
            if (!_keyIdsByHint.TryAdd(hint, [id])) _keyIdsByHint[hint].Add(id);
        }
        _indexed = (_log.Count, _log.FrontierVersion);

        IEnumerable<string> NewValuesOf(string key) =>
            obj.EntriesWithKey(_indexed.Version, _log.FrontierVersion, key).SelectMany(entry => obj.Scope.TagsOf(entry, key)).Select(tag => tag.Value);
    }
}

/// <summary>The <see cref="EpochKeys"/> of an entry, without their encrypted bytes.</summary>
internal sealed record KeyDelivery(
    int Entry, ContentHash Author, ContentHash Epoch, ContentHash[] Carries, ContentHash? After, uint[] ShortHints, uint[] LongHints);
