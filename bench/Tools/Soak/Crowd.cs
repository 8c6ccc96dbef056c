using System.Collections.Concurrent;
using System.Diagnostics;
using Hhs.Model.Dag;
using Hhs.Model.Identity;

namespace Hhs.Bench.Soak;

/// <summary>Light peers that sync the same objects with one node.</summary>
internal sealed class Crowd(Uri node, KeyId expected, IReadOnlyList<Entry> objects) : IDisposable
{
    private readonly List<LightPeer> _peers = [];
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly ConcurrentDictionary<string, int> _lost = [];
    private readonly CancellationTokenSource _ending = new();

    public TimeSpan Now => Stopwatch.GetElapsedTime(_started);

    /// <summary>Connects so many peers, some at a time.</summary>
    public async Task ConnectAsync(int count)
    {
        _ = TickAsync();
        await Parallel.ForEachAsync(Enumerable.Range(0, count), new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (_, cancel) =>
        {
            var peer = new LightPeer(this, node, expected, objects);
            await peer.ConnectAsync(_ending.Token);
            lock (_peers) _peers.Add(peer);
        });
    }

    /// <summary>Waits until every peer has so many entries of every object.</summary>
    public async Task UntilAllHaveAsync(int entries)
    {
        using var often = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!_peers.All(peer => Enumerable.Range(0, objects.Count).All(number => peer.Count(number) >= entries)))
        {
            if (!_lost.IsEmpty) throw new InvalidOperationException($"connections were lost: {string.Join("; ", _lost)}");
            await often.WaitForNextTickAsync();
        }
    }

    public void Lost(string why)
    {
        if (!_ending.IsCancellationRequested) _lost.AddOrUpdate(why, 1, (_, n) => n + 1);
    }

    public void Dispose()
    {
        _ending.Cancel();
        foreach (var peer in _peers) peer.Dispose();
        _ending.Dispose();
    }

    private async Task TickAsync()
    {
        using var often = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!_ending.IsCancellationRequested && await often.WaitForNextTickAsync())
        {
            LightPeer[] peers;
            lock (_peers) peers = [.. _peers];
            foreach (var peer in peers) peer.Tick(Now);
        }
    }
}
