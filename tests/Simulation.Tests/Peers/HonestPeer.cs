using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests;
using Hhs.Model.Types;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tests.Sync;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>A whole peer with its disk. It can die and start again; what it has acknowledged it must have then.</summary>
internal sealed class HonestPeer : IListener
{
    private readonly HashSet<ContentHash> _failedJoins = [];
    private readonly PeerWorld _world;
    private readonly int _seed;
    private readonly TypeRegistry? _types;
    private readonly List<PeerAddress> _dialled = [];
    private readonly HashSet<ContentHash> _written = [];
    private readonly MemorySnapshots _snapshots = new();
    private StoredCopies _copies = null!;
    private int _life;
    private long _second;

    public HonestPeer(PeerWorld world, string name, int seed, TypeRegistry? types = null)
    {
        (_world, Name, _seed, _types) = (world, name, seed, types);
        Disk = new(new Random(seed));
        PieceDisk = world.HasAlbum && seed % 7 < 4 ? new(new Random(~seed)) : Disk;
        Time = new(world.World);
        Waits = new(Time.GetUtcNow, () => world.World.Now + Time.Skipped);
        Subscribers = new(name);
    }

    public string Name { get; }

    public VirtualDisk Disk { get; }

    /// <summary>The file with the pieces of attachments: a second one as in a page, or <see cref="Disk"/> as in a node.</summary>
    public VirtualDisk PieceDisk { get; }

    public VirtualDisk[] Disks => PieceDisk == Disk ? [Disk] : [Disk, PieceDisk];

    public VirtualTime Time { get; }

    /// <summary>The waits of its groups' sealers, which outlast its restarts. A wrong clock does not end them.</summary>
    public SealerWaits Waits { get; }

    public LoopPeer Tab { get; private set; } = null!;

    public bool IsUp { get; private set; }

    /// <summary>Of every other peer the objects have subscribers, since an object with one is opened again at once after a full disk.</summary>
    public SubscriberCheck Subscribers { get; }

    /// <summary>Whether its process stands still: what comes meanwhile it finds all at once.</summary>
    public bool IsSuspended { get; set; }

    /// <summary>Whether <see cref="CopyDeeds"/> have filled its disk. It may then fetch nothing until its next daily look.</summary>
    public bool WasFull { get; set; }

    /// <summary>The photos that it had when a bit of its disk was flipped. It notices a damaged piece only when it reads that.</summary>
    public HashSet<ContentHash> MaybeDamagedPhotos { get; } = [];

    /// <summary>Size of what its disk begins with, its key.</summary>
    public long KeyBytes => FirstDisk.Length;

    /// <summary>Its disk after the first start, which has only its key.</summary>
    public byte[] FirstDisk { get; private set; } = [];

    /// <summary>Entries that were acknowledged to whoever wrote them here.</summary>
    public HashSet<(ContentHash Object, ContentHash Entry)> Acknowledged { get; } = [];

    /// <summary>An object that it shares with nobody, so that others do not get those entries; null for none.</summary>
    public ContentHash? Papers { get; set; }

    /// <summary>Whether it has made an entry, be it in a life before.</summary>
    public bool HasWritten(ContentHash entry) => _written.Contains(entry) || Tab.Replicas.OwnEntries.Contains(entry);

    // A small part of the usual room, so that a few hostile messages or peers fill it.
    public static readonly SyncSettings Bounds = SyncSettings.Default with
    {
        PendingEntriesMax = 5_000, PendingEntriesPerPeerMax = 3_000, NativeStageEntries = 1_000, PendingPayloadBytesMax = 1 << 20, PeersMax = 32, WaitingBytesMax = 100_000, WaitingBytesOfAllMax = 1 << 20, InFlightBytesPerPeerMax = 100_000,
    };

    /// <summary>Under what others reach it.</summary>
    public PeerAddress Address => new(Tab.Identity.KeyId.Hash, new($"ws://{Name}"));

