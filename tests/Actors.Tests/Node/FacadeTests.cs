using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Set;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Node;

public sealed class FacadeTests
{
    [Fact]
    public async Task Opening_an_object_that_no_peer_has_times_out_with_the_reason()
    {
        await using var node = await HhsNode.StartAsync(new() { Objects = new() { FetchTimeout = TimeSpan.FromMilliseconds(100) } });
        var unknown = ContentHash.Of([1]);
        var failure = await Assert.ThrowsAsync<HhsException>(() => node.OpenAsync(unknown));
        Assert.Equal($"no peer sent the create payload of {unknown.Short}", failure.Message);
        Assert.Empty(await node.Objects.ListAsync());
    }

    [Fact]
    public async Task An_oversized_or_too_deeply_nested_element_is_refused_and_the_set_stays_usable()
    {
        await using var node = await HhsNode.StartAsync(new());
        var set = await node.Objects.CreateTypeScriptSetAsync(new() { Seed = "large" });
        Literal deep = 1;
        for (int i = 0; i < Model.Limits.TypeScriptDepthMax; i++) deep = new Literal.Array(deep);
        foreach (var element in (Literal[])[new string('x', Model.Limits.PayloadBytesMax), deep])
            Assert.Equal(Model.RejectCode.OverLimit, (await Assert.ThrowsAsync<HhsException>(() => set.AddAsync(element))).Why.Code);
        await set.AddAsync("small");
        Assert.Equal<Literal>(["small"], (await set.ContentsAsync()).Elements.Select(e => e.Element));
    }

    [Fact]
    public async Task Creating_a_set_with_equal_options_finds_the_set_stored_under_older_TypeScript_rules()
    {
        var store = new MemoryJournal();
        var options = new SetOptions { Seed = "a line\n", InitialElements = [.. Enumerable.Range(0, 12).Select(i => $"{i}")] };
        ContentHash id;
        await using (var before = await HhsNode.StartAsync(new() { Store = store, Original = OriginalVersion.D3c0937 }))
            id = (await before.Objects.CreateTypeScriptSetAsync(options)).Id;
        await using var node = await HhsNode.StartAsync(new() { Store = store });
        Assert.Equal(id, (await node.Objects.CreateTypeScriptSetAsync(options)).Id);
        Assert.NotEqual(id, (await node.Objects.CreateAsync(SetPayloads.Create(options), original: OriginalVersion.Newest)).Id);
    }

    [Fact]
    public async Task Nested_sets_are_written_and_read_through_their_parent()
    {
        await using var node = await HhsNode.StartAsync(new());
        var folders = await node.Objects.CreateTypeScriptSetAsync(new() { Seed = "folders", ContentType = SetType.Id });
        var child = await folders.AddNestedSetAsync(new SetOptions { Seed = "letters" });
        await folders.AddToNestedAsync(child, "a");
        await folders.AddToNestedAsync(child, "b");
        await folders.RemoveFromNestedAsync(child, "a");
        Assert.Equal<Literal>(["b"], (await folders.NestedContentsAsync(child)).Elements.Select(e => e.Element));
        await Assert.ThrowsAsync<HhsException>(() => folders.AddToNestedAsync(ContentHash.Of([1]), "x"));
        await Assert.ThrowsAsync<HhsException>(() => folders.NestedContentsAsync(ContentHash.Of([1])));
        await folders.RemoveByHashAsync(child);
        Assert.Empty((await folders.ContentsAsync()).Elements);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_subscriber_receives_each_change_once()
    {
        await using var node = await HhsNode.StartAsync(new());
        var set = await node.Objects.CreateTypeScriptSetAsync(new() { Seed = "s" });
        var seen = new List<Literal>();
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var reading = Task.Run(
            async () =>
            {
                await foreach (var change in set.ChangesAsync(enough.Token))
                {
                    lock (seen) seen.AddRange(change.Added);
                }
            },
            enough.Token);
        int probes = 0;
        await Eventually.Holds(
            async () =>
            {
                await set.AddAsync($"probe {probes++}");
                lock (seen) return seen.Count > 0;
            },
            "the reader is there");
        await Task.WhenAll(Enumerable.Range(0, 200).Select(i => set.AddAsync(i)));
        await Eventually.Holds(() => { lock (seen) return seen.Count(e => e is Literal.Number) == 200; }, "all are seen");
        Assert.Equal(seen.Count, seen.Distinct().Count());
        await enough.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
    }

    [Fact]
    public async Task Sync_resumes_after_the_gossip_actor_of_an_object_fails()
    {
        await using var one = await HhsNode.StartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] }, LogProbe.Config);
        var set = await one.Objects.CreateTypeScriptSetAsync(new() { Seed = "s" });
        await using var two = await HhsNode.StartAsync(new() { Peers = [one.Address()] }, LogProbe.Config);
        var copy = await two.OpenAsync<SetHandle>(set.Id);
        foreach (var (node, round) in new[] { (one, 1), (two, 2), (one, 3) })
        {
            // A message whose release throws stands in for a bug of ours.
            node.System.ActorSelection("/user/hhs/objects/*/gossip").Tell(
                new MeshProtocol.TopicMessage("", new PeerId("nobody"), default, () => throw new InvalidOperationException("a bug")), ActorRefs.NoSender);
            await set.AddAsync($"one {round}");
            await copy.AddAsync($"two {round}");
            await Eventually.Holds(async () => await set.ContainsAsync($"two {round}") && await copy.ContainsAsync($"one {round}"), $"synced after failure {round}");
        }
    }

    [Fact]
    public async Task A_node_that_cannot_start_says_why()
    {
        await Assert.ThrowsAsync<Actors.Transport.TransportException>(() => HhsNode.StartAsync(new() { Listen = [new Uri("udp://127.0.0.1:0")] }));
        string file = Path.GetTempFileName();
        try { Assert.Contains("hhs.data-directory", (await Assert.ThrowsAnyAsync<IOException>(() => HhsNode.StartAsync(new() { DataDirectory = file }))).Message, StringComparison.Ordinal); }
        finally { File.Delete(file); }
        var noFolder = await Assert.ThrowsAsync<ArgumentException>(() => HhsNode.StartAsync(new() { DataDirectory = "" }));
        Assert.Contains("DataDirectory is empty", noFolder.Message, StringComparison.Ordinal);
        var address = new Uri("127.0.0.1:4000", UriKind.RelativeOrAbsolute);
        var noScheme = await Assert.ThrowsAsync<ArgumentException>(() => HhsNode.StartAsync(new() { Listen = [address] }));
        Assert.Contains("Listen: '127.0.0.1:4000'", noScheme.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_can_be_disposed_twice()
    {
        var node = await HhsNode.StartAsync(new());
        await node.DisposeAsync();
        await node.DisposeAsync();
        Assert.Contains(nameof(HhsNode), (await Assert.ThrowsAsync<ObjectDisposedException>(() => node.MapAsync<Note>("notes"))).Message, StringComparison.Ordinal);
    }

    private sealed record Note(string Text);
}
