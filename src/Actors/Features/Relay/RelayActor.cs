using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Relay;
using Hhs.Protocols;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>
/// Relay that stores and serves (hosts) objects at the request of peers.
/// <see cref="RelayBook"/> decides what to host, and this actor executes and persists the decisions.
/// </summary>
/// <remarks>
/// <para>There is one relay actor, even in a cluster.
/// On each node, a <see cref="RelayDeskActor"/> connects it to that node's sessions and peer discovery.</para>
/// <para>A request counts toward the quotas immediately, and then waits in a queue until the object is fetched from the requesting peer,
/// its owner. The owner is saved before the object, so that every stored object has an owner.
/// Peers find the relay. It searches only for the hosts of an Rdb database: see <see cref="HostedDatabases"/>.</para>
/// <para>An object may be dropped when it has not been used for the retention period, which counts only the time in which the relay runs.
/// A home object is retained longer while there is free space.
/// The reason is that it falls out of use when the user loses all devices, which is exactly when recovery needs it.</para>
/// <para>An object that exceeds a quota is no longer synced.
/// Entries that were already in flight are still stored, up to sync.pending-payload-bytes-max.</para>
/// </remarks>
internal sealed class RelayActor : HandlerActor, IWithTimers
{
    private readonly RelaySetup _setup;
    private readonly IActorRef _objects;
    private readonly RelayBook _book;
    private readonly RetentionPeriod _retention;
    private readonly RemovedDevices _removed;
    private readonly UnusedGroupFiles _unused;
    private readonly RelayAdmission? _admission;   // Null unless the relay is members-only.
    private readonly HeldRequests _held = new();
    private readonly HashSet<KeyId> _warnedOfFiles = [];
    private readonly FetchQueue _queue;
    private readonly RecentRefusals _refusals = new();
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly long _incarnation = Stopwatch.GetTimestamp();
    // The keys are the RelayDeskActors, one for each node. Each value is what _changeNumber was at that node's last heartbeat (Hello).
    private readonly Dictionary<IActorRef, long> _desks = [];
    private readonly Dictionary<ContentHash, Fetch> _fetches = [];
    private readonly Dictionary<ContentHash, Dictionary<IActorRef, int>> _users = [];
    private readonly Dictionary<ContentHash, long> _dropping = [];   // Maps each object that is being dropped to the timestamp of the drop request.
    private readonly Dictionary<ContentHash, DateTimeOffset> _savedLastUse = [];
    private Queue<ContentHash>? _objectsToScan;   // The objects that remain to be scanned for attachment references. Null if no scan is running.
    private HashSet<KeyId> _groupDevices = [];   // The owners of attachments that the running scan has found in a group.
    private HashSet<ContentHash> _groupFiles = [];   // The attachments that it has found named in a group.
    private (int Objects, long Bytes) _reportedTotals;
    private long _changeNumber;

    public static Props Props(RelaySetup setup, IActorRef objects) =>
        Akka.Actor.Props.Create(() => new RelayActor(setup, objects)).OnStoreThreads(setup.Journal);

