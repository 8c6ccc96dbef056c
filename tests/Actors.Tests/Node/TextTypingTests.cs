using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Node;

/// <summary>Keystrokes that are written together.</summary>
public sealed class TextTypingTests : IAsyncLifetime
{
    private static readonly TimeSpan Never = TimeSpan.FromDays(1);
    private HhsNode _node = null!;

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new());

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Consecutive_keystrokes_and_corrections_are_written_as_one_entry()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await using var typing = text.Typing(Never);
        int at = 0;
        foreach (char key in "helo") _ = typing.InsertAsync(at++, key.ToString());
        _ = typing.DeleteAsync(3, 1);
        _ = typing.InsertAsync(3, "lo world");
        Assert.Equal("hello world", await typing.TextAsync());
        Assert.Equal(2, (await text.Object.StatusAsync()).Entries);

        _ = typing.InsertAsync(11, "!");
        _ = typing.DeleteAsync(11, 1);
        Assert.Equal("hello world", await typing.TextAsync());
        Assert.Equal(2, (await text.Object.StatusAsync()).Entries);   // taken back before it was written

        for (int end = 11; end > 5; end--) _ = typing.DeleteAsync(end - 1, 1);
        _ = typing.DeleteAsync(0, 1);
        _ = typing.DeleteAsync(0, 1);
        Assert.Equal("llo", await typing.TextAsync());
        Assert.Equal(4, (await text.Object.StatusAsync()).Entries);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, false)]
    [InlineData(4, true)]
    [InlineData(5, true)]
    public async Task Random_buffered_typing_gives_the_same_text_as_a_plain_string(int seed, bool writtenAtOnce)
    {
        var random = new Random(seed);
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await using var typing = text.Typing(writtenAtOnce ? TimeSpan.Zero : Never);
        string shown = "";
        int cursor = 0;
        for (int stroke = 0; stroke < (writtenAtOnce ? 100 : 1500); stroke++)
        {
            if (random.Next(20) == 0) cursor = random.Next(shown.Length + 1);
            while (cursor > 0 && cursor < shown.Length && char.IsLowSurrogate(shown[cursor])) cursor--;
            int kind = random.Next(10);
            if (kind < 6 || shown.Length == 0)
            {
                string typed = random.Next(8) == 0 ? "\U0001F600" : ((char)('a' + random.Next(26))).ToString();
                _ = typing.InsertAsync(cursor, typed);
                shown = shown.Insert(cursor, typed);
                cursor += typed.Length;
            }
            else if (kind < 9 ? cursor > 0 : cursor < shown.Length)
            {
                int from = kind < 9 ? cursor - 1 : cursor;
                int count = char.IsSurrogate(shown[from]) ? 2 : 1;
                if (kind < 9) from -= count - 1;
                _ = typing.DeleteAsync(from, count);
                shown = shown.Remove(from, count);
                cursor = from;
            }
            if (random.Next(300) == 0) Assert.Equal(shown, await typing.TextAsync());
        }
        Assert.Equal(shown, await typing.TextAsync());
        if (!writtenAtOnce) Assert.InRange((await text.Object.StatusAsync()).Entries, 50, 700);
    }

    [Fact]
    public async Task A_concurrent_insertion_does_not_shift_buffered_typing()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await text.InsertAsync(0, "one three");
        await using var typing = text.Typing(Never);
        var first = typing.InsertAsync(4, "two");
        await text.InsertAsync(0, "zero ");
        _ = typing.InsertAsync(7, " ");
        await typing.SaveAsync();
        await first;
        Assert.Equal("zero one two three", await text.TextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Buffered_typing_is_written_after_a_pause()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await using var typing = text.Typing(TimeSpan.FromMilliseconds(20));
        await typing.InsertAsync(0, "a");
        Assert.Equal("a", await text.TextAsync());
        await typing.DeleteAsync(0, 1);
        Assert.Equal("", await text.TextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Buffered_typing_is_written_even_if_typing_never_pauses()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await using var typing = text.Typing(TimeSpan.FromMilliseconds(20));
        var first = typing.InsertAsync(0, "a");
        for (int at = 1; !first.IsCompleted; at++)
        {
            _ = typing.InsertAsync(at, "b");
            await text.Object.StatusAsync();   // no faster than the node can follow
        }
        Assert.StartsWith("a", await text.TextAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_typing_pause_that_is_negative_or_longer_than_a_day_is_refused()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        Assert.Throws<ArgumentOutOfRangeException>("pause", () => text.Typing(Never + TimeSpan.FromTicks(1)));
        Assert.Throws<ArgumentOutOfRangeException>("pause", () => text.Typing(TimeSpan.FromTicks(-1)));
        await using var typing = text.Typing(Never);
    }

    [Fact]
    public async Task An_edit_out_of_range_fails_and_later_typing_still_works()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await using var typing = text.Typing(Never);
        await Assert.ThrowsAsync<HhsException>(() => typing.InsertAsync(5, "x"));
        await Assert.ThrowsAsync<HhsException>(() => typing.DeleteAsync(0, 1));
        string much = new('x', 70_000);
        await typing.InsertAsync(0, much);
        _ = typing.InsertAsync(70_000, "y");
        Assert.Equal(much + "y", await typing.TextAsync());
    }
}
