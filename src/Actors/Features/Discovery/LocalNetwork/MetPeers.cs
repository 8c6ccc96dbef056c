using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Actors.LocalDiscovery;

/// <summary>Peers with whom objects were synced, kept in the node's store as settings <c>met/ID</c>: they are recognized when they are near.</summary>
internal sealed class MetPeers(IJournal journal)
{
    /// <summary>Who takes part in an object, as far as it is known here: those who were met, and those by whose invitation it came.</summary>
    public IReadOnlyList<KeyId> KeysOf(ContentHash id)
    {
        var inviters = new Inviters(journal).Of(id)?.Peers ?? [];
        return [.. Met(id).Union(inviters.Select(peer => new KeyId(peer.KeyId)))];
    }

    /// <summary>Keeps that these take part in an object, in the place of those who were met first.</summary>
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

    private const int KeysMax = 64;   // of one object
}
