using System.Diagnostics;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Node;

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
    private readonly OwnPerson _own = new(host.Journal, host.Identity);
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly HashSet<ContentHash> _objects = [];
    private long _next;                            // Number of the next stored object to examine.
    private long _bytes = -1;                      // Stored size of the home object when it was last read.
    private Literal.Map _said = Literal.Map.Empty;
    private bool _isBehind, _hasFetched;
    private string? _name;                         // This device's name under its former key.

    /// <summary>The home object's id, or null if this device has no home object.</summary>
    public ContentHash? Id => _own.Home is [var create, ..] ? create.Hash : null;

    /// <summary>Whether every listed object is fetched as soon as a peer has it. <c>hhs serve</c> turns this on.</summary>
    public bool FetchesAll { get; set; }

    /// <summary>The private objects on this device, except home objects.</summary>
    public IReadOnlyList<ContentHash> Objects => [.. PrivateObjects.In(host.Journal).Except(PrivateObjects.HomesIn(host.Journal))];

    /// <summary>The fetcher for the objects that the home object lists.</summary>
    public HomeFetch Fetch => LazyInitializer.EnsureInitialized(ref field, () => new(host, this));

    /// <summary>Switches this device to the user of a recovery phrase, and so to that user's home object.</summary>
    /// <param name="words">The key of the recovery phrase.</param>
    /// <param name="withNewKey">Whether the device gets a new member key.</param>
    /// <param name="name">The device's current name, or null if it has none.</param>
    public async Task TakePersonAsync(SecretKey words, bool withNewKey, string? name)
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            // The old home object stays stored, for other devices that do not know the new one yet.
            if (Id is { } old && !_own.Known!.Value.Card.Person.Equals(words.PublicKey) && host.Journal.Contains(old, old))
                host.Journal.PutSetting(StoreKeys.FormerHome + old, ReadOnlyMemory<byte>.Empty);
            if (withNewKey) new MemberKeys(host.Journal, host.Identity).Add();
            _own.Take(words);
            (_bytes, _name) = (-1, name);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Adds the local objects to the home object, and copies the user's devices into those objects.</summary>
    /// <remarks>If there are no private objects and <see cref="FetchesAll"/> is false, no home object is created.</remarks>
    /// <param name="onlyNews">Whether to skip the work if no private object was added and the home object is unchanged since the last call.</param>
    /// <exception cref="HhsException">The home object could not be written.</exception>
    public async Task CompleteAsync(bool onlyNews = false)
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            if (_own.Home is not [var create, ..] beginning) return;
            long bytes = host.Journal.BytesOf(create.Hash);
            if (!FindNew() && onlyNews && bytes == _bytes && !_isBehind) return;
            var said = WhatIsHere();
            if (said.Count == 0 && bytes == 0 && !FetchesAll) return;
            if (bytes == _bytes && !_isBehind && said.Equals(_said) && _hasFetched == FetchesAll) return;
            _hasFetched = FetchesAll;
            var home = await OpenAsync(beginning).ConfigureAwait(false);
            var record = await HomeRecord.ReadAsync(home).ConfigureAwait(false);
            // Copy the unencrypted cards and revocations first, because a thief could withhold the key for the encrypted fields.
            await PassOnAsync(home.Id, record.Devices, [.. said.Entries.ToArray().Select(field => IdIn(field.Key)!.Value)]).ConfigureAwait(false);
            if (FetchesAll) await Fetch.FollowAllAsync(record).ConfigureAwait(false);
            _isBehind |= FetchesAll && Fetch.IsWaitingForNote;
            said = WhatIsHere();   // Read the local objects again, to include the names that were just assigned.
            var before = record.Fields.ToDictionary(field => field.Name, field => field.Value);
            var changed = said.Entries.ToArray().Where(field => !field.Value.Equals(before.GetValueOrDefault(field.Key)))
                .Select(field => (field.Key, (Literal.Map?)field.Value));
            await WriteAsync(home, [.. changed, .. AboutThisDevice(record)]).ConfigureAwait(false);
            // Store the size from before the write, so that concurrent changes by other devices are read next time.
            (_said, _bytes) = (said, bytes);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Returns the home object, after syncing it with peers if there are any. Returns null if it is not found.</summary>
    /// <param name="patience">How long to wait for peers to deliver it, or null for the host's usual timeout.</param>
    public async Task<ObjectHandle?> FindAsync(TimeSpan? patience = null)
    {
        if (Id is not { } id) return null;
        bool isHere = host.Journal.Contains(id, id), canAsk = await host.HasPeersAsync().ConfigureAwait(false);
        if (!isHere && !canAsk) return null;
        var home = await host.FollowAsync(id).ConfigureAwait(false);
        return !canAsk || await HasComeAsync(home, patience ?? host.Patience).ConfigureAwait(false) ? home : null;
    }

    /// <summary>Reads the local copy of the home object, without waiting for peers. The result is empty if there is no copy.</summary>
    public async Task<HomeRecord> ReadAsync()
    {
        if (Id is not { } id || !host.Journal.Contains(id, id)) return HomeRecord.Empty;
        return await HomeRecord.ReadAsync(await host.FollowAsync(id).ConfigureAwait(false)).ConfigureAwait(false);
    }

    /// <summary>Writes fields to the home object, and removes the fields whose value is null. Creates the home object if it is not stored yet.</summary>
    /// <exception cref="HhsException">This device has no home object, or was revoked.</exception>
    public async Task WriteAsync(IReadOnlyList<(string Field, Literal.Map? Value)> fields)
    {
        _own.Ensure();
        await WriteAsync(await OpenAsync(_own.Home ?? throw new HhsException(NoHome)).ConfigureAwait(false), fields).ConfigureAwait(false);
    }

    /// <summary>
    /// Waits until an object has all entries that connected peers have announced, or its sync stalls. Returns false if the object does not arrive in time.
    /// </summary>
    /// <param name="coming">The object.</param>
    /// <param name="patience">How long to wait for the first entry. After that, the host's timeout applies to each gap between entries.</param>
    /// <param name="tell">Repeatedly receives the number of stored entries.</param>
    public async Task<bool> HasComeAsync(ObjectHandle coming, TimeSpan patience, Action<int>? tell = null)
    {
        using var limit = new CancellationTokenSource(patience > TimeSpan.Zero ? patience : TimeSpan.Zero);
        try
        {
            await coming.WhenHereAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            host.Unfollow(coming.Id);
            return false;
        }
        int entries = 0;
        bool hasInviter = new Inviters(host.Journal).Of(coming.Id) is not null;
        var still = Stopwatch.StartNew();
        await new SyncWait(SyncGoal.WeHaveTheirs) { EndsAsync = IsStalledAsync }.ForAsync(coming).ConfigureAwait(false);
        return true;

        async Task<bool> IsStalledAsync(SyncProgress progress)
        {
            // Stop if no peer syncs the object. But keep waiting if it has an inviter and a peer is connected, because the inviter may just
            // be slow to respond.
            if (progress.Peers + progress.Unheard == 0 && still.Elapsed > PeersJoinWithin
                && !(hasInviter && await host.IsConnectedAsync().ConfigureAwait(false))) return true;
            int now = (await coming.StatusAsync().ConfigureAwait(false)).Entries;
            if (now > entries) still.Restart();
            entries = now;
            tell?.Invoke(entries);
            return still.Elapsed >= host.Patience;
        }
    }

    /// <summary>Records that an object was deleted from this device. The home object keeps listing it while another device has it.</summary>
    /// <exception cref="HhsException">The home object could not be written.</exception>
    public async Task LeaveAsync(ContentHash id)
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            _objects.Remove(id);
            if (host.Journal.TryGetSetting(StoreKeys.Heard + id, out _)) host.Journal.PutSetting(StoreKeys.Heard + id, null);
            if (Id is not { } own || id == own || !host.Journal.Contains(own, own)) return;
            var home = await host.FollowAsync(own).ConfigureAwait(false);
            var record = await HomeRecord.ReadAsync(home).ConfigureAwait(false);
            host.Journal.PutSetting(StoreKeys.Left + id, ReadOnlyMemory<byte>.Empty);
            string[] others = [.. record.Devices.All.Where(device => device != Device && !record.Devices.IsRemoved(device)).Select(device => $"{device}")];
            var gone = record.Fields.Where(field => field.Object == id && !others.Contains(field.Key));
            await WriteAsync(home, [.. gone.Select(field => (field.Name, (Literal.Map?)null))]).ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }

    // The member key on this device's card.
    private KeyId Device => _own.Known!.Value.Card.Device.KeyId;

    private static async Task WriteAsync(ObjectHandle home, IReadOnlyList<(string Field, Literal.Map? Value)> fields)
    {
        var record = new RecordHandle(home);
        var set = fields.Where(one => one.Value is not null).Select(one => (one.Field, (Literal)one.Value!));
        foreach (var some in set.Chunk(RecordPayloads.FieldsMax)) await record.SetAsync(some).ConfigureAwait(false);
        var removed = fields.Where(one => one.Value is null).Select(one => one.Field);
        foreach (string[] some in removed.Chunk(RecordPayloads.FieldsMax)) await record.RemoveAsync(some).ConfigureAwait(false);
    }

    private IEnumerable<(string Field, Literal.Map? Value)> AboutThisDevice(HomeRecord record)
    {
        var device = Device;
        if (record.Names.Of(device) is null) yield return ($"{HomeNames.Device} {device}", HomeNames.Named(record.Names.Free(_name ?? host.DeviceName)));
        if (device != host.Identity.KeyId && !SameDevice.KeysOf(record, device).Contains(host.Identity.KeyId))
            yield return SameDevice.Make(host.Identity, new MemberKeys(host.Journal, host.Identity).Find(device)!.Signing);
    }

    // Copies the user's cards and revocations into each object, once for each change of the device list.
    private async Task PassOnAsync(ContentHash home, HomeDevices devices, IReadOnlyList<ContentHash> objects)
    {
        var own = new MemberKeys(host.Journal, host.Identity).Ids;
        // The progress marker is stored locally, not in the home object, where a thief could mark the work as done.
        byte[] heard = Encoding.ASCII.GetBytes($"{home} {devices.Said}");
        _isBehind = false;
        if (devices.Said <= 1) return;
        foreach (var id in objects)
        {
            if (host.Journal.TryGetSetting(StoreKeys.Heard + id, out var kept) && kept.Span.SequenceEqual(heard)) continue;
            if (!host.Journal.Contains(id, id)) continue;   // The object was deleted in the meantime, and following it would fetch it again.
            bool? isSaid = await devices.BringIntoAsync(await host.FollowAsync(id).ConfigureAwait(false), own).ConfigureAwait(false);
            if (isSaid == true) host.Journal.PutSetting(StoreKeys.Heard + id, heard);
            _isBehind |= isSaid == false;
        }
    }

    private async Task<ObjectHandle> OpenAsync(IReadOnlyList<Entry> beginning)
    {
        var id = beginning[0].Hash;
        if (!host.Journal.Contains(id, id)) await host.TakeAsync(id, beginning).ConfigureAwait(false);
        var home = await host.FollowAsync(id).ConfigureAwait(false);
        // The home object may have come from a peer that did not know this device yet.
        if (!(await home.MembersAsync().ConfigureAwait(false)).Any(one => one.Devices.Contains(Device)))
            await host.TakeAsync(id, beginning).ConfigureAwait(false);
        return home;
    }

    private bool FindNew()
    {
        int before = _objects.Count;
        foreach (var one in host.Journal.ObjectsFrom(_next))
        {
            _next = Math.Max(_next, one.Number + 1);
            if (!PrivateObjects.Is(host.Journal, one.ObjectId)) continue;
            _objects.Add(one.ObjectId);
            if (host.Journal.TryGetSetting(StoreKeys.Left + one.ObjectId, out _)) host.Journal.PutSetting(StoreKeys.Left + one.ObjectId, null);
        }
        return _objects.Count > before;
    }

    // Returns this device's fields for the home object: one for each local private object.
    private Literal.Map WhatIsHere()
    {
        var names = new LocalNames(host.Journal).All.GroupBy(name => name.Id).ToDictionary(of => of.Key, of => of.First().Name);
        _objects.RemoveWhere(id => host.Journal.BytesOf(id) == 0);
        // Objects that this node only hosts as a relay do not belong to its user.
        var own = _objects.Except(PrivateObjects.HomesIn(host.Journal))
            .Where(id => names.ContainsKey(id) || !host.Journal.TryGetSetting(StoreKeys.Relay + id, out _));
        var device = Device;
        return Literal.Map.FromPairs([.. own.Select(id => KeyValuePair.Create($"{id} {device}", (Literal)Row(id)))]);

        Literal.Map Row(ContentHash id) => Literal.Map.Empty
            .WithIf("name", names.GetValueOrDefault(id) is { } name ? (Literal)name : null)
            .WithIf("from", host.Journal.TryGetSetting(StoreKeys.Invited + id, out var from) ? (Literal)Encoding.ASCII.GetString(from.Span) : null);
    }

    private static ContentHash? IdIn(string field) => field.Split(' ') is [var id, _] && ContentHash.TryParse(id, out var read) ? read : null;

    private static readonly Reject NoHome = new(RejectCode.InvalidOperation,
        $"your recovery phrase was written down with an early version: {Advice.TypePhrase}");

    private static readonly TimeSpan PeersJoinWithin = TimeSpan.FromSeconds(3);
}
