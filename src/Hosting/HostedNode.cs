using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Hosting;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Protocols.Invitation;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Hhs.Hosting;

/// <summary>The host's node. It starts before the host's other services, or with the first that needs it, and ends after them.</summary>
internal sealed partial class HostedNode(IServiceProvider services, IOptions<HhsOptions> options, ILoggerFactory loggers)
    : INamedObjects, IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    private readonly ILogger _log = loggers.CreateLogger<HostedNode>();
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ending = new();
    private Task<HhsNode>? _node;
    private bool _ended;

    /// <summary>The node, as soon as it runs.</summary>
    /// <exception cref="ObjectDisposedException">The host has stopped.</exception>
    public Task<HhsNode> NodeAsync(CancellationToken cancel)
    {
        lock (_lock)
        {
            if (_ended) throw new ObjectDisposedException(nameof(HhsNode), "the node has ended with its host");
            _node ??= Task.Run(StartNodeAsync, CancellationToken.None);   // whoever waits may give up; others need it
        }
        return _node.WaitAsync(cancel);
    }

    // Collections are injected before the node runs.
    public async Task<NamedTarget> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel) =>
        await (await NodeAsync(cancel).ConfigureAwait(false)).Device.OpenAsync(name, create, isPrivate, cancel).ConfigureAwait(false);

    public async Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) =>
        await (await NodeAsync(cancel).ConfigureAwait(false)).Device.JoinAsync(invitation, name, part, cancel).ConfigureAwait(false);

    public async Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) =>
        await (await NodeAsync(cancel).ConfigureAwait(false)).Device.JoinWithItemsAsync(invitation, name, cancel).ConfigureAwait(false);

    /// <summary>Why the node had better be given no work for the moment; null if it is ready.</summary>
    public async Task<string?> WhyNotReadyAsync(CancellationToken cancel) => _node is not { IsCompletedSuccessfully: true } running
        ? "the node has not started" : await (await running.ConfigureAwait(false)).WhyNotReadyAsync(cancel).ConfigureAwait(false);

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        await NodeAsync(cancellationToken).ConfigureAwait(false);
        if (options.Value.Settings.Singletons.IsShared) return;   // the cluster may have yet to let this node in, and syncs whatever it has
        foreach (var collection in services.GetServices<OpenedCollection>()) await collection.OpenAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // Requests and services that listen for changes would hold up the end of others.
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (_node is { IsCompletedSuccessfully: true } running) (await running.ConfigureAwait(false)).EndChanges();
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // Also where others have used up the host's time.
    public Task StoppedAsync(CancellationToken cancellationToken) => EndAsync();

    /// <summary>Ends a node whose host did not come as far as to stop.</summary>
    public async ValueTask DisposeAsync() => await EndAsync().ConfigureAwait(false);

    public void Dispose() => EndAsync().GetAwaiter().GetResult();

    private async Task<HhsNode> StartNodeAsync()
    {
        var settings = options.Value.Settings;
        var log = ActorSystemSetup.Create(new HostLogger.Setup(loggers));
        var node = HostsSystem() is { } system ? await HhsNode.StartInAsync(system, settings, _ending.Token).ConfigureAwait(false)
            : await HhsNode.StartAsync(settings, HostLogger.Config, log, _ending.Token).ConfigureAwait(false);
        if (settings is { DataDirectory: null, Store: null, Journal.Provider: JournalProvider.Sqlite }) LogInMemory();
        else if (settings.DataDirectory is { } folder) LogFolder(Path.GetFullPath(folder));
        LogStarted(node.KeyId.ToString(), node.Listening.Count == 0 ? "no address" : string.Join(", ", node.Listening));
        return node;
    }

    // The host's actor system, if WithHhs was called for it. Akka.Hosting calls that no sooner than it makes the system.
    private ActorSystem? HostsSystem()
    {
        if (services.GetService<AkkaConfigurationBuilder>() is null) return null;
        var system = services.GetRequiredService<ActorSystem>();
        return system.Settings.Setup.Get<NodeIsHere>().HasValue ? system : null;
    }

    private async Task EndAsync()
    {
        lock (_lock) _ended = true;
        if (_node is null) return;
        await _ending.CancelAsync().ConfigureAwait(false);   // one that is still starting may be waiting for its store
        await ((Task)_node).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);   // whoever asked for the node was told why it did not start
        if (_node.IsCompletedSuccessfully) await (await _node.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
    }

    [LoggerMessage(1, LogLevel.Information, "Node {KeyId} has started, listening on {Addresses}")]
    private partial void LogStarted(string keyId, string addresses);

    [LoggerMessage(2, LogLevel.Warning, "Data is in memory, and gone when the host stops: set data-directory to keep it")]
    private partial void LogInMemory();

    [LoggerMessage(3, LogLevel.Information, "Data is in {Folder}")]
    private partial void LogFolder(string folder);
}

/// <summary>Marks the actor system that the node is to run in.</summary>
internal sealed class NodeIsHere : Setup;
