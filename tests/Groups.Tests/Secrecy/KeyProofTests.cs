using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>A node proves only the member keys of this group, and a node that has proved one is never a relay.</summary>
public sealed class KeyProofTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_status_shows_a_stranger_no_key_that_the_roster_lacks()
    {
        var (bob, link, member) = (_network.AddDevice("bob1"), _network.Invite(Ann), TestPerson.SecretOf("bob2"));
        bob.FurtherKeys.AddRange([member, TestPerson.SecretOf("another life")]);
        bob.Restart();
        bob.Actions.Join(link, [bob.Person!.CardOf(member)]);
        _network.Sync(_network.Relay, bob);
        Assert.True(bob.Replica.Condition.IsCurrent);

        var stranger = _network.ConnectRaw(bob, TestPerson.KeyOf("stranger"));
        bob.Advance();

        var status = Assert.IsType<GroupMessage.Status>(Assert.Single(stranger.Received));
        Assert.Equal([member.Signing.KeyId], status.Proofs.Select(proof => proof.Member.KeyId));
    }

    [Fact]
    public void A_chosen_peer_that_first_proves_its_key_after_its_removal_is_no_relay()
    {
        var (eve, node) = (_network.Join("eve1"), _network.AddRelay("inviter").Key);
        TestNetwork.RequireDone(Ann.Remove(eve));

        Prove(node, eve, Ann);

        Assert.False(Ann.MayServe(node));
    }

    [Fact]
    public void A_chosen_peer_that_proves_its_key_before_the_guest_has_the_roster_is_no_relay()
    {
        var (eve, node) = (_network.Join("eve1"), _network.AddRelay("inviter").Key);
        var (link, guest) = (_network.Invite(Ann), _network.AddDevice("gus1"));
        Prove(node, eve, guest);
        guest.Actions.Join(link, guest.Cards);
        _network.Sync(_network.Relay, guest);

        TestNetwork.RequireDone(Ann.Remove(eve));

        Assert.False(guest.MayServe(node));
    }

    private TestNode Ann => _network.Ann;

    private void Prove(KeyId node, TestNode member, TestNode to)
    {
        var connection = _network.ConnectRaw(to, node);
        var status = new GroupMessage.Status(new(to.Replica.Id, null)) { Proofs = [KeyProof.Create(member.Secret.Signing, to.Replica.Id, node)] };
        connection.Send(MessageCodec.Write(status));
        connection.Close();
    }
}
