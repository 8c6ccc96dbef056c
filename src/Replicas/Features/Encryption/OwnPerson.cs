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
internal sealed class OwnPerson(IJournal journal, SecretKey identity)
{
    private readonly PersonSetting _setting = new(journal);
    private readonly MemberKeys _keys = new(journal, identity);

    /// <summary>The device's card, and the user's description as an owner of objects. Null if the device has no user yet.</summary>
    public (Card Card, Literal.Map Owner)? Known => KnownIn(Read());

    /// <summary>The current location of the recovery phrase. Each access reads a setting and a small file.</summary>
    public PhrasePlace Phrase => _setting.PlaceOf(Read());

    /// <inheritdoc cref="PersonSetting.IsCleaningOwed"/>
    public bool IsCleaningOwed => _setting.IsCleaningOwed;

    /// <summary>
    /// The secret of the recovery phrase, or null if it is not on this device. While it is, a thief who can unlock the identity can read it too.
    /// </summary>
    public SecretKey? Secret
    {
        get
        {
            if (Read() is not { } kept) return null;
            if (KnownIn(kept) is not var (card, _)) return null;
            if (_setting.PhraseOf(kept) is not { } hidden) return null;
            var secret = SecretKey.FromSeed(Hidden(hidden, card.Person));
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
            if (HomeBeginning.In(journal) is var kept && HomeBeginning.AreFor(card, kept)) return kept;
            if (Former() is not null) Change(own => own);
            if (Secret is { } words) return KeepHome(new(words), card);
            return HomeBeginning.In(journal) is var back && HomeBeginning.AreFor(card, back) ? back : null;
        }
    }

    /// <summary>Returns <see cref="Known"/>, after creating a new user and recovery phrase if the device has none yet.</summary>
    public (Card Card, Literal.Map Owner) Ensure()
    {
        if (Known is { } known) return known;
        Change(own => own ?? Make(SecretKey.Generate(SystemRandom.Instance), isToKeep: true));
        _ = Home;   // Create the home entries now, because other nodes of the store and its backups lack the phrase that signs them.
        return Known!.Value;
    }

    /// <summary>Assigns the device to the user with the given recovery phrase. Any phrase that was stored on the device is destroyed.</summary>
    /// <param name="person">The secret of the recovery phrase.</param>
    public void Take(SecretKey person) => Change(_ =>
    {
        var kept = Make(person, isToKeep: false);
        KeepHome(new(person), KnownIn(kept)!.Value.Card);
        return kept;
    });

    /// <summary>
    /// Erases the phrase from this device, after the user has written it down. <see cref="IsCleaningOwed"/> then reports whether traces remain.
    /// </summary>
    public void Forget()
    {
        _ = Home;   // Create the home entries first, because only the phrase can sign them.
        if (Known is not null) Change(own => own is not null && PersonSetting.HasPhrase(own) ? PersonSetting.WithoutPhrase(own) : own);
    }

    /// <summary>Returns the create payload of a private object that this user owns.</summary>
    /// <param name="inner">The create payload of the contents, which only members can read.</param>
    public Literal.Map Seal(Literal.Map inner)
    {
        var (card, owner) = Ensure();
        Span<byte> random = stackalloc byte[32];
        SystemRandom.Instance.Fill(random);
        return SealedWriter.Create(inner, _keys.Find(card.Device.KeyId)!, [owner], card, random);
    }

    private bool IsForThisDevice(Card card) => _keys.Has(card.Device.KeyId);

    private (Card Card, Literal.Map Owner)? KnownIn(Literal.Map? kept)
    {
        if (CardIn(kept) is not { } card || !IsForThisDevice(card)) return null;
        return kept!["owner"] is Literal.Map owner ? (card, owner) : null;
    }

    private static Card? CardIn(Literal.Map? kept) => Card.Read(kept?["card"], isJudged: true);

    private Literal.Map? Read()
    {
        var kept = _setting.Value;
        if (kept is null || KnownIn(kept) is not null) return kept;
        return Former();
    }

    private Literal.Map Make(SecretKey person, bool isToKeep)
    {
        MemberSecret own = new(person), device = _keys.All[^1];
        var kept = Literal.Map.Of(("card", Card.Make(own, device).Map), ("owner", Owner.Make(own)));
        if (!isToKeep) return kept;
        var seed = new byte[SecretKey.SeedBytes];
        person.CopySeedTo(seed);
        return _setting.WithPhrase(kept, Hidden(seed, person.PublicKey));
    }

    // Updates the stored user. The callback receives this device's value, or null if the device has none.
    private void Change(Func<Literal.Map?, Literal.Map?> change)
    {
        _setting.Change(now =>
        {
            var own = KnownIn(now) is null ? ChangePlaces(now) : now;
            return change(own) is { } next && !next.Equals(now) ? next : null;
        });
        if (Former() is not null) journal.PutSetting(FormerKey(identity.PublicKey), null);
    }

    // Sets aside the user of another identity, and returns this identity's user if that was set aside earlier.
    // Starting with a wrong identity must not destroy a card, because only the recovery phrase can create one.
    private Literal.Map? ChangePlaces(Literal.Map? other)
    {
        if (CardIn(other) is { } card && journal.Settings(StoreKeys.FormerPerson).Count < FormerMax)
        {
            var home = HomeBeginning.In(journal);
            journal.PutSetting(FormerKey(card.Device), JsonText.Write(HomeBeginning.AreFor(card, home) ? other!.With("home", PayloadsOf(home)) : other!));
        }
        var former = Former();
        if (former?["home"] is { } own) journal.PutSetting(StoreKeys.Home, JsonText.Write(own));
        return former?.Without("home");
    }

    private Literal.Map? Former() =>
        journal.TryGetSetting(FormerKey(identity.PublicKey), out var text) && PersonSetting.Parse(text.ToArray()) is { } kept && KnownIn(kept) is not null
            ? kept : null;

    private static string FormerKey(PublicKey device) => StoreKeys.FormerPerson + device.KeyId;

    private IReadOnlyList<Entry> KeepHome(MemberSecret person, Card card)
    {
        if (HomeBeginning.In(journal) is var kept && HomeBeginning.AreFor(card, kept)) return kept;
        var made = HomeBeginning.Make(person, card);
        journal.PutSetting(StoreKeys.Home, JsonText.Write(PayloadsOf(made)));
        return made;
    }

    private static Literal.Array PayloadsOf(IReadOnlyList<Entry> entries) => new([.. entries.Select(entry => entry.Payload)]);

    // Encrypts or decrypts the phrase's seed with the node's key, because that key can be protected by a passphrase, and the store cannot.
    private byte[] Hidden(byte[] seed, PublicKey person) => Derivation.Xor(seed, _keys.First.Derive("words", person.KeyId.Hash.ToBytes()));

    private const int FormerMax = 8;   // The limit is needed because an app without an identity file has a new identity at each start.
}
