using System.Reflection;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer.Tests.Groups;

/// <summary>Ann removes Eve and her posts, and lets the group forget. The tests search the files of real stores.</summary>
public sealed class GroupErasureTests : Clubs
{
    private const string Marker = "Eve lives at 12 Elm Street";
    private const int ItemsOfSnapshot = 250;

    private const string ModeratedRules = """
        { "amend": { "Only an owner changes the rules.": "right == 'own'" },
          "maps": { "Posts": { "add": {}, "remove": { "Ask a manager.": "right != 'write'" } }, "Loans": { "add": {} }, "Accounts": { "add": {} } } }
        """;

    private readonly GroupTraces _traces = new(Marker);

    [Fact(Timeout = Hang.Test)]
    public async Task No_file_of_the_relay_or_of_a_synced_device_keeps_a_removed_members_text_or_any_old_ciphertext()
    {
        var relay = await StoringRelayAsync();
        var (ann, eve) = (Start("ann", relay), Start("eve", relay));
        var ofAnn = await FoundAsync(ann.Groups);
        var ofEve = await AdmitAsync(ofAnn, eve.Groups);

        // One of Eve's posts gets into a base and into snapshots, and the other is only in a chapter.
        await FinalAsync(PostSecretAsync(ofEve, "old"));
        await FinalAsync(LendManyAsync(ofAnn));
        await ForgetAsync(ann);
        await FinalAsync(PostSecretAsync(ofEve, "new"));
        await using (var first = await NodeAsync("bob", relay))
        await using (var away = Start("cat", relay))
        {
            await ShowsAsync(await AdmitAsync(ofAnn, first.Groups), "old", "new");
            await ShowsAsync(await AdmitAsync(ofAnn, away.Groups), "old", "new");
            _traces.RecordLogs(away.Opened.Journal, ofAnn.Id);
        }
        _traces.RecordSnapshots(FolderOf("bob"));
        _traces.RecordSnapshots(FolderOf("cat"));
        var bob = await NodeAsync("bob", relay);
        Assert.Equal(2, (await ofAnn.Map(all => all.Posts).Where(post => post.By == ofEve.Me).OrderBy(post => post.Text).ToListAsync(Cancel)).Count);

        await ofAnn.RemoveAsync(ofEve.Me, cancel: Cancel);
        await FinalAsync(ofAnn.TransactAsync((all, tx) => tx.Remove(all.Posts, "old").Remove(all.Posts, "new"), Cancel));
        foreach (var journal in new[] { relay.Journal, ann.Opened.Journal, bob.Journal }) _traces.RecordLogs(journal, ofAnn.Id);
        Assert.Superset(new HashSet<string> { "base", "chapter", "diary" }, _traces.In(FolderOf("relay")).ToHashSet());
        Assert.Superset(new HashSet<string> { "base", "chapter", "diary" }, _traces.In(FolderOf("ann")).ToHashSet());
        Assert.Superset(new HashSet<string> { "base", "chapter", "diary", "snapshot" }, _traces.In(FolderOf("cat")).ToHashSet());
        Assert.True(await CanReadMarkerAsync(ann, ofAnn.Id));

        var unreached = await ForgetAsync(ann);

        Assert.Empty(_traces.In(FolderOf("relay")));
        Assert.Empty(_traces.In(FolderOf("ann")));
        Assert.False(await CanReadMarkerAsync(ann, ofAnn.Id));
        Assert.Contains(unreached, sentence => sentence.Contains("removed people", StringComparison.Ordinal));
        Assert.Contains(unreached, sentence => sentence.Contains("when they next sync", StringComparison.Ordinal));
        Assert.DoesNotContain(unreached, sentence => sentence.Contains("may keep old bytes", StringComparison.Ordinal));

        // Cat returns, and her app does not open the group.
        var cat = Start("cat", relay);
        Assert.True(await cat.SyncAsync(Hang.Wait, Cancel));
        Assert.Empty(_traces.In(FolderOf("cat")));
        Assert.False(await CanReadMarkerAsync(cat, ofAnn.Id));
        await (await bob.Groups.OpenAsync<Club>("club", cancel: Cancel)).WhenSyncedAsync(Cancel);
        Assert.Empty(_traces.In(FolderOf("bob")));

        var dan = Start("dan", relay);
        var ofDan = await AdmitAsync(ofAnn, dan.Groups);
        await FinalAsync(PostAsync(await OpenAsync(cat.Groups), "after"));
        await ShowsAsync(ofDan, "after");
        Assert.Equal(ItemsOfSnapshot, (await ofDan.ReadAsync(all => all.Loans, Cancel)).Count);
        Assert.False(await CanReadMarkerAsync(dan, ofAnn.Id));
        Assert.Empty(_traces.In(FolderOf("dan")));

        await cat.DisposeAsync();
        Assert.Single(GroupTraces.SnapshotsIn(FolderOf("cat")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_that_stops_between_its_drop_and_its_scrub_finishes_at_its_next_start_and_the_owner_waits_for_it()
    {
        var relay = await StoringRelayAsync();
        var ann = Start("ann", relay);
        var club = await FoundAsync(ann.Groups);
        await PostAndDeleteAsync(club);
        _traces.RecordLogs(relay.Journal, club.Id);
        var obstacle = ObstructScrub("relay");

        await WaitsForAsync(await HandleAsync(ann), $"the sealer {relay.KeyId} to erase the old data");
        await relay.DisposeAsync();
        await ann.DisposeAsync();
        Assert.NotEmpty(_traces.In(FolderOf("relay")));
        obstacle.Dispose();

        // No peer connects, so the relay does not load the group.
        relay = await StoringRelayAsync();
        await Eventually.Holds(() => !relay.Journal.TryGetSetting(StoreKeys.ScrubDue, out _), "the relay has scrubbed");
        Assert.Empty(_traces.In(FolderOf("relay")));
        await ForgetAsync(Start("ann", relay));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_owners_node_that_seals_names_its_failed_scrub_and_repeats_it()
    {
        var ann = await NodeAsync("ann");
        var club = await FoundAsync(ann.Groups);
        await PostAndDeleteAsync(club);
        _traces.RecordLogs(ann.Journal, club.Id);
        var (group, obstacle) = (await ann.OpenAsync(club.Id, Cancel), ObstructScrub("ann"));

        await WaitsForAsync(group, "this device's store, which could not be scrubbed");
        Assert.Contains("chapter", _traces.In(FolderOf("ann")));
        obstacle.Dispose();

        var unreached = await GroupErasure.ForgetAsync(group, Cancel);
        Assert.Empty(_traces.In(FolderOf("ann")));
        Assert.DoesNotContain(unreached, sentence => sentence.Contains("devices", StringComparison.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_call_without_the_sealer_says_so_and_goes_on_after_a_restart()
    {
        var relay = await StoringRelayAsync();
        var ann = Start("ann", relay);
        var club = await FoundAsync(ann.Groups);
        await PostAndDeleteAsync(club);
        _traces.RecordLogs(relay.Journal, club.Id);
        await relay.DisposeAsync();

        await WaitsForAsync(await HandleAsync(ann), "which is not connected");
        await ann.DisposeAsync();
        Assert.Contains("chapter", _traces.In(FolderOf("ann")));

        Assert.True(await Start("ann", await StoringRelayAsync()).SyncAsync(Hang.Wait, Cancel));
        Assert.Empty(_traces.In(FolderOf("ann")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_manager_cannot_forget_and_a_forgotten_write_is_no_longer_explained()
    {
        var relay = await RelayAsync();
        var (ann, bob) = (Start("ann", relay), Start("bob", relay));
        var club = await FoundAsync(ann.Groups);
        var ofBob = await AdmitAsync(club, bob.Groups);
        await club.SetRightAsync(ofBob.Me, MemberRight.Manage, cancel: Cancel);
        await TextsAsync(club);
        var write = await PostSecretAsync(ofBob, "secret");
        await ShowsAsync(club, "secret");
        await FinalAsync(club.TransactAsync((all, tx) => tx.Remove(all.Posts, "secret"), Cancel));
        var group = await HandleAsync(ann);
        await group.AskAsync<object>(new SpaceMessages.Explain(write.Entry), null, Cancel);

        await RefusedAsync("only an owner", () => ForgetAsync(bob));
        await ForgetAsync(ann);

        await RefusedAsync("has no entry", () => group.AskAsync<object>(new SpaceMessages.Explain(write.Entry), null, Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_call_names_a_sealer_whose_store_cannot_be_scrubbed()
    {
        var store = DispatchProxy.Create<IJournal, ForeignStore>();
        var relay = Ended(await HhsNode.StartAsync(new() { Store = store, Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } }));
        var ann = Start("ann", relay);
        await PostAndDeleteAsync(await FoundAsync(ann.Groups));

        Assert.Contains($"The store of the sealer {relay.KeyId} may keep old bytes.", (await ForgetAsync(ann))[^1], StringComparison.Ordinal);
    }

    /// <summary>An app's own store, which has only the public members.</summary>
    public class ForeignStore : DispatchProxy
    {
        private readonly MemoryJournal _inner = new();

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Invoke(_inner, BindingFlags.DoNotWrapExceptions, null, args, null);
    }

    private static Task<IGroup<Club>> FoundAsync(UserGroups groups) => groups.OpenAsync<Club>("club", ModeratedRules, cancel: Cancel);

    private static Task<ObjectHandle> HandleAsync(HhsPeer device) => new DeviceGroups(device.Opened.Device).OpenAsync("club", Cancel);

    private static async Task<IReadOnlyList<string>> ForgetAsync(HhsPeer device) => await GroupErasure.ForgetAsync(await HandleAsync(device), Cancel);

    private static Task<TransactionOutcome> PostSecretAsync(IGroup<Club> club, string key) =>
        club.TransactAsync((all, tx) => tx.Put(all.Posts, key, new(club.Me, Marker)), Cancel);

    private static Task<TransactionOutcome> LendManyAsync(IGroup<Club> club) => club.TransactAsync((all, tx) =>
    {
        for (int tool = 0; tool < ItemsOfSnapshot; tool++) tx.Put(all.Loans, $"{tool}", new(club.Me));
    }, Cancel);

    private static async Task PostAndDeleteAsync(IGroup<Club> club)
    {
        await FinalAsync(PostSecretAsync(club, "secret"));
        await FinalAsync(club.TransactAsync((all, tx) => tx.Remove(all.Posts, "secret"), Cancel));
    }

    // A reader, such as a backup, keeps the old pages from being overwritten.
    private SqliteSession ObstructScrub(string node)
    {
        var reader = new SqliteSession(Path.Join(FolderOf(node), "store.db"), SessionMode.ReadWrite, cacheKibibytes: 64);
        reader.Execute("BEGIN; SELECT COUNT(*) FROM payload");
        return reader;
    }

    private static async Task WaitsForAsync(ObjectHandle group, string awaited)
    {
        var (wait, ticket) = (new GroupWait(group, new GroupMessages.Forget()) { Timeout = TimeSpan.Zero }, await group.ApplyAsync(new GroupMessages.Forget()));
        await Eventually.Holds(
            async () => (await Assert.ThrowsAsync<HhsException>(() => wait.PollAsync(ticket, Cancel))).Message.Contains(awaited, StringComparison.Ordinal),
            $"the call waits for {awaited}");
    }

    // Searches all that the device's keys open: its history, its origin, its diary, and the snapshot that it would save.
    private static Task<bool> CanReadMarkerAsync(HhsPeer device, ContentHash group) => device.Opened.Loop.GetAsync(() =>
    {
        var (replica, view, _, _) = ((GroupMachine)((FullCopyDriver)device.Opened.Replicas.GetOrOpen(group)).Machine.Group!.Machine).Context!;
        var parts = replica.Parts;
        byte[][] opened =
        [
            .. replica.History().Select(each => Hhs.Model.JsonText.Write(each.Write.Transaction)),
            .. Enum.GetValues<Note>().SelectMany(parts.Logs.Diary.All).Select(note => note.Value.ToArray()),
            BaseCodec.Write(parts.Loader.Origin!.TryLoad(parts.Logs.Files)!),
            GroupSnapshot.Save(parts, view.Indexes),
        ];
        view.Rebase(parts.Reader.Final!.State.Items);
        byte[][] needles = [Encoding.UTF8.GetBytes(Marker), Encoding.Unicode.GetBytes(Marker)];
        return opened.Any(bytes => needles.Any(needle => bytes.AsSpan().IndexOf(needle) >= 0));
    });
}
