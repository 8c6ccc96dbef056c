using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>
/// Stores the keys of the peers that synced each object, so that local discovery can recognize those peers later.
/// The keys are saved in the store's settings, under <c>met/</c> followed by the object's id.
/// </summary>
internal sealed class KnownPeerStore(IJournal journal)
{
    /// <summary>Returns the keys that are known to sync an object: earlier peers, and the peers named in the object's invitations.</summary>
    public IReadOnlyList<KeyId> KeysOf(ContentHash id)
    {
        var inviters = new StoredInviters(journal).Of(id)?.Peers ?? [];
        return [.. ReadKeys(id).Union(inviters.Select(peer => new KeyId(peer.KeyId)))];
    }

    /// <summary>Records that these keys sync an object. If the list is full, the oldest keys are removed.</summary>
    public void Add(ContentHash id, IEnumerable<KeyId> keys)
    {
        var before = ReadKeys(id);
        KeyId[] all = [.. keys.Except(before), .. before];
        if (all.Length > before.Count) journal.PutSetting(StoreKeys.MetPeers + id, all.Take(KeysMax).SelectMany(key => key.Hash.ToBytes()).ToArray());
    }

    private List<KeyId> ReadKeys(ContentHash id)
    {
        var keys = new List<KeyId>();
        if (!journal.TryGetSetting(StoreKeys.MetPeers + id, out var stored)) return keys;
        for (int offset = 0; offset + ContentHash.SizeBytes <= stored.Length; offset += ContentHash.SizeBytes)
            keys.Add(new(ContentHash.FromDigest(stored.Span.Slice(offset, ContentHash.SizeBytes))));
        return keys;
    }

    private const int KeysMax = 64;   // The maximum number of peer keys that are stored for each object.
}