    public RelayActor(RelaySetup setup, IActorRef objects)
    {
        ActorNote.Begin(Context, "decides what is hosted for whom");
        (_setup, _objects) = (setup, objects);
        var quotas = setup.Settings.Quotas;
        _retention = new(setup.Journal, "relay", quotas.Retain, pauseMax: 2 * RelayDeskActor.HelloInterval);
        _removed = new RemovedDevices(setup.Journal, setup.Settings, FindRemoved);
        _book = new RelayBook(Allowed(setup.Settings), quotas)
        {
            IsHome = id => PrivateObjects.IsHome(setup.Journal, id),
            IsGroup = id => StoredGroups.IsGroup(setup.Journal, id),
            IsRemoved = _removed.Contains,
            HasOtherObjects = key => _removed.MayUseAny(key, DataObjects()),
            ExceedsMemberRoom = hosted => _admission?.ExceedsRoom(hosted) == true,
            RetentionGrace = quotas.Retain / 100,
        };
        _unused = new UnusedGroupFiles(setup, _book, objects, OnDrop, _dropping.ContainsKey);
        _queue = new(setup.Settings.FetchesMax, setup.Settings.FetchesPerKeyMax);
        RelayRecord.RemoveUnreadable(setup.Journal);
        foreach (var hosted in RelayRecord.Load(setup.Journal))
        {
            _book.Restore(hosted);
            _savedLastUse[hosted.Id] = hosted.LastUsed;
            // A hosted object with no stored bytes was still being fetched when the relay actor stopped.
            // Queue its fetch again, although the old one may still be running.
            // An old one was being dropped instead, and a fetch would count as a use. Finish that drop, which deletes only the record.
            if (hosted.Bytes > 0) continue;
            if (ReadClock() - hosted.LastUsed < quotas.Retain) EnqueueFetch(hosted.Id, hosted.Owner, null);
            else OnDrop(hosted.Id);
        }
        if (setup.Settings.MembersOnly) _admission = new RelayAdmission(setup, _book, FindMembers, OnDrop);
        Receive<RelayDeskProtocol.Hello>(OnHello);
        Receive<RelayDeskProtocol.Asked>(OnAsked);
        Receive<RelayDeskProtocol.Follow>(OnFollow);
        Receive<RelayDeskProtocol.Users>(OnUsers);
        Receive<RelayDeskProtocol.Grew>(grew => OnGrew(grew.Id, grew.Bytes));
        Receive<RelayProtocol.GetHosted>(_ => Sender.Tell(new RelayProtocol.Hosted(_book.Hosted.OrderBy(o => o.Id).ToArray()) { Refused = _refusals.All }));
        Receive<RelayProtocol.Drop>(drop =>
        {
            _admission?.Revoke(drop.Id);
            OnDrop(drop.Id);
        });
        Receive<AdmissionProtocol.AdmitGroupsOf>(admit =>
        {
            _admission!.AdmitGroupsOf(admit.Device);
            Sender.Tell(new Status.Success(null));
        });
        Receive<AdmissionProtocol.GetAdmitted>(_ => Sender.Tell(_admission!.List()));
        Receive<AdmissionProtocol.Revoke>(revoke => Sender.Tell(_admission!.Revoke(revoke.Id)));
        Receive<MembersFound>(OnMembersFound);
        Receive<FetchActor.Ended>(OnFetched);
        Receive<DeclinedStatus>(OnDeclinedStatus);
        Receive<PayersFound>(OnPayersFound);
        Receive<RemovedFound>(found => _removed.OnAnswered(found.Id, found.Result));
        Receive<AttachmentsScanned>(OnAttachmentsScanned);
        Receive<GroupScanned>(OnGroupScanned);
        Receive<UnusedGroupFiles.Scanned>(scanned => _unused.OnScanned(scanned, Self));
        Receive<ObjectsProtocol.Dropped>(dropped => OnDropped(dropped.Id));
        Receive<ObjectsProtocol.DropFailed>(failed => _log.Error("Object {0} could not be dropped, and will be retried: {1}", failed.Id, failed.Why));
        Receive<Terminated>(terminated => OnDeskTerminated(terminated.ActorRef));
        Receive<SweepTick>(_ =>
        {
            OnSweep();
            foreach (var hosted in _book.Hosted.Where(MayChangePayer)) FindPayers(hosted, isRetry: true);
            _unused.OnSweep(Self);
            _admission?.OnSweep();
        });
    }

    private sealed class Fetch(KeyId owner, ContentHash? by)
    {
        public KeyId Owner => owner;
        public HashSet<(IActorRef Desk, KeyId Key)> Requesters { get; } = [];
        public HashSet<IActorRef> Followers { get; } = [];
        public ContentHash? By => by;
        public bool IsRunning { get; set; }
    }

    private sealed record DeclinedStatus(ContentHash Id, int Entries);

    private sealed record PayersFound(ContentHash Id, string[] Keys, bool IsRetry);

    private sealed record RemovedFound(ContentHash Id, GetRemovedDevices.Result? Result);

    private sealed record MembersFound(ContentHash Id, GetMemberNodes.Result? Result);

    private sealed record GroupScanned(ContentHash Id, string[] Devices, DateTimeOffset ExpiryTime);

    private sealed record AttachmentsScanned(ContentHash By, ContentHash[]? Ids, DateTimeOffset ExpiryTime);

    private sealed record SweepTick
    {
        public static readonly SweepTick Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Returns the keys that may have objects hosted, or null if every key may.</summary>
    public static ImmutableHashSet<KeyId>? Allowed(RelaySettings settings) => settings.Allow.Count == 0 ? null : [.. settings.Allow];

    /// <summary>
    /// Returns the mode with which a hosted object starts: served to peers (Passive), or hidden from them (Dormant) if it is too large.
    /// The relay may change the mode later.
    /// </summary>
    public static TopicMode ModeOf(HostedObject hosted, RelaySettings settings) =>
        RelayBook.IsTooLarge(hosted, settings.Quotas) ? TopicMode.Dormant : TopicMode.Passive;

