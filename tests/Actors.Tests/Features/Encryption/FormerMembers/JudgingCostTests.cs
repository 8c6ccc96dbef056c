using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>An undo or a concurrent revocation discards a node's answers about rights. Finding them again must stay cheap.</summary>
public sealed class JudgingCostTests
{
    private readonly User _bob = new("Bob"), _eve = new("Eve");

    [Theory]
    [InlineData("undo"), InlineData("revocation"), InlineData("demotion")]
    public void With_four_times_the_concurrent_grants_an_entry_takes_at_most_five_times_the_work_after(string kind) =>
        Assert.InRange(WorkAfter(kind, grants: 80), 0, 5 * WorkAfter(kind, grants: 20));

    // Each grant to Bob depends on all of Eve's appointments.
    private long WorkAfter(string kind, int grants)
    {
        var log = new SignedLog();
        var owner = log.Ann.Device;
        var start = log.Add(_eve, Right.Read);
        for (int i = 0; i < grants; i++) log.Decide(owner, start, new Change.GrantRight(_eve.Person.Id, Right.Manage));
        var appointed = log.Add(_bob, Right.Read);
        for (int i = 0; i < grants; i++) log.Decide(_eve.Device, appointed, new Change.GrantRight(_bob.Person.Id, Right.Write));
        var merged = log.Sign(owner, log.Heads, log.NewHash());
        if (kind == "undo") log.Decide(owner, merged, new Change.UndoEntry(merged[0]));
        else if (kind == "revocation") log.Decide(_eve.Device, start, new Change.Strikes(DeviceRevocation.Create(_eve.Person, $"{log.NewHash()}")));
        else log.Decide(owner, start, new Change.Takes(_eve.Person.Id, Right.Manage));

        long before = GC.GetAllocatedBytesForCurrentThread();
        log.Sign(_bob.Device, log.Heads, log.NewHash());
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
