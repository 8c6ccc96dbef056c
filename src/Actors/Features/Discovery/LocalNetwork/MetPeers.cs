using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Actors.LocalDiscovery;

/// <summary>
/// Stores the keys of the peers that synced each object, so that local discovery can recognize them later. Uses the store settings <c>met/ID</c>.
/// </summary>
internal sealed class MetPeers(IJournal journal)
{
    /// <summary>Returns the keys that are known to sync an object: earlier peers, and the peers named in the object's invitations.</summary>
    public IReadOnlyList<KeyId> KeysOf(ContentHash id)
    {
        var inviters = new Inviters(journal).Of(id)?.Peers ?? [];
        return [.. Met(id).Union(inviters.Select(peer => new KeyId(peer.KeyId)))];
    }

    /// <summary>Records that these keys sync an object. If the list is full, the oldest keys are removed.</summary>
    public void Add(ContentHash id, IEnumerable<KeyId> keys)
    {
        var before = Met(id);
        KeyId[] all = [.. keys.Except(before), .. before];
        if (all.Length > before.Count) journal.PutSetting(StoreKeys.Met + id, all.Take(KeysMax).SelectMany(key => key.Hash.ToBytes()).ToArray());
    }

    private List<KeyId> Met(ContentHash id)
    {
        var met = new List<KeyId>();
        if (!journal.TryGetSetting(StoreKeys.Met + id, out var kept)) return met;
        for (int at = 0; at + ContentHash.SizeBytes <= kept.Length; at += ContentHash.SizeBytes)
            met.Add(new(ContentHash.FromDigest(kept.Span.Slice(at, ContentHash.SizeBytes))));
        return met;
    }

    private const int KeysMax = 64;   // The limit applies to each object.
}
