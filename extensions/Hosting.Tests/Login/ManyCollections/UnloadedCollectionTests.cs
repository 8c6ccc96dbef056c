using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Model.Hashing;
using Hhs.Peer;
using Hhs.Peer.Tests.Store;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login.ManyCollections;

/// <summary>A device has saved a card in each of two boards, and restarts. Its app opens neither of them again.</summary>
public sealed class UnloadedCollectionTests : IAsyncLifetime
{
    private readonly ReadCounter _store = ReadCounter.Over(new MemoryJournal());
    private readonly TeamServer _server = new();
    private ContentHash _a, _b;

    public async ValueTask InitializeAsync()
    {
        _server.Rights[("ann", "boards/b")] = Access.Write;
        await _server.StartAsync();
        await using var first = await RestartAsync();
        await first.SaveAsync("in a");
        await first.SaveAsync("in b", name: "boards/b");
        (_a, _b) = (first.IdOf("boards/a"), first.IdOf("boards/b"));
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Connecting_reading_the_sync_state_and_checking_a_sign_out_load_no_collection()
    {
        await using var ann = await RestartAsync();
        await AllSavedAsync(ann);
        await ann.LeaveAsync();
        await ann.ComeBackAsync(_server);
        await AllSavedAsync(ann);
        await ann.Peer.Login.CheckSignOutAsync();
        Assert.Empty(_store.Loads);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task On_connecting_only_a_changed_collection_is_loaded_and_it_is_unloaded_afterwards()
    {
        await _server.Boards["a"].AddAsync(new("news"));
        await using var ann = await RestartAsync();
        await AllSavedAsync(ann);
        await Eventually.Holds(() => ann.Peer.Loop.GetAsync(() => ann.Peer.Replicas.Open.Count == 0), "all is unloaded");
        Assert.DoesNotContain(_b, _store.Loads);
        await ann.LeaveAsync();
        Assert.Equal(["in a", "news"], await ann.TitlesAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Access.Write), InlineData(Access.Read)]
    public async Task An_unsaved_write_is_saved_or_rejected_even_if_the_app_never_opens_its_collection_again(Access access)
    {
        await using (var offline = await RestartAsync())
        {
            await offline.LeaveAsync();
            await (await offline.OpenAsync()).AddAsync(new("offline"));
        }
        await _server.GiveAsync("ann", access);
        await using var ann = await RestartAsync();
        var state = await AllSavedAsync(ann);
        Assert.Equal(access == Access.Write, (await _server.TitlesAsync()).Contains("offline"));
        Assert.Equal(access == Access.Read, state.Rejected.ContainsKey("boards/a"));
        Assert.DoesNotContain(_b, _store.Loads);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_deletion_on_the_server_erases_a_collection_that_the_device_has_not_loaded()
    {
        await using var ann = await RestartAsync();
        await AllSavedAsync(ann);
        await _server.Boards.DeleteAsync("a");
        await Eventually.Holds(() => !_store.Journal.Objects.Any(stored => stored.ObjectId == _a && stored.EntryCount > 1), "the board is erased");
        Assert.DoesNotContain(_b, _store.Loads);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_collection_with_an_attachment_is_scanned_once_and_not_at_each_start()
    {
        await using (var writer = await RestartAsync()) await writer.SaveAsync("plan", await writer.AttachAsync());
        await using (var scanner = await RestartAsync()) await AllSavedAsync(scanner);
        await using var ann = await RestartAsync();
        await AllSavedAsync(ann);
        await ann.Peer.Login.CheckSignOutAsync();
        Assert.DoesNotContain(_a, _store.Loads);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Collections_stored_by_an_earlier_release_are_loaded_only_at_the_first_start()
    {
        foreach (var (key, _) in _store.Journal.Settings(StoreKeys.Result)) _store.Journal.PutSetting(key, null);
        await using (var upgraded = await RestartAsync()) await AllSavedAsync(upgraded);
        Assert.Contains(_a, _store.Loads);
        await using var ann = await RestartAsync();
        await AllSavedAsync(ann);
        Assert.Empty(_store.Loads);
    }

    private Task<UserDevice> RestartAsync()
    {
        _store.Loads.Clear();
        return UserDevice.LogInAsync(_server, "ann", _store.Journal);
    }

    private static ValueTask<StoreSyncState> AllSavedAsync(UserDevice device) => device.Peer.Login.StoreStates
        .StatesAsync(TestContext.Current.CancellationToken).FirstAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 });
}
