using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Attachments;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Singletons;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Relay;

namespace Hhs.Actors.Relay;

/// <summary>Hosts what peers ask for: carries out what <see cref="RelayBook"/> decides, and keeps it over restarts.</summary>
/// <remarks>
/// There is one, whatever the number of nodes.
/// A request takes a place in the book at once and waits for its turn to be fetched from whoever asked. Hosted topics are passive: the
/// relay looks for nobody and is found. The record of who asked is written before the object is, so that nothing is stored for nobody.
/// Sessions, mesh and discovery are the business of the nodes' desks (<see cref="RelayDeskActor"/>).
/// A person's home outlasts the retention while there is room: it is unused exactly when all devices are lost, and the recovery phrase leads nowhere else.
/// Entries under way when an object met a bound are still stored, at most sync.pending-payload-bytes-max.
/// </remarks>
internal sealed class RelayActor : HandlerActor, IWithTimers
{
    private readonly RelaySetup _setup;
    private readonly IActorRef _objects;
    private readonly RelayBook _book;
    private readonly FetchQueue _queue;
    private readonly RecentRefusals _refusals = new();
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly long _incarnation = Stopwatch.GetTimestamp();
    private readonly Dictionary<IActorRef, long> _desks = [];   // and which changes each had been told by its last hello
    private readonly Dictionary<ContentHash, Fetch> _fetches = [];
    private readonly Dictionary<ContentHash, Dictionary<IActorRef, int>> _users = [];
    private readonly Dictionary<ContentHash, long> _dropping = [];   // and when that was said
    private readonly Dictionary<ContentHash, DateTimeOffset> _saved = [];
    private Queue<ContentHash>? _unread;   // objects that may name attachments, while they are being read
    private (int Objects, long Bytes) _counted;
    private long _changes;

    public static Props Props(RelaySetup setup, IActorRef objects) => Akka.Actor.Props.Create(() => new RelayActor(setup, objects));

    public RelayActor(RelaySetup setup, IActorRef objects)
    {
        ActorNote.Begin(Context, "decides what is hosted for whom");
        (_setup, _objects) = (setup, objects);
        var quotas = setup.Settings.Quotas;
        _book = new(Allowed(setup.Settings), quotas) { IsHome = id => PrivateObjects.IsHome(setup.Journal, id), Slack = quotas.Retain / 100 };
        _queue = new(setup.Settings.FetchesMax, setup.Settings.FetchesPerKeyMax);
        RelayRecord.RemoveUnreadable(setup.Journal);
        foreach (var hosted in RelayRecord.Load(setup.Journal))
        {
            _book.Restore(hosted);
            _saved[hosted.Id] = hosted.LastUsed;
            if (hosted.Bytes == 0) Add(hosted.Id, hosted.Owner, null);   // was being fetched, and may be under way still
        }
        Receive<RelayDeskProtocol.Hello>(OnHello);
        Receive<RelayDeskProtocol.Asked>(OnAsked);
        Receive<RelayDeskProtocol.Follow>(OnFollow);
        Receive<RelayDeskProtocol.Users>(OnUsers);
        Receive<RelayDeskProtocol.Grew>(grew => OnGrew(grew.Id, grew.Bytes));
        Receive<RelayProtocol.GetHosted>(_ => Sender.Tell(new RelayProtocol.Hosted([.. _book.Hosted.OrderBy(o => o.Id)]) { Refused = _refusals.All }));
        Receive<RelayProtocol.Drop>(drop => OnDrop(drop.Id));
        Receive<FetchActor.Ended>(OnFetched);
        Receive<DeclinedLooked>(OnDeclinedLooked);
        Receive<Named>(OnNamed);
        Receive<ObjectsProtocol.Dropped>(dropped => OnDropped(dropped.Id));
        Receive<ObjectsProtocol.DropFailed>(failed => _log.Error("Object {0} could not be dropped, which is tried again: {1}", failed.Id, failed.Why));
        Receive<Terminated>(gone => OnDeskGone(gone.ActorRef));
        Receive<SweepTick>(_ => OnSweep());
    }

