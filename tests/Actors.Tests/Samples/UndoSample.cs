using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The samples of docs/data/history.md#undo about restore and revert.</summary>
public sealed class UndoSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task RevertAsync_takes_back_one_text_change_and_RestoreAsync_returns_to_an_earlier_version()
    {
        await using var node = await HhsNode.StartAsync(new());
        var notes = await node.TextAsync("notes");
        await notes.InsertAsync(0, "Hello");
        var change = (await notes.Object.HistoryAsync())[0];
        await notes.InsertAsync(5, " world");
        await notes.Object.RevertAsync(change);              // " world"
        Assert.Equal(" world", await notes.TextAsync());
        await notes.Object.RestoreAsync(change.Version);     // "Hello"
        Assert.Equal("Hello", await notes.TextAsync());
    }
}
