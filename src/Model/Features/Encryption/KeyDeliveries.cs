namespace Hhs.Model;

/// <summary>Finds out who has which key of a private object, from the entries in which current readers have sent keys.</summary>
/// <remarks>
/// <para>Other authors' entries are not read. Their boxes may be false. And if such an author has a reader's key, a reader's entry shows that too:
/// it has a box for that author, or for the link or former reader from which the key came.</para>
/// <para>A long box opens with the reader's private key alone. A short box also needs an earlier key, so short boxes form a chain back to a long one.
/// One false box breaks the chain permanently. A device can then ask for the key again, but a recovery phrase on paper cannot.</para>
/// Source: docs/protocol/private.md#whose-key.
/// </remarks>
internal sealed class KeyDeliveries
{
    private readonly PrivateObject _obj;
    private readonly Keyring _keys;
    private readonly KeyDelivery[] _newestFirst;
    private readonly ILookup<ContentHash, KeyDelivery> _byEpoch;
    private readonly ILookup<ContentHash, ContentHash> _carriers;
    private readonly bool _hasOtherAuthors;

    /// <summary>Collects the entries with keys that the given readers have written in the history of a version.</summary>
    public KeyDeliveries(PrivateObject obj, Keyring keys, IReadOnlySet<ContentHash> readers, DagVersion at)
    {
        (_obj, _keys) = (obj, keys);
        var all = obj.EntriesWithKey(DagVersion.Empty, at, PrivateTags.Epoch);
        _newestFirst = [.. all.Reverse().Where(entry => readers.Contains(ContentHash.Parse(obj.AuthorOf(entry)))).Select(obj.Boxes.DeliveryIn)];
        _hasOtherAuthors = _newestFirst.Length < all.Count;
        _byEpoch = _newestFirst.ToLookup(delivery => delivery.Epoch);
        _carriers = _newestFirst.SelectMany(delivery => delivery.Carries, (delivery, older) => (Older: older, Newer: delivery.Epoch))
            .ToLookup(pair => pair.Older, pair => pair.Newer);
    }

    /// <summary>The epochs that a reader has created and whose keys this device has, the newest first.</summary>
    public IEnumerable<ContentHash> Epochs => _newestFirst.Where(IsCreation).Select(delivery => delivery.Epoch);

    /// <summary>True if the latest sender gave a key to somebody who must get none, as an older release can do.</summary>
    public bool EndsWithForbiddenBox => _newestFirst is [var last, ..] && HasForbiddenBox(last);

    /// <summary>Returns all who were sent a key, or a newer key that carries it. This device must have the key.</summary>
    public HashSet<ContentHash> HoldersOf(ContentHash epoch)
    {
        HashSet<ContentHash> holders = [ContentHash.Parse(_obj.AuthorOf(_keys.CreationEntryOf(epoch)!.Value))];
        foreach (var delivery in WithCarriers(epoch).SelectMany(each => _byEpoch[each]))
        {
            if (IsCreation(delivery)) holders.Add(delivery.Author);
            holders.UnionWith(_obj.Boxes.RecipientsOf(delivery));
        }
        return holders;
    }

    /// <summary>Returns the holders of a key who can open it with the boxes of current readers alone.</summary>
    public HashSet<ContentHash> CertainHoldersOf(ContentHash epoch)
    {
        var holders = HoldersOf(epoch);
        if (!_hasOtherAuthors) return holders;
        HashSet<ContentHash> certain = [];
        // For each epoch, the holders whose chains lead to it. The search goes from newer keys to the older keys that they depend on.
        var pendingByEpoch = WithCarriers(epoch).ToDictionary(each => each, _ => holders.ToHashSet());
        foreach (var delivery in _newestFirst.TakeWhile(_ => certain.Count < holders.Count))
        {
            if (!pendingByEpoch.TryGetValue(delivery.Epoch, out var pending)) continue;
            certain.UnionWith(_obj.Boxes.RecipientsOf(delivery, delivery.LongHints).Where(pending.Contains));
            var chained = _obj.Boxes.RecipientsOf(delivery, delivery.ShortHints).Where(pending.Contains).ToHashSet();
            if (delivery.After is { } after && !pendingByEpoch.TryAdd(after, chained)) pendingByEpoch[after].UnionWith(chained);
            if (!IsCreation(delivery)) continue;
            if (pending.Contains(delivery.Author)) certain.Add(delivery.Author);
            pendingByEpoch.Remove(delivery.Epoch);
        }
        return certain;
    }

    private bool HasForbiddenBox(KeyDelivery delivery)
    {
        var policy = _obj.KeyPolicyAt(_obj.Scope.Log.VersionOf(delivery.Entry));
        return _obj.Boxes.RecipientsOf(delivery).Any(id => policy.RecipientOf(id.ToString()) is null);
    }

    private bool IsCreation(KeyDelivery delivery) => _keys.CreationEntryOf(delivery.Epoch) == delivery.Entry;

    private HashSet<ContentHash> WithCarriers(ContentHash epoch)
    {
        HashSet<ContentHash> found = [];
        Stack<ContentHash> pending = new([epoch]);
        while (pending.TryPop(out var next))
        {
            if (!found.Add(next)) continue;
            foreach (var newer in _carriers[next]) pending.Push(newer);
        }
        return found;
    }
}
