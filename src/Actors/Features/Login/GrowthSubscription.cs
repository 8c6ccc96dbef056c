using System.Threading.Channels;
using Akka.Actor;

namespace Hhs.Actors;

/// <summary>Collects for one feed the ids of the objects that have new entries, from the <see cref="GrowthActor"/> of every node.</summary>
/// <remarks>Announcements are only hints, and can be lost. An actor adds them, and one other thread at a time takes them.</remarks>
internal sealed class GrowthSubscription : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Channel<bool> _signal = Channel.CreateBounded<bool>(1);
    private readonly IActorRef _listener;
    private HashSet<ContentHash> _grown = [];
    private bool _mayHaveMissed;

    /// <param name="system">The local actor system.</param>
    /// <param name="nodes">Returns the actors of all nodes that are up, including the local one.</param>
    public GrowthSubscription(ActorSystem system, Func<IEnumerable<ICanTell>> nodes) =>
        _listener = system.StartActor(Props.Create(() => new Listener(this, nodes)));

    /// <summary>Returns the ids that were announced since the previous call, and whether other objects may have grown unannounced.</summary>
    public (IReadOnlyCollection<ContentHash> Ids, bool MayHaveMissed) Take()
    {
        lock (_lock)
        {
            var taken = (_grown, _mayHaveMissed);
            (_grown, _mayHaveMissed) = ([], false);
            _signal.Reader.TryRead(out _);
            return taken;
        }
    }

    /// <summary>Waits until there is something to take, the time has passed, or the token is cancelled. It does not throw.</summary>
    public async Task WaitAsync(TimeSpan timeout, CancellationToken cancel)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        end.CancelAfter(timeout);
        await ((Task)_signal.Reader.WaitToReadAsync(end.Token).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose() => _listener.Tell(PoisonPill.Instance);

    private void Add(IReadOnlyList<ContentHash> ids, bool mayHaveMissed)
    {
        lock (_lock)
        {
            bool isFull = _grown.Count >= IdsMax;
            if (!isFull) _grown.UnionWith(ids);
            _mayHaveMissed |= mayHaveMissed || isFull;
            _signal.Writer.TryWrite(true);
        }
    }

    private sealed class Listener : HandlerActor, IWithTimers
    {
        public Listener(GrowthSubscription subscription, Func<IEnumerable<ICanTell>> nodes)
        {
            ActorNote.Begin(Context, "hears for a feed which objects have new entries");
            Receive<WatchGrowth>(watch =>
            {
                foreach (var node in nodes()) node.Tell(watch, Self);
            });
            // A node's objects can grow unannounced before the node confirms the subscription, and just before the node crashes.
            Receive<ObjectsGrew>(grew =>
            {
                Context.Watch(Sender);
                subscription.Add(grew.Ids, mayHaveMissed: grew.Ids.Count == 0);
            });
            Receive<Terminated>(_ => subscription.Add([], mayHaveMissed: true));
        }

        public ITimerScheduler Timers { get; set; } = null!;

        // The request is repeated, so that it reaches nodes that join later.
        protected override void PreStart() => Timers.StartPeriodicTimer(nameof(WatchGrowth), WatchGrowth.Instance, TimeSpan.Zero, SubscribeInterval);
    }

    private const int IdsMax = 10_000;
    private static readonly TimeSpan SubscribeInterval = TimeSpan.FromSeconds(2);
}
