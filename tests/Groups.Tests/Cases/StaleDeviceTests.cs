using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>A device has missed a part of the group's history, or leaves it.</summary>
public sealed class StaleDeviceTests
{
    private readonly TestNetwork _network = new();

    [Fact]
    public void A_device_that_an_invitation_moves_off_a_takeovers_line_encrypts_nothing_for_a_person_removed_there()
    {
        _network.Sync(Relay, Ann);
        var (mia, bob, eve) = (_network.Join("mia1", Right.Manage), _network.Join("bob1", Right.Read), _network.AddDevice("eve1"));
        foreach (var leaving in new[] { Ann, bob }) _network.Disconnect(leaving);

        // The new relay seals Eve's admission while it waits for the file of the takeover's base. So her welcome has the old chapter's seed.
        var next = _network.AddRelay("next");
        Ann.TakeOver(next);
        var admission = Ann.Do(actions => actions.Give(eve.Person!.Id, Right.Read, eve.Cards));
        _network.Sync(next, Ann, eve);
        _network.Sync(Ann, eve, bob);
        TestNetwork.RequireDone(admission);
        TestNetwork.RequireDone(Ann.Remove(eve));
        var (secrets, old) = (eve.Replica.Parts.Secrets, mia.Roster.Present);
        byte[] keyOfEve = GroupCrypto.ChapterKey(old.Id, secrets.ToldSeedsOf(old).Single(), secrets.GroupSecret);

        var link = _network.Invite(mia);
        _network.Disconnect(bob);
        var join = bob.Do(actions => actions.Join(link, bob.Cards));
        var unaware = Relay.Store.Copy();
        _network.Disconnect(mia);
        _network.Connect(bob, Relay);
        while (bob.Roster.Sealer != Relay.Key) Assert.True(_network.DeliverOne());

        // The old relay stops before it has stored the takeover that Bob has shown.
        Relay.Restart(unaware);
        _network.Sync(Relay, bob);
        TestNetwork.RequireDone(join);
        bob.Take("secret");
        _network.Settle();

        var written = Relay.Replica.Parts.Logs.Chapters.Of(Relay.Roster.Present).AllEntries().Where(entry => entry.Body is ChapterEntry.Transaction);
        Assert.DoesNotContain(written, entry => TransactionCipher.TryDecrypt(entry, keyOfEve) is not null);
        Assert.Contains(eve.Key, bob.Replica.Condition.Doubted);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;
}
