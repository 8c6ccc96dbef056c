using Hhs.Loop;

namespace Hhs.Peer.Tests.App.Tabs;

/// <summary>The turn machines of several tabs on a virtual clock, with a Web Lock, late messages, and a store that takes time.</summary>
internal sealed class SimulatedTabs
{
    private readonly PriorityQueue<(Tab Tab, Action Work), (TimeSpan Time, long Number)> _events = new();
    private readonly List<Tab> _queue = [];
    private readonly Random _random;
    private Tab? _holder, _owner;
    private long _number;

    public SimulatedTabs(int count, int seed)
    {
        _random = new(seed);
        All = [.. Enumerable.Range(0, count).Select(_ => new Tab(this))];
    }

    public IReadOnlyList<Tab> All { get; }

    public TimeSpan Now { get; private set; }

    public TimeSpan OpeningTime { get; set; } = TimeSpan.FromMilliseconds(300);

    /// <summary>Whether opening blocks the tab's thread, so that it answers no message meanwhile.</summary>
    public bool OpeningBlocks { get; set; }

    public Func<bool> Fails { get; set; } = () => false;

    public int Steals { get; private set; }

    public int Turns => All.Sum(tab => tab.Turns);

    public void Run(TimeSpan duration) => RunUntil(() => false, duration);

    /// <summary>Returns false if the condition does not hold within the given time.</summary>
    public bool RunUntil(Func<bool> condition, TimeSpan within)
    {
        var end = Now + within;
        while (!condition() && _events.TryPeek(out var next, out var at) && at.Time <= end)
        {
            _events.Dequeue();
            Now = at.Time;
            next.Tab.Handle(next.Work);
            Assert.True(All.Count(tab => tab.IsSureOfStore) <= 1, "two tabs have the store, and neither has lost the lock");
        }
        if (condition()) return true;
        Now = end;
        return false;
    }

    private void After(TimeSpan delay, Tab tab, Action work) => _events.Enqueue((tab, work), (Now + delay, _number++));

    private TimeSpan Latency() => TimeSpan.FromMilliseconds(1 + _random.Next(20));

    private void GrantIfFree()
    {
        if (_holder is not null || _queue.Count == 0) return;
        _holder = _queue[0];
        _queue.RemoveAt(0);
        _holder.AnswerRequest(TabEvent.LockGranted);
    }

    public sealed class Tab : ITurnEffects
    {
        private readonly SimulatedTabs _tabs;
        private readonly TurnMachine _machine;
        private TimeSpan _frozenUntil;
        private TimeSpan? _wakeAt;
        private int _request;
        private bool _isRunning, _wasRobbed;

        public Tab(SimulatedTabs tabs) => (_tabs, _machine) = (tabs, new(this, new()));

        public TurnPhase Phase => _machine.Phase;

        public bool HasStore => Phase is TurnPhase.Holding or TurnPhase.Recalled;

        public bool IsSureOfStore => !_wasRobbed && Phase is TurnPhase.Opening or TurnPhase.Holding or TurnPhase.Recalled or TurnPhase.Closing;

        /// <summary>The writes that are still to be made, one after the other.</summary>
        public int Writes { get; private set; }

        public int Turns { get; private set; }

        public bool IsReading { get; private set; }

        /// <summary>Whether the browser runs this tab's timers only once a second.</summary>
        public bool IsThrottled { get; set; }

        public void Raise(TabEvent happened) => _tabs.After(TimeSpan.Zero, this, () => _machine.OnEvent(happened, _tabs.Now));

        public void Write(int count)
        {
            Writes += count;
            _tabs.After(TimeSpan.Zero, this, _machine.OnWrite);
        }

        public void Read() => _tabs.After(TimeSpan.Zero, this, () => IsReading = true);

        public void Freeze(TimeSpan duration) => _frozenUntil = _tabs.Now + duration;

        public void Stop() => _tabs.After(TimeSpan.Zero, this, _machine.Stop);

        public void Handle(Action work)
        {
            if (_tabs.Now < _frozenUntil)
            {
                _tabs.After(_frozenUntil - _tabs.Now, this, work);
                return;
            }
            work();
            if (HasStore && Writes > 0 && !_isRunning) StartWrite();
            if (HasStore) IsReading = false;
            _machine.OnCalls(new(IsReading || (Writes > 0 && !_isRunning), _isRunning, MustFinish: false), _tabs.Now);
            var wakeAt = _machine.Advance(_tabs.Now);
            if (wakeAt is { } due && wakeAt != _wakeAt) _tabs.After(IsThrottled ? Max(due - _tabs.Now, Second) : due - _tabs.Now, this, () => _wakeAt = null);
            _wakeAt = wakeAt;
        }

        public void AnswerRequest(TabEvent answer)
        {
            int request = _request;
            _tabs.After(_tabs.Latency(), this, () =>
            {
                if (request == _request) _machine.OnEvent(answer, _tabs.Now);
            });
        }

        void ITurnEffects.Broadcast(TabEvent message)
        {
            // One sender's messages keep their order.
            foreach (var other in _tabs.All.Where(tab => tab != this)) _tabs.After(MessageTime, other, () => other._machine.OnEvent(message, _tabs.Now));
        }

        void ITurnEffects.RequestLock(LockMode mode)
        {
            Assert.False(_tabs._holder == this || _tabs._queue.Contains(this), "a tab has two requests");
            _wasRobbed = false;
            if (mode == LockMode.IfAvailable && _tabs._holder is not null)
            {
                AnswerRequest(TabEvent.LockUnavailable);
                return;
            }
            if (mode == LockMode.Steal && _tabs._holder is { } robbed)
            {
                (_tabs._holder, robbed._wasRobbed) = (null, true);
                robbed.AnswerRequest(TabEvent.LockLost);
                _tabs.Steals++;
            }
            _tabs._queue.Insert(mode == LockMode.Steal ? 0 : _tabs._queue.Count, this);
            _tabs.GrantIfFree();
        }

        void ITurnEffects.ReleaseLock()
        {
            _request++;
            _tabs._queue.Remove(this);
            if (_tabs._holder == this) _tabs._holder = null;
            _tabs.GrantIfFree();
        }

        void ITurnEffects.OpenStore()
        {
            _tabs._owner = this;
            Turns++;
            if (_tabs.OpeningBlocks) Freeze(_tabs.OpeningTime);
            _tabs.After(_tabs.OpeningTime, this, () =>
            {
                if (_tabs.Fails()) _machine.OnOpenFailed(_tabs.Now);
                else _machine.OnOpened(_tabs.Now);
            });
        }

        void ITurnEffects.CloseStore() => _tabs.After(2 * WriteTime, this, () => _machine.OnClosed(_tabs.Now));

        private void StartWrite()
        {
            _isRunning = true;
            _machine.OnWrite();
            _tabs.After(WriteTime, this, () =>
            {
                _isRunning = false;
                bool isTakenOver = _tabs._owner != this;
                if (!isTakenOver) Writes--;
                if (HasStore && (isTakenOver || _tabs.Fails())) _machine.OnCommitFailed(new("it has failed", isTakenOver));
            });
        }

        private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
    }

    public static readonly TimeSpan WriteTime = TimeSpan.FromMilliseconds(15);
    private static readonly TimeSpan MessageTime = TimeSpan.FromMilliseconds(5), Second = TimeSpan.FromSeconds(1);
}
