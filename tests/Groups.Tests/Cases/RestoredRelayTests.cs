using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>The relay is restored, and a device that is behind comes first. Devices meet only through the relay, and nobody clicks.</summary>
public sealed class RestoredRelayTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void Edits_keep_their_final_order()
    {
        var (bob, cy, dee) = (_network.Join("bob1"), _network.Join("cy1"), _network.Join("dee1"));
        var backup = BackUp(Ann, dee);
        bob.Take("date", "monday");
        bob.Take("insult");
        bob.Free("date");
        _network.Settle();
        cy.Take("date", "friday");
        bob.Free("insult");
        Restore(backup);

        dee.Take("later");
        Visit(dee, Ann, cy, bob);

        AssertHealed(["date", "later"], Ann, bob, cy, dee);
        Assert.Equal("friday", Ann.Final!["Seats"]!.Items.First(item => item.Key == "date").Value.Text("note"));
    }

    [Theory]
    [InlineData("bob1"), InlineData("cy1")]
    public void The_post_of_a_member_who_has_left_returns_with_the_leaving(string witness)
    {
        var (bob, cy, dee) = (_network.Join("bob1"), _network.Join("cy1"), _network.Join("dee1"));
        var backup = witness == "bob1" ? BackUp(Ann, cy, dee) : BackUp(Ann, dee);
        bob.Take("post");
        _network.Settle();
        TestNetwork.RequireDone(bob.Remove(bob));
        Restore(backup);

        dee.Take("later");
        Visit(dee, Ann, witness == "bob1" ? bob : cy, cy);

        AssertHealed(["later", "post"], Ann, cy, dee);
        Assert.Equal(Right.None, Relay.Roster.RightOf(bob.Person!.Id));
    }

    [Fact]
    public void An_erasure_holds_against_the_invitation_of_a_second_owner()
    {
        var (bea, bob) = (_network.Join("bea1", Right.Own), _network.Join("bob1"));
        bob.Take("note");
        var backup = BackUp(bea);
        bob.Take("post");
        bob.Free("note");
        _network.Settle();
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        Restore(backup);
        var (link, dora) = (TestPerson.SecretOf("link").Signing, _network.AddDevice("dora1"));

        bea.Do(actions => actions.OpenLink(link, new(Right.Write, 1, LinkTerms.Never)));
        dora.Do(actions => actions.Join(link, dora.Cards));
        Visit(bea, dora, bob, Ann, bea);

        AssertHealed(["post"], Ann, bea, bob, dora);
        Assert.Single(dora.Replica.Parts.Logs.Chapters.Stored.Distinct());
        Assert.DoesNotContain(Relay.Replica.Id, Relay.Replica.Parts.Logs.Chapters.Stored);
    }

    [Fact]
    public void An_erasure_holds_if_the_device_of_the_only_owner_is_restored_too()
    {
        var (bob, eve) = (_network.Join("bob1"), _network.Join("eve1"));
        eve.Take("note");
        var (backup, ownersBackup) = (BackUp(), Ann.Store.Copy());
        bob.Take("post");
        eve.Free("note");
        _network.Settle();
        Ann.Remove(eve);
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        Restore(backup);
        Ann.Restore(ownersBackup);

        Ann.Take("later");
        Visit(Ann, bob);

        AssertHealed(["later", "post"], Ann, bob);
        Assert.Equal(Right.None, Relay.Roster.RightOf(eve.Person!.Id));
    }

    [Fact]
    public void A_handover_holds_and_a_guest_joins_after_the_wait()
    {
        var (bob, dora) = (_network.Join("bob1", Right.Manage), _network.AddDevice("dora1"));
        var link = _network.Invite(bob);
        var backup = BackUp();
        TestNetwork.RequireDone(Ann.Do(actions => actions.Give(bob.Person!.Id, Right.Own, [], Ann.Person!.Phrase.Signing)));
        TestNetwork.RequireDone(Ann.Remove(Ann));
        Restore(backup);

        var joined = dora.Do(actions => actions.Join(link, dora.Cards));
        bob.Take("post");
        Visit(dora, bob);
        Assert.False(joined.IsDone);
        _network.Wait(TimeSpan.FromDays(3));

        AssertHealed(["post"], bob, dora);
        Assert.Equal([bob.Person!.Id], Relay.Roster.Members.Where(member => member.Right == Right.Own).Select(member => member.Id));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Both_posts_become_final_while_the_owner_is_away_and_the_lost_one_comes_first(bool isOwnersPost)
    {
        var (bob, cy) = (_network.Join("bob1"), _network.Join("cy1"));
        var (author, backup) = isOwnersPost ? (Ann, BackUp(bob, cy)) : (bob, BackUp(Ann, cy));
        var lost = author.Take("lost");
        Restore(backup);

        var later = cy.Take("later");
        Visit(cy);
        _network.Wait(TimeSpan.FromDays(2));
        Visit(author);
        _network.Wait(TimeSpan.FromDays(1));

        AssertHealed(["later", "lost"], cy);
        Assert.Equal([lost, later], cy.Replica.History().Select(each => each.Write.Id));
    }

    [Fact]
    public void A_removed_member_gets_no_later_post()
    {
        var (cy, eve) = (_network.Join("cy1"), _network.Join("eve1"));
        var backup = BackUp(cy, eve);
        TestNetwork.RequireDone(Ann.Remove(eve));
        Restore(backup);

        cy.Take("secret");
        _network.Sync(Relay, cy, eve);
        Assert.Empty(eve.Seats);
        _network.Sync(Relay, Ann);

        AssertHealed(["secret"], Ann, cy);
        Assert.Empty(eve.Seats);
    }

    [Fact]
    public void A_second_loan_is_never_final_and_is_refused_after_the_lost_one()
    {
        var (bob, eve) = (_network.Join("bob1"), _network.Join("eve1"));
        var backup = BackUp(Ann, eve);
        bob.Take("saw");
        Restore(backup);

        var second = eve.Take("saw");
        Visit(eve, Ann, eve);
        Assert.Empty(eve.FinalSeats);
        Visit(bob);

        AssertHealed(["saw"], Ann, bob, eve);
        Assert.Equal($"{bob.Person!.Id}", eve.FinalSeats["saw"]);
        Assert.Equal([second], eve.Review.Keys);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    // The given devices go offline, and so miss all that the backup lacks.
    private MemoryGroupStore BackUp(params TestNode[] leaving)
    {
        _network.Sync(Relay);
        foreach (var device in leaving) _network.Disconnect(device);
        return Relay.Store.Copy();
    }

    private void Restore(MemoryGroupStore backup)
    {
        _network.Wait(TimeSpan.FromDays(1));
        Relay.Restore(backup);
    }

    // No two devices are online together.
    private void Visit(params TestNode[] devices)
    {
        foreach (var device in devices)
        {
            _network.Sync(Relay, device);
            _network.Disconnect(device);
        }
    }

    private void AssertHealed(string[] seats, params TestNode[] devices)
    {
        Visit([.. devices, .. devices]);
        _network.Sync(Relay, devices);
        Assert.All(devices, device => Assert.Equal(seats, device.FinalSeats.Keys));
        Assert.All(devices, device => Assert.Empty(GroupTroubles.StatusOf(device.Replica, _network.UtcNow).Troubles));
        Assert.Single(Relay.Roster.Reigns);
    }
}
