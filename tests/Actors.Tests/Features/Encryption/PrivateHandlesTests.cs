using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>Private objects as programs use them: by the handles of open ones.</summary>
public sealed class PrivateHandlesTests
{
    private static readonly HhsSettings Listening = new() { Listen = [new Uri("ws://127.0.0.1:0")] };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task Encrypted_objects_of_each_type_are_written_and_read_and_their_entries_contain_no_plaintext()
    {
        await using var node = await HhsNode.StartAsync(new());
        var set = await node.Objects.CreateAsync<SetHandle>(isPrivate: true, cancel: Cancel);
        await set.AddAsync("zebra");
        Assert.True(await set.ContainsAsync("zebra"));
        var counter = await node.CounterAsync("counter", 5, isPrivate: true, cancel: Cancel);
        await counter.IncrementAsync(2);
        Assert.Equal(7, await counter.ValueAsync());
        var register = await node.RegisterAsync("register", "zebra", isPrivate: true, cancel: Cancel);
        Assert.Equal((Literal)"zebra", await register.ValueAsync());
        var record = await node.RecordAsync("record", Literal.Map.Of(("animal", "zebra")), isPrivate: true, cancel: Cancel);
        await record.SetAsync("legs", 4);
        Assert.Equal(2, (await record.FieldsAsync()).Count);
        var list = await node.Objects.CreateAsync<SequenceHandle>(isPrivate: true, cancel: Cancel);
        await list.InsertAsync(0, "zebra", "lion");
        await list.MoveAsync(0, 2);
        Assert.Equal<Literal>(["lion", "zebra"], await list.ItemsAsync());
        var text = await node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel);
        await text.InsertAsync(0, "zebra");
        Assert.Equal("zebra", await text.TextAsync());
        var log = await node.Objects.CreateAsync<LogHandle>(isPrivate: true, cancel: Cancel);
        await log.AppendAsync("zebra");
        Assert.Equal(1, await log.CountAsync());
        var grow = await node.GrowSetAsync("growset", ["zebra"], isPrivate: true, cancel: Cancel);
        Assert.True(await grow.ContainsAsync("zebra"));
        foreach (var made in (ObjectHandle[])[set.Object, counter.Object, register.Object, record.Object, list.Object, text.Object, log.Object, grow.Object])
        {
            var status = await made.StatusAsync(Cancel);
            Assert.Equal((true, made.TypeId), (status.IsPrivate, status.TypeId));
            await foreach (var entry in made.LogAsync(Cancel)) Assert.DoesNotContain("zebra", entry.Payload.ToString(), StringComparison.Ordinal);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_added_member_reads_earlier_writes_and_a_removed_member_reads_new_ones_only_after_being_added_again()
    {
        await using var ann = await HhsNode.StartAsync(Listening);
        await using var bob = await HhsNode.StartAsync(new() { Peers = [ann.Address()] });
        var hers = await ann.Objects.CreateAsync<SetHandle>(isPrivate: true, cancel: Cancel);
        await hers.AddAsync("bread");
        var his = await bob.FollowAsync<SetHandle>(hers.Id, Cancel);
        await his.WhenHereAsync(Cancel);
        Assert.Contains("no member", (await Assert.ThrowsAsync<HhsException>(() => his.ContentsAsync())).Message, StringComparison.Ordinal);
        await using var changes = his.ChangesAsync(Cancel).GetAsyncEnumerator(Cancel);
        var first = changes.MoveNextAsync();

        string card = await bob.Devices.CardAsync(Cancel);
        await hers.Object.AddMemberAsync(card, MemberRight.Read, Cancel);
        Assert.True(await first);
        Assert.Equal<Literal>(["bread"], changes.Current.Added);
        Assert.Contains("may not write", (await Assert.ThrowsAsync<HhsException>(() => his.AddAsync("milk"))).Message, StringComparison.Ordinal);

        await hers.Object.AddMemberAsync(card, cancel: Cancel);
        await hers.Object.AddMemberAsync(card, MemberRight.Read, Cancel);   // who may more keeps it
        var member = (await hers.Object.MembersAsync(Cancel)).Single(one => one.Right == MemberRight.Write);
        Assert.Equal([bob.KeyId], member.Devices);
        await Eventually.Holds(async () => (await his.Object.MembersAsync(Cancel)).Any(one => one.Right == MemberRight.Write), "he has heard that he may write");
        await his.AddAsync("milk");
        await Eventually.Holds(() => hers.ContainsAsync("milk"), "she reads what he wrote");

        await hers.Object.RemoveMemberAsync(member.Person, Cancel);
        Assert.Equal([MemberRight.Own], (await hers.Object.MembersAsync(Cancel)).Select(one => one.Right));
        await hers.AddAsync("a present for bob");
        await Eventually.Holds(async () => (await his.Object.StatusAsync(Cancel)).Entries == (await hers.Object.StatusAsync(Cancel)).Entries, "he has all entries");
        Assert.False(await his.ContainsAsync("a present for bob"));
        await hers.Object.AddMemberAsync(card, cancel: Cancel);
        await Eventually.Holds(() => his.ContainsAsync("a present for bob"), "he is back");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removed_member_cannot_read_a_write_made_at_a_version_from_before_the_removal()
    {
        await using var ann = await HhsNode.StartAsync(Listening);
        await using var bob = await HhsNode.StartAsync(new() { Peers = [ann.Address()] });
        var hers = await ann.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel);
        await hers.InsertAsync(0, "Dear diary");
        await hers.Object.AddMemberAsync(await bob.Devices.CardAsync(Cancel), cancel: Cancel);
        var his = await bob.FollowAsync<TextHandle>(hers.Id, Cancel);
        await his.WhenHereAsync(Cancel);
        await Eventually.Holds(async () => (await his.Object.StatusAsync(Cancel)).TypeId == hers.Object.TypeId && await his.TextAsync() == "Dear diary", "he reads it");
        var (shown, toHim) = (hers.At((await hers.Object.StatusAsync(Cancel)).Frontier), his.At((await his.Object.StatusAsync(Cancel)).Frontier));

        await hers.Object.RemoveMemberAsync((await hers.Object.MembersAsync(Cancel)).Single(one => one.Right == MemberRight.Write).Person, Cancel);
        await shown.InsertAsync(0, "zebras. ");
        Assert.Equal("zebras. Dear diary", await shown.TextAsync());
        Assert.Equal("zebras. Dear diary", await hers.TextAsync());
        await Eventually.Holds(async () => (await his.Object.StatusAsync(Cancel)).Entries == (await hers.Object.StatusAsync(Cancel)).Entries, "he has all entries");
        Assert.Equal("Dear diary", await his.TextAsync());
        // Nor does he write what would be void at once.
        Assert.Contains("may not write", (await Assert.ThrowsAsync<HhsException>(() => toHim.InsertAsync(0, "lions. "))).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_recovery_phrase_gives_another_device_access_until_that_device_is_revoked()
    {
        await using var laptop = await HhsNode.StartAsync(Listening);
        await using var phone = await HhsNode.StartAsync(new() { Peers = [laptop.Address()] });
        var diary = await laptop.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel);
        await diary.InsertAsync(0, "zebras");
        string words = (await laptop.Devices.WordsAsync(Cancel))!;
        await laptop.Devices.ForgetWordsAsync(Cancel);
        Assert.Null(await laptop.Devices.WordsAsync(Cancel));

        var copy = await phone.FollowAsync<TextHandle>(diary.Id, Cancel);
        await copy.Object.WhenSyncedAsync(Cancel);
        await Assert.ThrowsAsync<HhsException>(() => phone.Devices.AddAsync(words[..^1], Cancel));
        Assert.Equal([diary.Id], await phone.Devices.AddAsync(words, Cancel));
        Assert.Equal([diary.Id], await phone.Devices.AddAsync(words, Cancel));   // once more, for what has come since
        Assert.Equal("zebras", await copy.TextAsync());
        Assert.Null(await phone.Devices.WordsAsync(Cancel));

        await Eventually.Holds(async () => Assert.Single(await diary.Object.MembersAsync(Cancel)).Devices.Contains(phone.KeyId), "the laptop knows the phone");
        Assert.Equal([diary.Id], await laptop.Devices.RemoveAsync(words, phone.KeyId, Cancel));
        await diary.InsertAsync(0, "no ");
        await Eventually.Holds(async () => (await copy.Object.StatusAsync(Cancel)).Entries == (await diary.Object.StatusAsync(Cancel)).Entries, "the phone has all entries");
        Assert.Equal("zebras", await copy.TextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Switching_to_another_recovery_phrase_is_refused_while_the_current_one_is_in_use_and_not_written_down()
    {
        await using var node = await HhsNode.StartAsync(new());
        string other = string.Join(' ', RecoveryPhraseWords.Write(SecretKey.Generate(SystemRandom.Instance)));
        await node.Devices.CardAsync(Cancel);
        Assert.Empty(await node.Devices.AddAsync(other, Cancel));   // nothing is lost with the first person
        await using var second = await HhsNode.StartAsync(new());
        await second.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel);
        Assert.Contains("written down", (await Assert.ThrowsAsync<HhsException>(() => second.Devices.AddAsync(other, Cancel))).Message,
            StringComparison.Ordinal);
        await second.Devices.ForgetWordsAsync(Cancel);
        Assert.Empty(await second.Devices.AddAsync(other, Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Types_that_cannot_be_encrypted_and_invalid_member_operations_are_refused()
    {
        await using var node = await HhsNode.StartAsync(new());
        foreach (var create in (Literal.Map[])[SpacePayloads.Create(new() { Seed = "s", Creators = [node.PublicKey] }), SetPayloads.Create(new SetOptions { Seed = "s" })])
            Assert.Equal(RejectCode.Unsupported,
                (await Assert.ThrowsAsync<HhsException>(() => node.Objects.CreateAsync(create, isPrivate: true, cancel: Cancel))).Why.Code);
        var caps = await node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        await Assert.ThrowsAsync<HhsException>(() =>
            node.Objects.CreateAsync(caps.Require(("set", "write")).WriteTo(RecordPayloads.Create("r")), isPrivate: true, cancel: Cancel));
        Assert.Equal([caps.Id], (await node.Objects.ListAsync(Cancel)).Select(one => one.Id));

        var open = (await node.Objects.CreateAsync<TextHandle>()).Object;
        Assert.Contains("anybody with its id can read it", (await Assert.ThrowsAsync<HhsException>(() => open.MembersAsync(Cancel))).Message, StringComparison.Ordinal);
        string card = await node.Devices.CardAsync(Cancel);
        await Assert.ThrowsAsync<HhsException>(() => open.AddMemberAsync(card, cancel: Cancel));
        await Assert.ThrowsAsync<HhsException>(() => open.AddMemberAsync("hhs-card:nothing", cancel: Cancel));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => open.AddMemberAsync(card, MemberRight.Own, Cancel));
        await Assert.ThrowsAsync<HhsException>(() => open.RemoveMemberAsync(node.KeyId, Cancel));
        var mine = (await node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel)).Object;
        Assert.Contains("owner", (await Assert.ThrowsAsync<HhsException>(async () => await mine.RemoveMemberAsync((await mine.MembersAsync(Cancel))[0].Person, Cancel))).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_encrypted_map_joined_by_an_invitation_is_readable_after_its_user_is_added_as_a_member()
    {
        await using var ann = await HhsNode.StartAsync(Listening);
        await using var bob = await HhsNode.StartAsync(new());
        var hers = await ann.MapAsync<string>("notes", isPrivate: true, cancel: Cancel);
        await hers.PutAsync("a", "bread", Cancel);
        var his = await bob.MapAsync<string>("notes", isPrivate: true, cancel: Cancel);
        Assert.NotEqual((await hers.RecordAsync(Cancel)).Id, (await his.RecordAsync(Cancel)).Id);
        await his.JoinAsync(await hers.InviteAsync(Cancel), Cancel);
        var record = await his.RecordAsync(Cancel);
        await record.WhenHereAsync(Cancel);
        await Assert.ThrowsAsync<HhsException>(() => his.CountAsync(Cancel));
        Assert.Equal((await hers.RecordAsync(Cancel)).Id,
            (await (await bob.MapAsync<string>("notes", isPrivate: true, cancel: Cancel)).RecordAsync(Cancel)).Id);   // before he is let in, too
        await (await hers.RecordAsync(Cancel)).Object.AddMemberAsync(await bob.Devices.CardAsync(Cancel), cancel: Cancel);
        await foreach (var change in his.ChangesAsync(withAll: true, Cancel))
        {
            Assert.Equal(("a", "bread"), (change.Key, change.Item));
            break;
        }
        await his.PutAsync("b", "milk", Cancel);
        await Eventually.Holds(async () => await hers.GetAsync("b", Cancel) == "milk", "she has his item");
        Assert.Single(await (await ann.ListAsync<string>("steps", isPrivate: true, cancel: Cancel)).AddRangeAsync(["one"], Cancel));
        await (await ann.LogAsync<string>("events", isPrivate: true, cancel: Cancel)).AppendAsync("one", Cancel);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_handle_for_encrypted_objects_refuses_to_open_or_write_an_unencrypted_object()
    {
        await using var ann = await HhsNode.StartAsync(Listening);
        var open = await ann.MapAsync<string>("open", cancel: Cancel);
        await open.PutAsync("a", "bread", Cancel);
        Assert.Contains("not private", (await Assert.ThrowsAsync<HhsException>(() => ann.MapAsync<string>("open", isPrivate: true, cancel: Cancel))).Message,
            StringComparison.Ordinal);

        await using var bob = await HhsNode.StartAsync(new());
        var notes = await bob.MapAsync<string>("notes", isPrivate: true, cancel: Cancel);
        await notes.JoinAsync(await open.InviteAsync(Cancel), Cancel);
        var record = await notes.RecordAsync(Cancel);
        await Assert.ThrowsAsync<HhsException>(() => record.WhenHereAsync(Cancel));
        foreach (var writing in (Func<Task>[])[() => notes.PutAsync("b", "secret", Cancel), () => record.SetAsync("b", "secret"), () => record.At([record.Id]).SetAsync("b", "secret")])
            Assert.Contains("not private", (await Assert.ThrowsAsync<HhsException>(writing)).Message, StringComparison.Ordinal);
        Assert.Equal(1, await open.CountAsync(Cancel));
    }
}
