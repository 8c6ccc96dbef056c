using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Adds this device to one of the user's groups, or removes a lost one. In a group, either counts only once it is sealed.</summary>
/// <param name="host">The node or browser tab.</param>
/// <param name="home">The user's home object on that host.</param>
internal sealed class OwnGroups(IPersonHost host, PersonHome home)
{
    public static Task<GroupDeviceMessages.State> StateAsync(ObjectHandle group) =>
        group.AskAsync<GroupDeviceMessages.State>(new GroupDeviceMessages.GetState());

    /// <summary>Opens an object. A group's peers send its members only to members, so a device that is not in first gets them with the phrase.</summary>
    public async Task<ObjectHandle> OpenAsync(ContentHash id, MemberSecret person)
    {
        var handle = await host.FollowAsync(id).ConfigureAwait(false);
        if (!StoredGroups.IsGroup(host.Journal, id) || handle.Host.Runtime.IsCluster) return handle;   // A phrase never leaves its process.
        if ((await StateAsync(handle).ConfigureAwait(false)).IsCurrent) return handle;
        await OwnDevices.TryApplyAsync(handle, new GroupMessages.ShowPhrase { By = person }).ConfigureAwait(false);
        await home.Fetch.CatchUpAsync([id]).ConfigureAwait(false);
        return handle;
    }

    /// <summary>Brings this device in with the recovery phrase, and waits for the items. Returns the reason why it is not in, or null.</summary>
    public async Task<Reject?> JoinAsync(ObjectHandle group, Card card, MemberSecret person)
    {
        if (await IsInAsync().ConfigureAwait(false) && await IsCurrentAsync().ConfigureAwait(false)) return null;
        var add = new MemberMessages.Decide(new AccessChange.AddDevice(card)) { By = person };
        if (await OwnDevices.TryApplyAsync(group, add).ConfigureAwait(false) is { } refusal) return refusal;
        if (!await WaitAsync(group, IsInAsync).ConfigureAwait(false)) return NotSealed;
        // Peers send the chapters only now, and a long download must not count as a timeout.
        await home.WaitForObjectAsync(group, host.PeerTimeout).ConfigureAwait(false);
        await WaitAsync(group, IsCurrentAsync).ConfigureAwait(false);
        return null;

        Task<bool> IsInAsync() => HasAnyAsync(group, person, [card.Device.KeyId]);

        async Task<bool> IsCurrentAsync() => (await StateAsync(group).ConfigureAwait(false)).IsCurrent;
    }

    /// <summary>Revokes the keys of a device, and waits for the seal. Returns the reason why the device is still in, or null.</summary>
    public async Task<string?> RevokeAsync(ObjectHandle group, MemberSecret person, IReadOnlyList<KeyId> keys)
    {
        Reject? refusal = null;
        foreach (var key in keys)
        {
            var revoke = new MemberMessages.Decide(new AccessChange.Strikes(DeviceRevocation.Create(person, key.ToString()))) { By = person };
            refusal = await OwnDevices.TryApplyAsync(group, revoke).ConfigureAwait(false) ?? refusal;
        }
        if (refusal is null) await WaitAsync(group, IsOutAsync).ConfigureAwait(false);
        if (await IsOutAsync().ConfigureAwait(false)) return null;
        if (refusal is { } why) return why.Detail;
        bool isSealer = keys.Contains(KeyId.Parse((await StateAsync(group).ConfigureAwait(false)).Sealer));
        return isSealer ? SealerIsLost : RemovalIsUnsealed;

        async Task<bool> IsOutAsync() => !await HasAnyAsync(group, person, keys).ConfigureAwait(false);
    }

    /// <summary>Founds a group for this device's present user, with the rules and the sealer of an unused one.</summary>
    public async Task<ObjectHandle> FoundAgainAsync(ObjectHandle unused)
    {
        var (payload, rules) = await unused.AskAsync<GroupDeviceMessages.Successor>(new GroupDeviceMessages.GetSuccessor()).ConfigureAwait(false);
        var create = Entry.Make(payload, Position.Empty);
        await host.ImportAsync(create.Hash, [create]).ConfigureAwait(false);
        var inviters = new StoredInviters(host.Journal);
        if (inviters.Of(unused.Id) is { } sealer)
        {
            inviters.Add(sealer with { Object = create.Hash });
            host.Dial(inviters.Of(create.Hash)!);
        }
        var group = await host.FollowAsync(create.Hash).ConfigureAwait(false);
        await group.ApplyAsync(new GroupMessages.Found(rules)).ConfigureAwait(false);
        return group;
    }

    private static async Task<bool> HasAnyAsync(ObjectHandle group, MemberSecret person, IReadOnlyList<KeyId> devices) =>
        (await group.AllPeopleAsync(default).ConfigureAwait(false)).Member(person.Id) is { } member && devices.Any(key => member.Devices.Contains($"{key}"));

    // Returns false after a timeout. That is short while no peer syncs the group, because the device may be offline.
    private async Task<bool> WaitAsync(ObjectHandle group, Func<Task<bool>> isDoneAsync)
    {
        var time = group.Host.Time;
        var timeoutAlone = await host.HasPeersAsync().ConfigureAwait(false) ? PersonHome.PeerJoinTimeout : TimeSpan.Zero;
        long started = time.GetTimestamp();
        while (!await isDoneAsync().ConfigureAwait(false))
        {
            bool isAlone = await group.ProgressAsync().ConfigureAwait(false) is { Peers: 0, Unheard: 0 };
            if (time.GetElapsedTime(started) >= (isAlone ? timeoutAlone : host.PeerTimeout)) return false;
            await Task.Delay(PollInterval, time).ConfigureAwait(false);
        }
        return true;
    }

    private const string RemovalIsUnsealed = "the removal is stored, but not sealed yet. It takes effect when this device reaches the group's sealer";
    private const string SealerIsLost = "the removal is stored, but that device is the group's sealer, so nothing is sealed until an owner takes over";
    private static readonly Reject NotSealed = new(RejectCode.TimedOut, "the group's sealer has not added this device yet. Repeat this when it is connected");
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
}