    /// <summary>
    /// Returns the message that restricts a hosted object to the relay's allowed keys.
    /// Returns null if the relay serves every peer, or if the operator has set an allow list for the object with 'hhs offer'.
    /// </summary>
    public static MeshProtocol.SetPolicy? PolicyOf(ContentHash id, IJournal journal, RelaySettings settings) =>
        !settings.IsPrivate || journal.TryGetSetting(StoreKeys.Audience + id, out _) ? null : new(id, new(Allowed(settings)));

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer(nameof(SweepTick), SweepTick.Instance, _setup.Settings.SweepEvery);
        _admission?.Start();
        OnSweep();
        StartFetches();
        _unused.OnSweep(Self);
    }

    protected override void PostStop() => RelayMetrics.AddHosted(-_reportedTotals.Objects, -_reportedTotals.Bytes);

    // Every date that an object gets must pass through the retention period, in case the clock was set back.
    private DateTimeOffset ReadClock()
    {
        var now = _setup.Clock.GetUtcNow();
        _retention.Advance(now);
        return now;
    }

    // Returns the time at which expiry is judged. It is behind the clock for one retention period after an outage or a jump.
    private DateTimeOffset ExpiryTime(DateTimeOffset now)
    {
        if (_retention.Cutoff is not { } cutoff) return DateTimeOffset.MinValue;
        return now - cutoff > _setup.Settings.Quotas.Retain ? cutoff + _setup.Settings.Quotas.Retain : now;
    }

    // The following methods keep each node of the cluster informed about the hosted objects.

    private void OnHello(RelayDeskProtocol.Hello hello)
    {
        ReadClock();   // The heartbeats count the running time, because a run can be shorter than the interval of the sweeps.
        if (!_desks.TryGetValue(Sender, out long sentChanges))
        {
            Context.Watch(Sender);
            sentChanges = long.MaxValue;
        }
        Sender.Tell(new RelayDeskProtocol.Welcome(_incarnation));
        // A node needs the full list of hosted objects if it is new or has missed a change. Recent changes may still be in transit.
        // So a change counts as missed only if it was sent before the node's previous heartbeat.
        if (hello.Known < sentChanges)
        {
            var modes = _book.Hosted
                .Where(o => _savedLastUse.ContainsKey(o.Id))
                .Select(o => (o.Id, o.Stopped is null ? TopicMode.Passive : TopicMode.Dormant));
            Sender.Tell(new RelayDeskProtocol.Hosting([.. modes], _changeNumber));
        }
        _desks[Sender] = _changeNumber;
    }

    private void OnDeskTerminated(IActorRef desk)
    {
        _desks.Remove(desk);
        foreach (var (id, _) in _users.Where(u => u.Value.ContainsKey(desk)).ToArray()) SetUsers(id, desk, 0);
    }

    private void SendToDesks(object message)
    {
        foreach (var desk in _desks.Keys) desk.Tell(message);
    }

    private void PublishMode(ContentHash id, TopicMode mode) => SendToDesks(new RelayDeskProtocol.Hosts(id, mode, ++_changeNumber));

    // The following methods handle requests to host an object, and fetch the object.

    private void OnAsked(RelayDeskProtocol.Asked asked)
    {
        if (_admission is not { IsAsking: true } || !_held.TryAdd(asked, Sender)) Decide(asked, Sender);
    }

    private void Decide(RelayDeskProtocol.Asked asked, IActorRef desk)
    {
        if (TryRequest(asked.Id, asked.Key, null, out var limit) is { } fetch) fetch.Requesters.Add((desk, asked.Key));
        else desk.Tell(new RelayDeskProtocol.Answered(asked.Id, asked.Key, limit));
        StartFetches();
    }

    private void FindMembers(ContentHash id, GetMemberNodes query) =>
        _objects.Ask(new ObjectsProtocol.ToObject(id, new ObjectProtocol.Ask(query)), ReplyTimeout).PipeTo(
            Self,
            success: answer => new MembersFound(id, MemberQueries.ResultOf(answer)),
            failure: _ => new MembersFound(id, null));

    private void OnMembersFound(MembersFound found)
    {
        _admission!.OnAnswered(found.Id, found.Result);
        if (_admission.IsLoading) return;
        foreach (var (asked, desk) in _held.Take(all: !_admission.IsAsking)) Decide(asked, desk);
    }

