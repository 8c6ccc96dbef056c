using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Attachments;

namespace Hhs.Actors.Tests.Journal.Postgres;

/// <summary>Whole nodes over one database.</summary>
[Collection(PostgresCollection.Name)]
public sealed class PostgresNodesTests(SharedPostgres shared)
{
    private readonly string _schema = SharedPostgres.NewSchema();

    private Task<HhsNode> Start(HhsSettings? settings = null) =>
        HhsNode.StartAsync((settings ?? new()) with { Journal = new() { Provider = JournalProvider.PostgreSql, PostgreSql = shared.Settings(_schema) } });

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Attachments_are_added_read_after_a_restart_fetched_both_ways_and_deleted()
    {
        byte[] bytes = SampleFiles.Bytes(70_000);
        var patient = new HhsSettings { Objects = new() { FetchTimeout = Hang.Wait } };
        await using var phone = await HhsNode.StartAsync(patient with { Listen = [new("ws://127.0.0.1:0")] });
        var (plants, ivy) = (await phone.Objects.CreateAsync<RecordHandle>(), await phone.Attachments.AddAsync(new MemoryStream(bytes), "ivy.jpg"));
        await plants.SetAsync("ivy", ivy.ToLiteral());
        Actors.Attachments.Attachment fern;
        await using (var before = await Start()) fern = await before.Attachments.AddAsync(new MemoryStream(bytes), "fern.jpg");

        await using var server = await Start(patient with { Peers = [phone.Address()] });
        Assert.Equal(bytes, await server.ReadAsync(fern));
        var copy = new RecordHandle(await server.OpenAsync(plants.Id));
        await copy.SetAsync("fern", fern.ToLiteral());
        await Eventually.Holds(async () => (await phone.Attachments.StatusAsync(fern)).Here == fern.Size, "the phone has the server's");
        await Eventually.Holds(async () => await server.Kept.PendingAsync(null) is { IsDone: true } && server.Journal.Contains(ivy.Id, ivy.Id), "and the reverse");
        Assert.Equal(bytes, await phone.ReadAsync(fern));
        Assert.Equal(bytes, await server.ReadAsync(ivy));

        await copy.SetAsync("ivy", "gone");
        await Eventually.Holds(async () => (await server.Kept.FreeAsync()).Count == 1, "its reader has let go of it");
        Assert.Equal((false, true), (server.Journal.Contains(ivy.Id, ivy.Id), server.Journal.Contains(fern.Id, fern.Id)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_nodes_write_their_own_objects_side_by_side_and_a_third_finds_them()
    {
        await using (var one = await Start())
        await using (var other = await Start())
        {
            var first = await one.Objects.CreateAsync<GrowSetHandle>("first");
            var second = await other.Objects.CreateAsync<GrowSetHandle>("second");
            await Task.WhenAll(Write(first), Write(second));
            Assert.Equal(20, (await first.ElementsAsync()).Count);
        }
        await using var third = await Start();
        Assert.Equal([21, 21], (await third.Objects.ListAsync()).Select(o => o.Entries));
        foreach (var (id, _) in await third.Objects.ListAsync()) Assert.Equal(20, (await (await third.OpenAsync<GrowSetHandle>(id)).ElementsAsync()).Count);

        static async Task Write(GrowSetHandle set)
        {
            for (int i = 0; i < 20; i++) await set.AddAsync($"element {i}");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_whose_object_was_taken_over_refuses_one_write_then_reloads_and_continues()
    {
        await using var one = await Start();
        var mine = await one.Objects.CreateAsync<GrowSetHandle>("contended");
        await mine.AddAsync("a");

        await using var other = await Start();
        var theirs = await other.OpenAsync<GrowSetHandle>(mine.Id);
        await theirs.AddAsync("b");
        Assert.Contains("acquired", (await Assert.ThrowsAsync<HhsException>(() => mine.AddAsync("lost"))).Message, StringComparison.Ordinal);
        await mine.AddAsync("c");
        Assert.Equal(["a", "b", "c"], (await mine.ElementsAsync()).Select(e => e.ToString()!.Trim('"')).Order());

        // That took it back: now the other one has to read anew.
        await Assert.ThrowsAsync<HhsException>(() => theirs.AddAsync("lost as well"));
        await theirs.AddAsync("d");
        Assert.Equal(4, (await theirs.ElementsAsync()).Count);
    }
}
