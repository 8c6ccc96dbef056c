using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Patches;

/// <summary>Undo, revert and restore through the handles of a node: rights, nesting, refusals.</summary>
public sealed class RestoreTests : IAsyncLifetime
{
    private HhsNode _node = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_simultaneous_restores_of_a_nested_object_write_once_and_leave_its_siblings_unchanged(bool isPrivate)
    {
        var record = new RecordHandle(await _node.Objects.CreateAsync(RecordPayloads.Create("r"), isPrivate));
        var empty = await VersionOf(record.Object);
        var text = new TextHandle(await record.AddNestedAsync("notes", TextPayloads.Create("notes")));
        var counter = new CounterHandle(await record.AddNestedAsync("count", CounterPayloads.Create("count", 3)));
        await text.InsertAsync(0, "one two");
        var version = await VersionOf(record.Object);
        await text.DeleteAsync(0, 4);
        await counter.IncrementAsync(2);

        var written = await Task.WhenAll(text.Object.RestoreAsync(version), text.Object.RestoreAsync(version));
        Assert.Equal(await VersionOf(record.Object), Position.Of(Assert.Single(written, entries => entries.Count > 0)[^1]));
        Assert.Equal(("one two", 5), (await text.TextAsync(), (int)await counter.ValueAsync()));
        await counter.Object.RestoreAsync(empty);
        Assert.Equal(3, await counter.ValueAsync());
        await record.Object.RestoreAsync(empty);
        Assert.Empty(await record.FieldsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_restore_at_an_earlier_version_keeps_later_writes()
    {
        var text = await _node.Objects.CreateAsync<TextHandle>();
        await text.InsertAsync(0, "one");
        var version = await VersionOf(text.Object);
        await text.InsertAsync(3, " two");
        await text.DeleteAsync(0, 1);
        var seen = text.At(await VersionOf(text.Object));
        await text.InsertAsync(6, " three");
        await seen.Object.RestoreAsync(version);
        Assert.Equal(("one", "one three"), (await seen.TextAsync(), await text.TextAsync()));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_write_without_effect_leaves_a_handle_at_its_version(bool isAboutMembers)
    {
        var text = await _node.Objects.CreateAsync<TextHandle>(isPrivate: true);
        await text.InsertAsync(0, "one");
        var version = await VersionOf(text.Object);
        var seen = text.At(version);
        if (isAboutMembers) await seen.Object.ApplyAsync(new LinkMessages.Tend());
        else Assert.Empty(await seen.Object.RestoreAsync(version));
        Assert.Equal(version, seen.Object.Version);
        Assert.Equal("one", await seen.TextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_inside_Writer_DoAsync_is_stamped_with_the_writers_name_and_keeps_the_Prefix_and_Mark_of_its_Byline()
    {
        var text = (await _node.Objects.CreateAsync<TextHandle>()).Object;
        await new Writer("Ann").DoAsync(() => text.ApplyAsync(new TextMessages.Insert(0, "x"), new Byline(Mark: "AAAAAAAB") { Prefix = "line1" }), Cancel);
        var stamp = Hhs.Model.Stamp.In((Model.Json.Literal.Map)(await text.LogAsync(Cancel).LastAsync(Cancel)).Payload);
        Assert.Equal(("line1", "AAAAAAAB", "Ann"), (stamp?.Prefix, stamp?.Mark, stamp?.Name));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Restore_is_refused_with_the_reason_for_types_without_undo_and_for_unknown_versions()
    {
        var log = await _node.Objects.CreateAsync<LogHandle>(isPrivate: true);
        ObjectHandle[] all =
        [
            log.Object, (await _node.Objects.CreateAsync<GrowSetHandle>()).Object, (await _node.Objects.CreateAsync<SpaceHandle>()).Object,
            (await _node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] })).Object,
        ];
        foreach (var each in all)
        {
            string title = Model.Types.TypeRegistry.BuiltIn.Describe(each.TypeId)!.Title;
            Assert.Equal($"{title} has no undo: it cannot be restored or reverted", await RefusalAsync(() => each.RestoreAsync([each.Id])));
        }
        ContentHash[] appended = [log.Id, await log.AppendAsync(1)];
        Assert.Empty(await log.Object.UndoAsync(appended));
        Assert.Equal(appended, await log.Object.AskAsync<IReadOnlyList<ContentHash>>(new PatchMessages.Lasting(appended)));

        var text = (await _node.Objects.CreateAsync<TextHandle>()).Object;
        Assert.EndsWith($"lacks entry {log.Id}", await RefusalAsync(() => text.RestoreAsync([log.Id])), StringComparison.Ordinal);
        Assert.EndsWith($"lacks entry {log.Id}", await RefusalAsync(() => text.UndoAsync([log.Id])), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_restore_that_lacks_one_required_permission_writes_nothing()
    {
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Peers = [_node.Address()] });
        var caps = await _node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"], ["erase"] = ["creator"] });
        await caps.AddIdentityAsync(bob.PublicKey);
        await caps.GrantAsync(bob.KeyId, "write");
        var text = await _node.Objects.CreateAsync<TextHandle>(authority: caps.Require(("insert", "write"), ("delete", "erase")));
        var advance = await text.Object.AdvanceReferenceAsync();
        await text.InsertAsync(0, "old");
        var version = await VersionOf(text.Object);
        await text.DeleteAsync(0, 3);
        await text.InsertAsync(0, "new");
        var copy = await bob.FollowAsync<TextHandle>(text.Id);
        await Eventually.Holds(async () => await EntriesOf(copy.Object) == 5, "Bob has all");

        Assert.Contains("'erase'", await RefusalAsync(() => copy.Object.RestoreAsync(version)), StringComparison.Ordinal);
        Assert.Equal("new", await copy.TextAsync());
        Assert.Empty(await text.Object.UndoAsync([advance]));
        Assert.Equal([advance], await text.Object.AskAsync<IReadOnlyList<ContentHash>>(new PatchMessages.Lasting([advance])));
        await text.Object.RestoreAsync(version);
        await Eventually.Holds(async () => await copy.TextAsync() == "old", "Bob takes the signed operations");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Undoing_a_rejected_write_does_nothing_and_a_restore_applies_it_again()
    {
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Peers = [_node.Address()] });
        var counter = await _node.Objects.CreateAsync<CounterHandle>(isPrivate: true);
        await counter.Object.AddMemberAsync(await bob.Devices.CardAsync());
        var before = await VersionOf(counter.Object);
        var copy = await bob.FollowAsync<CounterHandle>(counter.Id);
        await Eventually.Holds(async () => await EntriesOf(copy.Object) == (await counter.Object.StatusAsync()).Entries, "Bob is let in");
        var added = await copy.IncrementAsync(5);
        await Eventually.Holds(async () => await counter.ValueAsync() == 5, "Bob's write is here");
        var writer = (await copy.Object.MembersAsync()).Single(member => member.Right == MemberRight.Write);
        var removal = new AccessChange.Takes(writer.Person.ToString(), Right.Write);
        await counter.Object.At(before).ApplyAsync(new MemberMessages.Decide(removal));
        Assert.Equal(0, await counter.ValueAsync());

        Assert.Empty(await counter.Object.UndoAsync([added]));
        await counter.Object.RestoreAsync([added]);
        Assert.Equal(5, await counter.ValueAsync());
        await Eventually.Holds(async () => await EntriesOf(copy.Object) == (await counter.Object.StatusAsync()).Entries, "Bob hears of it");
        Assert.Contains("may not write", await RefusalAsync(() => copy.Object.RestoreAsync(before)), StringComparison.Ordinal);
    }

    private static async Task<Position> VersionOf(ObjectHandle handle) => (await handle.StatusAsync()).Frontier;

    private static async Task<int> EntriesOf(ObjectHandle followed)
    {
        await followed.WhenHereAsync(Cancel);
        return (await followed.StatusAsync()).Entries;
    }

    private static async Task<string> RefusalAsync(Func<Task> call) => (await Assert.ThrowsAsync<HhsException>(call)).Message;
}
