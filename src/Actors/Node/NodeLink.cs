using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Akka;
using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Presence;

namespace Hhs.Actors.Node;

/// <summary>Link from handles to their node: asks it, bounds every wait, and turns refusals into exceptions.</summary>
internal sealed class NodeLink : IObjectHost
{
    private readonly CancellationTokenSource _stopped = new();
    private readonly CancellationTokenSource _changesEnded = new();
    private readonly Task _ended;
    private int _unanswered;
    private volatile bool _isStopped;

    public NodeLink(ActorSystem system, IActorRef node, TimeSpan fetchTimeout)
    {
        (System, Node, FetchTimeout) = (system, node, fetchTimeout);
        // From another thread: Akka comes back to the one that asks, and an app's window may be waiting there for the end.
        _ended = Task.WhenAny(system.WhenTerminated, Task.Run(() => node.WatchAsync()));
        _ended.ContinueWith(_ => _stopped.Cancel(), TaskScheduler.Default);
    }

    public ActorSystem System { get; }

    public IActorRef Node { get; }

    public string? OwnName { get; init; }

    /// <summary>Whether the node is one of a cluster.</summary>
    public bool IsShared { get; init; }

    /// <summary>How long peers are asked for an object before the node answers that none has it.</summary>
    public TimeSpan FetchTimeout { get; }

    /// <summary>Cancelled when the node has stopped.</summary>
    public CancellationToken WhenStopped => _stopped.Token;

    /// <summary>Whether peers or trackers were named while the node ran.</summary>
    public bool KnowsPeers { get; set; }

    /// <summary>The peers that were named while the node ran.</summary>
    public ConcurrentDictionary<PeerAddress, bool> AddedPeers { get; } = [];

    /// <summary>Whether nobody waits for an answer any more, so that the node's end need not wait for one.</summary>
    public bool AreCallsOver { get; set; }

    /// <summary>The node for apps, as soon as it runs: only then it knows its addresses, and can invite others.</summary>
    public HhsNode? Facade { get; set; }

    /// <summary>Whether the node is about to stop, or has: by itself, or with its system.</summary>
    public bool IsEnding => _isStopped || CoordinatedShutdown.Get(System).ShutdownReason is not null;

    /// <summary>Ends the node alone, and leaves its system as it is. By then what was acknowledged is stored, and the store is closed.</summary>
    public Task StopNodeAsync()
    {
        _isStopped = true;
        System.Stop(Node);
        return _ended;
    }

    /// <summary>Done when what apps have asked for is answered, or at the latest after <see cref="FinishWithin"/>.</summary>
    /// <remarks>An app can start a write and end without awaiting it: a click saves, and the window closes. That write must not be lost.</remarks>
    public async Task FinishAsync()
    {
        if (AreCallsOver || Volatile.Read(ref _unanswered) == 0) return;
        long began = Stopwatch.GetTimestamp();
        int silent = 0;   // looks in turn: one call can ask several times, and others can wait for their turn behind it
        while (silent < LooksAtSilence && Stopwatch.GetElapsedTime(began) < FinishWithin)
        {
            await Task.Delay(BetweenLooks, CancellationToken.None).ConfigureAwait(false);
            silent = Volatile.Read(ref _unanswered) == 0 ? silent + 1 : 0;
        }
    }