    public void Start()
    {
        var random = new SeededRandom(_seed + ++_life);
        if (_life > 1) _written.UnionWith(Tab.Replicas.OwnEntries);
        Waits.OnStarted();
        var environment = new PeerEnvironment(Time, random, IsStepped: true)
        {
            Waits = Waits,
            Sync = _seed % 3 == 0 ? Bounds with { PendingPayloadBytesMax = 64 << 10 } : Bounds,
            UnloadAfter = UnloadsObjects ? TimeSpan.FromMilliseconds(100) : null,
            Snapshots = _world.HasSnapshotsOnDisk ? new(IdleEntriesMin: 4 + (_seed & 15), ClosingEntriesMin: 2) : null,
        };
        if (_seed % 5 < 2) environment = environment with { Dialling = environment.Dialling.ForPage() };
        if (_world.Attachments is { } rules)
            environment = environment with { Attachments = rules, FreeBytes = FreeBytes, ResultDelay = TimeSpan.FromMilliseconds(1) };
        if (_world.HasHub && (this == _world.Honest[0] || _seed % 11 < 4)) environment = environment with { Rank = CopyRank.Listening };
        Tab = new(OpenJournal(), address => _world.ConnectAsync(Name, address), _seed % 2 == 0 ? Verify : null, _types, environment);
        Tab.Logged += OnNoted;
        _copies = new(Tab.Replicas);
        if (_life == 1) FirstDisk = Disk.Copy();
        MostOpen = 0;
        Subscribers.Clear();
        IsUp = true;
    }

    /// <summary>The process is gone, and what was under way.</summary>
    public void Die()
    {
        if (!IsUp) return;
        IsUp = false;
        _world.World.Trace($"{Name} dies");
        foreach (var wire in _world.Wires.Where(wire => wire.One.Owner == Name || wire.Other.Owner == Name).ToArray()) wire.Break();
    }

    /// <summary>Starts again if it is not there, and dials as before.</summary>
    public void Restart(Team team)
    {
        if (IsUp) return;
        Restart();
        team.Follow(this);
    }

    /// <summary>The same for one that has nothing to follow but what its disk names.</summary>
    public void Restart()
    {
        if (IsUp) return;
        Start();
        foreach (var other in _dialled) Tab.AddPeer(other);
        _world.World.Trace($"{Name} is back");
    }

    public bool Step()
    {
        if (!IsUp || IsSuspended || !Tab.Loop.HasWork) return false;   // reading a thread's clock is a system call
        long before = GC.GetAllocatedBytesForCurrentThread() - AllocatedByDisks;
        var work = ThreadTime.Start();
        bool did = Tab.Loop.Step();
        MostOpen = Math.Max(MostOpen, Tab.Replicas.Open.Count);
        AllocatedAtOnce = GC.GetAllocatedBytesForCurrentThread() - AllocatedByDisks - before;
        Allocated += AllocatedAtOnce;
        long second = (long)_world.World.Now.TotalSeconds;
        if (second != _second) (_second, AllocatedOfLate, WorkedOfLate) = (second, 0, TimeSpan.Zero);
        AllocatedOfLate += AllocatedAtOnce;
        WorkedOfLate += work.Elapsed;
        if (IsUp && _seed % 4 < 2) Subscribers.Look(Tab.Replicas);
        return did;
    }

    /// <summary>Most objects that it has had open at a time since it started.</summary>
    public int MostOpen { get; private set; }

    /// <summary>Bytes that it has allocated.</summary>
    public long Allocated { get; private set; }

    /// <summary>Those of its last step.</summary>
    public long AllocatedAtOnce { get; private set; }

    /// <summary>Bytes that have passed its connections.</summary>
    public long Traffic { get; private set; }

    /// <summary>Bytes that it has allocated in this second of the virtual clock.</summary>
    public long AllocatedOfLate { get; private set; }

    /// <summary>Processor time that it has needed in this second of the virtual clock.</summary>
    public TimeSpan WorkedOfLate { get; private set; }

    public void Count(int bytes) => Traffic += bytes;

    /// <summary>Treats the caller as a peer that this one stays connected to.</summary>
    public void Take(IFrameTransport frames) => Tab.Accept(frames, null);

