namespace Hhs.Model;

/// <summary>Key rotation: chooses or creates the key that a member encrypts with. Exactly the current readers should have that key.</summary>
/// <remarks>
/// An epoch is the period of one key. Entry validation does not check whether a writer has rotated and distributed keys correctly.
/// Only the recipient can check an encrypted key, so a dishonest writer could pass any such validation.
/// The check would only add attack surface. Source: docs/protocol/private.md#whose-key.
/// </remarks>
internal sealed class KeyRotation(PrivateObject obj, Keyring keys, MemberSecret own)
{
    private KeyHolders? _last;
    private (KeyPolicy Policy, KeyDeliveries Deliveries)? _deliveries;

    /// <summary>
    /// Returns the epoch (key period) whose key to encrypt with at a version, and the readers that lack that key.
    /// The epoch is null if a new key must be created.
    /// </summary>
    public (ContentHash? Epoch, IReadOnlyList<KeyRecipient> Missing) At(DagVersion at)
    {
        keys.CatchUp();
        // `from` holds only the latest entries about rights and keys. It serves as the cache key, because other entries cannot change the result.
        var from = obj.JudgeFrom(at).From;
        if (_last is { } known && known.From.Tips.SequenceEqual(from.Tips)) return (known.Epoch, known.Missing);
        var before = _last;
        _last = null;   // Clear the cache first. The code below can throw on a damaged stored entry, and must not leave a half-updated result cached.
        bool hasAdvanced = before is { Epoch: { } epoch } && keys.UncarriedEpochs.SequenceEqual([epoch]) && before.TryAdvance(from, at);
        _last = hasAdvanced ? before! : ComputeHolders(from, at);
        return (_last.Epoch, _last.Missing);
    }

    /// <summary>
    /// Returns the encryption keys that only current readers know, each with its name. The key to encrypt with is first.
    /// The list is empty if a new key must be created.
    /// </summary>
    public IReadOnlyList<(ContentHash Name, byte[] Key)> SafeEpochsAt(DagVersion at)
    {
        if (At(at).Epoch is not { } epoch) return [];
        var others = keys.UncarriedEpochs.Where(other => other != epoch && IsSafe(other, at));
        return [.. others.Prepend(epoch).Select(name => (name, Keyring.KeyOf(keys.SeedOf(name)!)))];
    }

    /// <summary>Returns true if another reader would probably pass a new key on to an outsider at once, so that creating one would never end.</summary>
    public bool WouldNewKeyLeak(DagVersion at) => DeliveriesAt(at).EndsWithForbiddenBox;

    /// <summary>Returns true if a reader lacks a key that a reader has created, as far as the log tells, and this device has that key.</summary>
    public bool HasUndeliveredKey(DagVersion at)
    {
        if (At(at) is (not null, var missing)) return missing.Count > 0;
        var deliveries = DeliveriesAt(at);
        return deliveries.Epochs.Where(keys.UncarriedEpochs.Contains).Any(epoch => !deliveries.HoldersOf(epoch).IsSupersetOf(_last!.Readers));
    }

    /// <summary>
    /// Encrypts the current key for each reader that lacks it, and first creates a new key if no existing key is safe.
    /// Returns null if there is nothing to distribute.
    /// </summary>
    /// <remarks>
    /// An epoch is the period of one key. If the encrypted copies do not fit into one entry, the remaining readers get theirs in the next entry.
    /// </remarks>
    /// <param name="at">The version whose readers get the key.</param>
    /// <param name="salt">The entry's salt.</param>
    /// <param name="name">The name of the epoch to encrypt with.</param>
    /// <param name="seed">The seed from which that epoch's key is derived.</param>
    public EpochKeys? DistributeKeys(DagVersion at, ContentHash salt, out ContentHash name, out byte[] seed)
    {
        var (epoch, missing) = At(at);
        byte[] currentSeed = seed = epoch is { } old ? keys.SeedOf(old)! : own.Derive("seed", salt.ToBytes());
        name = epoch ?? Keyring.NameOf(currentSeed, own.Id, salt);
        if (epoch is not null && missing.Count == 0) return null;
        // A reader that has the previous key can get the new key in a compact form (a short box).
        var before = _last!.AreMissingNew ? null : FirstOf(KnownEpochsAt(at).Where(other => other != epoch));
        var previousHolders = before is { } previous ? DeliveriesAt(at).CertainHoldersOf(previous) : [];
        List<KeyRecipient> shortBoxReaders = [], longBoxReaders = [];
        foreach (var reader in missing)
        {
            if ((shortBoxReaders.Count * KeyBox.ShortBytes) + (longBoxReaders.Count * KeyBox.LongBytes) > BoxesBytesMax) break;
            (previousHolders.Contains(reader.Id) ? shortBoxReaders : longBoxReaders).Add(reader);
        }
        var carries = epoch is null ? keys.UncarriedEpochs.Take(EpochKeys.CarriedMax)
            .ToDictionary(older => older, older =>
                ContentHash.FromDigest(KeyDerivation.Xor(keys.SeedOf(older)!, Keyring.CarryMask(currentSeed, older)))) : null;
        var (after, epochName) = (shortBoxReaders.Count > 0 ? before : null, name);
        return new(name, carries, after, after is { } previousEpoch
            ? KeyBox.CreateShort(own, salt, shortBoxReaders, currentSeed, name, obj.Id, keys.SeedOf(previousEpoch)!)
            : [],
            [.. longBoxReaders.SelectMany(reader => KeyBox.CreateLong(own, salt, reader, currentSeed, epochName, obj.Id))]);
    }

