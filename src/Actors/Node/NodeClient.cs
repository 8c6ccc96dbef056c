using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Protocols;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Client through which handles call the node's actor. It puts a timeout on every request, and turns refusals into exceptions.</summary>
internal sealed class NodeClient : IObjectHost, IPermissionsHost
{
    private readonly CancellationTokenSource _stopped = new();
    private readonly CancellationTokenSource _changesEnded = new();
    private readonly Task _terminated;
    private int _pendingCalls;
    private volatile bool _isStopped;

    public NodeClient(ActorSystem system, IActorRef node, TimeSpan fetchTimeout)
    {
        (System, Node, FetchTimeout) = (system, node, fetchTimeout);
        // Start WatchAsync on a pool thread, because it continues on the thread that called it.
        // On an app's UI thread that could deadlock, as that thread may be blocked waiting for the node to stop.
        _terminated = Task.WhenAny(system.WhenTerminated, Task.Run(() => node.WatchAsync(_stopped.Token)));
        _terminated.ContinueWith(_ => _stopped.Cancel(), TaskScheduler.Default);
    }

    public static NodeClient Of(ActorSystem system, IActorRef node, HhsSettings settings) =>
        new(system, node, settings.Objects.FetchTimeout) { OwnName = settings.Name, IsShared = settings.Singletons.IsShared };

    public ActorSystem System { get; }

    public IActorRef Node { get; }

    public string? OwnName { get; init; }

    /// <summary>Whether the node belongs to a cluster.</summary>
    public bool IsShared { get; init; }

    /// <summary>How long the node asks peers for an object before it reports that no peer has the object.</summary>
    public TimeSpan FetchTimeout { get; }

    /// <summary>Cancelled when the node has stopped.</summary>
    public CancellationToken WhenStopped => _stopped.Token;

    /// <summary>Whether the app has added peers or trackers, or searched the local network, since the node started.</summary>
    public bool KnowsPeers { get; set; }

    /// <summary>The peers that the app has added since the node started. The values are unused.</summary>
    public ConcurrentDictionary<PeerAddress, bool> AddedPeers { get; } = [];

    /// <summary>True if callers no longer wait for replies, so that the node can stop without finishing their calls.</summary>
    /// <remarks>In a cluster, such a call may have been lost and never complete.</remarks>
    public bool AreCallsAbandoned { get; set; }

    /// <summary>
    /// The node's public API, or null until the node has started. Handles use it to create invitations, which need the addresses of the running node.
    /// </summary>
    public HhsNode? Facade { get; set; }

    /// <summary>Whether the node or its actor system is stopping or has stopped.</summary>
    public bool IsStopping => _isStopped || CoordinatedShutdown.Get(System).ShutdownReason is not null;

    /// <summary>Stops the node, but not its actor system. When the task completes, all acknowledged writes are stored and the store is closed.</summary>
    public Task StopNodeAsync()
    {
        _isStopped = true;
        System.Stop(Node);
        return _terminated;
    }

    /// <summary>Fails all pending and later calls. A supervisor may restart the node's actor, and the actor's reference then stays alive.</summary>
    public void Disconnect()
    {
        _isStopped = true;
        _ = _stopped.CancelAsync();   // The callers must not continue on the thread of an actor.
    }

    /// <summary>Waits until all pending calls have been answered, but no longer than <see cref="FinishTimeout"/>.</summary>
    /// <remarks>
    /// An app can start a write and exit without awaiting it, for example when a click saves and closes the window. That write must not be lost.
    /// </remarks>
    public async Task WaitForPendingCallsAsync()
    {
        if (AreCallsAbandoned || Volatile.Read(ref _pendingCalls) == 0) return;
        long started = Stopwatch.GetTimestamp();
        // Stop only after several polls in a row have found no pending request.
        // A single such poll may just fall between two requests of one call, or between two queued calls.
        int idlePolls = 0;
        while (idlePolls < IdlePollsMin && Stopwatch.GetElapsedTime(started) < FinishTimeout)
        {
            await Task.Delay(PollInterval, CancellationToken.None).ConfigureAwait(false);
            idlePolls = Volatile.Read(ref _pendingCalls) == 0 ? idlePolls + 1 : 0;
        }
    }

    /// <summary>
    /// Ends the change streams of all objects. A web server calls this when it shuts down.
    /// Otherwise it would keep waiting for the requests that stream changes to browsers.
    /// </summary>
    public void EndChanges() => _changesEnded.Cancel();

    // Every request has a timeout, because a stopped node or a permanently failed object never replies.
    public Task<T> AskAsync<T>(object message, TimeSpan? timeLimit = null, CancellationToken cancel = default) =>
        WriteSpan.HasListeners && IsWrite(message) ? SendInSpanAsync<T>(message, timeLimit, cancel) : SendAsync<T>(message, timeLimit, cancel);

