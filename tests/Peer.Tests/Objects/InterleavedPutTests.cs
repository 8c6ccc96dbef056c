using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model.Json;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Objects;

/// <summary>A put first compares its item with the stored one, and then writes. Here another handle of the map writes in between.</summary>
public sealed class InterleavedPutTests : IAsyncDisposable
{
    private readonly LoopPeer _peer = new(new MemoryJournal(), _ => throw new IOException("no network"));

    private sealed record Wide(string Text, string? Secret);

    private sealed record Narrow(string Text);

    [Theory(Timeout = Hang.Test)]
    [InlineData("new", false), InlineData("old", false), InlineData("new", true)]
    public async Task A_put_beside_a_removal_restores_no_removed_property(string text, bool isBulk)
    {
        var wide = Map<Wide>(_peer.Device);
        await wide.PutAsync("note", new("old", "secret"));
        var narrow = Map<Narrow>(new Interrupting(_peer.Device, () => wide.RemoveAsync("note")));

        await (isBulk ? narrow.PutAsync([KeyValuePair.Create("note", new Narrow(text))]) : narrow.PutAsync("note", new(text)));

        Assert.Equal(new(text, null), await wide.GetAsync("note"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_put_of_a_dictionary_beside_another_does_not_mix_their_keys()
    {
        var first = Map<Dictionary<string, int>>(_peer.Device);
        var second = Map<Dictionary<string, int>>(new Interrupting(_peer.Device, () => first.PutAsync("note", new() { ["a"] = 1 })));

        await second.PutAsync("note", new() { ["b"] = 2 });

        Assert.Equal(["b"], (await first.GetAsync("note"))!.Keys);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(63, false), InlineData(150, false), InlineData(150, true)]
    public async Task A_put_beside_the_removal_of_a_large_item_restores_no_removed_property(int count, bool isBulk)
    {
        var wide = Map<Dictionary<string, string>>(_peer.Device);
        await wide.PutAsync("note", Properties("secret", count));
        var narrow = Map<Narrow>(new Interrupting(_peer.Device, () => wide.RemoveAsync("note")));

        await (isBulk ? narrow.PutAsync(new Dictionary<string, Narrow> { ["first"] = new("1"), ["note"] = new("new") }) : narrow.PutAsync("note", new("new")));

        Assert.Equal(["new"], (await wide.GetAsync("note"))!.Values);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(100, 1, false), InlineData(100, 1, true), InlineData(20, 60_000, false), InlineData(20, 60_000, true)]
    public async Task A_put_of_several_operations_inherits_nothing_from_an_item_that_was_added_and_removed_meanwhile(int count, int length, bool isPrivate)
    {
        var first = Map<Dictionary<string, string>>(_peer.Device, isPrivate);
        var interrupting = new Interrupting(_peer.Device, async () =>
        {
            await first.PutAsync("note", new() { ["secret"] = "old", ["KEY9"] = "old" });
            await first.RemoveAsync("note");
        });
        var item = Properties("key", count, length);

        await Map<Dictionary<string, string>>(interrupting, isPrivate).PutAsync("note", item);

        Assert.Equal(item, await first.GetAsync("note"));
    }

    public ValueTask DisposeAsync() => _peer.DisposeAsync();

    private static ReplicatedMap<T> Map<T>(INamedObjects objects, bool isPrivate = false) where T : notnull =>
        new("notes", objects, new(ItemOptions.Of<T>(null)), isPrivate);

    private static Dictionary<string, string> Properties(string prefix, int count, int length = 1) =>
        Enumerable.Range(0, count).ToDictionary(i => $"{prefix}{i}", i => $"{i}".PadLeft(length));

    /// <summary>Runs a call before a map's second use of its object.</summary>
    private sealed class Interrupting(INamedObjects inner, Func<Task> call) : INamedObjects
    {
        private int _uses;

        public Task CheckAsync(string name, ObjectHandle found, CancellationToken cancel) => ++_uses == 2 ? call() : Task.CompletedTask;

        public Task<NameBinding> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel) =>
            inner.OpenAsync(name, create, isPrivate, cancel);

        public Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) =>
            throw new NotSupportedException();

        public Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) => throw new NotSupportedException();
    }
}