    // Handles a hosted object's request for another object that it depends on.
    // The dependency counts toward the quota of the hosted object's owner. Otherwise an owner could bypass the quotas through chains of references.
    private void OnFollow(RelayDeskProtocol.Follow follow)
    {
        bool isHostedAlready = _book.Find(follow.Id) is not null && !_fetches.ContainsKey(follow.Id);
        if (_book.Find(follow.By) is not { } by || isHostedAlready || IsOperatorObject(follow.Id))
            _objects.Forward(new ObjectsProtocol.Follow(follow.Id));
        else if (TryRequest(follow.Id, by.Owner, follow.By, out _) is { } fetch)
        {
            if (fetch.IsRunning) _objects.Forward(new ObjectsProtocol.Follow(follow.Id));
            else fetch.Followers.Add(Sender);
        }
        StartFetches();
    }

    // Returns whether the object belongs to the relay's operator. That is the case if it is stored on this node but not hosted for a peer.
    private bool IsOperatorObject(ContentHash id) => _book.Find(id) is null && !_dropping.ContainsKey(id) && _setup.Journal.BytesOf(id) > 0;

    private Fetch? TryRequest(ContentHash id, KeyId key, ContentHash? by, out RelayLimit? limit)
    {
        // This refusal is neither logged nor listed, because keys cost nothing. It comes first, so it says nothing about the id.
        limit = _admission?.WhyRefused(id, key);
        if (limit is not null)
        {
            RelayMetrics.Requested("refused");
            return null;
        }
        if (GroupLogs.IsLog(id) || IsOperatorObject(id) || _unused.IsErased(id)) return null;
        var now = ReadClock();
        var verdict = _book.Ask(id, key, now, ExpiryTime(now));
        foreach (var dropped in verdict.Dropped) Drop(dropped);
        if (verdict is RelayVerdict.Refused(var why, _) refused)
        {
            limit = refused.Limit;
            if (limit is { } reached) _refusals.Add(new(key, reached, now));
            RelayMetrics.Requested("refused");
            _log.Info("Object {0} is not hosted for {1}: {2}", id, key.Short, why);
            return null;
        }
        SaveLastUse(id);
        if (_fetches.TryGetValue(id, out var fetch)) return fetch;
        if (_book.Find(id) is { Stopped: not null }) return null;
        fetch = EnqueueFetch(id, _book.Find(id)!.Owner, by);
        UpdateMetrics();
        return fetch;
    }

    private Fetch EnqueueFetch(ContentHash id, KeyId owner, ContentHash? by)
    {
        var fetch = new Fetch(owner, by);
        _fetches.Add(id, fetch);
        _queue.Add(owner, id);
        CountUsers(id);
        return fetch;
    }

    private void StartFetches()
    {
        while (_queue.TryTake(out var taken))
        {
            var id = taken.Value;
            var (hosted, fetch) = (_book.Find(id)!, _fetches[id]);
            fetch.IsRunning = true;
            Save(hosted);
            PublishMode(id, TopicMode.Passive);
            Context.StartActor(FetchActor.Props(id, _objects, _setup.FetchTimeout + ReplyTimeout));
            foreach (var follower in fetch.Followers) _objects.Tell(new ObjectsProtocol.Follow(id), follower);
            // This object is a dependency of the hosted object `by`. Request it from the peers that sync `by`, because they also have its dependencies.
            if (fetch.By is { } by) SendToDesks(new RelayDeskProtocol.Wanted(id, by));
        }
    }

    private void OnFetched(FetchActor.Ended ended)
    {
        if (!_fetches.Remove(ended.Id, out var fetch)) return;
        _queue.Done(fetch.Owner);
        CountUsers(ended.Id);
        if (ended.IsAvailable)
        {
            RelayMetrics.Requested("accepted");
            OnGrew(ended.Id, GroupLogs.BytesOf(_setup.Journal, ended.Id, GroupLogs.Of(_setup.Journal, ended.Id)));
        }
        // Forget the object only if nothing of it is stored. With stored bytes, the fetch succeeded and only starting its actor failed.
        else if (_setup.Journal.BytesOf(ended.Id) == 0)
        {
            RelayMetrics.Requested("missing");
            _book.Forget(ended.Id);
            Release(ended.Id);
        }
        foreach (var (desk, key) in fetch.Requesters) desk.Tell(new RelayDeskProtocol.Answered(ended.Id, key));
        CheckDeclined(ended.Id);
        _unused.DropUnused();
        UpdateMetrics();
        StartFetches();
    }

    private void Save(HostedObject hosted)
    {
        RelayRecord.Save(_setup.Journal, hosted);
        _savedLastUse[hosted.Id] = hosted.LastUsed;
    }

