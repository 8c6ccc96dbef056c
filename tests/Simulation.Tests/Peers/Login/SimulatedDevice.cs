using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A user's device. It runs the real login client and the real replay.</summary>
internal class SimulatedDevice : SimulatedProcess
{
    private readonly List<RejectedWrite> _dismissed = [];
    private readonly List<(string? Payload, string Reason)> _serverRefusals = [];
    private OpenViewCheck? _view;
    private bool _isSignedOut, _isOpenScheduled;

    public SimulatedDevice(ServerWorld world, string name, AppUser user) : base(world, name)
    {
        Login = world.App.LogIn(user);
        user.Devices.Add(this);
    }

    public KeyId Key => Peer.Identity.KeyId;

    /// <summary>The login with which the device connects.</summary>
    public AppLogin Login { get; private set; }

    public AppUser User => Login.User;

    /// <summary>The access to the main collection, according to the app's own database.</summary>
    public Access Access => Login.AccessTo(ServerWorld.CollectionName);

    /// <summary>True from an attempt to sign out until its refusal, or until the store is deleted.</summary>
    public bool IsSigningOut { get; private set; }

    /// <summary>True if the user has lost the right to write at some time.</summary>
    public bool WasDemoted { get; set; }

    /// <summary>True if the server has retired a key of the device at some time.</summary>
    public bool WasRetired { get; set; }

    /// <summary>True if the device's own disk was restored from a backup.</summary>
    public bool WasRestored { get; private set; }

    public bool IsOffline { get; set; }

    /// <summary>True if the device never connects again.</summary>
    public bool IsLost { get; private set; }

    public override ContentHash? CollectionId => Collection?.Id;

    /// <summary>The sync state that the app would show, without the connection status.</summary>
    public SyncState? State => Collection?.State;

    /// <summary>True if the app would show that it is online and that everything is saved.</summary>
    public bool ShowsSaved => IsUp && !IsSigningOut && Collection is { } open
        && Peer.Login.States.CurrentStateOf(open) is { Status: SyncStatus.Online, Unsaved: 0 } state && state.Access == Access;

    /// <summary>The refused writes that the user was shown, including the dismissed ones. A lost device may have closed its copy for good.</summary>
    public IEnumerable<RejectedWrite> Refused => IsLost && State is null ? _dismissed : _dismissed.Concat(State!.Refused);

    /// <summary>Returns true if the server has sent this device a refusal of the write, or of an entry that the device no longer had.</summary>
    public bool HasServerRefused(TrackedWrite write, string reason) =>
        _serverRefusals.Exists(refusal => refusal.Reason == reason && refusal.Payload?.Contains(write.Token, StringComparison.Ordinal) != false);

    public void OnRefused(LoginMessage.Refused refused)
    {
        var scope = IsUp ? CopyOf(refused.Name)?.Replica.Object?.Scope : null;
        _serverRefusals.Add((scope is not null && scope.Log.TryIndex(refused.Entry, out int entry) ? $"{scope.PayloadOf(entry)}" : null, refused.Reason));
    }

    /// <summary>True if the app can show the collection with its items.</summary>
    public bool IsOpen => IsShown(Collection) && Copy?.Count > 1;

    protected ServerCollection? Collection => Find(ServerWorld.CollectionName);

    /// <summary>Returns the sync state of a collection, or null if the device does not hold it.</summary>
    public SyncState? StateOf(string name) => Find(name)?.State;

    public LocalObject? CopyOf(string name) => Find(name)?.Id is { } id ? CopyOf(id) : null;

    /// <summary>Returns true if the device has heard that its own write is saved.</summary>
    /// <remarks>The number of unsaved writes is not enough, because it leaves out those of a retired key.</remarks>
    public bool KnowsAsSaved(TrackedWrite write)
    {
        var log = Copy!.Replica.Log;
        if (FindEntryOrReplay(write) is not { } entry) return State!.Unsaved == 0;
        // The saved version moves back when a restored server announces its heads, but the receipts stay.
        if (log.Includes(Collection!.Receipts.Covered(log), entry)) return true;
        return log.TryVersion(Collection.Saved, out var saved) && log.Includes(saved, entry);
    }

    public void SetOffline(bool isOffline)
    {
        IsOffline = isOffline;
        if (isOffline) World.Disconnect(this);
        else Post(Peer.DialNow);
    }

    public void Lose()
    {
        World.Clock.Trace($"{Name} is lost");
        IsLost = true;
        World.Disconnect(this);
    }

