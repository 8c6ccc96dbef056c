using System.Security.Claims;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class DepartureTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_user_can_refer_to_only_500_of_the_rows_that_one_write_took_out_of_her_scope()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await CareDb.SeedAsync(database);
        await using var server = await new RowsServer<CareDb>(database, hhs => hhs.AddRows<CareDb, int>("carers", rows =>
        {
            rows.Table(db => db.Carers.Select(c => Row.For(c.Id, c)), c => c.Name).CanEdit(c => c.Name);
            rows.Table(db => from carer in db.Carers where carer.Name != "away" from c in db.Clients select Row.For(carer.Id, c), c => c.Name);
            rows.Table(db => db.Visits.Select(v => Row.For(v.CarerId, v)), v => v.ClientId).CanAdd(carer => new Visit { CarerId = carer }, v => v.ClientId);
        })).StartAsync();
        await server.SaveAsync(db => db.AddRange(Enumerable.Range(3, 499).Select(id => new Client { Id = id })));
        await using var ann = await server.DeviceAsync("1");

        await ann.SetAsync("Carer:1", "name", "away");

        Assert.Empty(await ann.ReasonsAsync());
        string hashes = await server.WithDbAsync(db => db.Set<HhsWrite>().Select(write => write.Hashes!).SingleAsync());
        var receipts = new Receipts(new(server.Family, "1", new("carers/1", "Carer:1", "1", null, null), new ClaimsPrincipal(), CancellationToken.None));
        var clients = server.Family.TableOf("Client:")!;
        var byIsNoted = Enumerable.Range(1, 501).ToLookup(id => hashes.Contains(receipts.DepartureOf(clients, $"{id}"), StringComparison.Ordinal));
        await ann.AddAsync("Visit", new() { ["clientId"] = $"Client:{byIsNoted[true].Last()}" });
        Assert.Empty(await ann.ReasonsAsync());
        await ann.AddAsync("Visit", new() { ["clientId"] = $"Client:{Assert.Single(byIsNoted[false])}" });
        Assert.Equal(["Its Client was deleted, or is no longer yours."], await ann.ReasonsAsync());
    }
}