    private void UpdateMetrics()
    {
        var now = (_book.Hosted.Count, _book.Bytes);
        RelayMetrics.AddHosted(now.Count - _reportedTotals.Objects, now.Bytes - _reportedTotals.Bytes);
        _reportedTotals = now;
    }

    // The following methods track the use of hosted objects, enforce quotas, and drop expired objects.

    private void OnUsers(RelayDeskProtocol.Users users)
    {
        // Ignore peer counts from a node that has not sent Hello yet.
        // The relay does not watch that sender for termination, so its counts would never be removed.
        if (!_desks.ContainsKey(Sender)) return;
        if (users.IsAll)
        {
            var usedBefore = _users.Where(u => u.Value.ContainsKey(Sender)).Select(u => u.Key);
            foreach (var id in usedBefore.Except(users.Counts.Select(c => c.Id)).ToArray()) SetUsers(id, Sender, 0);
        }
        foreach (var (id, count) in users.Counts) SetUsers(id, Sender, count);
    }

    private void SetUsers(ContentHash id, IActorRef desk, int count)
    {
        if (_book.Find(id) is null) return;
        if (!_users.TryGetValue(id, out var desks)) _users.Add(id, desks = []);
        if (count > 0) desks[desk] = count;
        else desks.Remove(desk);
        if (desks.Count == 0) _users.Remove(id);
        CountUsers(id);
        CheckDeclined(id);
    }

    // Updates the number of users of a hosted object: the peers that sync it, plus one while it is being fetched.
    private void CountUsers(ContentHash id)
    {
        int peers = _users.TryGetValue(id, out var users) ? users.Values.Sum() : 0;
        int fetchers = _fetches.ContainsKey(id) ? 1 : 0;
        _book.SetUsers(id, peers + fetchers, ReadClock());
        SaveLastUse(id);
    }

    private void OnGrew(ContentHash id, long bytes)
    {
        bool isFirst = _book.Find(id) is { Bytes: 0 };
        if (isFirst && AttachmentIndex.PiecesOf(_setup.Journal, id) is { } pieces) _book.MarkAsAttachment(id, pieces);
        bool hasShrunk = _book.Find(id) is { Pieces: null } before && bytes < before.Bytes;   // A group has dropped a log.
        var stop = _book.Grew(id, bytes, ReadClock());
        if (hasShrunk) foreach (var resumed in _book.Resume()) PublishMode(resumed, TopicMode.Passive);
        if (hasShrunk || _setup.Groups.Contains(id)) _unused.Check(id, Self);
        if (_book.Find(id) is { Pieces: null, Bytes: > 0 }) _removed.OnGrew(id);
        if (_book.Find(id) is { Stopped: null } grown && _book.ExceedsRemovedShare(grown)) WarnOfFiles(grown.Owner);
        _admission?.OnGrew(id);
        UpdateMetrics();
        if (stop is not { } quota) return;
        // First try to free space by dropping unused objects.
        if (quota != RelayStop.ObjectBytes && TryFreeSpace()) return;
        if (_book.Find(id) is not { } hosted) return;
        if (hosted.Pieces is not null) Decline(hosted, quota);
        else if (MayChangePayer(hosted)) FindPayers(hosted, isRetry: false);
        else Stop(hosted, quota);

        bool TryFreeSpace()
        {
            OnSweep();
            var freed = _book.FreeCapacityFor(id, ExpiryTime(ReadClock()));
            foreach (var expired in freed) Drop(expired);
            if (freed.Count > 0) OnSweep();   // Objects were dropped, so sweep again. That resumes the stopped objects that now fit their quota.
            return _book.Find(id) is { Stopped: null };
        }
    }

    // Returns the stored objects that are not attachments. The operator's own come last, because listing them reads the store.
    private IEnumerable<ContentHash> DataObjects()
    {
        foreach (var hosted in _book.Hosted.Where(hosted => hosted is { Pieces: null, Bytes: > 0 })) yield return hosted.Id;
        foreach (var id in _setup.Journal.ReplicatedObjects().Select(summary => summary.ObjectId).Where(IsOperatorObject))
        {
            if (AttachmentIndex.PiecesOf(_setup.Journal, id) is null) yield return id;
        }
    }

    private void WarnOfFiles(KeyId key)
    {
        if (!_warnedOfFiles.Add(key)) return;
        _log.Warning("Key {0} was removed from a private object, and its files take more than half of the room that other data leaves. "
            + "They may belong to other objects. To limit them, set --bytes-per-key-max, or take the key off the allow list", key);
    }