    private sealed class Fetch(KeyId owner, ContentHash? by)
    {
        public KeyId Owner => owner;
        public HashSet<(IActorRef Desk, KeyId Key)> Askers { get; } = [];
        public HashSet<IActorRef> Followers { get; } = [];
        public ContentHash? By => by;
        public bool IsUnderWay { get; set; }
    }

    private sealed record DeclinedLooked(ContentHash Id, int Entries);

    private sealed record Named(ContentHash By, ContentHash[]? Ids, DateTimeOffset Begun);

    private sealed record SweepTick
    {
        public static readonly SweepTick Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Who may have objects hosted; null for all.</summary>
    public static ImmutableHashSet<KeyId>? Allowed(RelaySettings settings) => settings.Allow.Count == 0 ? null : [.. settings.Allow];

    /// <summary>How much a node is to do for a hosted object as long as nothing else is said.</summary>
    public static TopicMode ModeOf(HostedObject hosted, RelaySettings settings) =>
        RelayBook.IsTooLarge(hosted, settings.Quotas) ? TopicMode.Dormant : TopicMode.Passive;

    /// <summary>To whom a hosted object is offered; null leaves its audience as it is. The operator's 'hhs offer' takes precedence.</summary>
    public static MeshProtocol.SetPolicy? PolicyOf(ContentHash id, IJournal journal, RelaySettings settings) =>
        !settings.IsPrivate || journal.TryGetSetting(StoreKeys.Audience + id, out _) ? null : new(id, new(Allowed(settings)));

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer(nameof(SweepTick), SweepTick.Instance, _setup.Settings.SweepEvery);
        OnSweep();
        StartFetches();
    }

    protected override void PostStop() => RelayMetrics.Hosts(-_counted.Objects, -_counted.Bytes);

    private new DateTimeOffset Now => _setup.Clock.GetUtcNow();

    // Connections to the nodes

    private void OnHello(RelayDeskProtocol.Hello hello)
    {
        if (!_desks.TryGetValue(Sender, out long told))
        {
            Context.Watch(Sender);
            told = long.MaxValue;
        }
        Sender.Tell(new RelayDeskProtocol.Welcome(_incarnation));
        // What was said before its last hello has arrived by now, or is lost.
        if (hello.Known < told)
        {
            var modes = _book.Hosted
                .Where(o => _saved.ContainsKey(o.Id))
                .Select(o => (o.Id, o.Stopped is null ? TopicMode.Passive : TopicMode.Dormant));
            Sender.Tell(new RelayDeskProtocol.Hosting([.. modes], _changes));
        }
        _desks[Sender] = _changes;
    }

    private void OnDeskGone(IActorRef desk)
    {
        _desks.Remove(desk);
        foreach (var (id, _) in _users.Where(u => u.Value.ContainsKey(desk)).ToArray()) SetUsers(id, desk, 0);
    }

    private void TellDesks(object message)
    {
        foreach (var desk in _desks.Keys) desk.Tell(message);
    }

    private void Change(ContentHash id, TopicMode mode) => TellDesks(new RelayDeskProtocol.Hosts(id, mode, ++_changes));

    // Requests and fetches

    private void OnAsked(RelayDeskProtocol.Asked asked)
    {
        if (TryAsk(asked.Id, asked.Key, null, out var limit) is { } fetch) fetch.Askers.Add((Sender, asked.Key));
        else Sender.Tell(new RelayDeskProtocol.Answered(asked.Id, asked.Key, limit));
        StartFetches();
    }

    // An object that a hosted one is judged by counts for the same key, or nested references would be a way around the quotas.
    private void OnFollow(RelayDeskProtocol.Follow follow)
    {
        bool isHostedAlready = _book.Find(follow.Id) is not null && !_fetches.ContainsKey(follow.Id);
        if (_book.Find(follow.By) is not { } by || isHostedAlready || IsOurs(follow.Id))
            _objects.Forward(new ObjectsProtocol.Follow(follow.Id));
        else if (TryAsk(follow.Id, by.Owner, follow.By, out _) is { } fetch)
        {
            if (fetch.IsUnderWay) _objects.Forward(new ObjectsProtocol.Follow(follow.Id));
            else fetch.Followers.Add(Sender);
        }
        StartFetches();
    }

