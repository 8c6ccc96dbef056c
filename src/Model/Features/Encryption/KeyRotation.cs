namespace Hhs.Model.Types.Sealed;

/// <summary>Key rotation: chooses or creates the key that a member encrypts with. Exactly the current readers should have that key.</summary>
/// <remarks>
/// An epoch is the period of one key. Entry validation does not check whether a writer has rotated and distributed keys correctly.
/// Only the recipient can check an encrypted key, so a dishonest writer could pass any such validation.
/// The check would only add attack surface. Source: docs/protocol/private.md#whose-key.
/// </remarks>
internal sealed class KeyRotation(SealedObject obj, Keyring keys, MemberSecret own)
{
    private KeyHolders? _last;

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
        var others = keys.UncarriedEpochs.Where(other => other != epoch && IsSafe(keys.CreationEntryOf(other)!.Value));
        return [.. others.Prepend(epoch).Select(name => (name, Keyring.KeyOf(keys.SeedOf(name)!)))];

        bool IsSafe(int creationEntry) =>
            PossibleHoldersOf(creationEntry, at).IsSubsetOf(_last!.Readers.Append(ContentHash.Parse(own.Id))) && !HasRemovalSince(creationEntry, at);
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
        // To find these readers, trust only the keys that current readers sent, because a removed member may have sent wrong keys.
        var trusted = _last!.Readers;
        int? before = _last.AreMissingNew ? null : EpochCreationsIn(at)
            .Where(entry => EpochIn(entry) != epoch && keys.CreationEntryOf(EpochIn(entry)) == entry && trusted.Contains(AuthorOf(entry)))
            .Select(entry => (int?)entry).FirstOrDefault();
        var previousHolders = before is { } made ? CertainHoldersOf(made, at, trusted) : [];
        List<KeyRecipient> shortBoxReaders = [], longBoxReaders = [];
        foreach (var reader in missing)
        {
            if ((shortBoxReaders.Count * KeyBox.ShortBytes) + (longBoxReaders.Count * KeyBox.LongBytes) > BoxesBytesMax) break;
            (previousHolders.Contains(reader.Id) ? shortBoxReaders : longBoxReaders).Add(reader);
        }
        var carries = epoch is null ? keys.UncarriedEpochs.Take(EpochKeys.CarriedMax)
            .ToDictionary(older => older, older =>
                ContentHash.FromDigest(KeyDerivation.Xor(keys.SeedOf(older)!, Keyring.CarryMask(currentSeed, older)))) : null;
        var (after, epochName) = (shortBoxReaders.Count > 0 ? EpochIn(before!.Value) : (ContentHash?)null, name);
        return new(name, carries, after, after is { } previousEpoch
            ? KeyBox.CreateShort(own, salt, shortBoxReaders, currentSeed, name, obj.Id, keys.SeedOf(previousEpoch)!)
            : [],
            [.. longBoxReaders.SelectMany(reader => KeyBox.CreateLong(own, salt, reader, currentSeed, epochName, obj.Id))]);
    }

    /// <summary>
    /// Returns the readers to whom this device should send the key of an epoch (key period). The readers that requested the key are first.
    /// The other readers that lack it according to the log follow.
    /// </summary>
    public IReadOnlyList<KeyRecipient> ReadersLacking(ContentHash epoch, IReadOnlySet<ContentHash> requesters,
        IReadOnlyList<KeyRecipient> readers, DagVersion at)
    {
        var holders = CertainHoldersOf(keys.CreationEntryOf(epoch)!.Value, at, readers.Select(reader => reader.Id).ToHashSet());
        return [.. readers.Where(reader => requesters.Contains(reader.Id) || !holders.Contains(reader.Id)).OrderByDescending(reader =>
            requesters.Contains(reader.Id))];
    }

    /// <summary>
    /// Encrypts an existing key for as many of the readers as fit into one entry.
    /// It always uses the long form, which needs no earlier key to decrypt, because these readers may lack earlier keys too.
    /// </summary>
    public EpochKeys CreateBoxes(ContentHash epoch, IReadOnlyList<KeyRecipient> to, ContentHash salt) => new(epoch, null, null, [],
        [.. to.Take(BoxesBytesMax / KeyBox.LongBytes).SelectMany(reader => KeyBox.CreateLong(own, salt, reader, keys.SeedOf(epoch)!, epoch, obj.Id))]);

    private KeyHolders ComputeHolders(DagVersion from, DagVersion at)
    {
        var readers = KeyRecipient.At(obj, at);
        // Collect the ids of all who may know the key.
        // Always include this device: it may be excluded from receiving new keys, but it still knows the keys that it creates itself.
        var ids = readers.Select(reader => reader.Id).Append(ContentHash.Parse(own.Id)).ToHashSet();
        // A new key can come with encrypted copies of older keys. Skip those older keys.
        // Every holder of the new key has them too, so they are never safer than the new key.
        var uncarried = keys.UncarriedEpochs.ToHashSet();
        var made = uncarried.Count > UncarriedEpochsMax
            ? []
            : EpochCreationsIn(at).Where(entry => uncarried.Contains(EpochIn(entry)) && keys.CreationEntryOf(EpochIn(entry)) == entry)
            .Select(entry => (Entry: entry, Epoch: EpochIn(entry), Knowers: PossibleHoldersOf(entry, at))).ToList();
        var found = made.Find(each => each.Knowers.IsSubsetOf(ids) && !HasRemovalSince(each.Entry, at));
        var (usable, holders) = found.Knowers is null ? (null, [ContentHash.Parse(own.Id)]) : ((ContentHash?)found.Epoch, found.Knowers);
        // Devices can create several keys concurrently, and only one of them (`usable`) stays in use.
        // If a reader may lack one of the other keys, force a new key.
        // The new key comes with encrypted copies of all these keys, so every reader can then decrypt everything.
        if (made.Exists(each => each.Epoch != usable && !CertainHoldersOf(each.Entry, at, ids).IsSupersetOf(readers.Select(reader => reader.Id))))
            (usable, holders) = (null, [ContentHash.Parse(own.Id)]);
        return new(obj, from, usable, readers, holders);
    }

    // Returns the readers that certainly have the key which `creationEntry` created.
    // Only keys sent by the `trusted` authors are considered, and these authors are assumed to be honest.
    private HashSet<ContentHash> CertainHoldersOf(int creationEntry, DagVersion at, IReadOnlySet<ContentHash> trusted)
    {
        var epoch = EpochIn(creationEntry);
        var carriers = CarriersOf(epoch, at).Where(entry => trusted.Contains(AuthorOf(entry))).Select(EpochIn);
        return new BoxChains(obj, keys, trusted).ReadersWithIntactChain(carriers.Append(epoch), PossibleHoldersOf(creationEntry, at, trusted), at);
    }

    // Returns everyone who may have a key, according to the log. `creationEntry` is the entry that created the key.
    // Its author is the first holder. Each holder can pass the key on, either directly or as an encrypted copy that comes with a newer key.
    // If `authors` is given, only the entries of those authors pass the key on.
    private HashSet<ContentHash> PossibleHoldersOf(int creationEntry, DagVersion at, IReadOnlySet<ContentHash>? authors = null)
    {
        var epoch = EpochIn(creationEntry);
        var holders = new HashSet<ContentHash> { AuthorOf(creationEntry) };
        // Collect the entries that send this key. The loop below adds an entry's recipients only once its author is known to hold the key,
        // because nobody else can have sent the real key.
        int[] pending = [.. obj.EntriesTagged(at, SealedTags.Epoch, epoch.ToString()), .. CarriersOf(epoch, at)];
        if (authors is not null) pending = [.. pending.Where(entry => authors.Contains(AuthorOf(entry)))];
        while (pending.Where(entry => holders.Contains(AuthorOf(entry))).ToArray() is { Length: > 0 } byHolders)
        {
            foreach (int entry in byHolders) holders.UnionWith(obj.EntryAt(entry).Keys!.Boxes.SelectMany(box => obj.KeyIdsWithHint(box.Hint)));
            pending = [.. pending.Except(byHolders)];
        }
        return holders;
    }

    // Returns true if a member, device, invitation link or right was removed after a key was created in `creationEntry`.
    // The key must then be replaced, even if the log shows no outsider who has it.
    // The key could still leak: a former manager could hand it out, or a peer that has not seen the removal yet.
    private bool HasRemovalSince(int creationEntry, DagVersion at)
    {
        var (log, judge, trustedByPerson) = (obj.Scope.Log, obj.JudgeFrom(at), new Dictionary<string, bool>(StringComparer.Ordinal));
        return RemovalTags.SelectMany(key => log.EntriesBetween(log.VersionOf(creationEntry), at, TagFilter.OfKeys(obj.Scope.Tag(key, "").Key)))
            .Any(entry => judge.Counts(entry) && obj.EntryAt(entry).Changes.Any(IsRemoval));

        bool IsRemoval(Change change) => change is Change.Closes or Change.UndoEntry or Change.Takes || (change is Change.Strikes(var strike)
            && (obj.CardsOf(strike.Device, at).Any(card => card.Person.Equals(strike.Person)) || AreRevocationsTrusted(strike.Person.KeyId.ToString())));

        // Returns true if a person can force a new key by revoking a device that is unknown to this log.
        // An unknown device can really have the key: the entry that added the device may have been lost in a disk failure.
        // But a person could also invent devices to force endless key changes.
        // So only readers are trusted, and only up to a limited number of revocations.
        bool AreRevocationsTrusted(string person) =>
            trustedByPerson.TryGetValue(person, out bool isTrusted) ? isTrusted : trustedByPerson[person] = judge.OfPerson(person, at) >= Right.Read
            && obj.Scope.TagsWithKey(SealedTags.RevokedDevice).Count(tag => tag.Value.EndsWith(person, StringComparison.Ordinal)) <= TrustedRevocationsMax;
    }

    // Returns the entries that created encryption keys, the latest first.
    private IEnumerable<int> EpochCreationsIn(DagVersion at) => obj.Scope.Log.EntriesBetween(DagVersion.Empty, at,
        TagFilter.OfKeys(obj.Scope.Tag(SealedTags.Epoch, "").Key))
        .Reverse().Where(entry => obj.EntryAt(entry).Keys!.Carries is not null);

    private IEnumerable<int> CarriersOf(ContentHash epoch, DagVersion at) =>
        EpochCreationsIn(at).Where(entry => obj.EntryAt(entry).Keys!.Carries!.ContainsKey(epoch));

    private ContentHash EpochIn(int entry) => obj.EntryAt(entry).Keys!.Epoch;

    private ContentHash AuthorOf(int entry) => ContentHash.Parse(obj.AuthorOf(entry));

    private static readonly string[] RemovalTags =
    [
        SealedTags.Closed, SealedTags.RevokedDevice, SealedTags.Undone,
        SealedTags.TakenOf(Right.Read), SealedTags.TakenOf(Right.Write), SealedTags.TakenOf(Right.Manage),
    ];
    private const int BoxesBytesMax = 400_000;
    private const int UncarriedEpochsMax = 16;
    // A person who has revoked more devices than this can no longer force a new key by revoking an unknown device.
    private const int TrustedRevocationsMax = 16;
}