    private void FindRemoved(ContentHash id, GetRemovedDevices query) =>
        _objects.Ask(new ObjectsProtocol.ToObject(id, new ObjectProtocol.Ask(query)), ReplyTimeout).PipeTo(
            Self,
            success: answer => new RemovedFound(id, answer is ObjectProtocol.Answered(GetRemovedDevices.Result result) ? result : null),
            failure: _ => new RemovedFound(id, null));

    // A removed member could otherwise stop a private object that counts against her quota, by filling that quota with other data.
    private bool MayChangePayer(HostedObject hosted) => hosted.Stopped == RelayStop.KeyBytes && RemovedDevices.HasMembers(_setup.Journal, hosted.Id);

    private void FindPayers(HostedObject hosted, bool isRetry) =>
        _objects.Ask(new ObjectsProtocol.ToObject(hosted.Id, new ObjectProtocol.Ask(new GetPayers($"{hosted.Owner}"))), ReplyTimeout).PipeTo(
            Self,
            success: answer => new PayersFound(hosted.Id, answer is ObjectProtocol.Answered(string[] keys) ? keys : [], isRetry),
            failure: _ => new PayersFound(hosted.Id, [], isRetry));

    private void OnPayersFound(PayersFound found)
    {
        if (_book.Find(found.Id) is not { Stopped: RelayStop.KeyBytes } hosted) return;
        if (!_book.TryChangeOwner(found.Id, found.Keys.Select(key => KeyId.Parse(key))))
        {
            if (!found.IsRetry) Stop(hosted, RelayStop.KeyBytes);
            return;
        }
        _book.Resume(found.Id);
        PublishMode(found.Id, TopicMode.Passive);
        Save(_book.Find(found.Id)!);
    }

    private void Stop(HostedObject hosted, RelayStop quota)
    {
        string limit = _admission?.ExceedsRoom(hosted) == true ? "its room on this relay (hhs.relay.members-only)" : SettingName(quota);
        var why = new Reject(RejectCode.OverLimit, $"{hosted.Bytes} bytes of object {hosted.Id} are stored, which exceeds {limit}");
        RelayMetrics.Stopped(quota.ToString());
        if (StoredGroups.IsGroup(_setup.Journal, hosted.Id)) _log.Warning("Group {0} takes no more transactions: {1}", hosted.Id, why);
        else _log.Warning("Object {0} is no longer synced: {1}", hosted.Id, why);
        PublishMode(hosted.Id, TopicMode.Dormant);
        Context.System.EventStream.Publish(new RelayProtocol.Stopped(hosted.Id, why));
    }

    private static string SettingName(RelayStop quota) => quota switch
    {
        RelayStop.ObjectBytes => "hhs.relay.object-bytes-max",
        RelayStop.KeyBytes => "hhs.relay.bytes-per-key-max of its owner",
        _ => "hhs.relay.bytes-max",
    };

    private void OnSweep()
    {
        var now = ReadClock();
        var expiryTime = ExpiryTime(now);
        // If the clock was set back during the retention period, it may be the clock that is wrong, and not the dates.
        if (now - _retention.Cutoff >= _setup.Settings.Quotas.Retain) _book.CorrectFutureUses(now);
        // A scan from before the clock was set back says nothing about the attachments that have come since.
        if (_book.ReferencesScannedAt > expiryTime) _book.ReferencesScannedAt = default;
        foreach (var id in _users.Keys) _book.Used(id, now);
        // Mark the attachments of the relay operator's own objects as used now, so that they never expire.
        foreach (var own in new AttachmentRecords(_setup.Journal).All()) _book.Used(own.Id, now);
        _book.UpgradedSpaces = _setup.Journal.Settings(StoreKeys.RelayUpgraded).Select(note => ContentHash.FromDigest(note.Value.Span)).ToHashSet();
        foreach (var id in _book.Due(expiryTime))
        {
            _book.Forget(id);
            Drop(id);
        }
        foreach (var id in _book.Resume()) PublishMode(id, TopicMode.Passive);
        foreach (var hosted in _book.Hosted) CheckDeclined(hosted.Id);
        // Repeat drop requests that got no reply, because the cluster node that ran the object may have failed.
        // Skip objects that a peer has asked the relay to host again.
        var unanswered = _dropping.Where(d => _book.Find(d.Key) is null && Stopwatch.GetElapsedTime(d.Value) >= DropRetryDelay).ToArray();
        foreach (var (id, _) in unanswered) RequestDrop(id);
        foreach (var hosted in _book.Hosted) SaveLastUse(hosted.Id);
        UpdateMetrics();
        StartAttachmentScan(expiryTime);
    }

