namespace Hhs.Model.Types.Sealed;

/// <summary>Key rotation: chooses the epoch that a member encrypts with, so that exactly the current readers have its key.</summary>
/// <remarks>
/// An epoch is the period of one key. Honest writers follow these steps, but entry validation does not enforce them, because nobody can check
/// a box for another reader. Such a rule would bind only honest writers, and would give attackers something to break.
/// Source: docs/protocol/private.md#whose-key.
/// </remarks>
internal sealed class KeyKeeper(SealedObject obj, Keyring keys, MemberSecret own)
{
    private KeyHolders? _last;

    /// <summary>Returns the epoch to encrypt with at a version, and the readers that lack its key. The epoch is null if a new epoch is needed.</summary>
    public (ContentHash? Epoch, IReadOnlyList<Reader> Missing) At(DagVersion at)
    {
        keys.Follow();
        var from = obj.JudgeFrom(at).From;   // Later entries change neither rights nor keys.
        if (_last is { } known && known.From.Tips.SequenceEqual(from.Tips)) return (known.Epoch, known.Missing);
        var before = _last;
        _last = null;   // Clear the cache first, because a damaged stored entry can interrupt either computation halfway.
        bool hasFollowed = before is { Epoch: { } epoch } && keys.Loose.SequenceEqual([epoch]) && before.TryFollow(from, at);
        _last = hasFollowed ? before! : WorkOut(from, at);
        return (_last.Epoch, _last.Missing);
    }

    /// <summary>
    /// Returns the epoch to encrypt with, followed by the other epochs that only readers know, each with its key. The list is empty if a new epoch is needed.
    /// </summary>
    public IReadOnlyList<(ContentHash Name, byte[] Key)> SafeEpochsAt(DagVersion at)
    {
        if (At(at).Epoch is not { } epoch) return [];
        var others = keys.Loose.Where(other => other != epoch && IsSafe(keys.MakerOf(other)!.Value));
        return [.. others.Prepend(epoch).Select(name => (name, Keyring.KeyOf(keys.SeedOf(name)!)))];

        bool IsSafe(int maker) => KnowersOf(maker, at).IsSubsetOf(_last!.Readers.Append(ContentHash.Parse(own.Id))) && !IsSomebodyGoneSince(maker, at);
    }

    /// <summary>Creates key boxes for the readers that lack the key, and a new epoch if none is usable. Returns null if no reader lacks the key.</summary>
    /// <remarks>If the boxes do not fit into one entry, the remaining readers get theirs in the next entry.</remarks>
    /// <param name="at">The version whose readers get the key.</param>
    /// <param name="salt">The entry's salt.</param>
    /// <param name="name">The name of the epoch to encrypt with.</param>
    /// <param name="seed">The seed of that epoch.</param>
    public EpochKeys? HandOut(DagVersion at, ContentHash salt, out ContentHash name, out byte[] seed)
    {
        var (epoch, missing) = At(at);
        byte[] used = seed = epoch is { } old ? keys.SeedOf(old)! : own.Derive("seed", salt.ToBytes());
        name = epoch ?? Keyring.NameOf(used, own.Id, salt);
        if (epoch is not null && missing.Count == 0) return null;
        // Most readers have the previous epoch, so a short box is enough. Trust only current readers, because a removed author may have sent false boxes.
        var trusted = _last!.Readers;
        int? before = _last.AreMissingNew ? null : MadeIn(at)
            .Where(entry => EpochIn(entry) != epoch && keys.MakerOf(EpochIn(entry)) == entry && trusted.Contains(AuthorOf(entry)))
            .Select(entry => (int?)entry).FirstOrDefault();
        var have = before is { } made ? SureOf(made, at, trusted) : [];
        List<Reader> brief = [], full = [];
        foreach (var reader in missing)
        {
            if ((brief.Count * KeyBox.ShortBytes) + (full.Count * KeyBox.LongBytes) > BoxesBytesMax) break;
            (have.Contains(reader.Id) ? brief : full).Add(reader);
        }
        var carries = epoch is null ? keys.Loose.Take(EpochKeys.CarriedMax)
            .ToDictionary(older => older, older => ContentHash.FromDigest(Derivation.Xor(keys.SeedOf(older)!, Keyring.Hider(used, older)))) : null;
        var (after, given) = (brief.Count > 0 ? EpochIn(before!.Value) : (ContentHash?)null, name);
        return new(name, carries, after, after is { } had ? KeyBox.Short(own, salt, brief, used, name, obj.Id, keys.SeedOf(had)!) : [],
            [.. full.SelectMany(reader => KeyBox.Long(own, salt, reader, used, given, obj.Id))]);
    }