    private Task<T> SendInSpanAsync<T>(object message, TimeSpan? timeLimit, CancellationToken cancel) =>
        WriteSpan.AroundAsync((message as ObjectsProtocol.ToObject)?.Id, () => SendAsync<T>(message, timeLimit, cancel));

    private async Task<T> SendAsync<T>(object message, TimeSpan? timeLimit, CancellationToken cancel)
    {
        ThrowIfStopped();
        // Check the token first, because Akka's Ask sends the message even if the token is already cancelled.
        cancel.ThrowIfCancellationRequested();
        using var linked = cancel.CanBeCanceled ? CancellationTokenSource.CreateLinkedTokenSource(cancel, _stopped.Token) : null;
        // At shutdown, the node waits for the calls counted in _pendingCalls. Calls with their own time limit are not counted.
        // They wait for peers, and could delay the shutdown for a long time.
        int counted = timeLimit is null ? 1 : 0;
        Interlocked.Add(ref _pendingCalls, counted);
        try
        {
            var timeout = timeLimit ?? ReplyTimeout;
            // Attach the deadline to the request, so that the object can skip it once the caller has given up.
            // Otherwise a slow node would work through expired requests and their retries, and never catch up.
            object request = message is ObjectsProtocol.ToObject to ? to with { Message = ObjectProtocol.Awaited.For(to.Message, timeout) } : message;
            var answer = StoreScheduler.ResumeAsync(AskWithRetryAsync(request, timeout, linked?.Token ?? _stopped.Token));
            return Expect<T>(message, await answer.ConfigureAwait(false));
        }
        catch (AskTimeoutException)
        {
            throw new HhsException(
                new(RejectCode.TimedOut, "the node did not answer in time; its log says why" + (IsWrite(message) ? UnknownOutcomeHint : "")));
        }
        catch (OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            throw StoppedException(IsWrite(message) ? UnknownOutcomeHint : "");
        }
        finally
        {
            Interlocked.Add(ref _pendingCalls, -counted);
        }
    }

    // In a cluster, a message is lost when its node crashes or its object moves. So a read is sent again, and the first reply is used.
    // A write is sent only once, because it could otherwise be applied twice.
    private async Task<object> AskWithRetryAsync(object request, TimeSpan timeout, CancellationToken cancel)
    {
        var answer = Node.Ask(request, timeout, cancel);
        if (IsLocalSystem || !IsRead(request)) return await answer.ConfigureAwait(false);
        for (var pause = RetryDelay; pause < timeout; pause = 2 * RetryDelay)
        {
            try
            {
                return await answer.WaitAsync(pause, cancel).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                timeout -= pause;
                answer = FirstCompletedAsync(answer, Node.Ask(request, timeout, cancel));
            }
        }
        return await answer.ConfigureAwait(false);
    }

    private static async Task<object> FirstCompletedAsync(Task<object> first, Task<object> second)
    {
        var earlier = await Task.WhenAny(first, second).ConfigureAwait(false);
        _ = (earlier == first ? second : first)
            .ContinueWith(static late => late.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        return await earlier.ConfigureAwait(false);
    }

    private bool IsLocalSystem => ((ExtendedActorSystem)System).Provider is LocalActorRefProvider;

    private static bool IsRead(object message) => message is ObjectsProtocol.Open || IsObjectQuery(message);

    private static bool IsObjectQuery(object message) =>
        message is ObjectsProtocol.ToObject { Message: ObjectProtocol.Awaited { Question: var question } }
        && question is ObjectProtocol.Ask or ObjectProtocol.GetLog or ObjectProtocol.GetProgress or ObjectProtocol.GetProgressWith or ObjectProtocol.GetStatus;

    public Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel = default) =>
        AskAsync<T>(new ObjectsProtocol.ToObject(id, message), message is ObjectProtocol.AwaitProgress ? ReplyTimeout : null, cancel);

