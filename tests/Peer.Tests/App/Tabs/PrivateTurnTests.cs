using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests;
using Hhs.Hosting.Tests.Tabs;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>A long private map in the turns of several tabs.</summary>
[Trait("Category", "Long")]
public sealed class PrivateTurnTests : Apps
{
    private readonly FakeBrowser _browser = new();
    private ContentHash _id;
    private int _posts;

    [Fact(Timeout = Hang.Test)]
    public async Task A_tab_continues_from_the_snapshot_of_the_previous_turn()
    {
        var (first, second) = (await FoundAsync(hasSnapshot: true), NewTab());
        await PostAsync(second, 40);   // Too few for a snapshot before the turn ends.

        await Eventually.Holds(async () =>
        {
            await first.OpenAsync(Cancel);
            return second.IsPaused;
        }, "the first tab has the store again");
        Assert.Equal(_posts, await PostsOf(first).CountAsync());
        Assert.InRange(await WithDriverAsync(first, driver => driver.Local.Members!.Outer.Decryptions), 1, 19);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_turn_that_ends_during_a_replay_leaves_the_rest_to_the_next_turn()
    {
        await (await FoundAsync(hasSnapshot: true)).DisposeAsync();
        var interrupted = NewTab();
        int unread = await WithDriverAsync(interrupted, driver =>
        {
            var members = driver.Local.Members!;
            driver.Local.Snapshot.Store!.Delete(_id);
            Assert.True(driver.Decryption!.TryDefer(() => { }, readsContents: true));
            members.ReadSome(1);
            interrupted.Opened.Replicas.End(new(RejectCode.Declined, "the turn has ended"));
            return members.BacklogFor(readsContents: true);
        });
        await interrupted.DisposeAsync();
        Assert.NotEqual(0, unread);

        var next = NewTab();
        Assert.Equal(_posts, await PostsOf(next).CountAsync());
        Assert.InRange(await WithDriverAsync(next, driver => driver.Local.Members!.Outer.Decryptions), unread, unread + 19);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_scan_for_attachments_that_had_to_wait_spares_the_next_turn_from_decrypting()
    {
        await (await FoundAsync(hasSnapshot: false)).DisposeAsync();
        foreach (bool decrypts in (bool[])[true, false])
        {
            await using var app = NewTab();
            await app.OpenAsync(Cancel);
            var (objects, response) = (app.Opened.Replicas, new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously));
            await WithDriverAsync(app, driver =>
            {
                objects.Unload(driver);   // Background work may have loaded the map.
                RequestRouter.Route(objects, _id, new ObjectProtocol.Ask(new NamingMessages.GetNamed(null, [], InFull: false)), response);
                Assert.Equal(decrypts, objects.FindOpen(_id) is not null);
                return true;
            });
            Assert.IsType<ObjectProtocol.Answered>(await response.Task);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_search_of_the_store_decrypts_payloads_only_as_it_reads_them()
    {
        await (await FoundAsync(hasSnapshot: false)).DisposeAsync();
        var (decryptionsForFirst, posts) = await WithDriverAsync(NewTab(), driver =>
        {
            var view = new MemberView(driver.Local.Members!.Outer, driver.Local.Members.WritingKey);
            int before = view.Outer.Decryptions;
            var read = StoreSearch.PayloadsOf(view).Select(text => (Text: text, view.Outer.Decryptions)).ToList();
            return (read[0].Decryptions - before, read.Count(payload => payload.Text.Span.IndexOf("\"hello\""u8) >= 0));
        });
        Assert.InRange(decryptionsForFirst, 1, 19);
        Assert.Equal(_posts, posts);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Waiting_work_runs_if_counting_the_unread_entries_fails()
    {
        await (await FoundAsync(hasSnapshot: false)).DisposeAsync();
        var (app, released) = (NewTab(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        Assert.True(await WithDriverAsync(app, driver =>
        {
            var members = driver.Local.Members!;
            var keyring = KeyringOf(members);
            bool isDeferred = driver.Decryption!.TryDefer(() =>
            {
                KeyringOf(members) = keyring;
                released.SetResult();
            }, readsContents: true);
            KeyringOf(members) = null!;
            return isDeferred;
        }));
        await released.Task.WaitAsync(Hang.Wait, Cancel);
    }

    private HhsPeer NewTab()
    {
        var app = Start("tab");
        TabLifetime.Attach(app, _browser.NewTab(),
            new() { Linger = TimeSpan.Zero, ReadDelay = TimeSpan.Zero, RecallLimit = Hang.Wait, StealAfter = Hang.Wait });
        return app;
    }

    private async Task<HhsPeer> FoundAsync(bool hasSnapshot)
    {
        var app = NewTab();
        _id = (await PostsOf(app).RecordAsync()).Object.Id;
        await PostAsync(app, hasSnapshot ? SnapshotPolicy.Default.IdleEntriesMin : SteppedDecryption.StepEntries + 16);
        return app;
    }

    private static IReplicatedMap<string> PostsOf(HhsPeer app) => app.Map<string>("posts", isPrivate: true);

    private async Task PostAsync(HhsPeer app, int count)
    {
        for (int i = 0; i < count; i++) await PostsOf(app).PutAsync($"{_posts++}", "hello");
    }

    private async Task<T> WithDriverAsync<T>(HhsPeer app, Func<FullCopyDriver, T> use)
    {
        await app.OpenAsync(Cancel);
        var objects = app.Opened.Replicas;
        return await objects.Loop.GetAsync(() => use((FullCopyDriver)objects.GetOrOpen(_id)));
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_keyring")]
    private static extern ref Keyring KeyringOf(MemberView view);
}
