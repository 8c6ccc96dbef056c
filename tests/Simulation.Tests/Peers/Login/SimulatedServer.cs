using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Hosting;
using Hhs.Model.Hashing;
using Hhs.Peer;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Login;
using Hhs.Protocols.Mux;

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
    private ServedCollection _collection = new(new(), null, null);
    private bool _isChanging, _usesName = true;
    private byte[]? _backup;

    public override ContentHash? CollectionId => _collection.Id;

    public NameGeneration Generation => _collection.Generation;

    public ContentHash Id => _collection.Id!.Value;

    /// <summary>The ids of the collection and its permissions, if they exist. A space holds its own permissions.</summary>
    public ContentHash[] ObjectIds => [.. new[] { _collection.Id, _collection.Permissions }.OfType<ContentHash>().Distinct()];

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

    public void Accept(SimulatedDevice device, IFrameTransport wire)
    {
        // A LoopPeer has allow lists by key, and not by session. So a device can have only one socket.
        foreach (var earlier in _sockets.FindAll(socket => socket.Device == device)) earlier.Socket.End("the device has connected again");
        _sockets.Add(new(World, device, wire));
        _sockets[^1].Start();
    }

    public void OnEnded(SimulatedTransport socket)
    {
        _sockets.Remove(socket);
        socket.Socket.OnEnded();
    }

    /// <summary>Offers each of these objects to exactly the devices whose sockets allow it.</summary>
    public void UpdateAllowLists(IEnumerable<string> topics) => Post(() =>
    {
        foreach (var id in topics.Order(StringComparer.Ordinal).Select(topic => ContentHash.Parse(topic)).Where(id => Peer.Journal.Contains(id, id)))
        {
            var devices = _sockets.Where(socket => socket.Socket.Collections.Topics.Contains($"{id}")).Select(socket => socket.Key);
            Peer.SetAllowListAsync(id, [Peer.Identity.KeyId, .. devices]).GetAwaiter().GetResult();
        }
    });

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

    public void Forget() => Change(steps => steps.ForgetAsync(ServerWorld.CollectionName));

    /// <summary>Deletes the collection, or begins a new one under its name.</summary>
    public void SetDeleted(bool isDeleted)
    {
        _usesName = !isDeleted;
        Change(steps => isDeleted ? steps.DeleteAsync(ServerWorld.CollectionName) : Task.CompletedTask);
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

    public void BackUp()
    {
        if (!_isChanging) _backup = Disk.Copy();
    }

    public void Restore()
    {
        World.Limits.BeforeRestore();
        Crash();
        Disk.PutBack(_backup!);
    }

    public override void CheckAfterStep()
    {
        foreach (var socket in _sockets) socket.PollHandshake();
        if (World.IsChecked) Admissions.CheckNewEntries();
    }

    protected override PeerEnvironment Configure(PeerEnvironment environment) => environment with
    {
        Rank = CopyRank.Listening,
        Checks = (target, journal, _) =>
            World.IsChecked && new LoginRecords(journal).NameOf(target.Id) == ServerWorld.CollectionName ? new(World.Rules) : null,
    };

    protected override void OnStarted()
    {
        _sockets.Clear();
        _waiting.Clear();
        _isChanging = true;
        Host = new(World, Peer);
        Logins = new(Host);
        Host.Recovery.Load(label: null, hasEndpoint: true);
        Observe(Logins.Monitor.RunAsync(CancellationToken.None));
        UpdateAllowLists([.. Peer.Journal.Settings(StoreKeys.Audience).Select(list => list.Key[StoreKeys.Audience.Length..])]);
        Post(() => Observe(ChangeAsync(_ => Task.CompletedTask)));
        World.App.OnServerStarted();
    }

    private void Change(Func<GenerationSteps, Task> change) => Enqueue(() => Observe(ChangeAsync(change)));

    private async Task ChangeAsync(Func<GenerationSteps, Task> change)
    {
        _isChanging = true;
        var (host, steps) = (Host.Generations, Host.Steps);
        await change(steps).ConfigureAwait(false);
        var collection = await steps.OpenAsync(ServerWorld.CollectionName, mayReuse: _usesName).ConfigureAwait(false);
        await host.WithStoreAsync(() => Serve(collection)).ConfigureAwait(false);
    }

    private void Serve(ServedCollection collection)
    {
        bool isEmpty = collection.Id is { } id && Driver(id).Local!.Count == 1;
        if (isEmpty) Write(collection.Id!.Value, World.Workload.InitialWrites(collection.Id.Value));
        var previous = _collection;
        (_collection, _isChanging) = (collection, false);
        if (collection != previous)
        {
            Trace($"serves {collection.Id?.Short ?? "nothing"}");
            World.Erasure.OnChanged(previous.Generation);
            World.Limits.OnRightsChanged();
            BackUp();   // An older backup would leave the devices ahead, where they wait for the operator.
        }
        RunWaiting();
    }

    private void RunWaiting()
    {
        while (IsUp && !_isChanging && _waiting.TryDequeue(out var work)) work();
    }
}
