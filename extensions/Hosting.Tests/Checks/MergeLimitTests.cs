using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login.Transactions;
using Hhs.Hosting.Tests.Recovery;
using Hhs.Login;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A user's merges beyond <see cref="HhsLoginOptions.MergeBytesMax"/> stay on her devices.</summary>
public sealed class MergeLimitTests
{
    private const string Board = "boards/a", Notes = "notes/a";

    // With these numbers, a client's merges count about 100,000 bytes.
    private const int Branches = 512, Groups = 10, BytesMax = 50_000;

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Board), InlineData(Notes), InlineData(Shops.Name)]
    public async Task Merges_beyond_the_limit_are_not_stored_and_other_users_go_on(string name)
    {
        var app = new TeamServer { Collections = AddEachKind, Rights = { [("ann", name)] = Access.Write, [("eve", name)] = Access.Write } };
        await using var server = await app.StartAsync(options => options.MergeBytesMax = BytesMax);
        var eve = await PrepareAsync(server, "eve", name);
        await eve.UploadUntilRefusedAsync(server);

        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await WriteAsync(ann, name);
        Assert.Empty((await ann.SavedAsync(name)).RejectedWrites);
        Assert.InRange(eve.CountMergesIn(server.Node.Journal), 0, eve.Merges.Count / 2);
        Assert.Single(server.Log.Lines, line => line.Text.StartsWith("The merges of the user 'eve'", StringComparison.Ordinal));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_limit_covers_all_collections_survives_a_restart_and_ends_with_the_history()
    {
        await using var server = await new RestorableServer { Options = options => options.MergeBytesMax = BytesMax }.StartAsync();
        server.App.Rights[("eve", "boards/b")] = Access.Write;
        var (first, second) = (await PrepareAsync(server.App, "eve", Board), await PrepareAsync(server.App, "eve", "boards/b", groups: 4));
        await first.UploadUntilRefusedAsync(server.App);

        await server.StartAsync();
        server.App.Rights[("eve", "boards/b")] = Access.Write;
        await second.UploadUntilRefusedAsync(server.App);
        Assert.Equal(0, second.CountMergesIn(server.App.Node.Journal));

        await server.App.Boards.ForgetHistoryAsync("a");
        await second.UploadAsync(server.App);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task After_a_restore_a_device_brings_back_more_merges_than_its_own_user_may_write()
    {
        await using var server = await new RestorableServer().StartAsync();
        var (vic, eve) = (await server.LogInAsync("vic"), await PrepareAsync(server.App, "eve", Board));
        var backup = server.BackUpRunning();
        await eve.UploadAsync(server.App);
        await Eventually.Holds(() => eve.CountMergesIn(vic.Peer.Journal) == eve.Merges.Count, "Vic has the merges");

        // The merges exceed the limit of their author too, as those from an earlier release can.
        server.Options = options => options.MergeBytesMax = BytesMax * 3 / 2;
        await server.RestoreAsync(backup);
        await vic.ComeBackAsync(server.App);
        await Eventually.Holds(() => eve.CountMergesIn(server.App.Node.Journal) == eve.Merges.Count, "the merges are back");
        Assert.DoesNotContain(server.Warnings, line => line.Contains(nameof(HhsLoginOptions.MergeBytesMax), StringComparison.Ordinal));
    }

    // Each day, all devices write offline. They return in groups, whose devices all upload, then all download, and then all write at once.
    [Theory, Trait("Category", "Long")]
    [InlineData(100, 100, 10, 100), InlineData(1_000, 20, 20, 100), InlineData(1_000, 1_000, 1, 10)]
    public void Devices_that_write_offline_every_day_stay_below_the_default_limit_for_years(int devices, int together, int days, int years)
    {
        var (log, random, costs) = (new DagLog(), new Random(1), new long[devices]);
        int[] last = [.. Enumerable.Repeat(Append(log, Position.Empty), devices)], order = [.. Enumerable.Range(0, devices)];
        for (int day = 0; day < days; day++)
        {
            random.Shuffle(order);
            foreach (int[] group in order.Chunk(together))
            {
                foreach (int device in group) Write(device, Position.Of(log.HashOf(last[device])));
                var heads = log.Frontier;
                foreach (int device in group) Write(device, heads);
            }
        }
        Assert.InRange(costs.Max() * 365 * years / days, 0, new HhsLoginOptions().MergeBytesMax);

        void Write(int device, Position predecessors)
        {
            last[device] = Append(log, predecessors);
            costs[device] += MergeLimit.CostOf(log, last[device]);
        }
    }

    // Without the limit, the merges take over 300 MB. A space is left out, because it takes minutes to order them.
    [Theory(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData("boards/shared"), InlineData(Notes)]
    public async Task A_server_with_a_heap_of_256_MiB_withstands_a_writers_merges_and_starts_again(string name)
    {
        using var folder = new DataFolder();
        var eve = new MergingClient("eve", name) { Token = "eve" };
        for (int start = 0; start < 2; start++)
        {
            using var process = await BoardApp.StartServerAsync(folder.Path, heapBytesMax: 256 << 20);
            var server = new TeamServer { Address = process.Address };
            if (start == 0) await eve.PrepareAsync(server, device => WriteAsync(device, name), branches: 4_000, groups: 170);
            await eve.UploadUntilRefusedAsync(server);

            await using var ann = await UserDevice.LogInAsync(server, "ann", token: "ann");
            await WriteAsync(ann, name);
            Assert.Empty((await ann.SavedAsync(name)).RejectedWrites);
        }
    }

    private static void AddEachKind(HhsBuilder hhs) =>
        hhs.AddMaps<Card>("boards").Check(() => (string?)null).AddLogs<Card>("notes").AddSpaces<SalesOnly>("shops");

    private static async Task<MergingClient> PrepareAsync(TeamServer server, string user, string name, int groups = Groups)
    {
        var client = new MergingClient(user, name);
        await client.PrepareAsync(server, device => WriteAsync(device, name), Branches, groups);
        return client;
    }

    private static async Task WriteAsync(UserDevice device, string name)
    {
        await device.Peer.Login.OpenAsync(name, default);
        if (name == Shops.Name) await SalesOf(device).TransactAsync((shop, tx) => tx.Append(shop.Sales, new Order("ordinary")));
        else if (name == Notes) await (await device.LogAsync<Note>(name)).AppendRangeAsync([new("ordinary")]);
        else await (await device.MapAsync<Note>(name)).AddAsync(new("ordinary"));
    }

    private static ReplicatedSpace<SalesOnly> SalesOf(UserDevice device) =>
        new(Shops.Name, device.Peer.Device, _ => Task.FromResult(device.Peer.Identity.PublicKey), new(null, isServed: true));

    private static int Append(DagLog log, Position predecessors)
    {
        var hash = ContentHash.Of(BitConverter.GetBytes(log.Count));
        return log.Append(new Header(hash, predecessors, hash), []);
    }

    private sealed record Note(string Title);

    private sealed record SalesOnly(LogMember<Order> Sales);
}
