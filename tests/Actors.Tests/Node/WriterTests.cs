using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Objects;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Actors.Tests.Node;

/// <summary>Which writes are a step of a <see cref="Writer"/>, and in which order all happens.</summary>
public sealed class WriterTests : IAsyncLifetime
{
    private readonly FaultyJournal _disk = new();
    private readonly Writer _ann = new("Ann"), _bob = new("Bob");
    private HhsNode _node = null!;

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new HhsSettings { Store = _disk });

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_undo_step_covers_writes_to_all_objects_including_those_opened_inside_the_step(bool isPrivate)
    {
        var (todos, recipe) = await _ann.DoAsync(async () =>
        {
            var map = await _node.MapAsync<Todo>("todos", isPrivate);
            var list = await _node.ListAsync<Todo>("recipe", isPrivate);
            await map.PutAsync("bread", new("bread"));
            await list.AddRangeAsync([new("mix"), new("bake")]);
            return (map, list);
        });
        async Task<string> ShownAsync() => $"{await todos.CountAsync()}: {string.Join(' ', (await recipe.ToListAsync()).Select(each => each.Item.Text))}";

        Assert.Equal((true, "0: ", false, true), (await _ann.UndoAsync(), await ShownAsync(), _ann.CanUndo, _ann.CanRedo));
        Assert.Equal((true, "1: mix bake", true, false), (await _ann.RedoAsync(), await ShownAsync(), _ann.CanUndo, _ann.CanRedo));
        await _ann.UndoAsync();
        await _ann.DoAsync(() => recipe.AddAsync(new("buy")));
        Assert.Equal((false, "0: buy"), (await _ann.RedoAsync(), await ShownAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_undos_and_redos_have_the_name_of_their_writer()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await _ann.DoAsync(async () =>
        {
            await text.InsertAsync(0, "a");
            await _bob.DoAsync(async () =>
            {
                await text.InsertAsync(1, "b");
                await _ann.DoAsync(() => text.InsertAsync(2, "c"));
            });
        });
        await text.InsertAsync(3, "d");
        await _ann.UndoAsync();
        Assert.Equal(("bd", false), (await text.TextAsync(), _ann.CanUndo));
        await _ann.RedoAsync();
        Assert.Equal(["Ann", "Bob", "Ann", null], (await text.AuthorsAsync()).Select(run => run.Name));
    }

    // Reported in Yjs issues 86 and 162. Characters that come back are new ones, which the step before has not written.
    [Fact(Timeout = Hang.Test)]
    public async Task Repeated_undo_and_redo_of_insertions_and_a_deletion_give_the_same_texts_each_time()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await _ann.DoAsync(() => text.InsertAsync(0, "sit"));
        await _ann.DoAsync(() => text.InsertAsync(3, " amet"));
        await _ann.DoAsync(() => text.DeleteAsync(1, 5));
        for (int round = 0; round < 3; round++)
        {
            foreach (string before in (string[])["sit amet", "sit", ""]) Assert.Equal((true, before), (await _ann.UndoAsync(), await text.TextAsync()));
            foreach (string after in (string[])["sit", "sit amet", "set"]) Assert.Equal((true, after), (await _ann.RedoAsync(), await text.TextAsync()));
        }
    }

    // Reported in Yjs issue 390, where neither of two who have moved one shape in turn can undo.
    [Fact(Timeout = Hang.Test)]
    public async Task Two_writers_undo_their_alternating_writes_in_turn_and_an_undo_step_whose_value_was_overwritten_is_skipped()
    {
        var left = await _node.Objects.CreateAsync<RegisterHandle>();
        foreach (var (writer, value) in ((Writer, int)[])[(_ann, 0), (_bob, 100), (_ann, 200), (_bob, 300)]) await writer.DoAsync(() => left.SetAsync(value));
        foreach (var (writer, value) in ((Writer, Literal)[])[(_bob, 200), (_ann, 100), (_bob, 0)]) Assert.Equal((true, value), (await writer.UndoAsync(), await left.ValueAsync()));

        var counter = await _node.Objects.CreateAsync<CounterHandle>();
        await _bob.DoAsync(() => counter.IncrementAsync(1));
        await _bob.DoAsync(() => left.SetAsync(1));
        await left.SetAsync(2);
        Assert.Equal((true, 0, (Literal)2, false), (await _bob.UndoAsync(), (int)await counter.ValueAsync(), await left.ValueAsync(), _bob.CanUndo));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_made_before_an_exception_remain_an_undoable_step()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await Assert.ThrowsAsync<HhsException>(() => _ann.DoAsync(async () =>
        {
            await text.InsertAsync(0, "kept");
            await text.InsertAsync(99, "refused");
        }));
        Assert.Equal(("kept", true, ""), (await text.TextAsync(), await _ann.UndoAsync(), await text.TextAsync()));

        // The commands before a refused one are written, too.
        IObjectCommand[] both = [new TextMessages.Insert(0, "half"), new TextMessages.Insert(99, "refused")];
        await Assert.ThrowsAsync<HhsException>(() => _ann.DoAsync(() => text.Object.ApplyAllAsync(both)));
        Assert.Equal((true, ""), (await _ann.UndoAsync(), await text.TextAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Unawaited_edits_undos_and_redos_keep_their_order_and_each_writer_has_its_own_undo_history()
    {
        var (text, counter) = (await _node.Objects.CreateAsync<TextHandle>(), await _node.Objects.CreateAsync<CounterHandle>());
        var others = Enumerable.Range(0, 20).Select(_ => Task.Run(() => _bob.DoAsync(() => counter.IncrementAsync(1)))).ToList();
        await Task.WhenAll(
            _ann.DoAsync(() => text.InsertAsync(0, "a")), _ann.DoAsync(() => text.InsertAsync(1, "b")), _ann.UndoAsync(),
            _ann.DoAsync(() => Task.WhenAll(text.InsertAsync(1, "c"), counter.IncrementAsync(100))), _ann.UndoAsync(), _ann.UndoAsync(), _ann.RedoAsync());
        await Task.WhenAll(others);
        Assert.Equal(("a", 20), (await text.TextAsync(), (int)await counter.ValueAsync()));
        Assert.Equal(20, (await Task.WhenAll(Enumerable.Range(0, 25).Select(_ => Task.Run(() => _bob.UndoAsync())))).Count(hasChanged => hasChanged));
        Assert.Equal(0, await counter.ValueAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_undo_step_includes_unawaited_writes_begun_inside_DoAsync_but_not_writes_begun_after_it()
    {
        var counter = await _node.Objects.CreateAsync<CounterHandle>();
        using var impatient = new CancellationTokenSource();
        var over = new TaskCompletionSource();
        var later = await _ann.DoAsync(async () =>
        {
            _ = counter.IncrementAsync(1);
            _ = counter.IncrementAsync(10, impatient.Token);
            await impatient.CancelAsync();
            return Task.Run(async () =>
            {
                await over.Task;
                await counter.IncrementAsync(100);
            });
        });
        Assert.Equal(11, await counter.ValueAsync());
        over.SetResult();
        await later;
        Assert.Equal((true, 100, false), (await _ann.UndoAsync(), (int)await counter.ValueAsync(), _ann.CanUndo));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_that_cannot_be_undone_create_no_step_and_keep_the_redo_stack()
    {
        var (counter, log) = (await _node.Objects.CreateAsync<CounterHandle>(), await _node.Objects.CreateAsync<LogHandle>());
        var secret = await (await _node.MapAsync<Todo>("secret", isPrivate: true)).RecordAsync();
        await using var other = await HhsNode.StartAsync(new());
        await _ann.DoAsync(() => counter.IncrementAsync(1));
        await _ann.UndoAsync();
        await _ann.DoAsync(async () => await Task.WhenAll(log.AppendAsync("stays"), secret.Object.AddMemberAsync(await other.Devices.CardAsync())));
        Assert.Equal((false, true), (_ann.CanUndo, _ann.CanRedo));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_undo_can_be_tried_again_after_a_full_disk_and_a_dropped_object_blocks_no_other()
    {
        var (counter, dropped) = (await _node.Objects.CreateAsync<CounterHandle>(), await _node.Objects.CreateAsync<CounterHandle>());
        await _ann.DoAsync(async () =>
        {
            await counter.IncrementAsync(1);
            await dropped.IncrementAsync(1);
        });
        await _node.Objects.DropAsync(dropped.Id);
        await Assert.ThrowsAnyAsync<HhsException>(() => _ann.UndoAsync());
        (_disk.FullForNow, _disk.DiskFull) = (true, true);
        Assert.Equal(RejectCode.NotStored, (await Assert.ThrowsAsync<HhsException>(() => _ann.UndoAsync())).Why.Code);
        _disk.DiskFull = false;
        await Eventually.Holds(async () => await Record.ExceptionAsync(() => counter.IncrementAsync(100)) is null, "the disk has room again");
        Assert.Equal((true, 100, false, true), (await _ann.UndoAsync(), (int)await counter.ValueAsync(), _ann.CanUndo, _ann.CanRedo));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_latest_100_undo_steps_are_kept_and_a_step_of_1001_writes_is_undone_completely()
    {
        var counter = await _node.Objects.CreateAsync<CounterHandle>();
        for (int i = 0; i < 102; i++) await _ann.DoAsync(() => counter.IncrementAsync(1));
        while (await _ann.UndoAsync()) continue;
        Assert.Equal(2, await counter.ValueAsync());
        await _ann.DoAsync(() => Task.WhenAll(Enumerable.Range(0, 1001).Select(_ => counter.IncrementAsync(1))));
        Assert.Equal((true, 2), (await _ann.UndoAsync(), (int)await counter.ValueAsync()));
        Assert.Equal((true, 1003), (await _ann.RedoAsync(), (int)await counter.ValueAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_undo_Writer_stays_usable_after_invalid_calls_exceptions_and_cancellation()
    {
        await Assert.ThrowsAsync<ArgumentNullException>(() => _ann.DoAsync(null!));
        await Assert.ThrowsAsync<InvalidOperationException>(() => _ann.DoAsync(() => _ann.UndoAsync()));
        await Assert.ThrowsAsync<FormatException>(() => _ann.DoAsync(() => throw new FormatException()));
        var slow = new TaskCompletionSource();
        using var impatient = new CancellationTokenSource();
        var (first, second) = (_ann.DoAsync(() => slow.Task), _ann.DoAsync(() => throw new FormatException(), impatient.Token));
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        slow.SetResult();
        await first;
        Assert.False(await _ann.UndoAsync());
    }

    private sealed record Todo(string Text);
}
