using Hhs.Actors;
using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>The login's decisions on one instance of an app: it holds the devices' sockets, and orders the changes of each user's rights.</summary>
/// <remarks>
/// <para>
/// The inputs are new sockets, the app's calls of <see cref="HhsUsers"/>, the results of checks, and the news of replaced collections.
/// Each <see cref="LoginSocket"/> answers one device, and <see cref="UserRights"/> changes the permissions.
/// All of them reach the node, the app and the clock only through <see cref="ILoginHost"/>, so the simulator runs this same code.
/// </para>
/// <para>Any thread may call this class. Only one change of a user's rights runs at a time.</para>
/// </remarks>
internal sealed class LoginServer
{
    private readonly LoginWorkQueue[] _userQueues;   // The hash of the user's id selects the queue.
    private readonly SocketTable _sockets = new();
    private long _changeCount;

    public LoginServer(ILoginHost host)
    {
        Host = host;
        _userQueues = [.. Enumerable.Range(0, 1024).Select(_ => new LoginWorkQueue(host))];
        PendingRights = new(this);
        OldData = new(host);
        Decisions = new(host, _sockets);
        Repeater = new(this);
        Marks = new(host, OldData);
        Addresses = new(host);
        WhileOpen = new(host);
        OldData.Approving += Marks.StoreFirst;
        host.Recovery.Started += OldData.OnRecoveryStarted;
        host.Recovery.Proved += Marks.OnRestoreProved;
        host.Recovery.ChecksResumed += () => _ = host.RunAsync(ResumeChecksAsync);
        host.Recovery.Erasures.Added += RecheckAll;
        host.Recovery.Ended += () => _ = host.RunAsync(ResumeAsync);
    }

    public ILoginHost Host { get; }

    public PendingRights PendingRights { get; }

    public OldDataReporter OldData { get; }

    public DecisionPublisher Decisions { get; }

    public DecisionRepeater Repeater { get; }

    public MarkIssuer Marks { get; }

    public ServedAddresses Addresses { get; }

    public WhileOpenCalls WhileOpen { get; }

    public RecoveryMonitor Monitor => LazyInitializer.EnsureInitialized(ref field, () => new(this));

    public IReadOnlyList<LoginSocket> Sockets => _sockets.All;

    /// <summary>How often this instance may have changed a user's logins or rights. Cached records may be outdated once it rises.</summary>
    public long ChangeCount => Interlocked.Read(ref _changeCount);

    /// <summary>Lets each user cause scans of 100,000 entries at once, and of 1,000 entries a second in the long run.</summary>
    public LogScanBudget LogScans { get; set; } = new(costPerEntry: TimeSpan.FromMilliseconds(1));

    public IReadOnlyList<LoginSocket> SocketsOf(ContentHash user) => _sockets.OfUser(user);

    /// <summary>Returns the progress of each socket of a device on this instance. It is null for a socket that has got no answer yet.</summary>
    public Task<DeviceProgress?[]> ReadProgressAsync(LoginDevice device) =>
        Task.WhenAll(SocketsOf(device.User).Where(socket => socket.Link.Key == device.Key).Select(socket => socket.Loop.CallAsync(socket.Progress.Read)));

    /// <summary>Returns the user of a device that is connected to this instance, or null.</summary>
    public ContentHash? UserOf(KeyId device) => _sockets.OfDevice(device) is [var socket, ..] ? socket.Link.User : null;

    public void Add(LoginSocket socket) => _sockets.Add(socket);

    public void OnIdentified(LoginSocket socket, KeyId device) => _sockets.SetDevice(socket, device);

    public void Remove(LoginSocket socket) => _sockets.Remove(socket);

    /// <summary>Asks the app's access callback again about all collections of a user, and lowers the rights where needed.</summary>
    public Task RefreshAsync(ContentHash user) => ChangeAsync(user, rights => rights.RefreshAsync());

    /// <summary>Revokes all rights and logins of a user.</summary>
    public Task RevokeAsync(ContentHash user) => RevokeAsync(user, DecisionKind.Revocation, rights => rights.RevokeAllAsync());

    /// <summary>Revokes a user, and deletes the records of the user's devices.</summary>
    public Task DeleteAsync(ContentHash user) => RevokeAsync(user, DecisionKind.UserDeletion, rights => rights.DeleteAsync());

