using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Attachments;
using Hhs.Model.Types.Capabilities;
using Hhs.Peer;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Login;
using Hhs.Protocols.Mux;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>An app's server with one collection.</summary>
/// <remarks>
/// The gate, the generations, the sync and the store are real. The sockets and the rights are models.
/// As on a real server, requests for the collection wait while it is being created, deleted or copied. Its sync goes on meanwhile.
/// </remarks>
internal sealed class SimulatedServer(ServerWorld world) : SimulatedProcess(world, "server")
{
    private readonly Dictionary<KeyId, ServerSocket> _sockets = [];
    private readonly Queue<Action> _waiting = [];
    private ServedCollection _collection = new(new(), null, null);
    private bool _isChanging, _usesName = true;
    private byte[]? _backup;

    public override ContentHash? CollectionId => _collection.Id;

    public NameGeneration Generation => _collection.Generation;

    public ContentHash Id => _collection.Id!.Value;

    public ContentHash PermissionsId => _collection.Permissions!.Value;

    /// <summary>The ids of the collection and its permissions, if they exist. A space holds its own permissions.</summary>
    public ContentHash[] ObjectIds => [.. new[] { _collection.Id, _collection.Permissions }.OfType<ContentHash>().Distinct()];

    /// <summary>True if the collection exists, and no step is pending.</summary>
    public bool IsServing => IsUp && !_isChanging && CollectionId is not null;

    /// <summary>True if devices must erase their copy when their user loses all access.</summary>
    public bool WipesOnLostAccess { get; set; }

    public ServerRights Rights => field ??= new(this);

    public ReceiptIssuer Receipts => field ??= new(Peer.Identity);

    public AdmissionCheck Admissions => field ??= new(World);

    public LoginMessage.Welcome WelcomeFor(SimulatedDevice device) => new(device.Name, Peer.Identity.KeyId) { Version = LoginMessage.CurrentVersion };

    public ServerSocket? SocketOf(KeyId device) => _sockets.GetValueOrDefault(device);

    public void Accept(SimulatedDevice device, IFrameTransport wire) => Post(() =>
    {
        SocketOf(device.Key)?.Close("the device has connected again");
        (_sockets[device.Key] = new(World, device, wire)).Start();
    });

    /// <summary>Offers each object to exactly those devices that have opened it on their current socket.</summary>
    public void UpdateAllowLists()
    {
        foreach (var id in ObjectIds)
        {
            var devices = _sockets.Where(socket => socket.Value.OpenedIds.Contains(id)).Select(socket => socket.Key);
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
        if (World.IsChecked) Admissions.CheckNewEntries();
    }

    protected override PeerEnvironment Configure(PeerEnvironment environment) => environment with
    {
        Rank = CopyRank.Listening,
        Checks = (target, _, _) => World.IsChecked && target is not (ReplicatedCapabilities or AttachmentObject) ? World.Rules : null,
    };

    protected override void OnStarted()
    {
        _sockets.Clear();
        _waiting.Clear();
        _isChanging = true;
        Post(() => Observe(ChangeAsync(_ => Task.CompletedTask)));
    }

    private void Change(Func<GenerationSteps, Task> change) => Enqueue(() => Observe(ChangeAsync(change)));

    private async Task ChangeAsync(Func<GenerationSteps, Task> change)
    {
        _isChanging = true;
        var host = new GenerationHost(World, Peer);
        var steps = new GenerationSteps(host);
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
            foreach (var socket in _sockets.Values) socket.Recheck();
        }
        RunWaiting();
    }

    private void RunWaiting()
    {
        while (IsUp && !_isChanging && _waiting.TryDequeue(out var work)) work();
    }
}
