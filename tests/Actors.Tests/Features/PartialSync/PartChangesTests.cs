using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Actors.Tests.Parts;

public sealed class PartChangesTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_subscriber_of_a_partial_copy_is_notified_of_changes_in_a_new_snapshot_of_a_text_with_permissions()
    {
        await using var whole = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var team = await whole.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = [] });
        var text = await whole.Objects.CreateAsync<TextHandle>(authority: team.Require(("insert", "write"), ("delete", "write")));
        await text.InsertAsync(0, "abc");
        await using var phone = await HhsNode.StartAsync(new HhsSettings { Peers = [whole.Address()] });
        var part = new TextHandle(await phone.Parts.TakeAsync(text.Object.Id, "all", [whole.KeyId]));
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

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_partial_copy_reports_a_text_change_that_is_longer_than_one_insert()
    {
        await using var whole = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var text = await whole.Objects.CreateAsync<TextHandle>();
        await text.InsertAsync(0, string.Concat(Enumerable.Range(0, 14_000).Select(number => $"{number:D5}")));
        await using var phone = await HhsNode.StartAsync(new HhsSettings { Peers = [whole.Address()] });
        var part = new TextHandle(await phone.Parts.TakeAsync(text.Object.Id, "all", [whole.KeyId]));

        // Both ends change in one batch, so the edit spans the whole text.
        await using var changes = part.ChangesAsync().GetAsyncEnumerator();
        var first = changes.MoveNextAsync().AsTask();
        await Eventually.Holds(async () =>
        {
            int length = (await text.TextAsync()).Length;
            await text.Object.ApplyAllAsync([new TextMessages.Insert(length, "z"), new TextMessages.Insert(0, "a")]);
            return first.IsCompleted;
        }, "a change is reported");

        Assert.True(await first);
        Assert.Matches("^a+0000000001[0-9]+13999z+$", string.Concat(changes.Current.Splices.Select(splice => splice.Inserted)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_at_its_limit_of_partial_copies_still_opens_those_that_it_has()
    {
        await using var whole = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var log = await whole.Objects.CreateAsync<LogHandle>();
        await log.AppendAsync("record");
        await using var phone = await HhsNode.StartAsync(new HhsSettings { Peers = [whole.Address()], Objects = new() { FetchTimeout = Hang.Wait } });
        await phone.Parts.TakeAsync(log.Id, "last 1", [whole.KeyId]);

        // No peer has these objects, so only the one beyond the limit gets an answer.
        using var cancel = new CancellationTokenSource();
        var others = Enumerable.Range(0, 1024).Select(number => phone.Parts.TakeAsync(CanonicalJson.Hash(number), "all", [whole.KeyId], cancel.Token)).ToList();
        var refusal = await Assert.ThrowsAsync<HhsException>(async () => await await Task.WhenAny(others));
        Assert.Equal(RejectCode.OverLimit, refusal.Why.Code);

        Assert.Equal(1, await new LogHandle(await phone.Parts.TakeAsync(log.Id, "last 1", [whole.KeyId])).CountAsync());
        await cancel.CancelAsync();
    }
}
