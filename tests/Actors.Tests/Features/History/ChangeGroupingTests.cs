using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.History;

/// <summary>A change is what a person would call one, whatever the clocks and habits of the writers.</summary>
public sealed class ChangeGroupingTests : IAsyncLifetime
{
    private const int Minute = 60, Day = 24 * 60 * Minute;
    private const string Sentence = "The budget for next year was agreed by all. ";
    private static readonly DateTimeOffset Start = new(2024, 1, 15, 10, 0, 0, TimeSpan.Zero);

    private readonly HandClock _clock = new();
    private HhsNode _node = null!;

    private sealed record Note(string Title);

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new() { Clock = _clock });

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory(Timeout = Hang.Test)]
    [InlineData("Bob", /* isPrivate */ false, /* isNested */ false)]
    [InlineData("Ann", /* isPrivate */ false, /* isNested */ false)]
    [InlineData("Ann", /* isPrivate */ true, /* isNested */ false)]
    [InlineData("Ann", /* isPrivate */ false, /* isNested */ true)]
    public async Task A_large_deletion_and_its_revert_are_each_a_separate_change_in_the_history(string by, bool isPrivate, bool isNested)
    {
        var text = await TextAsync(isPrivate, isNested);
        await TypeAsync(text, 0, "Ann", Sentence);
        await AsAsync(2 * Minute, by, () => text.DeleteAsync(0, Sentence.Length));
        await TypeAsync(text, (2 * Minute) + 5, by, "oops");
        var history = await text.Object.HistoryAsync();
        Assert.Equal([Sentence, "", "oops"], await ShownAsync(text));

        await AsAsync(3 * Minute, "Eve", () => text.Object.RevertAsync(history[1]));
        await TypeAsync(text, 4 * Minute, "Eve", "!");
        Assert.Equal(["oops" + Sentence, "!oops" + Sentence], (await ShownAsync(text))[3..]);
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task Text_history_groups_small_corrections_with_the_typing_and_lists_a_held_delete_key_as_one_separate_change(bool isNested)
    {
        var text = await TextAsync(isPrivate: false, isNested);
        await TypeAsync(text, 0, "Ann", "a misspelled phrase" + Sentence);
        await AsAsync(1, "Ann", () => text.DeleteAsync(0, 19));
        await TypeAsync(text, 2, "Ann", "xyz");
        for (int i = 0; i < 3; i++) await AsAsync(3, "Ann", () => text.DeleteAsync(0, 1));
        await TypeAsync(text, 4, "Ann", "!");
        for (int i = 0; i <= Sentence.Length; i++) await AsAsync(5 + (i / 30), "Ann", () => text.DeleteAsync(0, 1));
        Assert.Equal(["!" + Sentence, ""], await ShownAsync(text));
    }

    [Theory(Timeout = Hang.Test), InlineData("map"), InlineData("items"), InlineData("list"), InlineData("set")]
    public async Task Removing_three_items_is_a_separate_change_in_the_history_but_removing_one_is_not(string kind)
    {
        var (handle, add, remove) = await CollectionAsync(kind);
        foreach (string key in (string[])["a", "b", "c", "d"]) await add(key);
        int changes = (await handle.HistoryAsync()).Count;
        await remove("a");
        await add("e");
        Assert.Equal(changes, (await handle.HistoryAsync()).Count);
        var before = (await handle.StatusAsync()).Frontier;
        foreach (string key in (string[])["b", "c", "d"]) await remove(key);
        var after = (await handle.StatusAsync()).Frontier;
        await add("f");
        var history = await handle.HistoryAsync();
        Assert.Equal((changes + 2, before, after), (history.Count, history[1].Before, history[1].Version));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Removing_one_item_of_another_writer_is_a_separate_change_in_the_history()
    {
        var (handle, add, remove) = await CollectionAsync("map");
        await AsAsync(0, "Ann", () => add("minutes"));
        await AsAsync(Minute, "Bob", () => remove("minutes"));
        Assert.Equal(["Ann 1", "Bob 1"], await ToldAsync(handle));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Rapid_removals_exclude_an_earlier_removal_and_another_persons_write_between_them()
    {
        var (handle, add, remove) = await CollectionAsync("set");
        for (int i = 0; i < 9; i++) await AsAsync(0, "Ann", () => add($"{i}"));
        await AsAsync(10, "Ann", () => remove("8"));
        for (int i = 0; i < 8; i++)
        {
            await AsAsync(Minute, "Ann", () => remove($"{i}"));
            if (i == 1) await AsAsync(Minute, "Bob", () => add("new"));
        }
        Assert.Equal(["Ann 10", "Ann 2", "Bob 1", "Ann 6"], await ToldAsync(handle));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task History_does_not_split_rapid_consecutive_writes_at_the_one_hour_limit_for_grouping_writes_into_a_change()
    {
        var text = await TextAsync();
        for (int minute = 0; minute < 60; minute += 4) await TypeAsync(text, minute * Minute, "Ann", "x");
        for (double second = 3599; second <= 3601; second += 0.5) await TypeAsync(text, second, "Ann", "y");
        await TypeAsync(text, 3610, "Ann", "z");
        Assert.Equal(["Ann 20", "Ann 1"], await ToldAsync(text.Object));
    }

    // A century ahead is yet to come, also for the reader.
    [Theory(Timeout = Hang.Test), InlineData(-400), InlineData(30), InlineData(36_500)]
    public async Task A_writer_with_a_wrong_clock_does_not_merge_changes_or_alter_the_times_of_other_writers(double daysAhead)
    {
        var text = await TextAsync();
        for (int day = 0; day < 2; day++)
        {
            await TypeAsync(text, day * Day, "Ann", "a");
            await TypeAsync(text, (day * Day) + Minute, "Ann", "a");
            for (int minute = 60; minute <= 120; minute += 60) await TypeAsync(text, ((day + daysAhead) * Day) + (minute * Minute), "Bob", "b");
        }
        Assert.Equal(["Ann 2", "Bob 1", "Bob 1", "Ann 2", "Bob 1", "Bob 1"], await ToldAsync(text.Object));
        var anns = (await text.Object.HistoryAsync())[2];
        Assert.Equal((Start.AddDays(1), Start.AddDays(1).AddMinutes(1)), (anns.Began, anns.Ended));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Alternating_writes_of_two_people_are_separate_changes_although_their_clocks_differ()
    {
        var text = await TextAsync();
        for (int minute = 0; minute < 2; minute++)
        {
            await TypeAsync(text, minute * Minute, "Ann", "a");
            await TypeAsync(text, (minute * Minute) - Day, "Bob", "b");
        }
        Assert.Equal(["Ann 1", "Bob 1", "Ann 1", "Bob 1"], await ToldAsync(text.Object));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Without_timestamps_a_new_writer_or_a_large_deletion_begins_a_new_change()
    {
        await using var node = await HhsNode.StartAsync(new() { Times = false });
        var text = await node.Objects.CreateAsync<TextHandle>();
        foreach (string name in (string[])["Ann", "Ann", "Bob"]) await TypeAsync(text, 0, name, Sentence);
        await AsAsync(0, "Bob", () => text.DeleteAsync(0, 3 * Sentence.Length));
        Assert.Equal(["Ann 2", "Bob 1", "Bob 1"], await ToldAsync(text.Object));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_restore_that_both_inserts_and_deletes_is_one_change()
    {
        var text = await TextAsync();
        var first = await text.InsertAsync(0, "Agenda");
        await AsAsync(10 * Minute, "Ann", () => text.DeleteAsync(0, 6));
        await TypeAsync(text, 10 * Minute, "Ann", Sentence);
        await AsAsync(11 * Minute, "Ann", () => text.Object.RestoreAsync([first]));
        Assert.Equal(["Agenda", Sentence, "Agenda"], await ShownAsync(text));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Reverting_a_removal_of_more_fields_than_fit_in_one_history_page_restores_all_of_them()
    {
        const int Count = 10_050;
        var record = await _node.Objects.CreateAsync<RecordHandle>();
        var fields = Enumerable.Range(0, Count).Select(i => $"{i}").ToArray();
        var sets = fields.Chunk(RecordPayloads.FieldsMax).Select(some => RecordPayloads.Set([.. some.Select(field => (field, (Literal)1))]));
        var removes = fields.Select(field => RecordPayloads.Remove(field));
        await record.Object.ApplyAllAsync([.. sets.Concat(removes).Select(one => new ObjectMessages.Operation(one))]);
        var removal = (await record.Object.HistoryAsync())[0];
        Assert.Equal(Count, removal.Entries);
        await record.Object.RevertAsync(await record.Object.FindChangeAsync(removal.Last.ToString()));
        Assert.Equal(Count, (await record.FieldsAsync()).Count);
    }

    [Theory(Timeout = Hang.Test), InlineData(1), InlineData(4), InlineData(9), InlineData(15)]
    public async Task History_paging_splits_no_change_even_if_an_old_write_arrived_last(int size)
    {
        var text = await TextAsync();
        for (int i = 0; i < 18; i++) await TypeAsync(text, (1 + (i / 6)) * Day, "Ann", "a");
        await TypeAsync(text.At([text.Id]), 0, "Bob", "b");
        var changes = new List<HistoryChange>();
        while (await text.Object.AskAsync<IReadOnlyList<HistoryChange>>(new Page(size), changes.LastOrDefault()?.Before) is [_, ..] page)
            changes.AddRange(page);
        Assert.Equal([6, 6, 6, 1], changes.Select(change => change.Entries));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(/* isRestore */ false, /* isNested */ false)]
    [InlineData(/* isRestore */ false, /* isNested */ true)]
    [InlineData(/* isRestore */ true, /* isNested */ false)]
    public async Task Two_concurrent_undos_of_a_deletion_restore_the_text_once_and_the_history_names_both_writers(bool isRestore, bool isNested)
    {
        var text = await TextAsync(isPrivate: false, isNested);
        foreach (string word in (string[])["bake", "mix, ", "🍞 cut, "]) await TypeAsync(text, 0, "Ann", word);
        await AsAsync(10 * Minute, "Ann", async () =>
        {
            await text.DeleteAsync(13, 4);
            await text.DeleteAsync(0, 8);
        });
        var deletion = (await text.Object.HistoryAsync())[0];
        foreach (var (minute, name) in new[] { (20, "Ann"), (21, "Bob") })
        {
            var apart = text.Object.At(deletion.Version);
            await AsAsync(minute * Minute, name, () => isRestore ? apart.RestoreAsync(deletion.Before) : apart.RevertAsync(deletion));
        }
        Assert.Equal("🍞 cut, mix, bake", await text.TextAsync());
        Assert.Equal(["Ann 3", "Bob 1"], (await ToldAsync(text.Object))[2..]);
        Assert.Equal(new(Length: 8, "Ann", KeyId: null, Start.AddMinutes(20)), (await text.AuthorsAsync())[0]);
        await text.Object.RevertAsync((await text.Object.HistoryAsync())[1]);
        Assert.Equal("mix, ", await text.TextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task In_an_encrypted_text_two_concurrent_undos_restore_the_text_twice_and_reverting_one_leaves_one_copy()
    {
        var text = await TextAsync(isPrivate: true);
        await TypeAsync(text, 0, "Ann", "abc");
        await AsAsync(10 * Minute, "Ann", () => text.DeleteAsync(0, 3));
        var deletion = (await text.Object.HistoryAsync())[0];
        for (int i = 0; i < 2; i++) await AsAsync((11 + i) * Minute, "Ann", () => text.Object.At(deletion.Version).RevertAsync(deletion));
        Assert.Equal("abcabc", await text.TextAsync());
        await text.Object.RevertAsync((await text.Object.HistoryAsync())[0]);
        Assert.Equal("abc", await text.TextAsync());
    }

    private async Task<TextHandle> TextAsync(bool isPrivate = false, bool isNested = false)
    {
        var create = isNested ? RecordPayloads.Create("r") : TextPayloads.Create("t");
        var root = await _node.Objects.CreateAsync(new ObjectsProtocol.Create(create) { IsPrivate = isPrivate });
        return new(isNested ? await new RecordHandle(root).AddNestedAsync("t", TextPayloads.Create("t")) : root);
    }

    // A list loses its first item, whichever is named.
    private async Task<(ObjectHandle, Func<string, Task> Add, Func<string, Task> Remove)> CollectionAsync(string kind)
    {
        switch (kind)
        {
            case "map":
                var map = await _node.MapAsync<Note>("notes");
                return ((await map.RecordAsync()).Object, key => map.PutAsync(key, new(key)), key => map.RemoveAsync(key));
            case "items":
                var record = await _node.Objects.CreateAsync<RecordHandle>();
                await _node.Objects.NameAsync(record.Id, "notes");
                var (items, keys) = (await _node.ListAsync<Note>("notes"), new Dictionary<string, string>());
                return (record.Object, async title => keys[title] = await items.AddAsync(new(title)), title => items.RemoveAsync(keys[title]));
            case "list":
                var list = new SequenceHandle(await _node.Objects.CreateAsync(SequencePayloads.Create("l")));
                return (list.Object, async key => await list.InsertAsync((await list.ItemsAsync()).Count, key), _ => list.DeleteAsync(0, 1));
            default:
                var set = await _node.Objects.CreateAsync<SetHandle>();
                return (set.Object, key => set.AddAsync(key), key => set.RemoveAsync(key));
        }
    }

    private Task TypeAsync(TextHandle text, double second, string name, string typed) => AsAsync(second, name, () => text.InsertAsync(0, typed));

    private Task AsAsync(double second, string name, Func<Task> work)
    {
        _clock.Now = Start.AddSeconds(second);
        return new Writer(name).DoAsync(work);
    }

    // Both in order of time.
    private static async Task<string[]> ShownAsync(TextHandle text) =>
        await Task.WhenAll((await text.Object.HistoryAsync()).Reverse().Select(change => text.TextAsync(change.Version)));

    private static async Task<string[]> ToldAsync(ObjectHandle handle) =>
        [.. (await handle.HistoryAsync()).Reverse().Select(change => $"{string.Join(',', change.By.Select(by => by.Name))} {change.Entries}")];

    private sealed record Page(int Entries) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) => new Timeline(target, at, Start.AddYears(1).ToUnixTimeMilliseconds(), Entries).Changes();
    }

    private sealed class HandClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = Start;

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
