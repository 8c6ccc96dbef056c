using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Moves one device from a space with rules to the group that an owner's notice names. The owner's device does the same.</summary>
/// <remarks>
/// The steps are: fetch the group, check its founder, copy the device's <see cref="Leftover"/>s, move the names, and record that.
/// Each can be repeated, also by two callers at once. The founder's device first gives the group its members and items.
/// </remarks>
/// <param name="device">The device.</param>
/// <param name="space">The space.</param>
internal sealed class SpaceFollower(Device device, ObjectHandle space)
{
    private (UpgradeMessages.Admit Request, bool HasBase)? _admit;

    /// <summary>The text that follows "waiting for", after a step that has returned null.</summary>
    public string Awaited { get; private set; } = "the group";

    /// <summary>Returns true for the name that a space has after its upgrade.</summary>
    public static bool IsOldName(string name) => name.Contains(OldSuffix, StringComparison.Ordinal);

    public Task<SpaceQueries.Notices> NoticesAsync(CancellationToken cancel) =>
        space.AskAsync<SpaceQueries.Notices>(new SpaceQueries.GetNotices(), null, cancel);

    /// <summary>Returns true if the space has a notice, or the user has chosen its group.</summary>
    public async Task<bool> HasNoticeAsync(CancellationToken cancel) =>
        UpgradeRecord.Of(Journal, space.Id)?.Group is not null || (await NoticesAsync(cancel).ConfigureAwait(false)).All.Length > 0;

    /// <summary>Repeats <see cref="StepAsync"/> until the device has followed.</summary>
    /// <exception cref="HhsException">The device must not follow, or the time is over.</exception>
    public Task<ObjectHandle> FollowAsync(TimeSpan timeout, CancellationToken cancel) => RepeatAsync(() => StepAsync(cancel), timeout, cancel);

    /// <summary>Does all that is possible now. Returns the group once the device has followed, and otherwise null.</summary>
    /// <exception cref="HhsException">The space has no notice that this device may follow.</exception>
    public async Task<ObjectHandle?> StepAsync(CancellationToken cancel)
    {
        var record = UpgradeRecord.Of(Journal, space.Id) ?? new(space.Id);
        if (record is { IsFollowed: true, Group: { } followed }) return await Host.FollowAsync(followed).ConfigureAwait(false);
        var (id, owner) = record.Group is { } chosen ? (chosen, (KeyId?)null) : await OnlyNoticeAsync(cancel).ConfigureAwait(false);
        var group = await FetchAsync(id).ConfigureAwait(false);
        if (!Journal.Contains(id, id)) return Await($"a peer that has the group {id}");

        var state = await UpgradeMessages.StateAsync(group, space.Id, cancel).ConfigureAwait(false);
        if (owner is not null && state.Founder != owner) throw HhsException.Invalid($"the space names the group {id}, which its owner has not founded");
        if (state is { IsFounder: true, HasItems: false }) await AdmitAsync(group, withBase: true, cancel).ConfigureAwait(false);
        else if (!state.IsIn) Awaited = $"the group {id} to admit this device. If you were left out, ask for an invitation";
        else if (!state.HasItems) Awaited = "the group's keys and items, from the sealer or from a member's device";
        else if (state is { IsFounder: true, IsReadableByAll: false }) Awaited = "the members' keys and the items to reach the sealer";
        else return await SwitchAsync(group, cancel).ConfigureAwait(false);
        return null;
    }

    /// <summary>Accepts a group that the user has joined under the space's name. Returns false unless an owner has upgraded the space to it.</summary>
    /// <remarks>This serves a device that no peer can give the notice any more, and a space with two notices.</remarks>
    public async Task<bool> TryChooseAsync(ObjectHandle group, CancellationToken cancel)
    {
        var state = await UpgradeMessages.StateAsync(group, space.Id, cancel).ConfigureAwait(false);
        var notices = await NoticesAsync(cancel).ConfigureAwait(false);
        if (!state.ContinuesSource || !notices.Owners.Contains(state.Founder)) return false;

        // A stolen device still has its owner's card, and its group could have the space deleted at once.
        if (!notices.All.Any(notice => notice.Group == group.Id) && IsRevoked(state.Founder, state.FoundingDevice)) return false;
        return (await UpdateAsync(record => record with { Group = record.Group ?? group.Id }).ConfigureAwait(false)).Group == group.Id;
    }

    /// <summary>Waits until the founder's group has the space's present members. It gets no items yet.</summary>
    public Task AdmitAllAsync(ObjectHandle group, CancellationToken cancel) =>
        RepeatAsync(async () => await AdmitAsync(group, withBase: false, cancel).ConfigureAwait(false) ? group : null, GroupWait.DefaultTimeout, cancel);

    /// <summary>Starts syncing a group with the peers of the space.</summary>
    public async Task<ObjectHandle> FetchAsync(ContentHash group)
    {
        await Host.WithStoreAsync(() =>
        {
            var inviters = new StoredInviters(Journal);
            bool isNew = !Journal.Contains(group, group) && inviters.Of(group) is null;
            if (isNew && Journal.TryGetSetting(StoreKeys.MetPeers + space.Id, out var met)) Journal.PutSetting(StoreKeys.MetPeers + group, met);
            if (isNew && inviters.Of(space.Id) is { } known) inviters.Add(known with { Object = group, TypeName = GroupType.Id });
            if (inviters.Of(group) is { } stored) Host.DialInviters(stored, isNew);
        }).ConfigureAwait(false);
        return await Host.FollowAsync(group).ConfigureAwait(false);
    }

