using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>The generator's law of secrecy on two rare histories. It holds, and it notices a device that drops its doubts without its user.</summary>
public sealed class SecrecyLawTests
{
    private readonly World _world = new(seed: 1);

    public SecrecyLawTests() => Network.Sync(Network.Relay, Ann);

    [Fact]
    public void The_law_covers_a_removed_guests_used_up_link_that_a_takeover_opens_again()
    {
        var (mia, link) = (Join("mia1", Network.Invite(Ann)), Network.Invite(Ann));
        TestNetwork.RequireDone(Ann.Do(actions => actions.Give(mia.Person!.Id, Right.Manage, [])));
        Network.Disconnect(Ann);
        var eve = Join("eve1", link);
        mia.Do(actions => actions.EndChapter());
        TestNetwork.RequireDone(mia.Remove(eve));
        Network.Remove(eve);
        TakeOver();

        RequireLawFor(mia, TestPerson.NameOf(link.KeyId));
    }

    [Fact]
    public void The_law_covers_a_struck_device_that_repeats_its_card_after_a_takeover()
    {
        var (bob, mia) = (Join("bob1", Network.Invite(Ann)), Join("mia1", Network.Invite(Ann)));
        Network.Disconnect(Ann);
        var laptop = Start("bob3");
        TestNetwork.RequireDone(bob.Do(actions => actions.AddCard(laptop.Cards[0])));
        TestNetwork.RequireDone(bob.Do(actions => actions.AddCard(bob.Person!.CardOf("bob2"))));
        TestNetwork.RequireDone(laptop.Do(actions => actions.Strike(bob.Person!.RevocationOf(TestPerson.KeyOf("bob2")))));
        Array.ForEach([bob, laptop], Network.Remove);
        TakeOver();
        TestNetwork.RequireDone(Ann.Do(actions => actions.AddCard(bob.Person!.CardOf("bob2"))));

        RequireLawFor(mia, "bob2");
    }

    private TestNetwork Network => _world.Network;

    private TestNode Ann => Network.Ann;

    private TestNode Start(string name)
    {
        var device = _world.Watch(Network.AddDevice(name));
        Network.Connect(device, Network.Relay);
        return device;
    }

    private TestNode Join(string name, Model.Identity.SecretKey link)
    {
        var guest = Start(name);
        TestNetwork.RequireDone(guest.Do(actions => actions.Join(link, guest.Cards)));
        return guest;
    }

    private void TakeOver()
    {
        TestNetwork.RequireDone(Ann.TakeOver(Network.Relay));
        Network.Sync(Network.Relay, Ann);
    }

    private void RequireLawFor(TestNode writer, string outsider)
    {
        _world.Write(writer, "p");
        Network.Sync(Network.Relay);

        var broken = Assert.Throws<InvalidOperationException>(() => writer.Do(actions => actions.EndDoubts(writer.Replica.Condition.Doubts)));
        Assert.Equal($"secrecy: {writer.Name} encrypts for {outsider}, whom it saw removed", broken.Message);
    }
}
