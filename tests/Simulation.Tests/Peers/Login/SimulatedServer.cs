using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Hosting;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>An app's server with one main collection, and in some worlds with <see cref="KeptNotes"/>.</summary>
/// <remarks>
/// The sockets, the rights, the gate, the generations, the sync and the store are real.
/// As on a real server, requests for the collection wait while it is being created, deleted or copied. Its sync goes on meanwhile.
/// </remarks>
internal sealed class SimulatedServer(ServerWorld world) : SimulatedProcess(world, "server")
{
    private readonly List<SimulatedTransport> _sockets = [];
    private readonly Queue<Action> _waiting = [];
    private readonly Dictionary<ContentHash, IReadOnlyList<Entry>> _initialEntries = [];
    private ServedCollection _collection = new(new(), null, null);
    private bool _isChanging, _usesName = true;

    public override ContentHash? CollectionId => _collection.Id;

    public NameGeneration Generation => _collection.Generation;

    public ContentHash Id => _collection.Id!.Value;

    public IReadOnlyList<SimulatedTransport> Sockets => _sockets;

    /// <summary>True if the collection exists, and no step is pending.</summary>
    public bool IsServing => IsUp && !_isChanging && CollectionId is not null;

    /// <summary>The host of the present start.</summary>
    public SimulatedHost Host { get; private set; } = null!;

    public LoginServer Logins { get; private set; } = null!;

    public AdmissionCheck Admissions => field ??= new(World);

    public LoginMessage.Welcome WelcomeFor(SimulatedDevice device) =>
        new($"{device.User.Id}", Peer.Identity.KeyId) { Version = LoginMessage.CurrentVersion };

    /// <summary>Returns the objects of a name. Returns null if the server is down, if the name is unused, or if a step is pending.</summary>
    public ServedCollection? Find(string name)
    {
        if (name == ServerWorld.CollectionName) return IsServing ? _collection : null;
        if (!IsUp || !new LocalNames(Peer.Journal).TryFind(name, out var id)) return null;
        return new(new(), id, GenerationSteps.IdOf(Host.Generations.PayloadsOf(name, origin: 0, generation: 0)[0]));
    }

    /// <summary>Returns the main collection when no step is pending.</summary>
    public Task<ServedCollection> WhenServedAsync()
    {
        var served = new TaskCompletionSource<ServedCollection>();
        Enqueue(() => served.SetResult(_collection));
        return served.Task;
    }

    public void Accept(SimulatedDevice device, Wire.End wire)
    {
        // A LoopPeer has allow lists by key, and not by session. So a device can have only one socket.
        foreach (var earlier in _sockets.FindAll(socket => socket.Device == device)) Observe(earlier.Socket.EndAsync("the device has connected again"));
        _sockets.Add(new(World, device, wire));
        _sockets[^1].Start();
    }

    public void OnEnded(SimulatedTransport socket)
    {
        _sockets.Remove(socket);
        Observe(socket.Socket.OnEndedAsync());
    }

    /// <summary>Offers each of these objects to exactly the devices whose sockets allow it. Call it on the event loop.</summary>
    public void UpdateAllowLists(IEnumerable<string> topics)
    {
        foreach (var id in topics.Order(StringComparer.Ordinal).Select(topic => ContentHash.Parse(topic)).Where(id => Peer.Journal.Contains(id, id)))
        {
            var devices = _sockets.Where(socket => socket.Allows($"{id}")).Select(socket => socket.Key);
            Peer.SetAllowListAsync(id, [Peer.Identity.KeyId, .. devices]).GetAwaiter().GetResult();
        }
    }

    /// <summary>Queues work that runs on the event loop when no step is pending.</summary>
    public void Enqueue(Action work) => Post(() =>
    {
        _waiting.Enqueue(work);
        RunWaiting();
    });

    /// <summary>Queues a write of the app's own code. It is skipped while the collection is deleted.</summary>
    public void EnqueueWrite(Func<IObjectCommand> command) => Enqueue(() =>
    {
        if (IsServing) _ = RequestAsync(Id, new ObjectProtocol.Apply(command()));
    });

    public void Forget() => EraseAfterRecovery(steps => steps.ForgetAsync(ServerWorld.CollectionName));

    /// <summary>Deletes the collection, or begins a new one under its name.</summary>
    public void SetDeleted(bool isDeleted)
    {
        _usesName = !isDeleted;
        if (isDeleted) EraseAfterRecovery(steps => steps.DeleteAsync(ServerWorld.CollectionName));
        else Reopen();
    }

    /// <summary>Runs steps when no others are pending, and returns the main collection afterwards.</summary>
    public Task<ServedCollection> ChangeInTurnAsync(Func<GenerationSteps, Task> change)
    {
        var served = new TaskCompletionSource<ServedCollection>();
        Enqueue(() => Observe(RunAsync()));
        return served.Task;

        async Task RunAsync()
        {
            await ChangeAsync(change).ConfigureAwait(false);
            served.SetResult(_collection);
        }
    }

