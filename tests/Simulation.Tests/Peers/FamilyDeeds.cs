using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Deeds of honest people who share a private object: guests, lost phones, late texts and new recovery phrases.</summary>
/// <remarks>They write the entries that the commands write. The commands themselves wait on real clocks, and are tested with nodes.</remarks>
internal sealed class FamilyDeeds(PeerWorld world, Team team, Random random)
{
    private readonly Diary _diary = team.Diary!;

    /// <summary>The steps of the storm.</summary>
    public static readonly string[] All = ["found-phone", "guests", "late-texts", "lost-phrase"];

    /// <summary>The step that has <see cref="RestartWithKeyOwed"/> happen. That is after all checks, so that no later write hands out the key.</summary>
    public const string OwedKey = "owed-key";

    public void Do(string what)
    {
        switch (what)
        {
            case "found-phone": FindPhone(); break;
            case "guests": Invite(); break;
            case "late-texts": RestoreTexts(); break;
            case "lost-phrase": TakeNewPhrase(); break;
            default: throw new ArgumentException(what, nameof(what));
        }
    }

    /// <summary>A phone comes back after the key has changed, and all peers restart before or after it asks for that key.</summary>
    public Violation? RestartWithKeyOwed()
    {
        var phone = _diary.Members[random.Next(1, _diary.Members.Count)];
        Lose(phone);
        if (_diary.LastWord(_diary.Founder, random) is { } unheard) return unheard;
        _diary.BringBack(phone);
        world.Pass(random.NextDouble() * 2 * UpkeepSeconds);
        foreach (var peer in world.Honest) peer.Die();
        foreach (var peer in world.Honest) peer.Restart(team);
        world.Pass(5 * UpkeepSeconds);
        return world.Unfair ?? DiaryCheck.Reading(world, _diary);
    }

    // Its old keys stay in the checks: a thief may have copied them.
    private void FindPhone()
    {
        var phone = AnyMember();
        Lose(phone);
        Later(() => _diary.Founder.Write(_diary.Id, new Team.Anything(random)));
        Later(() =>
        {
            _diary.BringBack(phone);
            Later(() => phone.Write(_diary.Id, new Team.Anything(random)));
        });
    }

    private void Lose(HonestPeer phone)
    {
        foreach (var key in Household.KeysOf(phone)) _diary.Strike(_diary.Founder, _diary.PersonOf(key), key.Id);
    }

    // Three use an invitation for one, each before hearing of the others.
    private void Invite()
    {
        var link = Household.NewSecret(random);
        _diary.Invitations.Add(link);
        _diary.Household.Devices.Add(link);
        var host = random.Next(2) == 0 ? _diary.Founder : AnyMember();
        host.Write(_diary.Id, new MemberMessages.Decide(_diary.Opening(link, (Right)random.Next(1, 3), uses: 1)));
        if (_diary.At(host) is not { } obj || !HasOpening(host, link)) return;
        var guests = world.Honest.Except(_diary.Members).Where(peer => !Household.KeysOf(peer).Any(key => obj.HasDevice(key.Id))).Take(Guests).ToList();
        while (guests.Count < Guests)
        {
            guests.Add(world.AddGuest(random.Next(), team));
            _diary.Household.Add(Household.KeysOf(guests[^1])[0], Household.NewSecret(random));
        }
        ComeIn(guests, link, triesLeft: 20);
    }

    private void ComeIn(List<HonestPeer> guests, MemberSecret link, int triesLeft)
    {
        if (triesLeft > 0 && !guests.TrueForAll(guest => HasOpening(guest, link)))
        {
            world.World.After(TimeSpan.FromMilliseconds(200), () => ComeIn(guests, link, triesLeft - 1));
            return;
        }
        var seed = new byte[SecretKey.SeedBytes];
        link.Signing.CopySeedTo(seed);
        foreach (var guest in guests)
        {
            guest.Write(_diary.Id, new LinkMessages.ComeIn(seed, _diary.CardOf(guest)));
            guest.Write(_diary.Id, new Team.Anything(random));
        }
        // The host decides about one of them, or closes the invitation before hearing of any.
        string person = _diary.CardOf(guests[0]).Person.KeyId.ToString();
        switch (random.Next(4))
        {
            case 0: Later(() => _diary.Founder.Write(_diary.Id, new LinkMessages.SendAway(person))); break;
            case 1: Later(() => _diary.Founder.Write(_diary.Id, new MemberMessages.LetInKnown(person, Right.None))); break;
            case 2: _diary.Founder.Write(_diary.Id, new LinkMessages.Close(link.Id)); break;
        }
    }

    private bool HasOpening(HonestPeer peer, MemberSecret link) =>
        _diary.At(peer) is { } obj && obj.EntriesTagged(obj.Scope.Log.FrontierVersion, PrivateTags.Link, link.Id).Count > 0;

    // Half of the time somebody is removed for it; else it is any removal, also that of a hostile member.
    private void RestoreTexts()
    {
        string? person = null;
        if (random.Next(2) == 0)
        {
            var late = AnyMember();
            person = _diary.CardOf(late).Person.KeyId.ToString();
            _diary.Founder.Write(_diary.Id, new LinkMessages.SendAway(person));
            for (int texts = random.Next(1, 4); texts > 0; texts--) late.Write(_diary.Id, new Team.Anything(random));
        }
        Later(() =>
        {
            _diary.Founder.Write(_diary.Id, new CheckedRestoring(_diary, person, random));
            _diary.Founder.Write(_diary.Id, new Team.Anything(random));
        });
    }

    // The paper is lost: the device goes on with a key of each phrase.
    private void TakeNewPhrase()
    {
        var peer = AnyMember();
        var person = Household.NewSecret(random);
        if (_diary.Household.NewKey(peer, person) is not { } key) return;
        var paper = PaperDevice.Of(person);
        _diary.Household.Add(paper, person);
        _diary.Household.Papers.Add(paper);
        peer.Write(_diary.Id, new MemberMessages.LetIn(Card.Create(person, paper), _diary.RightOf(peer) == Right.Own ? Right.Manage : Right.Write));
        peer.Write(_diary.Id, new MemberMessages.Decide(new AccessChange.AddDevice(Card.Create(person, key))) { By = person });
        peer.Write(_diary.Id, new MemberMessages.Decide() { By = paper });
    }

    private HonestPeer AnyMember() => _diary.Members[random.Next(_diary.Members.Count)];

    private void Later(Action deed) => world.World.After(TimeSpan.FromSeconds(0.5 + (random.NextDouble() * 4)), deed);

    private const int Guests = 3;
    private const double UpkeepSeconds = 10;
}
