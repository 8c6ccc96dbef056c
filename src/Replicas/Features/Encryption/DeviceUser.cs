using Hhs.Actors.Journal;
using Hhs.Actors.Settings;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Private;

/// <summary>The user that this device belongs to: the device's card, signed by the recovery phrase, and the phrase itself until it is written down.</summary>
/// <remarks>
/// If the store is opened with a new identity, that identity gets its own user. The previous user is set aside until its identity is used again.
/// </remarks>
/// <param name="journal">The device's store.</param>
/// <param name="identity">The device's key.</param>
internal sealed class DeviceUser(IJournal journal, SecretKey identity)
{
    private readonly UserSetting _setting = new(journal);
    private readonly MemberKeys _keys = new(journal, identity);

    /// <summary>The device's card, and the user's description as an owner of objects. Null if the device has no user yet.</summary>
    public (Card Card, Literal.Map Owner)? Known => KnownIn(Read());

    /// <summary>The current location of the recovery phrase. Each access reads a setting and a small file.</summary>
    public PhraseLocation Phrase => _setting.LocationOf(Read());

    /// <inheritdoc cref="UserSetting.IsErasePending"/>
    public bool IsErasePending => _setting.IsErasePending;

    /// <summary>
    /// The secret of the recovery phrase, or null if it is not on this device. While it is, a thief who can unlock the identity can read it too.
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
    /// The first entries of the user's home object. Null if there is no user yet, or if a release without home objects has already deleted the phrase.
    /// </summary>
    public IReadOnlyList<Entry>? Home
    {
        get
        {
            if (Known is not var (card, _)) return null;
            if (HomeFirstEntries.In(journal) is var stored && HomeFirstEntries.AreFor(card, stored)) return stored;
            if (Former() is not null) Change(own => own);
            if (Secret is { } phrase) return SaveHome(new(phrase), card);
            return HomeFirstEntries.In(journal) is var restored && HomeFirstEntries.AreFor(card, restored) ? restored : null;
        }
    }

    /// <summary>Returns <see cref="Known"/>, after creating a new user and recovery phrase if the device has none yet.</summary>
    public (Card Card, Literal.Map Owner) GetOrCreate()
    {
        if (Known is { } known) return known;
        Change(own => own ?? Make(SecretKey.Generate(SystemRandom.Instance), storePhrase: true));
        _ = Home;   // Create the home entries now, because other nodes of the store and its backups lack the phrase that signs them.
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
        _ = Home;   // Create the home entries first, because only the phrase can sign them.
        if (Known is not null) Change(own => own is not null && UserSetting.HasPhrase(own) ? UserSetting.WithoutPhrase(own) : own);
    }

    /// <summary>Returns the create payload of a private object that this user owns.</summary>
    /// <param name="inner">The create payload of the contents, which only members can read.</param>
    public Literal.Map Seal(Literal.Map inner)
    {
        var (card, owner) = GetOrCreate();
        Span<byte> random = stackalloc byte[32];
        SystemRandom.Instance.Fill(random);
        return SealedWriter.Create(inner, _keys.Find(card.Device.KeyId)!, [owner], card, random);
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

    // Updates the stored user. The callback receives this device's value, or null if the device has none.
    private void Change(Func<Literal.Map?, Literal.Map?> change)
    {
        _setting.Change(now =>
        {
            var own = KnownIn(now) is null ? SwapWithFormer(now) : now;
            return change(own) is { } next && !next.Equals(now) ? next : null;
        });
        if (Former() is not null) journal.PutSetting(FormerKey(identity.PublicKey), null);
    }

    // Sets aside the user of another identity, and returns this identity's user if that was set aside earlier.
    // Starting with a wrong identity must not destroy a card, because only the recovery phrase can create one.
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

    private IReadOnlyList<Entry> SaveHome(MemberSecret person, Card card)
    {
        if (HomeFirstEntries.In(journal) is var stored && HomeFirstEntries.AreFor(card, stored)) return stored;
        var entries = HomeFirstEntries.Make(person, card);
        journal.PutSetting(StoreKeys.Home, JsonText.Write(PayloadsOf(entries)));
        return entries;
    }

    private static Literal.Array PayloadsOf(IReadOnlyList<Entry> entries) => new([.. entries.Select(entry => entry.Payload)]);

    // Encrypts or decrypts the phrase's seed with the node's key, because that key can be protected by a passphrase, and the store cannot.
    private byte[] Mask(byte[] seed, PublicKey person) => KeyDerivation.Xor(seed, _keys.First.Derive("words", person.KeyId.Hash.ToBytes()));

    private const int FormerMax = 8;   // The limit is needed because an app without an identity file has a new identity at each start.
}
