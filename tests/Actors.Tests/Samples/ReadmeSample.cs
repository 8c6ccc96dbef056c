using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The README's example without a server.</summary>
public sealed class ReadmeSample
{
    record Todo(string Text);

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_that_joins_by_invitation_gets_the_items_and_can_edit_them()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var annsTodos = ann.Map<Todo>("todos");
        await annsTodos.AddAsync(new Todo("milk"));
        string invitation = await annsTodos.InviteAsync();   // the map's id, and Ann's key and address

        await using var bob = await HhsNode.StartAsync(new());
        var bobsTodos = bob.Map<Todo>("todos");
        await bobsTodos.JoinAsync(invitation);               // from now on, both can edit the map
        var change = await bobsTodos.ChangesAsync(withAll: true).FirstAsync();
        Console.WriteLine(change.Item?.Text);                // prints: milk
        Assert.Equal(new Todo("milk"), change.Item);

        await bobsTodos.PutAsync(change.Key, new Todo("oat milk"));
        await annsTodos.ChangesAsync(withAll: true).FirstAsync(edit => edit.Item?.Text == "oat milk");
        Assert.Equal(new Todo("oat milk"), await annsTodos.GetAsync(change.Key));
    }
}
