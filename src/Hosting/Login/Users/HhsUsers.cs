using System.Collections.Concurrent;
using System.Text;
using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Telemetry;
using Hhs.Model.Hashing;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>
/// Refreshes and revokes the rights of the users of <c>MapHhs</c>. Inject it, and call it when a user's rights change. Source: docs/server/login.md.
/// </summary>
public sealed class HhsUsers
{
    private readonly IServiceProvider _services;
    private readonly HostedNode _host;
    private readonly ServedObjects _served;
    private readonly ConcurrentDictionary<LoginSocket, ContentHash> _sockets = new();
    // Locks that let only one change of a user's rights run at a time. The hash of the user's id selects the lock.
    private readonly SemaphoreSlim[] _userLocks = [.. Enumerable.Range(0, 1024).Select(_ => new SemaphoreSlim(1))];
    private int _isListening;
    private long _loginCount;

    internal HhsUsers(IServiceProvider services, HhsLoginOptions options, TimeProvider time)
    {
        (_services, Options, Time) = (services, options, time);
        _host = services.GetRequiredService<HostedNode>();
        _served = services.GetRequiredService<ServedObjects>();
        _served.Changed += OnReplaced;
        KeptFamilies = [.. services.GetServices<ServedName>().Where(served => served.Keep is not null)];
        foreach (var family in KeptFamilies) family.Keep!.RequireServices(services);
    }

    internal IReadOnlyList<ServedName> KeptFamilies { get; }

    internal HhsLoginOptions Options { get; }

    internal TimeProvider Time { get; }

    /// <summary>The number of logins that this instance has stored. Cached claims may be outdated once it changes.</summary>
    internal long LoginCount => Interlocked.Read(ref _loginCount);

    /// <summary>
    /// Calls the app's access callback again for all collections of a user, even for offline devices. Call this method after you change a user's rights.
    /// </summary>
    /// <remarks>
    /// Connected devices also get the new lists of <see cref="HhsBuilder.Keep"/>.
    /// If the access callback throws, this method throws the same exception, and you must call this method again.
    /// After restoring the server from a backup, let the devices sync before you call this method.
    /// When a user loses the right to write, all writes by that user that the server has not received are discarded. See docs/server/restore.md.
    /// </remarks>
    /// <param name="userId">The user's id. See <see cref="HhsLoginOptions.UserId"/>.</param>
    /// <param name="cancel">Cancels the wait, but the work continues.</param>
    public Task RefreshAsync(string userId, CancellationToken cancel = default) => ChangeAsync(HashOf(userId), async rights =>
    {
        await using var scope = CreateScope();
        await rights.RefreshAsync(scope).ConfigureAwait(false);
    }).WaitAsync(cancel);

    /// <summary>
    /// Revokes all rights of a user, and closes the user's connections. To get access again, the user needs a new login that the callback allows.
    /// </summary>
    /// <remarks>A connection that still uploads the files of saved writes closes after that upload. It gets no more data meanwhile.</remarks>
    /// <inheritdoc cref="RefreshAsync" path="/param"/>
    public Task RevokeAsync(string userId, CancellationToken cancel = default) =>
        RevokeAsync(HashOf(userId), rights => rights.RevokeAllAsync()).WaitAsync(cancel);

    /// <summary>Revokes a user like <see cref="RevokeAsync(string, CancellationToken)"/>, and deletes the user's devices, claims and rights.</summary>
    /// <remarks>The user's writes stay, with the user's id as their author, until you delete their collections or forget their history.</remarks>
    /// <inheritdoc cref="RefreshAsync" path="/param"/>
    public Task DeleteAsync(string userId, CancellationToken cancel = default) => RevokeAsync(HashOf(userId), rights => rights.DeleteAsync()).WaitAsync(cancel);

    /// <summary>Returns a user's devices, the most recently seen first, with the collections in which each is behind.</summary>
    /// <remarks>The status of a device that is connected to another instance can be as old as <see cref="HhsLoginOptions.CheckEvery"/>.</remarks>
    /// <inheritdoc cref="RefreshAsync" path="/param"/>
    public async Task<IReadOnlyList<DeviceStatus>> DevicesAsync(string userId, CancellationToken cancel = default)
    {
        var (user, access) = (HashOf(userId), RequireCallback());
        var node = await _host.NodeAsync(cancel).ConfigureAwait(false);
        return await Task.Run(() => new DeviceReport(node, this, access, user).BuildAsync(), cancel).WaitAsync(cancel).ConfigureAwait(false);
    }

    internal CallbackScope CreateScope() => new(_services, Options.CallbackTimeout);

    internal static ContentHash HashOf(string userId) => ContentHash.Of(Encoding.UTF8.GetBytes($"hhs-actors/user {ArgumentChecks.NotNull(userId)}"));

