using Hhs.Actors.Journal;
using Hhs.Actors.Settings;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Private;

/// <summary>Person to whom a device belongs: what the recovery phrase has signed for it, and the phrase until it is written down.</summary>
/// <remarks>A store can get a new identity. That one gets a person of its own, and the former person is set aside until its identity is back.</remarks>
/// <param name="journal">The store of the device.</param>
/// <param name="identity">The device's key.</param>
internal sealed class OwnPerson(IJournal journal, SecretKey identity)
{
    private readonly PersonSetting _setting = new(journal);
    private readonly MemberKeys _keys = new(journal, identity);

    /// <summary>The device's card, and the person as an owner; null before there is a person.</summary>
    public (Card Card, Literal.Map Owner)? Known => KnownIn(Read());

    /// <summary>Place of the recovery phrase. Costs a setting and a small file.</summary>
    public PhrasePlace Phrase => _setting.PlaceOf(Read());

    /// <inheritdoc cref="PersonSetting.IsCleaningOwed"/>
    public bool IsCleaningOwed => _setting.IsCleaningOwed;

    /// <summary>The phrase's secret, if it is still here. Until then a thief who can open the identity has it.</summary>
    public SecretKey? Secret
    {
        get
        {
            if (Read() is not { } kept) return null;
            if (KnownIn(kept) is not var (card, _)) return null;
            if (_setting.PhraseOf(kept) is not { } hidden) return null;
            var secret = SecretKey.FromSeed(Hidden(hidden, card.Person));
            return secret.PublicKey.Equals(card.Person) ? secret : null;   // else the setting is damaged
        }
    }

    /// <summary>The first entries of the person's home; null before there is a person, and where the phrase went before there were homes.</summary>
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

    /// <summary>The same as <see cref="Known"/>, with a new person if the device belongs to nobody yet.</summary>
    public (Card Card, Literal.Map Owner) Ensure()
    {
        if (Known is { } known) return known;
        Change(own => own ?? Make(SecretKey.Generate(SystemRandom.Instance), isToKeep: true));
        _ = Home;   // now, since other nodes of the store and its backups lack the phrase
        return Known!.Value;
    }

    /// <summary>Has the device belong to the person with a phrase. A phrase that was here before is destroyed.</summary>
    /// <param name="person">The phrase's secret.</param>
    public void Take(SecretKey person) => Change(_ =>
    {
        var kept = Make(person, isToKeep: false);
        KeepHome(new(person), KnownIn(kept)!.Value.Card);
        return kept;
    });

    /// <summary>Destroys the phrase here: it is on paper. Afterwards <see cref="IsCleaningOwed"/> says whether something of it is left.</summary>
    public void Forget()
    {
        _ = Home;   // nobody else can sign it
        if (Known is not null) Change(own => own is not null && PersonSetting.HasPhrase(own) ? PersonSetting.WithoutPhrase(own) : own);
    }

    /// <summary>The create payload of a private object that this person owns.</summary>
    /// <param name="inner">What it is for its members.</param>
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

    // The change gets this device's value, or null if it has none.
    private void Change(Func<Literal.Map?, Literal.Map?> change)
    {
        _setting.Change(now =>
        {
            var own = KnownIn(now) is null ? ChangePlaces(now) : now;
            return change(own) is { } next && !next.Equals(now) ? next : null;
        });
        if (Former() is not null) journal.PutSetting(FormerKey(identity.PublicKey), null);
    }

    // Sets another identity's person aside, and answers this identity's if that was set aside.
    // A wrong identity must not cost a card: only the phrase makes one.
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

    // The store has no passphrase, and the identity can have one.
    private byte[] Hidden(byte[] seed, PublicKey person) => Derivation.Xor(seed, _keys.First.Derive("words", person.KeyId.Hash.ToBytes()));

    private const int FormerMax = 8;   // an app without an identity file has a new identity at each start
}
