using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Device revocations from all private objects in a store. Each is signed by the device's user, so it is valid in any object.</summary>
/// <remarks>They are read through the store's index, so passivated objects stay unloaded.</remarks>
/// <param name="journal">The store.</param>
internal sealed class KnownRevocations(IJournal journal)
{
    private readonly StoredPrivateObjects _objects = new(journal);
    private Dictionary<ContentHash, (long Entries, DeviceRevocation[] Strikes)> _cache = [];

    /// <summary>Returns all revocations, without duplicates.</summary>
    public IReadOnlyList<DeviceRevocation> All()
    {
        var before = _cache;
        var now = new Dictionary<ContentHash, (long Entries, DeviceRevocation[] Strikes)>();
        foreach (var one in _objects.Current())
        {
            bool isSame = before.TryGetValue(one.ObjectId, out var known) && known.Entries == one.EntryCount;
            now[one.ObjectId] = isSame ? known : (one.EntryCount, [.. ReadFrom(one.ObjectId)]);
        }
        _cache = now;
        return [.. now.Values.SelectMany(one => one.Strikes).DistinctBy(revocation => (revocation.Device, revocation.Person.KeyId))];
    }

    /// <summary>Returns the revocations in one object.</summary>
    public IEnumerable<DeviceRevocation> ReadFrom(ContentHash id)
    {
        var keys = new TagCode.KeyPool();
        ContentHash[] entries = [.. journal.ReadIndex(id).Where(HasRevocation).Select(entry => entry.Header.Hash)];
        return entries.SelectMany(entry => ChangesIn(id, entry)).OfType<AccessChange.Strikes>().Select(change => change.Strike);

        bool HasRevocation(IndexedEntry entry) =>
            TagCode.TryDecode(entry.Tags.Span, keys, out var tags) && tags.Any(tag => tag.Key == PrivateTags.RevokedDevice);
    }

    private IReadOnlyList<AccessChange> ChangesIn(ContentHash id, ContentHash entry)
    {
        if (!journal.TryReadPayload(id, entry, out var stored) || !LiteralReader.TryRead(stored.Span, out var payload, out _)) return [];
        return payload is Literal.Map map ? PrivateEntry.Read(map, isVerified: true, out _)?.Changes ?? [] : [];
    }
}
