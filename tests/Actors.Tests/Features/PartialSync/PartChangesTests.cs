using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Parts;

public sealed class PartChangesTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Who_watches_a_part_hears_what_a_new_base_has_changed_also_where_few_may_write()
    {
        await using var whole = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var team = await whole.CreateCapabilitiesAsync(new Dictionary<string, string[]> { ["write"] = [] });
        var text = await whole.CreateTextAsync(team.Require(("insert", "write"), ("delete", "write")));
        await text.InsertAsync(0, "abc");
        await using var phone = await HhsNode.StartAsync(new HhsSettings { Peers = [whole.Address()] });
        var part = new TextHandle(await phone.TakePartAsync(text.Object.Id, "all", [whole.KeyId]));
        Assert.Equal("abc", await part.TextAsync());
        Assert.Contains("only a part", (await Assert.ThrowsAsync<HhsException>(() => part.Object.RestoreAsync([text.Id]))).Message, StringComparison.Ordinal);

        // Of a text a part has each change by a new base.
        await using var changes = part.ChangesAsync().GetAsyncEnumerator();
        var first = changes.MoveNextAsync().AsTask();
        await Eventually.Holds(async () =>
        {
            await text.InsertAsync(0, "x");
            return first.IsCompleted;
        }, "a change is told");
        var splice = Assert.Single(changes.Current.Splices);
        Assert.Equal((0, 0, ""), (splice.Index, splice.Removed, splice.Inserted.Trim('x')));
        Assert.NotEmpty(splice.Inserted);
    }
}
