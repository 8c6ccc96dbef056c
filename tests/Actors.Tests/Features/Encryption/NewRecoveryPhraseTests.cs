using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Replicas;
using static Hhs.Actors.Tests.Private.Devices;

namespace Hhs.Actors.Tests.Private;

/// <summary>A new recovery phrase, because the paper is lost or somebody has seen it.</summary>
public sealed class NewRecoveryPhraseTests : IAsyncDisposable
{
    private readonly Devices _devices = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _devices.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_recovery_phrase_alone_opens_every_object_that_the_device_manages()
    {
        HhsNode ann = await _devices.NewAsync(), bob = await _devices.NewAsync();
        var diary = await TextAsync(ann, "diary", "zebras");
        ContentHash club = await TextAsync(bob, "club", "rules"), chat = await TextAsync(bob, "chat", "hello");
        await (await bob.OpenAsync(club, Cancel)).AddMemberAsync(await ann.Devices.CardAsync(Cancel), MemberRight.Manage, Cancel);
        await (await bob.OpenAsync(chat, Cancel)).AddMemberAsync(await ann.Devices.CardAsync(Cancel), MemberRight.Write, Cancel);
        await CarryAsync(bob, ann, club, chat);
        await WriteDownAsync(ann);

        string words = await ann.Devices.NewWordsAsync(Cancel);
        var outcomes = (await ann.Devices.UseNewWordsAsync(words, cancel: Cancel)).ToDictionary(one => one.Id);
        Assert.Equal([true, true, false], [outcomes[diary].NewWordsOpen, outcomes[club].NewWordsOpen, outcomes[chat].NewWordsOpen]);
        Assert.Contains("Ask a manager", outcomes[chat].Problem, StringComparison.Ordinal);
        await WriteAsync(ann, chat, "still ");
        var later = await TextAsync(ann, "later", "lions");
        await CarryAsync(ann, bob, club, chat);
        await (await bob.OpenAsync(club, Cancel)).RemoveMemberAsync(PersonOf(await _devices.MemberAsync(bob, club)), Cancel);
        await WriteAsync(bob, club, "new ");   // under a key that Bob hands out
        await CarryAsync(bob, ann, club);

        var fresh = await _devices.NewAsync(ann, words);
        Assert.Equal(["zebras", "new rules", "lions"], [await ReadAsync(fresh, diary), await ReadAsync(fresh, club), await ReadAsync(fresh, later)]);
        Assert.Equal([MemberAccess.Manage, MemberAccess.Write, MemberAccess.None, MemberAccess.Own],
            [await AccessAsync(fresh, diary), await AccessAsync(fresh, club), await AccessAsync(fresh, chat), await AccessAsync(fresh, later)]);
        Assert.Equal(diary, Named(fresh, "diary"));
        Assert.Equal("still hello", await ReadAsync(bob, chat));
        Assert.Equal(4, ann.PrivateIndex.Home.Objects.Count);   // neither home is among them
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_moving_to_a_new_recovery_phrase_the_old_phrase_and_unlisted_members_cannot_read_the_copy()
    {
        var ann = await _devices.NewAsync();
        var diary = await TextAsync(ann, "diary", "zebras");
        HhsNode bob = await _devices.MemberAsync(ann, diary), eve = await _devices.MemberAsync(ann, diary, MemberRight.Read);
        await (await ann.OpenAsync(diary, Cancel)).OpenInvitationAsync(
            SecretKey.Generate(SystemRandom.Instance), new(MemberRight.Read, Uses: 5, Expires: null, For: null), Cancel);
        string old = await WriteDownAsync(ann), words = await ann.Devices.NewWordsAsync(Cancel);

        var moved = Assert.Single(await ann.Devices.UseNewWordsAsync(words, move: true, [PersonOf(bob)], Cancel));
        var copy = moved.MovedTo!.Value;
        Assert.Equal(("diary", true, false, null), (moved.Name, moved.NewWordsOpen, moved.OldWordsOpen, moved.Problem));
        Assert.Equal([PersonOf(eve)], moved.LeftOut);
        Assert.Equal((copy, diary), (Named(ann, "diary"), Named(ann, "diary-old")));
        Assert.Empty(await (await ann.OpenAsync(diary, Cancel)).LinksAsync(Cancel));
        await WriteAsync(ann, copy, "secret ");

        foreach (var other in (HhsNode[])[bob, eve]) await CarryAsync(ann, other, diary, copy);
        Assert.Equal([new(copy, ann.KeyId)], (await (await bob.OpenAsync(diary, Cancel)).StatusAsync(Cancel)).Moves);
        foreach (var writer in (HhsNode[])[ann, bob])
        {
            var refused = await Assert.ThrowsAsync<HhsException>(() => WriteAsync(writer, diary, "x"));
            Assert.Contains($"has moved to {copy}", refused.Message, StringComparison.Ordinal);
        }
        Assert.Equal((MemberAccess.Read, MemberAccess.Write), (await AccessAsync(bob, diary), await AccessAsync(bob, copy)));
        Assert.Equal("secret zebras", await ReadAsync(bob, copy));
        var thief = await _devices.NewAsync(ann, old);
        Assert.Equal("zebras", await ReadAsync(thief, diary));
        foreach (var outside in (HhsNode[])[thief, eve]) await Assert.ThrowsAsync<HhsException>(() => ReadAsync(outside, copy));
        Assert.Equal("secret zebras", await ReadAsync(await _devices.NewAsync(ann, words), copy));

        // Once more lets in Eve, makes no second copy, and does not bring back Bob, who was removed since.
        await (await ann.OpenAsync(copy, Cancel)).RemoveMemberAsync(PersonOf(bob), Cancel);
        var again = Assert.Single(await ann.Devices.UseNewWordsAsync(words, move: true, [PersonOf(bob), PersonOf(eve)], Cancel));
        Assert.Equal(copy, again.MovedTo);
        var members = await (await ann.OpenAsync(copy, Cancel)).MembersAsync(Cancel);
        Assert.Equal([(PersonOf(eve), MemberRight.Read)], members.Where(one => one.Right != MemberRight.Own).Select(one => (one.Person, one.Right)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_second_device_follows_a_move_to_a_new_recovery_phrase_and_is_told_of_its_unsent_writes()
    {
        var laptop = await _devices.NewAsync();
        var diary = await TextAsync(laptop, "diary", "zebras");
        var phone = await _devices.NewAsync(laptop, await WriteDownAsync(laptop));
        await WriteAsync(phone, diary, "unsent ");
        var draft = await TextAsync(phone, "draft", "only on the phone");
        string words = await laptop.Devices.NewWordsAsync(Cancel);
        var copy = Assert.Single(await laptop.Devices.UseNewWordsAsync(words, move: true, cancel: Cancel)).MovedTo!.Value;
        await CarryAsync(laptop, phone);
        Assert.True(Assert.Single(await new PhraseChange(phone.Runtime.Host, phone.PrivateIndex.Home).AnnouncedAsync()).Moves);

        var outcomes = (await phone.Devices.UseNewWordsAsync(words, move: true, cancel: Cancel)).ToDictionary(one => one.Id);
        Assert.Equal((copy, 1), (outcomes[diary].MovedTo, outcomes[diary].LateChanges));
        Assert.Equal(["zebras", "unsent zebras"], [await ReadAsync(phone, Named(phone, "diary")), await ReadAsync(phone, Named(phone, "diary-old"))]);
        Assert.Equal(outcomes[draft].MovedTo, Named(phone, "draft"));
        await CarryAsync(phone, laptop);
        Assert.Equal("only on the phone", await ReadAsync(laptop, Named(phone, "draft")));
        Assert.Equal(2, (await laptop.Devices.ListAsync(Cancel)).Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_members_other_devices_switch_to_the_reencrypted_copy_of_an_object_once_they_receive_the_notice_of_its_move()
    {
        var ann = await _devices.NewAsync();
        var diary = await TextAsync(ann, "diary", "zebras");
        var laptop = await _devices.MemberAsync(ann, diary);
        new LocalNames(laptop.Journal).Assign("diary", diary);
        var phone = await _devices.NewAsync(laptop, await WriteDownAsync(laptop));
        phone.PrivateIndex.FetchAll();
        await CarryAsync(laptop, ann, diary);
        var copy =
            Assert.Single(await ann.Devices.UseNewWordsAsync(await ann.Devices.NewWordsAsync(Cancel), move: true, [PersonOf(laptop)], Cancel)).MovedTo!.Value;
        await CarryAsync(ann, laptop, diary, copy);
        await laptop.PrivateIndex.Home.Fetch.FollowMoveAsync(diary, copy);

        await CarryAsync(laptop, phone, laptop.PrivateIndex.Home.Id!.Value, copy);
        await phone.PrivateIndex.UpdateAsync();
        Assert.Equal([("diary", diary)], new LocalNames(phone.Journal).All);
        await CarryAsync(laptop, phone, diary);
        await phone.PrivateIndex.UpdateAsync();
        Assert.Equal([("diary", copy), ("diary-old", diary)], new LocalNames(phone.Journal).All);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_thief_with_the_old_recovery_phrase_cannot_block_or_redirect_the_move_to_a_new_phrase()
    {
        var ann = await _devices.NewAsync();
        var diary = await TextAsync(ann, "diary", "zebras");
        string old = await WriteDownAsync(ann);
        var thief = await _devices.NewAsync(ann, old);
        var bait = await TextAsync(thief, "bait", "write here");
        var at = (await (await thief.OpenAsync(diary, Cancel)).StatusAsync(Cancel)).Frontier;
        await thief.PrivateIndex.Home.WriteAsync([new HomeMove(bait, at).FieldFor(diary)]);
        await (await thief.OpenAsync(diary, Cancel)).ApplyAsync(new MoveMessages.Move(bait), Cancel);
        await thief.Devices.RemoveAsync(old, ann.KeyId, Cancel);
        await CarryAsync(thief, ann);

        var moved = (await ann.Devices.UseNewWordsAsync(await ann.Devices.NewWordsAsync(Cancel), move: true, cancel: Cancel)).Single(one => one.Id == diary);
        Assert.Contains("Tell its members yourself", moved.Problem, StringComparison.Ordinal);
        Assert.Equal(moved.MovedTo, Named(ann, "diary"));
        Assert.Equal("zebras", await ReadAsync(ann, moved.MovedTo!.Value));
        await CarryAsync(ann, thief);
        await Assert.ThrowsAsync<HhsException>(() => ReadAsync(thief, moved.MovedTo.Value));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_notice_that_an_encrypted_object_has_moved_blocks_writes_only_if_an_unrevoked_device_of_the_owner_wrote_it()
    {
        var ann = await _devices.NewAsync();
        var diary = await TextAsync(ann, "diary", "zebras");
        string words = await WriteDownAsync(ann);
        var manager = await _devices.MemberAsync(ann, diary, MemberRight.Manage);
        var stolen = await _devices.NewAsync(ann, words);
        var elsewhere = new MoveMessages.Move(ContentHash.Of("elsewhere"u8));
        await (await manager.OpenAsync(diary, Cancel)).ApplyAsync(elsewhere, Cancel);
        await CarryAsync(manager, ann, diary);
        await WriteAsync(ann, diary, "two ");

        await (await stolen.OpenAsync(diary, Cancel)).ApplyAsync(elsewhere, Cancel);
        await CarryAsync(stolen, ann);
        await Assert.ThrowsAsync<HhsException>(() => WriteAsync(ann, diary, "x"));
        await ann.Devices.RemoveAsync(words, stolen.KeyId, Cancel);
        await WriteAsync(ann, diary, "my ");
        Assert.Equal("my two zebras", await ReadAsync(ann, diary));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Encrypted_collections_keep_their_keys_and_order_after_a_move_to_a_new_recovery_phrase()
    {
        var ann = await _devices.NewAsync();
        var map = await ann.MapAsync<Note>("notes", isPrivate: true, cancel: Cancel);
        var list = await ann.ListAsync<Note>("steps", isPrivate: true, cancel: Cancel);
        await map.PutAsync("a", new("milk"), Cancel);
        foreach (string text in (string[])["c", "b", "a"]) await list.InsertAsync(0, new(text), Cancel);
        var counter = await ann.CounterAsync("counter", 5, isPrivate: true, cancel: Cancel);
        await counter.IncrementAsync(2, Cancel);

        var outcomes = await ann.Devices.UseNewWordsAsync(await ann.Devices.NewWordsAsync(Cancel), move: true, cancel: Cancel);
        Assert.All(outcomes, one => Assert.Equal((false, null), (one.OldWordsOpen, one.Problem)));
        await map.PutAsync("b", new("tea"), Cancel);
        await list.InsertAsync(1, new("between"), Cancel);
        Assert.Equal(new("milk"), await map.GetAsync("a", Cancel));
        Assert.Equal(["a", "between", "b", "c"], (await list.ToListAsync(Cancel)).Select(one => one.Item.Text));
        Assert.Equal(7,
            await (await ann.OpenAsync<CounterHandle>(outcomes.Single(one => one.Id == counter.Id).MovedTo!.Value, Cancel)).ValueAsync(null, Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_that_cannot_be_copied_is_reported_as_still_readable_with_the_old_recovery_phrase()
    {
        var ann = await _devices.NewAsync();
        var record = await ann.Objects.CreateAsync<RecordHandle>(isPrivate: true, cancel: Cancel);
        await record.AddNestedAsync("text", Model.Types.Text.TextPayloads.Create("t"), Cancel);
        var outcome = Assert.Single(await ann.Devices.UseNewWordsAsync(await ann.Devices.NewWordsAsync(Cancel), move: true, cancel: Cancel));
        Assert.Equal((true, true, null), (outcome.NewWordsOpen, outcome.OldWordsOpen, outcome.MovedTo));
        Assert.Contains("cannot be copied", outcome.Problem, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_missed_a_phrase_change_cannot_be_revoked_with_the_new_phrase_and_finds_the_copies_of_a_later_move()
    {
        await using HhsNode laptop = await HhsNode.StartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] }), phone = await HhsNode.StartAsync(new());
        await TextAsync(laptop, "diary", "zebras");
        await CarryAsync(laptop, phone);
        await phone.Devices.AddAsync(await WriteDownAsync(laptop), Cancel);
        await CarryAsync(phone, laptop);
        var oldHome = laptop.PrivateIndex.Home.Id!.Value;
        string second = await laptop.Devices.NewWordsAsync(Cancel), third = await laptop.Devices.NewWordsAsync(Cancel);
        await laptop.Devices.UseNewWordsAsync(second, cancel: Cancel);
        var refused = await Assert.ThrowsAsync<HhsException>(() => laptop.Devices.RemoveAsync(second, phone.KeyId, Cancel));
        Assert.Contains("move your objects to a new recovery phrase", refused.Message, StringComparison.Ordinal);
        var copy = Assert.Single(await laptop.Devices.UseNewWordsAsync(third, move: true, cancel: Cancel)).MovedTo;

        await CarryAsync(laptop, phone, oldHome);
        phone.Peers.Add(laptop.Address());
        await (await phone.OpenAsync(oldHome, Cancel)).WhenSyncedAsync(Cancel);
        var patient = new Failing(phone.Runtime.Host, int.MaxValue);
        Assert.Equal(copy, Assert.Single(await new PhraseChange(patient, new(patient)).RunAsync(OwnDevices.ParsePhrase(third), move: true, Cancel)).MovedTo);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_current_or_earlier_recovery_phrase_is_refused_as_the_new_phrase()
    {
        var ann = await _devices.NewAsync();
        await TextAsync(ann, "diary", "zebras");
        string first = await WriteDownAsync(ann), second = await ann.Devices.NewWordsAsync(Cancel);
        await Assert.ThrowsAsync<HhsException>(() => ann.Devices.UseNewWordsAsync(first, move: true, cancel: Cancel));
        await ann.Devices.UseNewWordsAsync(second, cancel: Cancel);
        await Assert.ThrowsAsync<HhsException>(() => ann.Devices.UseNewWordsAsync(first, move: true, cancel: Cancel));

        // A third one moves what the first owns, too.
        Assert.NotNull(Assert.Single(await ann.Devices.UseNewWordsAsync(await ann.Devices.NewWordsAsync(Cancel), move: true, cancel: Cancel)).MovedTo);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task An_interrupted_move_to_a_new_recovery_phrase_is_completed_by_repeating_it()
    {
        int steps = 0;
        for (bool isCut = true; isCut; steps++)
        {
            await using var devices = new Devices();
            var ann = await devices.NewAsync();
            var diary = await TextAsync(ann, "diary", "zebras");
            var bob = await devices.MemberAsync(ann, diary);
            string words = await ann.Devices.NewWordsAsync(Cancel);
            var failing = new Failing(ann.Runtime.Host, steps);
            var run = new PhraseChange(failing, new(failing)) { ShouldAddMember = (_, _) => true }.RunAsync(OwnDevices.ParsePhrase(words), move: true, Cancel);
            isCut = await Record.ExceptionAsync(() => run) is IOException;
            if (!isCut) await run;

            var moved = Assert.Single(await ann.Devices.UseNewWordsAsync(words, move: true, [PersonOf(bob)], Cancel));
            Assert.Equal((moved.MovedTo, diary), (Named(ann, "diary"), Named(ann, "diary-old")));
            Assert.Equal(2, ann.PrivateIndex.Home.Objects.Count);
            await CarryAsync(ann, bob);
            Assert.Equal("zebras", await ReadAsync(bob, moved.MovedTo!.Value));
            Assert.Equal(MemberAccess.Read, await AccessAsync(bob, diary));
            Assert.Null(PendingPhrase.Load(ann.Journal));
        }
        Assert.True(steps > 10, $"only {steps} steps were cut off");
    }

    public sealed record Note(string Text);

    // Fails before one of its calls, as a process that is killed there.
    private sealed class Failing(IPersonHost node, int calls) : IPersonHost
    {
        private int _left = calls;

        public IJournal Journal => node.Journal;

        public SecretKey Identity => node.Identity;

        public string DeviceName => node.DeviceName;

        public TimeSpan PeerTimeout => Hang.Wait;

        private IPersonHost Step => _left-- > 0 ? node : throw new IOException("killed");

        public Task<bool> HasPeersAsync() => node.HasPeersAsync();

        public Task<bool> IsConnectedAsync() => node.IsConnectedAsync();

        public Task<ObjectHandle> FollowAsync(ContentHash id) => Step.FollowAsync(id);

        public void Unfollow(ContentHash id) => node.Unfollow(id);

        public Task ImportAsync(ContentHash id, IReadOnlyList<Entry> entries) => Step.ImportAsync(id, entries);

        public Task NameAsync(string name, ContentHash id) => Step.NameAsync(name, id);

        public Task DropAsync(ContentHash id) => Step.DropAsync(id);

        public void Dial(ObjectInvitation invitation) => node.Dial(invitation);
    }
}
