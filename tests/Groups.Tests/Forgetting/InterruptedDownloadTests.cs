using Hhs.Model;

namespace Hhs.Groups.Tests.Forgetting;

/// <summary>A drop, a restore or a takeover comes in the middle of a download.</summary>
public sealed class InterruptedDownloadTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_device_loads_the_base_if_the_relay_drops_the_chapter_that_it_has_just_asked_for()
    {
        var bob = _network.Join("bob1");
        _network.Disconnect(bob);
        Ann.Take("a");
        _network.Settle();
        PassDays(59);

        bool hasAsked = false;
        _network.OnSend = (from, _, bytes) => hasAsked |= from == bob && MessageCodec.TryRead(bob.Replica.Id, bytes, out var _) is GroupMessage.GetChapter;
        _network.Connect(bob, Relay);
        while (!hasAsked) Assert.True(_network.DeliverOne());
        PassDays(2, delivers: false);
        Assert.Equal(Relay.Roster.Present, Relay.Replica.Parts.Holdings.First);

        _network.Sync(Relay);
        Assert.Equal(["a"], bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_restored_device_supplies_the_base_that_it_has_asked_for_after_its_backup()
    {
        Ann.Take("a");
        _network.Settle();
        var backup = Ann.Store.Copy();
        Ann.Actions.Forget();
        Ann.Advance();
        while (!Relay.Replica.Parts.Logs.Requests.List.Entries.Any(entry => entry.Body is Request.Base)) Assert.True(_network.DeliverOne());
        Ann.Restart(backup);
        _network.Sync(Relay, Ann);

        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
    }

    [Fact]
    public void A_device_forgets_at_the_next_base_if_a_takeover_has_undone_the_key_of_the_base_with_now()
    {
        var (bob, olga) = (_network.Join("bob1"), _network.Join("olga1", Right.Own));
        bob.Take("b");
        _network.Settle();
        Ann.Actions.EndChapter();
        Ann.Advance();
        while (Relay.Roster.Chapters.Count == 1) Assert.True(_network.DeliverOne());
        _network.Disconnect(Ann);
        _network.Settle();
        Array.ForEach([bob, olga], device => _network.Disconnect(device));
        _network.Connect(Ann, Relay);
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));

        _network.Connect(olga, Relay);
        while (olga.Roster.ForgottenAt is null) Assert.True(_network.DeliverOne());
        TestNetwork.RequireDone(olga.TakeOver(Relay));
        _network.Sync(Relay, bob);
        Assert.All([bob, olga], device => Assert.Equal(["b"], device.FinalSeats.Keys));
        Assert.All([bob, olga], device => Assert.Empty(device.Replica.History()));
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private void PassDays(int days, bool delivers = true)
    {
        for (int day = 0; day < days; day++)
        {
            _network.Skip(TimeSpan.FromDays(1));
            foreach (var node in _network.Nodes) node.Advance();
            if (delivers) _network.Settle();
        }
    }
}
