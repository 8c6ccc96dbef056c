using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Private;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

/// <summary>The streams of real nodes, when writes become void, keys arrive late, or a name moves to another object.</summary>
public sealed class StreamExampleTests : TwoNodes
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task A_voided_log_item_is_reported_only_to_streams_and_actors_that_ask_for_removed_items()
    {
        await using OfflineDevice ann = await OfflineDevice.StartAsync(), bob = await OfflineDevice.StartAsync(), carol = await OfflineDevice.StartAsync();
        var log = ann.Node.Log<string>("posts", isPrivate: true);
        var shared = (await log.LogAsync()).Object;
        await shared.AddMemberAsync(bob.CardText, MemberRight.Manage, Cancel);
        await shared.AddMemberAsync(carol.CardText, MemberRight.Write, Cancel);
        await (await bob.HearAsync(shared.Id, ann)).RemoveMemberAsync(carol.Person, Cancel);
        await (await carol.HearAsync(shared.Id, ann)).ApplyAsync(new LogMessages.Append("spam"));
        await ann.HearAsync(shared.Id, carol);

        string version = (await log.ChangesSinceAsync(null).FirstAsync(Cancel)).Version;
        await using var additions = log.ChangesAsync(withAll: true, Cancel).GetAsyncEnumerator(Cancel);
        await using var all = log.ChangesAsync(withAll: true, withRemoved: true, Cancel).GetAsyncEnumerator(Cancel);
        var (_, ofAdditions) = SubscribingActor.Start(ann.Node.System, context => context.Subscribe(log));
        var (_, ofAll) = SubscribingActor.Start(ann.Node.System, context => context.Subscribe(log, withRemoved: true));
        var spam = Assert.Single(await log.ReadAsync());
        Assert.Equal((spam, spam), (await NextAsync(additions), await NextAsync(all)));
        foreach (var received in new[] { ofAdditions, ofAll }) Assert.Equal([spam], (await received.NextAsync<CurrentItems<LogItem<string>>>()).Items);

        await ann.HearAsync(shared.Id, bob);
        var removed = spam with { IsRemoved = true };
        Assert.Equal((removed, removed), (await NextAsync(all), await ofAll.NextAsync<LogItem<string>>()));
        await log.AppendAsync("hello");
        var hello = Assert.Single(await log.ReadAsync());
        Assert.Equal((hello, hello), (await NextAsync(additions), await ofAdditions.NextAsync<LogItem<string>>()));
        Assert.Equal([hello], (await log.ChangesSinceAsync(version).FirstAsync(Cancel)).Changes);
        Assert.Equal([removed, hello], (await log.ChangesSinceAsync(version, withRemoved: true).FirstAsync(Cancel)).Changes);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_actor_can_apply_the_changes_of_a_list_one_by_one_when_a_removal_voids_two_moves()
    {
        await using OfflineDevice ann = await OfflineDevice.StartAsync(), bob = await OfflineDevice.StartAsync(), carol = await OfflineDevice.StartAsync();
        var list = ann.Node.List<string>("steps", isPrivate: true);
        var keys = await list.AddRangeAsync(["x", "a", "y", "b"]);
        var shared = (await list.Items.RecordAsync()).Object;
        await shared.AddMemberAsync(bob.CardText, MemberRight.Manage, Cancel);
        await shared.AddMemberAsync(carol.CardText, MemberRight.Write, Cancel);
        await (await bob.HearAsync(shared.Id, ann)).RemoveMemberAsync(carol.Person, Cancel);
        var hers = await carol.HearAsync(shared.Id, ann);
        await hers.ApplyAsync(new ListMessages.Move(keys[3], 0));
        await hers.ApplyAsync(new ListMessages.Move(keys[1], 0));
        await ann.HearAsync(shared.Id, carol);

        var (_, received) = SubscribingActor.Start(ann.Node.System, context => context.Subscribe(list));
        var shown = (await received.NextAsync<CurrentItems<ListChange<string>>>()).Items.Select(change => change.Item).ToList();
        Assert.Equal(["a", "b", "x", "y"], shown);
        await ann.HearAsync(shared.Id, bob);
        for (int count = 0; count < 2; count++)
        {
            var change = await received.NextAsync<ListChange<string>>();
            shown.Remove(change.Item);
            shown.Insert(change.Index, change.Item);
        }
        Assert.Equal(["x", "a", "y", "b"], shown);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_first_message_of_an_actors_subscription_has_no_removed_items()
    {
        var node = await StartAsync();
        var (map, list) = (node.Map<string>("map"), node.List<string>("list"));
        await map.RemoveAsync(await map.AddAsync("gone"));
        await list.RemoveAsync(await list.AddAsync("gone"));
        var (_, ofMap) = SubscribingActor.Start(node.System, context => context.Subscribe(map));
        var (_, ofList) = SubscribingActor.Start(node.System, context => context.Subscribe(list));
        Assert.Empty((await ofMap.NextAsync<CurrentItems<ItemChange<string>>>()).Items);
        Assert.Empty((await ofList.NextAsync<CurrentItems<ListChange<string>>>()).Items);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stream_that_resumes_after_a_restart_reports_a_write_whose_key_has_arrived_meanwhile()
    {
        await using OfflineDevice ann = await OfflineDevice.StartAsync(), carol = await OfflineDevice.StartAsync();
        ContentHash id = await ann.OweKeyAsync(carol);
        await carol.WriteAsync(id, "lions");
        var seen = await (await carol.Node.OpenAsync<TextHandle>(id, Cancel)).ChangesAsync(Model.Dag.Position.Empty, Cancel).FirstAsync(Cancel);
        Assert.Equal("lions", Assert.Single(seen.Splices).Inserted);

        await (await ann.Node.OpenAsync(id, Cancel)).ApplyAsync(new LinkMessages.Tend(), Cancel);
        await carol.HearAsync(id, ann);
        await carol.WriteAsync(id, "!");
        await carol.RestartAsync(new() { IsOffline = true });
        var missed = await (await carol.Node.OpenAsync<TextHandle>(id, Cancel)).ChangesAsync(seen.Version!, Cancel).FirstAsync(Cancel);
        Assert.Equal("!zebras", string.Concat(missed.Splices.Select(splice => splice.Inserted)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_log_that_joins_with_its_items_reports_the_originals_of_the_copies_as_removed()
    {
        var (hers, his) = ((await StartAsync()).Log<string>("posts"), (await StartAsync()).Log<string>("posts"));
        await hers.AppendAsync("ann");
        await his.AppendAsync("bob");
        await using var changes = his.ChangesAsync(withAll: true, withRemoved: true, Cancel).GetAsyncEnumerator(Cancel);
        var original = await NextAsync(changes);
        await his.JoinWithItemsAsync(await hers.InviteAsync());
        Assert.Equal(original with { IsRemoved = true }, await NextAsync(changes));
        Assert.Equal(["ann", "bob"], new[] { (await NextAsync(changes)).Item, (await NextAsync(changes)).Item }.Order());
    }

    private static async Task<T> NextAsync<T>(IAsyncEnumerator<T> changes)
    {
        Assert.True(await changes.MoveNextAsync());
        return changes.Current;
    }
}
