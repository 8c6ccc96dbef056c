namespace Hhs.Model.Types.Sealed;

/// <summary>Key rotation: chooses the epoch that a member encrypts with, so that exactly the current readers have its key.</summary>
/// <remarks>
/// An epoch is the period of one key. Honest writers follow these steps, but entry validation does not enforce them, because nobody can check
/// a box for another reader. Such a rule would bind only honest writers, and would give attackers something to break.
/// Source: docs/protocol/private.md#whose-key.
/// </remarks>
internal sealed class KeyRotation(SealedObject obj, Keyring keys, MemberSecret own)
{
    private KeyHolders? _last;

    /// <summary>Returns the epoch to encrypt with at a version, and the readers that lack its key. The epoch is null if a new epoch is needed.</summary>
    public (ContentHash? Epoch, IReadOnlyList<KeyRecipient> Missing) At(DagVersion at)
    {
        keys.CatchUp();
        var from = obj.JudgeFrom(at).From;   // Later entries change neither rights nor keys.
        if (_last is { } known && known.From.Tips.SequenceEqual(from.Tips)) return (known.Epoch, known.Missing);
        var before = _last;
        _last = null;   // Clear the cache first, because a damaged stored entry can interrupt either computation halfway.
        bool hasAdvanced = before is { Epoch: { } epoch } && keys.UncarriedEpochs.SequenceEqual([epoch]) && before.TryAdvance(from, at);
        _last = hasAdvanced ? before! : ComputeHolders(from, at);
        return (_last.Epoch, _last.Missing);
    }

    /// <summary>
    /// Returns the epoch to encrypt with, followed by the other epochs that only readers know, each with its key. The list is empty if a new epoch is needed.
    /// </summary>
    public IReadOnlyList<(ContentHash Name, byte[] Key)> SafeEpochsAt(DagVersion at)
    {
        if (At(at).Epoch is not { } epoch) return [];
        var others = keys.UncarriedEpochs.Where(other => other != epoch && IsSafe(keys.CreationEntryOf(other)!.Value));
        return [.. others.Prepend(epoch).Select(name => (name, Keyring.KeyOf(keys.SeedOf(name)!)))];

        bool IsSafe(int creationEntry) =>
            PossibleHoldersOf(creationEntry, at).IsSubsetOf(_last!.Readers.Append(ContentHash.Parse(own.Id))) && !HasRemovalSince(creationEntry, at);
    }

