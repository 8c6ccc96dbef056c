using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Tabs;

/// <summary>The Web Lock, the broadcast channel and the database that the tabs of one site share.</summary>
internal sealed class FakeBrowser
{
    private readonly List<Tab> _tabs = [], _queue = [];
    private Tab? _holder;

    public FakeDatabase Database { get; } = new();

    public Tab NewTab()
    {
        var tab = new Tab(this);
        lock (_tabs) _tabs.Add(tab);
        return tab;
    }

    private void GrantIfFree()
    {
        if (_holder is not null || _queue.Count == 0) return;
        _holder = _queue[0];
        _queue.RemoveAt(0);
        _holder.Raise(TabEvent.LockGranted);
    }

    public sealed class Tab(FakeBrowser browser) : IBrowserTab
    {
        private readonly List<TabEvent> _pending = [];
        private Action<TabEvent>? _report;
        private volatile TaskCompletionSource? _frozen;
        private volatile bool _holdsEvents;
        private int _reloads, _turns, _probes;

        public VerifySignatures Verify => EntryIntake.VerifyInParallelAsync;

        public bool WasCleared { get; set; }

        public int Reloads => Volatile.Read(ref _reloads);

        public int Turns => Volatile.Read(ref _turns);

        /// <summary>How often the tab has found the lock taken, without asking for it.</summary>
        public int Probes => Volatile.Read(ref _probes);

        /// <summary>Runs when the tab has loaded the store.</summary>
        public Action? OnLoaded { get; set; }

        /// <summary>Called wherever a real browser could paint.</summary>
        public Action? OnYield { get; set; }

        /// <summary>The store of the latest turn.</summary>
        public FakeStore? Store { get; private set; }

        /// <summary>A frozen tab gets no events, and commits nothing. Its peer keeps running, which a real one does only before and after.</summary>
        public Task Awake => _frozen?.Task ?? Task.CompletedTask;

        public void Freeze()
        {
            HoldEvents();
            _frozen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        /// <summary>Delays only the events, as in a tab that has just woken.</summary>
        public void HoldEvents() => _holdsEvents = true;

        public void Wake()
        {
            lock (browser._tabs)
            {
                _frozen?.SetResult();
                (_frozen, _holdsEvents) = (null, false);
                _pending.ForEach(happened => _report?.Invoke(happened));
                _pending.Clear();
            }
        }

        public void Raise(TabEvent happened)
        {
            lock (browser._tabs)
            {
                if (_holdsEvents) _pending.Add(happened);
                else _report?.Invoke(happened);
            }
        }

        public Task<bool> StartAsync(Action<TabEvent> report)
        {
            lock (browser._tabs) _report = report;
            return Task.FromResult(false);
        }

        public void Broadcast(TabEvent message)
        {
            lock (browser._tabs) foreach (var other in browser._tabs.Where(tab => tab != this)) other.Raise(message);
        }

        public void RequestLock(LockMode mode)
        {
            lock (browser._tabs)
            {
                if (mode == LockMode.IfAvailable && browser._holder is not null)
                {
                    Interlocked.Increment(ref _probes);
                    Raise(TabEvent.LockUnavailable);
                    return;
                }
                if (mode == LockMode.Steal)
                {
                    browser._holder?.Raise(TabEvent.LockLost);
                    browser._holder = null;
                }
                browser._queue.Insert(mode == LockMode.Steal ? 0 : browser._queue.Count, this);
                browser.GrantIfFree();
            }
        }

        public void ReleaseLock()
        {
            lock (browser._tabs)
            {
                _pending.RemoveAll(happened => happened is TabEvent.LockGranted or TabEvent.LockLost or TabEvent.LockUnavailable);
                browser._queue.Remove(this);
                if (browser._holder == this) browser._holder = null;
                browser.GrantIfFree();
            }
        }

        public async Task<ITabStore> OpenStoreAsync()
        {
            await Task.Yield();
            Store = new(browser.Database, this);
            Interlocked.Increment(ref _turns);
            OnLoaded?.Invoke();
            return Store;
        }

        public Task? YieldIfDue()
        {
            OnYield?.Invoke();
            return null;
        }

        public void ReloadAfterSignOut() => Interlocked.Increment(ref _reloads);

        public void ReloadAfterClearing()
        {
            WasCleared = true;
            Interlocked.Increment(ref _reloads);
        }

        public void Stop()
        {
            lock (browser._tabs) _report = null;
        }
    }
}
