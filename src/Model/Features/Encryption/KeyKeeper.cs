namespace Hhs.Model.Types.Sealed;

/// <summary>Choice of the epoch that a member writes under, so that those who read have its key and nobody else.</summary>
/// <remarks>
/// This is what honest writers do, and not what the log demands: nobody can see into a box that is for another, so a rule would bind only them, and give others
/// something to break. Source: docs/protocol/private.md#whose-key.
/// </remarks>
internal sealed class KeyKeeper(SealedObject obj, Keyring keys, MemberSecret own)
{
    private KeyHolders? _last;

    /// <summary>The epoch to write under at a version, and who lacks its key; without an epoch a new one has to be made.</summary>
    public (ContentHash? Epoch, IReadOnlyList<Reader> Missing) At(DagVersion at)
    {
        keys.Follow();
        var from = obj.JudgeFrom(at).From;   // nothing above it matters
        if (_last is { } known && known.From.Tips.SequenceEqual(from.Tips)) return (known.Epoch, known.Missing);
        var before = _last;
        _last = null;   // a damaged record can end either way half done
        bool hasFollowed = before is { Epoch: { } epoch } && keys.Loose.SequenceEqual([epoch]) && before.TryFollow(from, at);
        _last = hasFollowed ? before! : WorkOut(from, at);
        return (_last.Epoch, _last.Missing);
    }

    /// <summary>The epoch to write under, then others that only readers know, each with its key. None where a new one has to be made.</summary>
    public IReadOnlyList<(ContentHash Name, byte[] Key)> SafeEpochsAt(DagVersion at)
    {
        if (At(at).Epoch is not { } epoch) return [];
        var others = keys.Loose.Where(other => other != epoch && IsSafe(keys.MakerOf(other)!.Value));
        return [.. others.Prepend(epoch).Select(name => (name, Keyring.KeyOf(keys.SeedOf(name)!)))];

        bool IsSafe(int maker) => KnowersOf(maker, at).IsSubsetOf(_last!.Readers.Append(ContentHash.Parse(own.Id))) && !IsSomebodyGoneSince(maker, at);
    }

