namespace Hhs.Model;

/// <summary>The encryption keys of a private object that this device has. They are decrypted from the log, and are held only in memory.</summary>
/// <remarks>
/// Any former reader can write false boxes, and boxes for epochs that arrive later or never. So each box is opened once,
/// and its seed counts as soon as an entry has created an epoch with the matching name. Source: docs/protocol/private.md#boxes.
/// </remarks>
/// <param name="obj">The private object.</param>
/// <param name="secrets">The secrets with which to decrypt the keys: the device's own, and optionally that of a person or of an invitation link.</param>
internal sealed class Keyring(PrivateObject obj, params IReadOnlyList<MemberSecret> secrets)
{
    private readonly Dictionary<ContentHash, EpochState> _states = [];
    private readonly List<ContentHash> _epochs = [];
    private readonly HashSet<ContentHash> _uncarried = [];
    // One key leads to further keys. They are queued, because the log decides the length of such a chain.
    private readonly Queue<Offer> _offers = [];
    private readonly Dictionary<string, int> _mismatchesBySender = [];
    private IReadOnlyList<MemberSecret> _secrets = secrets;
    private int _seenPlainEntries;

    /// <summary>Returns the secret seed from which the key of an epoch (key period) is derived, or null if this device lacks the seed.</summary>
    public byte[]? SeedOf(ContentHash epoch) => _states.GetValueOrDefault(epoch)?.Seed;

    /// <summary>The number of epochs whose keys this device has.</summary>
    public int Count => _epochs.Count;

    /// <summary>The epochs whose keys this device has, in the order in which it got them.</summary>
    public IReadOnlyList<ContentHash> Epochs => _epochs;

    /// <summary>
    /// Returns the entry that created an epoch (key period), or null if this device lacks the epoch's key.
    /// Any entry can pretend to have created the epoch, and the key is needed to verify which one did.
    /// </summary>
    public int? CreationEntryOf(ContentHash epoch) => _states.GetValueOrDefault(epoch)?.Creation?.Entry;

    /// <summary>
    /// The epochs (key periods) whose keys this device has. An old key is left out if this device has a newer key that came with a copy of it.
    /// </summary>
    public IReadOnlySet<ContentHash> UncarriedEpochs => _uncarried;

    /// <summary>
    /// Adds secrets with which to decrypt keys. If any secret is new, the next <c>CatchUp</c> scans the whole log again for keys that were sent to it.
    /// </summary>
    public void Add(IEnumerable<MemberSecret> more)
    {
        MemberSecret[] added = [.. more.ExceptBy(_secrets.Select(secret => secret.Id), secret => secret.Id)];
        if (added.Length == 0) return;
        _secrets = [.. _secrets, .. added];
        _mismatchesBySender.Clear();
        foreach (var state in _states.Values) state.ClearPending();
        _seenPlainEntries = 0;
    }

