using System.Reflection;
using Hhs.Actors.Journal;

namespace Hhs.Cluster.Tests.Journal;

/// <summary>Runs several nodes on one store, and lets a seed choose the order of their calls. Only one node runs at a time.</summary>
internal sealed class Interleaving(int seed) : IDisposable
{
    private readonly Random _random = new(seed);
    private readonly SemaphoreSlim _paused = new(0);
    private readonly List<SemaphoreSlim> _waiting = [];

    /// <summary>Returns the nodes' results. They see the store as a <typeparamref name="TRole"/>.</summary>
    public Task<string[]> RunAsync<TRole>(TRole store, int nodes, Func<IJournal, string> work) where TRole : IJournal
    {
        var results = new List<Task<string>>();
        for (int i = 0; i < nodes; i++)
        {
            var journal = HookedJournal.Of(store, _ => Pause());
            results.Add(Task.Factory.StartNew(() => Run(work, journal), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));
            _paused.Wait();
        }
        while (_waiting.Count > 0)
        {
            // The node that ran last waits at the end. It often goes on, so that another one can fall far behind.
            int next = _random.Next(2) == 0 ? _waiting.Count - 1 : _random.Next(_waiting.Count);
            var turn = _waiting[next];
            _waiting.RemoveAt(next);
            turn.Release();
            _paused.Wait();
        }
        return Task.WhenAll(results);
    }

    public void Dispose() => _paused.Dispose();

    private string Run(Func<IJournal, string> work, IJournal journal)
    {
        try
        {
            return work(journal);
        }
        finally
        {
            _paused.Release();
        }
    }

    private void Pause()
    {
        using var turn = new SemaphoreSlim(0);
        _waiting.Add(turn);
        _paused.Release();
        turn.Wait();
    }
}

/// <summary>A store that runs an action before each call.</summary>
public class HookedJournal : DispatchProxy
{
    private IJournal _store = null!;
    private Action<object?[]> _before = null!;

    /// <summary>Wraps a store. The action gets the call's arguments.</summary>
    internal static TRole Of<TRole>(TRole store, Action<object?[]> before) where TRole : IJournal
    {
        var journal = Create<TRole, HookedJournal>();
        var hooked = (HookedJournal)(object)journal;
        (hooked._store, hooked._before) = (store, before);
        return journal;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        _before(args!);
        return targetMethod!.Invoke(_store, args);
    }
}
