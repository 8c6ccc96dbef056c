using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Model.Types.Set;

namespace Hhs.Actors.Tests.Telemetry;

[Collection(nameof(SpanProbe))]   // whoever listens has spans made for everybody
public sealed class SpanTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_write_is_traced_from_its_caller_to_the_store_of_the_other_node()
    {
        using var spans = new SpanProbe();
        await using var alice = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var list = await alice.Objects.CreateAsync<SetHandle>();
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Peers = [alice.Address()] });
        var copy = await bob.OpenAsync<SetHandle>(list.Id);

        ContentHash entry;
        Activity caller;
        using (caller = SpanProbe.Caller.StartActivity("POST /list")!) entry = await list.Object.ApplyAsync(new SetMessages.Add("bread"));

        // In the trace of whoever called: one span, which leads to the entry's own trace.
        var write = Assert.Single(spans.Of(caller.TraceId, "hhs.write"));
        Assert.Equal(caller.SpanId, write.ParentSpanId);
        Assert.Equal(list.Id.Short, write.GetTagItem("hhs.object.id"));
        var trace = HhsActivitySource.TraceOf(entry);
        Assert.Equal(trace, Assert.Single(write.Links).Context.TraceId);

        // There: what both nodes have done with it, and the way back.
        await Eventually.Holds(() => spans.Of(trace, "hhs.entry.store").Length == 2, "both nodes have stored it");
        var back = Assert.Single(spans.Of(trace, "hhs.entry.write"));
        Assert.Equal(write.Context, Assert.Single(back.Links).Context);
        var received = Assert.Single(spans.Of(trace, "hhs.entry.receive"));
        Assert.Equal(alice.KeyId.ToString(), received.GetTagItem("hhs.peer.key_id"));
        Assert.Equal(["admitted", "admitted"], spans.Of(trace, "hhs.entry.judge").Select(s => s.GetTagItem("hhs.entry.verdict")));
        await Eventually.Holds(() => spans.Of(trace, "hhs.entry.announce").Length > 0, "it has been announced");
        Assert.All(spans.Of(trace), s =>
        {
            Assert.Equal(entry.Short, s.GetTagItem("hhs.entry.id"));
            Assert.Equal(default, s.ParentSpanId);   // each begins the trace: none knows of the others
        });
        Assert.True(await copy.ContainsAsync("bread"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refused_write_says_why_in_its_span()
    {
        using var spans = new SpanProbe();
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var list = await node.Objects.CreateAsync<SetHandle>();
        using var caller = SpanProbe.Caller.StartActivity("DELETE /list")!;
        await Assert.ThrowsAsync<HhsException>(() => list.RemoveAsync("bread"));
        var write = Assert.Single(spans.Of(caller.TraceId, "hhs.write"));
        Assert.Equal(ActivityStatusCode.Error, write.Status);
        Assert.Equal(nameof(RejectCode.InvalidOperation), write.GetTagItem("error.type"));
        Assert.Equal("element '...' does not exist in the set", write.StatusDescription);   // whoever runs the collector may be nobody who reads the object
        Assert.Same(caller, Activity.Current);
    }

    // Whoever knows an object's id can fetch it, and spans go to whoever runs the collector.
    [Fact(Timeout = Hang.Test)]
    public async Task No_span_contains_a_full_object_id()
    {
        using var spans = new SpanProbe();
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        using var caller = SpanProbe.Caller.StartActivity("POST /list")!;
        var list = await node.Objects.CreateAsync<SetHandle>();
        var missing = await node.FollowAsync<SetHandle>(ContentHash.Of("missing"u8));
        var failure = await Assert.ThrowsAsync<ObjectNotHereException>(() => missing.AddAsync("bread"));
        Assert.Contains(missing.Id.ToString(), failure.Message, StringComparison.Ordinal);
        // Of the call that was refused, and four of the one that made the list. One can end after the caller was answered.
        await Eventually.Holds(() => Told().Length >= 5, "all spans have ended");
        var told = Told();
        Assert.Equal(5, told.Length);
        Assert.All(told, s => Assert.DoesNotContain('=', $"{s.StatusDescription}{string.Concat(s.TagObjects.Select(t => t.Value))}"));

        Activity[] Told() => [.. spans.Of(caller.TraceId), .. spans.Of(HhsActivitySource.TraceOf(list.Id))];
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_large_sync_creates_spans_for_only_a_few_entries()
    {
        await using var alice = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var list = await alice.Objects.CreateAsync<SetHandle>();
        ContentHash[] written = await Task.WhenAll(Enumerable.Range(0, 2000).Select(i => list.Object.ApplyAsync(new SetMessages.Add($"item {i}"))));

        using var spans = new SpanProbe();
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Peers = [alice.Address()] });
        var copy = await bob.OpenAsync<SetHandle>(list.Id);
        await Eventually.Holds(async () => (await copy.Object.StatusAsync()).Entries == 2001, "all have come");
        int told = written.Count(entry => spans.Of(HhsActivitySource.TraceOf(entry), "hhs.entry.receive").Length > 0);
        Assert.InRange(told, 1, 300);
    }

    [Fact]
    public void Tracing_allocates_nothing_without_a_listener()
    {
        var id = ContentHash.Of("object"u8);
        var verdict = new Judgement.Admitted(1, []);
        Entry[] entries = [Entry.Make(SetPayloads.Create(new SetOptions { Seed = "s" }), Position.Empty)];
        var peer = new Hhs.Model.Identity.KeyId(id);
        List<(ContentHash, DateTime)> none = [];
        long before = 0;
        for (int i = 0; i < 200; i++)
        {
            if (i == 100) before = GC.GetAllocatedBytesForCurrentThread();   // what is made once is there by then
            Assert.False(WriteSpan.HasListeners);
            Assert.False(EntrySpans.Received(id, peer, entries));
            EntrySpans.Judged(id, id, EntrySpans.Begin(), verdict);
            EntrySpans.Stored(id, none);
        }
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
    }
}
