using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests.Mesh;

namespace Hhs.Actors.Tests.Spaces;

/// <summary>Two nodes with one identity seal a space while they are apart: what was final is not, and everybody is told.</summary>
public sealed class CopiedIdentityTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task Conflicting_transaction_finalizations_by_two_clones_of_one_identity_are_reported_until_a_later_one_resolves_them()
    {
        await using var net = new MeshNet();
        using var metrics = new MetricsProbe();
        var key = MeshNet.NewKey();
        // They meet at somebody else's, who can part them.
        var carrier = await net.StartAsync("carrier");
        var log = new LogProbe(carrier.System);
        var original = await net.StartAsync("original", new() { Identity = key, Peers = [carrier.Address()] });
        var copy = await net.StartAsync("copy", new() { Identity = key, Peers = [carrier.Address()] });
        var here = await original.Objects.CreateAsync<SpaceHandle>("shop");
        var stock = await here.AddCounterAsync("stock", 10);
        var carried = await carrier.OpenAsync<SpaceHandle>(here.Id);
        var there = await copy.OpenAsync<SpaceHandle>(here.Id);
        await MeetAsync();

        await PartAsync();
        var sale = await here.TransactAsync(tx => tx.Require(stock.AtLeast(1)).Decrement(stock));
        await there.TransactAsync(tx => tx.Require(stock.AtLeast(1)).Decrement(stock));
        await here.SealAsync();
        await there.SealAsync();
        Assert.Empty(await here.ContradictingSealsAsync());
        var final = await here.ExplainAsync(sale.Entry);
        Assert.True(final.IsFinal);
        await using var fates = here.FatesAsync(final, Cancel).GetAsyncEnumerator(Cancel);
        await using var changes = carried.ChangesAsync(Cancel).GetAsyncEnumerator(Cancel);
        var next = changes.MoveNextAsync();
        await carried.ContradictingSealsAsync();   // the answer comes after it has subscribed
        await MeetAsync();

        Assert.True(await fates.MoveNextAsync());
        Assert.IsType<TransactionFate.Contradicted>(fates.Current);
        var seals = await here.ContradictingSealsAsync();
        Assert.Equal(2, seals.Count);
        Assert.Equal(seals, await there.ContradictingSealsAsync());
        while (await next && changes.Current.ContradictingSeals.Count == 0) next = changes.MoveNextAsync();
        Assert.Equal(seals, changes.Current.ContradictingSeals);
        await log.Says($"Space {here.Id}: {SpaceText.Contradiction(key.KeyId.ToString(), seals)}");

        await PartAsync();
        await here.SealAsync();
        await there.SealAsync();
        await MeetAsync();
        Assert.Equal(2, (await carried.ContradictingSealsAsync()).Count);
        Assert.Single(log.Since(0), line => line.StartsWith("Warning", StringComparison.Ordinal) && line.Contains($"{here.Id}", StringComparison.Ordinal));
        Assert.True(metrics["hhs.spaces.contradicted"] >= 3);

        await here.SealAsync();
        await MeetAsync();
        foreach (var space in (SpaceHandle[])[here, there, carried])
        {
            Assert.Empty(await space.ContradictingSealsAsync());
            Assert.True((await space.ExplainAsync(sale.Entry)).IsFinal);
        }

        async Task PartAsync()
        {
            carrier.Peers.Block(key.KeyId);
            await MeshNet.PeerCount(carrier, 0);
        }

        async Task MeetAsync()
        {
            carrier.Peers.Unblock(key.KeyId);
            await SpacePair.Converge(here, carried);
            await SpacePair.Converge(there, carried);
            await SpacePair.Converge(here, there);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_single_node_never_finalizes_transactions_in_conflicting_ways_despite_parallel_writes_and_restarts()
    {
        string folder = Directory.CreateTempSubdirectory("hhs-test-").FullName;
        try
        {
            await using var net = new MeshNet();
            var bob = await net.StartAsync("bob");
            SpaceHandle? bobs = null;
            for (int round = 0; round < 4; round++)
            {
                await using var ann = await HhsNode.StartAsync(new() { DataDirectory = folder, Peers = [bob.Address()], ExtraTransports = [net.Transport], Mesh = MeshNet.Quick }, LogProbe.Config);
                var space = bobs is null ? await ann.Objects.CreateAsync<SpaceHandle>("s") : await ann.OpenAsync<SpaceHandle>(bobs.Id);
                if (bobs is null) await space.AddCounterAsync("stock");
                bobs ??= await bob.OpenAsync<SpaceHandle>(space.Id);
                await SpacePair.Converge(space, bobs);
                var stock = await space.MemberAsync<CounterMember>("stock");
                await Task.WhenAll(Enumerable.Range(0, 60).Select(i => (i % 3) switch
                {
                    0 => space.SealAsync(),
                    1 => (Task)space.TransactAsync(tx => tx.Increment(stock)),
                    _ => bobs.TransactAsync(tx => tx.Increment(stock)),
                }));
                await SpacePair.Converge(space, bobs);
                Assert.Empty(await space.ContradictingSealsAsync());
            }
            Assert.Empty(await bobs!.EquivocationsAsync());
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
