using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Protocols.Login;

namespace Hhs.Peer.Login;

// Signing out deletes the store, so it first checks that the store has the only copy of nothing.
internal sealed partial class LoginClient
{
    /// <summary>Whether a sign-out has passed its check, so that the store is to be deleted.</summary>
    public bool IsSignedOut => _isSignedOut;

    /// <summary>Refuses all further writes, and has the server forget this device. The caller then deletes the store.</summary>
    /// <exception cref="HhsException">Something would be lost, also after a short wait, and <paramref name="lose"/> is false.</exception>
    public async Task SignOutAsync(bool lose)
    {
        await WhenNothingIsLostAsync(lose, () =>
        {
            _isSignedOut = true;
            _socket?.Say(new LoginMessage.Ended());
        }).ConfigureAwait(false);
        // The server closes the socket when it has forgotten the device.
        await Task.WhenAny(UntilAsync(() => _socket is null ? "" : null, default), Task.Delay(SavedWithin, Loop.Time)).ConfigureAwait(false);
    }

    /// <summary>Throws if <see cref="SignOutAsync"/> would refuse now, and changes nothing.</summary>
    public Task CheckSignOutAsync() => WhenNothingIsLostAsync(lose: false, () => { });

    private async Task WhenNothingIsLostAsync(bool lose, Action then)
    {
        for (var until = Loop.Now + SavedWithin; ; await Task.Delay(LookAfter * 5, Loop.Time).ConfigureAwait(false))
        {
            var lossNow = lose ? () => null : await CheckLossAsync().ConfigureAwait(false);
            string? loss = null;
            await Loop.DoAsync(() =>
            {
                _objects.Commit();
                if ((loss = lossNow()) is null) then();
            }).ConfigureAwait(false);
            if (loss is null) break;
            if (_socket is null || Loop.Now >= until) throw new HhsException(new(RejectCode.Declined, $"{loss}, or sign out with 'lose'"));
        }
    }

    // Files and other peers take time to ask. The function that is returned ends the check on the loop, so that no write comes between
    // the check and the sign-out. It says what would be lost with the store, and what the user can do; null for nothing.
    private async Task<Func<string?>> CheckLossAsync()
    {
        var (others, files, wasHeard) = await Loop.GetAsync(() =>
        {
            _objects.Commit();
            foreach (var named in _byId.Values) Judge(named);   // finds the files of rejected writes
            return (OtherObjects(), _byId.Values.Where(HasFiles).Select(UnsavedFilesAsync).ToList(), !IsAwaitingServer());
        }).ConfigureAwait(false);
        int unsavedFiles = (await Task.WhenAll(files).ConfigureAwait(false)).Sum();
        var losses = await Task.WhenAll(others.Select(other => _device.LossByDropAsync(other.Id, default))).ConfigureAwait(false);
        return () =>
        {
            var states = _byId.Values.Select(named => (named.Name, State: Judge(named))).ToList();
            int unsaved = unsavedFiles + states.Sum(one => one.State?.Unsaved ?? 0);
            if (unsaved > 0) return $"the server has not saved {unsaved} of your changes and files yet: connect first";
            if (states.Find(one => one.State?.Rejected.Count > 0).Name is { } name) return $"'{name}' has rejected changes: dismiss them first";
            if (!wasHeard || IsAwaitingServer() || _trouble?.Status == SyncStatus.OtherServer) return "the server has not saved your data yet: connect first";
            var onlyHere = others.Where((_, place) => losses[place] is not null).Concat(OtherObjects().Except(others));
            return onlyHere.Select(other => $"{NameOf(other.Id)} may be on this device only: sync it with a peer or delete it first").FirstOrDefault();
        };
    }

    // A server that is connected may have been restored, so what it confirmed on an earlier connection is not enough.
    private bool IsAwaitingServer() => _socket is not null
        && _byId.Values.Any(named => named is { MayHaveWritten: true, Trouble: null } && IsHere(named) && !HasHeardServer(named));

    // The objects that the server does not keep: local, private and joined ones. Attachments are checked with the objects that name them.
    // An object with one entry has never been written to, and the index of private objects has no data of its own.
    private List<(ContentHash Id, long Entries)> OtherObjects()
    {
        var attachments = QuietObjects.In(Journal).Keys.ToHashSet();
        return
        [
            .. Journal.Objects.Select(stored => (Id: stored.ObjectId, Entries: stored.EntryCount))
                .Where(one => one.Entries > 1 && !attachments.Contains(one.Id) && one.Id != _device.Keeper.Home.Id && !IsOfServer(one.Id)),
        ];
    }

    // The permissions of a collection have no name here, but they have the server as their audience.
    private bool IsOfServer(ContentHash id) => _byId.ContainsKey(id)
        || (_own is not null && Journal.TryGetSetting(StoreKeys.Audience + id, out var text)
            && Audience.Read(text.Span) is Audience.Keys(var keys) && keys.Contains(_own.Server));

    private string NameOf(ContentHash id) => new LocalNames(Journal).All.FirstOrDefault(one => one.Id == id).Name is { } name ? $"'{name}'" : $"object {id}";

    private static readonly TimeSpan SavedWithin = TimeSpan.FromSeconds(3);
}