    /// <summary>Repeats a revocation that a restore has lost. Later logins keep their rights. It waits for no socket, so queued work may call it.</summary>
    public Task RepeatRevocationAsync(ContentHash user, DateTimeOffset at, bool isDeletion) => WithUserLockAsync(user, rights =>
    {
        var records = new LoginRecords(Host.Journal);
        if (records.RevokedAt(user) is not { } stored || stored < at) records.Revoke(user, at);
        _ = RecheckEverywhereAsync(user);
        return rights.RepeatRevocationAsync(isDeletion);
    });

    /// <summary>Runs work on a user's rights under that user's lock, so that only one change per user runs at a time on this instance.</summary>
    public async Task WithUserLockAsync(ContentHash user, Func<UserRights, Task> work)
    {
        var rights = new UserRights(Host, user);
        try
        {
            await _userQueues[BitConverter.ToUInt16(user.ToBytes()) % _userQueues.Length].RunAsync(() => work(rights)).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Increment(ref _changeCount);
            if (rights.HasRevoked) _ = RecheckEverywhereAsync(user);
            // A change that was postponed for a recovery is made when that ends. It may have ended just before this change was stored, and so missed it.
            if (rights.HasPostponed && !Host.Recovery.Policy.HoldsAccessChanges) _ = PendingRights.FinishAsync(user);
        }
    }

    /// <summary>Makes a user's sockets on this instance recheck their access.</summary>
    public Task RecheckAsync(ContentHash user) => Task.WhenAll(SocketsOf(user).Select(socket => socket.RecheckAsync(haveRightsChanged: true)));

    /// <summary>Tells the devices that have a collection open that it was deleted or has a new generation. It does not block.</summary>
    public void OnReplaced(string name)
    {
        OldData.OnErased(name);
        Decisions.OnReplaced(name);
        foreach (var socket in _sockets.All) socket.Loop.Post(() => socket.Session.OnReplaced(name));
    }

    /// <summary>Passes a result of the app's check to the device's sockets. It does not block.</summary>
    public void Report(CheckReported report)
    {
        if (report.Outcome == CheckOutcome.Paused) Monitor.OnWriteHeld();
        foreach (var socket in _sockets.OfDevice(report.Device)) socket.Loop.Post(() => socket.Checks.Report(report));
    }

    // Runs when a recovery has ended. The postponed revocations come first, so that the paused writes of their keys are refused.
    private async Task ResumeAsync()
    {
        await PendingRights.FinishAsync().ConfigureAwait(false);
        RecheckAll();
        await Repeater.ForgetDueAsync().ConfigureAwait(false);
    }

    private async Task ResumeChecksAsync()
    {
        // The instance that runs an object may not know the new phase yet, and would pause the writes until the next regular check.
        if (Host.IsShared) await Host.DelayAsync(OtherInstancesDelay).ConfigureAwait(false);
        RecheckAll();
    }

    private void RecheckAll()
    {
        foreach (var socket in _sockets.All) _ = socket.RecheckAsync(haveRightsChanged: false);
    }

    // Cookies and tokens record their time only in whole seconds, so the revocation covers all logins until the current second ends.
    // The method returns only after that second, so that the user can then log in again.
    private async Task RevokeAsync(ContentHash user, DecisionKind kind, Func<UserRights, Task> revoke)
    {
        var end = DateTimeOffset.FromUnixTimeSeconds(Host.Time.GetUtcNow().ToUnixTimeSeconds() + 1);
        new DecisionRecords(Host.Journal).Revoke(new(kind, user, end.ToUnixTimeMilliseconds()), Host.Time.GetUtcNow());
        var published = Decisions.OnUserChangedAsync();
        var remaining = end - Host.Time.GetUtcNow();
        var secondOver = Host.DelayAsync(TimeSpan.FromMilliseconds(Math.Clamp(remaining.TotalMilliseconds, 0, 1000) + 20));
        await ChangeAsync(user, revoke).ConfigureAwait(false);
        await Task.WhenAll(published, secondOver).ConfigureAwait(false);
    }

    // The user's open sockets recheck their access first, so that a user who loses access receives no more data while the change is being stored.
    private async Task ChangeAsync(ContentHash user, Func<UserRights, Task> change)
    {
        await RecheckEverywhereAsync(user).ConfigureAwait(false);
        await WithUserLockAsync(user, change).ConfigureAwait(false);
    }

    // If the message to another instance is lost, that instance finds the change at its next periodic check.
    private Task RecheckEverywhereAsync(ContentHash user)
    {
        Host.NotifyOtherInstances(user);
        return RecheckAsync(user);
    }

    private static readonly TimeSpan OtherInstancesDelay = TimeSpan.FromSeconds(1);
}
