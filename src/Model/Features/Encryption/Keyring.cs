namespace Hhs.Model.Types.Sealed;

/// <summary>Keys of a private object that a member has: found in its log with his secrets, and kept in memory alone.</summary>
/// <param name="obj">The object.</param>
/// <param name="secrets">Of a device, and of a person or link where that reads, too.</param>
internal sealed class Keyring(SealedObject obj, params IReadOnlyList<MemberSecret> secrets)
{
    private readonly Dictionary<ContentHash, byte[]> _seeds = [];
    private readonly Dictionary<ContentHash, int> _makers = [];
    private readonly HashSet<ContentHash> _carried = [];
    private readonly List<int> _shut = [];   // entries whose boxes rest on a key that did not come yet
    private IReadOnlyList<MemberSecret> _secrets = secrets;
    private int _read;

    /// <summary>Seed of an epoch; null if it is not here.</summary>
    public byte[]? SeedOf(ContentHash epoch) => _seeds.GetValueOrDefault(epoch);

    /// <summary>How many are here.</summary>
    public int Count => _seeds.Count;

    /// <summary>The entry that made an epoch whose key is here; anybody can claim to have made one.</summary>
    public int? MakerOf(ContentHash epoch) => _makers.TryGetValue(epoch, out int entry) ? entry : null;

    /// <summary>The epochs whose keys are here, and in no other one.</summary>
    public IEnumerable<ContentHash> Loose => _seeds.Keys.Where(epoch => !_carried.Contains(epoch));

    /// <summary>Reads with further secrets from now on: the whole log is looked into again.</summary>
    public void Add(IEnumerable<MemberSecret> more)
    {
        MemberSecret[] added = [.. more.ExceptBy(_secrets.Select(secret => secret.Id), secret => secret.Id)];
        if (added.Length == 0) return;
        _secrets = [.. _secrets, .. added];
        _shut.Clear();
        _read = 0;
    }

    /// <summary>Looks into the entries that came since the last time.</summary>
    public void Follow()
    {
        for (; _read < obj.Scope.Log.Count; _read++) if (obj.Scope.TagsOf(_read, SealedTags.Epoch).Any() && !TryOpen(_read)) _shut.Add(_read);
        for (int before = -1; before != _seeds.Count && _shut.Count > 0;)
        {
            before = _seeds.Count;
            _shut.RemoveAll(TryOpen);
        }
    }

    /// <summary>Key of an epoch's contents.</summary>
    public static byte[] KeyOf(byte[] seed) => Derivation.Of(seed, "key");

    /// <summary>Name of an epoch: whoever is given its key sees by that whether it is the one, and who made it.</summary>
    public static ContentHash NameOf(byte[] seed, string author, ContentHash salt) =>
        ContentHash.FromDigest(Derivation.Of(KeyOf(seed), "name", ContentHash.Parse(author).ToBytes(), salt.ToBytes()));

    /// <summary>What hides the seed of an older epoch in one that carries it.</summary>
    public static byte[] Hider(byte[] seed, ContentHash older) => Derivation.Of(seed, "back", older.ToBytes());

    // Whether there is nothing more to learn from it.
    private bool TryOpen(int entry)
    {
        var said = obj.EntryAt(entry);
        var keys = said.Keys!;
        bool isLeft = false;
        foreach (var secret in _secrets.Where(_ => SeedOf(keys.Epoch) is null))
        {
            if (keys.Carries is not null && said.Author == secret.Id) Take(keys.Epoch, secret.Derive("seed", said.Salt.ToBytes()));
            uint hint = KeyBox.HintIn(ContentHash.Parse(secret.Id).ToBytes());
            foreach (var (_, isShort, from) in keys.Boxes.Where(box => box.Hint == hint))
            {
                byte[]? before = isShort && keys.After is { } after ? SeedOf(after) : null;
                if (isShort && before is null) isLeft = true;
                else if (KeyBox.Open(secret, keys, isShort, from, entry == 0 ? default : obj.Id, before) is { } found) Take(keys.Epoch, found);
            }
        }
        return SeedOf(keys.Epoch) is not null || !isLeft;
    }

    // Whoever gave it may have been wrong, or lied.
    private void Take(ContentHash epoch, byte[] seed)
    {
        if (_seeds.ContainsKey(epoch)) return;
        foreach (int maker in obj.Within(obj.Scope.Log.FrontierVersion, SealedTags.Epoch, epoch.ToString()))
        {
            var said = obj.EntryAt(maker);
            if (said.Keys!.Carries is not { } carried || NameOf(seed, said.Author, said.Salt) != epoch) continue;
            _seeds.Add(epoch, seed);
            _makers.Add(epoch, maker);
            foreach (var (older, hidden) in carried)
            {
                byte[] found = Derivation.Xor(hidden.ToBytes(), Hider(seed, older));
                Take(older, found);
                if (SeedOf(older) is { } known && known.AsSpan().SequenceEqual(found)) _carried.Add(older);   // else those who are given this one lack it
            }
            return;
        }
    }
}