    // Stored, and not for somebody else.
    private bool IsOurs(ContentHash id) => _book.Find(id) is null && !_dropping.ContainsKey(id) && _setup.Journal.BytesOf(id) > 0;

    private Fetch? TryAsk(ContentHash id, KeyId key, ContentHash? by, out RelayLimit? limit)
    {
        limit = null;
        if (IsOurs(id)) return null;
        var verdict = _book.Ask(id, key, Now);
        foreach (var dropped in verdict.Dropped) Drop(dropped);
        if (verdict is RelayVerdict.Refused(var why, _) refused)
        {
            limit = refused.Limit;
            if (limit is { } reached) _refusals.Add(new(key, reached, Now));
            RelayMetrics.Requested("refused");
            _log.Info("Object {0} is not hosted for {1}: {2}", id, key.Short, why);
            return null;
        }
        SaveUse(id);
        if (_fetches.TryGetValue(id, out var fetch)) return fetch;
        if (_book.Find(id) is { Stopped: not null }) return null;
        fetch = Add(id, _book.Find(id)!.Owner, by);
        Count();
        return fetch;
    }

    private Fetch Add(ContentHash id, KeyId owner, ContentHash? by)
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
            fetch.IsUnderWay = true;
            Save(hosted);
            Change(id, TopicMode.Passive);
            Context.ActorOf(FetchActor.Props(id, _objects, _setup.FetchTimeout + AnswerWithin));
            foreach (var follower in fetch.Followers) _objects.Tell(new ObjectsProtocol.Follow(id), follower);
            // Whoever has an object has what it is judged by.
            if (fetch.By is { } by) TellDesks(new RelayDeskProtocol.Wanted(id, by));
        }
    }

    private void OnFetched(FetchActor.Ended ended)
    {
        if (!_fetches.Remove(ended.Id, out var fetch)) return;
        _queue.Done(fetch.Owner);
        CountUsers(ended.Id);
        if (ended.IsHere)
        {
            RelayMetrics.Requested("accepted");
            OnGrew(ended.Id, _setup.Journal.BytesOf(ended.Id));
        }
        else if (_setup.Journal.BytesOf(ended.Id) == 0)   // else it is here, and only could not be woken
        {
            RelayMetrics.Requested("missing");
            _book.Forget(ended.Id);
            Release(ended.Id);
        }
        foreach (var (desk, key) in fetch.Askers) desk.Tell(new RelayDeskProtocol.Answered(ended.Id, key));
        LookAtDeclined(ended.Id);
        Count();
        StartFetches();
    }

    private void Save(HostedObject hosted)
    {
        RelayRecord.Save(_setup.Journal, hosted);
        _saved[hosted.Id] = hosted.LastUsed;
    }

    private void Count()
    {
        var now = (_book.Hosted.Count, _book.Bytes);
        RelayMetrics.Hosts(now.Count - _counted.Objects, now.Bytes - _counted.Bytes);
        _counted = now;
    }

    // Usage, quotas and retention

    private void OnUsers(RelayDeskProtocol.Users users)
    {
        if (!_desks.ContainsKey(Sender)) return;   // it would not be heard to go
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
        LookAtDeclined(id);
    }

    // Whoever has it fetched uses it, too.
    private void CountUsers(ContentHash id)
    {
        int peers = _users.TryGetValue(id, out var users) ? users.Values.Sum() : 0;
        int fetchers = _fetches.ContainsKey(id) ? 1 : 0;
        _book.SetUsers(id, peers + fetchers, Now);
        SaveUse(id);
    }

    private void OnGrew(ContentHash id, long bytes)
    {
        bool isFirst = _book.Find(id) is { Bytes: 0 };
        if (isFirst && QuietObjects.PiecesOf(_setup.Journal, id) is { } pieces) _book.IsAttachment(id, pieces);
        var stop = _book.Grew(id, bytes, Now);
        Count();
        if (stop is not { } bound) return;
        // What nobody uses makes room first.
        if (bound != RelayStop.ObjectBytes && Sweep()) return;
        if (_book.Find(id) is { Pieces: not null } attachment)
        {
            Decline(attachment, bound);
            return;
        }
        var why = new Reject(RejectCode.OverLimit, $"{bytes} bytes of object {id} are stored: beyond {Setting(bound)}");
        RelayMetrics.Stopped(bound.ToString());
        _log.Warning("Object {0} is no longer synced: {1}", id, why);
        Change(id, TopicMode.Dormant);
        Context.System.EventStream.Publish(new RelayProtocol.Stopped(id, why));

        bool Sweep()
        {
            OnSweep();
            var homes = _book.MakeRoomFor(id, Now);
            foreach (var home in homes) Drop(home);
            if (homes.Count > 0) OnSweep();   // carries again what has room now
            return _book.Find(id) is { Stopped: null };
        }
    }

    private static string Setting(RelayStop bound) => bound switch
    {
        RelayStop.ObjectBytes => "hhs.relay.object-bytes-max",
        RelayStop.KeyBytes => "hhs.relay.bytes-per-key-max of its owner",
        _ => "hhs.relay.bytes-max",
    };

    private void OnSweep()
    {
        var now = Now;
        foreach (var id in _users.Keys) _book.Used(id, now);
        foreach (var own in new KeptRecords(_setup.Journal).All()) _book.Used(own.Id, now);   // attachments of the operator's own objects
        foreach (var id in _book.Due(now))
        {
            _book.Forget(id);
            Drop(id);
        }
        foreach (var id in _book.Resume()) Change(id, TopicMode.Passive);
        foreach (var hosted in _book.Hosted) LookAtDeclined(hosted.Id);
        // One that nobody has answered for: its node may be gone. What is asked for again meanwhile is not to be dropped.
        var unanswered = _dropping.Where(d => _book.Find(d.Key) is null && Stopwatch.GetElapsedTime(d.Value) >= DropAgainAfter).ToArray();
        foreach (var (id, _) in unanswered) TellToDrop(id);
        foreach (var hosted in _book.Hosted) SaveUse(hosted.Id);
        Count();
        ReadNames(now);
    }

    // Each is a write to the disk, so a use soon after a saved one is left to the book's slack.
    private void SaveUse(ContentHash id)
    {
        if (_book.Find(id) is not { } hosted || !_saved.TryGetValue(id, out var at) || hosted.LastUsed - at <= _book.Slack / 2) return;
        try
        {
            Save(hosted);
        }
        catch (JournalException refused)   // a full store still serves, and each sweep tries again
        {
            _log.Info("The use of object {0} is stored later: {1}", id, refused.Message);
        }
    }

    private void Drop(ContentHash id)
    {
        _users.Remove(id);
        TellToDrop(id);
        RelayMetrics.Dropped();
        _log.Info("Object {0} is dropped: nobody has used it for {1}", id, _setup.Settings.Quotas.Retain);
    }

    // By its operator. One that is being fetched has just been asked for.
    private void OnDrop(ContentHash id)
    {
        if (_book.Find(id) is null || _fetches.ContainsKey(id)) return;
        _book.Forget(id);
        _users.Remove(id);
        TellToDrop(id);
        RelayMetrics.Dropped();
        Count();
    }

    private void TellToDrop(ContentHash id)
    {
        _dropping[id] = Stopwatch.GetTimestamp();
        _objects.Tell(new ObjectsProtocol.Drop(id));
    }

    private void OnDropped(ContentHash id)
    {
        if (!_dropping.Remove(id)) return;   // said twice
        if (_book.Find(id) is null) Release(id);   // else it has been asked for again meanwhile
        Context.System.EventStream.Publish(new RelayProtocol.Dropped(id));
    }

    private void Release(ContentHash id)
    {
        RelayRecord.Remove(_setup.Journal, id);
        _saved.Remove(id);
        Change(id, TopicMode.Active);
    }

    // Attachments

    // A device that syncs briefly may remind of nothing. So before an attachment goes, the use of an open object counts for all that it names.
    private void ReadNames(DateTimeOffset now)
    {
        if (_unread is not null || (now - _book.NamesReadAt).Duration() <= _book.Slack || !_book.HasExpiredAttachments(now)) return;
        _unread = new(NamingMarks.In(_setup.Journal).Where(id => _book.Find(id) is not null || IsOurs(id)));
        ReadNextNames(now);
    }

    private void ReadNextNames(DateTimeOffset begun)
    {
        if (!_unread!.TryDequeue(out var id))
        {
            (_unread, _book.NamesReadAt) = (null, begun);
            OnSweep();
            return;
        }
        _objects.Ask(new ObjectsProtocol.ToObject(id, new ObjectProtocol.Ask(new NamingMessages.GetNamed(null, [], InFull: false))), AnswerWithin).PipeTo(
            Self,
            success: answer => new Named(id, answer is ObjectProtocol.Answered(NamingMessages.Naming naming) ? naming.Ids : [], begun),
            failure: _ => new Named(id, null, begun));
    }

    private void OnNamed(Named named)
    {
        var by = _book.Find(named.By);   // null for the operator's own, which are always in use
        // An object that has not answered may name any attachment of its owner. It must not keep those of others.
        var ids = named.Ids ?? [.. _book.Hosted.Where(hosted => hosted.Owner == by?.Owner).Select(hosted => hosted.Id)];
        foreach (var id in ids.Where(id => _book.Find(id) is { Pieces: not null })) _book.Used(id, by?.LastUsed ?? named.Begun);
        ReadNextNames(named.Begun);
    }

    // An attachment that exceeds a quota is stopped first, so that its peers learn the reason.
    // It is dropped once they have left, because an incomplete attachment is useless.
    private void Decline(HostedObject attachment, RelayStop bound)
    {
        _refusals.Add(new(attachment.Owner, bound == RelayStop.KeyBytes ? RelayLimit.BytesPerKey : RelayLimit.Bytes, Now));
        RelayMetrics.Stopped(bound.ToString());
        _log.Info("Attachment {0} is declined: attachments get four fifths of {1}", attachment.Id, Setting(bound));
        Change(attachment.Id, TopicMode.Dormant);
        LookAtDeclined(attachment.Id);
    }

    private bool IsDeclined(ContentHash id) => _book.Find(id) is { Pieces: not null, Stopped: not null, Users: 0 };

    // Without an answer the next sweep asks again.
    private void LookAtDeclined(ContentHash id)
    {
        if (!IsDeclined(id)) return;
        _objects.Ask(new ObjectsProtocol.ToObject(id, ObjectProtocol.GetStatus.Instance), AnswerWithin)
            .PipeTo(Self, success: answer => new DeclinedLooked(id, (answer as ObjectProtocol.Status)?.Entries ?? 0), failure: _ => new DeclinedLooked(id, 0));
    }

    // All of it can have come before the stop took effect. Then its sender may have been told so, and may rely on that.
    private void OnDeclinedLooked(DeclinedLooked looked)
    {
        if (looked.Entries == 0 || !IsDeclined(looked.Id)) return;
        if (looked.Entries > _book.Find(looked.Id)!.Pieces)
        {
            _book.Resume(looked.Id);
            Change(looked.Id, TopicMode.Passive);
        }
        else OnDrop(looked.Id);
    }

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan DropAgainAfter = TimeSpan.FromMinutes(2);
}

/// <summary>Services and settings of a relay and its desks.</summary>
/// <param name="Journal">The store: what objects take, and the relay's records.</param>
/// <param name="JournalActor">Who tells of growth.</param>
/// <param name="Mesh">Who is told to whom hosted objects are offered.</param>
/// <param name="Discovery">Who is told that nobody is to be looked for.</param>
/// <param name="Settings">Bounds and paces.</param>
/// <param name="FetchTimeout">How long an object is asked for.</param>
/// <param name="Clock">The time by which retention goes.</param>
/// <param name="Hosted">What mesh and discovery know to be hosted.</param>
/// <param name="Singletons">Where the relay runs.</param>
internal sealed record RelaySetup(
    IJournal Journal, IActorRef JournalActor, IActorRef Mesh, IActorRef Discovery, RelaySettings Settings, TimeSpan FetchTimeout, TimeProvider Clock,
    IReadOnlyList<HostedObject> Hosted, ISingletonHost Singletons)
{
    /// <summary>See <see cref="RelayAccess.Stopped"/>.</summary>
    public ConcurrentDictionary<string, bool> Stopped { get; } = new(StringComparer.Ordinal);
}
