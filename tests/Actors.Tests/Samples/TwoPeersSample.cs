using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The C# of docs/start/test-your-app.md.</summary>
public sealed class TwoPeersSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task Offline_edits_of_two_properties_merge()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });   // any free port
        await using var bob = await HhsNode.StartAsync(new() { Peers = [ann.Address()] });
        var (hers, his) = (ann.Map<Todo>("todos"), bob.Map<Todo>("todos"));
        await hers.PutAsync("a", new("bread", Done: false));
        await his.JoinAsync(await hers.InviteAsync());
        await his.ChangesAsync(withAll: true).FirstAsync();

        bob.Peers.Block(ann.KeyId);
        while ((await ann.Peers.ListAsync()).Count > 0) await Task.Yield();   // until the connection has closed
        await hers.UpdateAsync("a", todo => todo with { Text = "rye" });
        await his.UpdateAsync("a", todo => todo with { Done = true });
        Assert.Equal("bread", (await his.GetAsync("a"))!.Text);

        bob.Peers.Unblock(ann.KeyId);
        await his.ChangesAsync(withAll: true).FirstAsync(change => change.Item?.Text == "rye");
        Assert.Equal(new("rye", Done: true), await his.GetAsync("a"));
    }

    private sealed record Todo(string Text, bool Done);
}