    /// <summary>Copies this device's leftovers into the group.</summary>
    public async Task CopyLeftoversAsync(ObjectHandle group, CancellationToken cancel)
    {
        string[] own = [.. new MemberKeys(Journal, Host.Identity).Ids.Select(key => $"{key}")];
        var leftovers = await space.AskAsync<Leftover[]>(new SpaceQueries.GetLeftovers(group.Id, own), null, cancel).ConfigureAwait(false);
        await group.ApplyAsync(new UpgradeMessages.Adopt(space.Id, leftovers), cancel).ConfigureAwait(false);
    }

    private IDeviceHost Host => device.Host;

    private IJournal Journal => Host.Journal;

    private bool IsRevoked(KeyId person, KeyId key) =>
        new KnownRevocations(Journal).ReadFrom(space.Id).Any(revocation => revocation.Person.KeyId == person && revocation.Device == $"{key}");

    private ObjectHandle? Await(string awaited)
    {
        Awaited = awaited;
        return null;
    }

    private async Task<(ContentHash Group, KeyId? Owner)> OnlyNoticeAsync(CancellationToken cancel) =>
        (await NoticesAsync(cancel).ConfigureAwait(false)).All switch
        {
            [var only] => (only.Group, only.Owner),
            [] => throw HhsException.Invalid("no owner has upgraded the space"),
            _ => throw HhsException.Invalid("the space was upgraded to several groups. Ask an owner for an invitation, and join it under the space's name"),
        };

    private async Task<bool> AdmitAsync(ObjectHandle group, bool withBase, CancellationToken cancel)
    {
        if (_admit?.HasBase != withBase)
        {
            var members = await space.AskAsync<Migrant[]>(new SpaceQueries.GetMembers(), null, cancel).ConfigureAwait(false);
            byte[]? text = withBase ? await space.AskAsync<byte[]>(new SpaceQueries.GetBase(group.Id), null, cancel).ConfigureAwait(false) : null;
            _admit = (new(members, [.. new KnownRevocations(Journal).All()], text), withBase);
        }
        var progress = await group.AskAsync<UpgradeMessages.Progress>(_admit!.Value.Request, null, cancel).ConfigureAwait(false);
        Awaited = progress.Awaited ?? Awaited;
        return progress.Awaited is null;
    }

    private async Task<ObjectHandle> SwitchAsync(ObjectHandle group, CancellationToken cancel)
    {
        await CopyLeftoversAsync(group, cancel).ConfigureAwait(false);
        await UpdateAsync(record => record with { Group = group.Id }).ConfigureAwait(false);
        await MoveNamesAsync(group.Id).ConfigureAwait(false);
        long deleteAt = (Host.Time.GetUtcNow() + KeepTime).ToUnixTimeSeconds();
        await UpdateAsync(record => record with { DeleteAt = record.DeleteAt ?? deleteAt }).ConfigureAwait(false);
        device.PrivateIndex.RequestUpdate();

        // Any request makes the group look at the record. It may have forgotten its past already.
        group.TypeId = (await group.StatusAsync(cancel).ConfigureAwait(false)).TypeId;
        return group;
    }

    // The space gets its new name first, so that a crash cannot leave it without one.
    private async Task MoveNamesAsync(ContentHash group)
    {
        string[] names = [.. new LocalNames(Journal).All.Where(name => name.Id == space.Id).Select(name => name.Name)];
        if (names is [var first, ..] && !names.Any(IsOldName))
            await device.PrivateIndex.Home.Fetch.NameAsync(first + OldSuffix, space.Id).ConfigureAwait(false);
        foreach (string name in names.Where(name => !IsOldName(name))) await device.MoveNameAsync(name, group).ConfigureAwait(false);
    }

    private async Task<UpgradeRecord> UpdateAsync(Func<UpgradeRecord, UpgradeRecord> change)
    {
        UpgradeRecord? after = null;
        await Host.WithStoreAsync(() => (after = change(UpgradeRecord.Of(Journal, space.Id) ?? new(space.Id))).Save(Journal)).ConfigureAwait(false);
        return after!;
    }

    private async Task<ObjectHandle> RepeatAsync(Func<Task<ObjectHandle?>> stepAsync, TimeSpan timeout, CancellationToken cancel)
    {
        long started = Host.Time.GetTimestamp();
        for (var pause = PauseMin; ; pause = pause < PauseMax ? 1.25 * pause : pause)
        {
            if (await stepAsync().ConfigureAwait(false) is { } group) return group;
            if (Host.Time.GetElapsedTime(started) >= timeout)
                throw new HhsException(new(RejectCode.TimedOut, $"the upgrade to a group is not finished: gave up waiting for {Awaited}. Try again"));
            await Task.Delay(pause, Host.Time, cancel).ConfigureAwait(false);
        }
    }

    /// <summary>How long a device keeps the space, so that it can pass the notice on to late devices.</summary>
    public static readonly TimeSpan KeepTime = TimeSpan.FromDays(30);

    private const string OldSuffix = "-before-upgrade";

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(4), PauseMax = TimeSpan.FromMilliseconds(400);
}
