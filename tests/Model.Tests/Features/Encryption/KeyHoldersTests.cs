using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>The readers and their keys are carried forward while people are only let in.</summary>
public sealed class KeyHoldersTests
{
    private readonly MemberSecret _bob = Member.SecretOf("bob");
    private readonly Member _ann;
    private readonly Member _phone;

    public KeyHoldersTests()
    {
        var person = Member.SecretOf("ann");
        var create = Member.Begin("laptop", person).Create;
        _ann = new("laptop", person, create) { ComparesKeepers = true };
        _phone = new("phone", _bob, create);
    }

    [Fact]
    public void Adding_a_member_updates_the_list_of_encryption_key_holders_incrementally()
    {
        var holders = Holders();
        _ann.Decide(new AccessChange.GrantRight(_bob.Id, Right.Write), new AccessChange.AddDevice(_phone.Card));
        Assert.True(Follow(holders));
        Assert.Contains(ContentHash.Parse(_phone.Id), holders.Readers);
        Assert.Empty(holders.Missing);
    }

    [Fact]
    public void Listing_the_recipients_reads_a_card_only_when_its_keys_are_needed()
    {
        var tablet = Member.SecretOf("tablet");
        int entry = _ann.Replica.Log.Count;
        _ann.Decide(new AccessChange.AddDevice(Card.Create(_ann.Person, tablet)));
        var reopened = _ann.Replica.Reopen();
        reopened.Unreadable = reopened.Log.HashOf(entry);
        var recipients = KeyRecipient.At((PrivateObject)reopened.Replica.Object!, reopened.Log.FrontierVersion);
        reopened.Unreadable = null;
        Assert.Equal(tablet.Boxes.ToString(), recipients.Single(reader => reader.Id.ToString() == tablet.Id).Boxes.ToString());
    }

    [Fact]
    public void Removing_a_member_forces_the_list_of_encryption_key_holders_to_be_recomputed()
    {
        _ann.Decide(new AccessChange.GrantRight(_bob.Id, Right.Write), new AccessChange.AddDevice(_phone.Card));
        var holders = Holders();
        _ann.Decide(new AccessChange.Takes(_bob.Id, Right.Read));
        Assert.False(Follow(holders));
    }

    [Fact]
    public void A_concurrent_claim_to_a_device_by_another_member_forces_the_list_of_encryption_key_holders_to_be_recomputed()
    {
        _ann.Decide(new AccessChange.GrantRight(_bob.Id, Right.Write), new AccessChange.AddDevice(_phone.Card));
        var cid = Member.SecretOf("cid");
        var elsewhere = new Member("laptop", _ann.Person, Member.Begin("laptop", _ann.Person).Create);
        elsewhere.HearFirst(1, _ann);
        Assert.Null(elsewhere.Decide(new AccessChange.GrantRight(cid.Id, Right.Write), new AccessChange.AddDevice(Card.Create(cid, Member.SecretOf("phone")))));
        var holders = Holders();
        _ann.Hear(elsewhere);
        Assert.False(Follow(holders));
    }

    private KeyHolders Holders()
    {
        var (obj, at, secret) = (_ann.Outer, _ann.Replica.Log.FrontierVersion, Member.SecretOf("laptop"));
        var readers = KeyRecipient.At(obj, at);
        var epoch = new KeyRotation(obj, new(obj, secret), secret).At(at).Epoch;
        return new(obj, obj.JudgeFrom(at).From, epoch, readers, [.. readers.Select(reader => reader.Id)]);
    }

    private bool Follow(KeyHolders holders) =>
        holders.TryAdvance(_ann.Outer.JudgeFrom(_ann.Replica.Log.FrontierVersion).From, _ann.Replica.Log.FrontierVersion);
}
