using System.Diagnostics;
using System.Text;
using Hhs.Actors.Node;
using Hhs.Model.Types.Record;
using Hhs.Protocols.Sync;

namespace Hhs.Replicas;

/// <summary>
/// The user's home object: a private record that lists the user's private objects. The recovery phrase alone is enough to find and decrypt it.
/// </summary>
/// <remarks>
/// Each device writes its own field for each object that it has, so concurrent writes never overwrite each other. The home object's log records the user's
/// devices, and each device copies that information into the objects that it has. Source: docs/protocol/private.md#home.
/// </remarks>
/// <param name="host">The host that runs the objects.</param>
internal sealed class PersonHome(IPersonHost host)
{
    private readonly DeviceUser _own = new(host.Journal, host.Identity);
    private readonly SemaphoreSlim _gate = new(1, 1);
    private readonly HashSet<ContentHash> _objects = [];
    private readonly NewPrivateObjects _newObjects = new(host.Journal, withGroups: true);
    private readonly HashSet<ContentHash> _groups = [];
    // The stored size of the home object when it was last read. A different size shows that it has changed.
    private long _bytesAtLastRead = -1;
    // The stored sizes of the objects that may lack a revocation, because the user is no member there. A manager can add the user again.
    private readonly Dictionary<ContentHash, long> _lackingRevocations = [];
    // The groups that have the user's devices. A group removes its marker when the user was removed and added again, because her devices are then out.
    private readonly HashSet<ContentHash> _markedGroups = [];
    // The pins of the groups when they were last listed.
    private readonly Dictionary<ContentHash, GroupPin?> _listedPins = [];
    private long _polls;
    private Literal.Map _writtenFields = Literal.Map.Empty;
    private bool _isBehind, _hasFetched;
    // The name that this device had before it switched to another user or key. It is reused when the device registers its name again.
    private string? _name;

    /// <summary>The id of the home object, or null if this device has none.</summary>
    public ContentHash? Id => _own.Home is [var create, ..] ? create.Hash : null;

    /// <summary>Whether this device fetches all of the user's private objects as soon as a peer has them. <c>hhs serve</c> turns this on.</summary>
    public bool FetchesAll { get; set; }

    /// <summary>The private objects and groups on this device, except home objects.</summary>
    public IReadOnlyList<ContentHash> Objects => [.. PrivateObjects.WithGroupsIn(host.Journal).Except(PrivateObjects.HomesIn(host.Journal))];

    /// <summary>The helper that fetches the user's private objects from peers.</summary>
    public HomeFetch Fetch => LazyInitializer.EnsureInitialized(ref field, () => new(host, this));

    /// <summary>The helper that takes names away from a thief's objects.</summary>
    public PlantedNames PlantedNames => LazyInitializer.EnsureInitialized(ref field, () => new(host, this));

