using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Actors;

/// <summary>Streams a collection's change batches since a version, or from the start if the version is null.</summary>
internal delegate IAsyncEnumerable<ChangeBatch<TChange>> ReadBatches<TChange>(string? version, CancellationToken cancel);

/// <summary>Returns the changes of a batch as the app's actor receives them. The first batch has all items, and comes again after a new start.</summary>
internal delegate IEnumerable<TChange> AdaptBatch<TChange>(IReadOnlyList<TChange> changes, bool isFirst);

/// <summary>Reads the changes of a collection, and sends them to its parent, which is an actor of the app.</summary>
/// <remarks>
/// <para>
/// The parent's mailbox is bounded without any help from the app. Each window of messages is followed by an <see cref="Identify"/>,
/// which Akka answers when the parent has handled the window. Only then is the next window sent.
/// </para>
/// <para>
/// The queue of this actor is bounded too. When it is full, the actor closes the stream, and later resumes from the version of the last batch.
/// So the queue holds at most <see cref="BacklogMax"/> messages and one batch, and the collection's log keeps the rest.
/// </para>
/// <para>
/// A restart keeps the parent's mailbox. So a feed's window is one write, and none waits behind a write that fails.
/// One write can still wait behind another message that fails. So a feed begins with an empty window, and only then reads the parent's position.
/// </para>
/// </remarks>
internal sealed class SubscriptionActor<TChange> : HandlerActor, IWithTimers, IDisposable where TChange : class
{
    private readonly ReadBatches<TChange> _read;
    private readonly AdaptBatch<TChange>? _adapt;
    private readonly bool _isFeed;
    private readonly Queue<object> _unsent = new();
    private CancellationTokenSource? _stream;
    private Phase _phase;
    private string? _version;
    private bool _isWindowPending;
    private int _failuresInARow;

    /// <param name="read">Reads the changes.</param>
    /// <param name="adapt">Changes each batch, or is null.</param>
    /// <param name="isFeed">True if the parent acts once on each change, and never wants all items.</param>
    public SubscriptionActor(ReadBatches<TChange> read, AdaptBatch<TChange>? adapt = null, bool isFeed = false)
    {
        ActorNote.Begin(Context, "sends a collection's changes to its parent");
        (_read, _adapt, _isFeed) = (read, adapt, isFeed);
        Receive<BatchRead>(OnBatch);
        Receive<StreamEnded>(OnStreamEnded);
        Receive<Retry>(_ => OpenStream());
        Receive<ActorIdentity>(_ =>
        {
            _isWindowPending = false;
            Advance();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public void Dispose() => CloseStream();

    protected override void PreStart()
    {
        _phase = Phase.WaitingForParent;
        if (_isFeed) SendWindow();
        else OpenStream();
    }

    private void OnBatch(BatchRead read)
    {
        if (read.Stream.IsCancellationRequested) return;
        var changes = _adapt?.Invoke(read.Batch.Changes, isFirst: _version is null) ?? read.Batch.Changes;
        if (_version is null && !_isFeed) _unsent.Enqueue(new CurrentItems<TChange>(changes.ToArray()));
        else foreach (var change in changes) _unsent.Enqueue(change);
        (_version, _phase, _failuresInARow) = (read.Batch.Version, Phase.Reading, 0);
        if (_unsent.Count >= BacklogMax)
        {
            CloseStream();
            _phase = Phase.WaitingForParent;
        }
        Advance();
    }

    private void OnStreamEnded(StreamEnded ended)
    {
        if (ended.Stream.IsCancellationRequested) return;
        CloseStream();
        if (ended.Failure is HhsException { Why.Code: RejectCode.Declined or RejectCode.TimedOut or RejectCode.NotStored } temporary) RetryLater(temporary);
        else End(ended.Failure);
    }

    private void RetryLater(HhsException failure)
    {
        // A stream that is declined at its start may have asked for a version that the collection no longer has.
        if (!_isFeed && _phase == Phase.Opening && failure.Why.Code == RejectCode.Declined) _version = null;
        if (++_failuresInARow == 1) Context.GetLogger().Warning("A subscription was interrupted, and will try again: {0}", failure.Message);
        _phase = Phase.WaitingToRetry;
        Timers.StartSingleTimer(nameof(Retry), new Retry(), TimeSpan.FromSeconds(Math.Min(_failuresInARow, RetrySecondsMax)));
    }

    // A stream ends without a failure when the app's host shuts down.
    private void End(Exception? failure)
    {
        // Log the failure too, because the parent may not handle the message. A stopped node is not an error.
        if (failure is not (null or ObjectDisposedException)) Context.GetLogger().Error(failure, "A subscription has failed");
        if (failure is not null) _unsent.Enqueue(new Status.Failure(failure));
        _phase = Phase.Ended;
        Advance();
    }

    private void Advance()
    {
        if (_isWindowPending) return;
        if (_unsent.Count > 0) SendWindow();
        else if (_phase == Phase.WaitingForParent) OpenStream();
        else if (_phase == Phase.Ended) Context.Stop(Self);
    }

    private void SendWindow()
    {
        int size = _isFeed ? 1 : WindowMax;
        for (int sent = 0; sent < size && _unsent.TryDequeue(out object? message); sent++) Context.Parent.Tell(message);
        Context.Parent.Tell(new Identify(null));
        _isWindowPending = true;
    }

    private void OpenStream()
    {
        (_stream, _phase) = (new(), Phase.Opening);
        var (read, version, self, cancel) = (_read, _version, Self, _stream.Token);
        // Opening a collection can read the disk, which must not block the app's dispatcher.
        _ = Task.Run(() => ForwardAsync(read, version, self, cancel), cancel);
    }

    private void CloseStream()
    {
        _stream?.Cancel();
        _stream?.Dispose();
        _stream = null;
    }

    private static async Task ForwardAsync(ReadBatches<TChange> read, string? version, IActorRef self, CancellationToken cancel)
    {
        try
        {
            await foreach (var batch in read(version, cancel).ConfigureAwait(false)) self.Tell(new BatchRead(batch, cancel));
            self.Tell(new StreamEnded(null, cancel));
        }
        catch (Exception failure)
        {
            self.Tell(new StreamEnded(failure, cancel));
        }
    }

    private enum Phase { Opening, Reading, WaitingForParent, WaitingToRetry, Ended }

    // A stream's messages carry its token, so that late messages of a closed stream can be ignored.
    private sealed record BatchRead(ChangeBatch<TChange> Batch, CancellationToken Stream) : IDeadLetterSuppression, INoSerializationVerificationNeeded;

    private sealed record StreamEnded(Exception? Failure, CancellationToken Stream) : IDeadLetterSuppression, INoSerializationVerificationNeeded;

    private sealed record Retry : INoSerializationVerificationNeeded;

    private const int WindowMax = 64;
    private const int BacklogMax = 1024;
    private const int RetrySecondsMax = 30;
}