    public void Write(ContentHash id, params IReadOnlyList<IObjectCommand> commands) => Apply(id, new ObjectProtocol.ApplyAll(commands));

    /// <summary>Sends a request that must succeed, and commits it.</summary>
    public void Apply(ContentHash id, object request)
    {
        var response = RequestAsync(id, request);
        if (Peer.Replicas.Commit() is { } error) throw new IOException(error.Detail);
        if (response is { IsCompleted: true, Result: ObjectProtocol.Refused(var why) }) throw new InvalidOperationException($"{request}: {why}");
    }

    public bool Ask(ContentHash id, IObjectQuery query) => (bool)query.Answer(Driver(id).Object!, Driver(id).Local!.VisibleVersion);

    public override void CheckAfterStep()
    {
        foreach (var socket in _sockets) socket.PollHandshake();
        if (World.IsChecked) Admissions.CheckNewEntries();
        if (World.RestoresServer) World.Saved.OnServerStep();
        World.Recovery.OnServerStep();
    }

    protected override PeerEnvironment Configure(PeerEnvironment environment) => environment with
    {
        Rank = CopyRank.Listening,
        Checks = context => new ServerChecks(context, RulesOf(context.Local.Replica.Id, context.Local.Journal)),
    };

    private ObjectRules RulesOf(ContentHash id, IJournal journal) => new(World.IsChecked && IsMain(id, journal) ? World.Rules : null)
    {
        Repair = merged => { if (IsMain(id, journal) || id == CollectionId) World.Rules.Repair(merged); },
        WasRestored = () => Host.Recovery.Policy.MayHaveRecords,
    };

    private static bool IsMain(ContentHash id, IJournal journal) => new LoginRecords(journal).NameOf(id) == ServerWorld.CollectionName;

    protected override void OnCrashed() => Admissions.OnCrashed();

    protected override void OnStarted()
    {
        _sockets.Clear();
        _waiting.Clear();
        _isChanging = true;
        Host = new(World, Peer);
        Logins = new(Host);
        if (!TryLoadRecovery()) return;
        World.Recovery.OnServerStarted();
        Host.Recovery.Ended += Reopen;
        Observe(Logins.Monitor.RunAsync(CancellationToken.None));
        Post(() => UpdateAllowLists([.. Peer.Journal.Settings(StoreKeys.Audience).Select(list => list.Key[StoreKeys.Audience.Length..])]));
        Post(() => Observe(ChangeAsync(_ => Task.CompletedTask)));
        Observe(Host.RunAsync(Logins.PendingRights.FinishAsync));
        Observe(Host.RunAsync(Logins.Repeater.ForgetDueAsync));
        World.App.OnServerStarted();
    }

    private bool TryLoadRecovery()
    {
        try
        {
            Host.Recovery.Load(World.Backups.Label, hasEndpoint: true);
        }
        catch (Exception) when (!IsUp)
        {
            // The process crashed while it stored the recovery's state.
        }
        return IsUp;
    }

    private void Reopen() => Enqueue(() => Observe(ChangeAsync(_ => Task.CompletedTask)));

    private void EraseAfterRecovery(Func<GenerationSteps, Task> erase) => Enqueue(() =>
    {
        if (Host.Recovery.Policy.MayErase()) Observe(ChangeAsync(erase));
        else Host.Recovery.WaitForEndAsync().ConfigureAwait(false).GetAwaiter().OnCompleted(() => EraseAfterRecovery(erase));
    });

    private async Task ChangeAsync(Func<GenerationSteps, Task> change)
    {
        _isChanging = true;
        var (host, steps) = (Host.Generations, Host.Steps);
        await change(steps).ConfigureAwait(false);
        // During a recovery, the app leaves a deleted name to the devices, which may bring its later use back.
        var collection = await steps.OpenAsync(ServerWorld.CollectionName, mayReuse: _usesName && !Host.Recovery.Current.IsRunning).ConfigureAwait(false);
        await host.WithStoreAsync(() => Serve(collection)).ConfigureAwait(false);
    }

    private void Serve(ServedCollection collection)
    {
        bool isEmpty = collection.Id is { } id && Driver(id).Local!.Count == 1;
        if (isEmpty) Initialize(collection.Id!.Value);
        var previous = _collection;
        (_collection, _isChanging) = (collection, false);
        if (collection != previous)
        {
            Trace($"serves {collection.Id?.Short ?? "nothing"}");
            World.Erasure.OnChanged();
            World.Backups.Add();
        }
        RunWaiting();
    }

    // A restored server writes the same entries again. Otherwise the app itself would write its first items twice.
    private void Initialize(ContentHash id)
    {
        if (_initialEntries.TryGetValue(id, out var entries))
        {
            if (entries.Count > 0) Apply(id, new ObjectProtocol.Take(entries));
            return;
        }
        Write(id, World.Workload.InitialWrites(id));
        _initialEntries[id] = Driver(id).Local!.ReadLog(new(From: 1, int.MaxValue)).Entries;
    }

    private void RunWaiting()
    {
        while (IsUp && !_isChanging && _waiting.TryDequeue(out var work)) work();
    }
}