    /// <summary>Connects with a new login.</summary>
    public void LogIn()
    {
        Trace("logs in");
        Login = World.App.LogIn(User);
        World.Disconnect(this);
        World.Clock.After(TimeSpan.FromMilliseconds(10), () => Post(Peer.DialNow));
    }

    /// <summary>Dismisses the refused writes, and signs out if the library allows that. The device then begins anew, with an empty store.</summary>
    public void TrySignOut() => Post(() =>
    {
        if (!IsSigningOut && TryDismiss()) Observe(SignOutAsync());
    });

    /// <summary>Writes to another collection than the main one, if the device has it open.</summary>
    public void Write(string name, IObjectCommand command, Action onStored) => Post(() =>
    {
        if (Find(name) is { Id: { } id } collection && IsShown(collection)) Observe(WriteAsync(id, command, onStored));
    });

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
        if (!TryDismiss()) return;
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
        RepeatDeclinedOpen();
    }

    protected override void OnStarted()
    {
        _view = null;
        Open();
        Post(StartLogin);
    }

    private int? FindEntryOrReplay(TrackedWrite write)
    {
        if (write.Entry is not { } hash) return null;
        var (log, target) = (Copy!.Replica.Log, Copy.Replica.Object!);
        if (log.TryIndex(hash, out int original)) return original;
        string id = WriteIds.Of(Literal.Map.Empty, hash);
        for (int entry = log.Count - 1; entry > 0; entry--)
        {
            string other = Collection!.Rules.WriteIdOf(target, entry);
            if (other == $"{hash}" || WriteIds.WithoutRevision(other) == id) return entry;
        }
        return null;
    }

    // The library repeats the request only for a collection that it has. A first open fails with Declined, and the app tries again later.
    private void RepeatDeclinedOpen()
    {
        if (_isOpenScheduled || !IsUp || Peer.Login.Find(ServerWorld.CollectionName) is not { Id: null, Answer.Error: not null }) return;
        _isOpenScheduled = true;
        World.Clock.After(TimeSpan.FromSeconds(5), () =>
        {
            _isOpenScheduled = false;
            if (IsUp && Collection is null) Open();
        });
    }

    // A new store cannot record its owner on a full disk. An app's call then fails, and the app tries again later.
    private void StartLogin()
    {
        try
        {
            Peer.Login.Start(new($"ws://{World.HostName}"), World.Server.WelcomeFor(this));
        }
        catch (JournalException failure) when (failure.Fault == JournalFault.Full)
        {
            World.Clock.After(TimeSpan.FromSeconds(1), () => Post(StartLogin));
        }
    }

    protected override void OnCrashed()
    {
        if (_isSignedOut) Disk.PutBack([]);
        (IsSigningOut, _isSignedOut) = (false, false);
    }

    private bool IsShown(ServerCollection? collection) => !_isSignedOut && collection is { State: not null, IsNamed: true, IsGone: false };

    private ServerCollection? Find(string name) => Peer.Login.Find(name) is { Id: not null } collection ? collection : null;

    // The writes of a revoked key are not dismissed, because only the device's log can identify them at the end of the run.
    private bool TryDismiss()
    {
        if (!IsOpen || Peer.Login.States.ComputeState(Collection!) is not { Rejected: [] } state) return false;
        _dismissed.AddRange(state.Refused);
        if (Disk.Room == long.MaxValue) Peer.Login.Dismiss(CollectionId!.Value);
        return true;
    }

    // The library's wait for the server's confirmation would use the thread pool, so it is left out.
    private async Task SignOutAsync()
    {
        var peer = Peer;
        IsSigningOut = true;
        User.Changes++;
        try
        {
            await peer.Login.BeginSignOutAsync(lose: false).ConfigureAwait(false);
            if (!IsUp || peer != Peer) return;
            Trace("signs out");
            _isSignedOut = true;
            World.Clock.After(TimeSpan.FromMilliseconds(200), () => { if (peer == Peer) Crash(); });
        }
        catch (HhsException refused)
        {
            Trace($"cannot sign out: {refused.Message}");
            if (peer == Peer) IsSigningOut = false;
        }
    }

    private async Task WriteAsync(ContentHash id, IObjectCommand command, Action onStored)
    {
        object response = await RequestAsync(id, new ObjectProtocol.Apply(command)).ConfigureAwait(false);
        Trace($"{(response is ObjectProtocol.Applied ? "has stored" : "cannot write")} {command} in {id.Short}");
        if (IsUp && response is ObjectProtocol.Applied) onStored();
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
        if (!IsUp || response is not ObjectProtocol.Applied(var stored)) return;
        foreach (var write in call.Writes) (write.IsAcknowledged, write.Entry) = (true, stored);
    }
}