    public async Task<ObjectProtocol.Status> WhenHereAsync(ContentHash id, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                return await AskAsync<ObjectProtocol.Status>(new ObjectsProtocol.Open(id), FetchTimeout + ReplyTimeout, cancel).ConfigureAwait(false);
            }
            catch (HhsException notFound) when (notFound.Why.Code is RejectCode.TimedOut or RejectCode.Declined)
            {
                await Task.Delay(AwaitedActor.RetryDelay, cancel).ConfigureAwait(false);
            }
        }
    }

    public Func<ContentHash, KeyId, string?>? UserIdOf { get; set; }

    public ProtectedObjects Protected => Facade!.Device.Protected;

    public IOwnNotes Notes => Facade!.Device.Maintenance.Notes;

    // This is always the system clock, because the actors' timers use real time. The replaceable clock in HhsSettings only supplies dates.
    public TimeProvider Time => TimeProvider.System;

    public Task ShareAsync(ContentHash id, CancellationToken cancel) => Facade!.Peers.SetSharedAsync(id, isShared: true, cancel);

    public async Task<RelayLimit?> FindRelayRefusalAsync(ContentHash id, CancellationToken cancel) =>
        (await Facade!.Peers.ListAsync(cancel).ConfigureAwait(false)).SelectMany(peer => peer.NoRoomFor).FirstOrDefault(refused => refused.Id == id)?.Limit;

    public Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel) => Facade!.Device.InviteAsync(id, link, cancel);

    // In a cluster, only one node runs the manager of the attachments.
    public Task DeliverAsync(string invitation, CancellationToken cancel) =>
        new InvitationDelivery(Facade!.Runtime.Host, this) { Attachments = IsCluster ? null : Facade.Device.Attachments }
            .RunAsync(ObjectInvitations.Read(invitation), cancel);

    public InvitationRedeemer? Entrance => Facade?.Device.Entrance;

    public bool IsCluster => Facade!.Runtime.IsShared;

    public void Warn(string message) => System.Log.Warning("{0}", message);

    public async IAsyncEnumerable<object> ChangesAsync(
        ContentHash id,
        IObjectDelta delta,
        IObjectQuery? first,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        ThrowIfStopped();
        var changes = Channel.CreateUnbounded<object>();
        using var end = _changesEnded.Token.Register(() => changes.Writer.TryComplete());
        // End the stream with an error when the node stops.
        // The subscriber actor cannot be relied on for that: if it is created during shutdown, it may never run or never get a reply.
        using var stop = _stopped.Token.Register(() => changes.Writer.TryComplete(StoppedException("")));
        IActorRef subscriber = ActorRefs.Nobody;
        var backlog = new ChangeBacklog(delta, () => subscriber.Tell(new ChangeSubscriber.BacklogChanged()));
        subscriber = StartSubscriber(id, first, changes.Writer, backlog);
        // Send Subscribe from the caller's thread, so that it arrives before the caller's next write.
        // If the subscriber actor sent it after starting, that write could arrive first, and its change would never be reported.
        Node.Tell(new ObjectsProtocol.ToObject(id, new ObjectProtocol.Subscribe(delta)), subscriber);
        try
        {
            await foreach (object change in changes.Reader.ReadAllAsync(cancel).ConfigureAwait(false))
            {
                backlog.OnRead();
                yield return change;
            }
        }
        finally
        {
            System.Stop(subscriber);
        }
    }

    private IActorRef StartSubscriber(ContentHash id, IObjectQuery? first, ChannelWriter<object> changes, ChangeBacklog backlog)
    {
        var subscriber = Props.Create(() => new ChangeSubscriber(this, id, first, changes, backlog));
        try
        {
            return System.StartActor(subscriber);
        }
        catch (InvalidOperationException)   // The actor system is terminating, and creates no new actors.
        {
            throw StoppedException("");
        }
    }

    public CancellationToken[] PresenceStopTokens => [_stopped.Token, _changesEnded.Token];

    public void RequirePresence()
    {
        ThrowIfStopped();
        if (IsShared) throw new HhsException(new(RejectCode.Unsupported, "the nodes of a cluster have no presence: use a single node, or a single relay"));
    }

    public void Post(PresenceRequest request)
    {
        if (!_stopped.IsCancellationRequested) Node.Tell(request, ActorRefs.NoSender);
    }

    public void ThrowIfStopped()
    {
        if (_stopped.IsCancellationRequested) throw StoppedException("");
    }

    public static ObjectDisposedException StoppedException(string suffix) =>
        new(nameof(HhsNode), "the node has been stopped: handles work as long as their node runs" + suffix);

    private static bool IsWrite(object message) =>
        message is ObjectsProtocol.Create or ObjectsProtocol.ToObject { Message: ObjectProtocol.Apply or ObjectProtocol.ApplyAll };

    private static T Expect<T>(object message, object answer) => answer switch
    {
        T expected => expected,
        ObjectProtocol.Refused refused => throw Refusals.ExceptionOf(refused, (message as ObjectsProtocol.ToObject)?.Id),
        ObjectsProtocol.DropFailed failed => throw new HhsException(new(RejectCode.NotStored, failed.Why)),
        Status.Failure failure => throw new HhsException(new(RejectCode.Declined, failure.Cause.Message)),
        _ => throw new InvalidOperationException($"unexpected answer {answer}"),
    };

    public static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(60);

    /// <summary>How long a stopping node waits for calls in progress.</summary>
    public static readonly TimeSpan FinishTimeout = TimeSpan.FromSeconds(5);

    private const int IdlePollsMin = 5;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private const string UnknownOutcomeHint = ". It is not known whether the write was applied: read before you write again";
}
