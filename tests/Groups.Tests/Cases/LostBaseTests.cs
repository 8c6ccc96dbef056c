using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>The nodes have dropped the chapters behind a base. Then a takeover undoes that base.</summary>
public sealed class LostBaseTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_relay_seals_although_the_chapters_behind_an_undone_base_are_gone(bool isNewRelay)
    {
        var (network, ann, ola) = WithBaseThatOlaLacks();
        var relay = isNewRelay ? network.AddRelay("new relay") : network.Relay;
        UndoBase(network, ola, relay);

        ann.Take("b");
        network.Sync(relay, ann);

        Assert.Equal(["a", "b"], ann.FinalSeats.Keys);
        Assert.Equal(["a", "b"], network.Join("cat1", through: relay).FinalSeats.Keys);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_reload_does_not_make_a_device_wait_for_a_base_from_before_its_own_state(bool isAskedFirst)
    {
        var (network, ann, ola) = WithBaseThatOlaLacks();
        network.Disconnect(ann);

        // Without the file, the reload waits for a download.
        ann.Replica.Parts.Logs.Files.Drop(ann.Replica.Parts.Loader.Newest!.File);
        if (isAskedFirst) TestNetwork.RequireDone(ann.Do(actions => actions.LoadNewestBase()));
        UndoBase(network, ola, network.Relay);
        if (!isAskedFirst) ann.Do(actions => actions.LoadNewestBase());

        ann.Take("b");
        network.Sync(network.Relay, ann);

        Assert.Equal(["a", "b"], ann.FinalSeats.Keys);
    }

    [Fact]
    public void An_owner_who_has_restarted_takes_over_from_her_own_state_if_the_takeovers_line_has_no_base()
    {
        var network = TestNetwork.Started();
        var (ann, ola) = (network.Ann, network.Join("ola1", Right.Own));
        network.Disconnect(ola);
        ann.Take("a");
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        UndoBase(network, ola, network.Relay);
        ann.Restart();

        TestNetwork.RequireDone(ann.TakeOver(network.Relay));
        network.Sync(network.Relay, ann);

        Assert.Equal(["a"], network.Join("cat1").FinalSeats.Keys);
    }

    private static (TestNetwork Network, TestNode Ann, TestNode Ola) WithBaseThatOlaLacks()
    {
        var network = TestNetwork.Started();
        var (ann, ola) = (network.Ann, network.Join("ola1", Right.Own));
        ann.Take("a");
        network.Settle();
        ann.Do(actions => actions.EndChapter());
        network.Disconnect(ola);
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));
        return (network, ann, ola);
    }

    // Ola's device is lost before it has delivered any chapter.
    private static void UndoBase(TestNetwork network, TestNode ola, TestNode sealer)
    {
        TestNetwork.RequireDone(ola.TakeOver(sealer));
        network.Connect(ola, network.Ann);
        while (network.Ann.Roster.Reigns.Count == 1) Assert.True(network.DeliverOne());
        network.Remove(ola);
    }
}