    /// <summary>Switches this device to the user of a recovery phrase. From then on it uses that user's home object.</summary>
    /// <param name="words">The key of the recovery phrase.</param>
    /// <param name="withNewKey">Whether the device gets a new member key.</param>
    /// <param name="name">The device's current name, or null if it has none.</param>
    /// <returns>True if that home object is not stored yet.</returns>
    public async Task<bool> SwitchUserAsync(SecretKey words, bool withNewKey, string? name)
    {
        await _gate.WaitAsync().ConfigureAwait(false);
        try
        {
            // Remember the id of the previous user's home object.
            // That object stays stored, because devices that have not switched to the new recovery phrase yet still sync it.
            if (Id is { } old && !_own.Known!.Value.Card.Person.Equals(words.PublicKey) && host.Journal.Contains(old, old))
                host.Journal.PutSetting(StoreKeys.FormerHome + old, ReadOnlyMemory<byte>.Empty);
            if (withNewKey) new MemberKeys(host.Journal, host.Identity).Add();
            _own.SwitchTo(words);
            (_bytesAtLastRead, _name) = (-1, name);
            return Id is { } id && !host.Journal.Contains(id, id);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>
    /// Records this device's private objects in the home object.
    /// It also copies the user's device list into each of those private objects.
    /// </summary>
    /// <remarks>If there are no private objects and <see cref="FetchesAll"/> is false, no home object is created.</remarks>
    /// <param name="onlyIfChanged">Whether to skip the work if no private object was added and the home object is unchanged since the last call.</param>
    /// <exception cref="HhsException">The home object could not be written.</exception>
    public Task UpdateAsync(bool onlyIfChanged = false) => host.EnterStoreAsync(async () =>
    {
        await UpdateInTurnAsync(onlyIfChanged).ConfigureAwait(false);
        return true;
    });

    private async Task UpdateInTurnAsync(bool onlyIfChanged)
    {
        await _gate.WaitAsync().ConfigureAwait(false);
        try
        {
            if (_own.Home is not [var create, ..] initialEntries) return;
            long bytes = host.Journal.BytesOf(create.Hash);
            _isBehind |= _lackingRevocations.Any(known => BytesOf(known.Key) != known.Value);
            _isBehind |= _markedGroups.Any(id => !host.Journal.TryGetSetting(StoreKeys.AppliedDevices + id, out _));
            _isBehind |= _listedPins.Any(listed => OwnPinOf(listed.Key) != listed.Value);
            if (!FindNew(isPoll: onlyIfChanged) && onlyIfChanged && bytes == _bytesAtLastRead && !_isBehind) return;
            var localFields = LocalObjectFields();
            if (localFields.Count == 0 && bytes == 0 && !FetchesAll) return;
            if (bytes == _bytesAtLastRead && !_isBehind && localFields.Equals(_writtenFields) && _hasFetched == FetchesAll) return;
            _hasFetched = FetchesAll;
            var home = await OpenAsync(initialEntries).ConfigureAwait(false);
            bool isHomeBehind = await home.ProgressAsync().ConfigureAwait(false) is { Behind: > 0 } or { Waiting: > 0 };
            var record = await HomeRecord.ReadAsync(home).ConfigureAwait(false);
            Fetch.SavePins(record);
            // First copy the user's device certificates and revocations into the local objects.
            // The later steps need the home object's encryption key, which a stolen device could withhold.
            // This step works regardless, because its data is not encrypted.
            ContentHash[] objects = [.. localFields.Entries.ToArray().Select(field => IdIn(field.Key)!.Value)];
            await PropagateDevicesAsync(home.Id, record.Devices, objects, isHomeBehind).ConfigureAwait(false);
            await PlantedNames.RepairAllAsync().ConfigureAwait(false);
            // Any command first removes the members and invitations that a stolen device has left. See HomeStrangers.
            if (record.Devices.HasRevocations) await OwnDevices.TryApplyAsync(home, new LinkMessages.Tend()).ConfigureAwait(false);
            if (FetchesAll) await Fetch.FollowAllAsync(record).ConfigureAwait(false);
            _isBehind |= FetchesAll && Fetch.IsWaitingForMoveNotice;
            localFields = LocalObjectFields();   // Read the local objects again, to include the names that were just assigned.
            var before = record.Fields.Where(record.IsTrusted).ToDictionary(field => field.Name, field => field.Value);
            var changed = localFields.Entries.ToArray().Where(field => !field.Value.Equals(before.GetValueOrDefault(field.Key)))
                .Select(field => (field.Key, (Literal.Map?)field.Value));
            // A revoked device can never write there again, so a retry would be useless.
            if (!record.Devices.IsRemoved(Device)) await WriteAsync(home, [.. changed, .. DeviceFields(record)]).ConfigureAwait(false);
            // Remember the size from before the write. The size after it could include another device's concurrent change, which the next
            // call would then not notice.
            (_writtenFields, _bytesAtLastRead) = (localFields, bytes);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>
    /// Returns the home object, after syncing it with peers if there are any.
    /// Returns null if it is not found.
    /// </summary>
    /// <param name="timeout">How long to wait for peers to deliver it, or null for the host's usual timeout.</param>
    /// <param name="isNew">The result of <see cref="SwitchUserAsync"/>.</param>
    public async Task<ObjectHandle?> FindAsync(TimeSpan? timeout = null, bool isNew = false)
    {
        if (Id is not { } id) return null;
        bool isStored = host.Journal.Contains(id, id), canAsk = await host.HasPeersAsync().ConfigureAwait(false);
        if (!isStored && !canAsk) return null;
        var home = await host.FollowAsync(id).ConfigureAwait(false);
        if (!canAsk) return home;
        var limit = timeout ?? host.PeerTimeout;
        // This device can create a new home object meanwhile. That copy lacks the other devices' objects, so it must not shorten the wait.
        return await WaitForObjectAsync(home, limit, joinTimeout: isNew ? limit : null).ConfigureAwait(false) ? home : null;
    }

    /// <summary>
    /// Reads the local copy of the home object, without waiting for peers.
    /// The result is empty if there is no copy.
    /// </summary>
    public Task<HomeRecord> ReadAsync() => ReadAsync(Id);

    /// <summary>Reads the local copy of any home object, such as that of an earlier phrase. The result is empty if there is no copy.</summary>
    public Task<HomeRecord> ReadAsync(ContentHash? id) => ReadAsync(id, HomeRecord.ReadAsync);

    /// <inheritdoc cref="HomeRecord.ReadHistoryAsync"/>
    public Task<HomeRecord> ReadHistoryAsync(ContentHash? id) => ReadAsync(id, HomeRecord.ReadHistoryAsync);

    /// <summary>
    /// Writes fields to the home object, and removes the fields whose value is null.
    /// Creates that object if it is not stored yet.
    /// </summary>
    /// <exception cref="HhsException">This device has no home object, or was revoked.</exception>
    public async Task WriteAsync(IReadOnlyList<(string Field, Literal.Map? Value)> fields)
    {
        _own.GetOrCreate();
        await WriteAsync(await OpenAsync(_own.Home ?? throw new HhsException(NoHome)).ConfigureAwait(false), fields).ConfigureAwait(false);
    }

    /// <summary>
    /// Waits until an object has all entries that connected peers have announced, or its sync stalls. Returns false if the object does not arrive in time.
    /// </summary>
    /// <param name="handle">The object.</param>
    /// <param name="timeout">How long to wait for the first entry. After that, the host's timeout applies to each gap between entries.</param>
    /// <param name="onProgress">Repeatedly receives the number of stored entries.</param>
    /// <param name="joinTimeout">How long the stored object waits for a first peer, or null for <see cref="PeerJoinTimeout"/>.</param>
    public async Task<bool> WaitForObjectAsync(ObjectHandle handle, TimeSpan timeout, Action<int>? onProgress = null, TimeSpan? joinTimeout = null)
    {
        using var limit = new CancellationTokenSource(timeout > TimeSpan.Zero ? timeout : TimeSpan.Zero);
        try
        {
            await handle.WhenHereAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            host.Unfollow(handle.Id);
            return false;
        }
        int entries = 0;
        bool hasInviter = new StoredInviters(host.Journal).Of(handle.Id) is not null;
        var sinceProgress = Stopwatch.StartNew();
        await new SyncWait(SyncGoal.WeHaveTheirs) { ShouldStopAsync = IsStalledAsync }.WaitAsync(handle).ConfigureAwait(false);
        return true;

        async Task<bool> IsStalledAsync(SyncProgress progress)
        {
            // Stop waiting if no peer syncs the object. But keep waiting if the object was joined by invitation and any peer is connected.
            // That peer may be a slow inviter.
            if (progress.Peers + progress.Unheard == 0 && sinceProgress.Elapsed > (joinTimeout ?? PeerJoinTimeout)
                && !(hasInviter && await host.IsConnectedAsync().ConfigureAwait(false))) return true;
            int now = (await handle.StatusAsync().ConfigureAwait(false)).Entries;
            if (now > entries) sinceProgress.Restart();
            entries = now;
            onProgress?.Invoke(entries);
            return sinceProgress.Elapsed >= host.PeerTimeout;
        }
    }

    /// <summary>
    /// Records in the home object that an object was deleted from this device.
    /// The object stays in the list while another device has it.
    /// </summary>
    /// <exception cref="HhsException">The home object could not be written.</exception>
    public async Task RemoveObjectAsync(ContentHash id)
    {
        await _gate.WaitAsync().ConfigureAwait(false);
        try
        {
            _objects.Remove(id);
            if (host.Journal.TryGetSetting(StoreKeys.AppliedDevices + id, out _)) host.Journal.PutSetting(StoreKeys.AppliedDevices + id, null);
            if (Id is not { } own || id == own || !host.Journal.Contains(own, own)) return;
            var home = await host.FollowAsync(own).ConfigureAwait(false);
            var record = await HomeRecord.ReadAsync(home).ConfigureAwait(false);
            host.Journal.PutSetting(StoreKeys.DroppedPrivate + id, ReadOnlyMemory<byte>.Empty);
            if (record.Devices.IsRemoved(Device)) return;
            string[] others = [.. record.Devices.All.Where(device => device != Device && !record.Devices.IsRemoved(device)).Select(device => $"{device}")];
            var gone = record.Fields.Where(field => field.Object == id && !others.Contains(field.Key));
            await WriteAsync(home, [.. gone.Select(field => (field.Name, (Literal.Map?)null))]).ConfigureAwait(false);
        }
        finally
        {
            _gate.Release();
        }
    }

    // This device's current key in private objects, as named in its certificate (card).
    private KeyId Device => _own.Known!.Value.Card.Device.KeyId;

    private async Task<HomeRecord> ReadAsync(ContentHash? home, Func<ObjectHandle, Task<HomeRecord>> read)
    {
        if (home is not { } id || !host.Journal.Contains(id, id)) return HomeRecord.Empty;
        return await read(await host.FollowAsync(id).ConfigureAwait(false)).ConfigureAwait(false);
    }

    private static async Task WriteAsync(ObjectHandle home, IReadOnlyList<(string Field, Literal.Map? Value)> fields)
    {
        var record = new RecordHandle(home);
        var set = fields.Where(one => one.Value is not null).Select(one => (one.Field, (Literal)one.Value!));
        foreach (var batch in set.Chunk(RecordPayloads.FieldsMax)) await record.SetAsync(batch).ConfigureAwait(false);
        var removed = fields.Where(one => one.Value is null).Select(one => one.Field);
        foreach (string[] batch in removed.Chunk(RecordPayloads.FieldsMax)) await record.RemoveAsync(batch).ConfigureAwait(false);
    }

    private IEnumerable<(string Field, Literal.Map? Value)> DeviceFields(HomeRecord record)
    {
        var device = Device;
        if (record.Names.Of(device) is null)
            yield return ($"{HomeNames.Device} {device}", HomeNames.ToValue(record.Names.UniqueName(_name ?? host.DeviceName)));
        if (device != host.Identity.KeyId && !SameDevice.KeysOf(record, device).Contains(host.Identity.KeyId))
            yield return SameDevice.CreateField(host.Identity, new MemberKeys(host.Journal, host.Identity).Find(device)!.Signing);
    }

    // Copies the user's device certificates (cards) and revocations into each object.
    // An object is skipped if the current device list was already copied into it.
    private async Task PropagateDevicesAsync(ContentHash home, HomeDevices devices, IReadOnlyList<ContentHash> objects, bool isHomeBehind)
    {
        var own = new MemberKeys(host.Journal, host.Identity).Ids;
        // This marker records which version of the device list was copied into an object. It is kept in the local store.
        // If it were shared among the user's devices, a stolen device could fake it to stop its own revocation from being copied.
        // The suffix repeats the work of releases that left out the revocations of devices which the object did not know.
        byte[] marker = Encoding.ASCII.GetBytes($"{home} {devices.Version}{(devices.HasRevocations ? " all" : "")}");
        _isBehind = false;
        _lackingRevocations.Clear();
        _markedGroups.Clear();
        if (devices.Version <= 1) return;
        _markedGroups.UnionWith(objects.Intersect(_groups));
        foreach (var id in objects)
        {
            if (host.Journal.TryGetSetting(StoreKeys.AppliedDevices + id, out var stored) && stored.Span.SequenceEqual(marker)) continue;
            // Skip an object that was deleted in the meantime, because FollowAsync would download it again.
            if (!host.Journal.Contains(id, id)) continue;
            long bytes = BytesOf(id);
            var obj = await host.FollowAsync(id).ConfigureAwait(false);
            bool? isCopied = await devices.CopyIntoAsync(obj, own, isHomeBehind).ConfigureAwait(false);
            if (isCopied == true) host.Journal.PutSetting(StoreKeys.AppliedDevices + id, marker);
            else _markedGroups.Remove(id);
            if (isCopied is null && (devices.HasRevocations || _groups.Contains(id))) _lackingRevocations[id] = bytes;
            _isBehind |= isCopied == false;
        }
    }

    private long BytesOf(ContentHash id) => _groups.Contains(id) ? StoredGroups.BytesOf(host.Journal, id) : host.Journal.BytesOf(id);

    private async Task<ObjectHandle> OpenAsync(IReadOnlyList<Entry> initialEntries)
    {
        var id = initialEntries[0].Hash;
        if (!host.Journal.Contains(id, id)) await host.ImportAsync(id, initialEntries).ConfigureAwait(false);
        var home = await host.FollowAsync(id).ConfigureAwait(false);
        // If the home object was downloaded from a peer, it may not include this device yet.
        // Then import the entries that add this device.
        if (!(await home.MembersAsync().ConfigureAwait(false)).Any(one => one.Devices.Contains(Device)))
            await host.ImportAsync(id, initialEntries).ConfigureAwait(false);
        return home;
    }

    private bool FindNew(bool isPoll)
    {
        int before = _objects.Count;
        var found = isPoll && ++_polls % PollsPerFullScan != 0 ? _newObjects.FindLatest() : _newObjects.FindAll();
        _objects.UnionWith(found);
        _groups.UnionWith(found.Where(id => StoredGroups.IsGroup(host.Journal, id)));
        foreach (var id in found)
        {
            if (host.Journal.TryGetSetting(StoreKeys.DroppedPrivate + id, out _)) host.Journal.PutSetting(StoreKeys.DroppedPrivate + id, null);
        }
        return _objects.Count > before;
    }

    // Returns one field for each private object on this device, to be written into the home object.
    private Literal.Map LocalObjectFields()
    {
        var names = new LocalNames(host.Journal).All.GroupBy(name => name.Id).ToDictionary(of => of.Key, of => of.First().Name);
        _objects.RemoveWhere(id => host.Journal.BytesOf(id) == 0);
        // Objects that this node only hosts as a relay do not belong to its user.
        var own = _objects.Except(PrivateObjects.HomesIn(host.Journal))
            .Where(id => names.ContainsKey(id) || !host.Journal.TryGetSetting(StoreKeys.Relay + id, out _));
        var device = Device;
        _listedPins.Clear();
        foreach (var id in _objects.Intersect(_groups)) _listedPins[id] = OwnPinOf(id);
        return Literal.Map.FromPairs([.. own.Select(id => KeyValuePair.Create(NameOf(id), (Literal)Row(id)))]);

        string NameOf(ContentHash id) => $"{(_groups.Contains(id) ? HomeField.GroupPrefix : "")}{id} {device}";

        Literal.Map Row(ContentHash id) => Literal.Map.Empty
            .WithIf("name", names.GetValueOrDefault(id) is { } name ? (Literal)name : null)
            .WithIf("pin", _listedPins.GetValueOrDefault(id) is { } pin ? (Literal)$"{pin}" : null)
            .WithIf("from", host.Journal.TryGetSetting(StoreKeys.Invited + id, out var from) ? (Literal)Encoding.ASCII.GetString(from.Span) : null);
    }

    private GroupPin? OwnPinOf(ContentHash group) => GroupPin.Read(host.Journal, StoreKeys.OwnPin + group);

    private static ContentHash? IdIn(string field) => HomeField.ObjectIn(field.Split(' ')[0]);

    private static readonly Reject NoHome = new(RejectCode.InvalidOperation,
        $"your recovery phrase was written down with an early version: {MessageHints.TypePhrase}");

    /// <summary>How long a stored object waits for a first peer. It is short, because the device may be offline.</summary>
    public static readonly TimeSpan PeerJoinTimeout = TimeSpan.FromSeconds(3);

    private const int PollsPerFullScan = 120;
}
