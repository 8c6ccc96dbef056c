using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Login;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>An app's server with one collection. The gate, the sync and the store are real. The sockets and the rights are models.</summary>
internal sealed class SimulatedServer(ServerWorld world) : SimulatedProcess(world, "server")
{
    private readonly Dictionary<KeyId, ServerSocket> _sockets = [];
    private Entry[] _creates = [];
    private byte[]? _backup;

    public override ContentHash? CollectionId => Id;

    public ContentHash Id => _creates[^1].Hash;

    public ContentHash PermissionsId => _creates[0].Hash;

    /// <summary>The ids of the collection and its permissions. A space holds its own permissions.</summary>
    public ContentHash[] ObjectIds => Id == PermissionsId ? [Id] : [Id, PermissionsId];

    public ServerRights Rights => field ??= new(this);

    public ReceiptIssuer Receipts => field ??= new(Peer.Identity);

    public AdmissionCheck Admissions => field ??= new(World);

    public bool WasRestored { get; private set; }

    protected override FindCheck Checks => (target, _, _) => World.IsChecked && target.Id == Id ? World.Rules : null;

    public LoginMessage.Welcome WelcomeFor(SimulatedDevice device) => new(device.Name, Peer.Identity.KeyId) { Version = LoginMessage.CurrentVersion };

    public ServerSocket? SocketOf(KeyId device) => _sockets.GetValueOrDefault(device);

    public void Accept(SimulatedDevice device, IFrameTransport wire) => Post(() =>
    {
        SocketOf(device.Key)?.Close("the device has connected again");
        (_sockets[device.Key] = new(World, device, wire)).Start();
    });

    /// <summary>Offers the collection to exactly those devices that have opened it on their current socket.</summary>
    public void UpdateAllowLists()
    {
        KeyId[] allowed = [Peer.Identity.KeyId, .. _sockets.Where(socket => socket.Value.HasOpened).Select(socket => socket.Key)];
        foreach (var id in ObjectIds) Peer.SetAllowListAsync(id, allowed).GetAwaiter().GetResult();
    }

    public void CreateCollection()
    {
        foreach (var create in _creates) Apply(create.Hash, new ObjectProtocol.CreateWith(create));
        foreach (var command in World.Workload.InitialWrites(Id)) Write(Id, command);
    }

    public void Write(ContentHash id, params IObjectCommand[] commands) => Apply(id, new ObjectProtocol.ApplyAll(commands));

    /// <summary>Sends a request that must succeed, and commits it.</summary>
    public void Apply(ContentHash id, object request)
    {
        var response = RequestAsync(id, request);
        if (Peer.Replicas.Commit() is { } error) throw new IOException(error.Detail);
        if (response is { IsCompleted: true, Result: ObjectProtocol.Refused(var why) }) throw new InvalidOperationException($"{request}: {why}");
    }

    public bool Ask(ContentHash id, IObjectQuery query) => (bool)query.Answer(Driver(id).Object!, Driver(id).Local!.VisibleVersion);

    public void BackUp() => _backup = Disk.Copy();

    public void Restore()
    {
        Crash();
        Disk.PutBack(_backup!);
        WasRestored = true;
        foreach (var device in World.Devices) device.HadUnsavedAtRestore |= device.State?.Unsaved != 0;
    }

    public override void CheckAfterStep()
    {
        if (World.IsChecked) Admissions.CheckNewEntries();
    }

    protected override void OnStarted()
    {
        _sockets.Clear();
        _creates = [.. World.Workload.CreatePayloads(Peer.Identity.PublicKey).Select(payload => TypeRegistry.BuiltIn.CreateEntry(payload, null))];
    }
}