    /// <summary>Leaves the requests to the caller, as a node does on each incoming connection.</summary>
    public void TakeFromStranger(IFrameTransport frames) => Tab.Accept(frames, null, (owner, id, accepted, origin, declined) =>
        new SessionDriver(owner, id, accepted, origin with { RequestedTopics = [] }, declined));

    public bool Dials(HonestPeer other) => _dialled.Contains(other.Address);

    public void Dial(HonestPeer other)
    {
        _dialled.Add(other.Address);
        Tab.AddPeer(other.Address);
    }

    /// <summary>Makes an object; it is here when that returns.</summary>
    /// <param name="create">Its create payload.</param>
    /// <param name="rules">Which version of the original it follows; null for none.</param>
    public ContentHash Create(Literal.Map create, RuleSet? rules = null)
    {
        var entry = TypeRegistry.BuiltIn.CreateEntry(create, rules);
        Tab.Loop.Post(() => Tab.Replicas.GetOrOpen(entry.Hash).Handle(new ObjectProtocol.CreateWith(entry) { Rules = rules }, new TaskCompletionSource<object>()));
        if (!UnloadsObjects) Subscribers.Follow(entry.Hash);
        _world.Pump();
        return entry.Hash;
    }

    /// <summary>Has it here from now on.</summary>
    /// <param name="id">The object.</param>
    /// <param name="rules">Which version of the original it is shared with, as an invitation says; null for none.</param>
    public void Follow(ContentHash id, RuleSet? rules = null) => Tab.Loop.Post(() =>
    {
        try
        {
            if (rules is not null && !Tab.Replicas.Has(id)) ReplicaStorage.SaveOriginalVersion(Tab.Journal, id, rules.Name);
            _failedJoins.Remove(id);
            // A real peer's KeyMaintenance loads changed private objects after a start. It needs threads, so it does not run here.
            bool staysUnloaded = UnloadsObjects && !PrivateObjects.IsPrivate(Tab.Journal, id);
            if (staysUnloaded && Tab.Replicas.Unloaded.Find(id) is not null) return;
            Tab.Replicas.Request(id);
            if (!UnloadsObjects) Subscribers.Follow(id);
        }
        catch (JournalException)
        {
            _failedJoins.Add(id);
            _world.World.After(TimeSpan.FromSeconds(1), () => { if (IsUp) Follow(id, rules); });   // the disk is full: people try again
        }
    });

    /// <summary>Holds a part of an object from now on, without its history.</summary>
    public void TakePart(ContentHash id, PartTerms terms, RuleSet? rules) => Tab.Loop.Post(() =>
    {
        if (new StoredPart(Tab.Journal, id).Terms?.Text == terms.Text) return;
        if (!TryNameRules() || Tab.Replicas.FollowPartialCopy(id, terms) is { Code: RejectCode.NotStored })
            _world.World.After(TimeSpan.FromSeconds(1), () => { if (IsUp) TakePart(id, terms, rules); });

        bool TryNameRules()
        {
            try
            {
                if (rules == RuleSet.D3c0937) ReplicaStorage.SaveOriginalVersion(Tab.Journal, id, RuleSet.D3c0937.Name);
                return true;
            }
            catch (JournalException)
            {
                return false;
            }
        }
    });

    /// <summary>Deletes an object, and joins it again.</summary>
    public void Rejoin(ContentHash id, RuleSet? rules)
    {
        if (!IsUp) return;
        _ = Tab.DropAsync(id);
        _world.Pump();
        if (!IsUp) return;
        // It knows nothing any more of what its peers have done, and nobody else can have it begin anew.
        (AllocatedOfLate, WorkedOfLate) = (0, TimeSpan.Zero);
        Follow(id, rules);
    }

