using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Peer;
using Hhs.Peer.Login;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A user's device. It runs the real login client and the real replay.</summary>
internal class SimulatedDevice(ServerWorld world, string name) : SimulatedProcess(world, name)
{
    private OpenViewCheck? _view;

    public KeyId Key => Peer.Identity.KeyId;

    /// <summary>The user's access according to the app's own database, which a restore of the server does not affect.</summary>
    public Access Access { get; set; } = Access.Write;

    /// <summary>True if the user has lost the right to write at some time.</summary>
    public bool WasDemoted { get; set; }

    /// <summary>True if the server has retired a key of the device at some time.</summary>
    public bool WasRetired { get; set; }

    public bool HadUnsavedAtRestore { get; set; }

    /// <summary>True if a restored server has refused a write that it had accepted before, because the receipt never reached the device.</summary>
    public bool WasJudgedTwice { get; set; }

    public bool IsOffline { get; set; }

    public override ContentHash? CollectionId => Collection?.Id;

    /// <summary>The sync state that the app would show, without the connection status.</summary>
    public SyncState? State => Collection?.State;

    /// <summary>True if the app would show that it is online and that everything is saved.</summary>
    public bool ShowsSaved => IsUp && Collection is { IsAnswered: true, IsStateCurrent: true, State.Unsaved: 0 } && State!.Access == Access;

    protected ServerCollection? Collection => Peer.Login.Collections.Values.FirstOrDefault();

    public void Write(Random random) => Post(() =>
    {
        if (State is not null && Copy is not null) _ = WriteAsync(World.Workload.NextUserWrite(this, random));
    });

    public override void CheckAfterStep()
    {
        if (World.Workload is MapWorkload && State is not null) (_view ??= new(World, this)).Run();
    }

    protected override void OnStarted() => Post(() =>
    {
        _view = null;
        // The call cannot wait on a loop that is stepped by hand. Offline it ends at once, and the name is requested at each login.
        Peer.SetOnline(false);
        _ = Peer.Login.OpenAsync(ServerWorld.CollectionName, default).Exception;
        Peer.SetOnline(true);
        Peer.Login.Start(new("ws://server"), World.Server.WelcomeFor(this));
    });

    private async Task WriteAsync(WriteCall call)
    {
        Trace($"{call.Description} {string.Join(", ", call.Writes)}");
        World.Writes.AddRange(call.Writes);
        object response = await RequestAsync(CollectionId!.Value, new ObjectProtocol.ApplyAll(call.Commands)).ConfigureAwait(false);
        Trace(response is ObjectProtocol.Applied(var entry) ? $"has stored {entry.Short}" : $"cannot write: {((ObjectProtocol.Refused)response).Why}");
        foreach (var write in call.Writes) write.IsAcknowledged = IsUp && response is ObjectProtocol.Applied;
    }
}