    /// <summary>
    /// Returns the readers that need the key of an epoch that this device has: first the requesters, then the readers that lack it according to the log.
    /// </summary>
    public IReadOnlyList<Reader> WhoLacks(ContentHash epoch, IReadOnlySet<ContentHash> asking, IReadOnlyList<Reader> readers, DagVersion at)
    {
        var has = SureOf(keys.MakerOf(epoch)!.Value, at, readers.Select(reader => reader.Id).ToHashSet());
        return [.. readers.Where(reader => asking.Contains(reader.Id) || !has.Contains(reader.Id)).OrderByDescending(reader => asking.Contains(reader.Id))];
    }

    /// <summary>
    /// Creates boxes with a known epoch's seed for as many of the readers as fit into one entry.
    /// All boxes are long, since the readers may lack earlier keys too.
    /// </summary>
    public EpochKeys Give(ContentHash epoch, IReadOnlyList<Reader> to, ContentHash salt) => new(epoch, null, null, [],
        [.. to.Take(BoxesBytesMax / KeyBox.LongBytes).SelectMany(reader => KeyBox.Long(own, salt, reader, keys.SeedOf(epoch)!, epoch, obj.Id))]);

    private KeyHolders WorkOut(DagVersion from, DagVersion at)
    {
        var readers = Reader.At(obj, at);
        // Include this device, because a writer can be a member that gets no new keys from others.
        var ids = readers.Select(reader => reader.Id).Append(ContentHash.Parse(own.Id)).ToHashSet();
        // A holder of a newer epoch also has the epochs that it carries. So only epochs that no other epoch carries can be usable.
        var loose = keys.Loose.ToHashSet();
        var made = loose.Count > LooseMax ? [] : MadeIn(at).Where(entry => loose.Contains(EpochIn(entry)) && keys.MakerOf(EpochIn(entry)) == entry)
            .Select(entry => (Entry: entry, Epoch: EpochIn(entry), Knowers: KnowersOf(entry, at))).ToList();
        var found = made.Find(each => each.Knowers.IsSubsetOf(ids) && !IsSomebodyGoneSince(each.Entry, at));
        var (usable, has) = found.Knowers is null ? (null, [ContentHash.Parse(own.Id)]) : ((ContentHash?)found.Epoch, found.Knowers);
        // Several epochs were created concurrently, and a reader that joined since may lack some of them. A new epoch carries them all to that reader.
        if (made.Exists(each => each.Epoch != usable && !SureOf(each.Entry, at, ids).IsSupersetOf(readers.Select(reader => reader.Id))))
            (usable, has) = (null, [ContentHash.Parse(own.Id)]);
        return new(obj, from, usable, readers, has);
    }

    // Returns the readers that certainly have the key of the epoch that an entry created, unless a trusted author lies.
    private HashSet<ContentHash> SureOf(int maker, DagVersion at, IReadOnlySet<ContentHash> trusted)
    {
        var epoch = EpochIn(maker);
        var carriers = CarriersOf(epoch, at).Where(entry => trusted.Contains(AuthorOf(entry))).Select(EpochIn);
        return new BoxChains(obj, keys, trusted).Unbroken(carriers.Append(epoch), KnowersOf(maker, at, trusted), at);
    }