    /// <summary>Writes, and notes what is acknowledged: that is when the disk has it.</summary>
    /// <param name="id">The object.</param>
    /// <param name="command">The write.</param>
    /// <param name="made">Told the entry, before it is stored.</param>
    public void Write(ContentHash id, IObjectCommand command, Action<ContentHash>? made = null)
    {
        if (!IsUp) return;
        Tab.Loop.Post(() =>
        {
            // A failed join gives no handle. Opening the object by its id would fetch it without the invitation's rules.
            if (_failedJoins.Contains(id)) return;
            var (open, answer) = (Tab.Replicas.GetOrOpen(id), new TaskCompletionSource<object>());
            int? before = open.Local?.Replica.Log.Count;
            open.Handle(new ObjectProtocol.Apply(command), answer);
            if (EntryOf(answer.Task, open.Local?.Replica.Log, before) is not { } entry) return;
            _world.Wrote?.Invoke(this, id, entry);
            made?.Invoke(entry);
            if (id == Papers) return;
            // A caller of a node takes the object's word, and a call of a page that of the commit. Both have to be true.
            _ = AcknowledgeAsync(answer.Task, id);
            _ = AcknowledgeAsync(Tab.Replicas.WhenStoredAsync(), id, entry);
        });
        _world.Pump();
    }

    /// <summary>Whether its store has the beginning of an object.</summary>
    public bool Has(ContentHash id) => Tab.Journal.Contains(id, id);

    /// <summary>What it has of an object; null if nothing.</summary>
    public LocalObject? Find(ContentHash id) => _copies.Find(id);

    // Such a peer shows no object to a user, so it loads one only to write or to sync.
    private bool UnloadsObjects => _seed % 13 < 4;

    private long AllocatedByDisks => Disk.Allocated + (PieceDisk == Disk ? 0 : PieceDisk.Allocated);

    // A browser does not tell.
    private long? FreeBytes() => _seed % 7 < 2 ? null : PieceDisk.Room - PieceDisk.Length;

    private FileJournal OpenJournal()
    {
        var files = Array.ConvertAll(Disks, disk => disk.Open());
        // The keeper of attachments catches all exceptions. A process that dies in one file writes no more to the other.
        foreach (var disk in _world.HasAlbum ? Disks : []) disk.Crashed = Crash;
        var journal = new FileJournal(files[0], files.ElementAtOrDefault(1), packing: _seed % 17 < 12 ? VirtualDisk.SmallBlocks : null);
        if (!_world.HasSnapshotsOnDisk) journal.Snapshots = _snapshots;
        return journal;

        void Crash()
        {
            foreach (var open in files) open.Dispose();
            Die();
        }
    }

    // The answer comes with the commit, and the world has to know of the entry before.
    private static ContentHash? EntryOf(Task<object> answer, DagLog? log, int? countBefore)
    {
        if (answer.IsCompletedSuccessfully) return (answer.Result as ObjectProtocol.Applied)?.Entry;
        return log?.Count > countBefore ? log!.HashOf(log.Count - 1) : null;
    }

    private async Task AcknowledgeAsync(Task<object> answer, ContentHash id)
    {
        if (await answer.ConfigureAwait(false) is ObjectProtocol.Applied(var entry)) Acknowledged.Add((id, entry));
    }

    private async Task AcknowledgeAsync(Task<Reject?> stored, ContentHash id, ContentHash entry)
    {
        if (await stored.ConfigureAwait(false) is null) Acknowledged.Add((id, entry));
    }

    // As nodes and some browsers do; the other peers verify each signature when they judge.
    private static Task<IReadOnlyList<SignatureClaim>> Verify(IReadOnlyList<SignatureClaim> claims) => Task.FromResult(SignatureClaim.Verify(claims));

    /// <summary>Raised for each warning, in every life of the peer.</summary>
    public event Action<string>? Warned;

    private void OnNoted(string what)
    {
        Warned?.Invoke(what);
        _world.World.Trace($"{Name}: {what.Split('\n')[0]}");   // a stack is not always the same
        if (_world.HasAlbum && !IsUp) return;
        if (WasFull && what.Contains("a peer waits for", StringComparison.Ordinal)) return;   // a hub without room says so
        if (what.Contains(nameof(CrashException), StringComparison.Ordinal)) Die();
        else if (what.StartsWith("attachment maintenance failed", StringComparison.Ordinal) && !what.Contains("the disk is full", StringComparison.Ordinal))
            _world.Found(new("keeper", $"{Name}: {what}"));
        else if (what.StartsWith("a step failed", StringComparison.Ordinal) || what.StartsWith("a call failed", StringComparison.Ordinal))
            throw new InvalidOperationException($"{Name}: {what}");
    }
}