    /// <summary>Does the same when the actor system is asked to end, which is the app's.</summary>
    public void FinishBeforeSystemEnds()
    {
        var link = new WeakReference<NodeLink>(this);   // the system keeps the task, also when the node has ended long before
        CoordinatedShutdown.Get(System).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "hhs-finish", async () =>
        {
            if (link.TryGetTarget(out var running)) await running.FinishAsync().ConfigureAwait(false);
            return Done.Instance;
        });
    }

    /// <summary>Ends the changes of all objects, as if no more were to come: a web server does not stop while a page listens.</summary>
    public void EndChanges() => _changesEnded.Cancel();

    // An object that fails for good answers nobody, and so does a node that has stopped: nobody is to wait for ever.
    public Task<T> AskAsync<T>(object message, TimeSpan? within = null, CancellationToken cancel = default) =>
        WriteSpan.IsWanted && Writes(message) ? SayInSpanAsync<T>(message, within, cancel) : SayAsync<T>(message, within, cancel);

    private Task<T> SayInSpanAsync<T>(object message, TimeSpan? within, CancellationToken cancel) =>
        WriteSpan.AroundAsync((message as ObjectsProtocol.ToObject)?.Id, () => SayAsync<T>(message, within, cancel));

    private async Task<T> SayAsync<T>(object message, TimeSpan? within, CancellationToken cancel)
    {
        ThrowIfStopped();
        cancel.ThrowIfCancellationRequested();   // Ask would send the message all the same
        using var either = cancel.CanBeCanceled ? CancellationTokenSource.CreateLinkedTokenSource(cancel, _stopped.Token) : null;
        int counted = within is null ? 1 : 0;   // a call with its own time limit waits for peers, and the node's end does not wait for those
        Interlocked.Add(ref _unanswered, counted);
        try
        {
            var patience = within ?? AnswerWithin;
            // The deadline goes along, and an object skips a question that is past it. Otherwise retries add up, and a slow node never catches up.
            object asked = message is ObjectsProtocol.ToObject to ? to with { Message = ObjectProtocol.Awaited.For(to.Message, patience) } : message;
            return Expect<T>(message, await AnswerAsync(asked, patience, either?.Token ?? _stopped.Token).ConfigureAwait(false));
        }
        // The object only knows that this device is no member. The pending invitation knows why it has not let the device in.
        catch (HhsException refused) when (message is ObjectsProtocol.ToObject to && Facade?.Device.Entrance.Explain(refused, to.Id) is { } explained)
        {
            throw explained;
        }
        catch (AskTimeoutException)
        {
            throw new HhsException(new(RejectCode.TimedOut, "the node did not answer in time; its log says why" + (Writes(message) ? NotKnown : "")));
        }
        catch (OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            throw Stopped(Writes(message) ? NotKnown : "");
        }
        finally
        {
            Interlocked.Add(ref _unanswered, -counted);
        }
    }

    // In a cluster, a message is lost when its node dies or its object moves. So a read is sent again, and the first answer counts.
    // A write is sent only once, since it could be applied twice.
    private async Task<object> AnswerAsync(object asked, TimeSpan patience, CancellationToken cancel)
    {
        var answer = Node.Ask(asked, patience, cancel);
        if (IsAlone || !Reads(asked)) return await answer.ConfigureAwait(false);
        for (var pause = AskAgainAfter; pause < patience; pause = 2 * AskAgainAfter)
        {
            try
            {
                return await answer.WaitAsync(pause, cancel).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                patience -= pause;
                answer = EarlierAsync(answer, Node.Ask(asked, patience, cancel));
            }
        }
        return await answer.ConfigureAwait(false);
    }

    private static async Task<object> EarlierAsync(Task<object> first, Task<object> second)
    {
        var earlier = await Task.WhenAny(first, second).ConfigureAwait(false);
        _ = (earlier == first ? second : first)
            .ContinueWith(static late => late.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        return await earlier.ConfigureAwait(false);
    }

    private bool IsAlone => ((ExtendedActorSystem)System).Provider is LocalActorRefProvider;

    private static bool Reads(object message) => message is ObjectsProtocol.Open || AsksObject(message);

    private static bool AsksObject(object message) =>
        message is ObjectsProtocol.ToObject { Message: ObjectProtocol.Awaited { Question: var question } }
        && question is ObjectProtocol.Ask or ObjectProtocol.GetLog or ObjectProtocol.GetProgress or ObjectProtocol.GetProgressWith or ObjectProtocol.GetStatus;

    public Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel = default) =>
        AskAsync<T>(new ObjectsProtocol.ToObject(id, message), message is ObjectProtocol.AwaitProgress ? AnswerWithin : null, cancel);

    public async Task<ObjectProtocol.Status> WhenHereAsync(ContentHash id, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                return await AskAsync<ObjectProtocol.Status>(new ObjectsProtocol.Open(id), FetchTimeout + AnswerWithin, cancel).ConfigureAwait(false);
            }
            catch (HhsException nobody) when (nobody.Why.Code is RejectCode.TimedOut or RejectCode.Declined)
            {
                await Task.Delay(AwaitedActor.Pause, cancel).ConfigureAwait(false);
            }
        }
    }

    public IOwnNotes Notes => Facade!.Owed.Notes;

    public TimeProvider Time => TimeProvider.System;   // the clock of the settings gives dates, and actors do not run on it

    public Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel) => Facade!.Device.InviteAsync(id, link, cancel);

    public Task DeliverAsync(string invitation, CancellationToken cancel) => Facade!.Holders.DeliverAsync(invitation, cancel);

    public async IAsyncEnumerable<object> ChangesAsync(
        ContentHash id,
        IObjectDelta delta,
        IObjectQuery? first,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        ThrowIfStopped();
        var changes = Channel.CreateUnbounded<object>();
        using var end = _changesEnded.Token.Register(() => changes.Writer.TryComplete());
        // A subscriber that is made while the node stops may never run, or never hear from its object.
        using var stop = _stopped.Token.Register(() => changes.Writer.TryComplete(Stopped("")));
        var subscriber = StartSubscriber(id, first, changes.Writer);
        // Sent from here: if the subscriber sent it when it starts, the reader's next write could overtake it and never be reported.
        Node.Tell(new ObjectsProtocol.ToObject(id, new ObjectProtocol.Subscribe(delta)), subscriber);
        try
        {
            await foreach (object change in changes.Reader.ReadAllAsync(cancel).ConfigureAwait(false)) yield return change;
        }
        finally
        {
            System.Stop(subscriber);
        }
    }

    private IActorRef StartSubscriber(ContentHash id, IObjectQuery? first, ChannelWriter<object> changes)
    {
        var subscriber = Props.Create(() => new ChangeSubscriber(this, id, first, changes));
        try
        {
            return System.ActorOf(subscriber);
        }
        catch (InvalidOperationException)   // the actor system is ending, and takes no new actor
        {
            throw Stopped("");
        }
    }

    public CancellationToken[] PresenceEnds => [_stopped.Token, _changesEnded.Token];

    public void RequirePresence()
    {
        ThrowIfStopped();
        if (IsShared) throw new HhsException(new(RejectCode.Unsupported, "the nodes of a cluster have no presence: use a single node, or a single relay"));
    }

    public void Tell(PresenceRequest request)
    {
        if (!_stopped.IsCancellationRequested) Node.Tell(request, ActorRefs.NoSender);
    }

    public void ThrowIfStopped()
    {
        if (_stopped.IsCancellationRequested) throw Stopped("");
    }

    public static ObjectDisposedException Stopped(string more) =>
        new(nameof(HhsNode), "the node has been stopped: handles work as long as their node runs" + more);

    private static bool Writes(object message) =>
        message is ObjectsProtocol.Create or ObjectsProtocol.ToObject { Message: ObjectProtocol.Apply or ObjectProtocol.ApplyAll };

    private static T Expect<T>(object message, object answer) => answer switch
    {
        T expected => expected,
        ObjectProtocol.Refused refused => throw Refusals.ExceptionOf(refused, (message as ObjectsProtocol.ToObject)?.Id),
        ObjectsProtocol.DropFailed failed => throw new HhsException(new(RejectCode.NotStored, failed.Why)),
        Status.Failure failure => throw new HhsException(new(RejectCode.Declined, failure.Cause.Message)),
        _ => throw new InvalidOperationException($"unexpected answer {answer}"),
    };

    public static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(60);

    /// <summary>How long a node that is to end goes on for what was begun.</summary>
    public static readonly TimeSpan FinishWithin = TimeSpan.FromSeconds(5);

    private const int LooksAtSilence = 5;
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(5);

    private const string NotKnown = ". It is not known whether the write counts: read before you write again";
}