    /// <summary>Returns the readers who may lack a key that this device has, as far as the log tells.</summary>
    public IEnumerable<KeyRecipient> ReadersLacking(ContentHash epoch, DagVersion at)
    {
        var holders = DeliveriesAt(at).CertainHoldersOf(epoch);
        return KeyRecipient.At(obj, at).Where(reader => !holders.Contains(reader.Id));
    }

    /// <summary>
    /// Encrypts an existing key for as many of the readers as fit into one entry.
    /// It always uses the long form, which needs no earlier key to decrypt, because these readers may lack earlier keys too.
    /// </summary>
    public EpochKeys CreateBoxes(ContentHash epoch, IReadOnlyList<KeyRecipient> to, ContentHash salt) => new(epoch, null, null, [],
        [.. to.Take(BoxesBytesMax / KeyBox.LongBytes).SelectMany(reader => KeyBox.CreateLong(own, salt, reader, keys.SeedOf(epoch)!, epoch, obj.Id))]);

    private KeyHolders ComputeHolders(DagVersion from, DagVersion at)
    {
        var epoch = ChooseEpoch(at);
        var holders = epoch is { } existing ? DeliveriesAt(at).HoldersOf(existing) : [OwnId];
        return new(obj, from, epoch, KeyRecipient.At(obj, at), holders);
    }

    // A carried key is never safer than its carrier, so only uncarried ones are candidates.
    private ContentHash? ChooseEpoch(DagVersion at)
    {
        var uncarried = keys.UncarriedEpochs;
        if (uncarried.Count > UncarriedEpochsMax) return null;
        if (FirstOf(KnownEpochsAt(at).Where(epoch => uncarried.Contains(epoch) && IsSafe(epoch, at))) is not { } safe) return null;
        // Devices can create several keys concurrently. If a reader may lack one of the others, a new key must carry them all.
        return uncarried.Any(other => other != safe && ReadersLacking(other, at).Any()) ? null : safe;
    }

    // This device may be shut out, but it still knows the keys that it creates itself.
    private bool IsSafe(ContentHash epoch, DagVersion at)
    {
        var policy = obj.KeyPolicyAt(at);
        bool isSecret = DeliveriesAt(at).HoldersOf(epoch).All(holder => holder == OwnId || policy.RecipientOf(holder.ToString()) is not null);
        return isSecret && !policy.Removals.HasAnySince(keys.CreationEntryOf(epoch)!.Value);
    }

    private IEnumerable<ContentHash> KnownEpochsAt(DagVersion at) => DeliveriesAt(at).Epochs.Where(epoch => keys.CreationEntryOf(epoch) >= 0);

    private KeyDeliveries DeliveriesAt(DagVersion at)
    {
        var policy = obj.KeyPolicyAt(at);
        if (_deliveries?.Policy != policy) _deliveries = (policy, new(obj, keys, policy.Recipients.Select(reader => reader.Id).Append(OwnId).ToHashSet(), at));
        return _deliveries!.Value.Deliveries;
    }

    private ContentHash OwnId => own.Signing.KeyId.Hash;

    private static ContentHash? FirstOf(IEnumerable<ContentHash> epochs) => epochs.Cast<ContentHash?>().FirstOrDefault();

    private const int BoxesBytesMax = 400_000;
    // Beyond this, a new key carries all others. With a low limit, a crowd that writes at once would exceed it again with each burst.
    private const int UncarriedEpochsMax = 256;
}
