using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>The sign-out of a user who has no server. Afterwards the peer takes no writes, and its host deletes the store.</summary>
/// <remarks>Such a user returns only by the recovery phrase, which finds the objects through their list at a peer. So both must be safe, too.</remarks>
internal sealed class LocalSignOut(LoopPeer peer)
{
    /// <exception cref="HhsException">Something would be lost, and <paramref name="lose"/> is false.</exception>
    public async Task RunAsync(bool lose)
    {
        if (!lose)
        {
            await WaitForDialsAsync().ConfigureAwait(false);
            await RequireRecoverableAsync().ConfigureAwait(false);
        }
        var login = await peer.Loop.GetAsync(() => peer.LoginClient).ConfigureAwait(false);
        for (int attempt = 1; ; attempt++)
        {
            long before = await CountEntriesAsync().ConfigureAwait(false);
            try
            {
                await (login?.BeginSignOutAsync(lose) ?? SignOutWithoutLoginAsync(lose)).ConfigureAwait(false);
                return;
            }
            catch (HhsException refused) when (refused.Why.Code == RejectCode.Declined && attempt < Attempts)
            {
                // The check also refuses if an entry arrives meanwhile, such as another member's seal.
                if (await CountEntriesAsync().ConfigureAwait(false) == before) throw;
            }
        }
    }

    private async Task SignOutWithoutLoginAsync(bool lose)
    {
        var finishCheck = lose ? null : await BeginCheckAsync().ConfigureAwait(false);
        // One work item, so that no write can come between the end of the check and the sign-out.
        await peer.Loop.InvokeAsync(() =>
        {
            peer.Replicas.Commit();
            if (finishCheck?.Invoke() is { } loss) throw LocalDataCheck.Refusal(loss);
            peer.Replicas.IsSignedOut = true;
        }).ConfigureAwait(false);
    }

    private async Task<Func<string?>> BeginCheckAsync()
    {
        int unreferencedFiles = await peer.Device.Attachments.CountUnreferencedAsync().ConfigureAwait(false);
        var check = new LocalDataCheck(peer.Replicas, peer.Device, isOfServer: _ => false);
        return await check.BeginAsync(unreferencedFiles, isCheckedByLogin: (_, _) => false).ConfigureAwait(false);
    }

    private Task<long> CountEntriesAsync() => peer.Loop.GetAsync(() =>
    {
        peer.Replicas.Commit();
        return peer.Journal.Objects.Sum(stored => stored.EntryCount);   // The logs of groups count too.
    });

    // Right after a start, no peer has had the chance to confirm its copies.
    private async Task WaitForDialsAsync()
    {
        var deadline = peer.Loop.Now + DialTimeout;
        while (await peer.Loop.GetAsync(IsDialling).ConfigureAwait(false) && peer.Loop.Now < deadline)
            await Task.Delay(PollInterval, peer.Time).ConfigureAwait(false);

        bool IsDialling() => peer.Peers.Any(state => state is { IsConnected: false, Trouble: null });
    }

    private async Task RequireRecoverableAsync()
    {
        var home = peer.PrivateIndex.Home;
        await peer.CommitAsync().ConfigureAwait(false);
        // Even without an object here, the user may have given out a card.
        if (new DeviceUser(peer.Journal, peer.Identity).Secret is not null)
            throw LocalDataCheck.Refusal("your recovery phrase may be on this device only: write it down and have the app forget it first");
        if (home.Objects.Count == 0) return;
        foreach (var one in home.Objects) await RequireDispensableAsync(one).ConfigureAwait(false);
        await peer.PrivateIndex.UpdateAsync().ConfigureAwait(false);
        await peer.CommitAsync().ConfigureAwait(false);
        if (home.Id is { } id && await peer.Device.LossByDropAsync(id, default).ConfigureAwait(false) is not null)
            throw LocalDataCheck.Refusal("your private objects may be on this device only: sync with a peer first");
    }

    private async Task RequireDispensableAsync(ContentHash id)
    {
        var handle = await ((IPersonHost)peer).FollowAsync(id).ConfigureAwait(false);
        var keys = new MemberKeys(peer.Journal, peer.Identity);
        var people = (await handle.AllPeopleAsync(default).ConfigureAwait(false)).Persons;
        if (people.FirstOrDefault(person => person.Devices.Any(IsThisDevice)) is not { } own) return;
        string name = peer.PrivateIndex.Home.Fetch.WithLocalName(id).Name ?? id.ToString();
        var group = StoredGroups.IsGroup(peer.Journal, id) ? await OwnGroups.StateAsync(handle).ConfigureAwait(false) : null;
        // The phrase of a member who is no owner decrypts only through its paper device. In a group it must be a reader itself.
        bool opensByPhrase = group?.HasPhrase ?? own.Right == Right.Own;
        if (!opensByPhrase && own.Devices.All(IsThisDevice) && !await HasPaperDeviceAsync(handle, own.Person).ConfigureAwait(false))
            throw LocalDataCheck.Refusal($"only this device has your keys for '{name}': type your recovery phrase here once more");
        // Only a takeover could replace the sealer of a group, even for the user's own next device.
        if (group is not null && IsThisDevice(group.Sealer))
            throw LocalDataCheck.Refusal($"this device makes the changes of '{name}' final, and no other device could go on with that");

        bool IsThisDevice(string device) => keys.Has(KeyId.Parse(device));
    }

    private async Task<bool> HasPaperDeviceAsync(ObjectHandle handle, string person) => PrivateObjects.IsPrivate(peer.Journal, handle.Id)
        && (await PrivateLog.ReadAsync(handle).ConfigureAwait(false)).PaperCards.Any(card => card.Person.KeyId.ToString() == person);

    private const int Attempts = 10;
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(10), PollInterval = TimeSpan.FromMilliseconds(100);
}