    /// <summary>Creates key boxes for the readers that lack the key, and a new epoch if none is usable. Returns null if no reader lacks the key.</summary>
    /// <remarks>If the boxes do not fit into one entry, the remaining readers get theirs in the next entry.</remarks>
    /// <param name="at">The version whose readers get the key.</param>
    /// <param name="salt">The entry's salt.</param>
    /// <param name="name">The name of the epoch to encrypt with.</param>
    /// <param name="seed">The seed of that epoch.</param>
    public EpochKeys? DistributeKeys(DagVersion at, ContentHash salt, out ContentHash name, out byte[] seed)
    {
        var (epoch, missing) = At(at);
        byte[] currentSeed = seed = epoch is { } old ? keys.SeedOf(old)! : own.Derive("seed", salt.ToBytes());
        name = epoch ?? Keyring.NameOf(currentSeed, own.Id, salt);
        if (epoch is not null && missing.Count == 0) return null;
        // Most readers have the previous epoch, so a short box is enough. Trust only current readers, because a removed author may have sent false boxes.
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
    /// Returns the readers that need the key of an epoch that this device has: first the requesters, then the readers that lack it according to the log.
    /// </summary>
    public IReadOnlyList<KeyRecipient> ReadersLacking(ContentHash epoch, IReadOnlySet<ContentHash> requesters,
        IReadOnlyList<KeyRecipient> readers, DagVersion at)
    {
        var holders = CertainHoldersOf(keys.CreationEntryOf(epoch)!.Value, at, readers.Select(reader => reader.Id).ToHashSet());
        return [.. readers.Where(reader => requesters.Contains(reader.Id) || !holders.Contains(reader.Id)).OrderByDescending(reader =>
            requesters.Contains(reader.Id))];
    }

    /// <summary>
    /// Creates boxes with a known epoch's seed for as many of the readers as fit into one entry.
    /// All boxes are long, since the readers may lack earlier keys too.
    /// </summary>
    public EpochKeys CreateBoxes(ContentHash epoch, IReadOnlyList<KeyRecipient> to, ContentHash salt) => new(epoch, null, null, [],
        [.. to.Take(BoxesBytesMax / KeyBox.LongBytes).SelectMany(reader => KeyBox.CreateLong(own, salt, reader, keys.SeedOf(epoch)!, epoch, obj.Id))]);

    private KeyHolders ComputeHolders(DagVersion from, DagVersion at)
    {
        var readers = KeyRecipient.At(obj, at);
        // Include this device, because a writer can be a member that gets no new keys from others.
        var ids = readers.Select(reader => reader.Id).Append(ContentHash.Parse(own.Id)).ToHashSet();
        // A holder of a newer epoch also has the epochs that it carries. So only epochs that no other epoch carries can be usable.
        var uncarried = keys.UncarriedEpochs.ToHashSet();
        var made = uncarried.Count > UncarriedEpochsMax
            ? []
            : EpochCreationsIn(at).Where(entry => uncarried.Contains(EpochIn(entry)) && keys.CreationEntryOf(EpochIn(entry)) == entry)
            .Select(entry => (Entry: entry, Epoch: EpochIn(entry), Knowers: PossibleHoldersOf(entry, at))).ToList();
        var found = made.Find(each => each.Knowers.IsSubsetOf(ids) && !HasRemovalSince(each.Entry, at));
        var (usable, holders) = found.Knowers is null ? (null, [ContentHash.Parse(own.Id)]) : ((ContentHash?)found.Epoch, found.Knowers);
        // Several epochs were created concurrently, and a reader that joined since may lack some of them. A new epoch carries them all to that reader.
        if (made.Exists(each => each.Epoch != usable && !CertainHoldersOf(each.Entry, at, ids).IsSupersetOf(readers.Select(reader => reader.Id))))
            (usable, holders) = (null, [ContentHash.Parse(own.Id)]);
        return new(obj, from, usable, readers, holders);
    }

    // Returns the readers that certainly have the key of the epoch that an entry created, unless a trusted author lies.
    private HashSet<ContentHash> CertainHoldersOf(int creationEntry, DagVersion at, IReadOnlySet<ContentHash> trusted)
    {
        var epoch = EpochIn(creationEntry);
        var carriers = CarriersOf(epoch, at).Where(entry => trusted.Contains(AuthorOf(entry))).Select(EpochIn);
        return new BoxChains(obj, keys, trusted).ReadersWithIntactChain(carriers.Append(epoch), PossibleHoldersOf(creationEntry, at, trusted), at);
    }

    // Returns all possible holders of the key of the epoch that an entry created, according to the log.
    // These are the entry's author, and every recipient to which a holder sent that epoch or an epoch that carries it.
    // If authors are given, only their entries count.
    private HashSet<ContentHash> PossibleHoldersOf(int creationEntry, DagVersion at, IReadOnlySet<ContentHash>? authors = null)
    {
        var epoch = EpochIn(creationEntry);
        var holders = new HashSet<ContentHash> { AuthorOf(creationEntry) };
        // Boxes count only if their author holds the key.
        int[] pending = [.. obj.EntriesTagged(at, SealedTags.Epoch, epoch.ToString()), .. CarriersOf(epoch, at)];
        if (authors is not null) pending = [.. pending.Where(entry => authors.Contains(AuthorOf(entry)))];
        while (pending.Where(entry => holders.Contains(AuthorOf(entry))).ToArray() is { Length: > 0 } byHolders)
        {
            foreach (int entry in byHolders) holders.UnionWith(obj.EntryAt(entry).Keys!.Boxes.SelectMany(box => obj.KeyIdsWithHint(box.Hint)));
            pending = [.. pending.Except(byHolders)];
        }
        return holders;
    }

    // Returns true if a member, device, link or right was removed after the entry created its epoch, so that the key must be rotated.
    // A peer that has not yet seen the removal may still hand out the old key, and a former manager may still admit others.
    private bool HasRemovalSince(int creationEntry, DagVersion at)
    {
        var (log, judge, trustedByPerson) = (obj.Scope.Log, obj.JudgeFrom(at), new Dictionary<string, bool>(StringComparer.Ordinal));
        return RemovalTags.SelectMany(key => log.EntriesBetween(log.VersionOf(creationEntry), at, TagFilter.OfKeys(obj.Scope.Tag(key, "").Key)))
            .Any(entry => judge.Counts(entry) && obj.EntryAt(entry).Changes.Any(IsRemoval));

        bool IsRemoval(Change change) => change is Change.Closes or Change.UndoEntry or Change.Takes || (change is Change.Strikes(var strike)
            && (obj.CardOf(strike.Device, at)?.Person.Equals(strike.Person) == true || AreRevocationsTrusted(strike.Person.KeyId.ToString())));

        // A revoked device can have the key although its card is unknown, if the device that admitted it lost its disk.
        // Anybody can invent such devices, so only a reader's revocations count, and only up to a limit.
        bool AreRevocationsTrusted(string person) =>
            trustedByPerson.TryGetValue(person, out bool isTrusted) ? isTrusted : trustedByPerson[person] = judge.OfPerson(person, at) >= Right.Read
            && obj.Scope.TagsWithKey(SealedTags.RevokedDevice).Count(tag => tag.Value.EndsWith(person, StringComparison.Ordinal)) <= TrustedRevocationsMax;
    }

    // Returns the entries that created epochs, the latest first.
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
    private const int TrustedRevocationsMax = 16;   // The limit applies to each person.
}
