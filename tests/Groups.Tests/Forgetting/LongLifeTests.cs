namespace Hhs.Groups.Tests.Forgetting;

/// <summary>Ten years of a small group. Work is counted in allocated bytes, so the machine's speed does not matter.</summary>
public sealed class LongLifeTests
{
    [Fact]
    public void After_ten_years_a_group_costs_at_most_twice_a_fresh_one_apart_from_its_roster()
    {
        var shape = new LifeShape(Members: 6, Departures: 60, Transactions: 1_200, Items: 60, Days: 3_650);
        var (fresh, old) = (CostsOf(shape.Fresh()), CostsOf(shape));
        Assert.All(old, cost => Assert.InRange(cost.Value / fresh[cost.Key], 0, 2));
    }

    private static Dictionary<string, double> CostsOf(LifeShape shape)
    {
        var life = new GroupLife(shape);
        life.RunUntil(shape.Transactions);
        life.Device.Advance();   // Otherwise the measured start could include a drop that has just become due, which reads its chapters once.
        var probe = new LifeProbe(life, () => GC.GetAllocatedBytesForCurrentThread());
        return new()
        {
            ["the relay's bytes"] = LifeProbe.BytesOf(life.Network.Relay).Rest,
            ["the founder's bytes"] = LifeProbe.BytesOf(life.Network.Ann).Rest,
            ["a member's bytes"] = LifeProbe.BytesOf(life.Device).Rest,
            ["a newcomer's work"] = probe.MeasureNewcomer().Rest,
            ["a start's work"] = probe.MeasureStart(runs: 2).Rest,
        };
    }
}
