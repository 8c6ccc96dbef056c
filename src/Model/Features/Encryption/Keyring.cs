namespace Hhs.Model.Types.Sealed;

/// <summary>The encryption keys of a private object that this device has. They are decrypted from the log, and are held only in memory.</summary>
/// <param name="obj">The private object.</param>
/// <param name="secrets">The secrets with which to decrypt the keys: the device's own, and optionally that of a person or of an invitation link.</param>
internal sealed class Keyring(SealedObject obj, params IReadOnlyList<MemberSecret> secrets)
{
    private readonly Dictionary<ContentHash, byte[]> _seeds = [];
    private readonly Dictionary<ContentHash, int> _creationEntries = [];
    private readonly HashSet<ContentHash> _carried = [];
    // The entries with a key for this device that cannot be decrypted yet, because that needs an earlier key which has not arrived.
    private readonly List<int> _pendingEntries = [];
    private IReadOnlyList<MemberSecret> _secrets = secrets;
    private int _nextEntry;

    /// <summary>Returns the secret seed from which the key of an epoch (key period) is derived, or null if this device lacks the seed.</summary>
    public byte[]? SeedOf(ContentHash epoch) => _seeds.GetValueOrDefault(epoch);

    /// <summary>The number of epochs whose keys this device has.</summary>
    public int Count => _seeds.Count;

    /// <summary>
    /// Returns the entry that created an epoch (key period), or null if this device lacks the epoch's key.
    /// Any entry can pretend to have created the epoch, and the key is needed to verify which one did.
    /// </summary>
    public int? CreationEntryOf(ContentHash epoch) => _creationEntries.TryGetValue(epoch, out int entry) ? entry : null;

    /// <summary>
    /// The epochs (key periods) whose keys this device has. An old key is left out if this device has a newer key that came with a copy of it.
    /// </summary>
    public IEnumerable<ContentHash> UncarriedEpochs => _seeds.Keys.Where(epoch => !_carried.Contains(epoch));

    /// <summary>
    /// Adds secrets with which to decrypt keys. If any secret is new, the next <c>CatchUp</c> scans the whole log again for keys that were sent to it.
    /// </summary>
    public void Add(IEnumerable<MemberSecret> more)
    {
        MemberSecret[] added = [.. more.ExceptBy(_secrets.Select(secret => secret.Id), secret => secret.Id)];
        if (added.Length == 0) return;
        _secrets = [.. _secrets, .. added];
        _pendingEntries.Clear();
        _nextEntry = 0;
    }

    /// <summary>Decrypts the keys that were sent to this device in the entries that arrived since the last call.</summary>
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

    /// <summary>Derives the key that encrypts contents from the secret seed of an epoch (key period).</summary>
    public static byte[] KeyOf(byte[] seed) => KeyDerivation.Derive(seed, "key");

    /// <summary>
    /// Derives the public name of an epoch (key period) from its seed, author and salt.
    /// A recipient recomputes the name to verify both the seed and who created it.
    /// </summary>
    public static ContentHash NameOf(byte[] seed, string author, ContentHash salt) =>
        ContentHash.FromDigest(KeyDerivation.Derive(KeyOf(seed), "name", ContentHash.Parse(author).ToBytes(), salt.ToBytes()));

    /// <summary>
    /// Derives from a new key's seed the XOR mask that encrypts the seed of an older key.
    /// A new key comes with such encrypted copies, so that its holders can also read older contents.
    /// </summary>
    public static byte[] CarryMask(byte[] seed, ContentHash older) => KeyDerivation.Derive(seed, "back", older.ToBytes());

    // Tries to decrypt the key that an entry sends to this device.
    // Returns false if the entry must be tried again later, because decryption needs an earlier key that is still missing.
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

    // Stores a received key seed after verifying it, because the sender may have been wrong or may have lied.
    // `epoch` is a hash derived from the true seed, so the check is to derive that hash again.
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
                // Record that the newer key includes the older key only if the included copy is correct.
                // With a wrong copy, holders of the newer key still need the older key separately.
                if (SeedOf(older) is { } known && known.AsSpan().SequenceEqual(found)) _carried.Add(older);
            }
            return;
        }
    }
}
