using Akka.Actor.Setup;
using Akka.Hosting;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Protocols;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>
/// Manages the lifetime of the sync node in a .NET host.
/// The node starts before the host's other services, or when a service first needs it. It stops after the other services have stopped.
/// </summary>
internal sealed partial class HostedNode(IServiceProvider services, HostedSettings hosted, ILoggerFactory loggers)
    : INamedObjects, IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    private readonly ILogger _log = loggers.CreateLogger<HostedNode>();
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ending = new();
    private Task<HhsNode>? _node;
    private bool _ended;

    /// <summary>The node, or null if it has not started yet.</summary>
    public HhsNode? Running => _node is { IsCompletedSuccessfully: true } started ? started.Result : null;

    /// <summary>The objects of logged-in users. They are resolved late, because they depend on this class.</summary>
    public ServedObjects Served => services.GetRequiredService<ServedObjects>();

    /// <summary>The users of <c>MapHhs</c>. They are resolved late, because they depend on this class.</summary>
    public HhsUsers Users => services.GetRequiredService<HhsUsers>();

    /// <summary>Starts the node if necessary, and returns it once it runs.</summary>
    /// <exception cref="ObjectDisposedException">The host has stopped.</exception>
    public Task<HhsNode> NodeAsync(CancellationToken cancel)
    {
        lock (_lock)
        {
            if (_ended) throw new ObjectDisposedException(nameof(HhsNode), "the node has ended with its host");
            // A caller's token must not cancel the start, because other callers need the node too.
            _node ??= Task.Run(StartNodeAsync, CancellationToken.None);
        }
        return _node.WaitAsync(cancel);
    }

    // This method and the next two first wait until the node has started, because the collections that call them can be injected before that.
    public async Task<NameBinding> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel) =>
        await (await NodeAsync(cancel).ConfigureAwait(false)).Device.OpenAsync(name, create, isPrivate, cancel).ConfigureAwait(false);

    public async Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) =>
        await (await NodeAsync(cancel).ConfigureAwait(false)).Device.JoinAsync(invitation, name, part, cancel).ConfigureAwait(false);

    public async Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) =>
        await (await NodeAsync(cancel).ConfigureAwait(false)).Device.JoinWithItemsAsync(invitation, name, cancel).ConfigureAwait(false);

    /// <summary>Returns the reason why the node is not ready for work, or null if it is ready.</summary>
    public async Task<string?> WhyNotReadyAsync(CancellationToken cancel) => _node is not { IsCompletedSuccessfully: true } running
        ? "the node has not started" : await (await running.ConfigureAwait(false)).WhyNotReadyAsync(cancel).ConfigureAwait(false);

    /// <summary>Returns the reason why the running node cannot reach some objects, or null if it can reach all.</summary>
    public string? WhyDegraded() => Running is { } node ? hosted.Value.Singletons.WhyDegraded(node.System) : null;

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        Task starting = NodeAsync(cancellationToken);
        await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // A cancellation resumes here on the thread that cancels, which may be starting the node. Disposing of the host there would wait for itself.
        await starting.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        // In a cluster, the registered collections are not opened at startup.
        // The node may not have joined the cluster yet, and a cluster syncs all its objects even if nobody opens them.
        if (hosted.Value.Singletons.IsShared) return;
        foreach (var collection in services.GetServices<OpenedCollection>()) await collection.OpenAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // Akka.Hosting has started the app's actors by now.
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        if (hosted.System is { } system) hosted.Value.Singletons.CheckAppActors(system, ActorRegistry.For(system).Select(entry => entry.Value));
        return Task.CompletedTask;
    }

    // Ends all streams of change notifications when the shutdown begins.
    // Otherwise the requests and services that wait on those streams would delay the shutdown.
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (_node is { IsCompletedSuccessfully: true } running) (await running.ConfigureAwait(false)).Runtime.Client.EndChanges();
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // Ignores the token, so that the node stops cleanly even if other services have used up the shutdown timeout.
    public Task StoppedAsync(CancellationToken cancellationToken) => EndAsync();

    /// <summary>Stops the node if the host is disposed of without having been stopped.</summary>
    public async ValueTask DisposeAsync() => await EndAsync().ConfigureAwait(false);

    public void Dispose() => EndAsync().GetAwaiter().GetResult();

    private async Task<HhsNode> StartNodeAsync()
    {
        hosted.Resolve();
        var settings = hosted.Value;
        settings = settings with
        {
            Checks = CheckFinder.Create(services, settings.Singletons.IsShared),
            HasFamilies = Served.HasFamilies,
            TryOpenInFamily = name => Served.TryOpenInFamilyAsync(name),
        };
        bool hasNewKey = settings.Identity is null && !File.Exists(IdentityFile.PathOf(settings));
        var log = ActorSystemSetup.Create(new HostLogger.Setup(loggers));
        var node = hosted.System is { } system ? await HhsNode.StartInAsync(system, settings, _ending.Token).ConfigureAwait(false)
            : await NodeStarter.StartAsync(settings, HostLogger.Config, log, _ending.Token).ConfigureAwait(false);
        node.Runtime.Client.UserIdOf = new LoginRecords(node.Journal).UserIdOf;
        await StartRecoveryAsync(node, settings.Restored, hasNewKey).ConfigureAwait(false);
        if (hosted.System is not null) ActorRegistry.For(hosted.System).Register<HhsNode>(node.Runtime.Actor, overwrite: true);
        if (settings.DataDirectory is { } folder) LogFolder(Path.GetFullPath(folder));
        LogStarted(node.KeyId.ToString(), node.Peers.Listening.Count == 0 ? "no address" : string.Join(", ", node.Peers.Listening));
        return node;
    }

    private async Task StartRecoveryAsync(HhsNode node, string? label, bool hasNewKey)
    {
        try
        {
            Users.StartRecovery(node, label, hasNewKey, _ending.Token);
        }
        catch
        {
            await node.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task EndAsync()
    {
        lock (_lock) _ended = true;
        if (_node is null) return;
        await _ending.CancelAsync().ConfigureAwait(false);   // Cancel a start that is still in progress, because it may be waiting for the store.
        // Wait for the start to finish, and ignore a failure. The callers of NodeAsync have already received that exception.
        await ((Task)_node).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_node.IsCompletedSuccessfully) await (await _node.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
    }

    [LoggerMessage(1, LogLevel.Information, "Node {KeyId} has started, listening on {Addresses}")]
    private partial void LogStarted(string keyId, string addresses);

    [LoggerMessage(3, LogLevel.Information, "Data is in {Folder}")]
    private partial void LogFolder(string folder);
}