    // Saves the time when a hosted object was last used. To limit disk writes, it skips the save if the time has advanced only a little.
    // The saved time can therefore lag, and RelayBook.RetentionGrace extends the retention period to make up for that.
    private void SaveLastUse(ContentHash id)
    {
        if (_book.Find(id) is not { } hosted || !_savedLastUse.TryGetValue(id, out var at)) return;
        if ((hosted.LastUsed - at).Duration() <= _book.RetentionGrace / 2) return;
        try
        {
            Save(hosted);
        }
        catch (JournalException refused)   // A relay with a full store must still serve objects. The next sweep retries the write.
        {
            _log.Info("The last use of object {0} could not be saved, and will be saved later: {1}", id, refused.Message);
        }
    }

    private void Drop(ContentHash id)
    {
        _users.Remove(id);
        RequestDrop(id);
        RelayMetrics.Dropped();
        _log.Warning("Object {0} is dropped: nobody has used it while the relay ran for {1} (hhs.relay.retain)", id, _setup.Settings.Quotas.Retain);
    }

    // Handles a request to stop hosting an object. The request is ignored while the object is being fetched, because a peer has just asked
    // the relay to host it.
    private void OnDrop(ContentHash id)
    {
        if (_book.Find(id) is null || _fetches.ContainsKey(id)) return;
        _book.Forget(id);
        _users.Remove(id);
        RequestDrop(id);
        RelayMetrics.Dropped();
        UpdateMetrics();
    }

    private void RequestDrop(ContentHash id)
    {
        _removed.Forget(id);
        _dropping[id] = Stopwatch.GetTimestamp();
        _objects.Tell(new ObjectsProtocol.Drop(id));
        _admission?.OnDropped(id);
    }

    private void OnDropped(ContentHash id)
    {
        if (!_dropping.Remove(id)) return;   // Ignore a second confirmation of the same drop.
        // Remove the hosting record, unless a peer has asked the relay to host the object again since the drop began.
        if (_book.Find(id) is null) Release(id);
        Context.System.EventStream.Publish(new RelayProtocol.Dropped(id));
        if (_dropping.Count > 0) return;
        foreach (var resumed in _book.Resume()) PublishMode(resumed, TopicMode.Passive);
        _unused.DropUnused();
    }

    private void Release(ContentHash id)
    {
        RelayRecord.Remove(_setup.Journal, id);
        _savedLastUse.Remove(id);
        PublishMode(id, TopicMode.Active);
    }

    // A device that connects only briefly may sync an object without touching the object's attachments. Those attachments must not expire.
    // So before expired attachments are dropped, this method starts a scan of the objects that may refer to them.
    // The scan counts each object's last use as a use of its attachments.
    private void StartAttachmentScan(DateTimeOffset expiryTime)
    {
        if (_objectsToScan is not null || expiryTime - _book.ReferencesScannedAt <= _book.RetentionGrace || !_book.HasExpiredAttachments(expiryTime)) return;
        var candidates = ReferenceMarkers.MarkedObjects(_setup.Journal).Union(GroupLogs.All(_setup.Journal).Select(logs => logs.Key));
        _objectsToScan = new(candidates.Where(id => _book.Find(id) is not null || IsOperatorObject(id)));
        ScanNextObject(expiryTime);
    }

    private void ScanNextObject(DateTimeOffset expiryTime)
    {
        if (!_objectsToScan!.TryDequeue(out var id))
        {
            (_objectsToScan, _book.ReferencesScannedAt) = (null, expiryTime);
            (_book.GroupDevices, _groupDevices) = (_groupDevices, []);
            (_book.GroupFiles, _groupFiles) = (_groupFiles, []);
            OnSweep();
            return;
        }
        if (StoredGroups.IsGroup(_setup.Journal, id)) ScanGroup(id, expiryTime);
        else ScanReferences(id, expiryTime);
    }

    private void ScanReferences(ContentHash id, DateTimeOffset expiryTime)
    {
        _objects.Ask(new ObjectsProtocol.ToObject(id, new ObjectProtocol.Ask(new NamingMessages.GetNamed(null, [], InFull: false))), ReplyTimeout).PipeTo(
            Self,
            success: answer => new AttachmentsScanned(id, answer is ObjectProtocol.Answered(NamingMessages.Naming naming) ? naming.Ids : [], expiryTime),
            failure: _ => new AttachmentsScanned(id, null, expiryTime));
    }

