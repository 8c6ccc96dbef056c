using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Files;
using Hhs.Groups;
using Hhs.Peer;
using Hhs.Sql;

namespace Hhs.Cluster.Tests;

/// <summary>A treasurer's calls on the hosts that the tests of files and SQL lack: the nodes of a cluster, and an app.</summary>
[Trait("Category", "Long")]
public sealed class GroupFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-group-files-").FullName;

    private sealed record Cost(string Title, decimal Amount);

    private sealed record Club(MapMember<Cost> Costs);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task Both_nodes_import_export_query_and_revert()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        await cluster.ReadyAsync();
        foreach (var (number, node) in cluster.Nodes.Index()) await KeepBooksAsync(await node.Groups.OpenAsync<Club>("club", Rules), $"n{number}");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_imports_exports_queries_and_reverts()
    {
        await using var app = new HhsPeer { Folder = Path.Combine(_folder, "app") };
        await KeepBooksAsync(await app.Groups.OpenAsync<Club>("club", Rules), "app");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private async Task KeepBooksAsync(IGroup<Club> club, string name)
    {
        var (costs, file) = (club.Map(all => all.Costs), Path.Combine(_folder, $"{name}.csv"));
        await File.WriteAllTextAsync(file, $"key;title;amount\n{name}a;{name};12,50\n{name}b;{name};-1\n{name}c;{name};7\n", Cancel);
        Assert.Equal(new(3, "A cost is positive."), Assert.Single((await costs.ImportAsync(file)).Problems));

        await costs.ExportAsync(file);
        await File.WriteAllTextAsync(file, (await File.ReadAllTextAsync(file, Cancel)).Replace($"{name}a,12.5,", $"{name}a,13,", StringComparison.Ordinal));
        await costs.PutAsync($"{name}c", new(name, 8));
        Assert.Equal(1, (await costs.ImportAsync(file)).Changed);
        Assert.Equal(21, await SumAsync());

        Assert.True(await (await club.TransactAsync((all, tx) => tx.Put(all.Costs, $"{name}d", new(name, 1)))).WhenFinalAsync());
        await club.RevertAsync((await club.HistoryAsync(all => all.Costs, $"{name}a"))[0]);
        Assert.Equal(21.5, await SumAsync());

        var writer = new Writer();
        await writer.DoAsync(() => costs.RemoveAsync($"{name}c"));
        Assert.True(await writer.UndoAsync());
        Assert.Equal(21.5, await SumAsync());

        async Task<double> SumAsync()
        {
            await using var rows = await club.QueryAsync($"select sum(amount) from Costs where title = {name}");
            Assert.True(await rows.ReadAsync(Cancel));
            return rows.GetDouble(0);
        }
    }

    private const string Rules = """
        { "maps": { "Costs": { "fields": { "title": "string", "amount": "decimal(2)" },
            "add": { "A cost is positive.": "after.amount > 0" }, "edit": {}, "remove": {} } } }
        """;
}
