using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>
/// Stores which user this device belongs to. It holds the device's card (a certificate signed with the user's recovery phrase), and the
/// phrase itself until the user has written it down.
/// </summary>
/// <remarks>
/// If the store is opened with another device key, that key gets a user of its own.
/// The previous user's data is kept until the store is opened with the previous key again.
/// </remarks>
/// <param name="journal">The device's store.</param>
/// <param name="identity">The device's key.</param>
internal sealed class DeviceUser(IJournal journal, SecretKey identity)
{
    private readonly UserSetting _setting = new(journal);
    private readonly MemberKeys _keys = new(journal, identity);

    /// <summary>
    /// The device's card (its certificate from the user), and the data that names the user as owner when a private object is created.
    /// Null if the device has no user yet.
    /// </summary>
    public (Card Card, Literal.Map Owner)? Known => KnownIn(Read());

    /// <summary>The current location of the recovery phrase. Each access reads a setting and a small file.</summary>
    public PhraseLocation Phrase => _setting.LocationOf(Read());

    /// <inheritdoc cref="UserSetting.IsErasePending"/>
    public bool IsErasePending => _setting.IsErasePending;

    /// <summary>
    /// The secret key that the recovery phrase encodes, or null if the phrase is not stored on this device.
    /// While the phrase is stored, a thief who can unlock the device's key can read the phrase too.
    /// </summary>
    public SecretKey? Secret
    {
        get
        {
            if (Read() is not { } stored) return null;
            if (KnownIn(stored) is not var (card, _)) return null;
            if (_setting.PhraseOf(stored) is not { } masked) return null;
            var secret = SecretKey.FromSeed(Mask(masked, card.Person));
            return secret.PublicKey.Equals(card.Person) ? secret : null;   // A mismatch means that the setting is damaged.
        }
    }

    /// <summary>
    /// The first log entries of the home object. Null if the device has no user yet.
    /// Older releases could delete the recovery phrase without creating these entries.
    /// The result is then null too, because only that phrase can sign them.
    /// </summary>
    public IReadOnlyList<Entry>? Home
    {
        get
        {
            if (Known is not var (card, _)) return null;
            if (HomeFirstEntries.In(journal) is var stored && HomeFirstEntries.AreFor(card, stored)) return stored;
            if (Former() is not null) Change(own => own);
            return CreateHome();
        }
    }

    /// <summary>Returns <see cref="Known"/>, after creating a new user and recovery phrase if the device has none yet.</summary>
    public (Card Card, Literal.Map Owner) GetOrCreate()
    {
        if (Known is { } known) return known;
        Change(own => own ?? Make(SecretKey.Generate(SystemRandom.Instance), storePhrase: true));
        // Reading Home creates and saves the first entries of the home object.
        // Only the recovery phrase can sign them, so do it now while the phrase is available.
        // It will not be available after a restore from a backup, or to other nodes that share this store.
        _ = Home;
        return Known!.Value;
    }

    /// <summary>Assigns the device to the user with the given recovery phrase. Any phrase that was stored on the device is destroyed.</summary>
    /// <param name="person">The secret of the recovery phrase.</param>
    public void SwitchTo(SecretKey person) => Change(_ =>
    {
        var stored = Make(person, storePhrase: false);
        SaveHome(new(person), KnownIn(stored)!.Value.Card);
        return stored;
    });

    /// <summary>
    /// Erases the phrase from this device, after the user has written it down. <see cref="IsErasePending"/> then reports whether traces remain.
    /// </summary>
    public void ErasePhrase()
    {
        // Reading Home creates and saves the first entries of the home object.
        // Do it before the erasure, because only the recovery phrase can sign them.
        _ = Home;
        if (Known is not null) Change(own => own is not null && UserSetting.HasPhrase(own) ? UserSetting.WithoutPhrase(own) : own);
    }

    /// <summary>Returns the create payload of a private object that this user owns.</summary>
    /// <param name="inner">The create payload of the contents, which only members can read.</param>
    /// <param name="coOwners">The other owners, each as returned by <see cref="Owner.Create"/>.</param>
    public Literal.Map Seal(Literal.Map inner, params IEnumerable<Literal.Map> coOwners)
    {
        var (card, owner) = GetOrCreate();
        Span<byte> random = stackalloc byte[32];
        SystemRandom.Instance.Fill(random);
        return PrivateWriter.Create(inner, _keys.Find(card.Device.KeyId)!, [owner, .. coOwners], card, random);
    }

