using Hhs.Actors.Collections;
using Hhs.Groups;
using Hhs.Hosting.Tests.Login;

namespace Hhs.Hosting.Tests.Tabs;

/// <summary>The store stays in the tab in which the user works, whatever the other tabs read.</summary>
public sealed class RestTests : TabTest
{
    [Fact(Timeout = Hang.Test)]
    public async Task Reads_in_reaction_to_a_pause_wait_for_the_user()
    {
        var hidden = Open();
        var town = await hidden.App.Groups.OpenAsync<Town>("town", Rules);
        var reads = new TaskCompletionSource<Task>();
        hidden.App.PausedChanged += async (_, _) =>
        {
            await Task.Yield();
            if (!reads.Task.IsCompleted) reads.TrySetResult(ReadAllAsync(hidden, town));
        };
        await UseAnotherTabAsync();

        var reading = await reads.Task;
        await RestsAsync(hidden);

        Assert.Equal((1, false), (hidden.Tab.Turns, reading.IsCompleted));
        hidden.Use();
        await reading;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_in_reaction_to_a_pause_is_stored()
    {
        var hidden = Open();
        await hidden.Board.PutAsync("draft", new("old"));
        var saving = new Lazy<Task>(() => hidden.Board.UpdateAsync("draft", card => card with { Title = "new" }));
        hidden.App.PausedChanged += (_, _) => _ = saving.Value;

        var used = await UseAnotherTabAsync();

        using var rows = used.Board.Live();
        await ShowsAsync(rows, "new");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_hidden_tab_whose_reads_are_delayed_still_writes_at_once()
    {
        Timings = Timings with { ReadDelay = TimeSpan.FromDays(1), ReadDelayMax = TimeSpan.FromDays(1) };
        var hidden = Open();
        var (town, text) = (await hidden.App.Groups.OpenAsync<Town>("town", Rules), await hidden.App.TextAsync("text"));
        var (list, log) = (hidden.App.List<int>("list"), hidden.App.Log<int>("log"));
        string key = await list.AddAsync(1);
        await UseAnotherTabAsync();
        Func<Task>[] writes =
        [
            () => hidden.Board.PutAsync("a", new("put")),
            () => hidden.Board.PutAsync([new("b", new("one of many"))]),
            () => hidden.Board.UpdateAsync("a", card => card with { Done = true }),
            () => hidden.Board.SaveAsync("a", new("saved")),
            () => hidden.Board.RemoveAsync("a"),
            () => list.AddAsync(2),
            () => list.MoveAsync(key, 1),
            () => log.AppendAsync(1),
            () => log.AppendRangeAsync([2]),
            () => text.InsertAsync(0, "ab"),
            () => text.DeleteAsync(0, 1),
            () => town.TransactAsync((t, tx) => tx.Put(t.Posts, "a", new("post"))),
            () => hidden.App.Attachments.AddAsync(new MemoryStream([1]), "file", cancel: Cancel),
        ];

        foreach (var write in writes)
        {
            await RestsAsync(hidden);
            _ = hidden.App.OpenAsync(Cancel);   // This uses up the turn that reads get without delay.
            await RestsAsync(hidden);
            var read = hidden.App.OpenAsync(Cancel);
            await RestsAsync(hidden);
            Assert.False(read.IsCompleted);

            await write();
            await read;
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_window_beside_the_one_in_use_shows_new_entries_and_then_rests()
    {
        Timings = Timings with { RefreshInterval = TimeSpan.Zero, InputPause = TimeSpan.Zero };
        var beside = Open();
        await beside.App.Groups.OpenAsync<Town>("town", Rules);
        using var rows = beside.Board.Live();
        await rows.Loaded;
        beside.Use();
        await beside.Board.CountAsync();
        var used = await UseAnotherTabAsync();

        await used.Board.AddAsync(new Card("new"));

        await ShowsAsync(rows, "new");
        await RestsAsync(beside);
    }

    private async Task<OpenTab> UseAnotherTabAsync()
    {
        var used = Open();
        await used.App.OpenAsync(Cancel);
        used.Use();
        return used;
    }

    // Only a tab that does not want the store probes the lock.
    private static Task RestsAsync(OpenTab tab)
    {
        var (turns, probes) = (tab.Tab.Turns, tab.Tab.Probes);
        return Eventually.Holds(() =>
        {
            if (turns != tab.Tab.Turns) (turns, probes) = (tab.Tab.Turns, tab.Tab.Probes);
            return tab.Tab.Probes >= probes + 3;
        }, "the tab rests");
    }

    private static Task ReadAllAsync(OpenTab tab, IGroup<Town> town) => Task.WhenAll(
        tab.Board.CountAsync(),
        tab.Board.OrderBy(card => card.Title).ToListAsync(),
        tab.App.List<int>("list").ToListAsync(),
        tab.App.Groups.OpenAsync<Town>("town", Rules),
        town.ReviewAsync(),
        town.StatusAsync(),
        town.IsFinalAsync(t => t.Posts, "a"),
        town.WhyRefusedAsync((t, tx) => tx.Put(t.Posts, "a", new("post"))));

    private sealed record Post(string Text);

    private sealed record Town(MapMember<Post> Posts);

    private const string Rules = """{ "maps": { "Posts": { "fields": { "text": "string" }, "add": {} } } }""";
}
