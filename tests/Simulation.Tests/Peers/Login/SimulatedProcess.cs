using System.Text;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Protocols.Tests.Sync;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A process with a <see cref="LoopPeer"/> and a disk. After a crash, it restarts from the disk alone.</summary>
internal abstract class SimulatedProcess
{
    private readonly SeededRandom _random;
    private IStoreFile? _file;
    private StoredCopies _copies = null!;

    protected SimulatedProcess(ServerWorld world, string name)
    {
        (World, Name) = (world, name);
        int seed = world.Random.Next();
        (_random, UnloadsObjects) = (new(seed), this is SimulatedDevice && seed % 2 == 0);
        Disk = new(new Random(world.Random.Next())) { Crashed = Crash };
    }

    public string Name { get; }

    public VirtualDisk Disk { get; }

    public LoopPeer Peer { get; private set; } = null!;

    public bool IsUp { get; private set; }

    /// <summary>Whether this is a device without an open view, which loads the collection only to write or to sync.</summary>
    public bool UnloadsObjects { get; }

    /// <summary>The messages of this process that the server loses. While it is null, a stall fails the run.</summary>
    public ServerLoss? Loss { get; set; }

    /// <summary>The id of the collection; null until this process knows it.</summary>
    public abstract ContentHash? CollectionId { get; }

    /// <summary>This process's copy of the collection; null until it is stored.</summary>
    public LocalObject? Copy => CollectionId is { } id ? CopyOf(id) : null;

    protected ServerWorld World { get; }

    public LocalObject? CopyOf(ContentHash id) => (_copies.Find(id) ?? Peer.Replicas.Find(id)?.Local) is { Durable.Count: > 0 } copy ? copy : null;

    public void Start()
    {
        if (IsUp) return;
        IsUp = true;
        Trace("starts");
        var environment = PeerEnvironment.Default with
        {
            Time = new VirtualTime(World.Clock), Random = _random, IsStepped = true, ResultDelay = TimeSpan.FromMilliseconds(1),
            UnloadAfter = UnloadsObjects ? TimeSpan.FromMilliseconds(100) : null,
        };
        try
        {
            _file = Disk.Open();
            Peer = new(new FileJournal(_file, packing: VirtualDisk.SmallBlocks), _ => World.ConnectAsync(this), environment: Configure(environment),
                createLogin: PeerLogin.Create);
        }
        catch (Exception) when (!IsUp)
        {
            return;   // The process crashed while it opened its store.
        }
        Peer.Logged += OnLogged;
        _copies = new(Peer.Replicas);
        OnStarted();
    }

    /// <summary>Kills the process, and schedules its restart.</summary>
    public void Crash()
    {
        if (!IsUp) return;
        Trace("crashes");
        IsUp = false;
        _file!.Dispose();
        World.Disconnect(this);
        OnCrashed();
        World.Clock.After(World.Clock.Between(50, 1_500), Start);
    }

    /// <summary>Runs the queued work. Returns false if there was none.</summary>
    public bool Step() => IsUp && Peer.Loop.Step();

    /// <summary>Checks the invariants that must hold after each step.</summary>
    public abstract void CheckAfterStep();

    /// <summary>Queues work on the event loop. The work is lost if the process crashes first.</summary>
    public void Post(Action work)
    {
        if (IsUp) Peer.Loop.Post(() => { if (IsUp) work(); });
    }

    /// <summary>Sends a request to an object. Call it on the event loop. A write is answered when it is on the disk.</summary>
    public Task<object> RequestAsync(ContentHash id, object request)
    {
        var response = new TaskCompletionSource<object>();
        Driver(id).Handle(request, response);
        return response.Task;
    }

    /// <summary>Searches all bytes of the disk, including deleted records.</summary>
    public bool HasOnDisk(string text) => Disk.Contains(Encoding.UTF8.GetBytes(text));

    public bool HasFile(Photo file) => Peer.Journal.Contains(file.Id, file.Entries[^1].Hash);

    public void Trace(string text)
    {
        if (IsUp) World.Clock.Trace($"{Name} {text}");
    }

    /// <summary>Fails the run if a task fails, unless this process has crashed in the meantime.</summary>
    public void Observe(Task task)
    {
        var peer = Peer;
        // The continuation of a completed task would run on the thread pool, and race with the restart.
        if (task.IsCompleted) Check();
        else task.ConfigureAwait(false).GetAwaiter().OnCompleted(Check);

        void Check()
        {
            if (task.Exception is { } failure && IsUp && peer == Peer) World.Fail("exception", $"{Name}: {failure}");
        }
    }

    protected ObjectDriver Driver(ContentHash id) => Peer.Replicas.GetOrOpen(id);

    protected virtual PeerEnvironment Configure(PeerEnvironment environment) => environment;

    protected abstract void OnStarted();

    protected virtual void OnCrashed()
    {
    }

    private void OnLogged(string message)
    {
        if (!IsUp) return;
        Trace($"logs: {message.Split('\n')[0]}");
        bool isException = message.StartsWith("a step failed", StringComparison.Ordinal) || message.StartsWith("a call failed", StringComparison.Ordinal);
        if (isException) World.Fail("exception", $"{Name}: {message}");
        bool isStall = message.Contains(SyncWatchdog.NoProgress, StringComparison.Ordinal);
        if (isStall && Loss is null && this != World.Forger) World.Fail("stall", $"{Name}: {message}");
    }
}
