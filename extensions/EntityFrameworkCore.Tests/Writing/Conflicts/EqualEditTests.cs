using Hhs.Actors.Collections;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>Two users write the same value, and neither has seen the other's write.</summary>
[Trait("Category", "Long")]
public sealed class EqualEditTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false, false), InlineData(true, false), InlineData(false, true), InlineData(true, true)]
    public async Task Of_two_users_who_take_one_job_the_second_is_refused(bool isInTransaction, bool forgetsHistory)
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await CareDb.StartAsync(database);
        server.AccessOf = (_, _) => Access.Write;
        await using RowsDevice ann = await server.DeviceAsync("ann", "carers/1"), bob = await server.DeviceAsync("bob", "carers/1");
        await bob.GoOfflineAsync();
        var rows = bob.Peer.Rows(bob.Name);
        if (isInTransaction) await rows.TransactAsync(tx => tx.Update(rows.Table<Job>("VisitTask"), "VisitTask:1", _ => new(Done: true)));
        else await bob.SetAsync("VisitTask:1", "done", true);
        await bob.SetAsync("Visit:1", "notes", "Bob's");

        await ann.SetAsync("VisitTask:1", "done", true);
        Assert.Empty(await ann.ReasonsAsync());
        if (forgetsHistory) await Eventually.Holds(() => TryForgetAsync(server), "the history is forgotten");

        Assert.Equal(["Done was changed meanwhile."], await bob.ReasonsAsync());
        await ann.SeesAsync("Visit:1", "notes", "Bob's");
    }

    private static async Task<bool> TryForgetAsync(RowsServer<CareDb> server) =>
        await Record.ExceptionAsync(() => server.Family.Maps.ForgetHistoryAsync("1")) is null;

    internal sealed record Job(bool Done);
}