    // If the group does not reply, any key may be one of its devices. That only keeps files while there is room.
    private void ScanGroup(ContentHash id, DateTimeOffset expiryTime)
    {
        string[] owners = [.. _book.Hosted.Where(hosted => hosted.Pieces is not null).Select(hosted => $"{hosted.Owner}").Distinct()];
        _objects.Ask(new ObjectsProtocol.ToObject(id, new ObjectProtocol.Ask(new GroupDeviceMessages.FindDevices(owners))), ReplyTimeout).PipeTo(
            Self,
            success: answer => new GroupScanned(id, answer is ObjectProtocol.Answered(string[] devices) ? devices : owners, expiryTime),
            failure: _ => new GroupScanned(id, owners, expiryTime));
    }

    private void OnGroupScanned(GroupScanned scanned)
    {
        _groupDevices.UnionWith(scanned.Devices.Select(device => KeyId.Parse(device)));
        if (ReferenceMarkers.Has(_setup.Journal, scanned.Id)) ScanReferences(scanned.Id, scanned.ExpiryTime);
        else ScanNextObject(scanned.ExpiryTime);
    }

    private void OnAttachmentsScanned(AttachmentsScanned scanned)
    {
        // The hosting state of the scanned object. Null if the object belongs to the relay's operator, and then it counts as in use now.
        var by = _book.Find(scanned.By);
        // If the scanned object did not reply, its attachments are unknown. Then assume that it uses all attachments of its owner.
        // The assumption stops at that owner, so that one unresponsive object cannot keep everybody's attachments from expiring.
        var ids = scanned.Ids ?? [.. _book.Hosted.Where(hosted => hosted.Owner == by?.Owner).Select(hosted => hosted.Id)];
        var lastUsed = by?.LastUsed ?? ReadClock();
        foreach (var id in ids.Where(id => _book.Find(id) is { Pieces: not null })) _book.Used(id, lastUsed);
        if (StoredGroups.IsGroup(_setup.Journal, scanned.By)) _groupFiles.UnionWith(ids);
        ScanNextObject(scanned.ExpiryTime);
    }

    // Stops syncing an attachment that exceeds a quota. The attachment is not dropped yet, because its peers must first be told the reason.
    // After those peers have left, it is dropped if it is incomplete.
    private void Decline(HostedObject attachment, RelayStop quota)
    {
        _refusals.Add(new(attachment.Owner, quota == RelayStop.KeyBytes ? RelayLimit.BytesPerKey : RelayLimit.Bytes, ReadClock()));
        RelayMetrics.Stopped(quota.ToString());
        string reason = _admission?.ExceedsRoom(attachment) == true ? "its owner is no longer a member"
            : quota == RelayStop.KeyBytes && _book.ExceedsRemovedShare(attachment)
            ? "its owner was removed from a private object, and may use only half of the room. Set hhs.relay.bytes-per-key-max to change that"
            : $"attachments may use only four fifths of {SettingName(quota)}";
        _log.Info("Attachment {0} is declined: {1}", attachment.Id, reason);
        PublishMode(attachment.Id, TopicMode.Dormant);
        CheckDeclined(attachment.Id);
    }

    private bool IsDeclined(ContentHash id) => _book.Find(id) is { Pieces: not null, Stopped: not null, Users: 0 };

    // Checks an attachment that has exceeded a quota and has no peers left.
    // It asks how much of the attachment is stored, and OnDeclinedStatus then keeps or drops it.
    // If no reply arrives, the next periodic sweep asks again.
    private void CheckDeclined(ContentHash id)
    {
        if (!IsDeclined(id)) return;
        _objects.Ask(new ObjectsProtocol.ToObject(id, ObjectProtocol.GetStatus.Instance), ReplyTimeout)
            .PipeTo(Self, success: answer => new DeclinedStatus(id, (answer as ObjectProtocol.Status)?.Entries ?? 0), failure: _ => new DeclinedStatus(id, 0));
    }

    // Decides what happens to an attachment that has exceeded a quota. An incomplete attachment is dropped.
    // A complete one is kept, because its sender may have received a confirmation and may rely on this copy.
    private void OnDeclinedStatus(DeclinedStatus status)
    {
        if (status.Entries == 0 || !IsDeclined(status.Id)) return;
        if (status.Entries > _book.Find(status.Id)!.Pieces)
        {
            _book.Resume(status.Id);
            PublishMode(status.Id, TopicMode.Passive);
        }
        else OnDrop(status.Id);
    }

    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan DropRetryDelay = TimeSpan.FromMinutes(2);
}
