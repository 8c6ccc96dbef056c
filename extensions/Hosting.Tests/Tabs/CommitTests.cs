using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login;
using Hhs.Login;
using Hhs.Model;
using Hhs.Replicas;
using Card = Hhs.Hosting.Tests.Login.Card;

namespace Hhs.Hosting.Tests.Tabs;

/// <summary>A browser commits after the journal's calls have returned, and the commit can fail.</summary>
public sealed class CommitTests : TabTest
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_write_whose_commit_fails_throws_and_reaches_no_reader_stream_or_server()
    {
        var server = await StartServerAsync();
        var tab = Open(server);
        await tab.Board.PutAsync("first", new("first"));
        await using var changes = tab.Board.ChangesAsync(withAll: true, Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await changes.MoveNextAsync());
        Assert.True(await tab.App.SyncAsync(Hang.Wait, Cancel));
        var commit = new TaskCompletionSource();
        var (store, id) = (tab.Tab.Store!, (await tab.App.Opened.Loop.GetAsync(() => tab.App.Opened.Login.Find("boards/a")!.Id))!.Value);
        int entries = EntryCount();
        Browser.Database.BeforeCommit = () => commit.Task.IsCompleted || EntryCount() > entries ? commit.Task : Task.CompletedTask;

        var lost = tab.Board.PutAsync("lost", new("lost"));
        await Eventually.Holds(() => EntryCount() == entries + 1, "the journal has the write");
        var (read, next) = (tab.Board.GetAsync("lost"), changes.MoveNextAsync().AsTask());
        // By the time that this write has arrived, the tab's own would have reached the server.
        await server.Boards["a"].PutAsync("server", new("server"));
        await Eventually.Holds(() => EntryCount() == entries + 2, "the journal has the server's write");
        Assert.False(lost.IsCompleted || read.IsCompleted || next.IsCompleted);
        Browser.Database.IsFull = () => Browser.Database.Owner == store;
        commit.SetResult();

        var error = await Assert.ThrowsAsync<HhsException>(() => lost);
        Assert.Equal((RejectCode.NotStored, FakeStore.Full.Reason), (error.Why.Code, error.Why.Detail));
        Assert.Null(await read);
        Assert.True(await next);
        Assert.Equal("server", changes.Current.Key);
        await tab.Board.PutAsync("last", new("last"));
        Assert.True(await tab.App.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(["first", "last", "server"], await server.TitlesAsync());

        int EntryCount() => (int)store.Journal.Objects.Single(summary => summary.ObjectId == id).EntryCount;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_call_that_writes_only_settings_waits_for_its_commit_too()
    {
        var tab = Open();
        await tab.App.OpenAsync(Cancel);
        Browser.Database.IsFull = () => true;

        await Assert.ThrowsAsync<HhsException>(() => tab.App.Devices.CardAsync(Cancel));

        Browser.Database.IsFull = () => false;
        Assert.Equal(await tab.App.Devices.CardAsync(Cancel), await Open().App.Devices.CardAsync(Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_key_that_was_not_stored_is_not_shown()
    {
        Browser.Database.IsFull = () => true;
        var tab = Open();

        await Assert.ThrowsAsync<HhsException>(() => tab.App.OpenAsync(Cancel));

        Assert.Contains("OpenAsync", Assert.Throws<InvalidOperationException>(() => tab.App.KeyId).Message);
        Browser.Database.IsFull = () => false;
        await tab.Board.AddAsync(new Card("one"));
        Assert.Equal(0, tab.Tab.Reloads);
    }

    [Theory(Timeout = Hang.Test), InlineData("the first commit"), InlineData("the new key"), InlineData("a timeout")]
    public async Task A_call_waits_for_the_next_turn_if_a_takeover_ends_the_opening_at(string step)
    {
        var slow = Open();
        slow.Tab.OnLoaded = () =>
        {
            slow.Tab.OnLoaded = null;
            Browser.Database.Owner = null;
            if (step == "the new key") return;
            if (step == "the first commit") throw new Hhs.Loop.StoreTakenOverException();
            slow.Tab.Raise(Hhs.Loop.TabEvent.LockLost);
            throw new JournalException(JournalFault.Locked, "IndexedDB does not answer");
        };

        await slow.Board.AddAsync(new Card("one"));

        Assert.Equal((2, 1), (slow.Tab.Turns, await slow.Board.CountAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_store_that_cannot_be_opened_fails_the_call_and_releases_the_lock()
    {
        Browser.Database.OpeningError = new JournalException(JournalFault.Corrupt, "it is damaged");
        var (first, second) = (Open(), Open());

        await Assert.ThrowsAsync<JournalException>(() => first.Board.CountAsync());

        Browser.Database.OpeningError = null;
        Assert.Equal(0, await second.Board.CountAsync());
        Assert.Equal(0, await first.Board.CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_damaged_record_is_reported_to_the_app()
    {
        await using (var app = Open().App)
        {
            foreach (string title in (string[])["damaged", "later"]) await app.Map<Card>("boards/a").PutAsync(title, new(title));
        }
        byte[] records = Browser.Database.Files.Records;
        records[records.AsSpan().IndexOf("damaged"u8)] ^= 1;

        await Open().App.OpenAsync(Cancel);

        await Eventually.Holds(() => Warnings.Any(warning => warning.Contains("is damaged", StringComparison.Ordinal)), "the app is warned");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_writes_of_a_frozen_tab_count_once_and_keep_their_order_after_a_takeover()
    {
        Timings = Timings with { StealAfter = TimeSpan.FromMilliseconds(100) };
        var (frozen, other) = (Open(), Open());
        var text = await frozen.App.TextAsync("text", cancel: Cancel);
        await text.InsertAsync(0, "a");
        frozen.Tab.Freeze();
        int writes = frozen.Tab.Store!.Writes;
        Task[] pending = [text.InsertAsync(1, "b"), text.InsertAsync(2, "c")];
        await Eventually.Holds(() => frozen.Tab.Store.Writes > writes, "the journal has a write");

        Assert.Equal("a", await (await other.App.TextAsync("text", cancel: Cancel)).TextAsync());
        frozen.Tab.Wake();
        await Task.WhenAll([.. pending, text.InsertAsync(3, "d")]);

        Assert.Equal("abcd", await text.TextAsync());
    }
}
