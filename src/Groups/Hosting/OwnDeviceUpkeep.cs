using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Keeps the readers of this device's person right: it strikes the devices that her home has revoked, and brings in her recovery phrase.</summary>
/// <remarks><see cref="PersonHome"/> copies revocations in the background, which is too late for the first write to a group that has just arrived.</remarks>
internal sealed class OwnDeviceUpkeep(GroupContext context)
{
    private readonly HashSet<KeyId> _checkedDevices = [];
    private (ContentHash Head, bool HasKey) _checked;
    private (int? In, ContentHash Reign) _stay = (context.Replica.Own.Reader?.In, context.Replica.Roster.Reigns[^1].Id);
    private bool _hasOfferedPhrase, _needsCards;

    public void Run()
    {
        if (_needsCards) AskHomeForCards();
        var situation = (Replica.Roster.Head.Id, HasKey: Replica.PresentKey is not null);
        if (situation == _checked) return;
        _checked = situation;
        if (Replica.Own.Reader is not { IsIn: true } own) return;
        if ((own.In, Replica.Roster.Reigns[^1].Id) != _stay) BeginStay(own);
        StrikeRevoked(own);
        if (situation.HasKey) OfferPhrase(own.Person);
    }

    private GroupReplica Replica => context.Replica;

    private IJournal Journal => context.Host.Journal;

    // A removal has put all her devices out, and a takeover may have undone their cards. So her home must bring their cards again.
    private void BeginStay(Reader own)
    {
        (_stay, _hasOfferedPhrase) = ((own.In, Replica.Roster.Reigns[^1].Id), false);
        _checkedDevices.Clear();
        AskHomeForCards();
    }

    private void AskHomeForCards()
    {
        try
        {
            if (Journal.TryGetSetting(StoreKeys.AppliedDevices + Replica.Id, out _)) Journal.PutSetting(StoreKeys.AppliedDevices + Replica.Id, null);
            _needsCards = false;
        }
        catch (JournalException)
        {
            // The group's own commit reports a full disk. The next step tries again.
            _needsCards = true;
        }
    }

    private void StrikeRevoked(Reader own)
    {
        var others = Replica.Roster.FindMember(own.Person)!.Readers.Where(reader => reader is { IsIn: true, Kind: ReaderKind.Device } && reader != own);
        string[] unseen = [.. others.Select(reader => reader.Key).Where(_checkedDevices.Add).Select(device => $"{device}")];
        if (unseen.Length == 0 || PrivateObjects.HomeIn(Journal) is not { } home || !Journal.Contains(home, home)) return;
        var inHome = new KnownRevocations(Journal).ReadFrom(home);
        var revocations = inHome.Where(strike => strike.Person.KeyId == own.Person && unseen.Contains(strike.Device));
        foreach (var revocation in revocations) Replica.Actions.Strike(revocation);
    }

    // A manager admits a person by the card of one device. Without the card of her phrase, the phrase alone could not recover the group.
    private void OfferPhrase(KeyId person)
    {
        if (_hasOfferedPhrase || Replica.Roster.FindReader(person) is { IsIn: true } || Replica.Parts.Wishes.HasCardOf(person)) return;
        _hasOfferedPhrase = true;
        if (new DeviceUser(Journal, context.Host.Setup.Identity).Known is not var (card, owner) || card.Person.KeyId != person) return;
        Replica.Actions.AddCard(ReaderCard.OfPhrase(owner));
    }
}
