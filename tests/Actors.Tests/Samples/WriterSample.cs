using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/data/history.md#undo about steps.</summary>
public sealed class WriterSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_Writer_undoes_and_redoes_the_removal_of_a_map_item()
    {
        await using var node = await HhsNode.StartAsync(new());
        var todos = node.Map<string>("todos");
        string key = await todos.AddAsync("bread");

        var ann = new Writer("Ann");                       // one for each window, or session of a web app
        await ann.DoAsync(() => todos.RemoveAsync(key));   // one step, in any objects
        await ann.UndoAsync();                             // also RedoAsync, CanUndo, CanRedo

        Assert.Equal("bread", await todos.GetAsync(key));
        Assert.Equal((true, 0), (await ann.RedoAsync(), await todos.CountAsync()));
    }
}
