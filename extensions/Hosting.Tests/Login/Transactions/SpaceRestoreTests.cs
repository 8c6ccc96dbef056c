using Hhs.Actors.Collections;

namespace Hhs.Hosting.Tests.Login.Transactions;

/// <summary>A server is restored from a backup that lacks final transactions, and a device brings them back.</summary>
public sealed class SpaceRestoreTests : IDisposable
{
    private readonly DataFolder _folder = new(), _backup = new();

    public void Dispose()
    {
        _folder.Dispose();
        _backup.Dispose();
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(true), InlineData(false)]
    public async Task A_restored_server_gets_lost_transactions_back_from_a_viewer_as_final_without_running_the_check(bool hasBackupTheShop)
    {
        await using var vic = await SellAfterBackupAsync(hasBackupTheShop, "vic");
        await using var server = await StartAsync(_backup, (SpaceChange<Shop> _) => "Closed.");
        await using var eve = await server.EnterAsync("eve");

        await vic.ComeBackAsync(server);
        await eve.Shop().ShowsAsync("0 left: ann");
        var space = await server.Shop().SpaceAsync();
        var sale = await space.Object.LogAsync().LastAsync(entry => $"{entry.Payload}".Contains("buyer", StringComparison.Ordinal));
        Assert.True(await (await space.OutcomeOfAsync(sale.Hash)).WhenFinalAsync());
        Assert.Empty(await space.EquivocationsAsync());
        Assert.Equal(5, (await space.MembersAsync()).Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task If_a_restored_server_sells_the_last_item_again_one_sale_is_rolled_back_and_its_author_is_told()
    {
        await using var ann = await SellAfterBackupAsync(hasBackupTheShop: true, "ann");
        await using var server = await StartAsync(_backup);
        await using var eve = await server.EnterAsync("eve");
        Assert.True(await (await eve.Shop().SellAsync("eve")).WhenFinalAsync());

        await ann.ComeBackAsync(server);
        var space = await server.Shop().SpaceAsync();
        await Eventually.Holds(async () => (await space.EquivocationsAsync()).Count > 0 && await space.ReviewAsync() is [{ IsFinal: true }], "sealed");
        await Eventually.Holds(async () => (await (await ann.Shop().SpaceAsync()).Object.LogAsync().ToListAsync())
            .TrueForAll(entry => server.Node.Journal.Contains(space.Id, entry.Hash)), "all seals are back");

        string winner = (await server.Shop().ReadAsync(shop => shop.Sales)).Single()!.Buyer;
        Assert.Contains("restored", (await (winner == "ann" ? eve : ann).RejectedTransactionsAsync(1))[0].Reason);
        Assert.Empty(await space.ContradictingSealsAsync());
        Assert.True(await (await ann.Shop().RestockAsync(3)).WhenFinalAsync());
        await eve.Shop().ShowsAsync($"3 left: {winner}");
    }

    // Returns an offline device that has Ann's final sale of the only pen.
    private async Task<UserDevice> SellAfterBackupAsync(bool hasBackupTheShop, string user)
    {
        await using (var first = await StartAsync(_folder))
        {
            if (hasBackupTheShop) await first.Shop().RestockAsync(1);
        }
        foreach (string file in Directory.GetFiles(_folder.Path)) File.Copy(file, Path.Combine(_backup.Path, Path.GetFileName(file)));

        await using var server = await StartAsync(_folder);
        if (!hasBackupTheShop) await server.Shop().RestockAsync(1);
        var device = await server.EnterAsync("ann");
        Assert.True(await (await device.Shop().SellAsync("ann")).WhenFinalAsync());
        if (user != "ann")
        {
            await device.DisposeAsync();
            device = await server.EnterAsync(user);
        }
        await device.LeaveAsync();
        return device;
    }

    private static Task<TeamServer> StartAsync(DataFolder folder, Delegate? check = null) =>
        Shops.StartAsync(check, builder => builder.Configuration["Hhs:data-directory"] = folder.Path);
}
