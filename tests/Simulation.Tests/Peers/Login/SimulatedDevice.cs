using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Peer;
using Hhs.Peer.Login;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A user's device. It runs the real login client and the real replay.</summary>
internal class SimulatedDevice(ServerWorld world, string name) : SimulatedProcess(world, name)
{
    private readonly List<RejectedWrite> _dismissed = [];
    private OpenViewCheck? _view;

    public KeyId Key => Peer.Identity.KeyId;

    /// <summary>The keys that the device has used in its requests. They stand for the server's records of authors.</summary>
    public HashSet<KeyId> WriterKeys { get; } = [];

    /// <summary>The user's access according to the app's own database, which a restore of the server does not affect.</summary>
    public Access Access { get; set; } = Access.Write;

    /// <summary>True if the user has lost the right to write at some time.</summary>
    public bool WasDemoted { get; set; }

    /// <summary>True if the server has retired a key of the device at some time.</summary>
    public bool WasRetired { get; set; }

    /// <summary>True if the device's own disk was restored from a backup.</summary>
    public bool WasRestored { get; private set; }

    public bool IsOffline { get; set; }

    public override ContentHash? CollectionId => Collection?.Id;

    /// <summary>The sync state that the app would show, without the connection status.</summary>
    public SyncState? State => Collection?.State;

    /// <summary>True if the app would show that it is online and that everything is saved.</summary>
    public bool ShowsSaved =>
        IsUp && Collection is { } open && Peer.Login.States.CurrentStateOf(open) is { Status: SyncStatus.Online, Unsaved: 0 } state && state.Access == Access;

    /// <summary>The refused writes that the user was shown, including the dismissed ones.</summary>
    public IEnumerable<RejectedWrite> Refused => _dismissed.Concat(State!.Refused);

    protected ServerCollection? Collection => Peer.Login.Collections.Values.FirstOrDefault();

    /// <summary>True if the app can show the collection with its items.</summary>
    protected bool IsOpen => Collection is { State: not null, IsNamed: true, IsGone: false } && Copy?.Count > 1;

    public void Write(Random random) => Write(() => World.Workload.NextUserWrite(this, random));

    public void Write(Func<WriteCall?> draw) => Post(() =>
    {
        if (IsOpen && draw() is { } call) Observe(WriteAsync(call));
    });

    /// <summary>Stores a small file, and then writes an item that refers to it.</summary>
    public void Attach(MapWorkload workload, Random random)
    {
        if (IsUp) Observe(AttachAsync(workload, random));
    }

    /// <summary>Dismisses the refused writes, and closes the collection if the library allows that.</summary>
    public void TryClose() => Post(() =>
    {
        if (!IsOpen || Peer.Login.States.ComputeState(Collection!) is not { Rejected: [] } state) return;
        _dismissed.AddRange(state.Refused);
        if (Disk.Room == long.MaxValue) Peer.Login.Dismiss(CollectionId!.Value);
        string? refusal = Peer.Login.Closer.TryClose(Collection!);
        Trace(refusal is null ? "has closed the collection" : $"cannot close: {refusal}");
        if (refusal is null) _view = null;
    });

    public void Restore(byte[] backup)
    {
        _dismissed.AddRange(State?.Refused ?? []);   // The user has seen these, even though the backup lacks them.
        Crash();
        Disk.PutBack(backup);
        WasRestored = true;
    }

    public void Open() => Post(() => Peer.Login.RequestOpen(Peer.Login.GetOrAdd(ServerWorld.CollectionName)));

    public override void CheckAfterStep()
    {
        if (World.Workload is MapWorkload && !UnloadsObjects && IsOpen) _view ??= new(World, this);
        _view?.Run();
    }

    protected override void OnStarted()
    {
        _view = null;
        Open();
        Post(() => Peer.Login.Start(new("ws://server"), World.Server.WelcomeFor(this)));
    }

    private async Task AttachAsync(MapWorkload workload, Random random)
    {
        var (peer, bytes) = (Peer, new byte[500]);
        random.NextBytes(bytes);
        using var content = new MemoryStream(bytes);
        try
        {
            var reference = await peer.AttachmentWriter.AddAsync(content, "photo.jpg", null, null, null, default).ConfigureAwait(false);
            if (peer == Peer) Write(() => workload.Attach(this, new(reference, bytes), random));
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.NotStored)
        {
            Trace("has no room for a file");
        }
    }

    private async Task WriteAsync(WriteCall call)
    {
        Trace($"{call.Description} {string.Join(", ", call.Writes)}");
        World.Writes.AddRange(call.Writes);
        object response = await RequestAsync(CollectionId!.Value, new ObjectProtocol.ApplyAll(call.Commands)).ConfigureAwait(false);
        Trace(response is ObjectProtocol.Applied(var entry) ? $"has stored {entry.Short}" : $"cannot write: {((ObjectProtocol.Refused)response).Why}");
        foreach (var write in call.Writes) write.IsAcknowledged = IsUp && response is ObjectProtocol.Applied;
    }
}
