using System.Collections.Concurrent;
using System.Diagnostics;

namespace Hhs.Node;

/// <summary>Generates the write load of the cluster demo, by running <c>hhs add</c> at the peers and at the running cluster nodes.</summary>
internal sealed class ClusterLoad(DemoNode[] nodes)
{
    private readonly ConcurrentDictionary<string, bool> _acknowledged = [];
    private int _count, _unanswered;

    /// <summary>The hashes of the entries that a cluster node has acknowledged.</summary>
    public ICollection<string> Acknowledged => _acknowledged.Keys;

    /// <summary>The number of writes at cluster nodes that failed or timed out. Such a write may or may not be stored.</summary>
    public int Unanswered => _unanswered;

    /// <summary>Writes to the objects in round-robin order until <paramref name="end"/> is cancelled. Each peer starts at a different object.</summary>
    public Task RunAsync(string[] ids, DemoNode[] peers, CancellationToken end)
    {
        return Task.WhenAll(peers.Select(AtPeerAsync).Append(RepeatAsync(i => WriteAsync(ids[i % ids.Length], TimeSpan.FromSeconds(2)), end)));

        Task AtPeerAsync(DemoNode peer, int index)
        {
            int first = index * ids.Length / peers.Length;
            return RepeatAsync(i => peer.WriteAsync($"add {ids[(first + i) % ids.Length]} 'by {peer.Name} {i}'"), end);
        }
    }

    /// <summary>
    /// Measures how long the objects of a stopped node are unavailable, by writing to each until another node acknowledges the write.
    /// Returns the times in ascending order.
    /// </summary>
    /// <param name="ids">The objects of the node that is killed or leaves.</param>
    /// <param name="hasMoved">Returns whether an object has certainly left that node.</param>
    /// <param name="sinceSignal">A stopwatch that was started when the node got SIGKILL or SIGTERM.</param>
    public async Task<TimeSpan[]> MeasureFailoverAsync(string[] ids, Func<string, bool> hasMoved, Stopwatch sinceSignal)
    {
        var waiting = new ConcurrentQueue<string>(ids);
        var took = new ConcurrentBag<TimeSpan>();
        await Task.WhenAll(Enumerable.Range(0, MovesAtOnce).Select(async _ =>
        {
            while (waiting.TryDequeue(out string? id))
            {
                bool hadLeft = hasMoved(id);
                if (await WriteAsync(id, TimeSpan.FromSeconds(1)) && hadLeft)
                {
                    took.Add(sinceSignal.Elapsed);
                    continue;
                }
                if (sinceSignal.Elapsed.TotalSeconds > MoveSecondsMax)
                    throw DemoSteps.Failed($"{waiting.Count + 1} objects accept no writes {MoveSecondsMax} s after their node stopped, such as {id}");
                waiting.Enqueue(id);
                await Task.Delay(50, nodes[0].Cancel);
            }
        }));
        return [.. took.Order()];
    }

    // Returns false if the write was not acknowledged in time.
    private async Task<bool> WriteAsync(string id, TimeSpan timeout)
    {
        int number = Interlocked.Increment(ref _count);
        var running = Array.FindAll(nodes, node => node.IsRunning);
        var added = await running[number % running.Length].TryAsync($"add {id} 'by the cluster {number}'", timeout: timeout);
        if (added.IsOk) _acknowledged[added.Last.Text("entry")] = true;
        else Interlocked.Increment(ref _unanswered);
        return added.IsOk;
    }

    // Starts writes at a fixed rate until `end` is cancelled, without waiting for earlier writes.
    // A write can be slow while an object moves to another node. If a write throws, its exception is rethrown at the end and fails the demo.
    private static async Task RepeatAsync(Func<int, Task> write, CancellationToken end)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / WritesPerSecond));
        var pending = new List<Task>();
        for (int i = 0; !end.IsCancellationRequested; await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            pending.RemoveAll(task => task.IsCompletedSuccessfully);
            if (pending.Count < WritesAtOnce) pending.Add(write(i++));
        }
        await Task.WhenAll(pending);
    }

    private const int WritesPerSecond = 20;   // Each peer writes at this rate. The cluster nodes together write at this rate too.
    private const int WritesAtOnce = 64;
    private const int MovesAtOnce = 96;
    private const int MoveSecondsMax = 90;
}
