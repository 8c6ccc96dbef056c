using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>Everybody is honest, but two people act at once, or a clock is wrong.</summary>
public sealed class AccidentTests
{
    [Theory]
    [InlineData(true), InlineData(false)]
    public void Two_admissions_of_one_person_at_once_bring_both_devices_in(bool byOneManager)
    {
        var network = TestNetwork.Started();
        var second = byOneManager ? network.Ann : network.Join("meg1", Right.Manage);
        var (phone, laptop) = (network.AddDevice("bob1"), network.AddDevice("bob2"));
        Wish[] wishes = [Admit(network.Ann, phone), Admit(second, laptop)];
        network.Sync(network.Relay, phone, laptop);

        Assert.All(wishes, TestNetwork.RequireDone);
        Assert.All([phone, laptop], device => Assert.True(device.Replica.Condition.IsCurrent));
    }

    [Fact]
    public void A_queued_admission_brings_no_device_in_after_a_removal_of_its_person()
    {
        var network = TestNetwork.Started();
        var (meg, phone, laptop) = (network.Join("meg1", Right.Manage), network.AddDevice("bob1"), network.AddDevice("bob2"));
        network.Disconnect(meg);
        var late = Admit(meg, laptop);
        network.Ann.Do(_ => Admit(network.Ann, phone));
        TestNetwork.RequireDone(network.Ann.Remove(phone));
        network.Ann.Do(_ => Admit(network.Ann, phone));
        network.Sync(network.Relay, meg);

        Assert.Contains("removed the person", late.Error?.Detail);
        Assert.Null(network.Relay.Roster.FindReader(laptop.Key));
    }

    [Fact]
    public void A_waiting_request_overrides_only_the_rights_that_it_passes_and_never_the_removal_of_a_member()
    {
        var network = TestNetwork.Started();
        var (bob, eve) = (network.Join("bob1").Person!.Id, network.Join("eve1").Person!.Id);
        network.Disconnect(network.Ann);
        network.Ann.Do(actions => actions.Give(bob, Right.Manage, []));
        network.Ann.Do(actions => actions.Take(eve, Right.Read));

        var (wishes, rights) = (network.Ann.Replica.Parts.Wishes, Enum.GetValues<Right>());
        Assert.Equal([Right.Write], rights.Where(right => wishes.WillRaiseAbove(bob, right) || wishes.WillLowerBelow(bob, right)));
        Assert.Equal([Right.Write], rights.Where(right => wishes.WillRaiseAbove(eve, right) || wishes.WillLowerBelow(eve, right)));
    }

    [Fact]
    public void A_restored_device_whose_clock_was_ahead_does_not_take_a_new_write_for_an_equal_earlier_one()
    {
        var network = TestNetwork.Started();
        var ann = network.Ann;
        WithClockAhead(ann, () => ann.Take("a"));
        network.Settle();
        var backup = ann.Store.Copy();
        ann.Take("b");
        ann.Free("b");
        network.Wait(TimeSpan.FromDays(1));

        ann.Restart(backup);
        var again = ann.Take("b");
        network.Sync(network.Relay, ann);

        Assert.Equal(Outbox.OutcomeUnknown, ann.Review.GetValueOrDefault(again));
    }

    private static Wish Admit(TestNode manager, TestNode device)
    {
        var wish = manager.Actions.Give(device.Person!.Id, Right.Write, [device.Cards[0]]);
        manager.Advance();
        return wish;
    }

    private static void WithClockAhead(TestNode device, Action action)
    {
        device.ClockError = TimeSpan.FromDays(3_650);
        action();
        device.ClockError = TimeSpan.Zero;
        device.Advance();
    }
}
