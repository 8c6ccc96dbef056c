using Hhs.Actors.Node;
using Hhs.Model.Json;

namespace Hhs.Actors.Tests.Node;

/// <summary>Changes of a list that are written together.</summary>
public sealed class SequenceTypingTests : IAsyncLifetime
{
    private static readonly TimeSpan Never = TimeSpan.FromDays(1);
    private HhsNode _node = null!;

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new());

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Consecutive_list_insertions_are_written_as_one_entry()
    {
        var list = await _node.Objects.CreateAsync<SequenceHandle>();
        await using var typing = list.Typing(Never);
        for (int i = 0; i < 100; i++) _ = typing.InsertAsync(i, i);
        _ = typing.InsertAsync(1, "between", "them");
        _ = typing.DeleteAsync(2, 1);
        Literal[] expected = [0, "between", .. Enumerable.Range(1, 99).Select(i => (Literal)i)];
        Assert.Equal(expected, await typing.ItemsAsync());
        Assert.Equal(2, (await list.Object.StatusAsync()).Entries);

        _ = typing.InsertAsync(101, "not written");
        _ = typing.DeleteAsync(101, 1);
        Assert.Equal(expected, await typing.ItemsAsync());
        Assert.Equal(2, (await list.Object.StatusAsync()).Entries);

        for (int left = 101; left > 0; left--) _ = typing.DeleteAsync(0, 1);
        Assert.Empty(await typing.ItemsAsync());
        Assert.Equal(3, (await list.Object.StatusAsync()).Entries);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Random_buffered_list_edits_give_the_same_result_as_a_plain_list(int seed)
    {
        var random = new Random(seed);
        var list = await _node.Objects.CreateAsync<SequenceHandle>();
        await using var typing = list.Typing(Never);
        var shown = new List<Literal>();
        for (int i = 0; i < 1000; i++)
        {
            int at = random.Next(10) == 0 ? random.Next(shown.Count + 1) : shown.Count;
            if (random.Next(3) > 0 || at == shown.Count)
            {
                Literal[] items = [.. Enumerable.Range(0, random.Next(1, 4)).Select(n => (Literal)$"{i}.{n}")];
                _ = typing.InsertAsync(at, items);
                shown.InsertRange(at, items);
            }
            else
            {
                int count = random.Next(1, Math.Min(4, shown.Count - at + 1));
                _ = typing.DeleteAsync(at, count);
                shown.RemoveRange(at, count);
            }
        }
        Assert.Equal(shown, await typing.ItemsAsync());
    }

    [Fact]
    public async Task Buffered_insertions_too_large_for_one_entry_are_all_written_in_order()
    {
        var list = await _node.Objects.CreateAsync<SequenceHandle>();
        await using var typing = list.Typing(Never);
        var items = new List<Literal>();
        for (int i = 0; i < 12; i++)
        {
            items.Add(new string((char)('a' + i), 60_000));   // each may be as large as this, all of them no payload
            _ = typing.InsertAsync(i, items[i]);
        }
        for (int i = 12; i < 1500; i++)
        {
            items.Add(i);
            _ = typing.InsertAsync(i, i);
        }
        Literal[] many = [.. Enumerable.Range(0, 3000).Select(i => (Literal)i)];
        await typing.InsertAsync(0, many);   // several entries by itself
        Assert.Equal([.. many, .. items], await typing.ItemsAsync());
        await Assert.ThrowsAsync<HhsException>(() => typing.InsertAsync(10_000, "nowhere"));
    }
}
