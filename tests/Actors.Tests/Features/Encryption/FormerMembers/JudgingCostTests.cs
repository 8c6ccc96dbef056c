using Hhs.Model;
using Hhs.Model.Dag;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>An undo or a concurrent revocation discards a node's answers about rights. Finding them again must stay cheap.</summary>
public sealed class JudgingCostTests
{
    private readonly User _bob = new("Bob"), _eve = new("Eve");

    [Theory]
    [InlineData("undo"), InlineData("revocation"), InlineData("demotion")]
    public void With_four_times_the_concurrent_grants_an_entry_takes_at_most_five_times_the_work_after(string kind) =>
        Assert.InRange(WorkAfter(kind, grants: 80), 0, 5 * WorkAfter(kind, grants: 20));

    [Theory]
    [InlineData("undone appointments"), InlineData("undone grants"), InlineData("revoked appointer"), InlineData("concurrent demotions")]
    [InlineData("overruled grants")]
    public void With_four_times_the_void_grants_an_entry_takes_at_most_five_times_the_work(string cause) =>
        Assert.InRange(WorkWithVoidGrants(cause, count: 100), 0, 5 * WorkWithVoidGrants(cause, count: 25));

    [Fact]
    public void With_four_times_the_undone_openings_of_a_link_an_entry_takes_at_most_five_times_the_work() =>
        Assert.InRange(WorkWithUndoneOpenings(count: 60), 0, 5 * WorkWithUndoneOpenings(count: 15));

    // The generator found this at seed 700377.
    [Fact]
    public void Concurrent_demotions_of_one_member_take_at_most_four_times_the_work_of_concurrent_grants()
    {
        long afterGrants = WorkOfRightAfter(new AccessChange.GrantRight(_bob.Person.Id, Right.Write));
        long afterDemotions = WorkOfRightAfter(new AccessChange.Takes(_bob.Person.Id, Right.Write));
        Assert.InRange(afterDemotions, 0, 4 * afterGrants);
    }

    [Fact]
    public void An_appointment_counts_between_undone_ones()
    {
        var log = new SignedLog();
        var start = log.Add(_eve, Right.Read);
        var appointments = Branch(log, log.Ann.Device, start, Appointment, count: 9);
        UndoAll(log, [.. appointments[..4], .. appointments[5..]]);
        var judge = log.Outer.JudgeFrom(log.Log.FrontierVersion);

        // The repeated searches make the judge drop the undone entries.
        for (int round = 0; round < 3; round++) Assert.Equal([appointments[4]], appointments.Where(IsManagerAt));
        Assert.True(IsManagerAt(log.Decide(log.Ann.Device, start, Appointment)));

        bool IsManagerAt(Position version) => judge.OfPerson(_eve.Person.Id, log.VersionOf(version)) == Right.Manage;
    }

    private AccessChange Appointment => new AccessChange.GrantRight(_eve.Person.Id, Right.Manage);

    // Each grant to Bob depends on all of Eve's appointments.
    private long WorkAfter(string kind, int grants)
    {
        var log = new SignedLog();
        var owner = log.Ann.Device;
        var start = log.Add(_eve, Right.Read);
        Branch(log, owner, start, Appointment, grants);
        var appointed = log.Add(_bob, Right.Read);
        Branch(log, _eve.Device, appointed, new AccessChange.GrantRight(_bob.Person.Id, Right.Write), grants);
        var merged = Merge(log);
        if (kind == "undo") log.Decide(owner, merged, new AccessChange.UndoEntry(merged[0]));
        else if (kind == "revocation") log.Decide(_eve.Device, start, new AccessChange.Strikes(DeviceRevocation.Create(_eve.Person, $"{log.NewHash()}")));
        else log.Decide(owner, start, new AccessChange.Takes(_eve.Person.Id, Right.Manage));
        return WorkOfBobsEntry(log);
    }

    private long WorkWithVoidGrants(string cause, int count)
    {
        var log = new SignedLog();
        log.Add(_bob, Right.Read);
        var start = log.Add(_eve, Right.Read);
        var appointments = Branch(log, log.Ann.Device, start, Appointment, count);
        var grants = Branch(log, _eve.Device, Merge(log), new AccessChange.GrantRight(_bob.Person.Id, Right.Write), count);
        Merge(log);
        if (cause == "undone appointments") UndoAll(log, appointments);
        else if (cause == "undone grants") UndoAll(log, grants);
        else if (cause == "revoked appointer") log.Decide(log.Ann.Person, start, log.Ann.Strike);
        else if (cause == "overruled grants") log.Decide(log.Ann.Device, start, new AccessChange.Takes(_bob.Person.Id, Right.Write));
        else Branch(log, log.Ann.Device, start, new AccessChange.Takes(_eve.Person.Id, Right.Manage), count);
        return WorkOfBobsEntry(log);
    }

    private long WorkOfRightAfter(AccessChange change)
    {
        var log = new SignedLog();
        Branch(log, log.Ann.Device, log.Add(_bob, Right.Write), change, count: 200);
        var heads = log.Log.FrontierVersion;
        var judge = log.Outer.JudgeFrom(heads);
        // The first question fills the judge's cache.
        judge.OfPerson(_bob.Person.Id, heads);
        long before = GC.GetAllocatedBytesForCurrentThread();
        judge.OfPerson(_bob.Person.Id, heads);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    // Each of Bob's joins depends on all openings.
    private long WorkWithUndoneOpenings(int count)
    {
        var log = new SignedLog();
        var openings = Branch(log, log.Ann.Device, log.Heads, log.Opening("link"), count);
        UndoAll(log, openings[1..]);
        var open = log.Heads;
        for (int i = 0; i < count; i++) log.JoinOn(open, _bob, "link");
        UndoAll(log, [Merge(log)]);
        return WorkOfBobsEntry(log);
    }

    private static Position[] Branch(SignedLog log, MemberSecret by, Position on, AccessChange change, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => log.Decide(by, on, change))];

    private static Position Merge(SignedLog log) => log.Sign(log.Ann.Device, log.Heads, log.NewHash());

    private static void UndoAll(SignedLog log, Position[] entries)
    {
        var undos = entries.Select(entry => new AccessChange.UndoEntry(entry[0]));
        foreach (var changes in AccessChangeRules.SplitIntoEntries(undos)) log.Decide(log.Ann.Device, log.Heads, changes);
    }

    private long WorkOfBobsEntry(SignedLog log)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        log.Sign(_bob.Device, log.Heads, log.NewHash());
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