    internal IReadOnlyList<LoginSocket> SocketsOf(ContentHash user) => [.. _sockets.Where(socket => socket.Value == user).Select(socket => socket.Key)];

    internal void Add(LoginSocket socket, ContentHash user, HhsNode node)
    {
        _sockets[socket] = user;
        if (Interlocked.Exchange(ref _isListening, 1) != 0 || !node.IsShared) return;
        var listener = node.System.ActorOf(Props.Create(() => new NewsActor(this)), "hhs-users");
        node.System.EventStream.Subscribe(listener, typeof(UserChanged));
        node.System.EventStream.Subscribe(listener, typeof(CheckReported));
        node.System.EventStream.Subscribe(listener, typeof(CollectionReplaced));
    }

    internal void CountLogin() => Interlocked.Increment(ref _loginCount);

    /// <summary>Passes a result of the app's check to the device's sockets on all cluster nodes. It does not block.</summary>
    internal void Report(CheckReported report)
    {
        ReportToSockets(report);
        _host.Running?.NotifyOtherNodes(report);
    }

    internal void Remove(LoginSocket socket) => _sockets.TryRemove(socket, out _);

    /// <summary>Runs work on a user's rights under that user's lock, so that only one change per user runs at a time on this node.</summary>
    internal async Task WithUserLockAsync(ContentHash user, Func<UserRights, Task> work)
    {
        var node = await _host.NodeAsync(CancellationToken.None).ConfigureAwait(false);
        var (rights, userLock) = (new UserRights(node, _served, Options, user), _userLocks[(uint)user.GetHashCode() % _userLocks.Length]);
        await userLock.WaitAsync().ConfigureAwait(false);
        try
        {
            await work(rights).ConfigureAwait(false);
        }
        finally
        {
            userLock.Release();
            if (rights.HasRevoked) _ = NotifySocketsAsync(user, node);
        }
    }

    // Revokes the user's rights and logins. Cookies and tokens record their time only in whole seconds, so the revocation covers all logins
    // until the current second ends. The method returns only after that second, so that the user can then log in again.
    private async Task RevokeAsync(ContentHash user, Func<UserRights, Task> revoke)
    {
        var end = DateTimeOffset.FromUnixTimeSeconds(Time.GetUtcNow().ToUnixTimeSeconds() + 1);
        new LoginRecords((await _host.NodeAsync(CancellationToken.None).ConfigureAwait(false)).Journal).Revoke(user, end);
        var remaining = end - Time.GetUtcNow();
        var secondOver = Task.Delay(TimeSpan.FromMilliseconds(Math.Clamp(remaining.TotalMilliseconds, 0, 1000) + 20));
        await ChangeAsync(user, revoke).ConfigureAwait(false);
        await secondOver.ConfigureAwait(false);
    }

    // Changes a user's rights. The user's open sockets recheck their access first, so that a user who loses access receives no more data
    // while the change is being stored.
    private async Task ChangeAsync(ContentHash user, Func<UserRights, Task> change)
    {
        RequireCallback();
        await NotifySocketsAsync(user, await _host.NodeAsync(CancellationToken.None).ConfigureAwait(false)).ConfigureAwait(false);
        await WithUserLockAsync(user, change).ConfigureAwait(false);
    }

    // Makes the user's sockets on all cluster nodes recheck their access.
    // If the message to another node is lost, that node finds the change at its next periodic check.
    private Task NotifySocketsAsync(ContentHash user, HhsNode node)
    {
        node.NotifyOtherNodes(new UserChanged(user));
        return CheckAsync(user);
    }

    private Task CheckAsync(ContentHash user) =>
        Task.WhenAll(SocketsOf(user).Select(socket => Task.Run(() => socket.Session.RecheckAsync(haveRightsChanged: true))));

    private AccessCallback RequireCallback() => _served.Callback ?? throw new InvalidOperationException("the app has no users yet: call app.MapHhs first");

    private void OnReplaced(string name)
    {
        ReopenOnSockets(name);
        _host.Running?.NotifyOtherNodes(new CollectionReplaced(name));
    }

    private void ReopenOnSockets(string name)
    {
        foreach (var (socket, _) in _sockets) socket.Session.OnReplaced(name);
    }

    private void ReportToSockets(CheckReported report)
    {
        foreach (var (socket, _) in _sockets)
        {
            if (socket.Session.Key == report.Device) socket.Checks.Report(report);
        }
    }

    private sealed class NewsActor : ReceiveActor
    {
        public NewsActor(HhsUsers users)
        {
            ActorNote.Begin(Context, "hears from other nodes of changed rights, refused writes and replaced collections");
            Receive<UserChanged>(changed => { _ = users.CheckAsync(changed.User); });
            Receive<CheckReported>(users.ReportToSockets);
            Receive<CollectionReplaced>(replaced => users.ReopenOnSockets(replaced.Name));
        }
    }
}
