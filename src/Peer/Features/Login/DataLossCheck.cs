using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Peer.Objects;

namespace Hhs.Peer.Login;

/// <summary>Finds data that may exist only on this device, before a sign-out deletes the store or a collection is deleted.</summary>
internal sealed class DataLossCheck(LoginClient login, SyncStateTracker tracker, LoopObjects objects, Device device)
{
    /// <summary>Runs an action on the event loop, in the same step as a check that deleting the store would lose nothing.</summary>
    /// <exception cref="HhsException">Data would be lost, even after a short wait, and <paramref name="lose"/> is false.</exception>
    public async Task WhenNothingIsLostAsync(bool lose, Action then)
    {
        var loss = await WaitForNoLossAsync(lose ? () => Task.FromResult<Func<string?>>(() => null) : CheckStoreAsync, then).ConfigureAwait(false);
        if (loss is not null) throw new HhsException(new(RejectCode.Declined, $"{loss}, or sign out with 'lose'"));
    }

    /// <summary>Returns a description of the data that deleting a collection of the server would lose; null if there is none.</summary>
    /// <remarks>The caller checks the copies of peers, which is the only check that other objects need.</remarks>
    public Task<string?> LossByDropAsync(ContentHash id) => WaitForNoLossAsync(() => CheckCollectionsAsync(only: id), () => { });

    private EventLoop Loop => objects.Loop;

    private IJournal Journal => objects.Journal;

    // Files and other peers take time to ask. So a check returns a function that ends it on the loop, where no write comes between the check
    // and the sign-out. That function says what would be lost, and what the user can do; null for nothing.
    private async Task<string?> WaitForNoLossAsync(Func<Task<Func<string?>>> check, Action then)
    {
        for (var until = Loop.Now + SavedWithin; ; await Task.Delay(SyncStateTracker.LookAfter * 5, Loop.Time).ConfigureAwait(false))
        {
            var lossNow = await check().ConfigureAwait(false);
            string? loss = null;
            await Loop.DoAsync(() =>
            {
                objects.Commit();
                if ((loss = lossNow()) is null) then();
            }).ConfigureAwait(false);
            if (loss is null || !login.IsConnected || Loop.Now >= until) return loss;
        }
    }

    private async Task<Func<string?>> CheckStoreAsync()
    {
        // This count comes first: a file that gets its item meanwhile is then counted as unsaved.
        int unnamedFiles = await device.Kept.CountUnnamedAsync().ConfigureAwait(false);
        var ofServer = await CheckCollectionsAsync(only: null).ConfigureAwait(false);
        var (others, rejectedFiles) = await Loop
            .GetAsync(() => (OtherObjects(), login.Collections.ToDictionary(one => one.Key, one => one.Value.RejectedFiles)))
            .ConfigureAwait(false);
        var losses = await Task.WhenAll(others.Select(other => device.LossByDropAsync(other.Id, default))).ConfigureAwait(false);
        int sharedFiles = await device.Kept.CountSharedOnlyHereAsync((id, file) => rejectedFiles.GetValueOrDefault(id)?.Contains(file) == false)
            .ConfigureAwait(false);
        return () =>
        {
            if (ofServer() is { } loss) return loss;
            if (others.Where((_, place) => losses[place] is not null).Concat(OtherObjects().Except(others)).ToList() is [var other, ..])
                return $"{NameOf(other.Id)} may be on this device only: sync it with a peer or delete it first";
            if (sharedFiles > 0) return $"{sharedFiles} of your files may be on this device only: sync them with a peer first";
            return unnamedFiles > 0 ? $"{unnamedFiles} of your files are not in any item yet: save them in items first" : null;
        };
    }

    // The check of the server's collections: of all for signing out, and of one for dropping it.
    private async Task<Func<string?>> CheckCollectionsAsync(ContentHash? only)
    {
        var collections = login.Collections.Values
            .Where(named => only is null || (named.Id == only && Journal.Contains(only.Value, only.Value)));
        var (files, wasHeard) = await Loop.GetAsync(() =>
        {
            objects.Commit();
            foreach (var named in collections) tracker.Judge(named);   // finds the files of rejected writes
            return (collections.Where(tracker.HasFiles).Select(tracker.UnsavedFilesAsync).ToList(), !collections.Any(IsAwaitingServer));
        }).ConfigureAwait(false);
        int unsavedFiles = (await Task.WhenAll(files).ConfigureAwait(false)).Sum();
        return () =>
        {
            var states = collections.Select(named => (named.Name, State: tracker.Judge(named))).ToList();
            int unsaved = unsavedFiles + states.Sum(one => one.State?.Unsaved ?? 0);
            if (unsaved > 0) return $"the server has not saved {unsaved} of your changes and files yet: connect first";
            if (states.Find(one => one.State?.Rejected.Count > 0).Name is { } name) return $"'{name}' has rejected changes: dismiss them first";
            bool isOtherServer = login.Failure?.Status == SyncStatus.OtherServer && (only is null || states.Count > 0);
            return !wasHeard || collections.Any(IsAwaitingServer) || isOtherServer ? "the server has not saved your data yet: connect first" : null;
        };
    }

    // A server that is connected may have been restored, so what it confirmed on an earlier connection is not enough.
    private bool IsAwaitingServer(ServerObject named) =>
        login.IsConnected && named is { MayHaveWritten: true, Trouble: null } && tracker.IsHere(named) && !tracker.HasHeardServer(named);

    // The objects that the server does not keep: local, private and joined ones. Attachments are checked with the objects that name them.
    // An object with one entry has never been written to, and the index of private objects has no data of its own.
    private List<(ContentHash Id, long Entries)> OtherObjects()
    {
        var attachments = QuietObjects.In(Journal).Keys.ToHashSet();
        return
        [
            .. Journal.Objects.Select(stored => (Id: stored.ObjectId, Entries: stored.EntryCount))
                .Where(one => one.Entries > 1 && !attachments.Contains(one.Id) && one.Id != device.Keeper.Home.Id && !IsOfServer(one.Id)),
        ];
    }

    // The permissions of a collection have no name here, but they have the server as their audience.
    private bool IsOfServer(ContentHash id) => login.Collections.ContainsKey(id)
        || (login.Owner is not null && Journal.TryGetSetting(StoreKeys.Audience + id, out var text)
            && Audience.Read(text.Span) is Audience.Keys(var keys) && keys.Contains(login.Owner.Server));

    private string NameOf(ContentHash id) =>
        new LocalNames(Journal).All.FirstOrDefault(one => one.Id == id).Name is { } name ? $"'{name}'" : $"object {id}";

    public static readonly TimeSpan SavedWithin = TimeSpan.FromSeconds(3);
}
