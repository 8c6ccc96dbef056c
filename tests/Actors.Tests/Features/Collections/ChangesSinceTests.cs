using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model;

namespace Hhs.Actors.Tests.Collections;

/// <summary>An app that stores the version of each batch, and goes on from it.</summary>
public sealed class ChangesSinceTests : TwoNodes
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Changes_of_a_map_resume_from_a_stored_version_after_a_restart(bool isPrivate)
    {
        var folder = Directory.CreateTempSubdirectory("hhs-since-");
        try
        {
            string version;
            await using (var node = await HhsNode.StartAsync(new() { DataDirectory = folder.FullName }))
            {
                var map = await node.MapAsync<string>("todos", isPrivate);
                await map.PutAsync("a", "bread");
                await using var batches = map.ChangesSinceAsync(null, Cancel).GetAsyncEnumerator(Cancel);
                Assert.Equal([new("a", "bread", IsRemoved: false)], await NextAsync(batches));
                await map.PutAsync("b", "milk");
                Assert.Equal([new("b", "milk", IsRemoved: false)], await NextAsync(batches));
                version = batches.Current.Version;
                await map.RemoveAsync("a");
            }
            await using (var node = await HhsNode.StartAsync(new() { DataDirectory = folder.FullName }))
            {
                var map = await node.MapAsync<string>("todos", isPrivate);
                await using var batches = map.ChangesSinceAsync(version, Cancel).GetAsyncEnumerator(Cancel);
                Assert.Equal([new("a", Item: null, IsRemoved: true)], await NextAsync(batches));
                await using var later = map.ChangesSinceAsync(batches.Current.Version, Cancel).GetAsyncEnumerator(Cancel);
                var next = NextAsync(later);
                await map.PutAsync("c", "eggs");
                Assert.Equal([new("c", "eggs", IsRemoved: false)], await next);
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Changes_of_a_list_since_a_version_report_a_moved_item()
    {
        var list = await (await StartAsync()).ListAsync<string>("steps");
        var keys = await list.AddRangeAsync(["mix", "bake"]);
        var all = await list.ChangesSinceAsync(null).FirstAsync(Cancel);
        Assert.Equal([new(keys[0], 0, "mix"), new(keys[1], 1, "bake")], all.Changes);
        await list.MoveAsync(keys[0], 1);
        Assert.Equal([new(keys[0], 1, "mix")], (await list.ChangesSinceAsync(all.Version).FirstAsync(Cancel)).Changes);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task ChangesSinceAsync_of_a_log_resumes_from_a_version_made_of_100_concurrent_appends()
    {
        var log = await (await StartAsync()).LogAsync<int>("sales");
        var handle = (await log.LogAsync()).Object;
        var start = (await handle.StatusAsync(Cancel)).Frontier;
        await Task.WhenAll(Enumerable.Range(0, 100).Select(i => handle.At(start).ApplyAsync(new Actors.Objects.LogMessages.Append(i))));
        var all = await log.ChangesSinceAsync(null).FirstAsync(Cancel);
        Assert.Equal((100, 100), (all.Changes.Count, all.Version.Split('.').Length));
        await log.AppendAsync(100);
        Assert.Equal([100], (await log.ChangesSinceAsync(all.Version).FirstAsync(Cancel)).Changes.Select(each => each.Item));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task ChangesSinceAsync_refuses_a_malformed_version_and_a_version_of_another_map()
    {
        var node = await StartAsync();
        var (map, other) = (await node.MapAsync<string>("todos"), await node.MapAsync<string>("other"));
        await other.PutAsync("a", "bread");
        string version = (await other.ChangesSinceAsync(null).FirstAsync(Cancel)).Version;
        Assert.Equal(RejectCode.Declined, await RefusalAsync(version));
        foreach (string damaged in (string[])[version[1..], version + ".", " "]) Assert.Equal(RejectCode.InvalidOperation, await RefusalAsync(damaged));

        async Task<RejectCode> RefusalAsync(string since) =>
            (await Assert.ThrowsAsync<HhsException>(async () => await map.ChangesSinceAsync(since).FirstAsync(Cancel))).Why.Code;
    }

    private static async Task<IReadOnlyList<T>> NextAsync<T>(IAsyncEnumerator<ChangeBatch<T>> batches)
    {
        Assert.True(await batches.MoveNextAsync());
        return batches.Current.Changes;
    }
}