    private bool IsForThisDevice(Card card) => _keys.Has(card.Device.KeyId);

    private (Card Card, Literal.Map Owner)? KnownIn(Literal.Map? stored)
    {
        if (CardIn(stored) is not { } card || !IsForThisDevice(card)) return null;
        return stored!["owner"] is Literal.Map owner ? (card, owner) : null;
    }

    private static Card? CardIn(Literal.Map? stored) => Card.Read(stored?["card"], isVerified: true);

    private Literal.Map? Read()
    {
        var stored = _setting.Value;
        if (stored is null || KnownIn(stored) is not null) return stored;
        return Former();
    }

    private Literal.Map Make(SecretKey person, bool storePhrase)
    {
        MemberSecret own = new(person), device = _keys.All[^1];
        var stored = Literal.Map.Of(("card", Card.Create(own, device).Map), ("owner", Owner.Create(own)));
        if (!storePhrase) return stored;
        var seed = new byte[SecretKey.SeedBytes];
        person.CopySeedTo(seed);
        return _setting.WithPhrase(stored, Mask(seed, person.PublicKey));
    }

    // Updates the setting that stores this device's user.
    // The callback receives the current value, or null if this device has no user, and returns the new value.
    private void Change(Func<Literal.Map?, Literal.Map?> change)
    {
        _setting.Change(now =>
        {
            var own = KnownIn(now) is null ? SwapWithFormer(now) : now;
            return change(own) is { } next && !next.Equals(now) ? next : null;
        });
        if (Former() is not null) journal.PutSetting(FormerKey(identity.PublicKey), null);
    }

    // Swaps the stored user when the store is opened with a different device key.
    // It saves the previous user (`other`) in a separate setting, and returns the saved user of the current key, or null.
    // The previous user is kept because recreating its device certificate would need the recovery phrase.
    private Literal.Map? SwapWithFormer(Literal.Map? other)
    {
        if (CardIn(other) is { } card && journal.Settings(StoreKeys.FormerPerson).Count < FormerMax)
        {
            var home = HomeFirstEntries.In(journal);
            journal.PutSetting(FormerKey(card.Device), JsonText.Write(HomeFirstEntries.AreFor(card, home) ? other!.With("home", PayloadsOf(home)) : other!));
        }
        var former = Former();
        if (former?["home"] is { } own) journal.PutSetting(StoreKeys.Home, JsonText.Write(own));
        return former?.Without("home");
    }

    private Literal.Map? Former() =>
        journal.TryGetSetting(FormerKey(identity.PublicKey), out var text) && UserSetting.Parse(text.ToArray()) is { } stored && KnownIn(stored) is not null
            ? stored : null;

    private static string FormerKey(PublicKey device) => StoreKeys.FormerPerson + device.KeyId;

    // Without the lock, this could overwrite the entries of a phrase that another thread enters meanwhile. Only that phrase can sign them again.
    private IReadOnlyList<Entry>? CreateHome()
    {
        lock (UserSetting.WriteLock)
        {
            if (Known is not var (card, _)) return null;
            if (Secret is { } phrase) return SaveHome(new(phrase), card);
            return HomeFirstEntries.In(journal) is var stored && HomeFirstEntries.AreFor(card, stored) ? stored : null;
        }
    }

    private IReadOnlyList<Entry> SaveHome(MemberSecret person, Card card)
    {
        if (HomeFirstEntries.In(journal) is var stored && HomeFirstEntries.AreFor(card, stored)) return stored;
        var entries = HomeFirstEntries.Make(person, card);
        journal.PutSetting(StoreKeys.Home, JsonText.Write(PayloadsOf(entries)));
        return entries;
    }

    private static Literal.Array PayloadsOf(IReadOnlyList<Entry> entries) => new([.. entries.Select(entry => entry.Payload)]);

    // Encrypts or decrypts the recovery phrase's seed with the node's key.
    // The store itself has no passphrase, but the node's key can have one, which then protects the stored seed too.
    private byte[] Mask(byte[] seed, PublicKey person) => KeyDerivation.Xor(seed, _keys.First.Derive("words", person.KeyId.Hash.ToBytes()));

    // The maximum number of users that are kept for other device keys.
    // An app without a key file gets a new device key at each start, so the number would otherwise grow forever.
    private const int FormerMax = 8;
}