    // Returns all possible holders of the key of the epoch that an entry created, according to the log.
    // These are the entry's author, and every recipient to which a holder sent that epoch or an epoch that carries it.
    // If authors are given, only their entries count.
    private HashSet<ContentHash> KnowersOf(int maker, DagVersion at, IReadOnlySet<ContentHash>? authors = null)
    {
        var epoch = EpochIn(maker);
        var knowers = new HashSet<ContentHash> { AuthorOf(maker) };
        // Boxes count only if their author holds the key.
        int[] open = [.. obj.Within(at, SealedTags.Epoch, epoch.ToString()), .. CarriersOf(epoch, at)];
        if (authors is not null) open = [.. open.Where(entry => authors.Contains(AuthorOf(entry)))];
        while (open.Where(entry => knowers.Contains(AuthorOf(entry))).ToArray() is { Length: > 0 } honest)
        {
            foreach (int entry in honest) knowers.UnionWith(obj.EntryAt(entry).Keys!.Boxes.SelectMany(box => obj.NamedBy(box.Hint)));
            open = [.. open.Except(honest)];
        }
        return knowers;
    }

    // Returns true if a member, device, link or right was removed after the entry created its epoch, so that the key must be rotated.
    // A peer that has not yet seen the removal may still hand out the old key, and a former manager may still admit others.
    private bool IsSomebodyGoneSince(int maker, DagVersion at)
    {
        var (log, judge, believed) = (obj.Scope.Log, obj.JudgeFrom(at), new Dictionary<string, bool>(StringComparer.Ordinal));
        return Goings.SelectMany(key => log.EntriesBetween(log.VersionOf(maker), at, TagFilter.OfKeys(obj.Scope.Tag(key, "").Key)))
            .Any(entry => judge.Counts(entry) && obj.EntryAt(entry).Changes.Any(IsSomebodyGone));

        bool IsSomebodyGone(Change change) => change is Change.Closes or Change.Undoes or Change.Takes || (change is Change.Strikes(var strike)
            && (obj.CardOf(strike.Device, at)?.Person.Equals(strike.Person) == true || IsBelieved(strike.Person.KeyId.ToString())));

        // A revoked device can have the key although its card is unknown, if the device that admitted it lost its disk.
        // Anybody can invent such devices, so only a reader's revocations count, and only up to a limit.
        bool IsBelieved(string person) => believed.TryGetValue(person, out bool isHe) ? isHe : believed[person] = judge.OfPerson(person, at) >= Right.Read
            && obj.Scope.TagsWithKey(SealedTags.Struck).Count(tag => tag.Value.EndsWith(person, StringComparison.Ordinal)) <= StrikesMax;
    }

    // Returns the entries that created epochs, the latest first.
    private IEnumerable<int> MadeIn(DagVersion at) => obj.Scope.Log.EntriesBetween(DagVersion.Empty, at,
        TagFilter.OfKeys(obj.Scope.Tag(SealedTags.Epoch, "").Key))
        .Reverse().Where(entry => obj.EntryAt(entry).Keys!.Carries is not null);

    private IEnumerable<int> CarriersOf(ContentHash epoch, DagVersion at) => MadeIn(at).Where(entry => obj.EntryAt(entry).Keys!.Carries!.ContainsKey(epoch));

    private ContentHash EpochIn(int entry) => obj.EntryAt(entry).Keys!.Epoch;

    private ContentHash AuthorOf(int entry) => ContentHash.Parse(obj.AuthorOf(entry));

    private static readonly string[] Goings =
    [
        SealedTags.Closed, SealedTags.Struck, SealedTags.Undone,
        SealedTags.TakenOf(Right.Read), SealedTags.TakenOf(Right.Write), SealedTags.TakenOf(Right.Manage),
    ];
    private const int BoxesBytesMax = 400_000;
    private const int LooseMax = 16;
    private const int StrikesMax = 16;   // The limit applies to each person.
}