    /// <summary>Keys for readers who lack them, of a new epoch where there is none to use; null if nobody lacks any. Who finds no room gets his in the next
    /// entry.</summary>
    /// <param name="at">What the entry stands on.</param>
    /// <param name="salt">Its salt.</param>
    /// <param name="name">The epoch's name.</param>
    /// <param name="seed">Its seed.</param>
    public EpochKeys? HandOut(DagVersion at, ContentHash salt, out ContentHash name, out byte[] seed)
    {
        var (epoch, missing) = At(at);
        byte[] used = seed = epoch is { } old ? keys.SeedOf(old)! : own.Derive("seed", salt.ToBytes());
        name = epoch ?? Keyring.NameOf(used, own.Id, salt);
        if (epoch is not null && missing.Count == 0) return null;
        // Most have the one that was used before. Who does not read any more may have handed out false ones.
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

    /// <summary>Those of some readers who have asked for the key of an epoch that is here, and then those who lack it as far as the log tells.</summary>
    public IReadOnlyList<Reader> WhoLacks(ContentHash epoch, IReadOnlySet<ContentHash> asking, IReadOnlyList<Reader> readers, DagVersion at)
    {
        var has = SureOf(keys.MakerOf(epoch)!.Value, at, readers.Select(reader => reader.Id).ToHashSet());
        return [.. readers.Where(reader => asking.Contains(reader.Id) || !has.Contains(reader.Id)).OrderByDescending(reader => asking.Contains(reader.Id))];
    }

    /// <summary>The key of an epoch that is here, for so many of these readers as there is room for. None of it rests on what they may lack, too.</summary>
    public EpochKeys Give(ContentHash epoch, IReadOnlyList<Reader> to, ContentHash salt) => new(epoch, null, null, [],
        [.. to.Take(BoxesBytesMax / KeyBox.LongBytes).SelectMany(reader => KeyBox.Long(own, salt, reader, keys.SeedOf(epoch)!, epoch, obj.Id))]);

    private KeyHolders WorkOut(DagVersion from, DagVersion at)
    {
        var readers = Reader.At(obj, at);
        var ids = readers.Select(reader => reader.Id).Append(ContentHash.Parse(own.Id)).ToHashSet();   // who writes may be one whom others give nothing
        // Who has a newer epoch has those that it carries: only the newest can be known to fewer.
        var loose = keys.Loose.ToHashSet();
        var made = loose.Count > LooseMax ? [] : MadeIn(at).Where(entry => loose.Contains(EpochIn(entry)) && keys.MakerOf(EpochIn(entry)) == entry)
            .Select(entry => (Entry: entry, Epoch: EpochIn(entry), Knowers: KnowersOf(entry, at))).ToList();
        var found = made.Find(each => each.Knowers.IsSubsetOf(ids) && !IsSomebodyGoneSince(each.Entry, at));
        var (usable, has) = found.Knowers is null ? (null, [ContentHash.Parse(own.Id)]) : ((ContentHash?)found.Epoch, found.Knowers);
        // Several were made apart. Who came since has one of them, and gets the others by a new one that carries them.
        if (made.Exists(each => each.Epoch != usable && !SureOf(each.Entry, at, ids).IsSupersetOf(readers.Select(reader => reader.Id))))
            (usable, has) = (null, [ContentHash.Parse(own.Id)]);
        return new(obj, from, usable, readers, has);
    }

    // Those who have the key of an epoch that an entry made, unless one of the trusted authors lies.
    private HashSet<ContentHash> SureOf(int maker, DagVersion at, IReadOnlySet<ContentHash> trusted)
    {
        var epoch = EpochIn(maker);
        var carriers = CarriersOf(epoch, at).Where(entry => trusted.Contains(AuthorOf(entry))).Select(EpochIn);
        return new BoxChains(obj, keys, trusted).Unbroken(carriers.Append(epoch), KnowersOf(maker, at, trusted), at);
    }

    // Everybody who can have the key of an epoch that an entry made, as far as the log tells: its author, whom those gave it who have it, and whoever got one
    // that carries it. With authors, only their entries count.
    private HashSet<ContentHash> KnowersOf(int maker, DagVersion at, IReadOnlySet<ContentHash>? authors = null)
    {
        var epoch = EpochIn(maker);
        var knowers = new HashSet<ContentHash> { AuthorOf(maker) };
        // What others say of it, who do not have it, means nothing.
        int[] open = [.. obj.Within(at, SealedTags.Epoch, epoch.ToString()), .. CarriersOf(epoch, at)];
        if (authors is not null) open = [.. open.Where(entry => authors.Contains(AuthorOf(entry)))];
        while (open.Where(entry => knowers.Contains(AuthorOf(entry))).ToArray() is { Length: > 0 } honest)
        {
            foreach (int entry in honest) knowers.UnionWith(obj.EntryAt(entry).Keys!.Boxes.SelectMany(box => obj.NamedBy(box.Hint)));
            open = [.. open.Except(honest)];
        }
        return knowers;
    }

    // Whoever has not heard of it may still give him the key, and who manages no more may let in others.
    private bool IsSomebodyGoneSince(int maker, DagVersion at)
    {
        var (log, judge, believed) = (obj.Scope.Log, obj.JudgeFrom(at), new Dictionary<string, bool>(StringComparer.Ordinal));
        return Goings.SelectMany(key => log.EntriesBetween(log.VersionOf(maker), at, TagFilter.OfKeys(obj.Scope.Tag(key, "").Key)))
            .Any(entry => judge.Counts(entry) && obj.EntryAt(entry).Changes.Any(IsSomebodyGone));

        bool IsSomebodyGone(Change change) => change is Change.Closes or Change.Undoes or Change.Takes || (change is Change.Strikes(var strike)
            && (obj.CardOf(strike.Device, at)?.Person.Equals(strike.Person) == true || IsBelieved(strike.Person.KeyId.ToString())));

        // Whoever gave that device the key may have lost its card with his disk. Of made-up devices there could be any number.
        bool IsBelieved(string person) => believed.TryGetValue(person, out bool isHe) ? isHe : believed[person] = judge.OfPerson(person, at) >= Right.Read
            && obj.Scope.TagsWithKey(SealedTags.Struck).Count(tag => tag.Value.EndsWith(person, StringComparison.Ordinal)) <= StrikesMax;
    }

    // The entries that made epochs, the latest first.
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
    private const int StrikesMax = 16;   // of one person
}
