namespace Hhs.Model.Types.Sealed;

/// <summary>The epoch keys of a private object that this device has. They are decrypted from the log, and are held only in memory.</summary>
/// <param name="obj">The private object.</param>
/// <param name="secrets">The device's secret, and the secret of a person or link if that is a reader too.</param>
internal sealed class Keyring(SealedObject obj, params IReadOnlyList<MemberSecret> secrets)
{
    private readonly Dictionary<ContentHash, byte[]> _seeds = [];
    private readonly Dictionary<ContentHash, int> _creationEntries = [];
    private readonly HashSet<ContentHash> _carried = [];
    private readonly List<int> _pendingEntries = [];   // The entries whose short boxes need an earlier key that has not arrived yet.
    private IReadOnlyList<MemberSecret> _secrets = secrets;
    private int _nextEntry;

    /// <summary>Returns the seed of an epoch, or null if this device lacks it.</summary>
    public byte[]? SeedOf(ContentHash epoch) => _seeds.GetValueOrDefault(epoch);

    /// <summary>The number of epochs whose keys this device has.</summary>
    public int Count => _seeds.Count;

    /// <summary>
    /// Returns the entry that created an epoch, or null without the epoch's key. Any entry can claim an epoch, and only the key proves the claim.
    /// </summary>
    public int? CreationEntryOf(ContentHash epoch) => _creationEntries.TryGetValue(epoch, out int entry) ? entry : null;

    /// <summary>The known epochs that no other known epoch carries.</summary>
    public IEnumerable<ContentHash> UncarriedEpochs => _seeds.Keys.Where(epoch => !_carried.Contains(epoch));

    /// <summary>Adds further secrets. If one of them is new, the next update scans the whole log again.</summary>
    public void Add(IEnumerable<MemberSecret> more)
    {
        MemberSecret[] added = [.. more.ExceptBy(_secrets.Select(secret => secret.Id), secret => secret.Id)];
        if (added.Length == 0) return;
        _secrets = [.. _secrets, .. added];
        _pendingEntries.Clear();
        _nextEntry = 0;
    }

    /// <summary>Opens the key boxes of the entries that arrived since the last call.</summary>
    public void CatchUp()
    {
        for (; _nextEntry < obj.Scope.Log.Count; _nextEntry++)
            if (obj.Scope.TagsOf(_nextEntry, SealedTags.Epoch).Any() && !TryOpen(_nextEntry)) _pendingEntries.Add(_nextEntry);
        for (int before = -1; before != _seeds.Count && _pendingEntries.Count > 0;)
        {
            before = _seeds.Count;
            _pendingEntries.RemoveAll(TryOpen);
        }
    }

    /// <summary>Derives from an epoch's seed the key that encrypts its contents.</summary>
    public static byte[] KeyOf(byte[] seed) => KeyDerivation.Derive(seed, "key");

    /// <summary>Derives an epoch's name. With the name, a recipient verifies that a seed is the right one, and which author created it.</summary>
    public static ContentHash NameOf(byte[] seed, string author, ContentHash salt) =>
        ContentHash.FromDigest(KeyDerivation.Derive(KeyOf(seed), "name", ContentHash.Parse(author).ToBytes(), salt.ToBytes()));

    /// <summary>Derives the mask that encrypts an older epoch's seed inside the epoch that carries it.</summary>
    public static byte[] CarryMask(byte[] seed, ContentHash older) => KeyDerivation.Derive(seed, "back", older.ToBytes());

    // Returns false if the entry must be tried again, because one of its short boxes needs a key that is still missing.
    private bool TryOpen(int entry)
    {
        var parsed = obj.EntryAt(entry);
        var keys = parsed.Keys!;
        bool needsEarlierKey = false;
        foreach (var secret in _secrets.Where(_ => SeedOf(keys.Epoch) is null))
        {
            if (keys.Carries is not null && parsed.Author == secret.Id) AddVerifiedSeed(keys.Epoch, secret.Derive("seed", parsed.Salt.ToBytes()));
            uint hint = KeyBox.HintIn(ContentHash.Parse(secret.Id).ToBytes());
            foreach (var (_, isShort, offset) in keys.Boxes.Where(box => box.Hint == hint))
            {
                byte[]? before = isShort && keys.After is { } after ? SeedOf(after) : null;
                if (isShort && before is null) needsEarlierKey = true;
                else if (KeyBox.Open(secret, keys, isShort, offset, entry == 0 ? default : obj.Id, before) is { } found) AddVerifiedSeed(keys.Epoch, found);
            }
        }
        return SeedOf(keys.Epoch) is not null || !needsEarlierKey;
    }

    // Stores a seed only if it matches the epoch's name, because the sender may have been wrong or may have lied.
    private void AddVerifiedSeed(ContentHash epoch, byte[] seed)
    {
        if (_seeds.ContainsKey(epoch)) return;
        foreach (int creationEntry in obj.EntriesTagged(obj.Scope.Log.FrontierVersion, SealedTags.Epoch, epoch.ToString()))
        {
            var parsed = obj.EntryAt(creationEntry);
            if (parsed.Keys!.Carries is not { } carried || NameOf(seed, parsed.Author, parsed.Salt) != epoch) continue;
            _seeds.Add(epoch, seed);
            _creationEntries.Add(epoch, creationEntry);
            foreach (var (older, masked) in carried)
            {
                byte[] found = KeyDerivation.Xor(masked.ToBytes(), CarryMask(seed, older));
                AddVerifiedSeed(older, found);
                // A false value does not count as carried, because recipients of the newer epoch would lack the older one.
                if (SeedOf(older) is { } known && known.AsSpan().SequenceEqual(found)) _carried.Add(older);
            }
            return;
        }
    }
}