    /// <summary>Decrypts the keys that were sent to this device in the entries that arrived since the last call.</summary>
    public void CatchUp()
    {
        for (; _seenPlainEntries < obj.Plain.Count; _seenPlainEntries++)
        {
            int entry = obj.Plain[_seenPlainEntries];
            if (MayHaveNewKey(entry)) Read(entry);
            // An offer stays queued if the store fails, so that the next call continues with it.
            for (; _offers.TryPeek(out var offer); _offers.Dequeue()) Verify(offer);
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

    // Once an epoch's key is known, only its creator can add to it, by carrying further keys.
    private bool MayHaveNewKey(int entry) => obj.Scope.TagsOf(entry, PrivateTags.Epoch)
        .Any(tag => _states.GetValueOrDefault(tag.ValueAsHash!.Value)?.Creation is not { } creation || creation.Author == obj.AuthorOf(entry));

    private void Read(int entry)
    {
        var parsed = obj.EntryAt(entry);
        var keys = parsed.Keys!;
        if (keys.Carries is not null) AddClaim(keys.Epoch, new(entry, parsed.Author, parsed.Salt));
        OpenBoxes(entry, previousSeed: null);
        if (keys.After is not { } after) return;
        if (SeedOf(after) is { } previousSeed) OpenBoxes(entry, previousSeed);
        else StateOf(after).WaitingEntries.Add(entry);
    }

    private void AddClaim(ContentHash epoch, Claim claim)
    {
        var state = StateOf(epoch);
        if (state.Seed is { } seed)
        {
            if (claim.Repeats(state.Creation!)) OfferCarriedKeys(claim, seed, state.Creation!.Entry);
            return;
        }
        state.Claims.TryAdd(claim.Entry, claim);
        if (_secrets.FirstOrDefault(secret => secret.Id == claim.Author) is { } author)
            _offers.Enqueue(new(epoch, author.Derive("seed", claim.Salt.ToBytes()), claim.Entry, claim.Author));
        state.Offers.RemoveAll(IsFromLiar);
        foreach (var early in state.Offers)
        {
            if (Matches(early, claim)) _offers.Enqueue(early);
            else CountMismatches(early, 1);
        }
    }

    // Opens the entry's long boxes for this device, or with the seed of the previous epoch, its short boxes.
    private void OpenBoxes(int entry, byte[]? previousSeed)
    {
        var parsed = obj.EntryAt(entry);
        var keys = parsed.Keys!;
        if (SeedOf(keys.Epoch) is not null) return;
        bool isShort = previousSeed is not null;
        foreach (var secret in _secrets)
        {
            uint hint = KeyBox.HintIn(ContentHash.Parse(secret.Id).ToBytes());
            foreach (var box in keys.Boxes.Where(box => box.Hint == hint && box.IsShort == isShort).Take(BoxesPerHintMax))
            {
                byte[]? seed = KeyBox.Open(secret, keys, isShort, box.From, entry == 0 ? default : obj.Id, previousSeed);
                if (seed is not null) _offers.Enqueue(new(keys.Epoch, seed, entry, parsed.Author));
            }
        }
    }

    private void Verify(Offer offer)
    {
        var state = StateOf(offer.Epoch);
        if (state.Seed is null && FindClaim(offer, state) is { } claim) Accept(offer, claim, state);
        if (state.Seed is null)
        {
            state.Offers.Add(offer);
            return;
        }
        // Only a later epoch counts as a carrier. Epochs that carry each other would otherwise all be left out of the next one.
        if (offer.Carrier > state.Creation!.Entry && state.Seed.SequenceEqual(offer.Seed)) _uncarried.Remove(offer.Epoch);
    }

    private Claim? FindClaim(Offer offer, EpochState state)
    {
        if (state.Claims.TryGetValue(offer.Entry, out var own) && Matches(offer, own)) return own;
        IEnumerable<Claim> claims = state.Claims.Values;
        // A liar's earlier entries may be the only way to the oldest keys. She cannot add false claims to their history afterwards.
        if (IsFromLiar(offer)) claims = claims.Where(claim => obj.Scope.Log.Precedes(claim.Entry, offer.Entry)).Take(1);
        var found = claims.FirstOrDefault(claim => Matches(offer, claim));
        if (found is null) CountMismatches(offer, state.Claims.Count);
        return found;
    }

    private void Accept(Offer offer, Claim claim, EpochState state)
    {
        // An author can create one epoch in several entries. All their carried keys count, so that the order of arrival does not matter.
        Claim[] creations = [.. state.Claims.Values.Where(claim.Repeats).OrderBy(creation => creation.Entry)];
        foreach (var creation in creations) OfferCarriedKeys(creation, offer.Seed, creations[0].Entry);
        foreach (int entry in state.WaitingEntries) OpenBoxes(entry, offer.Seed);
        (state.Seed, state.Creation) = (offer.Seed, creations[0]);
        state.ClearPending();
        _epochs.Add(offer.Epoch);
        _uncarried.Add(offer.Epoch);
    }

    private void OfferCarriedKeys(Claim creation, byte[] seed, int carrier)
    {
        foreach (var (older, masked) in obj.EntryAt(creation.Entry).Keys!.Carries!)
            _offers.Enqueue(new(older, KeyDerivation.Xor(masked.ToBytes(), CarryMask(seed, older)), creation.Entry, creation.Author, carrier));
    }

    private static bool Matches(Offer offer, Claim claim) => NameOf(offer.Seed, claim.Author, claim.Salt) == offer.Epoch;

    private void CountMismatches(Offer offer, int count) => _mismatchesBySender[offer.Sender] = _mismatchesBySender.GetValueOrDefault(offer.Sender) + count;

    private bool IsFromLiar(Offer offer) => _mismatchesBySender.GetValueOrDefault(offer.Sender) > MismatchesMax;

    private EpochState StateOf(ContentHash epoch) => _states.TryGetValue(epoch, out var state) ? state : _states[epoch] = new();

    // Readers rarely share a hint. If more do, a reader asks for the key, and her box comes first in the answer.
    private const int BoxesPerHintMax = 8;
    // Comparing each false seed with each false claim takes quadratic time. Beyond this, a sender's seed is compared with one earlier claim.
    private const int MismatchesMax = 4_096;

    // An entry which says that it creates an epoch.
    private sealed record Claim(int Entry, string Author, ContentHash Salt)
    {
        public bool Repeats(Claim other) => Author == other.Author && Salt == other.Salt;
    }

    // An unverified seed. If a newer epoch carries it, `Carrier` is the entry that created that epoch.
    private sealed record Offer(ContentHash Epoch, byte[] Seed, int Entry, string Sender, int? Carrier = null);

    private sealed class EpochState
    {
        public byte[]? Seed { get; set; }

        public Claim? Creation { get; set; }

        public Dictionary<int, Claim> Claims { get; } = [];

        // The seeds that match no claim yet.
        public List<Offer> Offers { get; } = [];

        // The entries whose short boxes need this epoch's key.
        public List<int> WaitingEntries { get; } = [];

        public void ClearPending()
        {
            Claims.Clear();
            Offers.Clear();
            WaitingEntries.Clear();
        }
    }
}
