namespace Hhs.Groups.Tests.Forgetting;

/// <summary>A cost that is split into the part for the roster, and all the rest.</summary>
internal readonly record struct SplitCost(double Roster, double Rest)
{
    public double Total => Roster + Rest;
}

/// <summary>Measures a <see cref="GroupLife"/> on copies of its stores, so that the group goes on undisturbed.</summary>
/// <param name="life">The group.</param>
/// <param name="meter">Returns a rising measure of this thread's work, such as its processor time or its allocated bytes.</param>
internal sealed class LifeProbe(GroupLife life, Func<double> meter)
{
    /// <summary>Returns the bytes of a node's logs and snapshot.</summary>
    public static SplitCost BytesOf(TestNode node)
    {
        var saved = new FieldWriter();
        node.Replica.RosterLog.Save(saved);
        long roster = saved.Length + Enumerable.Range(0, node.Store.CountOf(RosterLog.Name)).Sum(at => (long)node.Store.Read(RosterLog.Name, at).Length);
        return new(roster, SnapshotOf(node).Length + node.Store.Records.Sum(record => (long)record.Length) - roster);
    }

    /// <summary>Returns the work of a newcomer's own steps. She gets the whole roster by a phrase first, and then joins and reads.</summary>
    public SplitCost MeasureNewcomer()
    {
        var network = NewNetwork();
        network.Relay.Restart(life.Network.Relay.Store.Copy(), SnapshotOf(life.Network.Relay));
        var guest = network.AddDevice("new1");
        var cards = guest.Cards;
        double work = 0, lastStep = meter();
        network.Relay.Stepped += () => lastStep = meter();
        guest.Stepped += () => (work, lastStep) = (work + meter() - lastStep, meter());

        network.Connect(guest, network.Relay);
        guest.Do(actions => actions.ShowPhrase(life.Network.Ann.Person!.Phrase.Signing));
        Require(guest.Roster.Head.Id == network.Relay.Roster.Head.Id, "the newcomer lacks the roster");
        double roster = work;

        TestNetwork.RequireDone(guest.Do(actions => actions.Join(life.OpenLink, cards)));
        network.Wait(TimeSpan.FromMinutes(1));
        RequireAllItems(guest);
        return new(roster, work - roster);
    }

    /// <summary>Returns the work of the member's device for a start from its snapshot. The roster's part is that of restoring only the roster.</summary>
    /// <remarks>Each is the least of several runs, so that a garbage collection in one of them does not spoil the difference.</remarks>
    public SplitCost MeasureStart(int runs)
    {
        var (device, snapshot, line) = (NewNetwork().AddDevice(life.Device.Name), SnapshotOf(life.Device), life.Device.Replica.RosterLog);
        double roster = LeastWorkOf(store =>
            Require(new GroupSnapshot(snapshot).TryRestoreRoster(new(store, line.Create, line.Roster.Line[0])), "the snapshot does not fit the roster"));
        double total = LeastWorkOf(store => device.Restart(store, snapshot));
        RequireAllItems(device);
        return new(roster, total - roster);

        double LeastWorkOf(Action<MemoryGroupStore> start) => Enumerable.Range(0, runs).Min(_ =>
        {
            var (store, before) = (life.Device.Store.Copy(), meter());
            start(store);
            return meter() - before;
        });
    }

    private static byte[] SnapshotOf(TestNode node) => GroupSnapshot.Save(node.Replica.Parts, indexes: null);

    private static void Require(bool holds, string otherwise)
    {
        if (!holds) throw new InvalidOperationException(otherwise);
    }

    // Each network has the same first entry.
    private TestNetwork NewNetwork()
    {
        var network = new TestNetwork();
        network.Remove(network.Ann);
        network.Skip(life.Network.Elapsed);
        return network;
    }

    private void RequireAllItems(TestNode node) =>
        Require(node.Replica.Condition.IsCurrent && node.FinalSeats.Keys.ToHashSet().SetEquals(life.Device.FinalSeats.Keys), $"{node.Name} lacks items");
}
