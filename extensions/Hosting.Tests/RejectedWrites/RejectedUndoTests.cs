using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Peer.Tests.Store;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>The undo of a rejected write goes with that write. Ann works offline, and the server starts with 10 pens.</summary>
public sealed class RejectedUndoTests : IAsyncLifetime
{
    private readonly MemoryFile _file = new();
    private readonly Writer _writer = new();
    private TeamServer _server = null!;
    private UserDevice _ann = null!;
    private IReplicatedMap<Part> _parts = null!;
    private IReplicatedList<Part> _steps = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await new TeamServer
        {
            Callback = () => Access.Write,
            Collections = hhs => hhs.AddMaps<Part>("parts").Check(Check).AddLists<Part>("steps").Check(Check),
        }.StartAsync();
        await _server.Parts().PutAsync("pen", new("pen", Stock: 10));
        await _server.Steps().AddRangeAsync([new("frozen"), new("b"), new("c")]);
        _ann = await UserDevice.LogInAsync(_server, "ann", new FileJournal(_file));
        (_parts, _steps) = (await _ann.MapAsync<Part>(Map), await _ann.ListAsync<Part>(List));
        await _ann.LeaveAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _ann.DisposeAsync();
        await _server.DisposeAsync();
    }

    // Numbers are additions, and those that are joined by commas form one step.
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("-11 undo", 10, 1), InlineData("500 undo", 10, 1), InlineData("-11 undo redo", 10, 1), InlineData("-11 undo redo undo", 10, 1)]
    [InlineData("-6 -6 undo", 4, 1), InlineData("-11 5 undo", 10, 1), InlineData("-11 5 undo undo 1", 11, 1), InlineData("-11 -12 undo undo", 10, 2)]
    [InlineData("-6,-6 undo", 10, 1), InlineData("5,500 undo", 10, 1), InlineData("500,5,600,1 undo", 10, 2), InlineData("5,500 undo redo", 15, 1)]
    public async Task An_undo_subtracts_only_the_increments_that_were_saved(string actions, int stock, int rejectedCount)
    {
        await DoAsync(actions);

        Assert.Equal(rejectedCount, (await _ann.ReturnAsync(_server)).Refused.Count);
        Assert.Equal(stock, await StockAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_redo_is_dropped_if_its_undo_is_refused()
    {
        await DoAsync("-5 undo redo");
        await _server.Parts().AddStockAsync("pen", 94);

        Assert.Equal("Too many.", Assert.Single((await _ann.ReturnAsync(_server)).Refused).Reason);
        Assert.Equal(99, await StockAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task The_undo_of_a_refused_write_is_dropped_also_after_a_restart_and_after_history_is_forgotten(bool forgets)
    {
        await DoAsync("1 -12 undo");
        await _ann.DisposeAsync();
        if (forgets) await _server.PartMaps().ForgetHistoryAsync("a");

        _ann = await UserDevice.LogInAsync(_server, "ann", new FileJournal(new MemoryFile { Bytes = _file.Bytes }));
        Assert.Single((await _ann.SavedAsync(Map)).Refused);
        Assert.Equal(11, await StockAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_revert_or_restore_of_a_refused_write_is_dropped_with_that_write(bool restores)
    {
        var record = (await _parts.RecordAsync()).Object;
        var start = (await record.HistoryAsync())[0].Version;
        await _parts.UpdateAsync("pen", part => part with { Note = "bad", Stock = 7 });
        await (restores ? record.RestoreAsync(start) : record.RevertAsync((await record.HistoryAsync())[0].Version, start));
        await _server.Parts().UpdateAsync("pen", part => part with { Note = "office" });

        Assert.Single((await _ann.ReturnAsync(_server)).Refused);
        Assert.Equal(new("pen", "office", 10), await _server.Parts().GetAsync("pen"));
        Assert.Empty(await _server.Parts().ConflictsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_undo_of_a_partly_refused_step_restores_only_the_saved_properties()
    {
        await _writer.DoAsync(async () =>
        {
            await _parts.UpdateAsync("pen", part => part with { Name = "pencil" });
            await _parts.UpdateAsync("pen", part => part with { Note = "bad" });
        });
        await _writer.UndoAsync();
        await _server.Parts().UpdateAsync("pen", part => part with { Note = "office" });

        Assert.Single((await _ann.ReturnAsync(_server)).Refused);
        Assert.Equal(new("pen", "office", 10), await _server.Parts().GetAsync("pen"));
        Assert.Empty(await _server.Parts().ConflictsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refused_item_is_reported_once_after_an_undo_and_a_redo()
    {
        await _writer.DoAsync(() => _parts.PutAsync("new", new("bad")));
        await DoAsync("undo redo");

        Assert.Single((await _ann.ReturnAsync(_server)).Refused);
        Assert.Null(await _server.Parts().GetAsync("new"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refused_item_that_was_corrected_is_removed_by_the_undo_of_its_addition()
    {
        await _writer.DoAsync(() => _parts.PutAsync("new", new("bad")));
        await _parts.UpdateAsync("new", part => part with { Name = "good" });
        await _parts.UpdateAsync("new", part => part with { Name = "bad" });
        await _writer.UndoAsync();

        await _ann.ReturnAsync(_server);
        Assert.Null(await _server.Parts().GetAsync("new"));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task A_list_item_appears_once_after_its_refused_move_or_removal_was_undone(bool removes)
    {
        string key = (await _steps.ToListAsync())[0].Key;
        await _writer.DoAsync(() => removes ? _steps.RemoveAsync(key) : _steps.MoveAsync(key, 1));
        await _writer.UndoAsync();
        await _server.Steps().MoveAsync(key, 2);

        Assert.Single((await _ann.ReturnAsync(_server, List)).Refused);
        Assert.Equal(["b", "c", "frozen"], await _server.Steps().NamesAsync());
    }

    private static string? Check(Change<Part> change) => change switch
    {
        { Before.Name: "frozen" } => "It is frozen.",
        { After: { Name: "bad" } or { Note: "bad" } } => "Bad word.",
        { After.Stock: < 0 } => "Sold out.",
        { After.Stock: > 100 } => "Too many.",
        _ => null,
    };

    private async Task<int> StockAsync() => (await _server.Parts().GetAsync("pen"))!.Stock;

    private async Task DoAsync(string actions)
    {
        foreach (string action in actions.Split(' '))
        {
            if (action == "undo") Assert.True(await _writer.UndoAsync());
            else if (action == "redo") Assert.True(await _writer.RedoAsync());
            else await _writer.DoAsync(() => AddAsync(action.Split(',')));
        }

        async Task AddAsync(string[] amounts)
        {
            foreach (string amount in amounts) await _parts.AddStockAsync("pen", int.Parse(amount, null));
        }
    }
}
